//! Generates the reference page from the presets, the settings and the claims. `BLESS=1` rewrites it.
#![expect(
    clippy::disallowed_methods,
    reason = "the page is a file in the repository"
)]

use kvorum_design::{
    ArrowOptions, AttributeOptions, BehaviorKind, CLAIM_WORDINGS, CallOptions, ClaimScope,
    ClaimWording, CommonOptions, MachineOptions, ModelRun, OperationOptions, OptionRange,
    OptionSpec, PatternOptions, RegionOptions, TableOptions, WorkloadOptions, presets,
};
use kvorum_design_check::{FAULT_TABLE, FaultClass};

/// The switches that are named after a part, which the page about parts already describes.
const PART_SWITCHES: [&str; 9] = [
    "wal",
    "sstables",
    "bloom",
    "tombstones",
    "splitting",
    "zoneaware",
    "gossip",
    "hints",
    "antientropy",
];

fn code_list(words: impl IntoIterator<Item = impl core::fmt::Display>) -> String {
    words
        .into_iter()
        .map(|it| format!("`{it}`"))
        .collect::<Vec<_>>()
        .join(", ")
}

fn settings_table(specs: &[OptionSpec]) -> String {
    use OptionRange::{Bytes, Choice, Fraction, Integer, Number, Rate, Text, Time};
    let mut table = "\n| Setting | Values | Meaning |\n|---|---|---|\n".to_owned();
    let mut switches = Vec::new();
    for OptionSpec {
        name,
        default,
        range,
        help,
        runs,
    } in specs
    {
        let shown_default = code_list(Some(default).filter(|it| !it.is_empty()));
        let values = match range {
            Choice(words) => code_list(
                [default]
                    .into_iter()
                    .chain(words.iter().filter(|it| *it != default)),
            ),
            Integer(min, max)
            | Number(min, max)
            | Rate(min, max)
            | Fraction(min, max)
            | Bytes(min, max)
            | Time(min, max) => format!("{shown_default} (`{min}` to `{max}`)"),
            Text => shown_default,
        };
        let runs = match runs {
            [ModelRun::Load, ModelRun::Search] => String::new(),
            [] => " (no run)".to_owned(),
            _ => {
                let names = Vec::from_iter(runs.iter().map(|it| format!("{it:?}").to_lowercase()));
                format!(" ({})", names.join(", "))
            }
        };
        if PART_SWITCHES.contains(name) && values == "`on`, `off`" {
            switches.push(format!("`{name}`{runs}"));
        } else {
            table += &format!("| `{name}`{runs} | {values} | {help} |\n");
        }
    }
    if !switches.is_empty() {
        table += &format!(
            "\nThese [parts](store-parts.md#all-parts) are `on` unless you set them to `off`: {}.\n",
            switches.join(", ")
        );
    }
    table
}

fn reference_page() -> String {
    let mut page = "# Boxes, settings and claims\n\nThis page lists what a [design file](design-files.md) can contain. It is generated from Kvorum's own tables.\n".to_owned();
    page += "\n## Claims\n\n`OP` stands for an operation, or for `reads` or `writes`.\n";
    page += "\n| Wordings | Meaning |\n|---|---|\n";
    for ClaimWording {
        meaning,
        sentences: wordings,
        ..
    } in CLAIM_WORDINGS.iter()
    {
        page += &format!("| {} | {meaning} |\n", code_list(*wordings));
    }
    page += "\n## Faults\n\nA claim has to survive each fault that lists it or its group.\n";
    for scope in [ClaimScope::Healthy, ClaimScope::Outages] {
        let faults = FAULT_TABLE.iter().filter(|it| it.scope <= scope);
        page += &format!(
            "One that ends in `{}` faces at most {}.\n",
            &scope.suffix()[2..],
            code_list(faults.map(|it| it.id))
        );
    }
    let threatened = |fault: FaultClass| {
        Vec::from_iter(
            CLAIM_WORDINGS
                .iter()
                .filter(|it| {
                    fault.threatens(it.guarantee)
                        && !matches!(it.guarantee, kvorum_design::SystemGuarantee::Service(_))
                })
                .map(|it| it.sentences[0]),
        )
    };
    let mut about_availability = threatened(FaultClass::Node);
    about_availability.retain(|it| !threatened(FaultClass::Power).contains(it));
    let groups = [
        ("data", threatened(FaultClass::Delay)),
        ("durability", threatened(FaultClass::DiskLoss)),
        ("availability", about_availability),
    ];
    page += "\n";
    for (name, claims) in &groups {
        page += &format!("- The **{name}** claims are {}.\n", code_list(claims));
    }
    page += "\n| Fault | What happens | Claims |\n|---|---|---|\n";
    for row in FAULT_TABLE {
        let (mut others, mut names) = (threatened(row.kind), Vec::new());
        for (name, claims) in &groups {
            if claims.iter().all(|it| others.contains(it)) {
                others.retain(|it| !claims.contains(it));
                names.push((*name).to_owned());
            }
        }
        names.extend(others.iter().map(|it| format!("`{it}`")));
        let claims = match row.kind {
            FaultClass::Quiet => "all".to_owned(),
            _ => names.join(", "),
        };
        page += &format!("| `{}` | {} | {claims} |\n", row.id, row.description);
    }
    page += "\n## How to read the settings\n\n**The first value is the default**, and a range is in parentheses. Both the load run and the search model a setting, unless its name is followed by [the runs](design-files.md#how-claims-are-checked) that do: load, search or script.\n";
    for kind in BehaviorKind::ALL {
        page += &format!("\n## {kind:?}s\n\n| Kind and synonyms | What it models |\n|---|---|\n");
        for preset in presets().iter().filter(|it| it.behavior == *kind) {
            page += &format!(
                "| {} | {} |\n",
                code_list([&preset.name].into_iter().chain(&preset.other_names)),
                preset.models
            );
        }
        page += &settings_table(kind.tables()[0]);
    }
    for (title, specs) in [
        ("Settings of every box", CommonOptions::SPECS),
        ("Machines", MachineOptions::SPECS),
        (
            "Timeouts and retries, on an arrow or its caller",
            CallOptions::SPECS,
        ),
        ("Arrows", ArrowOptions::SPECS),
        ("Operations", OperationOptions::SPECS),
        ("Access patterns", PatternOptions::SPECS),
        ("Attributes", AttributeOptions::SPECS),
        ("Tables", TableOptions::SPECS),
        ("Workload", WorkloadOptions::SPECS),
        ("Regions", RegionOptions::SPECS),
    ] {
        page += &format!("\n## {title}\n{}", settings_table(specs));
    }
    page
}

#[test]
fn the_reference_page_is_current() {
    let path = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../../book/text/design-reference.md"
    );
    if std::env::var_os("BLESS").is_some() {
        std::fs::write(path, reference_page()).unwrap();
    }
    assert!(
        std::fs::read_to_string(path).unwrap() == reference_page(),
        "run: BLESS=1 cargo test --release -p kvorum-design-check reference"
    );
}
