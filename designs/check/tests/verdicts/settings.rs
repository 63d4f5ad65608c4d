//! Each setting declares the runs that model it. The cases in `settings.txt` show that it has an effect in each of them.

use kvorum_design::{
    ArrowOptions, BehaviorKind, CallOptions, DesignDrawing, DesignGraph, ModelRun,
    OperationOptions, OptionSpec, RegionOptions, SystemClaim, WorkloadOptions, find_preset,
};
use kvorum_design_check::{
    CheckContext, CheckEffort, FaultRules, parse_fault, store_figures, store_requirements,
};
use kvorum_design_search::{SearchStage, search_system};
use kvorum_estimator::Catalog;
use kvorum_load_model::run_or_reuse;

use crate::{design, search_in};

/// The numbers of runs after which two sweeps are compared. Most settings show in the first few.
const SWEEP_RUNS: [u32; 3] = [2, 20, 100];

/// A scenario's fault that outlasts some grace periods. The built-in outage of two weeks outlasts all that the engine allows.
const ONE_DAY_OUTAGE: &str = "# A node is down for a day.
cluster gossip=10m repair=10m purgeevery=10m
kill {other}
run {failover}
...
run 1d
restart {other}
run 4h";

/// Two designs that differ in one setting, and a run that must tell them apart.
struct SettingCase {
    line: &'static str,
    spec: &'static OptionSpec,
    run: ModelRun,
    claim: &'static str,
    variants: [DesignGraph; 2],
}

/// Applies `place.name = value`, and returns the description of that setting.
fn assign(drawing: &mut DesignDrawing, assignment: &str) -> &'static OptionSpec {
    let (path, value) = assignment.split_once(" = ").expect(assignment);
    let (place, name) = path.split_once('.').expect(assignment);
    let (settings, tables) = if place == "workload" {
        (&mut drawing.workload, vec![WorkloadOptions::SPECS])
    } else if place == "regions" {
        (&mut drawing.regions, vec![RegionOptions::SPECS])
    } else if let Some((from, to)) = place.split_once('>') {
        let mut arrows = drawing.arrows.iter_mut();
        let arrow = arrows.find(|it| it.from == from && it.to == to);
        let tables = vec![ArrowOptions::SPECS, CallOptions::SPECS];
        (&mut arrow.expect(assignment).settings, tables)
    } else if let Some(index) = drawing.box_index(place) {
        let tables = find_preset(&drawing.boxes[index].kind)
            .expect("the kind must exist")
            .behavior
            .tables();
        (&mut drawing.boxes[index].settings, tables.to_vec())
    } else {
        let operation = drawing.operations.iter_mut().find(|it| it.0 == place);
        (
            &mut operation.expect(assignment).1,
            vec![OperationOptions::SPECS],
        )
    };
    settings.insert(name.to_owned(), value.to_owned());
    let mut specs = tables.into_iter().flatten();
    specs.find(|it| it.name == name).expect(assignment)
}

fn parse_case(run: &'static str, arrows: &str, line: &'static str) -> SettingCase {
    let mut drawing = design(arrows, "").drawing;
    drawing.add_operation("get", &[("kind", "read")]);
    drawing.add_operation("put", &[]);
    if line.starts_with("edit.") {
        drawing.add_operation("edit", &[]);
    }
    assign(&mut drawing, "workload.duration = 5s");
    let parts = Vec::from_iter(line.split("; "));
    for &part in &parts[1..] {
        if part.contains(" = ") {
            assign(&mut drawing, part);
        } else {
            drawing.events.push(part.to_owned());
        }
    }
    let (path, values) = parts[0].split_once(" = ").expect(line);
    let (before, after) = values.split_once('|').unwrap_or(("", values));
    if !before.is_empty() {
        assign(&mut drawing, &format!("{path} = {before}"));
    }
    let first = drawing.read().expect(line);
    let spec = assign(&mut drawing, &format!("{path} = {after}"));
    let second = drawing.read().expect(line);
    // A nested setting also turns its service on, which would have an effect by itself.
    if let Some((service, _)) = spec.name.split_once('.') {
        let has_service = first
            .boxes
            .iter()
            .any(|it| it.settings.contains_key(service));
        assert!(has_service, "both designs need {service}: {line}");
    }
    let (run, claim) = match run.split_once(": ") {
        None if run == "Load" => (ModelRun::Load, ""),
        Some(("Search", claim)) => (ModelRun::Search, claim),
        Some(("Script", claim)) => (ModelRun::Script, claim),
        _ => panic!("'{run}' must be Load, Search: CLAIM or Script: CLAIM"),
    };
    SettingCase {
        line,
        spec,
        run,
        claim,
        variants: [first, second],
    }
}

fn cases() -> Vec<SettingCase> {
    let mut cases = Vec::new();
    for block in include_str!("settings.txt").split("\n\n").skip(1) {
        let lines = Vec::from_iter(block.lines());
        for run in lines[0].split("; ") {
            cases.extend(lines[2..].iter().map(|it| parse_case(run, lines[1], it)));
        }
    }
    cases
}

/// Returns measured figures only, because a note or a name could merely repeat the setting.
fn load_outcome(graph: &DesignGraph) -> impl PartialEq + use<> {
    let result = run_or_reuse(graph, Catalog::built_in()).expect("the design must run");
    let all = result.overall;
    (
        (all.throughput, all.error_ratio, all.mean_ms, all.p99_ms),
        Vec::from_iter(result.boxes.into_iter().map(|it| it.utilization)),
        Vec::from_iter(result.backlogs.iter().map(|it| (it.peak, it.lost))),
        (result.unreplicated_writes, result.cost.total_usd),
    )
}

fn search_outcome(graph: &DesignGraph, claim: &str, runs_max: u32) -> (u64, bool) {
    let (claim, mut runs) = (SystemClaim::parse(claim, graph).expect(claim), 0..runs_max);
    let (rules, stage) = (FaultRules::default(), SearchStage::Sweep);
    let found = search_system(graph, &claim, &rules, &stage, &mut || runs.next().is_some());
    assert_ne!(found.digest, 0, "a run must finish: {:?}", found.doubt);
    (found.digest, found.counterexample.is_some())
}

/// Returns the verdict, the fault and the engine's responses, without the commands, which could merely repeat the setting.
fn script_outcome(graph: &DesignGraph, claim: &str) -> impl PartialEq + use<> {
    let context = CheckContext {
        faults: &[parse_fault("one-day", ONE_DAY_OUTAGE)],
        effort: CheckEffort::WithoutRandomRuns,
        ..CheckContext::default()
    };
    let result = search_in(graph, claim, &context);
    let is_scripted = store_requirements().iter().any(|it| it.claim == claim);
    assert!(
        is_scripted || result.steps.is_empty(),
        "the search refutes '{claim}'"
    );
    let example = result
        .example
        .unwrap_or_else(|| panic!("{}", result.account.summary()));
    let requests = example
        .script
        .lines()
        .filter_map(|it| it.split_once(" -> "));
    (
        result.status,
        example.fault,
        Vec::from_iter(requests.map(|it| it.1.to_owned())),
    )
}

impl SettingCase {
    fn has_effect(&self) -> bool {
        let ([first, second], claim) = (&self.variants, self.claim);
        match self.run {
            ModelRun::Load => load_outcome(first) != load_outcome(second),
            ModelRun::Search => SWEEP_RUNS.into_iter().any(|runs| {
                search_outcome(first, claim, runs) != search_outcome(second, claim, runs)
            }),
            ModelRun::Script if claim == "figures" => {
                let figures =
                    |it: &DesignGraph| it.main_store().map(|store| store_figures(it, store));
                figures(first) != figures(second)
            }
            ModelRun::Script => script_outcome(first, claim) != script_outcome(second, claim),
        }
    }
}

#[test]
fn the_cases_cover_exactly_the_declared_runs() {
    let (cases, mut wrong) = (cases(), std::collections::BTreeSet::new());
    let boxes = BehaviorKind::ALL.iter().flat_map(|it| it.tables());
    let others = [
        WorkloadOptions::SPECS,
        RegionOptions::SPECS,
        OperationOptions::SPECS,
        ArrowOptions::SPECS,
    ];
    for &OptionSpec {
        name, help, runs, ..
    } in boxes.chain(others).flatten()
    {
        assert_eq!(runs.is_empty(), name == "label", "{name} declares {runs:?}");
        for run in [ModelRun::Load, ModelRun::Search, ModelRun::Script] {
            // Several tables use the same name, so the help tells their settings apart.
            let has_case = cases
                .iter()
                .any(|it| (it.spec.name, it.spec.help, it.run) == (name, help, run));
            if has_case != runs.contains(&run) {
                let missing = if has_case { "declaration" } else { "case" };
                wrong.insert(format!("{name} has no {missing} for {run:?}: {help}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn each_setting_changes_the_outcome_of_its_runs() {
    let ignored = cases().into_iter().filter(|it| !it.has_effect());
    let ignored = Vec::from_iter(ignored.map(|it| format!("{:?} ignores {}", it.run, it.line)));
    assert!(ignored.is_empty(), "{ignored:#?}");
}

#[test]
fn renaming_a_box_changes_no_outcome() {
    for run in [
        "Load",
        "Search: available",
        "Script: a value is kept for 5s",
    ] {
        let case = parse_case(run, "users -> db", "db.label = Orders|Carts");
        assert!(!case.has_effect(), "{run}");
    }
}
