//! Converts a cluster's journal into a script. Running the script sends the same requests to a new cluster with the
//! same settings, which reproduces the run.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;

use crate::base::time::ExactMicros;
use crate::blocking::internal::all_setting_specs;
use crate::blocking::{
    ClusterConfig, Context, Journal, JournalEntry, PutOptions, RealStore, Ticket,
};
use crate::crdt::Change;
use crate::node::{Condition, Edit, Level, RequestKind};
use crate::syntax::format_script_word;

/// Returns a script that replays every command that a cluster with `config` received since it started to [keep a
/// journal](crate::blocking::Cluster::keep_journal).
#[must_use]
pub fn replay(config: &ClusterConfig, journal: &Journal) -> String {
    let entries = journal.entries();
    let mut lines = vec![format_cluster_line(config)];
    if journal.has_parts() {
        let words = "# This run used custom components. A script cannot include them, so the replay may differ.";
        lines.push(words.to_owned());
    }
    let mut names = ReplayNames::from_entries(entries);
    names.reads_default_to_serial = !config.leaders.mode.has_leaders();
    for (place, entry) in entries.iter().enumerate() {
        match entry {
            JournalEntry::Line(line) => lines.push(line.clone()),
            JournalEntry::Reshaped(ticket, line) => {
                names.started.insert(*ticket);
                lines.push(format!("start {}: {line}", ticket.name()));
            }
            JournalEntry::Ran(span) => lines.push(format!("run {}", ExactMicros(*span))),
            JournalEntry::Told(ticket, context) => {
                let waits = names.started.contains(ticket);
                if waits {
                    lines.push(format!("wait {}", ticket.name()));
                }
                names.bind_context(*ticket, context);
            }
            JournalEntry::Asked(ticket, key, kind, options) => {
                let mut asked = names.format_request(*ticket, key, kind, options);
                if journal.is_cached_read(*ticket) {
                    asked.push_str(" cached=yes");
                }
                // Most requests are awaited immediately, so they don't need a `start` name.
                let at_once = matches!(entries.get(place + 1), Some(JournalEntry::Told(next, _)) if next == ticket);
                lines.push(
                    match at_once || matches!(&**kind, RequestKind::Scan { .. }) {
                        true => asked,
                        false => {
                            names.started.insert(*ticket);
                            format!("start {}: {asked}", ticket.name())
                        }
                    },
                );
            }
        }
    }
    if journal.missed() > 0 {
        lines.push(format!(
            "# {} more commands were not recorded, because the journal was full",
            journal.missed()
        ));
    }
    lines.push(String::new());
    lines.join("\n")
}

/// Returns the `cluster` line for `config`, with the node count, the seed and every non-default setting.
fn format_cluster_line(config: &ClusterConfig) -> String {
    let (mut config, mut usual) = (config.clone(), config.defaults());
    // A real store's sizes follow its number of nodes, so they can differ from its defaults without being written.
    let always: &[&str] = match config.like {
        Some(RealStore::Etcd) => &["like", "nodes", "seed", "replication"],
        Some(RealStore::Redis) => &["like", "nodes", "seed", "partitions"],
        Some(RealStore::DynamoDb) => &["like", "nodes", "seed", "zones"],
        Some(_) => &["like", "nodes", "seed"],
        None => &["nodes", "seed"],
    };
    let mut line = "cluster".to_owned();
    let mode = config.leaders.mode;
    for spec in all_setting_specs().filter(|spec| spec.applies_to(mode)) {
        let setting = spec.setting;
        let (value, usual) = (
            (setting.value)(&mut config).to_string(),
            (setting.value)(&mut usual).to_string(),
        );
        if value != usual || always.contains(&setting.name) {
            line.push_str(&format!(" {}={value}", setting.name));
        }
    }
    line
}

/// The names that a replay script assigns to requests and causal contexts.
struct ReplayNames {
    /// The requests that were sent with `start`, and so need a later `wait`.
    started: BTreeSet<Ticket>,
    /// The causal contexts that later requests pass in.
    wanted: BTreeSet<Bytes>,
    /// The requests that returned one of the `wanted` contexts, and so must bind it to a variable.
    binds: BTreeMap<Ticket, Bytes>,
    known: BTreeMap<Bytes, String>,
    /// Whether `read=serial` can be left out. A leader-based cluster may default to eventually consistent reads.
    reads_default_to_serial: bool,
}

impl ReplayNames {
    fn from_entries(entries: &[JournalEntry]) -> Self {
        let wanted = entries.iter().filter_map(|entry| match entry {
            JournalEntry::Asked(_, _, _, options) => {
                options.context.as_ref().map(|it| it.0.clone())
            }
            _ => None,
        });
        let wanted: BTreeSet<_> = wanted.filter(|context| !context.is_empty()).collect();
        let binds = entries.iter().filter_map(|entry| match entry {
            JournalEntry::Told(ticket, context) if wanted.contains(&context.0) => {
                Some((*ticket, context.0.clone()))
            }
            _ => None,
        });
        Self {
            started: BTreeSet::new(),
            binds: binds.collect(),
            wanted,
            known: BTreeMap::new(),
            reads_default_to_serial: true,
        }
    }

    fn bind_context(&mut self, ticket: Ticket, context: &Context) {
        if self.wanted.contains(&context.0) {
            self.known
                .insert(context.0.clone(), format!("${}", ticket.name()));
        }
    }

    fn format_request(
        &self,
        ticket: Ticket,
        start: &[u8],
        kind: &RequestKind,
        options: &PutOptions,
    ) -> String {
        let key = format_script_word(start);
        let mut line = match kind {
            RequestKind::Get => format!("get {key}"),
            RequestKind::Put { value, .. } => format!("put {key} {}", format_script_word(value)),
            RequestKind::Delete { .. } => format!("delete {key}"),
            RequestKind::Update(change) => format_update(&key, change),
            RequestKind::Remove { part, .. } => format_update(&key, part),
            RequestKind::Scan { to, limit } => {
                let to = to.as_ref().map_or(&[][..], |to| &to[1..]);
                // A dot in the first key could be mistaken for the range's separator.
                let range = match start.contains(&b'.') {
                    true => format!("{} from={key}", format_script_word(&[b"..", to].concat())),
                    false => format_script_word(&[start, b"..", to].concat()),
                };
                format!("scan {range} limit={limit} pages=1")
            }
            RequestKind::Cas { conditions, edit } => {
                let edit = match edit {
                    Edit::Put(value) => format!("put {key} {}", format_script_word(value)),
                    Edit::Delete => format!("delete {key}"),
                    Edit::Add(by) => format!("incr {key} {by}"),
                };
                format!("{edit} if={}", format_conditions(conditions))
            }
            RequestKind::Reshape(_) => String::new(),
        };
        let level = match kind {
            RequestKind::Get | RequestKind::Scan { .. } => "read",
            _ => "write",
        };
        self.append_options(&mut line, level, options);
        if self.binds.contains_key(&ticket) {
            line.push_str(&format!(" as ${}", ticket.name()));
        }
        line
    }

    fn append_options(&self, line: &mut String, level: &str, options: &PutOptions) {
        let mut add = |name: &str, value: String| line.push_str(&format!(" {name}={value}"));
        let is_implied = level == "write" || self.reads_default_to_serial;
        if let Some(asked) = options
            .write
            .filter(|asked| *asked != Level::Serial || !is_implied)
        {
            add(level, format_level(asked));
        }
        if let Some(replicas) = options.wait {
            add("wait", replicas.to_string());
        }
        let context = options
            .context
            .as_ref()
            .filter(|context| !context.0.is_empty());
        if let Some(name) = context.and_then(|context| self.known.get(&context.0)) {
            add("context", name.clone());
        }
        for (name, span) in [("timeout", options.timeout), ("ttl", options.ttl)] {
            if let Some(span) = span {
                add(name, ExactMicros(span).to_string());
            }
        }
        for (name, text) in [("table", &options.table), ("session", &options.session)] {
            if let Some(text) = text {
                add(name, format_script_word(text.as_bytes()));
            }
        }
        if let Some(token) = options.token {
            add("token", token.to_string());
        }
        if !options.to.is_empty() {
            let nodes: Vec<String> = options.to.iter().map(ToString::to_string).collect();
            add("to", nodes.join(","));
        }
        if options.client > 0 {
            add("client", options.client.to_string());
        }
        if let Some(via) = options.via {
            line.push_str(&format!(" via {via}"));
        }
    }
}

fn format_level(level: Level) -> String {
    match level {
        Level::Count(count) => count.to_string(),
        level => {
            let named = Level::NAMED.iter().find(|(_, known)| *known == level);
            named.map_or("", |(name, _)| name).to_owned()
        }
    }
}

fn format_update(key: &str, change: &Change) -> String {
    match change {
        Change::Add(by) => format!("incr {key} {by}"),
        Change::Insert(element) => format!("add {key} {}", format_script_word(element)),
        Change::Remove(element) => format!("remove {key} {}", format_script_word(element)),
        Change::Set { field, value } => {
            format!(
                "set {key} {}",
                format_script_word(&[field, &b":"[..], value].concat())
            )
        }
        Change::Unset { field } => format!("unset {key} {}", format_script_word(field)),
        Change::Assign(value) => format!("set {key} {}", format_script_word(value)),
    }
}

fn format_conditions(conditions: &[Condition]) -> String {
    let mut texts: Vec<Vec<u8>> = Vec::new();
    // A `value:` condition may contain commas, so it must come last.
    let (values, others): (Vec<_>, Vec<_>) = conditions
        .iter()
        .partition(|condition| matches!(condition, Condition::Value(_)));
    for condition in others.into_iter().chain(values) {
        texts.push(match condition {
            Condition::Absent => b"absent".to_vec(),
            Condition::Exists => b"exists".to_vec(),
            Condition::Version(version) => format!("version:{version}").into_bytes(),
            Condition::Value(value) => [b"value:", &value[..]].concat(),
        });
    }
    match texts.is_empty() {
        true => "any".to_owned(),
        false => format_script_word(&texts.join(&b',')),
    }
}
