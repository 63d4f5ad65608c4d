//! Tests that the report's facts are what happened in the interview.

use kvorum_design_check::ClaimVerdict;
use kvorum_interviewer::calls;
use kvorum_interviewer::design::board;
use kvorum_interviewer::phase::{Level, Phase};
use kvorum_interviewer::requirements::reference_design;
use kvorum_interviewer::session::{Session, Step};
use kvorum_interviewer::stored::StoredJournal;
use kvorum_interviewer::transcript::{Claimed, Event};
use kvorum_interviewer::{
    InterviewReader, ReaderScore, ReportSection, next_fixes, record_reader_scores, report_outline,
    report_sections,
};
use kvorum_interviewer::{measure, model, report, scenario};
use serde_json::json;

use crate::scoring::{cart, drill};

fn section(session: &Session, title: &str) -> ReportSection {
    let all = report_sections(session);
    let found = all.iter().find(|it| it.title == title);
    found.unwrap_or_else(|| panic!("{title}: {all:#?}")).clone()
}

#[test]
fn the_report_counts_the_runs_checks_and_says_which_help_a_fix_had() {
    let mut start = drill("cart", Level::Junior, Phase::Failures, &cart(6, "lww"));
    start.play_until(|it| *it == Step::Mend);
    assert!(start.session.should_hide_fixes());
    let first = measure::runs(&start.session).remove(0);
    let mut costs = first.details.unwrap().costs.iter();
    // These times come from single requests, and the checks beside them give the times under load.
    let times = Vec::from_iter(costs.clone().filter(|it| it.value.ends_with("ms")));
    assert!(!times.is_empty() && times.iter().all(|it| it.what.ends_with("when idle")));
    let bill = &costs.find(|it| it.what == "monthly bill").unwrap().value;
    let judged = format!("The design costs {bill} per month");
    assert!(
        first.claims.iter().any(|it| it.why.contains(&judged)),
        "{bill}"
    );
    let failed = first.claims.iter().filter(|it| it.is_refuted()).count();
    let opening = format!(
        "Your first design failed {failed} of {} checks.",
        first.claims.len()
    );
    let mut searches = first.details.unwrap().searches.iter();
    let edits = &searches.find(|it| !it.cure.is_empty()).unwrap().cure;
    let edited = board::call("edit", &json!({ "text": first.design, "fix": edits })).unwrap();
    let fixed = edited["text"].as_str().unwrap().to_owned();
    for (revision, asks_for_fixes, fate, help) in [
        (
            fixed.clone(),
            false,
            "without asking for a hint or a fix",
            "",
        ),
        (
            fixed,
            true,
            "after a hint",
            " You applied a fix that Kvorum showed.",
        ),
        (cart(9, "lww"), false, "still failed", ""),
        (
            cart(9, "lww"),
            true,
            "still failed",
            " You changed the design after Kvorum showed a fix.",
        ),
    ] {
        let mut candidate = drill("cart", Level::Junior, Phase::Failures, &revision);
        (candidate.session, candidate.asks_for_fixes) = (start.session.clone(), asks_for_fixes);
        candidate.play();
        let summary = report_outline(&candidate.session).result.unwrap().summary;
        assert!(
            summary.starts_with(&format!("{opening}{help} The last run")),
            "{summary}"
        );
        let runs = section(&candidate.session, "The runs of your design");
        let lost = "no acknowledged add is lost".to_owned();
        let item = runs.items.iter().find(|it| it.details.contains(&lost));
        assert!(item.unwrap().text.contains(fate), "{runs:#?}");
        for run in measure::runs(&candidate.session) {
            let held = run.claims.iter().filter(|it| it.holds()).count();
            let tally = format!("{held} of {} checks held", run.claims.len());
            assert!(runs.summary.contains(&tally), "{tally}: {runs:#?}");
        }
    }
}

#[test]
fn the_history_of_a_check_follows_the_order_of_its_runs() {
    // Each letter is one run, in which the check was untested, held or failed.
    for (runs, history) in [
        ("uf", "Failed:"),
        ("uhf", "Held, and then failed after you changed the design:"),
        (
            "fhf",
            "Failed, then held, and failed again in the last run:",
        ),
        (
            "uff",
            "Failed, and still failed after you changed the design:",
        ),
    ] {
        let mut session = drill("kv", Level::Senior, Phase::Failures, "").session;
        for result in runs.chars() {
            let claims = vec![Claimed {
                claim: "no acknowledged put is lost".to_owned(),
                status: match result {
                    'h' => ClaimVerdict::Holds,
                    'f' => ClaimVerdict::Fails,
                    _ => ClaimVerdict::Unknown,
                },
                why: String::new(),
                script: if result == 'f' { "kill n1" } else { "" }.to_owned(),
                steps: Vec::new(),
                instead: None,
            }];
            session.record_event(
                0,
                Event::Tried {
                    claims,
                    changes: Vec::new(),
                },
            );
        }
        let items = section(&session, "The runs of your design").items;
        assert_eq!(items[0].text, history, "{runs}");
    }
}

#[test]
fn a_twist_without_a_run_is_not_reported_as_met() {
    let mut candidate = drill("cart", Level::Senior, Phase::Failures, &cart(6, "orset"));
    candidate.play_while(|it| !it.has_untested_twist());
    candidate.session.end(0).unwrap();
    let twist = section(&candidate.session, "After the first twist");
    assert!(
        twist.summary.ends_with("before the design ran for this."),
        "{twist:?}"
    );
}

#[test]
fn the_report_names_the_topics_that_got_an_answer() {
    let mut candidate = drill("kv.never-stale", Level::Senior, Phase::Requirements, "");
    for question in [
        "What's the latency target?",
        "Do we need range scans?",
        "Do we need transactions?",
    ] {
        candidate.say(question);
    }
    for question in [
        "How much traffic is there?",
        "How much data is there?",
        "How stale can a read be?",
        "How available must it be?",
        "Can we lose a write?",
    ] {
        candidate.say(question);
    }
    let asked = section(&candidate.session, "What you asked about").summary;
    assert!(
        asked.contains("latency") && asked.contains("transactions"),
        "{asked}"
    );
    assert!(
        !asked.contains("heard no question") && !asked.contains("security"),
        "{asked}"
    );
}

#[test]
fn a_second_attempt_is_compared_with_the_last_one_of_its_kind() {
    let mut journals = Vec::<StoredJournal>::new();
    let mut attempt = |phase: &str, nodes: &str| {
        let now_ms = journals.len() as i64;
        let mut entries = Vec::new();
        let mut id = String::new();
        for (name, sent) in [
            ("begin", json!({ "scenario": "cart", "phase": phase })),
            ("say", json!({ "text": "I'd size it for the peak." })),
            ("estimate", json!({ "values": { "nodes": nodes } })),
            ("end", json!({})),
        ] {
            let own = StoredJournal::new(id.clone(), entries.clone());
            let all = journals
                .iter()
                .cloned()
                .chain((!id.is_empty()).then_some(own));
            // Only a drill of the estimates asks for them.
            let reply = calls::call(name, &sent, all.collect(), &|| now_ms);
            if let Some(change) = reply.ok().and_then(|it| it.change) {
                id = change.id;
                entries.extend(change.entries);
            }
        }
        journals.push(StoredJournal::new(id, entries.clone()));
        Session::from_entries(entries).unwrap()
    };
    let first = attempt("estimation", "900000");
    let estimates = section(&first, "Your estimates");
    assert_eq!(estimates.summary, "Close enough: 0 of 5.");
    assert!(
        estimates.items[4]
            .text
            .contains("higher by a factor of about"),
        "{estimates:?}"
    );
    for session in [first, attempt("api", "")] {
        assert!(
            report_sections(&session)
                .iter()
                .all(|it| !it.title.starts_with("Since"))
        );
    }
    let changes = section(&attempt("estimation", "9"), "Since your last attempt");
    assert_eq!(
        changes.items[0].text,
        "Estimates that were close enough: 0 of 5 then, and 1 of 5 now."
    );
}

#[test]
fn an_unsolved_puzzle_is_a_fact_and_leads_to_its_unit() {
    let design = reference_design(scenario::find("kv").unwrap(), 0);
    let mut candidate = drill("kv", Level::Junior, Phase::DeepDive, &design);
    candidate.play_until(
        |it| matches!(it, Step::Ask(say) if say.starts_with("Let's put your design aside")),
    );
    candidate.say("Can I have a hint?");
    candidate.session.end(0).unwrap();
    let puzzles = section(
        &candidate.session,
        "\"Show me\" puzzles, on the interviewer's store",
    );
    let fact = &puzzles.items[0].text;
    assert!(fact.starts_with("You didn't solve"), "{fact}");
    let fixes = next_fixes(&candidate.session);
    assert!(
        fixes
            .iter()
            .any(|it| it.evidence == *fact && it.unit.is_some() && !it.section.is_empty()),
        "{fixes:#?}"
    );
}

#[test]
fn a_question_that_the_interviewer_was_unsure_about_is_not_reported_as_missing() {
    let mut candidate = drill("kv.never-stale", Level::Senior, Phase::Requirements, "");
    for topic in ["traffic", "total", "priority", "durability", "latency"] {
        candidate.session.choose_topic(0, topic).unwrap();
    }
    let is_missing = |it: &Session| format!("{:?}", next_fixes(it)).contains("the scope");
    assert!(is_missing(&candidate.session));
    candidate.say("Are range scans, transactions or TTLs in scope?");
    assert!(!is_missing(&candidate.session));
}

#[test]
fn a_question_about_the_failures_to_survive_covers_durability() {
    let mut candidate = drill("kv.never-stale", Level::Senior, Phase::Requirements, "");
    for question in [
        "How much traffic is there?",
        "How much data is there?",
        "How stale can a read be?",
        "How available must it be?",
        "Which failures must a write survive?",
    ] {
        candidate.say(question);
    }
    let asked = section(&candidate.session, "What you asked about");
    assert!(
        !asked.summary.contains("no question about durability"),
        "{asked:?}"
    );
}

#[test]
fn a_request_for_a_fix_is_not_reported_as_a_hint_about_the_design() {
    let mut session = drill("kv", Level::Senior, Phase::Failures, "").session;
    for _ in 0..2 {
        let text = reference_design(session.scenario, 0);
        session.record_event(0, Event::Designed { text });
        let claims = vec![Claimed {
            claim: "no acknowledged put is lost".to_owned(),
            status: ClaimVerdict::Fails,
            why: String::new(),
            script: "cluster".to_owned(),
            steps: Vec::new(),
            instead: Some("Set W = 2.".to_owned()),
        }];
        let changes = Vec::new();
        session.record_event(0, Event::Tried { claims, changes });
    }
    session.clarify(0, "Can I have a hint?").unwrap();
    session.advance(0);
    assert!(!measure::runs(&session)[1].hides_cures);
    let hints = kvorum_interviewer::report::hints_received(&session);
    assert_eq!(hints.len(), 1);
    assert!(hints[0].text.contains("Any fix that I found"), "{hints:?}");
}

#[test]
fn a_second_failed_run_shows_its_fixes_only_on_request() {
    let mut session = drill("kv", Level::Senior, Phase::Failures, "").session;
    let run = |session: &mut Session, held: bool| {
        let claims = vec![Claimed {
            claim: "no acknowledged put is lost".to_owned(),
            status: if held {
                ClaimVerdict::Holds
            } else {
                ClaimVerdict::Fails
            },
            why: String::new(),
            script: "cluster".to_owned(),
            steps: Vec::new(),
            instead: (!held).then(|| "Set W = 2.".to_owned()),
        }];
        let text = reference_design(session.scenario, 0);
        session.record_event(0, Event::Designed { text });
        let changes = Vec::new();
        session.record_event(0, Event::Tried { claims, changes });
    };
    for text in ["", "W = 1 loses the write."] {
        run(&mut session, false);
        let text = text.to_owned();
        session.record_event(0, Event::Said { text });
        assert!(measure::runs(&session).iter().all(|it| it.hides_cures));
    }
    assert!(session.revision_prompt().contains("one more run"));
    run(&mut session, true);
    let runs = section(&session, "The runs of your design");
    assert!(runs.items[0].text.contains("without asking"), "{runs:#?}");
}

#[test]
fn no_control_character_reaches_the_report_or_the_prompt() {
    const PASTED: &str = "My log said \u{1b}[31mtimeout\u{9b}0m\0\u{7}\u{8}\u{7f}\tat\rnoon.";
    let design = format!("# A\tcomment with \u{9b}.\n{}", cart(6, "lww")).replace('\n', "\r\n");
    let mut candidate = drill("cart", Level::Junior, Phase::WrapUp, &design);
    let session = &mut candidate.session;
    session
        .record_model_message(0, PASTED, PASTED, false)
        .unwrap();
    session.say(0, PASTED).unwrap();
    session.end(0).unwrap();
    let score = ReaderScore {
        dimension: "trade-offs".to_owned(),
        score: 2.0,
        quote: PASTED.to_owned(),
        comment: PASTED.to_owned(),
    };
    let advice = [PASTED.to_owned()];
    record_reader_scores(session, 0, InterviewReader::Friend, &[score], &advice).unwrap();
    for text in [report::markdown(session), model::export(session)] {
        assert!(text.contains("31mtimeout\u{fffd}0m"), "{text}");
        assert!(
            !text.contains(|it: char| it.is_control() && it != '\n'),
            "{text:?}"
        );
    }
    assert!(report::markdown(session).contains("# A comment with \u{fffd}.\nscenario"));
}
