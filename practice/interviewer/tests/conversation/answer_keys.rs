//! Collects questions for a reader who checks their keys.

use kvorum_interviewer::phase::{Length, Level, Phase};
use kvorum_interviewer::session::Step;
use serde_json::json;

use crate::scripted_candidate::ScriptedCandidate;

/// Prints a line of JSON for each question that interviews ask about the files in `DESIGNS`, which is a list with
/// spaces. `SEED` shuffles the questions.
#[test]
#[ignore = "prints questions for a reader"]
fn print_questions_and_keys() {
    let first = std::env::var("SEED").map_or(0, |it| it.parse().unwrap());
    for (seed, path) in (first..).zip(std::env::var("DESIGNS").unwrap().split_whitespace()) {
        let design = kvorum::live::text::read_text_leniently(path.as_ref(), 1 << 16).unwrap();
        let file: toml::Table = toml::from_str(&design).unwrap();
        for length in [Length::Minutes45, Length::Drill(Phase::Failures)] {
            let mut candidate = ScriptedCandidate::begin(
                file["scenario"].as_str().unwrap(),
                Level::Senior,
                length,
                &design,
                seed,
            );
            candidate.play_until(|step| *step == Step::Run);
            for it in candidate.asked.iter().chain(&candidate.posed()) {
                let line = json!({ "design": path, "id": it.id, "text": it.text, "options": it.options, "right": it.right, "rate": it.rate, "why": it.why });
                println!("{line}");
            }
        }
    }
}
