//! A design gets the same verdict by itself, as the answer to a scenario, and in a challenge.

#[path = "../../../designs/check/tests/verdicts/generator.rs"]
mod generator;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use kvorum_challenges::{GoalResult, SystemChallenge};
use kvorum_course::estimate::Catalog;
use kvorum_course::interview::design::Design;
use kvorum_course::interview::design::board::{CheckObserver, RunnableDesign};
use kvorum_course::interview::requirements::Requirements;
use kvorum_course::interview::trial::{CheckResult, ClaimVerdict, SearchProgress};
use kvorum_design::DesignGraph;
use kvorum_design_check::{CheckEffort, run_cancelable};

const WORKLOAD: &str = "workload = { rate = '500', keys = '1M', duration = '5s' }";

/// Checks a file as the page, the command and both packages do, but stops the search for a fix.
fn check_file(text: &str) -> CheckResult {
    let design = RunnableDesign::parse(text, Catalog::built_in()).expect(text);
    let (flag, mut finding) = (Arc::new(AtomicBool::new(false)), None);
    let observer = CheckObserver {
        progress: &|it: SearchProgress| flag.store(it.curing, Ordering::Relaxed),
        ..CheckObserver::NONE
    };
    run_cancelable(&flag, || {
        finding = design.test_claim_with(0, &CheckEffort::default(), observer);
    });
    finding.unwrap()
}

fn check_challenge(graph: &DesignGraph, claim: &str) -> CheckResult {
    let rules = format!("goals = [{{ text = 'Goal', claim = '{claim}' }}]\n{WORKLOAD}");
    judge_as_challenge(graph, &rules).remove(0).result
}

/// Judges a design in a challenge that offers all of its settings. `rules` has the goals and the workload.
fn judge_as_challenge(graph: &DesignGraph, rules: &str) -> Vec<GoalResult> {
    let file = format!(
        "story = ''\nsay = ''\nhints = ['', '']\nsolutions = []\nmistakes = []\n\
         numbers.unused = [1, 2]\nstart = {{ boxes.users.kind = 'client' }}\n{rules}"
    );
    let mut challenge = SystemChallenge::parse(&file, 0).unwrap();
    challenge.start = graph.drawing.clone();
    for each in &graph.boxes {
        let offered = challenge
            .offer
            .settings
            .entry(each.kind().word().to_owned());
        let names = each.settings.keys().map(|it| (it.clone(), Vec::new()));
        offered.or_default().extend(names);
    }
    let arrows = challenge.offer.settings.entry("arrow".to_owned());
    arrows.or_default().insert("only".to_owned(), Vec::new());
    let verdict = challenge.judge(&graph.drawing.to_toml());
    assert_eq!(verdict.problems, [""; 0]);
    verdict.goals
}

#[test]
fn a_scenario_and_a_challenge_agree_on_capacity_and_cost() {
    // These are sound, 61% full, too busy, and both too expensive and slow to notice an outage.
    let designs = [
        ("1s", "hardware = 'nvme', nodes = 18"),
        ("1s", "hardware = 'nvme', nodes = 15"),
        ("1s", "hardware = 'nvme', nodes = 18, partitions = 2"),
        ("8500ms", "nodes = 90"),
    ];
    let mut verdicts = Vec::new();
    for (interval, store) in designs {
        let boxes = format!(
            "lb = {{ healthcheck = '{interval}' }}, db = {{ architecture = 'raft', {store} }}"
        );
        let graph = generator::design_with("users -> lb -> db", &boxes, "");
        let design =
            Design::read(&format!("scenario = 'kv'\n{}", graph.drawing.to_toml())).unwrap();
        let requirements = Requirements::new(design.scenario, 0);
        let check = |start: &str| {
            let mut checks = requirements.checks().iter();
            let check = checks.find(|it| it.name().starts_with(start)).unwrap();
            check.run(&design, &mut |_| {})
        };
        let [peak, zone, cost] =
            ["stores the data", "keeps up while a zone", "costs at most"].map(check);
        let budget = String::from_iter(cost.claim.chars().filter(char::is_ascii_digit));
        let in_challenge = |finding: &CheckResult| {
            let file = &finding.example.as_ref().unwrap().script;
            let workload = &file[file.find("[attributes]").unwrap()..];
            judge_as_challenge(
                &graph,
                &format!("goals = []\nbudget = {budget}\n{workload}"),
            )
        };
        let at_peak = in_challenge(&peak);
        assert_eq!(
            at_peak[0].result.status, peak.status,
            "{store}: {at_peak:?}"
        );
        assert_eq!(
            at_peak[1].result.status, cost.status,
            "{store}: {at_peak:?}"
        );
        // A scenario reports a lack of space only at the peak.
        if peak.status == ClaimVerdict::Holds {
            assert_eq!(in_challenge(&zone)[0].result.status, zone.status, "{store}");
        }
        verdicts.push([peak, zone, cost].map(|it| it.status == ClaimVerdict::Holds));
    }
    let expected = [
        [true; 3],
        [false, true, true],
        [false, false, true],
        [true, false, false],
    ];
    assert_eq!(verdicts, expected);
}

#[test]
fn all_callers_agree_on_generated_designs() {
    let mut wrong = Vec::new();
    for seed in generator::seeds() {
        let (graph, claims, name) = generator::generate(seed);
        let claim = claims[seed as usize % claims.len()];
        let text = format!(
            "{WORKLOAD}\nclaims = ['{claim}']\n{}",
            graph.drawing.to_toml()
        );
        let findings = [
            check_file(&text),
            check_file(&format!("scenario = 'kv'\n{text}")),
            check_challenge(&graph, claim),
        ];
        if findings.iter().any(|it| it.status != findings[0].status) {
            wrong.push((
                format!("{name} / {claim}"),
                findings.map(|it| it.explanation()),
            ));
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}
