//! Checks that `quizzes/path.toml` and `quizzes/cards.toml` match the lessons, and that their generator reports each kind
//! of mistake.
//!
//! The lessons and the bank are read from disk, so the generator's output doesn't depend on what was last compiled.

use std::path::{Path, PathBuf};

use kvorum_course::interview::WorkedInterview;
use kvorum_course::units::{LessonSource, generate_deck, generate_path, step_text, summary_text};
use kvorum_course::{WORKED_PATH, expand_worked, moved_steps};
use kvorum_course::{lesson, lessons};
use kvorum_quiz::cards::Card;
use kvorum_quiz::path::{Unit, UnitStep, find_unit, units};
use kvorum_quiz::{Bank, BankFile};

const ESSENTIALS: &str = "## Essentials";

fn repository_file(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("../..")
        .join(path)
}

fn read(path: &str) -> String {
    std::fs::read_to_string(repository_file(path)).unwrap()
}

fn sources() -> Vec<LessonSource> {
    let worked = WorkedInterview::parse(&read(&format!("lessons/{WORKED_PATH}"))).unwrap();
    let sources = lessons().iter().map(|lesson| LessonSource {
        number: lesson.number,
        page: lesson.folder(),
        text: expand_worked(
            &read(&format!("lessons/{}/lesson.md", lesson.folder())),
            &worked,
        )
        .unwrap(),
    });
    sources.collect()
}

/// Loads the ten lessons' questions, after `edit` has changed each file.
fn bank_with(edit: impl Fn(String) -> String) -> Bank {
    let names = lessons().map(|it| format!("quizzes/bank/{}.toml", it.folder()));
    let texts = Vec::from_iter(names.iter().map(|name| edit(read(name))));
    let files = names.iter().zip(&texts);
    let files = Vec::from_iter(files.map(|(name, text)| BankFile { name, text }));
    let (_, _, polls) = Bank::embedded_files();
    let name = "quizzes/misconceptions.toml";
    Bank::load(
        &files,
        &BankFile {
            name,
            text: &read(name),
        },
        &polls,
    )
    .unwrap()
}

fn bank() -> Bank {
    bank_with(|text| text)
}

/// Returns the lessons with each of `edits` made once in lesson 3.
fn edited(edits: &[(&str, &str)]) -> Vec<LessonSource> {
    let mut sources = sources();
    for (old, new) in edits {
        assert!(sources[2].text.contains(old), "{old}");
        sources[2].text = sources[2].text.replacen(old, new, 1);
    }
    sources
}

/// Checks that `edits` to lesson 3 are rejected with `message`, at the last line that starts with `line`.
#[track_caller]
fn rejects(edits: &[(&str, &str)], line: &str, message: &str) {
    let sources = edited(edits);
    let lines = (1..).zip(sources[2].text.lines());
    let (number, _) = lines.filter(|it| it.1.starts_with(line)).last().unwrap();
    let error = generate_path(&sources, &bank()).unwrap_err().to_string();
    let place = format!("lessons/03-replication/lesson.md:{number}: ");
    assert!(
        error.starts_with(&place) && error.contains(message),
        "expected {place}{message}, got {error}"
    );
}

/// Returns the table that is generated for the unit with this ID.
fn generated_unit(sources: &[LessonSource], id: &str) -> toml::Value {
    let path: toml::Table = toml::from_str(&generate_path(sources, &bank()).unwrap()).unwrap();
    let mut units = path["units"].as_array().unwrap().iter();
    let unit = units.find(|unit| unit["id"].as_str() == Some(id));
    unit.unwrap().clone()
}

/// Generates the deck, after one edit to whichever of its sources has the old text.
pub(crate) fn deck_with(old: &str, new: &str) -> Result<String, String> {
    let edit = |text: &str| text.replacen(old, new, 1);
    let mut lessons = sources();
    lessons.iter_mut().for_each(|it| it.text = edit(&it.text));
    let worked = WorkedInterview::parse(&edit(&read(&format!("lessons/{WORKED_PATH}"))))?;
    let name = "quizzes/prompts.toml";
    let text = &edit(&read(name));
    let prompts = Card::load(&BankFile { name, text }).map_err(|it| it.to_string())?;
    let diagrams = edit(&read("lessons/10-mock-interview/diagrams.toml"));
    generate_deck(&lessons, &worked, prompts, &diagrams)
}

#[expect(
    clippy::disallowed_methods,
    reason = "BLESS=1 rewrites the generated file"
)]
fn assert_current(path: &str, current: &str) {
    if std::env::var_os("BLESS").is_some() && read(path) != current {
        std::fs::write(repository_file(path), current).unwrap();
    }
    assert!(
        read(path) == current,
        "run: BLESS=1 cargo test --release -p kvorum-course --test suite path_units"
    );
}

#[test]
fn the_list_of_units_is_current() {
    let current = generate_path(&sources(), &bank()).unwrap_or_else(|error| panic!("{error}"));
    assert_current("quizzes/path.toml", &current);
}

#[test]
fn the_list_of_cards_is_current() {
    let current = deck_with("", "").unwrap_or_else(|error| panic!("{error}"));
    assert_current("quizzes/cards.toml", &current);
}

#[test]
fn a_main_challenge_must_appear_once_and_after_its_predecessor() {
    let (disk, zone) = ("{{#challenge dead-disk}}", "{{#challenge zone-outage}}");
    rejects(&[(zone, "")], ESSENTIALS, "'zone-outage' is in none");
    rejects(&[(zone, disk)], disk, "'dead-disk' is already on the path");
    let swapped = [(zone, disk), (disk, zone)];
    rejects(&swapped, zone, "'zone-outage' continues 'dead-disk'");
    let system = "{{#challenge celebrity}}";
    rejects(&[(zone, system)], system, "no main challenge 'celebrity'");
}

#[test]
fn a_follow_up_must_be_a_graded_practice_question_about_a_step_of_its_unit() {
    let follow_up = "{{#follow-up 1384086f";
    for (id, message) in [
        ("00000000", "isn't the first eight characters"),
        // This question is about the unit before.
        ("18f4225a", "isn't anchored in a step"),
        ("9511edb5", "needs a written answer"),
    ] {
        let other = format!("{{{{#follow-up {id}");
        // The written question is about this optional step.
        let shown = ("an architecture\n\n{{#optional}}\n", "an architecture\n");
        rejects(&[(follow_up, &other), shown], &other, message);
    }
    let heading = "#### Disaster recovery targets\n";
    let optional = format!("{heading}\n{{{{#optional}}}}\n");
    rejects(&[(heading, &optional)], follow_up, "isn't anchored");

    let id = "id = \"1384086f";
    let reserved = bank_with(|text| text.replace(id, &format!("exam = true\n{id}")));
    let error = generate_path(&sources(), &reserved).unwrap_err();
    assert!(error.message.contains("reserved for the exam"), "{error}");
    let text = read(&error.file);
    let line = text.lines().nth(error.line - 1).unwrap();
    assert!(line.starts_with(follow_up), "{error}");
}

#[test]
fn every_core_concept_must_be_on_the_path() {
    let heading = "### Multi-leader replication\n";
    let optional = format!("{heading}\n{{{{#optional}}}}\n");
    let message = "the concept 'Replication across data centers'";
    rejects(&[(heading, &optional)], ESSENTIALS, message);
}

#[test]
fn a_unit_must_have_four_questions() {
    let renamed = [("### Why replicate data\n", "### Copies\n")];
    rejects(&renamed, "{{#unit replicas", "has 3 questions, and needs 4");
}

#[test]
fn each_addition_lengthens_a_unit_at_its_rate_up_to_the_limit() {
    let heading = "#### Disaster recovery targets\n";
    let minutes = |text: &str| {
        let sources = edited(&[(heading, &format!("{heading}\n{text}\n"))]);
        let unit = generated_unit(&sources, "regions");
        unit["minutes"].as_integer().unwrap()
    };
    let before = minutes("");
    assert_eq!(minutes(&"word ".repeat(260)), before + 2);
    assert_eq!(minutes(&"{{#diagram x}}\n".repeat(4)), before + 1);
    assert_eq!(minutes(&"{{#dial x}}\n".repeat(4)), before + 3);
    assert_eq!(minutes(&"{{#lab x.kv ask=a}}\n".repeat(2)), before + 3);
    assert_eq!(minutes(&"{{#lab x.kv}}\n".repeat(2)), before + 1);
    let words = |total: i64| "word ".repeat(130 * usize::try_from(total - before).unwrap());
    assert_eq!(minutes(&words(15)), 15);
    let longer = format!("{heading}\n{}\n", words(16));
    rejects(&[(heading, &longer)], "{{#unit regions", "takes 16 minutes");
}

#[test]
fn every_step_of_the_essentials_must_be_in_a_unit() {
    let unit = "{{#unit leader";
    let step = format!("### Between\n\nText.\n\n{unit}");
    rejects(&[(unit, &step)], "### Between", "outside any unit");
    let text = format!("Stray text.\n\n{unit}");
    rejects(&[(unit, &text)], "Stray text.", "is in no step");
    let early = format!("{{{{#challenge dead-disk}}}}\n\n{unit}");
    rejects(
        &[(unit, &early)],
        "{{#challenge dead-disk",
        "outside any unit",
    );
    let late = [("## Code\n", "## Code\n\n{{#summary}}\n")];
    rejects(&late, "{{#summary}}", "outside the essentials");
}

#[test]
fn a_unit_needs_its_own_id_and_a_follow_up_and_a_lesson_shows_its_summary_at_most_once() {
    let taken = "{{#unit ring";
    rejects(&[("{{#unit leader", taken)], taken, "has the ID 'ring'");
    let message = "unit 'leader' has no follow-up";
    rejects(&[("{{#follow-up 24da47d7", "")], "{{#unit quorums", message);
    let message = "unit 'regions' has no follow-up";
    rejects(&[("{{#follow-up 1384086f", "")], "{{#unit regions", message);
    let summary = "{{#summary}}";
    let twice = format!("{summary}\n{summary}");
    rejects(&[(summary, &twice)], summary, "already on the path");
}

/// Returns the anchors under which a place in the unit is saved.
fn step_anchors(unit: &Unit) -> Vec<String> {
    Vec::from_iter(unit.steps.iter().map(|step| match step {
        UnitStep::Challenge { id, .. } => format!("challenge-{id}"),
        UnitStep::Section { id } | UnitStep::Card { id, .. } => id.clone(),
        UnitStep::Question { id } => format!("ask-{id}"),
        UnitStep::Puzzle { id } => format!("puzzle-{id}"),
        UnitStep::Summary => format!("summary-{}", unit.id),
    }))
}

/// Returns the text of a step, if it has a dial.
fn dial_text(unit: &Unit, step: &UnitStep) -> Option<String> {
    let UnitStep::Section { id } = step else {
        return None;
    };
    step_text(lesson(unit.lesson)?, id).filter(|it| it.contains("{{#dial "))
}

#[test]
fn every_unit_before_the_worked_interview_has_something_to_move() {
    const DIAL_WORDS_MAX: usize = 60;
    assert!(dial_text(&units()[0], &units()[0].steps[0]).is_some());
    for unit in &units()[..26] {
        let dials = Vec::from_iter(unit.steps.iter().filter_map(|it| dial_text(unit, it)));
        let mut steps = unit.steps.iter();
        let plays =
            steps.any(|it| matches!(it, UnitStep::Challenge { .. } | UnitStep::Puzzle { .. }));
        assert!(plays || !dials.is_empty(), "{}", unit.id);
        for text in dials {
            let prose = text.lines().filter(|it| !it.starts_with(['#', '{']));
            assert!(
                prose.flat_map(str::split_whitespace).count() <= DIAL_WORDS_MAX,
                "{text}"
            );
        }
    }
}

/// A scene says "timeout". Only a script's output has the code `error ambiguous`.
#[test]
fn a_step_that_names_the_code_of_a_timeout_also_uses_the_word_in_its_pictures() {
    for unit in units() {
        for anchor in step_anchors(unit) {
            let text = step_text(lesson(unit.lesson).unwrap(), &anchor).unwrap_or_default();
            let is_explained = !text.contains("error ambiguous") || text.contains("timeout");
            assert!(is_explained, "{}: {anchor}", unit.id);
        }
    }
}

#[test]
fn the_path_has_thirty_units_and_takes_at_most_five_hours() {
    let minutes: u32 = units().iter().map(|it| it.minutes).sum();
    assert_eq!(units().len(), 30);
    assert!(minutes <= 5 * 60, "{minutes}");
}

/// Each line of the file has a unit, and the steps that it had in a release.
#[test]
fn a_place_that_a_release_saved_resumes_in_its_unit() {
    for line in include_str!("released-steps.txt").lines() {
        let (id, released) = line.split_once(' ').unwrap();
        let unit = find_unit(id).unwrap();
        let (anchors, moved) = (step_anchors(unit), moved_steps(&unit.page));
        for old in released.split(' ') {
            let has = |anchor: &str| anchors.iter().any(|it| it == anchor);
            let resumes = moved.get(old).map_or(has(old), |new| has(new) && !has(old));
            assert!(
                resumes,
                "correct the steps of {} in lessons/moved.toml: {old}",
                unit.page
            );
        }
    }
}

/// The placement test asks these, and a saved answer counts for its unit only while it is the follow-up.
#[test]
fn a_short_unit_keeps_the_follow_up_of_its_release() {
    let released = "eef2e1fd 66b58065 5c1d7e42 7bfafe35 4e5e0b97 b876f785 0bf85db1 fb51b247 4d050701 93a2c317 e346f8f8 c4708547";
    let short = units()[..26].iter().filter(|it| it.is_short);
    assert_eq!(
        Vec::from_iter(short.map(|it| it.follow_up.as_str())).join(" "),
        released
    );
}

#[test]
fn a_follow_up_names_the_questions_that_come_next() {
    let follow_up = "{{#follow-up 1384086f";
    let then = format!("{follow_up} then=de6c4ec9,cec7cd98");
    let unit = generated_unit(&edited(&[(follow_up, &then)]), "regions");
    let questions = unit["questions"].as_array().unwrap();
    assert_eq!(
        questions[..3],
        ["1384086f", "de6c4ec9", "cec7cd98"].map(toml::Value::from)
    );
    let foreign = format!("{follow_up} then=18f4225a");
    rejects(&[(follow_up, &foreign)], follow_up, "isn't anchored");
}

#[test]
fn a_unit_credits_only_questions_that_exist_and_that_it_no_longer_asks() {
    let follow_up = "{{#follow-up 1384086f";
    for id in ["00000000", "de6c4ec9"] {
        let credited = format!("{follow_up} credited={id}");
        rejects(&[(follow_up, &credited)], follow_up, "no longer asks");
    }
}

/// Each line of the file has a unit, and the questions that counted for it in the last release.
#[test]
fn a_question_still_counts_for_the_unit_of_its_release() {
    for line in include_str!("released-questions.txt").lines() {
        let (id, released) = line.split_once(' ').unwrap();
        let counted = Vec::from_iter(find_unit(id).unwrap().counted_questions());
        for question in released.split(' ') {
            let counts = counted.iter().any(|it| *it == question);
            assert!(counts, "add {question} to credited= in unit '{id}'");
        }
    }
}

#[test]
fn unknown_and_invalid_settings_are_rejected() {
    let unit = "{{#unit leader";
    for (setting, message) in [
        ("minutes=3", "unknown or repeated setting 'minutes=3'"),
        ("long", "unknown or repeated setting 'long'"),
        ("title=Twice", "unknown or repeated setting 'title="),
        ("builds-on=quorums", "no earlier unit has the ID 'quorums'"),
        ("store=shoes", "no store 'shoes'"),
        ("offer=dead-disk", "no system challenge 'dead-disk'"),
        ("\"open", "missing closing quote"),
    ] {
        rejects(&[(unit, &format!("{unit} {setting}"))], unit, message);
    }
    for (old, new, message) in [
        ("exercise=3.4", "exercise=3.99", "no exercise '3.99'"),
        (" title=\"The leader dies\"", "", "add the setting title="),
    ] {
        rejects(&[(old, new)], unit, message);
    }
    for (old, new, message) in [
        (unit, "{{#unit Leader", "start with an ID"),
        ("{{#summary", "{{#summary short", "setting 'short'"),
        (
            "{{#challenge dead-disk",
            "{{#challenge dead-disk x=1",
            "setting 'x=1'",
        ),
        (
            "{{#follow-up 24da47d7 then=df4f59ec card",
            "{{#follow-up 24da47d7 then=df4f59ec tell",
            "add the setting card=",
        ),
        ("{{#optional", "{{#optional now", "takes no arguments"),
        (
            "{{#diagram 03-replication/stale}}",
            "{{#optional }}",
            "right after",
        ),
    ] {
        rejects(&[(old, new)], new, message);
    }
}

#[test]
fn the_easiest_question_so_far_interrupts_a_fifth_passive_step() {
    // With a text in place of its puzzle, the unit has passive steps from "Single-leader replication" to "Committing a write".
    let sources = edited(&[("{{#puzzle async}}", "#### Failover\n\nText.")]);
    let unit = generated_unit(&sources, "leader");
    let steps = unit["steps"].as_array().unwrap();
    let inserted = (0..steps.len()).filter(|at| steps[*at]["kind"].as_str() == Some("question"));
    assert_eq!(Vec::from_iter(inserted), [4]);
    // This is the only question of difficulty 1 about the first four steps. The later steps have three more.
    assert_eq!(steps[4]["id"].as_str(), Some("c632db71"));
    let questions = unit["questions"].as_array().unwrap();
    assert_eq!(questions[0], unit["follow_up"]);
    assert_eq!(questions.last(), Some(&steps[4]["id"]));
}

#[test]
fn a_unit_asks_nothing_about_its_optional_steps() {
    let has_question = |sources: &[LessonSource]| {
        let unit = generated_unit(sources, "quorums");
        let questions = unit["questions"].as_array().unwrap();
        questions.contains(&"f50ada1f".into())
    };
    let heading = "### The write path\n";
    let optional = format!("{heading}\n{{{{#optional}}}}\n");
    assert!(has_question(&sources()));
    let edits = [(heading, optional.as_str()), ("then=0c985980,", "then=")];
    assert!(!has_question(&edited(&edits)));
}

#[test]
fn a_step_has_neither_its_subsections_nor_the_directives_of_the_path() {
    let (replication, consistency) = (lesson(3).unwrap(), lesson(4).unwrap());
    let step = step_text(replication, "single-leader-replication").unwrap();
    assert!(step.contains("**failover**") && !step.contains("Replication lag"));
    let step = step_text(replication, "why-replicate-data").unwrap();
    assert!(step.trim().ends_with("{{#diagram 03-replication/stale}}"));
    let step = step_text(consistency, "when-you-need-compare-and-set").unwrap();
    assert!(step.starts_with("### The leader-based branch\n\n#### When you need"));
    assert_eq!(step_text(replication, "request-routing"), None);
    let summary = summary_text(replication).unwrap();
    assert!(summary.contains("**replication factor**") && !summary.contains("##"));
}

#[test]
fn a_challenge_names_only_a_section_that_follows_it() {
    let mut count = 0;
    for unit in units() {
        for (at, step) in unit.steps.iter().enumerate() {
            if let UnitStep::Challenge {
                id,
                until: Some(last),
            } = step
            {
                let later = unit.steps[at + 1..].iter();
                let mut own = later.take_while(|it| !matches!(it, UnitStep::Challenge { .. }));
                assert!(
                    own.any(|it| matches!(it, UnitStep::Section { id } if id == last)),
                    "{id}"
                );
                count += 1;
            }
        }
    }
    assert!(count > 0);
}
