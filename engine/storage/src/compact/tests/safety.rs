//! Tests that unsafe compaction plans are rejected and that tombstones are dropped only when it is safe.

use super::*;

fn merge(inputs: Vec<RunInput>, target_level: u8, target: RunTarget) -> CompactionPlan {
    CompactionPlan::Merge {
        inputs,
        target_level,
        target,
        table_bytes_max: MEMTABLE_BYTES,
        overlap_bytes_max: MEMTABLE_BYTES,
        created_ms: 0,
        reason: Reason::Manual,
    }
}

fn input(level: u8, run: u64, tables: &[FileId]) -> RunInput {
    RunInput {
        level,
        run,
        tables: tables.to_vec(),
    }
}

fn refusal(levels: &TableLevels, plan: &CompactionPlan) -> String {
    check_plan(levels, plan).unwrap_err().to_string()
}

/// Returns a layout with three fully overlapping level 0 runs (IDs 30, 20 and 10) above a level 1 run of three
/// SSTables.
fn stacked() -> TableLevels {
    picture(&[
        (0, 30, meta(30, 0, 99)),
        (0, 20, meta(20, 0, 99)),
        (0, 10, meta(10, 0, 99)),
        (1, 5, meta(5, 0, 30)),
        (1, 5, meta(6, 40, 60)),
        (1, 5, meta(7, 70, 99)),
    ])
}

#[test]
fn a_plan_that_reorders_newer_and_older_sstables_is_rejected() {
    let levels = stacked();
    let passing = merge(
        vec![input(0, 30, &[30]), input(1, 5, &[5, 6, 7])],
        1,
        RunTarget::Into(5),
    );
    assert!(refusal(&levels, &passing).contains("SSTable 30 past the overlapping SSTable 20"));
    let skipping = merge(
        vec![input(0, 30, &[30]), input(0, 10, &[10])],
        0,
        RunTarget::Into(10),
    );
    assert!(refusal(&levels, &skipping).contains("SSTable 30 past the overlapping SSTable 20"));
    let lifting = merge(
        vec![input(0, 30, &[30]), input(0, 10, &[10])],
        0,
        RunTarget::Into(30),
    );
    assert!(refusal(&levels, &lifting).contains("SSTable 10 past the overlapping SSTable 20"));
    let upwards = merge(
        vec![input(0, 20, &[20]), input(0, 10, &[10])],
        0,
        RunTarget::New,
    );
    assert!(refusal(&levels, &upwards).contains("SSTable 20 past the overlapping SSTable 30"));
}

#[test]
fn a_plan_that_creates_overlap_within_a_run_is_rejected() {
    let levels = stacked();
    let inputs = vec![
        input(0, 30, &[30]),
        input(0, 20, &[20]),
        input(0, 10, &[10]),
        input(1, 5, &[5, 7]),
    ];
    let gap = merge(inputs, 1, RunTarget::Into(5));
    assert!(refusal(&levels, &gap).contains("overlap SSTable 6"));
    let moved = CompactionPlan::Move {
        inputs: vec![input(0, 10, &[10])],
        target_level: 1,
        target: RunTarget::Into(5),
        reason: Reason::Manual,
    };
    assert!(refusal(&levels, &moved).contains("overlap SSTable"));
    let pair = CompactionPlan::Move {
        inputs: vec![input(0, 20, &[20]), input(0, 10, &[10])],
        target_level: 1,
        target: RunTarget::New,
        reason: Reason::Manual,
    };
    assert!(refusal(&levels, &pair).contains("cannot move them into the same sorted run"));
}

#[test]
fn a_plan_with_invalid_sstables_or_levels_is_rejected() {
    let levels = stacked();
    let nowhere = merge(vec![input(0, 20, &[21])], 0, RunTarget::Into(20));
    assert!(refusal(&levels, &nowhere).contains("0 of them"));
    let misplaced = merge(vec![input(1, 5, &[20])], 1, RunTarget::Into(5));
    assert!(refusal(&levels, &misplaced).contains("0 of them"));
    let twice = merge(vec![input(0, 20, &[20, 20])], 0, RunTarget::Into(20));
    assert!(refusal(&levels, &twice).contains("lists SSTable 20 twice"));
    let beyond = merge(vec![input(1, 5, &[5])], 7, RunTarget::New);
    assert!(refusal(&levels, &beyond).contains("level 7, which does not exist"));
    assert!(refusal(&levels, &merge(Vec::new(), 1, RunTarget::New)).contains("no SSTables"));
}

#[test]
fn dropping_an_sstable_that_shadows_older_data_is_rejected() {
    let levels = stacked();
    let drop = |tables: &[FileId]| CompactionPlan::Drop {
        tables: tables.to_vec(),
        reason: Reason::Expired,
    };
    assert!(refusal(&levels, &drop(&[20])).contains("could resurrect"));
    check_plan(&levels, &drop(&[5])).unwrap();
    check_plan(&levels, &drop(&[10, 5, 6, 7])).unwrap();
}

#[test]
fn compacting_all_of_level_0_into_level_1_is_a_valid_plan() {
    let levels = stacked();
    let inputs = vec![
        input(0, 30, &[30]),
        input(0, 20, &[20]),
        input(0, 10, &[10]),
        input(1, 5, &[5, 6, 7]),
    ];
    let plan = merge(inputs, 1, RunTarget::Into(5));
    check_plan(&levels, &plan).unwrap();
    let claim = plan.claim(&levels).unwrap();
    assert_eq!((claim.level, claim.from), (1, key_bytes(0)));
    assert_eq!(older_tables_outside(&levels, &plan), Older::default());
}

#[test]
fn tombstones_are_kept_for_key_ranges_with_older_data_below() {
    let levels = picture(&[
        (0, 9, meta(9, 0, 99)),
        (1, 5, meta(5, 0, 99)),
        (2, 4, meta(4, 10, 19)),
        (2, 4, meta(3, 20, 29)),
        (3, 2, meta(2, 15, 40)),
        (3, 2, meta(1, 80, 90)),
    ]);
    let down = merge(
        vec![input(0, 9, &[9]), input(1, 5, &[5])],
        1,
        RunTarget::Into(5),
    );
    let mut older = older_tables_outside(&levels, &down);
    let held: Vec<u64> = (0..100)
        .filter(|&key| older.may_contain_key(&key_bytes(key)))
        .collect();
    let expected: Vec<u64> = (10..=40).chain(80..=90).collect();
    assert_eq!(held, expected);
    let older = older_tables_outside(&levels, &down);
    assert!(!older.may_overlap_range(&key_bytes(41), &key_bytes(80)));
    assert!(older.may_overlap_range(&key_bytes(40), &key_bytes(41)));
    assert!(older.may_overlap_range(&key_bytes(41), &key_bytes(81)));

    // SSTables above the output level hold newer data, so they don't prevent dropping tombstones.
    let lower = merge(
        vec![input(2, 4, &[4, 3]), input(3, 2, &[2])],
        3,
        RunTarget::Into(2),
    );
    assert_eq!(older_tables_outside(&levels, &lower), Older::default());
}

#[test]
fn older_runs_in_the_same_level_prevent_dropping_tombstones() {
    let levels = stacked();
    let newest = merge(
        vec![input(0, 30, &[30]), input(0, 20, &[20])],
        0,
        RunTarget::Into(30),
    );
    check_plan(&levels, &newest).unwrap();
    assert!(older_tables_outside(&levels, &newest).may_contain_key(&key_bytes(35)));
}

#[test]
fn output_sstables_are_split_at_the_grandparent_overlap_limit() {
    let below: Vec<(u8, u64, TableMeta)> = (0..10)
        .map(|at| (2, 1, meta(at + 1, at * 10, at * 10 + 9)))
        .collect();
    let mut tables = below;
    tables.push((1, 20, meta(20, 0, 99)));
    let levels = picture(&tables);
    let mut plan = merge(vec![input(1, 20, &[20])], 1, RunTarget::Into(20));
    if let CompactionPlan::Merge {
        overlap_bytes_max, ..
    } = &mut plan
    {
        *overlap_bytes_max = 3 * MEMTABLE_BYTES;
    }
    let mut cutter = Cutter::new(&levels, &plan);
    let cuts: Vec<u64> = (0..100)
        .filter(|&key| cutter.ends_before(&key_bytes(key), Some(0)))
        .collect();
    assert_eq!(cuts, [40, 80]);
    let mut cutter = Cutter::new(&levels, &plan);
    let cuts: Vec<u64> = (25..100)
        .filter(|&key| cutter.ends_before(&key_bytes(key), Some(0)))
        .collect();
    assert_eq!(
        cuts,
        [60],
        "what ends before a table's first key is not its overlap"
    );
}

#[test]
fn a_range_compaction_includes_transitively_overlapping_sstables() {
    let levels = picture(&[
        (0, 9, meta(9, 20, 40)),
        (0, 8, meta(8, 80, 99)),
        (1, 5, meta(5, 0, 25)),
        (1, 5, meta(6, 30, 50)),
        (1, 5, meta(7, 60, 99)),
        (2, 4, meta(4, 0, 99)),
    ]);
    let plan = |from: u64, to: Option<u64>, level| {
        let to = to.map(key_bytes);
        let plan = plan_range(&levels, &key_bytes(from), to.as_deref(), level, 1)?;
        check_plan(&levels, &plan).unwrap();
        Some(plan.files().collect::<Vec<_>>())
    };
    assert_eq!(plan(0, Some(10), 1), Some(vec![9, 5, 6]));
    assert_eq!(plan(0, Some(10), 2), Some(vec![9, 8, 5, 6, 7, 4]));
    assert_eq!(plan(52, Some(55), 1), None, "no table is there");
    assert_eq!(plan(0, None, 0), Some(vec![9, 8]));
    let settled = picture(&[(2, 4, meta(4, 0, 99))]);
    assert_eq!(plan_range(&settled, b"", None, 2, 1), None);
    assert!(plan_range(&settled, b"", None, 6, 1).is_some());
    let mut deleted = meta(4, 0, 99);
    deleted.deletes = 1;
    let deleted = picture(&[(2, 4, deleted)]);
    assert!(plan_range(&deleted, b"", None, 2, 1).is_some());
}

#[test]
fn invalid_compaction_options_are_rejected() {
    let refused = [
        Leveled::new(LeveledOptions {
            level0_runs: 1,
            ..leveled()
        })
        .err(),
        Leveled::new(LeveledOptions {
            ratio: 1,
            ..leveled()
        })
        .err(),
        Leveled::new(LeveledOptions {
            level_base_bytes: 0,
            ..leveled()
        })
        .err(),
        Leveled::new(LeveledOptions {
            table_bytes: 0,
            ..leveled()
        })
        .err(),
        SizeTiered::new(SizeTieredOptions {
            merge_runs_min: 1,
            ..tiered()
        })
        .err(),
        SizeTiered::new(SizeTieredOptions {
            merge_runs_max: 3,
            ..tiered()
        })
        .err(),
        SizeTiered::new(SizeTieredOptions {
            like_percent: 101,
            ..tiered()
        })
        .err(),
        SizeTiered::new(SizeTieredOptions {
            runs_max: 6,
            ..tiered()
        })
        .err(),
        SizeTiered::new(SizeTieredOptions {
            table_bytes: 0,
            ..tiered()
        })
        .err(),
        LazyLeveled::new(LazyLeveledOptions { ratio: 1, ..lazy() }).err(),
        LazyLeveled::new(LazyLeveledOptions {
            table_bytes: 0,
            ..lazy()
        })
        .err(),
        TimeWindow::new(TimeWindowOptions {
            window_ms: 0,
            ..window()
        })
        .err(),
        TimeWindow::new(TimeWindowOptions {
            merge_runs_min: 1,
            ..window()
        })
        .err(),
        TimeWindow::new(TimeWindowOptions {
            table_bytes: 0,
            ..window()
        })
        .err(),
    ];
    assert!(refused.iter().all(Option::is_some), "{refused:?}");
}
