//! Runs a script in a different replication mode than the one that its `cluster` lines choose.

use crate::base::internal::units::is_choice;
use crate::base::text::normalize_text;
use crate::blocking::internal::all_setting_specs;
use crate::blocking::{ClusterConfig, Conflict, RealStore, check_write_level_for_mode};
use crate::node::ReplicationMode;
use crate::script::{Report, RunOptions, ScriptError, run, set_cluster};
use crate::syntax::{ScriptLine, SourceLocation, parse_line};

/// A script whose `cluster` lines were rewritten by [`override_mode`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ModeOverride {
    text: String,
    ignored: Vec<String>,
    /// Whether a `cluster` line was added before the first line, because the script didn't start with one.
    has_added_line: bool,
}

/// Rewrites a script so that all its clusters use `mode`. Settings that apply only to other modes are removed from the
/// `cluster` and `table` lines. So are the write levels that the mode can't honor, and `expect raft-safe` outside Raft.
/// Invalid lines are left alone, so running the script reports them as usual.
///
/// ```
/// use kvorum::node::ReplicationMode;
/// use kvorum::script::{RunOptions, override_mode};
///
/// let script = override_mode("cluster nodes=3 sloppy=on\nput cart milk -> ok", ReplicationMode::Raft);
/// assert_eq!(script.ignored(), ["sloppy=on"]);
/// assert!(script.run("demo.kv", &RunOptions::default())?.passed());
/// # Ok::<(), kvorum::script::ScriptError>(())
/// ```
#[must_use]
pub fn override_mode(text: &str, mode: ReplicationMode) -> ModeOverride {
    let (mut lines, mut ignored) = (Vec::new(), Vec::new());
    let mut starts_with_cluster = None;
    let mut config = ClusterConfig::default();
    for text in normalize_text(text).lines() {
        let text = &strip_unsupported_write_levels(text, mode, &mut config, &mut ignored);
        let parsed = parse_line(SourceLocation { file: "", line: 0 }, text)
            .ok()
            .flatten();
        let Some(parsed) = parsed else {
            lines.push(text.to_owned());
            continue;
        };
        starts_with_cluster.get_or_insert(parsed.verb.bytes == b"cluster");
        lines.push(match parsed.verb.bytes.as_slice() {
            b"cluster" => rewrite_cluster_line(text, &parsed, mode, &mut ignored),
            b"table" if mode.has_leaders() => strip_conflict_policy(text, &parsed, &mut ignored),
            b"expect"
                if mode != ReplicationMode::Raft
                    && parsed.source.split_whitespace().eq(["expect", "raft-safe"]) =>
            {
                record_ignored_setting("raft-safe".to_owned(), &mut ignored);
                format!("# {text}")
            }
            _ => text.to_owned(),
        });
    }
    let has_added_line = starts_with_cluster == Some(false);
    if has_added_line {
        lines.insert(0, format!("cluster mode={mode}"));
    }
    ModeOverride {
        text: lines.join("\n"),
        ignored,
        has_added_line,
    }
}

/// Returns a line without the write levels that `mode` rejects. `config` follows the script's current cluster.
fn strip_unsupported_write_levels(
    text: &str,
    mode: ReplicationMode,
    config: &mut ClusterConfig,
    ignored: &mut Vec<String>,
) -> String {
    let Ok(Some(parsed)) = parse_line(SourceLocation { file: "", line: 0 }, text) else {
        return text.to_owned();
    };
    let is_cluster = parsed.verb.bytes == b"cluster";
    if is_cluster {
        *config = ClusterConfig::default();
        let (store, others): (Vec<_>, Vec<_>) =
            parsed.settings.iter().partition(|it| it.name == "like");
        for setting in store.into_iter().chain(others) {
            if set_cluster(config, &setting.name, &setting.value.text()).is_err() {
                return text.to_owned();
            }
        }
    }
    let mut chars: Vec<char> = text.chars().collect();
    for setting in parsed.settings.iter().rev() {
        let (name, value) = (setting.name.as_str(), setting.value.text());
        let mut given = ClusterConfig::default();
        if setting.value.quoted
            || name != "write"
            || set_cluster(&mut given, name, &value).is_err()
            || check_write_level_for_mode(given.write, mode, config.zones > 1).is_ok()
        {
            continue;
        }
        let span = setting.column - 1..setting.value.column - 1 + value.len();
        chars.drain(span);
        record_ignored_setting(format!("{name}={value}"), ignored);
    }
    String::from_iter(chars)
}

/// Returns a `cluster` line with `mode` as its last setting, and adds the settings that it removed to `ignored`.
fn rewrite_cluster_line(
    text: &str,
    parsed: &ScriptLine,
    mode: ReplicationMode,
    ignored: &mut Vec<String>,
) -> String {
    // A line with positional arguments is invalid in every mode.
    if !parsed.arguments.is_empty() {
        return text.to_owned();
    }
    let chars: Vec<char> = text.chars().collect();
    let between = |from: usize, to: usize| String::from_iter(&chars[from - 1..to - 1]);
    let starts = parsed.settings.iter().map(|setting| setting.column);
    let starts: Vec<usize> = starts.chain([parsed.end]).collect();
    let mut words = vec![between(1, starts[0]).trim_end().to_owned()];
    for (setting, span) in parsed.settings.iter().zip(starts.windows(2)) {
        let written = between(span[0], span[1]).trim_end().to_owned();
        let mut specs = all_setting_specs();
        match specs.find(|spec| spec.setting.name == setting.name) {
            _ if setting.name == "mode" => {}
            _ if setting.name == "like" && is_store_of_other_mode(&setting.value.text(), mode) => {
                record_ignored_setting(written, ignored);
            }
            Some(spec) if !spec.applies_to(mode) => record_ignored_setting(written, ignored),
            _ => words.push(written),
        }
    }
    let tail = between(parsed.end, chars.len() + 1);
    format!("{} mode={mode}{tail}", words.join(" "))
}

fn is_store_of_other_mode(name: &str, mode: ReplicationMode) -> bool {
    let mut stores = RealStore::ALL.into_iter();
    stores.any(|store| is_choice(name, store.name()) && store.mode() != mode)
}

/// Returns a `table` line without its conflict policy, which a leader makes unnecessary.
fn strip_conflict_policy(text: &str, parsed: &ScriptLine, ignored: &mut Vec<String>) -> String {
    let mut chars: Vec<char> = text.chars().collect();
    let settings = parsed.settings.iter().rev();
    for setting in settings.filter(|setting| setting.name == "conflict") {
        let policy = setting.value.text();
        if Conflict::NAMED
            .iter()
            .any(|(name, _)| is_choice(&policy, name))
            && !setting.value.quoted
        {
            chars.drain(setting.column - 1..setting.value.column - 1 + policy.len());
            record_ignored_setting(format!("conflict={policy}"), ignored);
        }
    }
    String::from_iter(chars)
}

fn record_ignored_setting(setting: String, ignored: &mut Vec<String>) {
    if !ignored.contains(&setting) {
        ignored.push(setting);
    }
}

impl ModeOverride {
    /// Returns the rewritten script.
    #[must_use]
    pub fn text(&self) -> &str {
        &self.text
    }

    /// Returns the settings that were removed because they don't apply to the mode, as they were written.
    #[must_use]
    pub fn ignored(&self) -> &[String] {
        &self.ignored
    }

    /// Runs the rewritten script. The steps and errors have the line numbers of the original script.
    ///
    /// # Errors
    /// Same as [`run`].
    pub fn run(&self, file: &str, options: &RunOptions) -> Result<Report, ScriptError> {
        let added = usize::from(self.has_added_line);
        let mut report = run(file, &self.text, options).map_err(|error| ScriptError {
            line: (error.line - added).max(1),
            ..error
        })?;
        report.steps.drain(..added);
        for step in &mut report.steps {
            step.line -= added;
        }
        Ok(report)
    }
}
