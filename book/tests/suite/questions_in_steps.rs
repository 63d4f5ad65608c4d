//! Checks where the built lessons ask their questions.

use kvorum_quiz::Bank;
use kvorum_quiz::path::{UnitStep, units};

use super::built::BOOK;

/// The most steps between an idea of the essentials and a question about it.
const DISTANCE_MAX: usize = 3;

/// Returns the HTML of each step of a lesson, except the last one, which only lists what to do next.
fn steps_of(folder: &str) -> Vec<&'static str> {
    let page = BOOK.page(&format!("{folder}.html"));
    let steps = page.split("<section class=\"lesson-step\"").skip(1);
    steps
        .filter(|it| !it.contains("data-part=\"Finish\""))
        .collect()
}

fn first_id(step: &str) -> &str {
    let rest = step.split_once(" id=\"").unwrap().1;
    rest.split_once('"').unwrap().0
}

#[test]
fn a_chapter_links_to_its_units_and_has_all_their_steps() {
    for unit in units() {
        let page = BOOK.page(&format!("{}.html", unit.page));
        let anchors = unit.steps.iter().filter_map(|step| match step {
            UnitStep::Challenge { id, .. } => Some(format!("challenge-{id}")),
            UnitStep::Puzzle { id } => Some(format!("puzzle-{id}")),
            UnitStep::Section { id } | UnitStep::Card { id, .. } => Some(id.clone()),
            UnitStep::Question { id } => Some(format!("question-{id}")),
            UnitStep::Summary => None,
        });
        let others = unit.optional.iter().chain(&unit.deep_dives);
        let others = others.chain(unit.probes.iter().map(|it| &it.id)).cloned();
        for anchor in anchors.chain(others).chain([format!("unit-{}", unit.id)]) {
            let count = page.matches(&format!(" id=\"{anchor}\"")).count();
            assert_eq!(count, 1, "{}#{anchor}", unit.page);
        }
    }
}

#[test]
fn a_question_has_its_own_step_soon_after_its_idea() {
    let bank = Bank::embedded().unwrap();
    let (mut checked, mut late) = (0, Vec::new());
    for lesson in kvorum_course::chapters() {
        let steps = steps_of(&lesson.folder());
        for (at, step) in steps.iter().enumerate() {
            let mut ids = step.split("<section class=\"question\" data-id=\"").skip(1);
            let Some(rest) = ids.next() else { continue };
            assert_eq!(ids.count(), 0, "{}", first_id(step));
            let id = rest.split_once('"').unwrap().0.parse().unwrap();
            let question = bank.question(id).unwrap();
            assert!(!question.is_exam, "{id}");
            let heading = question.anchor.split_once('#').unwrap().1;
            let target = format!(" id=\"{heading}\"");
            let taught = steps[..at].iter().position(|it| it.contains(&target));
            let since = &steps[taught.unwrap_or_else(|| panic!("{id} precedes {heading}"))..at];
            let distance = since
                .iter()
                .filter(|it| !it.contains("class=\"question\""))
                .count();
            if distance > DISTANCE_MAX && step.starts_with(" data-part=\"Essentials\"") {
                late.push(format!("{}#{}", lesson.folder(), first_id(steps[at - 1])));
            }
            assert!(
                step.contains(&format!("#{heading}\">")),
                "{id} has no link to {heading}"
            );
            checked += 1;
        }
    }
    let steps = units().iter().flat_map(|unit| &unit.steps);
    let inserted = steps.filter(|step| matches!(step, UnitStep::Question { .. }));
    assert!(checked > inserted.count(), "{checked}");
    assert!(late.is_empty(), "anchor a question at: {late:#?}");
}

#[test]
fn every_question_that_is_meant_for_a_page_is_asked_once() {
    let bank = Bank::embedded().unwrap();
    for question in bank.questions().iter().filter(|it| it.on_page) {
        let tag = format!("<section class=\"question\" data-id=\"{}\"", question.id);
        let pages = BOOK.pages.iter().filter(|(name, _)| *name != "print.html");
        let count: usize = pages.map(|(_, html)| html.matches(&tag).count()).sum();
        assert_eq!(count, 1, "{}", question.id);
    }
}

#[test]
fn a_lesson_says_how_many_questions_there_are_to_practice() {
    let bank = Bank::embedded().unwrap();
    let count = bank
        .lesson_questions(11)
        .iter()
        .filter(|it| !it.is_exam)
        .count();
    let page = BOOK.page("11-staff-follow-ups.html");
    assert!(page.contains(&format!("This lesson has {count} questions")));
    assert!(page.contains("<code>kvorum quiz --lesson 11</code>"));
}
