//! The types that describe a cluster setting: its name, its kind of value and the replication modes that it applies to.

use core::fmt;
use core::time::Duration;

use self::SettingSection::{Leaders, Nodes, Regions, Repair, Requests, Simulation};
use super::settings::ClusterConfig;
use crate::base::mutant::Mutant;
use crate::base::time::{ExactMicros, nanos};
use crate::node::{Hedge, Level, ReplicationMode};
use crate::{Error, Result};

pub(super) const EVERY_MODE: &[ReplicationMode] = &[
    ReplicationMode::Leaderless,
    ReplicationMode::Raft,
    ReplicationMode::Primary,
];
pub(super) const LEADERLESS: &[ReplicationMode] = &[ReplicationMode::Leaderless];
pub(super) const LEADER_BASED: &[ReplicationMode] =
    &[ReplicationMode::Raft, ReplicationMode::Primary];
pub(super) const RAFT: &[ReplicationMode] = &[ReplicationMode::Raft];
pub(super) const PRIMARY: &[ReplicationMode] = &[ReplicationMode::Primary];

/// The description of one cluster setting.
#[derive(Clone, Copy, Debug)]
pub struct Setting {
    /// The setting's name, as written before the `=` in scripts.
    pub name: &'static str,
    /// A short description of the setting, for help text.
    pub about: &'static str,
    /// Returns a mutable reference to this setting's field in a configuration.
    pub value: fn(&mut ClusterConfig) -> SettingValue<'_>,
}

/// A row of [`SETTING_SPECS`](super::SETTING_SPECS): a setting, and what the generated code and documentation need to know about it.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct SettingSpec {
    /// The setting's name, help text and field.
    pub setting: Setting,
    /// The section of the reference page that lists the setting.
    pub section: SettingSection,
    /// A valid value other than the default, in script syntax. The Python and Java tests start a cluster with it.
    pub example: &'static str,
    /// The description on the reference page, in Markdown. It is empty in a browser.
    pub reference: &'static str,
    /// Whether `kvorum serve` accepts the setting.
    pub live: bool,
    /// Whether `kvorum torture` chooses a value for the setting.
    pub tortured: bool,
    /// The spelling in Java method names, if the name has several words.
    pub pascal_case: Option<&'static str>,
    /// The replication modes that the setting applies to.
    pub modes: &'static [ReplicationMode],
}

/// Returns `text`, except in a browser. No page reads the manual's text, and every lesson downloads the WebAssembly module.
pub(super) const fn manual_text(text: &'static str) -> &'static str {
    if cfg!(all(target_family = "wasm", target_os = "unknown")) {
        ""
    } else {
        text
    }
}

impl Setting {
    pub(super) const fn with_documentation(
        self,
        section: SettingSection,
        example: &'static str,
        reference: &'static str,
    ) -> SettingSpec {
        SettingSpec {
            setting: self,
            section,
            example,
            reference: manual_text(reference),
            live: false,
            tortured: true,
            pascal_case: None,
            modes: EVERY_MODE,
        }
    }
}

impl SettingSpec {
    /// Returns whether the setting has any effect in `mode`.
    #[must_use]
    pub fn applies_to(&self, mode: ReplicationMode) -> bool {
        self.modes.contains(&mode)
    }

    /// Rejects the setting if it has no effect in `mode`.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] with the modes that the setting applies to.
    pub fn check_mode(&self, mode: ReplicationMode) -> Result<()> {
        check_mode(&format!("{}=", self.setting.name), self.modes, mode)
    }

    pub(super) const fn only_in_modes(mut self, modes: &'static [ReplicationMode]) -> Self {
        self.modes = modes;
        self
    }

    pub(super) const fn allow_in_serve_command(mut self) -> Self {
        self.live = true;
        self
    }

    pub(super) const fn exclude_from_torture(mut self) -> Self {
        self.tortured = false;
        self
    }

    pub(super) const fn with_pascal_case_name(mut self, name: &'static str) -> Self {
        self.pascal_case = Some(name);
        self
    }
}

/// A group of related settings on the reference page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum SettingSection {
    /// Data placement and requests.
    Requests,
    /// Repair and tombstones.
    Repair,
    /// Failure detection and node limits.
    Nodes,
    /// The simulated network, the seed and injected bugs.
    Simulation,
    /// The replication mode and the settings of the leader-based modes.
    Leaders,
    /// Regions and their failover.
    Regions,
}

impl SettingSection {
    /// Every section, in the order of the reference page.
    pub const ALL: &'static [Self] = &[Requests, Leaders, Regions, Repair, Nodes, Simulation];

    /// Returns the section's heading.
    #[must_use]
    pub fn title(self) -> &'static str {
        match self {
            Requests => "Data placement and requests",
            Repair => "Repair and tombstones",
            Nodes => "Failure detection and node limits",
            Simulation => "Simulation",
            Leaders => "Leader-based replication",
            Regions => "Multiple regions",
        }
    }
}

/// A mutable reference to a setting's value. The variant determines the value's syntax and valid range.
pub enum SettingValue<'a> {
    /// An integer stored as a `u32`.
    Small(&'a mut u32),
    /// An integer stored as a `usize`.
    Count(&'a mut usize),
    /// An integer stored as a `u64`.
    Large(&'a mut u64),
    /// A number of bytes.
    Bytes(&'a mut u64),
    /// A consistency level, given by name or as a number of replicas.
    Level(&'a mut Level),
    /// A duration that can be zero.
    Span(&'a mut Duration),
    /// A duration of at least 1 ms.
    Period(&'a mut Duration),
    /// The interval of a periodic task. Zero disables the task.
    Pause(&'a mut Duration),
    /// A TTL. `None` means that values never expire.
    Lifetime(&'a mut Option<Duration>),
    /// The minimum and maximum network delay.
    Delay(&'a mut Duration, &'a mut Duration),
    /// A fraction from 0.0 to 1.0.
    Share(&'a mut f64),
    /// A switch that is either `on` or `off`.
    Switch(Box<dyn SettingChoice + 'a>),
    /// One keyword from a fixed list.
    Word(Box<dyn SettingChoice + 'a>),
    /// When a read sends a hedged request to an extra replica, given as a keyword or a delay.
    Hedge(&'a mut Hedge),
    /// An injected bug, or `None` for no bug.
    Mutant(&'a mut Option<Mutant>),
}

/// A setting whose possible values are named by keywords.
pub trait SettingChoice {
    /// Returns all accepted keywords. If several name the same value, the canonical one comes first.
    fn words(&self) -> Vec<&'static str>;
    /// Returns the keyword for the current value.
    fn word(&self) -> &'static str;
    /// Sets the value that `word` names. Returns `false` if the keyword is unknown.
    fn choose(&mut self, word: &str) -> bool;
}

struct NamedEnumValue<'a, T: 'static> {
    value: &'a mut T,
    words: &'static [(&'static str, T)],
}

impl<T: Copy + PartialEq> SettingChoice for NamedEnumValue<'_, T> {
    fn words(&self) -> Vec<&'static str> {
        self.words.iter().map(|(word, _)| *word).collect()
    }

    fn word(&self) -> &'static str {
        let named = self.words.iter().find(|(_, state)| state == self.value);
        named.map_or("", |(word, _)| word)
    }

    fn choose(&mut self, word: &str) -> bool {
        let named = self.words.iter().find(|(known, _)| *known == word);
        named.inspect(|(_, state)| *self.value = *state).is_some()
    }
}

pub(super) fn enum_value<'a, T: Copy + PartialEq>(
    value: &'a mut T,
    words: &'static [(&'static str, T)],
) -> SettingValue<'a> {
    SettingValue::Word(Box::new(NamedEnumValue { value, words }))
}

pub(super) fn switch_value<'a, T: Copy + PartialEq>(
    value: &'a mut T,
    words: &'static [(&'static str, T); 2],
) -> SettingValue<'a> {
    SettingValue::Switch(Box::new(NamedEnumValue { value, words }))
}

pub(super) const fn define_setting(
    name: &'static str,
    about: &'static str,
    value: fn(&mut ClusterConfig) -> SettingValue<'_>,
) -> Setting {
    Setting { name, about, value }
}

/// Returns the replication modes in which an injected bug has an effect.
#[must_use]
pub fn mutant_modes(mutant: Mutant) -> &'static [ReplicationMode] {
    match mutant {
        Mutant::SkipFsync | Mutant::DeafToDead | Mutant::ApplyTwice | Mutant::IgnoreToken => {
            EVERY_MODE
        }
        Mutant::ExpireEarly | Mutant::ExpireLate => EVERY_MODE,
        Mutant::CommitOldTerm
        | Mutant::ForgetVote
        | Mutant::DeposedRead
        | Mutant::LeaseDrift
        | Mutant::UnsafeMembership
        | Mutant::VoteForStaleLog
        | Mutant::EarlyAppendAck
        | Mutant::SkipLogCheck
        | Mutant::ReadBeforeCommit => RAFT,
        _ if mutant.is_in_services() => RAFT,
        _ => LEADERLESS,
    }
}

/// Rejects `what` unless `mode` is one of `modes`.
pub(super) fn check_mode(
    what: &str,
    modes: &[ReplicationMode],
    mode: ReplicationMode,
) -> Result<()> {
    if modes.contains(&mode) {
        return Ok(());
    }
    let modes: Vec<String> = modes.iter().map(|mode| format!("mode={mode}")).collect();
    Err(Error::invalid(format!(
        "{what} applies only to {}, and this cluster has mode={mode}; remove it or change the mode",
        modes.join(" and ")
    )))
}

/// Formats the value as it appears after the `=` in a script.
impl fmt::Display for SettingValue<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Small(number) => write!(f, "{number}"),
            Self::Count(number) => write!(f, "{number}"),
            Self::Large(number) => write!(f, "{number}"),
            Self::Bytes(bytes) if **bytes > 0 && bytes.is_multiple_of(1 << 20) => {
                write!(f, "{}MiB", **bytes >> 20)
            }
            Self::Bytes(bytes) if **bytes > 0 && bytes.is_multiple_of(1 << 10) => {
                write!(f, "{}KiB", **bytes >> 10)
            }
            Self::Bytes(bytes) => write!(f, "{bytes}"),
            Self::Level(Level::Count(number)) => write!(f, "{number}"),
            Self::Level(level) => {
                let named = Level::NAMED.iter().find(|(_, known)| *known == **level);
                f.write_str(named.map_or("", |(name, _)| name))
            }
            Self::Pause(pause) if pause.is_zero() => f.write_str("off"),
            Self::Span(span) | Self::Period(span) | Self::Pause(span) => format_duration(**span, f),
            Self::Lifetime(None) | Self::Mutant(None) => f.write_str("none"),
            Self::Lifetime(Some(span)) => format_duration(*span, f),
            Self::Delay(shortest, longest) => {
                format_duration(**shortest, f)?;
                f.write_str("..")?;
                format_duration(**longest, f)
            }
            Self::Share(share) => write!(f, "{}%", **share * 100.0),
            Self::Switch(choice) | Self::Word(choice) => f.write_str(choice.word()),
            Self::Hedge(Hedge::Off) => f.write_str("off"),
            Self::Hedge(Hedge::Percentile99) => f.write_str("p99"),
            Self::Hedge(Hedge::After(span)) => format_duration(*span, f),
            Self::Mutant(Some(mutant)) => f.write_str(mutant.name()),
        }
    }
}

/// Formats a duration in the largest unit that divides it evenly.
fn format_duration(span: Duration, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    const UNITS: [(u64, &str); 6] = [
        (86_400_000_000_000, "d"),
        (3_600_000_000_000, "h"),
        (60_000_000_000, "m"),
        (1_000_000_000, "s"),
        (1_000_000, "ms"),
        (1_000, "us"),
    ];
    let ns = nanos(span);
    match UNITS.iter().find(|(unit, _)| ns.is_multiple_of(*unit)) {
        _ if ns == 0 => f.write_str("0"),
        Some((unit, name)) => write!(f, "{}{name}", ns / unit),
        None => write!(f, "{}", ExactMicros(span)),
    }
}
