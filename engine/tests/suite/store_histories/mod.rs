//! Generates random histories of store operations for model-based tests. Operations refer to keys and values by small
//! numbers, so that proptest can shrink them. The submodules provide the test harness and the option sets.

pub mod harness;
pub mod options;
mod range;

use proptest::prelude::*;

/// The number of distinct test keys. They include the empty key, adjacent keys that share a prefix, maximum-length keys
/// and ordinary keys.
pub const KEYS: u8 = 40;

pub fn key(number: u8) -> Vec<u8> {
    match number {
        0 => Vec::new(),
        1 => b"a".to_vec(),
        2 => b"a\0".to_vec(),
        3 => b"a\0\0".to_vec(),
        4 => b"\xff".to_vec(),
        5 => b"\xff\xff".to_vec(),
        6 => vec![b'm'; 1 << 10],
        7 => {
            let mut long = vec![b'm'; 1 << 10];
            long[1023] = b'n';
            long
        }
        8..20 => format!("cart:{number:02}").into_bytes(),
        _ => format!("user:{:02}:name", number - 20).into_bytes(),
    }
}

/// Returns a value whose contents derive from `number`, in one of five lengths selected by `size`.
pub fn value(number: u16, size: u8) -> Vec<u8> {
    let length = [0, 9, 90, 700, 6_000][usize::from(size % 5)];
    let text = format!("{number:x}/");
    text.bytes().cycle().take(length).collect()
}

#[derive(Clone, Debug)]
pub enum Edit {
    Put(u8, u16, u8),
    PutUntil(u8, u16, u8, u8),
    Delete(u8),
    DeleteRange(u8, u8),
}

#[derive(Clone, Debug)]
pub enum Wish {
    Absent(u8),
    Present(u8),
    /// An equality condition on a key. The flag says whether to expect the key's current value or a value that cannot
    /// match.
    Equals(u8, bool),
}

#[derive(Clone, Copy, Debug)]
pub enum Limit {
    Unbounded,
    Included(u8),
    Excluded(u8),
}

#[derive(Clone, Copy, Debug)]
pub enum Move {
    Next,
    Prev,
    Seek(u8),
}

#[derive(Clone, Debug)]
pub enum Op {
    Write(Vec<Edit>, u8),
    WriteIf(Vec<Wish>, Vec<Edit>),
    Get(u8),
    GetAt(u8, u8),
    MultiGet(Vec<u8>),
    Scan(Limit, Limit),
    ScanBackward(Limit, Limit),
    ScanAt(u8, Limit, Limit),
    Prefix(Vec<u8>),
    OpenRange(Limit, Limit, Option<u8>),
    MoveRange(Vec<Move>),
    Snapshot,
    DropSnapshot(u8),
    Step(u16),
    Settle,
    Sync,
    Flush,
    Compact(u8, u8),
    /// A manual compaction with the given byte budget per step, which the caller cancels after the given number of
    /// steps.
    CompactInSteps(u16, u8),
    Checkpoint,
    Reopen(bool),
    Advance(u8),
    Verify,
}

fn edit() -> impl Strategy<Value = Edit> {
    prop_oneof![
        8 => (0..KEYS, any::<u16>(), 0_u8..5).prop_map(|(k, v, s)| Edit::Put(k, v, s)),
        2 => (0..KEYS, any::<u16>(), 0_u8..4, any::<u8>()).prop_map(|(k, v, s, d)| Edit::PutUntil(k, v, s, d)),
        3 => (0..KEYS).prop_map(Edit::Delete),
        1 => (0..KEYS, 0..KEYS).prop_map(|(a, b)| Edit::DeleteRange(a, b)),
    ]
}

fn wish() -> impl Strategy<Value = Wish> {
    prop_oneof![
        (0..KEYS).prop_map(Wish::Absent),
        (0..KEYS).prop_map(Wish::Present),
        (0..KEYS, prop::bool::weighted(0.8)).prop_map(|(k, same)| Wish::Equals(k, same)),
    ]
}

fn limit() -> impl Strategy<Value = Limit> {
    prop_oneof![
        Just(Limit::Unbounded),
        (0..KEYS).prop_map(Limit::Included),
        (0..KEYS).prop_map(Limit::Excluded),
    ]
}

fn motion() -> impl Strategy<Value = Move> {
    prop_oneof![
        5 => Just(Move::Next),
        4 => Just(Move::Prev),
        1 => (0..KEYS).prop_map(Move::Seek),
    ]
}

/// Generates a random store operation, weighted toward writes, background steps and gets.
pub fn op() -> impl Strategy<Value = Op> {
    let edits = || prop::collection::vec(edit(), 1..6);
    prop_oneof![
        40 => (edit(), 0_u8..4).prop_map(|(edit, durability)| Op::Write(vec![edit], durability)),
        10 => (edits(), 0_u8..4).prop_map(|(edits, durability)| Op::Write(edits, durability)),
        3 => (prop::collection::vec(wish(), 1..3), edits()).prop_map(|(wishes, edits)| Op::WriteIf(wishes, edits)),
        8 => (0..KEYS).prop_map(Op::Get),
        4 => (any::<u8>(), 0..KEYS).prop_map(|(snapshot, key)| Op::GetAt(snapshot, key)),
        2 => prop::collection::vec(0..KEYS, 0..6).prop_map(Op::MultiGet),
        2 => (limit(), limit()).prop_map(|(from, to)| Op::Scan(from, to)),
        2 => (limit(), limit()).prop_map(|(from, to)| Op::ScanBackward(from, to)),
        1 => (any::<u8>(), limit(), limit()).prop_map(|(snapshot, from, to)| Op::ScanAt(snapshot, from, to)),
        1 => prop_oneof![
            Just(b"cart:".to_vec()), Just(b"cart:1".to_vec()), Just(b"\xff".to_vec()), Just(Vec::new()), Just(b"a".to_vec()),
        ].prop_map(Op::Prefix),
        3 => (limit(), limit(), prop::option::of(any::<u8>())).prop_map(|(from, to, at)| Op::OpenRange(from, to, at)),
        6 => prop::collection::vec(motion(), 1..12).prop_map(Op::MoveRange),
        3 => Just(Op::Snapshot),
        2 => any::<u8>().prop_map(Op::DropSnapshot),
        14 => any::<u16>().prop_map(Op::Step),
        1 => Just(Op::Settle),
        1 => Just(Op::Sync),
        2 => Just(Op::Flush),
        1 => (0..KEYS, 0..KEYS).prop_map(|(from, to)| Op::Compact(from, to)),
        1 => (1_u16..2_000, 0_u8..6).prop_map(|(budget, steps)| Op::CompactInSteps(budget, steps)),
        1 => Just(Op::Checkpoint),
        2 => any::<bool>().prop_map(Op::Reopen),
        2 => any::<u8>().prop_map(Op::Advance),
        1 => Just(Op::Verify),
    ]
}
