//! Tests for leveled compaction.

use super::*;

fn model() -> Model {
    Model::new(picker(0), MEMTABLE_BYTES)
}

/// Returns a leveled compaction picker with the default options.
fn usual() -> Leveled {
    Leveled::new(LeveledOptions::default()).unwrap()
}

fn flushed(id: FileId, from: u64, to: u64) -> TableMeta {
    TableMeta {
        bytes: 64 << 20,
        ..meta(id, from, to)
    }
}

#[test]
fn fewer_than_four_level_0_runs_do_not_trigger_compaction() {
    for runs in 1..=3 {
        let tables: Vec<_> = (1..=runs).map(|id| (0, id, flushed(id, 0, 99))).collect();
        let levels = picture(&tables);
        assert_eq!(pick(&usual(), &levels, 0), None, "{runs} runs");
    }
}

#[test]
fn the_fourth_flush_compacts_all_of_level_0_into_level_1() {
    let mut tables: Vec<_> = (1..=4).map(|id| (0, id, flushed(id, 0, 99))).collect();
    let plan = pick(&usual(), &picture(&tables), 0).unwrap();
    assert_eq!(plan.reason(), Reason::Level0Runs);
    assert_eq!(plan.files().collect::<Vec<_>>(), [4, 3, 2, 1]);
    assert!(matches!(
        plan,
        CompactionPlan::Merge {
            target_level: 1,
            target: RunTarget::New,
            ..
        }
    ));
    tables.push((1, 9, flushed(9, 50, 70)));
    tables.push((1, 9, flushed(10, 200, 300)));
    let plan = pick(&usual(), &picture(&tables), 0).unwrap();
    assert_eq!(plan.files().collect::<Vec<_>>(), [4, 3, 2, 1, 9]);
}

#[test]
fn ascending_keys_are_written_once() {
    let mut model = model();
    fill(&mut model, 20_000, |at| at);
    model.check_reads();
    assert_eq!(model.counts.merged_bytes, 0);
    assert!(
        model.levels.level(0).len() <= 1,
        "{}",
        model.levels.to_text()
    );
    let levels = (1..7).filter(|&level| !model.levels.level(level).is_empty());
    assert!(levels.count() <= 3);
    assert_eq!(
        model.keys(0).len() + (1..7).map(|level| model.keys(level).len()).sum::<usize>(),
        20_000
    );
}

#[test]
fn every_level_is_within_its_target_size_after_compaction() {
    let mut model = model();
    let mut rng = rng();
    let mut seen = 0;
    for _ in 0..8 {
        fill(&mut model, 5_000, |_| rng.below(1 << 40));
        let last = model.levels.deepest().unwrap();
        let bytes = model.levels.bytes(last);
        for level in 1..last {
            let target = bytes / 10_u64.pow(u32::from(last - level));
            assert!(
                model.levels.bytes(level) <= target,
                "{}",
                model.levels.to_text()
            );
            assert!(model.levels.level(level).len() <= 1);
            seen += usize::from(!model.levels.level(level).is_empty());
        }
        let limit = leveled().level_base_bytes * 10_u64.pow(u32::from(last) - 1);
        assert!(bytes <= limit);
        assert!(model.levels.level(0).len() < 4);
    }
    assert!(seen > 0, "no level between the first and the last was used");
}

#[test]
fn a_small_store_has_one_run_below_level_0() {
    let mut model = model();
    let mut rng = rng();
    // The data is less than three times the size limit of level 1, which is too small to need an intermediate level.
    fill(&mut model, 5_000, |_| rng.below(1000));
    assert_eq!(
        model
            .levels
            .runs()
            .iter()
            .filter(|run| run.level() > 0)
            .count(),
        1
    );
}

#[test]
fn the_sstable_with_the_least_overlap_is_compacted_first() {
    let mut tables = vec![
        (1, 50, flushed(50, 0, 19)),
        (1, 50, flushed(51, 20, 29)),
        (1, 50, flushed(52, 30, 59)),
    ];
    for at in 0..6 {
        tables.push((2, 40, flushed(40 + at, at * 10, at * 10 + 9)));
    }
    // Level 1 holds 192 MiB, which exceeds its target of 38 MiB (a tenth of level 2).
    let plan = pick(&usual(), &picture(&tables), 0).unwrap();
    assert_eq!(plan.files().collect::<Vec<_>>(), [51, 42]);
    // Make SSTable 50 almost all tombstones. Tombstones count double toward its size, so it is now picked first.
    tables[0].2.deletes = 50;
    tables[0].2.entries = 51;
    tables.retain(|(_, _, meta)| meta.id != 41);
    let plan = pick(&usual(), &picture(&tables), 0).unwrap();
    assert_eq!(plan.files().collect::<Vec<_>>(), [50, 40]);
}

#[test]
fn adjacent_sstables_that_add_no_overlap_are_included_in_a_compaction() {
    let levels = picture(&[
        (1, 50, flushed(50, 0, 9)),
        (1, 50, flushed(51, 20, 29)),
        (1, 50, flushed(52, 30, 69)),
        (2, 40, flushed(40, 0, 29)),
        (2, 40, flushed(41, 60, 99)),
    ]);
    let plan = pick(&usual(), &levels, 0).unwrap();
    assert_eq!(plan.files().collect::<Vec<_>>(), [50, 51, 40]);
}

#[test]
fn disjoint_compactions_can_run_concurrently() {
    let mut tables = Vec::new();
    for at in 0..8 {
        tables.push((1, 50, flushed(50 + at, at * 10, at * 10 + 9)));
        tables.push((2, 40, flushed(100 + at, at * 10, at * 10 + 9)));
    }
    let levels = picture(&tables);
    let (mut busy, mut claims) = (BTreeSet::new(), Vec::new());
    let mut plans = 0;
    loop {
        let state = PickState {
            busy: &busy,
            claims: &claims,
            now_ms: 0,
            oldest_snapshot: 0,
        };
        let Some(plan) = usual().pick(&levels, &state) else {
            break;
        };
        assert!(state.can_start_plan(&levels, &plan));
        claims.extend(plan.claim(&levels));
        busy.extend(plan.files());
        plans += 1;
    }
    // Level 1 holds 512 MiB against a target of 51 MiB. Each plan takes one 64 MiB SSTable, so it takes 8 plans to get
    // below the target.
    assert_eq!(plans, 8);
}

#[test]
fn intra_level_0_compaction_runs_while_level_1_is_busy() {
    let mut tables: Vec<_> = (11..=14).map(|id| (0, id, flushed(id, 0, 99))).collect();
    tables.extend((1..=4).map(|id| (0, id, flushed(id, 0, 99))));
    let levels = picture(&tables);
    let busy = BTreeSet::from([1, 2, 3, 4]);
    let claims = [RangeClaim {
        level: 1,
        from: key_bytes(0),
        to: key_bytes(100),
    }];
    let state = PickState {
        busy: &busy,
        claims: &claims,
        now_ms: 0,
        oldest_snapshot: 0,
    };
    let plan = usual().pick(&levels, &state).unwrap();
    check_plan(&levels, &plan).unwrap();
    assert_eq!(plan.reason(), Reason::Level0Inner);
    assert_eq!(plan.files().collect::<Vec<_>>(), [14, 13, 12, 11]);
    assert!(matches!(
        plan,
        CompactionPlan::Merge {
            target_level: 0,
            target: RunTarget::Into(14),
            ..
        }
    ));
}

#[test]
fn small_runs_are_compacted_within_level_0_when_level_1_is_much_larger() {
    let mut tables: Vec<_> = (11..=14)
        .map(|id| {
            (
                0,
                id,
                TableMeta {
                    bytes: 1 << 20,
                    ..meta(id, 0, 99)
                },
            )
        })
        .collect();
    tables.push((
        1,
        1,
        TableMeta {
            bytes: 200 << 20,
            ..meta(1, 0, 99)
        },
    ));
    let plan = pick(&usual(), &picture(&tables), 0).unwrap();
    assert_eq!(plan.reason(), Reason::Level0Inner);
    assert_eq!(plan.files().collect::<Vec<_>>(), [14, 13, 12, 11]);
    // A run that is much larger than the newer runs combined is left out of the compaction.
    tables[0].2.bytes = 20 << 20;
    let plan = pick(&usual(), &picture(&tables), 0).unwrap();
    assert_eq!(plan.files().collect::<Vec<_>>(), [14, 13, 12]);
}

#[test]
fn a_full_last_level_is_trivially_moved_to_the_next_level() {
    let levels = picture(&[
        (
            1,
            5,
            TableMeta {
                bytes: 200 << 20,
                ..meta(5, 0, 49)
            },
        ),
        (
            1,
            5,
            TableMeta {
                bytes: 100 << 20,
                ..meta(6, 50, 99)
            },
        ),
    ]);
    let plan = pick(&usual(), &levels, 0).unwrap();
    assert_eq!(plan.reason(), Reason::LevelFull);
    assert!(matches!(
        plan,
        CompactionPlan::Move {
            target_level: 2,
            target: RunTarget::New,
            ..
        }
    ));
    let moved = plan.to_table_change(&levels, Vec::new(), 99);
    let levels = levels.apply(moved.added, &moved.removed).unwrap();
    assert_eq!(levels.level(2)[0].id(), 99);
    assert_eq!(pick(&usual(), &levels, 0), None);
}

#[test]
fn runs_left_by_another_strategy_are_combined_into_one() {
    let apart = picture(&[
        (2, 9, flushed(9, 20, 29)),
        (2, 8, flushed(8, 0, 9)),
        (2, 8, flushed(7, 40, 49)),
    ]);
    let plan = pick(&usual(), &apart, 0).unwrap();
    assert!(matches!(
        plan,
        CompactionPlan::Move {
            target_level: 2,
            target: RunTarget::Into(8),
            ..
        }
    ));
    let crossing = picture(&[(2, 9, flushed(9, 0, 29)), (2, 8, flushed(8, 20, 49))]);
    let plan = pick(&usual(), &crossing, 0).unwrap();
    assert!(matches!(
        plan,
        CompactionPlan::Merge {
            target_level: 2,
            target: RunTarget::Into(9),
            ..
        }
    ));
}

#[test]
fn tombstones_trigger_compaction_including_in_the_last_level() {
    let mut dense = flushed(50, 0, 19);
    dense.deletes = 60;
    let mut levels = vec![
        (1, 50, dense),
        (
            2,
            40,
            TableMeta {
                bytes: 2000 << 20,
                ..meta(40, 0, 99)
            },
        ),
    ];
    let plan = pick(&usual(), &picture(&levels), 0).unwrap();
    assert_eq!(plan.reason(), Reason::Tombstones);
    assert_eq!(plan.files().collect::<Vec<_>>(), [50, 40]);

    // In the last level, an SSTable is rewritten to drop its tombstones as soon as no snapshot needs them.
    levels.remove(0);
    levels[0].2.deletes = 51;
    let bottom = picture(&levels);
    let plan = pick(&usual(), &bottom, 0).unwrap();
    assert_eq!(plan.reason(), Reason::Tombstones);
    let state = PickState {
        busy: &BTreeSet::new(),
        claims: &[],
        now_ms: 0,
        oldest_snapshot: 40_000,
    };
    assert_eq!(
        usual().pick(&bottom, &state),
        None,
        "a snapshot may see what they hide"
    );
    levels[0].2.deletes = 0;
    levels[0].2.range_deletes = 1;
    assert!(pick(&usual(), &picture(&levels), 0).is_some());
}

#[test]
fn deleting_every_key_leaves_no_sstables_after_a_full_compaction() {
    for kind in [0, 2] {
        let mut model = Model::new(picker(kind), MEMTABLE_BYTES);
        fill(&mut model, 4_000, |at| at * 7919 % 4_000);
        for key in 0..4_000 {
            model.delete(key);
            if model.is_full() {
                model.flush();
                model.settle();
            }
        }
        model.flush();
        model.settle();
        model.check_reads();
        let whole = plan_range(
            &model.picture(),
            b"",
            None,
            model.levels.deepest().unwrap_or(0),
            1,
        );
        if let Some(plan) = whole {
            model.carry_out(plan);
        }
        assert!(model.levels.is_empty(), "{}", model.levels.to_text());
    }
}

#[test]
fn the_picker_avoids_the_output_range_of_a_running_compaction() {
    // Picks a plan while another compaction is reading files 90 and 91 and writing keys 0 to 60 of `level`.
    let running = |levels: &TableLevels, level: u8| {
        let claims = [RangeClaim {
            level,
            from: key_bytes(0),
            to: key_bytes(60),
        }];
        let state = PickState {
            busy: &BTreeSet::from([90, 91]),
            claims: &claims,
            now_ms: 0,
            oldest_snapshot: 0,
        };
        usual()
            .pick(levels, &state)
            .map(|plan| plan.files().collect::<Vec<_>>())
    };
    // Level 1 exceeds its target size. SSTables 50 and 51 overlap nothing in level 2, but 50 is in the key range that
    // the running compaction writes.
    let below = picture(&[
        (1, 50, flushed(50, 20, 29)),
        (1, 50, flushed(51, 100, 110)),
        (1, 50, flushed(52, 200, 210)),
        (2, 40, flushed(40, 150, 210)),
    ]);
    assert_eq!(pick(&usual(), &below, 0).unwrap().files().next(), Some(50));
    assert_eq!(running(&below, 2), Some(vec![51]));
    // Only one compaction at a time may write to an empty level.
    let empty = picture(&[
        (1, 50, flushed(50, 100, 110)),
        (3, 40, flushed(40, 150, 210)),
    ]);
    assert_eq!(pick(&usual(), &empty, 0).unwrap().files().next(), Some(50));
    assert_eq!(running(&empty, 2), None);
    // Both level 0 SSTables could move to level 1, but SSTable 9 is in the key range that the running compaction
    // writes.
    let zero = picture(&[
        (0, 9, flushed(9, 20, 29)),
        (0, 8, flushed(8, 100, 110)),
        (1, 5, flushed(5, 200, 210)),
    ]);
    assert_eq!(pick(&usual(), &zero, 0).unwrap().files().count(), 2);
    assert_eq!(running(&zero, 1), Some(vec![8]));
}

/// Models one million 116-byte entries with 64 MiB memtables and the default options, all scaled down by a factor of
/// 1,000.
#[test]
fn a_scaled_down_fill_and_overwrite_workload_has_low_write_amplification() {
    let options = LeveledOptions {
        level_base_bytes: 256 << 10,
        table_bytes: 64 << 10,
        ..LeveledOptions::default()
    };
    let mut model = Model::new(Box::new(Leveled::new(options).unwrap()), 64 << 10);
    let run = |model: &mut Model| {
        fill(model, 1_000, |at| at * 7919 % 1_000);
        model.flush();
        model.settle();
        (model.levels.runs().len(), model.counts.merged_bytes)
    };
    assert_eq!(
        run(&mut model),
        (2, 0),
        "a fill is written once, at the flush"
    );
    assert_eq!(run(&mut model), (1, 116_000), "an overwrite leaves one run");
    assert_eq!(run(&mut model), (3, 116_000));
    assert!(model.write_amplification() < 1.34);
}
