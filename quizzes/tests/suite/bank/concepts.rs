//! Checks `concepts.toml` against the lessons and the bank.

use std::collections::BTreeSet;

use kvorum_quiz::concepts::{concept_for, concepts};
use kvorum_quiz::syllabus::LessonPart;

#[test]
fn every_core_concept_has_three_sources_a_place_in_the_essentials_and_a_question() {
    let (bank, syllabus) = (super::bank(), kvorum_course::syllabus());
    for concept in concepts() {
        assert!(concept.named_by.len() >= 3, "{concept:?}");
        for section in &concept.sections {
            let essentials = LessonPart::Essentials(concept.lesson);
            assert_eq!(
                syllabus.sections.get(section),
                Some(&essentials),
                "{section}"
            );
        }
        let mut practice = bank.questions().iter().filter(|it| !it.is_exam);
        assert!(
            practice.any(|it| concept_for(&it.anchor) == Some(concept)),
            "{concept:?}"
        );
    }
    let lessons = BTreeSet::from_iter(concepts().iter().map(|it| it.lesson));
    assert_eq!(lessons, BTreeSet::from_iter(1..=10));
}
