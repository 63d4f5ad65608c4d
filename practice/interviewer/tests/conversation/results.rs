//! Tests how the interviewer presents a run: the response to the predictions, the summary, and the fixes.

use kvorum_design_check::ClaimVerdict;
use kvorum_interviewer::phase::{Level, Phase};
use kvorum_interviewer::session::{Session, Step};
use kvorum_interviewer::stored::StoredJournal;
use kvorum_interviewer::transcript::{Claimed, Event};
use kvorum_interviewer::{calls, measure, report, report_outline, strong_answers};
use serde_json::{Value, json};

use crate::scoring::{cart, drill};

const LOST: &str = "no acknowledged add is lost";

fn page(session: &Session) -> Value {
    let journal = StoredJournal::new("cart-1".to_owned(), session.transcript.entries.clone());
    calls::call("open", &json!({ "id": "cart-1" }), vec![journal], &|| 0)
        .unwrap()
        .body
}

#[test]
fn a_prediction_gets_its_response_at_once_and_a_failure_its_strong_answer_before_its_fix() {
    let mut candidate = drill("cart", Level::Junior, Phase::Failures, &cart(6, "lww"));
    candidate.play_until(|it| *it == Step::Run);
    let posed = candidate.posed().remove(0);
    let session = &mut candidate.session;
    assert!(measure::made_predictions(session).is_empty());
    let wrong = (posed.right[0] + 1) % posed.options.len();
    session.predict(0, [(posed.id, wrong)].into()).unwrap();
    let shown = page(session);
    let response = shown["said"].as_array().unwrap().last().unwrap();
    assert_eq!(response["text"], "Your prediction is wrong.");
    assert_eq!(response["predictions"][0]["actual"], posed.right[0]);

    session.run_design(&|| 0, &mut |_| {}).unwrap();
    session.advance(0);
    let hidden = measure::runs(session)[0].overview();
    assert_eq!(hidden.failures[0].rows[0].brief.claim, LOST);
    assert!(
        session.show_fixes(0).is_err(),
        "the explanation comes first"
    );
    candidate.say("Two adds overwrite each other.");
    let session = &mut candidate.session;
    let points = strong_answers(session).pop().unwrap().points;
    assert!(
        points[0].to_lowercase().contains(LOST) && points[1].contains("cause"),
        "{points:?}"
    );

    let before = page(session).to_string();
    session.show_fixes(0).unwrap();
    let overview = measure::runs(session)[0].overview();
    let fix = overview.failures[0].fix.as_deref().unwrap();
    let quoted = json!(fix).to_string();
    assert!(
        !before.contains(quoted.trim_matches('"')) && page(session).to_string().contains(&quoted)
    );
    assert_eq!(strong_answers(session).pop().unwrap().points, points);
    assert_eq!(report::hints_received(session).len(), 1);

    session.end(0).unwrap();
    let result = report_outline(session).result.unwrap();
    assert!(
        result.summary.contains(fix) && result.items[0].details[0] == LOST,
        "{result:?}"
    );
    let markdown = report::markdown(session);
    assert_eq!(
        markdown.lines().find(|it| it.starts_with("## ")),
        Some("## The last run")
    );
    let (earlier, _) = markdown.split_once("- **failed**").unwrap();
    assert!(earlier.contains("Your prediction is wrong."));
}

#[test]
fn a_run_that_was_stored_without_briefs_gets_a_summary_from_its_words() {
    let mut session = drill("cart", Level::Senior, Phase::Failures, "").session;
    let claim = |name: &str, status, fix: Option<&str>| Claimed {
        claim: name.to_owned(),
        status,
        why: "A run says so.".to_owned(),
        script: String::new(),
        steps: Vec::new(),
        instead: fix.map(str::to_owned),
    };
    let claims = vec![
        claim("a", ClaimVerdict::Holds, None),
        claim("b", ClaimVerdict::Fails, Some("Set W = 2.")),
        claim("c", ClaimVerdict::Unknown, None),
        claim("d", ClaimVerdict::Fails, None),
        claim("e", ClaimVerdict::Fails, Some("Set W = 2.")),
    ];
    let changes = Vec::new();
    session.record_event(0, Event::Tried { claims, changes });
    session.end(0).unwrap();
    let overview = measure::runs(&session)[0].overview();
    assert!(overview.headline.starts_with("3 of 5 fail"), "{overview:?}");
    assert_eq!(
        (overview.order(), overview.failures.len()),
        (vec![1, 4, 3, 2, 0], 2)
    );
    assert!(
        report_outline(&session).result.is_none(),
        "its report stays as it was"
    );
}
