//! Published answers to the interview question can be built from their own words.

use kvorum_design::{PartLookup, look_up_part};
use serde::Deserialize;

use crate::{drawing, names};

#[derive(Deserialize)]
struct AnswerFile {
    answers: Vec<Answer>,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Answer {
    source: String,
    terms: Vec<String>,
    missed: Vec<String>,
    excluded: Vec<String>,
    parts: String,
}

fn answers() -> Vec<Answer> {
    toml::from_str::<AnswerFile>(include_str!("published_answers.toml"))
        .unwrap()
        .answers
}

#[test]
fn every_published_term_is_understood() {
    let (mut parts, mut ideas, mut unclear, mut missed) = (0, 0, Vec::new(), 0);
    for answer in answers() {
        assert!(answer.missed.iter().all(|it| answer.terms.contains(it)));
        missed += answer.missed.len();
        for term in answer.terms {
            match look_up_part(&term) {
                PartLookup::Parts(_) => parts += 1,
                PartLookup::NotRun { .. } => ideas += 1,
                PartLookup::Unclear { .. } => unclear.push(term),
            }
        }
    }
    println!("{parts} terms name parts, and {ideas} get a note. The first try missed {missed}.");
    assert!(unclear.is_empty(), "{unclear:?}");
}

#[test]
fn typing_an_answer_builds_its_store() {
    for answer in answers() {
        let mut design = drawing("parts = []");
        let mut rejected = answer.terms;
        rejected.retain(|it| design.add_part("db", it).is_err());
        assert_eq!(
            (rejected, names(&design)),
            (answer.excluded, answer.parts),
            "{}",
            answer.source
        );
        design.read().unwrap();
    }
}
