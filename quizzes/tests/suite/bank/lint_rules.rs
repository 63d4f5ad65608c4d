//! Tests each lint rule by violating it in a small question bank that follows all the other rules.

use kvorum_quiz::lint::{Finding, LintReport, lint, lint_with_progress};
use toml::Table;

use super::mistakes;
use super::small_bank::{
    ALL, MISCONCEPTIONS, MULTIPLE, NUMBER, POLL, SHORT, SINGLE, TEXT, completed, exists, found,
    read,
};

/// Lints the small bank after replacing the first `find` with `put` in its questions, misconceptions and polls.
fn changed(find: &str, put: &str) -> LintReport {
    // Prediction questions run the simulator, which is slow. Include one only if the edit touches it, or if the edit
    // changes nothing.
    let is_prediction = |question: &&str| question.contains("\"predict\"");
    let is_needed =
        |question: &&str| !is_prediction(question) || find == put || question.contains(find);
    let questions: String = ALL.into_iter().filter(is_needed).collect();
    let texts = [
        completed(&questions),
        MISCONCEPTIONS.to_owned(),
        POLL.to_owned(),
    ];
    assert!(texts.concat().contains(find), "{find}");
    let [questions, misconceptions, polls] = texts.map(|text| text.replacen(find, put, 1));
    lint(&read(&questions, &misconceptions, &polls), &exists)
}

/// Asserts that replacing `find` with `put` violates only `rule`, and that a finding's message contains `expected`.
fn breaks(rule: &str, find: &str, put: &str, expected: &str) {
    let report = changed(find, put);
    let text = report.render(80);
    let is_it = |finding: &Finding| finding.message.contains(expected);
    assert!(report.findings.iter().any(is_it), "{find} > {put}:\n{text}");
    for finding in &report.findings {
        assert_eq!(finding.rule, rule, "{find} > {put}:\n{text}");
    }
}

#[test]
fn each_lint_rule_detects_its_violations() {
    for rule in [
        "tags",
        "hint",
        "options",
        "items",
        "keywords",
        "lengths",
        "reading",
        "duplicates",
        "anchors",
        "numeric",
    ] {
        for [find, put, expected] in mistakes("linted", rule) {
            breaks(rule, &find, &put, &expected);
        }
    }
}

#[test]
fn lint_reports_invalid_or_oversized_prediction_scripts() {
    for [find, put, expected] in mistakes("linted", "predict") {
        breaks("predict", &find, &put, &expected);
    }
    let long = format!("kill n3 # {}", "x".repeat(64));
    breaks(
        "predict",
        "kill n3",
        &long,
        "74 characters, expected at most 72",
    );
    let many = format!("kill n3{}", "\nheal".repeat(12));
    breaks(
        "predict",
        "kill n3",
        &many,
        "the script has 15 lines, expected at most 14",
    );
}

#[test]
fn lint_enforces_limits_on_word_and_option_counts() {
    let words = |count: usize| vec!["word"; count].join(" ");
    let stem = format!("{} Whom does", words(65));
    breaks(
        "reading",
        "Whom does",
        &stem,
        "stem: 74 words, expected at most 70",
    );
    breaks(
        "reading",
        "A faster disk",
        &["a"; 21].join(" "),
        "options.text: 21 words",
    );
    let long = format!("{} is plain", words(70));
    breaks(
        "reading",
        "The rule is plain",
        &long,
        "explanation: 117 words",
    );
    breaks(
        "reading",
        "Speed is not number.",
        &"x".repeat(601),
        "601 characters",
    );

    let patience = MULTIPLE
        .lines()
        .find(|line| line.contains("timeout"))
        .unwrap();
    breaks("options", patience, "", "it has 3 options, expected 4 to 6");
    let more = [1, 2, 3].map(|at| patience.replace("timeout", &format!("wait {at}")));
    let report = changed(patience, &format!("{patience}{}", more.concat()));
    assert!(
        report.findings[0].message.contains("it has 7 options"),
        "{}",
        report.render(80)
    );

    let wrong = "correct = false, misconception = \"even\"";
    let all_right = completed(&MULTIPLE.replace(wrong, "correct = true"));
    found(
        &lint(&read(&all_right, MISCONCEPTIONS, ""), &exists),
        "options",
        "no option is wrong",
    );
}

#[test]
fn a_valid_draft_with_acceptable_hints_has_no_findings() {
    let report = changed("Look closer.", "Look closer.");
    assert!(report.is_clean(), "{}", report.render(80));
    assert!(!report.whole);
    let mut figures = report.figures.iter();
    let closest = figures
        .find(|figure| figure.name.contains("closest"))
        .unwrap();
    assert!(closest.holds && closest.against.len() == 2, "{closest:?}");
    let table: Table = include_str!("../../mistakes.toml").parse().unwrap();
    for fine in table["fine"]["hints"].as_array().unwrap() {
        let report = changed("Look closer.", fine.as_str().unwrap());
        assert!(report.is_clean(), "{}", report.render(80));
    }
}

#[test]
fn predictions_with_the_same_stem_and_different_scripts_are_not_duplicates() {
    let same_stem = |questions: &[&str]| {
        let asked = |question: &&str| {
            let (before, after) = question.split_once("stem =").unwrap();
            let (_, after) = after.split_once('\n').unwrap();
            format!("{before}stem = \"What does the last line print?\"\n{after}")
        };
        let questions: String = questions.iter().map(asked).collect();
        lint(&read(&completed(&questions), MISCONCEPTIONS, ""), &exists)
    };
    let report = same_stem(&[TEXT, NUMBER]);
    assert!(report.is_clean(), "{}", report.render(80));
    found(
        &same_stem(&[SINGLE, SHORT]),
        "duplicates",
        "100% of its words",
    );
}

#[test]
fn a_known_wrong_answer_may_be_correct_in_some_variants_but_not_all() {
    let report = changed("answer = \"(nothing)\"", "answer = \"error ambiguous\"");
    assert!(report.is_clean(), "{}", report.render(80));
    let text = changed("w = [2, 3]", "w = [2, 1]").render(80);
    assert!(!text.contains("is correct in every variant"), "{text}");
    let questions = completed(TEXT)
        .replace("w = [2, 3]", "w = [2, 1]")
        .replace("\"(nothing)\"", "\"OK\"");
    let text = lint(&read(&questions, MISCONCEPTIONS, ""), &exists).render(80);
    assert!(
        text.contains("the wrong answer OK is correct in every variant"),
        "{text}"
    );
}

#[test]
fn a_report_fits_its_width_and_serializes_to_json() {
    let report = changed("Look closer.", "Look \u{2013} closer. ");
    for width in [40, 80] {
        for line in report.render(width).lines() {
            assert!(line.chars().count() <= width, "{line}");
        }
    }
    let text = report.render(80);
    assert!(
        text.contains("\nreading  7a4e2f0c  Which replica answers first"),
        "{text}"
    );
    assert!(text.ends_with("\n2 findings.\n"), "{text}");
    let json = serde_json::to_value(&report).unwrap();
    let id = "7a4e2f0c-3d55-4a0e-9f6b-0d2c8b1e5a11";
    for (at, value) in [
        ("/whole", false.into()),
        ("/findings/0/rule", "reading".into()),
        ("/findings/0/id", id.into()),
        ("/figures/0/name", "questions".into()),
        ("/figures/0/holds", serde_json::Value::from(false)),
    ] {
        assert_eq!(json.pointer(at), Some(&value), "{at}");
    }
}

#[test]
fn lint_reports_progress_for_every_script_run() {
    let mut counts = Vec::new();
    let bank = read(&completed(&format!("{TEXT}{NUMBER}")), MISCONCEPTIONS, "");
    let report = lint_with_progress(&bank, &exists, &mut |done, all| counts.push((done, all)));
    assert!(report.is_clean(), "{}", report.render(80));
    assert_eq!(counts, Vec::from_iter((0..=200).map(|done| (done, 200))));
}
