//! The scenarios of stages 7 and 8. Slots 0 to 2 are the first group, 3 to 5 the second, and 6 to 8 the third.

use super::{ScenarioWriter, delete, get, put};
use crate::protocol::Layout;
use crate::sim::NetworkQuality::Faulty;
use crate::sim::actions::ScenarioAction::*;

/// Starts a scenario with random shard owners, and elects leaders into slots 0, 3 and 6.
///
/// Returns the layout, and four keys in different shards. Key `i` belongs to group `i % groups`.
fn begin(s: &mut ScenarioWriter, name: &'static str, groups: usize) -> (Layout, [String; 4]) {
    let mut layout = Layout::new(groups, 3);
    layout.shards = (0..s.rng.between(5, 12))
        .map(|_| s.rng.index(groups))
        .collect();
    let mut used = Vec::new();
    let keys = ["a", "é", "c", "d"].map(|prefix| {
        loop {
            let key = format!("{prefix}{}", s.rng.below(1_000));
            let shard = layout.shard_of(&key);
            if !used.contains(&shard) {
                layout.shards[shard] = used.len() % groups;
                used.push(shard);
                break key;
            }
        }
    });
    s.begin_with_layout(name, layout.clone());
    s.add((0..groups).map(|group| Elect(3 * group)));
    (layout, keys)
}

pub(super) fn routing(s: &mut ScenarioWriter) {
    let (_, keys) = begin(s, "Every node serves every key", 3);
    s.add(keys.clone().map(ExpectPlacement));
    for slot in 0..9 {
        s.add_puts(slot, &keys[slot % 4], 1);
        s.add([Call((slot + 4) % 9, get(&keys[slot % 4]))]);
    }

    let (_, keys) = begin(s, "The owner's nodes fail in turn", 2);
    s.add(keys.clone().map(ExpectPlacement));
    for slot in 3..6 {
        s.add([Crash(slot..slot + 1)]);
        s.add_puts(0, &keys[1], 1);
        s.add([Heal]);
    }

    let (_, [a, b, ..]) = begin(s, "A group is down", 2);
    s.add([
        Crash(0..2),
        Start(4, put(&a, "x")),
        Call(4, put(&b, "x")),
        Call(2, put(&b, "y")),
    ]);
    s.add([Crash(2..3), Call(5, get(&b))]);

    let (_, [_, b, ..]) = begin(s, "A request is forwarded to a replaced leader", 2);
    s.add([
        Call(2, put(&b, "x")),
        Call(2, get(&b)),
        Partition(2..4),
        Elect(4),
        Call(4, put(&b, "y")),
    ]);
    s.add([Start(2, get(&b)), Run(100)]);

    let (_, [a, b, ..]) = begin(s, "Forwarded requests are retried and duplicated", 2);
    s.add([
        LoseResult(1, put(&b, "x")),
        LoseResult(1, put(&a, "x")),
        Call(1, put(&b, "y")),
    ]);
    // A router that numbers its requests from 1 again must not mistake an old result for a new one.
    s.add([Crash(1..2), Heal, Pause(3..6), Start(1, get(&b)), Redeliver]);

    let (layout, keys) = begin(s, "Random faults", 2);
    for _ in 0..5 {
        s.add_fault_round(&layout, &keys);
    }
}

pub(super) fn moves(s: &mut ScenarioWriter) {
    let (layout, [a, b, ..]) = begin(s, "The new owner serves a shard alone", 2);
    s.add([
        LoseResult(4, put(&a, "x")),
        Call(0, delete(&a)),
        Call(3, put(&b, "x")),
        Move(layout.shard_of(&a), 1),
    ]);
    s.add([Crash(0..6), Restart(3..6), Call(4, put(&a, "y"))]);
    s.add_puts(4, &b, 10);
    s.add([Crash(3..6)]);

    let (layout, [a, ..]) = begin(s, "A shard travels and returns, and old messages arrive", 3);
    for to in [1, 2, 0, 1] {
        s.add([Move(layout.shard_of(&a), to)]);
        s.add_puts((3 * to + 4) % 9, &a, 1);
        // Late copies of a few writes can't rebuild all of these after a late handoff has erased them.
        s.add_puts(3 * to, &a, 5);
        s.add((to != 2).then_some(Redeliver));
        s.add([Call(3 * to, get(&a))]);
    }

    let (layout, [a, b, ..]) = begin(s, "Two shards swap owners during requests", 2);
    for to in [1, 0] {
        s.add([
            StartMove(layout.shard_of(&a), to),
            StartMove(layout.shard_of(&b), 1 - to),
        ]);
        s.add([Start(3 - 3 * to, put(&a, "x")), Start(3 * to, put(&b, "y"))]);
        s.add_traffic(6, &[&a, &b], 6);
        s.add([Verify]);
    }

    let (layout, [a, _, c, _]) = begin(s, "A move is stuck, and the old owner restarts", 2);
    // The new owner's leader hears about the shard, but can't commit it.
    s.add([
        Call(0, put(&a, "x")),
        Crash(4..6),
        StartMove(layout.shard_of(&a), 1),
        Run(200),
        Crash(3..4),
    ]);
    s.add_puts(1, &c, 12);
    s.add([Crash(0..3), Restart(4..6), Elect(4)]);

    let (layout, [a, ..]) = begin(s, "A partition interrupts a move", 2);
    for to in [1, 0] {
        let (span_ms, from) = (s.rng.between(10, 25), 3 - 3 * to);
        s.add_puts(from, &a, 1);
        s.add([
            StartMove(layout.shard_of(&a), to),
            Run(span_ms),
            Partition(0..3),
            Run(40),
        ]);
        s.add([
            Start(3 * to, put(&a, "x")),
            Run(40),
            Start(from, get(&a)),
            Run(40),
            Verify,
        ]);
    }

    let (_, [a, _, c, _]) = begin(s, "The old owner deletes the shard", 2);
    s.add([ExpectCleanup(a, c)]);

    let (layout, keys) = begin(s, "Moves during random faults", 2);
    s.add([Network(Faulty)]);
    for _ in 0..5 {
        for key in &keys[..3] {
            let to = s.rng.index(2);
            s.add([StartMove(layout.shard_of(key), to)]);
        }
        s.add_fault_round(&layout, &keys[..3]);
    }
    s.add([Redeliver]);

    let (layout, [a, b, ..]) = begin(s, "A shard brings an older session of the same client", 2);
    s.add([
        Call(0, put(&a, "x")),
        LoseResult(3, put(&b, "x")),
        Move(layout.shard_of(&a), 1),
    ]);
}
