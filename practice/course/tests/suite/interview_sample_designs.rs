//! Validates the mock interview's sample designs. Correct designs must pass under every fault, and flawed designs must
//! fail exactly where their scenario says. The files are read from disk, so editing them doesn't require a rebuild. Set
//! `SCENARIO=cart` to run one scenario, and `DESIGN=set` to run one design.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::LazyLock;

use kvorum::base::rng::Rng;
use kvorum::script::{RunOptions, run};
use kvorum_lessons::interview::design::{
    Design, DesignArchitecture, sentences, setting_table, toml_value,
};
use kvorum_lessons::interview::drawing;
use kvorum_lessons::interview::requirements::{LOAD_FAULT_PREFIX, Requirements, reference_design};
use kvorum_lessons::interview::scenario::{self, Sample, Scenario};
use kvorum_lessons::interview::trial::{self, ClaimOutcome, ClaimStatus, VerifiedCure};

use crate::interview_requirements::is_exhaustive;
use crate::older_designs::older_text;
use crate::sample::OneIn as _;

const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/10-mock-interview/interview");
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

fn read_older(scenario: &'static Scenario, id: &str) -> Design {
    Design::read_for(scenario, older_text(&scenario.id, id).unwrap()).unwrap()
}

/// Formats a claim's outcome for a test failure message.
fn told(outcome: &ClaimOutcome) -> String {
    let ClaimOutcome {
        claim, why, script, ..
    } = outcome;
    format!("{claim}, under {}: {why}\n{script}", outcome.under.id)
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
        // A load run has no script to replay.
        if let Some(fall) = fall.filter(|it| it.under.starts_with(LOAD_FAULT_PREFIX)) {
            let finding = trial::search_claim(&design, claim, &mut |_| {});
            assert_eq!(finding.status, ClaimStatus::Fell, "{name}: {claim}");
            assert_eq!(finding.example.unwrap().fault, fall.under, "{name}");
            continue;
        }
        let outcome = trial::try_claim(&design, claim);
        let is_as_said = match fall {
            Some(fall) => !outcome.held && outcome.under.id == fall.under,
            None => outcome.held,
        };
        if !is_as_said {
            wrong.push(format!("{name}: {}", told(&outcome)));
        }
        // Running the displayed script on its own must reproduce the same result.
        let report = run("shown.kv", &outcome.script, &RunOptions::default()).unwrap();
        let step = report
            .steps
            .iter()
            .find(|step| !step.ok)
            .map(|step| step.line);
        // The candidate reads a run of the whole design as its steps, which are the script's numbered comments.
        let is_story = outcome.script.starts_with("# 1. ");
        let shown = outcome
            .script
            .lines()
            .filter(|it| !is_story || it.starts_with('#'));
        if step != outcome.step
            || step.is_none() != outcome.held
            || shown.count() > SCRIPT_LINES_MAX
        {
            wrong.push(format!(
                "{name}: its script fails at {step:?}: {}",
                told(&outcome)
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
fn samples_in_the_older_format_fail_as_documented() {
    for scenario in scenarios().iter().filter(|it| is_asked("SCENARIO", &it.id)) {
        let has_older = |it: &&Sample| older_text(&scenario.id, &it.id).is_some();
        for sample in scenario.designs.iter().filter(has_older) {
            let design = read_older(scenario, &sample.id);
            // An older file that describes only a store has no load run.
            for fall in sample
                .falls
                .iter()
                .filter(|it| !it.under.starts_with(LOAD_FAULT_PREFIX))
            {
                let claim = design.claims.iter().find(|it| it.to_string() == fall.claim);
                let outcome = trial::try_claim(&design, claim.unwrap());
                let is_as_said = !outcome.held && outcome.under.id == fall.under;
                assert!(
                    is_as_said,
                    "{}/{}: {}",
                    scenario.id,
                    sample.id,
                    told(&outcome)
                );
            }
        }
    }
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

/// Applies a cure to the text of a design file, as a candidate would.
fn edited(text: &str, cure: &VerifiedCure) -> String {
    let (settings, levels) = text.split_once("[levels]").unwrap_or((text, ""));
    let mut parts =
        [settings, levels].map(|part| part.lines().map(str::to_owned).collect::<Vec<_>>());
    for change in &cure.changes {
        let level = change.key.strip_prefix("levels.");
        let (lines, name) = (
            &mut parts[usize::from(level.is_some())],
            level.unwrap_or(&change.key),
        );
        lines.retain(|line| !line.starts_with(&format!("{name} =")));
        lines.extend(
            change
                .value
                .iter()
                .map(|value| format!("{name} = {}", toml_value(value))),
        );
    }
    format!(
        "{}\n[levels]\n{}\n",
        parts[0].join("\n"),
        parts[1].join("\n")
    )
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
        .filter(|(scenario, sample)| {
            !sample.falls.is_empty()
                && older_text(&scenario.id, &sample.id).is_some()
                && is_asked("DESIGN", &sample.id)
        });
    for (scenario, sample) in flawed.one_in(if is_full { 1 } else { CURED_ONE_IN }) {
        let findings = trial::search(&read_older(scenario, &sample.id), &mut |_| {});
        for fallen in findings
            .claims
            .iter()
            .filter(|it| it.status == ClaimStatus::Fell)
        {
            let name = format!("{}/{}: {}", scenario.id, sample.id, fallen.claim);
            let required = Requirements::new(scenario, 0);
            let is_required = |claim: &str| required.checks().iter().any(|it| it.name() == claim);
            // A claim beyond the requirements can conflict with one of them, and then no fix is offered.
            let Some(cure) = &fallen.cure else {
                assert!(!is_required(&fallen.claim), "{name} has no cure");
                continue;
            };
            assert!(!cure.changes.is_empty(), "{name}: {}", cure.text);
            assert!(!cure.breaks.as_deref().is_some_and(is_required), "{name}");
            let text = edited(older_text(&scenario.id, &sample.id).unwrap(), cure);
            let cured = Design::read_for(scenario, &text)
                .unwrap_or_else(|wrong| panic!("{name}: {wrong:?}\n{text}"));
            for (claim, before) in cured.claims.iter().zip(&findings.claims) {
                let status = || trial::search_claim(&cured, claim, &mut |_| {}).status;
                if cure.breaks.as_ref() == Some(&before.claim) {
                    assert_eq!(status(), ClaimStatus::Fell, "{name}: {claim}");
                } else if before == fallen
                    || before.status == ClaimStatus::Held && cure.breaks.is_none()
                {
                    assert_eq!(status(), ClaimStatus::Held, "{name}: {claim}\n{text}");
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
            let names = samples.map(|sample| read(scenario, sample).architecture().name());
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
fn a_fixed_design_is_compared_with_its_previous_version() {
    let scenario = scenarios()
        .iter()
        .find(|known| known.id == "likes")
        .unwrap();
    let run = |design: &Design| {
        let mut told = 0;
        let trial = trial::run(scenario, design, &mut |_| told += 1);
        assert_eq!(told, design.claims.len());
        trial
    };
    let before = run(&read_older(scenario, "retried"));
    let fallen = before.claims.iter().find(|outcome| !outcome.held).unwrap();
    let mended = fallen.would_hold.as_deref();
    assert_eq!(
        mended,
        Some(
            "The claim passes with retries = \"token\". The other requirements also need nodes = 21."
        )
    );
    let after = run(&read_older(scenario, "counter"));
    let rows = after.compare(&before);
    println!("{rows:#?}");
    let row = rows
        .iter()
        .find(|row| row.what == "each like counts once")
        .unwrap();
    assert_eq!(
        (row.before.as_str(), row.after.as_str()),
        ("fails: loss", "passes")
    );
    assert!(rows.iter().any(|row| row.what == "nodes"));
}

/// Generates a random design file from the choices that a form offers. The combination may be invalid.
fn drawn(scenario: &Scenario, rng: &mut Rng) -> String {
    let architecture = DesignArchitecture::ALL[rng.index(3)];
    let sentences = sentences(scenario);
    let claims = [(); 2].map(|()| &sentences[rng.index(sentences.len())]);
    let mut settings = format!("claims = {claims:?}\n");
    let mut levels = "[levels]\n".to_owned();
    for row in setting_table(scenario, architecture) {
        let choices: Vec<&str> = match row.key.as_str() {
            "architecture" => vec![architecture.name()],
            "nodes" => vec!["1", "2", "3", "4", "6", "9", "500"],
            "zones" | "replication" => vec!["1", "2", "3", "5"],
            "partitions" | "tokens" => vec!["1", "8", "64"],
            "minreplicas" => vec!["0", "1"],
            "ttl" | "grace" => vec!["10s", "1h"],
            _ => row.choices.iter().map(|it| it.value.as_str()).collect(),
        };
        let value = toml_value(choices[rng.index(choices.len())]);
        match row.key.strip_prefix("levels.") {
            _ if row.key != "architecture" && rng.chance(0.3) => {}
            Some(operation) => levels.push_str(&format!("{operation} = {value}\n")),
            None => settings.push_str(&format!("{} = {value}\n", row.key)),
        }
    }
    settings + &levels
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
