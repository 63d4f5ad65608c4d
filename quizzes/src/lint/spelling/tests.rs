//! These are unit tests because turning on the `spelling` feature would compile every dependent crate a second time.

#[path = "../../../tests/suite/bank/small_bank.rs"]
mod small_bank;

use self::small_bank::{ALL, MISCONCEPTIONS, POLL, completed, exists, found, read};
use super::{LintReport, check_spelling, find_misspellings};
use crate::Bank;
use crate::cards::cards;
use crate::lint::{lint, lint_prompts, written};

fn lint_after_replacing(find: &str, put: &str) -> LintReport {
    // Prediction questions run the simulator, which is slow.
    let questions: String = ALL
        .into_iter()
        .filter(|it| !it.contains("\"predict\""))
        .collect();
    let [questions, misconceptions, polls] =
        [&completed(&questions), MISCONCEPTIONS, POLL].map(|text| text.replacen(find, put, 1));
    lint(&read(&questions, &misconceptions, &polls), &exists)
}

#[test]
fn typos_and_british_spellings_are_reported() {
    let table: toml::Table = include_str!("../../../tests/mistakes.toml")
        .parse()
        .unwrap();
    let mistakes: Vec<[String; 3]> = table["linted"]["spelling"].clone().try_into().unwrap();
    for [find, put, expected] in mistakes {
        found(&lint_after_replacing(&find, &put), "spelling", &expected);
    }
}

#[test]
fn a_cited_title_keeps_its_british_spelling() {
    let report = lint_after_replacing("source = \"Calculation\"", "source = \"Colour theory\"");
    assert!(
        report.spelling && report.is_clean(),
        "{}",
        report.render(80)
    );
}

#[test]
fn a_typo_in_a_speaking_prompt_is_reported() {
    let (bank, mut prompts) = (Bank::embedded().unwrap(), cards().to_vec());
    prompts[0].points[0].text = "Thier copies agree.".to_owned();
    let mut report = LintReport::for_bank(&bank);
    lint_prompts(&prompts, &bank, &|_| true, &mut report);
    found(&report, "spelling", "'Thier' should be");
}

#[test]
fn the_shipped_bank_has_no_misspellings() {
    let bank = Bank::embedded().unwrap();
    let mut report = LintReport::for_bank(&bank);
    check_spelling(written::all_texts(&bank), &mut report);
    lint_prompts(cards(), &bank, &|_| true, &mut report);
    assert!(report.is_clean(), "{}", report.render(80));
}

#[test]
fn any_text_can_be_checked() {
    assert_eq!(
        find_misspellings("RocksDB's neighbour is linearizable."),
        [": 'neighbour' should be neighbor"]
    );
}
