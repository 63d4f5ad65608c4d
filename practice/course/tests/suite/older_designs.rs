//! Tests the conversion of designs that releases shipped or stored in the older format. `EXHAUSTIVE=1` compares the
//! verdicts of all of them.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use kvorum_course::estimate::Catalog;
use kvorum_course::interview::design::Design;
use kvorum_course::interview::design::board::RunnableDesign;
use kvorum_course::interview::trial::{self, ClaimVerdict};
use serde::Deserialize;
use serde_json::{Value, json};

use crate::drawn_graphs::{call, edit, list, text_of};
use crate::interview_requirements::is_exhaustive;
use crate::sample::OneIn as _;

/// Unless `EXHAUSTIVE=1` is set, only one in this many designs runs.
const JUDGED_ONE_IN: usize = 8;
const KV: &str =
    "scenario = 'kv'\nclaims = ['get shows every acknowledged put']\nnodes = 9\nzones = 3\n";

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct OlderDesign {
    pub(crate) text: String,
    /// What changes with each twist.
    #[serde(default)]
    pub(crate) revisions: Vec<toml::Table>,
}

/// The designs by scenario, and then by a sample's id, `reference` or `template`.
pub(crate) static OLDER_DESIGNS: LazyLock<BTreeMap<String, BTreeMap<String, OlderDesign>>> =
    LazyLock::new(|| toml::from_str(include_str!("../fixtures/older-designs.toml")).unwrap());

pub(crate) fn older_text(scenario: &str, id: &str) -> Option<&'static str> {
    Some(&OLDER_DESIGNS.get(scenario)?.get(id)?.text)
}

/// What `kvorum design` reported before it converted such files.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct RecordedDesign {
    /// The file, unless it is in [`OLDER_DESIGNS`].
    text: Option<String>,
    #[serde(default)]
    holds: Vec<String>,
    #[serde(default)]
    fails: Vec<String>,
    #[serde(default)]
    untested: Vec<String>,
}

/// Makes the page's first edit, which changes nothing but converts an older file.
fn convert(text: &str, scenario: Option<&str>) -> Value {
    let opened = edit(text, json!({ "scenario": scenario }));
    assert_eq!(opened["text"], text, "opening a file leaves it as it is");
    let request = json!({ "scenario": scenario, "sketch": opened["sketch"] });
    let converted = edit(text, request);
    assert_eq!(converted["sketch"], opened["sketch"]);
    assert!(text_of(&converted).contains("[boxes]"));
    converted
}

/// Returns a `[board]` with arrows such as `client>cache`, their boxes and one zone.
fn draw(arrows: &str) -> String {
    let mut boxes = BTreeMap::from([("zone", "{ id = 'zone', kind = 'zone' }".to_owned())]);
    for id in arrows.split([' ', '>']) {
        let kind = id.split('-').next().unwrap();
        let zone = if kind == "replica" {
            ", zone = 'zone'"
        } else {
            ""
        };
        boxes.insert(id, format!("{{ id = '{id}', kind = '{kind}'{zone} }}"));
    }
    let arrows = arrows.split(' ').filter_map(|it| it.split_once('>'));
    let arrows =
        Vec::from_iter(arrows.map(|(from, to)| format!("{{ from = '{from}', to = '{to}' }}")));
    let boxes = Vec::from_iter(boxes.into_values());
    format!(
        "\n[board]\nboxes = [{}]\narrows = [{}]\n",
        boxes.join(", "),
        arrows.join(", ")
    )
}

/// Returns the arrows that requests follow, in alphabetical order.
fn followed_arrows(reply: &Value) -> String {
    assert_eq!(reply["problems"], json!([]), "{}", text_of(reply));
    let steps = list(&reply["reading"]["operations"])
        .iter()
        .flat_map(|it| list(&it["steps"]));
    let arrows = steps
        .flat_map(|it| list(&it["arrows"]))
        .map(|it| format!("{}>{}", it[0], it[1]).replace('"', ""));
    Vec::from_iter(std::collections::BTreeSet::from_iter(arrows)).join(" ")
}

#[test]
fn a_converted_design_keeps_its_recorded_verdicts() {
    let recorded: BTreeMap<String, BTreeMap<String, RecordedDesign>> =
        toml::from_str(include_str!("../fixtures/older-design-verdicts.toml")).unwrap();
    for (scenario, designs) in &*OLDER_DESIGNS {
        assert!(designs.keys().eq(recorded[scenario].keys()), "{scenario}");
    }
    let all = recorded
        .iter()
        .flat_map(|(group, it)| it.iter().map(move |it| (group, it)));
    let mut wrong = Vec::new();
    for (group, (id, before)) in all.one_in(if is_exhaustive() { 1 } else { JUDGED_ONE_IN }) {
        let text = before.text.as_deref().or(older_text(group, id)).unwrap();
        let design = Design::read(text).unwrap();
        assert_eq!(
            design.claims.len(),
            before.holds.len() + before.fails.len() + before.untested.len(),
            "{group}.{id}"
        );
        for claim in &design.claims {
            let now = trial::search_claim(&design, claim, &mut |_| {});
            let same = match now.status {
                ClaimVerdict::Holds => &before.holds,
                ClaimVerdict::Fails => &before.fails,
                ClaimVerdict::Unknown => &before.untested,
            };
            if !same.contains(&now.claim) {
                wrong.push(format!(
                    "{group}.{id}: {}: {}",
                    now.claim,
                    now.explanation()
                ));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn every_design_converts_without_a_note_and_is_ready_for_its_interview() {
    for (scenario, designs) in &*OLDER_DESIGNS {
        for OlderDesign { text, .. } in designs.values() {
            let converted = convert(text, Some(scenario));
            assert_eq!(converted["problems"], json!([]), "{text}");
            assert_eq!(converted["sketch"]["notes"], json!([]), "{text}");
            assert!(
                Design::read(text) == Design::read(text_of(&converted)),
                "{text}"
            );
        }
    }
}

#[test]
fn requests_follow_the_drawn_arrows() {
    #[rustfmt::skip]
    let cases = [
        ("[coordinator]\nnodes = 3", "client>coordinator coordinator>replica-1 coordinator>replica-2 replica-2>coordinator coordinator>client", "client>coordinator coordinator>store"),
        ("[coordinator]\nnodes = 3", "partition client>coordinator coordinator>replica-1 coordinator>replica-2", "client>coordinator coordinator>store"),
        ("", "client>cache cache>partition partition>replica", "cache>store client>cache"),
        ("", "client>cache client>partition partition>cache partition>replica", "client>cache client>store"),
        ("", "client>box box>partition partition>box partition>replica", "box>store client>box"),
        ("", "client>cache client>replica client-2>replica", "client-2>store client>cache client>store"),
        ("architecture = 'raft'", "client>cache client>partition partition>replica partition>stream stream>index stream>cache", "client>cache client>store store>cache"),
        ("architecture = 'raft'", "client>balancer balancer>replica client>transactions transactions>replica", "balancer>store client>balancer"),
        ("[coordinator]", "client>balancer balancer>coordinator coordinator>cache cache>coordinator coordinator>replica", "balancer>store client>balancer client>cache"),
    ];
    for (settings, drawn, followed) in cases {
        for scenario in ["", "scenario = 'kv'\n"] {
            let replicas = 1 + usize::from(drawn.contains("replica-2"));
            let text = format!(
                "{scenario}zones = 1\nreplication = {replicas}\n{settings}{}",
                draw(drawn)
            );
            assert_eq!(followed_arrows(&convert(&text, None)), followed, "{drawn}");
        }
    }
}

#[test]
fn each_section_becomes_its_box() {
    let sections =
        "[balancer]\n[cache]\n[metadata]\n[coordinator]\nnodes = 9\n[regions]\ncount = 3\n";
    for start in ["", KV] {
        for board in [
            String::new(),
            draw("client>partition partition>replica") + "version = 2",
        ] {
            let converted = convert(&format!("{start}{sections}{board}"), None);
            assert_eq!(
                followed_arrows(&converted),
                "balancer>coordinator client>balancer coordinator>cache coordinator>metadata coordinator>store"
            );
            assert_eq!(list(&converted["sketch"]["boxes"]).len(), 6);
            assert_eq!(converted["sketch"]["regions"]["count"], "3");
        }
    }
}

#[test]
fn a_file_without_a_scenario_has_the_load_of_the_same_graph() {
    let older = "architecture = 'Raft'\nnodes = 100\n[workload]\nrate = '1M'\nevents = ['20s..40s: fail zone 1']\n\
        [client]\nretries = 2\n[balancer]\n[cache]\nnodes = 18\nttl = '60s'\npolicy = 'cache-aside'";
    let graph = include_str!("../../../../designs/load-model/benches/design.toml");
    let [older, graph] = [older, graph].map(|it| call("load", it, json!({})));
    assert_eq!(older, graph);
}

#[test]
fn its_own_load_becomes_the_workload_and_a_lost_setting_becomes_a_note() {
    let usual = convert(KV, None);
    assert_eq!(usual["sketch"]["workload"], json!({}));
    let own = convert(
        &format!("{KV}tokens = 32\n[load]\nusers = 86400\nrequests = 10\npeak = 7\nitems = 5"),
        None,
    );
    assert_eq!(
        own["sketch"]["workload"],
        json!({ "rate": "70", "peak": "7", "keys": "5" })
    );
    assert!(own["sketch"]["notes"].to_string().contains("tokens = 32"));
}

#[test]
fn an_older_drawing_keeps_its_notes_labels_and_positions() {
    let text = r#"# Mine.
zones = 1
replication = 1
[board]
version = 2
boxes = [
  { id = "client", kind = "client", label = "Shoppers", at = [5, 6] },
  { id = "partition", kind = "partition", label = "Carts", at = [7, 300] },
  { id = "zone", kind = "zone" },
  { id = "replica", kind = "replica", zone = "zone" },
  { id = "note", kind = "note", label = "100M users", at = [400, 0] },
  { id = "box", kind = "box", label = "Billing" },
]
arrows = [{ from = "client", to = "partition", label = "HTTPS" }, { from = "partition", to = "replica" }]
"#;
    let converted = convert(text, None);
    for part in [
        "# Mine.",
        "Shoppers",
        "Carts",
        "100M users",
        "Billing",
        "HTTPS",
        "[5, 6]",
        "[7, 300]",
    ] {
        assert!(
            text_of(&converted).contains(part),
            "{part} in {}",
            text_of(&converted)
        );
    }
}

#[test]
fn an_unfinished_drawing_opens_but_does_not_run() {
    for (board, count) in [
        ("\n[board]\nboxes = []".to_owned(), 0),
        (draw("client partition>replica"), 2),
    ] {
        let text = format!("scenario = 'kv'{board}");
        let converted = convert(&text, Some("kv"));
        assert_eq!(list(&converted["sketch"]["boxes"]).len(), count);
        assert!(converted["ready"] == false && Design::read(&text).is_err());
    }
}

#[test]
fn a_mistake_is_reported_in_the_terms_of_the_file_and_the_text_is_kept() {
    for start in ["", "scenario = 'kv'\n"] {
        let good = format!(
            "{start}nodes = 9\n[cache]\nnodes = 3{}",
            draw("client>partition partition>replica")
        );
        for (old, new, wanted) in [
            ("nodes = 3", "nodes = -1", "cache.nodes"),
            ("nodes = 3", "tll = '1s'", "did you mean 'cache.ttl'"),
            ("nodes = 9", "nodes = 99999", "nodes"),
            (
                "[cache]\nnodes = 3",
                "architecture = 'raft'\nstream.invalidate = true",
                "no cache",
            ),
            (
                "kind = 'client'",
                "kind = 'cloud'",
                "expected one of `client`",
            ),
            ("id = 'replica'", "id = 'client'", "Two boxes have the id"),
            ("to = 'partition'", "to = 'nowhere'", "doesn't exist"),
            ("zone = 'zone'", "zone = 'client'", "not a zone"),
            (
                "kind = 'client'",
                "kind = 'client', at = [0, -2147483648]",
                "too far out",
            ),
            ("[board]", "[board]\nversion = 3", "Use the newer Kvorum"),
        ] {
            let text = good.replace(old, new);
            let reply = edit(&text, json!({}));
            assert_eq!((text_of(&reply), &reply["sketch"]), (&*text, &Value::Null));
            let problems = RunnableDesign::parse(&text, Catalog::built_in()).unwrap_err();
            assert!(
                problems[0].starts_with("line ") && problems[0].contains(wanted),
                "{problems:?}"
            );
        }
    }
}

#[test]
fn a_drawn_box_is_judged_unless_it_is_free_form() {
    for (arrows, status) in [
        ("client>partition client>cache", ClaimVerdict::Fails),
        ("client>box box>partition", ClaimVerdict::Unknown),
        (
            "client>balancer balancer>partition client>note",
            ClaimVerdict::Holds,
        ),
    ] {
        let board = draw(&format!("{arrows} partition>replica"));
        let design = Design::read(&format!("{KV}{board}")).unwrap();
        let finding = trial::search_claim(&design, &design.claims[0], &mut |_| {});
        assert_eq!(
            finding.status,
            status,
            "{arrows}: {}",
            finding.explanation()
        );
        assert_eq!(
            finding.explanation().contains("\"Box\""),
            status == ClaimVerdict::Unknown
        );
    }
}
