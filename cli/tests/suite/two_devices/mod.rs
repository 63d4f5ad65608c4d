//! Does random work, plans, resets, exports and imports on two devices, and compares each with a model after every step.
//!
//! A failure prints its `SEED`, and the fewest steps that cause it. `FULL=1` runs many more cases.

mod device;
mod model;

use std::collections::BTreeSet;

use device::{Browser, Computer, Device, FOLDERS};
use kvorum_quiz::plan::MINUTES_USUAL;
use kvorum_quiz::store::InterviewPlan;
use kvorum_quiz::work::item_text;
use kvorum_quiz::{Attempt, AttemptKind};
use model::{Model, Step};
use proptest::prelude::*;
use proptest::sample::{Index, select};
use proptest::test_runner::{Config, RngSeed, TestRunner};
use serde_json::{Value, json};

const START_MS: i64 = 1_795_860_000_000;
const STEP_MS: i64 = 60_000;
const STEPS_MAX: usize = 50;
const NO_PLAN: [i64; 2] = [0, MINUTES_USUAL as i64];

/// A draft in the database, a solution's file, and a module beside it.
const CHALLENGE: &str = "challenge/power-failure/0";
const SOLUTION: &str = "exercise/draft/ring";
const MODULE: &str = "exercise/file/2.1-ring/hashing.py";

#[derive(Clone, Debug)]
enum Action {
    Answer(AttemptKind, u8),
    /// Replaces a draft's whole text.
    Overwrite(&'static str),
    Empty(&'static str),
    SetDate,
    ClearDate,
    SetMinutes,
    Reset(Option<u8>),
    Export,
    /// Imports a fresh export of the other device, in one of the folders.
    Sync(usize),
    /// Imports any earlier export or backup of either device, in one of the folders.
    Import(usize, Index),
}

#[derive(Clone, Debug)]
struct Case {
    is_computer: [bool; 2],
    /// The error of the second device's clock, in steps.
    skew: i64,
    steps: Vec<(usize, Action)>,
}

fn cases(is_computer: impl Strategy<Value = [bool; 2]>) -> impl Strategy<Value = Case> {
    let kinds = select(&[AttemptKind::Quiz, AttemptKind::Exercise][..]);
    let folder = || select(&[0, 0, 1][..]);
    let action = prop_oneof![
        4 => (kinds, 1..=2_u8).prop_map(|(kind, lesson)| Action::Answer(kind, lesson)),
        6 => select(&[CHALLENGE, SOLUTION, MODULE][..]).prop_map(Action::Overwrite),
        2 => select(&[CHALLENGE, SOLUTION][..]).prop_map(Action::Empty),
        3 => select(vec![Action::SetDate, Action::ClearDate, Action::SetMinutes]),
        2 => prop::option::of(1..=2_u8).prop_map(Action::Reset),
        1 => Just(Action::Export),
        5 => folder().prop_map(Action::Sync),
        4 => (folder(), any::<Index>()).prop_map(|(folder, file)| Action::Import(folder, file)),
    ];
    let steps = prop::collection::vec((0..2_usize, action), 1..STEPS_MAX);
    (is_computer, -10..=10_i64, steps).prop_map(|(is_computer, skew, steps)| Case {
        is_computer,
        skew,
        steps,
    })
}

/// Returns `None` for an empty text.
fn version_in(value: &Value) -> Option<Step> {
    item_text(value).unwrap().parse().ok()
}

/// Returns the copies that are items.
fn copies(device: &dyn Device) -> Vec<Step> {
    let items = device.items(0).into_iter();
    let copies = items.filter(|it| it.0.starts_with("copy/"));
    copies
        .map(|it| version_in(&it.1["value"]).unwrap())
        .collect()
}

/// Returns the copies among the items, and those in each folder.
fn all_copies(device: &dyn Device) -> [Vec<Step>; 3] {
    let in_folder = |folder| {
        let texts = device.copied_files(folder).into_iter();
        let mut versions = Vec::from_iter(texts.map(|it| it.parse().unwrap()));
        versions.sort_unstable();
        versions
    };
    [copies(device), in_folder(0), in_folder(1)]
}

/// Returns the plan's date and its minutes.
fn plan_fields(device: &dyn Device) -> [i64; 2] {
    let plan = device.store().plan().unwrap();
    plan.map_or(NO_PLAN, |it| [it.interview_ms, it.minutes.into()])
}

fn check(device: &dyn Device, model: &Model, is_computer: bool) -> Result<(), TestCaseError> {
    let store = device.store();
    let answers = store
        .counted_attempts()
        .unwrap()
        .into_iter()
        .map(|it| it.item);
    // Readiness and passed exercises come from the derived state, which must agree.
    let kinds = [AttemptKind::Quiz, AttemptKind::Exercise];
    let derived = kinds
        .into_iter()
        .flat_map(|it| store.items(it).unwrap().into_keys());
    for items in [Vec::from_iter(answers), Vec::from_iter(derived)] {
        let counted = BTreeSet::from_iter(items.iter().filter_map(|it| it.parse().ok()));
        prop_assert_eq!(
            &(&counted - &model.undecided),
            &model.counted,
            "the answers that count"
        );
    }
    for (field, value) in plan_fields(device).into_iter().enumerate() {
        let latest = model.plan_values(field);
        prop_assert!(
            latest.contains(&value) || latest.is_empty() && value == NO_PLAN[field],
            "field {} of the plan is {}, and not one of {:?}",
            field,
            value,
            latest
        );
    }
    let mut texts = BTreeSet::new();
    for copies in all_copies(device) {
        let distinct = BTreeSet::from_iter(copies.iter().copied());
        prop_assert_eq!(distinct.len(), copies.len(), "a text has two copies");
        texts.extend(distinct);
    }
    let folders = if is_computer { &FOLDERS } else { &FOLDERS[..1] };
    for (folder, name) in folders.iter().enumerate() {
        let items = device.items(folder);
        for key in [CHALLENGE, SOLUTION, MODULE] {
            let history = model.drafts[if key == CHALLENGE { 0 } else { folder }].get(key);
            let newest = history.and_then(|it| it.last().copied());
            let newest = newest.filter(|it| !model.emptied.contains(it));
            let found = items.get(key).and_then(version_in);
            prop_assert_eq!(found, newest, "{} in {}", key, name);
            texts.extend(found);
        }
    }
    prop_assert_eq!(&model.promised - &texts, BTreeSet::new(), "the lost texts");
    Ok(())
}

/// Saves a plan in which one field has a new value.
fn change_plan(device: &dyn Device, field: usize, value: i64, at_ms: i64) {
    let mut fields = plan_fields(device);
    fields[field] = value;
    let plan = InterviewPlan {
        at_ms,
        interview_ms: fields[0],
        minutes: fields[1].try_into().unwrap(),
    };
    device.store().keep_plan(&plan).unwrap();
}

fn play(case: &Case) -> Result<(), TestCaseError> {
    let mut devices = case.is_computer.map(|is_computer| match is_computer {
        true => Box::new(Computer::new()) as Box<dyn Device>,
        false => Box::new(Browser::default()),
    });
    let mut models = [Model::default(), Model::default()];
    let mut files: Vec<(Step, String, Model)> = Vec::new();
    for (step, (at, action)) in case.steps.iter().enumerate() {
        if let Action::Sync(_) = action {
            files.push((step, devices[1 - at].export(), models[1 - at].clone()));
        }
        let (device, model) = (&mut *devices[*at], &mut models[*at]);
        let is_computer = case.is_computer[*at];
        let now_ms = START_MS + (step as i64 + *at as i64 * case.skew) * STEP_MS + *at as i64;
        let mut imported = None;
        match action {
            Action::Answer(kind, lesson) => {
                let answer = Attempt {
                    right: true,
                    ..Attempt::new(*kind, step.to_string(), *lesson, now_ms)
                };
                device.store().append(&answer).unwrap();
                model.answer(step, *lesson);
            }
            Action::Overwrite(key) | Action::Empty(key) => {
                let is_emptied = matches!(action, Action::Empty(_));
                let text = json!(if is_emptied {
                    String::new()
                } else {
                    step.to_string()
                });
                let draft = json!({ "text": text, "hints": 0 });
                device.edit(key, if *key == CHALLENGE { draft } else { text });
                model.edit(step, key);
                model.emptied.extend(is_emptied.then_some(step));
            }
            Action::SetDate | Action::ClearDate | Action::SetMinutes => {
                let (field, value) = match action {
                    Action::SetDate => (0, 2 * START_MS + step as i64),
                    Action::ClearDate => (0, 0),
                    _ => (1, NO_PLAN[1] + 1 + step as i64),
                };
                if plan_fields(device)[field] != value {
                    change_plan(device, field, value, now_ms);
                    model.change_plan(step, field, value);
                }
            }
            Action::Reset(lesson) => {
                files.push((step, device.reset(*lesson, now_ms), model.clone()));
                // A reset leaves the code files on a disk.
                let removed = [(CHALLENGE, 1, true), (SOLUTION, 2, !is_computer)];
                let removed = removed
                    .iter()
                    .filter(|it| it.2 && lesson.is_none_or(|own| own == it.1));
                let left = copies(device).into_iter().collect();
                model.reset(step, *lesson, &Vec::from_iter(removed.map(|it| it.0)), left);
            }
            Action::Export => files.push((step, device.export(), model.clone())),
            Action::Sync(folder) => imported = files.last().zip(Some(*folder)),
            Action::Import(folder, which) => {
                imported = (!files.is_empty()).then(|| (which.get(&files), *folder));
            }
        }
        if let Some(((made, text, file), folder)) = imported {
            let folder = if is_computer { folder } else { 0 };
            let before = BTreeSet::from_iter(all_copies(device).concat());
            device.import(folder, text);
            let expected = &(&model.import(*made, file, folder) | &before) | &file.copies;
            let after = all_copies(device);
            let needless = &BTreeSet::from_iter(after.concat()) - &expected;
            prop_assert!(needless.is_empty(), "step {} copies {:?}", step, needless);
            let is_kept = before.iter().all(|it| after.concat().contains(it));
            prop_assert!(is_kept, "step {} removes a copy", step);
            device.import(folder, text);
            prop_assert_eq!(
                &all_copies(device),
                &after,
                "the copies after a repeated import"
            );
            model.copies = copies(device).into_iter().collect();
        }
        check(device, model, is_computer)?;
    }
    Ok(())
}

fn run(count: u32, is_computer: impl Strategy<Value = [bool; 2]>) {
    let seed = std::env::var("SEED").map_or(1, |it| it.parse().expect("SEED is a whole number"));
    eprintln!("replay with SEED={seed}");
    let mut runner = TestRunner::new(Config {
        cases: std::env::var_os("FULL").map_or(count, |_| 20 * count),
        rng_seed: RngSeed::Fixed(seed),
        failure_persistence: None,
        max_shrink_iters: 2_000,
        ..Config::default()
    });
    if let Err(failure) = runner.run(&cases(is_computer), |case| play(&case)) {
        panic!("SEED={seed}: {failure}");
    }
}

#[test]
fn no_import_on_a_computer_loses_an_answer_a_date_or_a_text() {
    run(12, any::<bool>().prop_map(|other| [true, other]));
}

/// Both kinds of device follow the same rules, and a browser's cases are much faster, because they need no disk.
#[test]
fn no_import_in_a_browser_loses_an_answer_a_date_or_a_text() {
    run(200, Just([false; 2]));
}
