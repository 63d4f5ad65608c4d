//! Checks the claims about data services, and the staff twists that need them.

use kvorum_course::interview::design::{Design, board};
use kvorum_course::interview::measure;
use kvorum_course::interview::phase::{Length, Level, Phase};
use kvorum_course::interview::requirements::scenario_twists;
use kvorum_course::interview::session::{Session, Step};
use kvorum_course::interview::transcript::line_role::LineRole;
use kvorum_course::interview::transcript::{Claimed, Entry, Event};
use kvorum_course::interview::trial::ClaimVerdict::{Fails, Holds};
use kvorum_course::interview::trial::{CheckResult, test_claim_at_index};
use serde_json::json;

use crate::interview_designs_are_searched::LIGHT_LOAD;
use crate::interview_requirements::{
    assert_requirement, changed_reference, findings, older_reference,
};

const ATOMIC: &str = "a transaction changes all of its keys or none";
const DELIVERED: &str = "a consumer gets every change after 1h offline";
const FRESH: &str = "a query finds every acknowledged write";
const WHOLE: &str = "a large value is never torn";
const MIGRATED: &str = "the new cluster gets every acknowledged write";

/// Each scenario with its service and a naive setting, the requirement that this breaks, and words of the counterexample.
#[rustfmt::skip]
const TWISTS: [[&str; 5]; 5] = [
    ["kv", "index", "index = { scope = 'local', queries = '0%' }", "throughput", "reads every partition"],
    ["chat", "blobs", "blobs.manifest = 'first'", "blobs", "'new1new2old3'"],
    ["flags", "stream", "stream.retention = '24h'", "stream", "down for 3d. The consumer never gets"],
    ["locks", "transactions", "transactions.recovery = false", "transactions", "'new; old'"],
    ["payments", "migration", "migration.method = 'dual-writes'", "migration", "have diverged"],
];

fn design_text(claim: &str, settings: &str) -> String {
    format!(
        "scenario = 'kv'\nclaims = ['{claim}']\n{LIGHT_LOAD}architecture = 'raft'\nnodes = 3\nzones = 3\n{settings}"
    )
}

fn search(claim: &str, settings: &str) -> CheckResult {
    test_claim_at_index(&Design::read(&design_text(claim, settings)).unwrap(), 0).unwrap()
}

#[test]
fn a_twist_fails_without_its_service_and_with_a_naive_or_default_one() {
    for [id, service, naive, broken, words] in TWISTS {
        assert_requirement(
            &changed_reference(id, 2, ""),
            3,
            service,
            Fails,
            "The design has no",
        );
        assert_requirement(&changed_reference(id, 3, naive), 3, broken, Fails, words);
        let default = changed_reference(id, 2, &format!("[{service}]"));
        assert!(
            findings(&default, 3, |it| it == service).any(|it| it.status != Holds),
            "{id}"
        );
    }
}

#[test]
fn a_failed_claim_gets_the_setting_that_cures_it() {
    for (claim, settings, cure) in [
        (ATOMIC, "", "transactions.recovery = \"on\""),
        (
            DELIVERED,
            "stream.retention = '3599s'",
            "stream.retention = \"2h\"",
        ),
        (FRESH, "[index]", "index.scope = \"local\""),
        (
            WHOLE,
            "blobs.manifest = 'first'",
            "blobs.manifest = \"last\"",
        ),
        (
            MIGRATED,
            "migration.method = 'dual-writes'",
            "migration.method = \"stream\"",
        ),
    ] {
        assert_eq!(
            search(claim, settings).fix.expect(claim).text,
            format!("The claim holds if you set {cure} on store.")
        );
    }
}

#[test]
fn a_claim_does_not_hold_if_another_part_of_the_design_can_break_it() {
    for (claim, settings, status) in [
        (WHOLE, "replication = 1\n[blobs]", Fails),
        (ATOMIC, "durability = 'memory'\n[transactions]", Fails),
        (MIGRATED, "stream.retention = '1s'\n[migration]", Fails),
        (DELIVERED, "regions.count = 2\n[stream]", Fails),
        (
            "no put is refused by the majority",
            "transactions.recovery = false",
            Fails,
        ),
    ] {
        assert_eq!(search(claim, settings).status, status, "{settings}");
    }
    // Whether the power fails before the data reaches the disks depends on the timing.
    assert_ne!(
        search(MIGRATED, "durability = 'memory'\n[migration]").status,
        Holds
    );
}

#[test]
fn the_other_services_survive_a_migration() {
    for (claim, service) in [
        (DELIVERED, "stream"),
        ("the index converges to the table", "index"),
        (WHOLE, "blobs"),
        (MIGRATED, "blobs"),
    ] {
        let finding = search(claim, &format!("[{service}]\n[migration]"));
        assert_eq!(finding.status, Holds, "{claim}: {}", finding.summary());
    }
}

#[test]
fn the_stream_invalidates_the_cache_late_and_does_not_replace_leases() {
    for (within, stream, leases, status, words) in [
        ("", true, true, Fails, "Nothing fails"),
        (" within 1s", false, true, Fails, "Nothing fails"),
        (" within 1s", true, false, Fails, "The fill of cache"),
        (" within 1s", true, true, Fails, "from store to cache"),
    ] {
        let settings = format!(
            "stream.invalidate = {stream}\ncache = {{ invalidate = false, leases = {leases} }}"
        );
        let finding = search(
            &format!("get shows every acknowledged put{within}"),
            &settings,
        );
        assert!(
            finding.status == status && finding.explanation().contains(words),
            "{settings}: {}",
            finding.explanation()
        );
    }
}

#[test]
fn a_service_that_its_store_does_not_support_is_a_problem_on_that_store() {
    let show = |settings: &str| {
        let text = format!(
            "scenario = 'kv'\narrows = ['users -> db']\n[boxes]\nusers = 'client'\ndb = {{ {settings} }}"
        );
        board::call("edit", &json!({ "scenario": "kv", "text": text })).unwrap()["problems"].take()
    };
    for [_, service, ..] in TWISTS {
        let problem = &show(&format!("architecture = 'primary', {service} = true"))[0];
        assert!(
            problem["box"] == "db" && problem["message"].to_string().contains("raft"),
            "{problem}"
        );
        assert_eq!(
            show(&format!("architecture = 'raft', {service} = true")),
            json!([])
        );
    }
    let expiring = show("architecture = 'raft', ttl = '1h', transactions = true");
    assert!(
        expiring.to_string().contains("keys that expire"),
        "{expiring}"
    );
}

/// Restores a staff interview whose design has run after two twists, and lets it continue after its time is up.
fn resume_after_two_twists(now_ms: i64) -> Session {
    let events = [
        Event::Began {
            scenario: "locks".to_owned(),
            level: Level::Staff,
            length: Length::Minutes45,
        },
        Event::Phase {
            phase: Phase::Failures,
        },
    ];
    let mut session =
        Session::from_entries(events.map(|event| Entry { at_ms: 0, event }).into()).unwrap();
    for (words, _) in scenario_twists(session.scenario).take(2) {
        session.record_event(
            0,
            Event::Role {
                role: LineRole::Twist,
            },
        );
        session.record_event(
            0,
            Event::Asked {
                say: format!("Now a requirement changes. {words}"),
            },
        );
        session
            .say(0, "I'd keep one replica in each of three regions.")
            .unwrap();
        let text = older_reference(&session.scenario.id, 2).to_string();
        let claims = session.scenario.must.iter().map(|claim| Claimed {
            claim: claim.clone(),
            status: Holds,
            why: String::new(),
            script: String::new(),
            steps: Vec::new(),
            instead: None,
        });
        session.record_event(0, Event::Designed { text });
        session.record_event(
            0,
            Event::Tried {
                claims: claims.collect(),
                changes: Vec::new(),
            },
        );
    }
    session.advance(now_ms);
    session
}

#[test]
fn the_claim_of_the_third_twist_is_required_and_cured() {
    let now_ms = 3_600_000;
    let has_twist = |session: &Session| matches!(session.step(now_ms), Step::Ask(say) if say.contains("change together"));
    let mut session = resume_after_two_twists(now_ms);
    assert!(has_twist(&session), "{:?}", session.step(now_ms));
    session
        .say(now_ms, "I'd write one key and then the other.")
        .unwrap();
    let text = older_reference(&session.scenario.id, 2)
        .to_string()
        .replace("claims = [", &format!("claims = ['{ATOMIC}', "));
    session.submit_design(now_ms, Some(&text)).unwrap();
    session.run_design(&|| now_ms, &mut |_| {}).unwrap();
    let run = measure::runs(&session).pop().unwrap();
    let failed = measure::requirement_outcomes(&session, &run)
        .into_iter()
        .filter(|it| !it.holds());
    let failed: Vec<_> = failed
        .map(|it| (it.claim.as_str(), it.instead.as_deref()))
        .collect();
    assert_eq!(
        failed,
        [(
            ATOMIC,
            Some("The claim holds if you set transactions.recovery = \"on\" on store.")
        )]
    );
}
