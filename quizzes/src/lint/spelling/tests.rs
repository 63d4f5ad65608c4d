//! These are unit tests because turning on the `spelling` feature would compile every dependent crate a second time.

#[path = "../../../tests/suite/bank/small_bank.rs"]
mod small_bank;

use std::fs;
use std::path::{Path, PathBuf};

use self::small_bank::{ALL, MISCONCEPTIONS, POLL, completed, exists, found, read};
use super::{LintReport, check_spelling, find_misspellings};
use crate::lint::{lint, lint_prompts, written};
use crate::{Bank, Prompt};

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
    let (bank, mut prompts) = (Bank::embedded().unwrap(), Prompt::embedded().unwrap());
    prompts[0].points[0] = "Thier copies agree.".to_owned();
    let mut report = LintReport::for_bank(&bank);
    lint_prompts(&prompts, &bank, &|_| true, &mut report);
    found(&report, "spelling", "'Thier' should be");
}

#[test]
fn the_shipped_bank_has_no_misspellings() {
    let bank = Bank::embedded().unwrap();
    let mut report = LintReport::for_bank(&bank);
    check_spelling(written::all_texts(&bank), &mut report);
    lint_prompts(&Prompt::embedded().unwrap(), &bank, &|_| true, &mut report);
    assert!(report.is_clean(), "{}", report.render(80));
}

#[test]
fn the_course_has_no_misspellings() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let mut texts: Vec<(String, String)> = Vec::new();
    for folder in [root.join("../book/text"), root.join("../lessons")] {
        for path in markdown(&folder) {
            texts.push((
                path.display().to_string(),
                fs::read_to_string(&path).unwrap(),
            ));
        }
    }
    assert!(texts.len() >= 20, "{}", texts.len());
    let mut found = Vec::new();
    for (name, text) in texts {
        for mistake in find_misspellings(&prose(&text)) {
            found.push(format!("{name}{mistake}"));
        }
    }
    assert!(found.is_empty(), "{found:#?}");
}

fn markdown(folder: &Path) -> Vec<PathBuf> {
    let mut found = Vec::new();
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            found.extend(markdown(&path));
        } else if path.extension().is_some_and(|kind| kind == "md") {
            found.push(path);
        }
    }
    found.sort();
    found
}

/// Returns the prose of a Markdown text, without code or Kvorum directives.
fn prose(text: &str) -> String {
    let mut out = String::new();
    let mut in_fence = false;
    // Skip the Sources section, because cited titles keep their original spelling.
    let text = text.split("\n## Sources\n").next().unwrap_or(text);
    for line in text.lines() {
        if line.trim_start().starts_with("```") {
            in_fence = !in_fence;
        } else if !in_fence && !line.starts_with("{{#") && !line.starts_with("    ") {
            let kept: Vec<&str> = line.split('`').step_by(2).collect();
            out.push_str(&kept.join(" "));
            out.push('\n');
        }
    }
    out
}
