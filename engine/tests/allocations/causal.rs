//! Uses a counting allocator to check that a plain put or get allocates nothing in the `causal` module apart from the
//! value itself.

use std::cell::Cell as Slot;
use std::hint::black_box;

use bytes::Bytes;
use kvorum::NodeId;
use kvorum::base::time::Wall;
use kvorum::causal::{
    Actor, Cell, KeepLatest, KeepSiblings, Resolve, Stamp, Token, Version, VersionVector,
};

use crate::COUNT;

/// Runs `what` and returns the number of allocations that this thread made during the call.
fn allocations<T>(what: impl FnOnce() -> T) -> u64 {
    let before = COUNT.with(Slot::get);
    black_box(what());
    COUNT.with(Slot::get) - before
}

fn write(cell: &mut Cell, node: u32, seen: &VersionVector, value: &Bytes, resolve: &dyn Resolve) {
    let stamp = Stamp {
        wall_ms: u64::from(node),
        logical: 0,
        node: NodeId(node),
    };
    let version = Version::new(value.clone(), stamp);
    cell.write(Actor::new(NodeId(node), 1), seen, version, None, resolve)
        .unwrap();
}

#[test]
fn plain_puts_and_gets_allocate_nothing() {
    let value = Bytes::from_static(b"milk");
    for resolve in [&KeepSiblings as &dyn Resolve, &KeepLatest] {
        let mut replicas: [Cell; 3] = Default::default();
        let count = allocations(|| {
            for node in [1, 2, 3, 2, 1] {
                let seen = replicas[node - 1].context().seen;
                write(&mut replicas[node - 1], node as u32, &seen, &value, resolve);
                let sent = replicas[node - 1].clone();
                for replica in &mut replicas {
                    replica.merge(&sent, resolve);
                }
                let _ = (
                    sent.digest(),
                    sent.agrees_with(&replicas[0]),
                    sent.is_dead(Wall(0)),
                );
            }
        });
        assert_eq!(count, 0);
        assert_eq!(replicas[0].seen().len(), 3);
        let values = allocations(|| replicas[0].values(Wall(0)));
        assert!(values <= 2, "a list of one value took {values} allocations");
    }
}

#[test]
fn a_blind_put_allocates_nothing() {
    let value = Bytes::from_static(b"milk");
    let mut cell = Cell::default();
    // The measured write has a context that covers n1's second write but not its first, so the version vector holds one
    // dot above its counter.
    write(&mut cell, 1, &VersionVector::default(), &value, &KeepLatest);
    let mut seen = VersionVector::default();
    let count = allocations(|| {
        seen.see(cell.next_dot(Actor::new(NodeId(1), 1), &seen).unwrap());
        write(&mut cell, 2, &seen.clone(), &value, &KeepLatest);
        cell.clone()
    });
    assert_eq!(count, 0);
}

#[test]
fn encoding_a_cell_into_a_buffer_and_zero_copy_decoding_allocate_nothing() {
    let mut cell = Cell::default();
    let value = Bytes::from(vec![b'v'; 1_000]);
    write(
        &mut cell,
        1,
        &VersionVector::default(),
        &value,
        &KeepSiblings,
    );
    let mut buffer = Vec::with_capacity(cell.encoded_len());
    assert_eq!(allocations(|| cell.encode_into(&mut buffer)), 0);
    let bytes = Bytes::from(buffer);
    // The first clone of a `Bytes` allocates its shared header, so do that before measuring. Later clones only
    // increment a reference count.
    let _shared = bytes.clone();
    assert_eq!(allocations(|| Cell::decode_shared(&bytes).unwrap()), 0);
}

#[test]
fn cloning_a_cell_with_an_idempotency_key_allocates_nothing() {
    let mut cell = Cell::default();
    let version = Version::tombstone(Stamp::default());
    let actor = Actor::new(NodeId(1), 1);
    cell.write(
        actor,
        &VersionVector::default(),
        version,
        Some(Token(1)),
        &KeepSiblings,
    )
    .unwrap();
    assert_eq!(allocations(|| cell.clone()), 0);
}
