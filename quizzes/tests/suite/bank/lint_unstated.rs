//! Tests that the linter finds the waits and settings that decide a prediction's answer but aren't in its words.

use kvorum_quiz::DrawnQuestion;
use kvorum_quiz::lint::{LintReport, lint};

use super::small_bank::{MISCONCEPTIONS, completed, exists, found, read};

const REPAIR: &str = r#"
[[question]]
id = "7a4e2f0c-3d55-4a0e-9f6b-0d2c8b1e5a20"
type = "predict"
lesson = 3
difficulty = 2
tags = ["failure"]
params = { key = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9], value = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9] }
stem = """
- Node n3 misses a write of {{value}}, which expires after 20 seconds.
- The network heals at once.
- The replicas sync.
What does n3 alone return 15 seconds later?"""
script = """
# stated hints repair: The replicas sync
cluster nodes=3
isolate n3
put k{{key}} {{value}} ttl=20s via n1
# stated wait: at once
heal
# stated wait: 15 seconds later
run 15s
# stated read: n3 alone
last: get k{{key}} read=1 to=n3 via n3
"""
ask = "last"
reads = "text"
wrong = [
  { answer = "(nothing)", feedback = "The write has arrived." },
  { answer = "{{value: 0 | 1 | 2 | 3 | 4 | 5 | 6 | 7 | 8 | 0}}", feedback = "That is another value." },
  { answer = "9", feedback = "Nobody wrote that." },
]
"#;

fn lint_edited(find: &str, put: &str) -> LintReport {
    assert!(REPAIR.contains(find), "{find}");
    let question = completed(&REPAIR.replacen(find, put, 1));
    lint(&read(&question, MISCONCEPTIONS, ""), &exists)
}

#[test]
fn a_prediction_that_states_what_decides_it_passes() {
    for citation in ["wait: at once", "timeline: at once"] {
        let report = lint_edited("wait: at once", citation);
        assert!(report.is_clean(), "{}", report.render(80));
    }
}

#[test]
fn a_wait_must_be_stated() {
    let report = lint_edited("wait: 15 seconds", "timeline: 15 seconds");
    found(
        &report,
        "unstated",
        "before line 10 the result is (nothing)",
    );
}

#[test]
fn the_absence_of_a_wait_must_be_stated() {
    let report = lint_edited("heals at once", "heals");
    found(&report, "unstated", "with 'run 10s' before line 6 the");
}

#[test]
fn defaults_that_cover_for_each_other_must_be_stated() {
    let report = lint_edited("- The replicas sync.\n", "");
    found(&report, "unstated", "with hints=off and repair=off the");
}

#[test]
fn a_citation_counts_only_in_the_variants_that_have_its_words() {
    let report = lint_edited("wait: at once", "wait: a write of 0");
    found(&report, "unstated", "before line 6");
}

#[test]
fn a_variant_has_no_citations_in_its_script() {
    let bank = read(&completed(REPAIR), MISCONCEPTIONS, "");
    let script = DrawnQuestion::new(&bank.questions()[0], 0)
        .script()
        .unwrap();
    assert_eq!(script.lines().count(), 6, "{script}");
}
