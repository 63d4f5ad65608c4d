//! Real systems get no false verdict. With `--nocapture`, these tests print how many checks are not tested.

use kvorum_design_check::ClaimVerdict::{Fails, Holds, Unknown};
use serde::Deserialize;

use crate::{design, explain, search};

#[derive(Deserialize)]
struct SystemFile {
    systems: Vec<RealSystem>,
}

#[derive(Deserialize)]
struct RealSystem {
    name: String,
    nodes: usize,
    parts: Vec<String>,
    reworded: Vec<String>,
    settings: String,
    #[serde(default)]
    arrow: String,
    holds: Vec<String>,
    fails: Vec<String>,
}

/// Checks every label on the store that `describe` gives, and returns the fraction of them that got a verdict.
fn check_labels(describe: fn(&RealSystem) -> String) -> f64 {
    let file: SystemFile =
        toml::from_str(include_str!("real_systems.toml")).expect("the file must be valid");
    let (mut wrong, mut checks, mut untested) = (Vec::new(), 0, 0);
    for system in file.systems {
        let separator = if system.arrow.is_empty() { "" } else { ", " };
        let arrow = format!("{{ from = 'users', to = 'db'{separator}{} }}", system.arrow);
        let store = format!("nodes = {}, {}", system.nodes, describe(&system));
        let graph = design(&arrow, &format!("db = {{ kind = 'store', {store} }}"));
        let holds = system.holds.iter().map(|it| (it, Holds));
        for (claim, label) in holds.chain(system.fails.iter().map(|it| (it, Fails))) {
            let result = search(&graph, claim);
            println!("{} / {claim}: {:?}", system.name, result.status);
            checks += 1;
            untested += u32::from(result.status == Unknown);
            if ![label, Unknown].contains(&result.status) {
                wrong.push(format!("{} / {claim}: {}", system.name, explain(&result)));
            }
        }
    }
    println!(
        "{untested} of {checks} checks are not tested, and {} are wrong.",
        wrong.len()
    );
    assert!(wrong.is_empty(), "{wrong:#?}");
    f64::from(checks - untested) / f64::from(checks)
}

#[test]
fn a_system_in_its_own_terms_gets_no_false_verdict() {
    check_labels(|it| format!("parts = {:?}", it.parts));
}

#[test]
fn a_reworded_system_gets_the_right_verdicts() {
    let tested = check_labels(|it| {
        let separator = if it.settings.is_empty() { "" } else { ", " };
        format!("parts = {:?}{separator}{}", it.reworded, it.settings)
    });
    assert!(tested > 0.5, "{tested}");
}
