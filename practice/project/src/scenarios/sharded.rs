//! The scenarios of stages 7 and 8. Slots 0 to 2 are the first group, 3 to 5 the second, and 6 to 8 the third.

use super::{ScenarioWriter, delete, get, put};
use crate::protocol::Layout;
use crate::sim::NetworkQuality::Faulty;
use crate::sim::actions::ScenarioAction::*;

/// Starts a scenario with random shard owners, and elects leaders into slots 0, 3 and 6.
///
/// Returns the layout, and four keys in different shards. Key `i` belongs to group `i % groups`.
fn begin_sharded_scenario(
    s: &mut ScenarioWriter,
    name: &'static str,
    groups: usize,
) -> (Layout, [String; 4]) {
    let mut layout = Layout::new(groups, 3);
    layout.shards = (0..s.rng.between(5, 12))
        .map(|_| s.rng.index(groups))
        .collect();
    let mut used = Vec::new();
    let keys = ["a", "é", "c", "d"].map(|prefix| {
        loop {
            let key = format!("{prefix}{}", s.rng.below(1_000));
            let shard = layout.shard_for_key(&key);
            if !used.contains(&shard) {
                layout.shards[shard] = used.len() % groups;
                used.push(shard);
                break key;
            }
        }
    });
    s.begin_scenario_with_layout(name, layout.clone());
    s.add_actions((0..groups).map(|group| Elect(3 * group)));
    (layout, keys)
}

pub(super) fn add_routing_scenarios(s: &mut ScenarioWriter) {
    let (_, keys) = begin_sharded_scenario(s, "Every node serves every key", 3);
    s.add_actions(keys.clone().map(ExpectPlacement));
    for slot in 0..9 {
        s.add_puts(slot, &keys[slot % 4], 1);
        s.add_actions([Call((slot + 4) % 9, get(&keys[slot % 4]))]);
    }

    let (_, keys) = begin_sharded_scenario(s, "The owner's nodes fail in turn", 2);
    s.add_actions(keys.clone().map(ExpectPlacement));
    for slot in 3..6 {
        s.add_actions([Crash(slot..slot + 1)]);
        s.add_puts(0, &keys[1], 1);
        s.add_actions([Heal]);
    }

    let (_, [a, b, ..]) = begin_sharded_scenario(s, "A group is down", 2);
    s.add_actions([
        Crash(0..2),
        Start(4, put(&a, "x")),
        Call(4, put(&b, "x")),
        Call(2, put(&b, "y")),
    ]);
    s.add_actions([Crash(2..3), Call(5, get(&b))]);

    let (_, [_, b, ..]) =
        begin_sharded_scenario(s, "A request is forwarded to a replaced leader", 2);
    s.add_actions([
        Call(2, put(&b, "x")),
        Call(2, get(&b)),
        Partition(2..4),
        Elect(4),
        Call(4, put(&b, "y")),
    ]);
    s.add_actions([Start(2, get(&b)), Run(100)]);

    let (_, [a, b, ..]) =
        begin_sharded_scenario(s, "Forwarded requests are retried and duplicated", 2);
    s.add_actions([
        LoseResult(1, put(&b, "x")),
        LoseResult(1, put(&a, "x")),
        Call(1, put(&b, "y")),
    ]);
    // A router that numbers its requests from 1 again must not mistake an old result for a new one.
    s.add_actions([Crash(1..2), Heal, Pause(3..6), Start(1, get(&b)), Redeliver]);

    let (layout, keys) = begin_sharded_scenario(s, "Random faults", 2);
    for _ in 0..5 {
        s.add_fault_round(&layout, &keys);
    }
}

pub(super) fn add_shard_move_scenarios(s: &mut ScenarioWriter) {
    let (layout, [a, b, ..]) = begin_sharded_scenario(s, "The new owner serves a shard alone", 2);
    s.add_actions([
        LoseResult(4, put(&a, "x")),
        Call(0, delete(&a)),
        Call(3, put(&b, "x")),
        Move(layout.shard_for_key(&a), 1),
    ]);
    s.add_actions([Crash(0..6), Restart(3..6), Call(4, put(&a, "y"))]);
    s.add_puts(4, &b, 10);
    s.add_actions([Crash(3..6)]);

    let (layout, [a, ..]) =
        begin_sharded_scenario(s, "A shard travels and returns, and old messages arrive", 3);
    for to in [1, 2, 0, 1] {
        s.add_actions([Move(layout.shard_for_key(&a), to)]);
        s.add_puts((3 * to + 4) % 9, &a, 1);
        // Late copies of a few writes can't rebuild all of these after a late handoff has erased them.
        s.add_puts(3 * to, &a, 5);
        s.add_actions((to != 2).then_some(Redeliver));
        s.add_actions([Call(3 * to, get(&a))]);
    }

    let (layout, [a, b, ..]) =
        begin_sharded_scenario(s, "Two shards swap owners during requests", 2);
    for to in [1, 0] {
        s.add_actions([
            StartMove(layout.shard_for_key(&a), to),
            StartMove(layout.shard_for_key(&b), 1 - to),
        ]);
        s.add_actions([Start(3 - 3 * to, put(&a, "x")), Start(3 * to, put(&b, "y"))]);
        s.add_traffic(6, &[&a, &b], 6);
        s.add_actions([Verify]);
    }

    let (layout, [a, _, c, _]) =
        begin_sharded_scenario(s, "A move is stuck, and the old owner restarts", 2);
    // The new owner's leader hears about the shard, but can't commit it.
    s.add_actions([
        Call(0, put(&a, "x")),
        Crash(4..6),
        StartMove(layout.shard_for_key(&a), 1),
        Run(200),
        Crash(3..4),
    ]);
    s.add_puts(1, &c, 12);
    s.add_actions([Crash(0..3), Restart(4..6), Elect(4)]);

    let (layout, [a, ..]) = begin_sharded_scenario(s, "A partition interrupts a move", 2);
    for to in [1, 0] {
        let (span_ms, from) = (s.rng.between(10, 25), 3 - 3 * to);
        s.add_puts(from, &a, 1);
        s.add_actions([
            StartMove(layout.shard_for_key(&a), to),
            Run(span_ms),
            Partition(0..3),
            Run(40),
        ]);
        s.add_actions([
            Start(3 * to, put(&a, "x")),
            Run(40),
            Start(from, get(&a)),
            Run(40),
            Verify,
        ]);
    }

    let (_, [a, _, c, _]) = begin_sharded_scenario(s, "The old owner deletes the shard", 2);
    s.add_actions([ExpectCleanup(a, c)]);

    let (layout, keys) = begin_sharded_scenario(s, "Moves during random faults", 2);
    s.add_actions([Network(Faulty)]);
    for _ in 0..5 {
        for key in &keys[..3] {
            let to = s.rng.index(2);
            s.add_actions([StartMove(layout.shard_for_key(key), to)]);
        }
        s.add_fault_round(&layout, &keys[..3]);
    }
    s.add_actions([Redeliver]);

    let (layout, [a, b, ..]) =
        begin_sharded_scenario(s, "A shard brings an older session of the same client", 2);
    s.add_actions([
        Call(0, put(&a, "x")),
        LoseResult(3, put(&b, "x")),
        Move(layout.shard_for_key(&a), 1),
    ]);
}
