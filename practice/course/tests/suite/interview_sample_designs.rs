//! Validates the mock interview's sample designs. Correct designs must pass under every fault, and flawed designs must
//! fail exactly where their scenario says. The files are read from disk, so editing them doesn't require a rebuild. Set
//! `SCENARIO=cart` to run one scenario, and `DESIGN=set` to run one design.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::LazyLock;

use kvorum::base::rng::Rng;
use kvorum::script::{RunOptions, run};
use kvorum_course::interview::design::{
    Design, DesignArchitecture, compatible_conflict_policies, sentences, toml_value,
};
use kvorum_course::interview::drawing;
use kvorum_course::interview::requirements::{LOAD_FAULT_PREFIX, Requirements, reference_design};
use kvorum_course::interview::scenario::{self, OperationKind, Sample, Scenario};
use kvorum_course::interview::trial::{self, CheckResult, ClaimVerdict, VerifiedCure};
use kvorum_design_check::SYSTEM_FAULT_PREFIX;

use crate::drawn_graphs::{edit, text_of};
use crate::interview_requirements::is_exhaustive;
use crate::sample::OneIn as _;

const FOLDER: &str = concat!(
    env!("CARGO_MANIFEST_DIR"),
    "/../../lessons/10-mock-interview/interview"
);
/// The maximum number of lines in a trial's script, which the candidate must read under time pressure.
const SCRIPT_LINES_MAX: usize = 20;
/// Unless `FULL=1` is set, only one in this many flawed designs is cured, because each cure takes a full search.
const CURED_ONE_IN: usize = 6;
/// Unless `EXHAUSTIVE=1` is set, only one in this many sound designs runs, because it has to pass every run.
const SOUND_ONE_IN: usize = 4;
/// The width of a terminal, in columns.
const COLUMNS_MAX: usize = 80;

/// Returns the scenarios, read from disk instead of from the embedded copies.
fn scenarios() -> &'static [Scenario] {
    static READ: LazyLock<Vec<Scenario>> = LazyLock::new(|| {
        let text = |path: &str| {
            let text = std::fs::read_to_string(Path::new(FOLDER).join(path)).ok()?;
            Some(&*text.leak())
        };
        let folders = std::fs::read_dir(FOLDER).unwrap();
        let is_scenario = |name: &String| text(&format!("{name}/scenario.toml")).is_some();
        let names = folders.map(|folder| folder.unwrap().file_name().into_string().unwrap());
        let mut names: Vec<String> = names.filter(is_scenario).collect();
        names.sort_unstable();
        let read =
            |id: &String| Scenario::read(id, &text).unwrap_or_else(|wrong| panic!("{wrong}"));
        names.iter().map(read).collect()
    });
    &READ
}

/// Returns whether a sample has more than clients and a store. `interview_whole_systems` runs those.
pub(crate) fn is_whole_system(sample: &Sample) -> bool {
    !sample.text.contains(r#"arrows = ["users -> store"]"#)
}

fn is_asked(variable: &str, id: &str) -> bool {
    std::env::var(variable).map_or(true, |asked| asked.split(',').any(|asked| asked == id))
}

fn read(scenario: &'static Scenario, sample: &Sample) -> Design {
    let read = Design::read_for(scenario, sample.text);
    read.unwrap_or_else(|wrong| panic!("{}/{}: {wrong:#?}", scenario.id, sample.id))
}

/// Formats a claim's result for a test failure message.
fn told(finding: &CheckResult) -> String {
    let run = finding.example.as_ref();
    let (fault, script) = run.map_or(("no fault", ""), |it| (&it.fault, &it.script));
    format!(
        "{}, under {fault}: {}\n{script}",
        finding.claim,
        finding.explanation()
    )
}

/// Returns whether a claim failed first under `fault`, in a store's script or in a run of the whole design.
fn fails_under(finding: &CheckResult, fault: &str) -> bool {
    let run = finding.example.as_ref();
    finding.status == ClaimVerdict::Fails
        && run.is_some_and(|it| it.fault.trim_start_matches(SYSTEM_FAULT_PREFIX) == fault)
}

/// Returns the differences between a sample design's actual results and those that its scenario declares.
fn wrongs(scenario: &'static Scenario, sample: &Sample) -> Vec<String> {
    let design = read(scenario, sample);
    let name = format!("{}/{}", scenario.id, sample.id);
    let claims: Vec<String> = design.claims.iter().map(ToString::to_string).collect();
    let missing = scenario.must.iter().filter(|must| !claims.contains(must));
    let mut wrong: Vec<String> = missing
        .map(|must| format!("{name} does not claim '{must}'"))
        .collect();
    for claim in &design.claims {
        let fall = sample
            .falls
            .iter()
            .find(|fall| fall.claim == claim.to_string());
        let finding = trial::search_claim(&design, claim, &mut |_| {});
        let is_held = finding.status == ClaimVerdict::Holds;
        let is_as_said = fall.map_or(is_held, |fall| fails_under(&finding, &fall.under));
        if !is_as_said {
            wrong.push(format!("{name}: {}", told(&finding)));
        }
        // A load run has no script to replay.
        if fall.is_some_and(|it| it.under.starts_with(LOAD_FAULT_PREFIX)) {
            continue;
        }
        let example = finding.example.as_ref();
        let script = example.map_or("", |it| &it.script);
        // Running the displayed script on its own must reproduce the same result.
        let report = run("shown.kv", script, &RunOptions::default()).unwrap();
        let step = report
            .steps
            .iter()
            .find(|step| !step.ok)
            .map(|step| step.line);
        // The candidate reads a run of the whole design as its steps, which are the script's numbered comments.
        let is_story = script.starts_with("# 1. ");
        let shown = script.lines().filter(|it| !is_story || it.starts_with('#'));
        if step != example.and_then(|it| it.step)
            || step.is_none() != is_held
            || shown.count() > SCRIPT_LINES_MAX
        {
            wrong.push(format!(
                "{name}: its script fails at {step:?}: {}",
                told(&finding)
            ));
        }
    }
    for fall in &sample.falls {
        if !claims.contains(&fall.claim) {
            wrong.push(format!("{name} falls, and does not claim '{}'", fall.claim));
        }
    }
    wrong
}

#[test]
fn sample_designs_pass_and_fail_as_documented() {
    let (mut wrong, mut sound) = (Vec::new(), Vec::new());
    let runs_all = is_exhaustive()
        || ["SCENARIO", "DESIGN"]
            .iter()
            .any(|it| std::env::var_os(it).is_some());
    for scenario in scenarios()
        .iter()
        .filter(|known| is_asked("SCENARIO", &known.id))
    {
        for sample in scenario
            .designs
            .iter()
            .filter(|known| is_asked("DESIGN", &known.id) && !is_whole_system(known))
        {
            if runs_all || !sample.falls.is_empty() {
                wrong.extend(wrongs(scenario, sample));
            } else {
                sound.push((scenario, sample));
            }
        }
    }
    for (scenario, sample) in sound.into_iter().one_in(SOUND_ONE_IN) {
        wrong.extend(wrongs(scenario, sample));
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn each_scenario_has_distinct_valid_designs_flawed_designs_and_a_partition() {
    for scenario in scenarios() {
        let id = &scenario.id;
        let sound = scenario
            .designs
            .iter()
            .filter(|sample| sample.falls.is_empty());
        let sound: Vec<Design> = sound.map(|sample| read(scenario, sample)).collect();
        let reference = Design::read_for(scenario, &reference_design(scenario, 0)).unwrap();
        assert!(
            sound.len() >= 2 || scenario.designs.iter().all(is_whole_system),
            "{id}"
        );
        assert_ne!(&sound[0], sound.get(1).unwrap_or(&reference), "{id}");
        assert!(scenario.designs.len() - sound.len() >= 3, "{id}");
        assert!(
            scenario
                .faults
                .iter()
                .any(|fault| fault.partitions_network()),
            "{id}"
        );
        for twist in &scenario.twists {
            let fault = twist.fault.as_ref();
            assert!(
                fault.is_none_or(|fault| scenario.fault(fault).is_some()),
                "{id}"
            );
            assert!(
                twist.fault.is_some() || twist.claim.is_some(),
                "{id}: {}",
                twist.says
            );
        }
    }
}

#[test]
fn every_scenario_in_the_directory_is_embedded_in_the_binary() {
    let mut known: Vec<&str> = scenario::all()
        .iter()
        .map(|known| known.id.as_str())
        .collect();
    known.sort_unstable();
    let found: Vec<&str> = scenarios().iter().map(|found| found.id.as_str()).collect();
    assert_eq!(known, found);
}

#[test]
fn a_design_diagram_shows_the_replicas_and_the_write_and_read_paths() {
    for scenario in scenarios()
        .iter()
        .filter(|known| is_asked("SCENARIO", &known.id))
    {
        let design = read(scenario, &scenario.designs[0]);
        let text = drawing::text(&design);
        println!("{text}");
        let widest = text.lines().map(|line| line.chars().count()).max();
        assert!(widest <= Some(COLUMNS_MAX), "{}: {widest:?}", scenario.id);
        assert!(text.contains(" is stored on ") && text.contains("What an interviewer looks for"));
        let svg = drawing::svg(&design);
        assert_eq!(svg.matches("<svg").count(), svg.matches("</svg>").count());
        assert_eq!(
            svg.matches("<svg").count(),
            4,
            "{}: the ring, a write and a read",
            scenario.id
        );
    }
}

/// Applies a cure to the text of a design file, as the whiteboard does.
fn edited(text: &str, cure: &VerifiedCure) -> String {
    text_of(&edit(text, serde_json::json!({ "fix": cure.changes }))).to_owned()
}

#[test]
fn each_fallen_claim_has_a_cure_that_passes_the_search() {
    let is_full = ["FULL", "DESIGN"]
        .iter()
        .any(|name| std::env::var_os(name).is_some());
    let asked = scenarios()
        .iter()
        .filter(|known| is_asked("SCENARIO", &known.id));
    let flawed = asked
        .flat_map(|scenario| {
            scenario
                .designs
                .iter()
                .map(move |sample| (scenario, sample))
        })
        .filter(|(_, sample)| {
            !sample.falls.is_empty() && !is_whole_system(sample) && is_asked("DESIGN", &sample.id)
        });
    for (scenario, sample) in flawed.one_in(if is_full { 1 } else { CURED_ONE_IN }) {
        let findings = trial::search(&read(scenario, sample), &mut |_| {});
        for fallen in findings
            .iter()
            .filter(|it| it.status == ClaimVerdict::Fails)
        {
            let name = format!("{}/{}: {}", scenario.id, sample.id, fallen.claim);
            let required = Requirements::new(scenario, 0);
            let is_required = |claim: &str| required.checks().iter().any(|it| it.name() == claim);
            // A claim beyond the requirements can conflict with one of them, and then no fix is offered.
            let Some(cure) = &fallen.fix else {
                assert!(!is_required(&fallen.claim), "{name} has no cure");
                continue;
            };
            assert!(!cure.changes.is_empty(), "{name}: {}", cure.text);
            assert!(!cure.breaks.as_deref().is_some_and(is_required), "{name}");
            let text = edited(sample.text, cure);
            let cured = Design::read_for(scenario, &text)
                .unwrap_or_else(|wrong| panic!("{name}: {wrong:?}\n{text}"));
            for (claim, before) in cured.claims.iter().zip(&findings) {
                let status = || trial::search_claim(&cured, claim, &mut |_| {}).status;
                if cure.breaks.as_ref() == Some(&before.claim) {
                    assert_eq!(status(), ClaimVerdict::Fails, "{name}: {claim}");
                } else if before == fallen
                    || before.status == ClaimVerdict::Holds && cure.breaks.is_none()
                {
                    assert_eq!(status(), ClaimVerdict::Holds, "{name}: {claim}\n{text}");
                }
            }
        }
    }
}

#[test]
fn each_scenario_has_a_sound_design_in_every_architecture_that_suits_it() {
    for (id, suited) in [
        ("kv", "leaderless raft"),
        ("cache", "leaderless primary"),
        ("cart", "leaderless"),
        ("session", "leaderless primary"),
        ("locks", "leaderless raft"),
        ("likes", "leaderless"),
        ("flags", "leaderless raft"),
        ("limiter", "leaderless"),
        ("chat", "leaderless raft"),
        ("payments", "leaderless raft"),
    ] {
        let scenario = scenarios().iter().find(|known| known.id == id).unwrap();
        let architectures = |sound: bool| {
            let samples = scenario
                .designs
                .iter()
                .filter(|it| it.falls.is_empty() == sound);
            let names = samples.map(|sample| read(scenario, sample).store().architecture().name());
            Vec::from_iter(names.collect::<BTreeSet<_>>())
        };
        assert_eq!(architectures(true).join(" "), suited, "{id}");
        assert!(
            architectures(false)
                .iter()
                .any(|name| *name != "leaderless"),
            "{id}"
        );
    }
}

#[test]
fn a_retried_like_counts_twice_until_it_has_an_idempotency_key() {
    let scenario = scenarios()
        .iter()
        .find(|known| known.id == "likes")
        .unwrap();
    let counts_once = |sample: &str| {
        let sample = scenario.designs.iter().find(|it| it.id == sample).unwrap();
        let findings = trial::search(&read(scenario, sample), &mut |_| {});
        let mut claims = findings.into_iter();
        claims
            .find(|it| it.claim == "each like counts once")
            .unwrap()
    };
    let before = counts_once("retried");
    assert!(fails_under(&before, "loss"), "{}", told(&before));
    assert_eq!(
        before.fix.unwrap().text,
        "The claim holds if you set idempotent = \"on\" on users."
    );
    assert_eq!(counts_once("counter").status, ClaimVerdict::Holds);
}

/// Generates a random design file with one store. The combination may be invalid.
fn drawn(scenario: &Scenario, rng: &mut Rng) -> String {
    use DesignArchitecture::{Leaderless, Primary, Raft};
    let architecture = DesignArchitecture::ALL[rng.index(3)];
    let sentences = sentences(scenario);
    let claims = [(); 2].map(|()| &sentences[rng.index(sentences.len())]);
    let conflicts = compatible_conflict_policies(scenario).join(" ");
    let mut choices = vec![
        ("partitioning", "hash range"),
        ("nodes", "1 2 3 4 6 9 500"),
        ("zones", "1 2 3 5"),
        ("replication", "1 2 3 5"),
        ("ttl", "10s 1h"),
        ("durability", "synced memory"),
        ("fencing", "off on"),
        ("split", "1 4 16 64"),
    ];
    choices.extend(match architecture {
        Leaderless => vec![
            ("conflict", conflicts.as_str()),
            ("sloppy", "off on"),
            (
                "placement",
                "ring allocated partitions slots rendezvous jump modulo",
            ),
            ("vnodes", "1 8 64"),
            ("purge", "safe grace"),
            ("grace", "10s 1h"),
            ("writers", "any one"),
        ],
        Raft => vec![("partitions", "1 8 64")],
        Primary => vec![("partitions", "1 8 64"), ("minreplicas", "0 1")],
    });
    let levels = scenario.operations.iter().map(|it| {
        let values = match (architecture, it.kind == OperationKind::Read) {
            (Leaderless, true) => "1 2 quorum local_quorum all serial local_serial",
            (Leaderless, false) => "1 2 quorum local_quorum all serial",
            (Raft, true) => "leader replica lease",
            (Raft, false) => "quorum",
            (Primary, true) => "leader replica",
            (Primary, false) => "1 2 quorum all",
        };
        (format!("levels.{}", it.name), values)
    });
    let mut text = format!(
        "claims = {claims:?}\narrows = ['users -> store']\n[boxes]\nusers = {{ kind = 'client', idempotent = {} }}\n\
         [boxes.store]\narchitecture = '{}'\n",
        rng.chance(0.5),
        architecture.name()
    );
    for (name, values) in choices
        .into_iter()
        .map(|it| (it.0.to_owned(), it.1))
        .chain(levels)
    {
        let values = Vec::from_iter(values.split(' '));
        let value = toml_value(values[rng.index(values.len())]);
        if !rng.chance(0.3) {
            text += &format!("{name} = {value}\n");
        }
    }
    text
}

#[test]
fn any_design_that_parses_produces_valid_scripts() {
    let number =
        |name: &str, usual| std::env::var(name).map_or(usual, |text| text.parse().unwrap());
    let (seed, cases) = (number("SEED", 7), number("CASES", 2));
    for scenario in scenarios()
        .iter()
        .filter(|known| is_asked("SCENARIO", &known.id))
    {
        let mut rng = Rng::from_seed(seed);
        let mut tried = 0;
        while tried < cases {
            let text = drawn(scenario, &mut rng);
            let Ok(design) = Design::read_for(scenario, &text) else {
                continue;
            };
            tried += 1;
            for claim in &design.claims {
                let error = trial::script_error(&design, claim);
                assert!(
                    error.is_none(),
                    "SEED={seed} {}: {claim}: {error:?}\n{text}",
                    scenario.id
                );
            }
        }
    }
}
