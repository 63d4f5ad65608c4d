//! Tests of disk faults: slow and full disks, ignored and failed fsyncs, and corruption.

use super::*;
use crate::Error;
use crate::causal::Token;
use crate::sim::DiskFault;

#[test]
fn a_slow_disk_delays_operations_on_its_node() {
    let mut world = world();
    let key = key_of(&world, N1);
    put(&mut world, N1, &key, "milk", 1).unwrap();
    assert!(world.now().0 < 1_000_000);
    world.settle().unwrap();
    world.disk(N1, DiskFault::Slow(ms(40))).unwrap();
    let before = world.now();
    get(&mut world, N1, &key, 3).unwrap();
    assert!(world.now().since(before) >= ms(40));
    assert!(struck(&world, FaultKind::DiskSlow) > 0);
    world.disk(N1, DiskFault::Fine).unwrap();
    let before = world.now();
    get(&mut world, N1, &key, 3).unwrap();
    assert!(world.now().since(before) < ms(5));
    assert!(world.disk(N1, DiskFault::Slow(Duration::MAX)).is_err());
}

/// Writes `value` to n1 only, with no other replica involved.
fn put_here(world: &mut World, key: &Bytes, value: &str) -> Result<Answer> {
    let kind = RequestKind::Put {
        value: Bytes::copy_from_slice(value.as_bytes()),
        context: Context::default(),
    };
    let request = Request {
        pinned: [N1].into_iter().collect(),
        ..request(key, kind, 1)
    };
    let asked = ask(world, N1, request).unwrap();
    finish(world, asked)
}

#[test]
fn a_full_disk_rejects_writes_until_space_is_freed() {
    let mut world = world();
    let key = key_of(&world, N1);
    put(&mut world, N1, &key, "milk", 1).unwrap();
    world.settle().unwrap();
    world.disk(N1, DiskFault::Full).unwrap();
    let refused = put_here(&mut world, &key, "eggs").unwrap_err();
    assert!(matches!(refused, Error::DiskFull { .. }), "{refused}");
    let values = get(&mut world, N1, &key, 1).unwrap();
    assert_eq!(values, ["milk"], "reads go on");
    assert!(struck(&world, FaultKind::DiskFull) > 0);
    world.disk(N1, DiskFault::Room).unwrap();
    put(&mut world, N1, &key, "tea", 1).unwrap();
    world.settle().unwrap();
    let values = world.cell(N1, &key).unwrap().values_ignoring_expiry();
    assert!(values.contains(&Bytes::from("milk")) && values.contains(&Bytes::from("tea")));
}

#[test]
fn a_retried_write_is_not_acknowledged_until_it_is_durable() {
    let mut world = world();
    let key = key_of(&world, N1);
    let tried = |world: &mut World, via: NodeId, quorum: usize| {
        let kind = RequestKind::Put {
            value: "eggs".into(),
            context: Context::default(),
        };
        let request = Request {
            token: Some(Token(7)),
            pinned: [N1].into_iter().collect(),
            ..request(&key, kind, quorum)
        };
        let asked = ask(world, via, request).unwrap();
        finish(world, asked)
    };
    world.disk(N1, DiskFault::Full).unwrap();
    for _ in 0..2 {
        let refused = tried(&mut world, N1, 1).unwrap_err();
        assert!(matches!(refused, Error::DiskFull { .. }), "{refused}");
    }
    world.disk(N1, DiskFault::Room).unwrap();
    tried(&mut world, N1, 1).unwrap();
    world.kill(N1).unwrap();
    world.restart(N1).unwrap();
    assert_eq!(
        world.cell(N1, &key).unwrap().values_ignoring_expiry(),
        ["eggs"]
    );
}

#[test]
fn a_disk_that_ignores_fsync_loses_data_only_at_the_next_crash() {
    let mut world = world();
    let key = key_of(&world, N1);
    put(&mut world, N1, &key, "milk", 3).unwrap();
    world.settle().unwrap();
    world.disk(N1, DiskFault::Lie).unwrap();
    // Make many small writes. A crash keeps a random part of their bytes, but almost certainly not all.
    for number in 0..50 {
        let key = beside(&key, number);
        put(&mut world, N1, &key, "eggs", 1).unwrap();
    }
    world.settle().unwrap();
    let before = world.cells(N1).unwrap().len();
    assert!(before > 20 && struck(&world, FaultKind::DiskLie) > 20);
    world.kill(N1).unwrap();
    world.restart(N1).unwrap();
    assert!(world.cells(N1).unwrap().len() < before);
    assert!(struck(&world, FaultKind::BytesLost) > 0);
    assert_eq!(
        world.cell(N1, &key).unwrap().values_ignoring_expiry(),
        ["milk"]
    );
}

#[test]
fn a_failed_fsync_poisons_the_store_until_its_node_is_restarted() {
    let mut world = world();
    let key = key_of(&world, N1);
    put(&mut world, N1, &key, "milk", 1).unwrap();
    world.settle().unwrap();
    world.disk(N1, DiskFault::FailSync).unwrap();
    for value in ["eggs", "tea"] {
        let refused = put_here(&mut world, &key, value).unwrap_err();
        assert!(matches!(refused, Error::Io { .. }), "{refused}");
        let held = world.cell(N1, &key).unwrap().values_ignoring_expiry();
        assert_eq!(held, ["milk"], "what is not durable is not there");
    }
    assert_eq!(struck(&world, FaultKind::DiskSync), 1);
    world.kill(N1).unwrap();
    world.restart(N1).unwrap();
    put(&mut world, N1, &key, "rice", 1).unwrap();
    let values = world.cell(N1, &key).unwrap().values_ignoring_expiry();
    assert!(values.contains(&Bytes::from("milk")) && values.contains(&Bytes::from("rice")));
    assert_eq!(struck(&world, FaultKind::DiskSync), 1);
}

#[test]
fn a_node_with_a_corrupt_disk_stays_down_and_the_simulation_continues() {
    let mut damaged = 0;
    for seed in 0..20 {
        let mut world = World::new(config(seed)).unwrap();
        let key = key_of(&world, N1);
        for number in 0..20 {
            let key = beside(&key, number);
            put(&mut world, N1, &key, "milk", 2).unwrap();
        }
        world.settle().unwrap();
        world.kill(N1).unwrap();
        world.disk(N1, DiskFault::Flip).unwrap();
        assert_eq!(struck(&world, FaultKind::DiskFlip), 1);
        if let Err(error) = world.restart(N1) {
            assert!(matches!(error, Error::Corruption { .. }), "{error}");
            assert_eq!(struck(&world, FaultKind::Unreadable), 1);
            assert!(!world.is_up(N1) && world.cells(N1).is_err());
            damaged += 1;
            world.wipe(N1).unwrap();
            world.restart(N1).unwrap();
        }
        put(&mut world, N2, &key, "eggs", 2).unwrap();
        world.settle().unwrap();
    }
    assert!(
        damaged > 5,
        "{damaged} of 20 flips were found at the restart"
    );
}

#[test]
fn a_bit_flip_on_an_empty_disk_is_a_no_op() {
    let mut world = world();
    world.wipe(N1).unwrap();
    world.disk(N1, DiskFault::Flip).unwrap();
    assert_eq!(struck(&world, FaultKind::DiskFlip), 0);
}

#[test]
fn writes_queued_during_an_fsync_are_group_committed() {
    let mut world = world();
    let key = key_of(&world, N1);
    for number in 0..50 {
        let key = beside(&key, number);
        start_put(&mut world, N1, &key, "milk", 1);
    }
    world.settle().unwrap();
    let events = world.trace().events().iter();
    let stored: Vec<u64> = events
        .filter_map(|event| match &event.what {
            EventKind::Stored { node, .. } if *node == N1 => Some(event.at.0),
            _ => None,
        })
        .collect();
    let mut syncs = stored.clone();
    syncs.dedup();
    assert!(stored.len() > 20, "{}", stored.len());
    assert!(syncs.len() * 3 < stored.len(), "{} syncs", syncs.len());
}

#[test]
fn a_crash_during_an_fsync_keeps_a_random_part_of_the_pending_writes() {
    let mut left = std::collections::BTreeSet::new();
    for seed in 0..40 {
        let mut world = World::new(config(seed)).unwrap();
        let key = key_of(&world, N1);
        put(&mut world, N1, &key, "milk", 3).unwrap();
        world.settle().unwrap();
        for number in 0..10 {
            let key = beside(&key, number);
            start_put(&mut world, N1, &key, "eggs", 1);
        }
        // The first write is fsynced alone while the others queue. After 320 µs, the fsync of the others has started.
        run_for(&mut world, Duration::from_micros(320));
        world.kill(N1).unwrap();
        world.restart(N1).unwrap();
        let cells = world.cells(N1).unwrap();
        assert!(cells.iter().any(|(found, _)| *found == key), "SEED={seed}");
        left.insert(cells.len());
        world.settle().unwrap();
    }
    assert!(left.len() > 3, "{left:?}");
}
