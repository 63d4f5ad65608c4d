//! Generates the page's forms from the tables of options, and lists the kinds of box.

use std::collections::BTreeMap;

use kvorum_design::StoreArchitecture::{self, Leaderless, Primary, Raft};
use kvorum_design::{
    ArrowOptions, AttributeOptions, BehaviorKind, BoxPreset, CallOptions, DesignDrawing,
    OperationOptions, OptionRange, OptionSpec, PatternOptions, RegionOptions, SettingsByName,
    TableOptions, WorkloadOptions, WrittenSettings, capitalize, find_preset, part_table, presets,
};
use kvorum_estimator::Catalog;
use serde::Serialize;

use crate::design::data_services::DECIDING_SETTINGS;

/// The settings that each form shows first, in this order. The others are folded away.
const MAIN_SETTINGS: [(&str, &[&str]); 10] = [
    ("client", &["retries"]),
    ("balancer", &["healthcheck", "sticky"]),
    ("service", &["nodes", "timeout", "retries"]),
    ("limiter", &["limit", "counters", "failure"]),
    ("cache", &["nodes", "policy", "ttl", "leases"]),
    ("queue", &["nodes", "ordering", "durability"]),
    ("worker", &["nodes", "batch", "ack", "idempotent"]),
    (
        "store",
        &["architecture", "nodes", "replication", "read", "write"],
    ),
    ("arrow", &["operations", "async", "timeout", "retries"]),
    ("workload", &["rate", "reads"]),
];

/// The store's settings that only some architectures have, with any values to suggest.
const BY_ARCHITECTURE: [(&str, &[StoreArchitecture], &[&str]); 24] = [
    (
        "read",
        &[Leaderless],
        &["default", "1", "2", "quorum", "all"],
    ),
    ("read", &[Raft], &["default", "leader", "lease", "replica"]),
    ("read", &[Primary], &["default", "leader", "replica"]),
    (
        "write",
        &[Leaderless, Primary],
        &["default", "1", "2", "quorum", "all"],
    ),
    ("partitions", &[Raft, Primary], &[]),
    ("election", &[Raft, Primary], &[]),
    ("leasereads", &[Raft], &[]),
    ("minreplicas", &[Primary], &[]),
    ("sloppy", &[Leaderless], &[]),
    ("conflict", &[Leaderless], &[]),
    ("vnodes", &[Leaderless], &[]),
    ("placement", &[Leaderless], &[]),
    ("writers", &[Leaderless], &[]),
    ("purge", &[Leaderless], &[]),
    ("grace", &[Leaderless], &[]),
    ("tombstones", &[Leaderless], &[]),
    ("gossip", &[Leaderless], &[]),
    ("hints", &[Leaderless], &[]),
    ("readrepair", &[Leaderless], &[]),
    ("antientropy", &[Leaderless], &[]),
    ("fsync", &[Leaderless], &[]),
    ("evenzones", &[Leaderless], &[]),
    ("failfast", &[Leaderless], &[]),
    ("splitting", &[Raft], &[]),
];

/// One control of a form.
#[derive(Clone, Debug, Serialize)]
pub(super) struct FormField {
    name: String,
    label: String,
    about: String,
    default: String,
    /// Empty if the value is typed.
    choices: Vec<String>,
    is_main: bool,
    /// Whether an open store shows this setting with one of its parts, or lets its list of parts decide it.
    belongs_to_part: bool,
    /// The architectures of the stores that have this control. Empty means all.
    architectures: Vec<&'static str>,
}

fn to_strings(words: &[&str]) -> Vec<String> {
    words.iter().map(|&it| it.to_owned()).collect()
}

fn field_label(form: &str, name: &str) -> String {
    match (form, name) {
        ("workload" | "operation", "rate") => "Requests per second".to_owned(),
        ("workload" | "operation", "size") => "Item size".to_owned(),
        ("operation", "by") => "Known attributes".to_owned(),
        ("operation", "order") => "Ordered by".to_owned(),
        ("operation", "items") => "Items per request".to_owned(),
        ("attribute", "values") => "Distinct values".to_owned(),
        ("attribute", "grows") => "Grows, like a timestamp".to_owned(),
        ("table", "partition") => "Partition key".to_owned(),
        ("table", "sort") => "Sort key".to_owned(),
        ("table", "bucket") => "Time bucket".to_owned(),
        ("table", "shards") => "Shard suffixes".to_owned(),
        (_, "replication") => "Replication factor".to_owned(),
        (_, "retries") => "Retries".to_owned(),
        (_, "batch") => "Batch size".to_owned(),
        (_, "sticky") => "Sticky sessions".to_owned(),
        (_, "failure") => "On failure".to_owned(),
        (_, "conflict") => "Conflict resolution".to_owned(),
        (_, "wal") => "Write-ahead log".to_owned(),
        (_, "sstables") => "SSTables".to_owned(),
        (_, "bloom") => "Bloom filters".to_owned(),
        (_, "partitionmap") => "Partition map".to_owned(),
        (_, "zoneaware") => "Zone-aware placement".to_owned(),
        (_, "fsync") => "Interval between fsyncs".to_owned(),
        (_, "evenzones") => "Even spread over zones".to_owned(),
        (_, "failfast") => "Fail fast".to_owned(),
        (_, "hints") => "Hinted handoff".to_owned(),
        (_, "readrepair") => "Read repair".to_owned(),
        (_, "antientropy") => "Anti-entropy".to_owned(),
        _ => setting_label(&name.replace('.', " ")),
    }
}

fn to_fields(form: &str, spec: &OptionSpec) -> Vec<FormField> {
    let profiles = Catalog::built_in().hardware.iter();
    let mut choices = match spec.range {
        OptionRange::Choice(words) => to_strings(words),
        _ if spec.name == "hardware" => profiles.map(|it| it.name.clone()).collect(),
        _ => Vec::new(),
    };
    if !choices.is_empty() && choices.iter().all(|it| it != spec.default) {
        choices.insert(0, spec.default.to_owned());
    }
    let field = FormField {
        name: spec.name.to_owned(),
        label: field_label(form, spec.name),
        about: spec.help.to_owned(),
        default: spec.default.to_owned(),
        choices,
        is_main: false,
        belongs_to_part: form == "store" && part_table().has_setting(spec.name),
        architectures: Vec::new(),
    };
    let variants = BY_ARCHITECTURE
        .iter()
        .filter(|it| form == "store" && it.0 == spec.name)
        .map(|(_, architectures, values)| FormField {
            architectures: architectures.iter().map(|it| it.word()).collect(),
            choices: [field.choices.clone(), to_strings(values)].concat(),
            ..field.clone()
        });
    let variants = Vec::from_iter(variants);
    if variants.is_empty() {
        vec![field]
    } else {
        variants
    }
}

fn form_fields(form: &str, tables: &[&[OptionSpec]], defaults: &WrittenSettings) -> Vec<FormField> {
    let main = MAIN_SETTINGS.iter().find(|it| it.0 == form);
    let rank = |field: &FormField| main?.1.iter().position(|it| *it == field.name);
    let specs = tables.iter().copied().flatten();
    let named = specs.filter(|it| it.name != "label");
    let mut fields = Vec::from_iter(named.flat_map(|it| to_fields(form, it)));
    for field in &mut fields {
        field.is_main = rank(field).is_some();
        if let Some(value) = defaults.get(&field.name) {
            field.default.clone_from(value);
        }
    }
    fields.sort_by_key(|it| rank(it).unwrap_or(usize::MAX));
    fields
}

/// Returns a form for each behavior, for arrows, tables, attributes and operations, and for the workload and the regions.
/// `effective` is the drawing with any workload that its scenario supplies.
pub(super) fn describe_forms(
    effective: &DesignDrawing,
    has_scenario: bool,
) -> BTreeMap<String, Vec<FormField>> {
    let (mut forms, none) = (BTreeMap::new(), &WrittenSettings::new());
    for behavior in BehaviorKind::ALL {
        let fields = form_fields(behavior.word(), &behavior.tables(), none);
        forms.insert(behavior.word().to_owned(), fields);
    }
    let workload = if has_scenario {
        &effective.workload
    } else {
        none
    };
    for (form, tables, defaults) in [
        (
            "arrow",
            &[ArrowOptions::SPECS, CallOptions::SPECS][..],
            none,
        ),
        ("workload", &[WorkloadOptions::SPECS][..], workload),
        ("table", &[TableOptions::SPECS][..], none),
        ("attribute", &[AttributeOptions::SPECS][..], none),
        (
            "operation",
            &[OperationOptions::SPECS, PatternOptions::SPECS][..],
            none,
        ),
        ("regions", &[RegionOptions::SPECS][..], none),
    ] {
        forms.insert(form.to_owned(), form_fields(form, tables, defaults));
    }
    forms
}

/// Makes each service's deciding setting start without a value, because an interview's twist needs the candidate's choice.
pub(super) fn leave_services_undecided(forms: &mut BTreeMap<String, Vec<FormField>>) {
    const UNDECIDED: &str = "undecided";
    for field in forms.get_mut("store").into_iter().flatten() {
        if DECIDING_SETTINGS.contains(&field.name.as_str()) {
            field.choices.sort();
            field.choices.insert(0, UNDECIDED.to_owned());
            UNDECIDED.clone_into(&mut field.default);
        }
    }
}

/// The word for a `BehaviorKind`.
type BehaviorWord = &'static str;

/// A kind of box.
#[derive(Serialize)]
pub(super) struct BoardKind {
    preset: String,
    names: Vec<String>,
    behavior: BehaviorWord,
    about: String,
    settings: WrittenSettings,
    is_opaque: bool,
    /// Whether the box is a node, a replica or another piece of a store.
    is_part: bool,
}

/// Describes each preset by its name, and by any other name that a box of the drawing uses.
pub(super) fn describe_kinds(drawing: &DesignDrawing) -> BTreeMap<String, BoardKind> {
    let describe = |preset: &BoxPreset| {
        let mut settings = preset.settings.clone();
        settings.set_default("nodes", preset.default_nodes().to_string());
        BoardKind {
            preset: preset.name.clone(),
            names: preset.other_names.clone(),
            behavior: preset.behavior.word(),
            about: preset.models.clone(),
            settings,
            is_opaque: preset.is_opaque,
            is_part: preset.part.is_some(),
        }
    };
    let mut settled = drawing.clone();
    settled.settle_zookeepers();
    let drawn = drawing.boxes.iter().zip(&settled.boxes);
    let names = presets().iter().map(|it| (&it.name, &it.name));
    let kinds = names
        .chain(drawn.map(|(written, meant)| (&written.kind, &meant.kind)))
        .filter_map(|(name, kind)| Some((name.clone(), describe(find_preset(kind)?))));
    kinds.collect()
}

pub(super) fn setting_label(name: &str) -> String {
    capitalize(match name.rsplit('.').next().unwrap_or(name) {
        "election" => "election timeout",
        "leasereads" => "lease reads",
        "sloppy" => "sloppy quorum",
        "get" => "read level",
        "put" => "write level",
        "hotkey" => "hot key",
        "fanout" => "fan-out",
        "retries" => "retry limit",
        "budget" => "retry budget",
        "healthcheck" => "health check",
        "queue" => "queue limit",
        "ttl" => "TTL",
        "coalesce" => "request coalescing",
        "hotcopies" => "copies of the hot key",
        "hotsplit" => "parts of the hot key",
        "minreplicas" => "minimum replicas",
        "disk" => "disk size",
        "diskrate" => "disk throughput",
        "iops" => "disk IOPS",
        "zonereads" => "zone-aware reads",
        "vnodes" => "virtual nodes",
        "managed" => "managed service",
        "read" => "read level",
        "write" => "write level",
        "ack" => "acknowledge",
        "async" => "asynchronous",
        "count" if !name.contains('.') => "regions",
        key => key,
    })
}
