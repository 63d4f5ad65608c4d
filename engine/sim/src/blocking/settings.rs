//! The single table of cluster settings. The scenario language, its help and completion, Python's `Cluster(...)` and
//! the validation of [`ClusterConfig`] are all driven by this table.

use core::fmt;
use core::time::Duration;

use super::config::{ClusterConfig, PlacementKind};
use super::policy::Conflict;
use crate::base::limits::{
    MEMTABLE_BYTES_MAX, MEMTABLE_BYTES_MIN, NODES_MAX, RUN_SECONDS_MAX, TTL_MS_MAX,
};
use crate::base::mutant::Mutant;
use crate::base::time::{ExactMicros, nanos};
use crate::membership::Health;
use crate::node::{Hedge, Hints, Level, Purge, Quorum, ReadRepair, Reads};
use crate::sim::DetectorKind;
use crate::{Error, Result};

/// The minimum value of a duration setting that must be nonzero.
const SPAN_MIN: Duration = Duration::from_millis(1);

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

struct Named<'a, T: 'static> {
    value: &'a mut T,
    words: &'static [(&'static str, T)],
}

impl<T: Copy + PartialEq> SettingChoice for Named<'_, T> {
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

fn word<'a, T: Copy + PartialEq>(
    value: &'a mut T,
    words: &'static [(&'static str, T)],
) -> SettingValue<'a> {
    SettingValue::Word(Box::new(Named { value, words }))
}

fn switch<'a, T: Copy + PartialEq>(
    value: &'a mut T,
    words: &'static [(&'static str, T); 2],
) -> SettingValue<'a> {
    SettingValue::Switch(Box::new(Named { value, words }))
}

const fn setting(
    name: &'static str,
    about: &'static str,
    value: fn(&mut ClusterConfig) -> SettingValue<'_>,
) -> Setting {
    Setting { name, about, value }
}

/// Every cluster setting, in the order that the manual lists them. For rate limits, 0 means no limit.
#[rustfmt::skip]
pub const SETTINGS: &[Setting] = &[
    setting("nodes", "number of nodes, named n1 to nN", |c| SettingValue::Small(&mut c.nodes)),
    setting("zones", "number of zones; nodes are assigned round-robin", |c| SettingValue::Small(&mut c.zones)),
    setting("tokens", "virtual nodes (tokens) per node on the ring", |c| SettingValue::Small(&mut c.tokens)),
    setting("replication", "N: the replication factor", |c| SettingValue::Count(&mut c.replication)),
    setting("read", "R: replicas that must answer a read, or a consistency level", |c| SettingValue::Level(&mut c.read)),
    setting("write", "W: replicas that must acknowledge a write, or a consistency level", |c| SettingValue::Level(&mut c.write)),
    setting("conflict", "how concurrent writes are resolved", |c| word(&mut c.conflict, Conflict::NAMED)),
    setting("ttl", "default time to live (TTL) of a value", |c| SettingValue::Lifetime(&mut c.ttl)),
    setting("placement", "how keys are assigned to nodes", |c| word(&mut c.placement, PlacementKind::NAMED)),
    setting("sloppy", "whether fallback nodes count toward a write quorum", |c| {
        switch(&mut c.quorum, &[("off", Quorum::Strict), ("on", Quorum::Sloppy)])
    }),
    setting("readrepair", "how a read repairs a stale replica", |c| {
        const WORDS: &[(&str, ReadRepair)] = &[
            ("off", ReadRepair::Off),
            ("async", ReadRepair::Async),
            ("blocking", ReadRepair::Blocking),
            ("on", ReadRepair::Async),
        ];
        word(&mut c.readrepair, WORDS)
    }),
    setting("digests", "whether the other replicas in a read send only a digest first", |c| {
        switch(&mut c.reads, &[("off", Reads::Whole), ("on", Reads::Digests)])
    }),
    setting("hedge", "when a slow read is also sent to an extra replica", |c| SettingValue::Hedge(&mut c.hedge)),
    setting("hints", "whether hinted handoff stores writes for unreachable replicas", |c| {
        switch(&mut c.hints, &[("off", Hints::Off), ("on", Hints::On)])
    }),
    setting("hintwindow", "how long hints are stored for a node that is down", |c| SettingValue::Span(&mut c.hint_window)),
    setting("hintrate", "hint replay limit in bytes per second; 0 for no limit", |c| SettingValue::Bytes(&mut c.hint_rate)),
    setting("repair", "interval between a node's anti-entropy rounds", |c| SettingValue::Pause(&mut c.repair)),
    setting("repairrate", "anti-entropy limit in bytes per second; 0 for no limit", |c| SettingValue::Bytes(&mut c.repair_rate)),
    setting("purge", "when tombstones are purged", |c| {
        word(&mut c.purge, &[("off", Purge::Off), ("safe", Purge::Safe), ("grace", Purge::Grace)])
    }),
    setting("purgeevery", "interval between tombstone purges", |c| SettingValue::Period(&mut c.purge_every)),
    setting("grace", "minimum age of a tombstone before it can be purged", |c| SettingValue::Span(&mut c.grace)),
    setting("detector", "which failure detector to use", |c| {
        const WORDS: &[(&str, DetectorKind)] =
            &[("swim", DetectorKind::Swim), ("phi", DetectorKind::Phi), ("off", DetectorKind::Off)];
        word(&mut c.detector, WORDS)
    }),
    setting("gossip", "interval between failure detector rounds", |c| SettingValue::Period(&mut c.gossip)),
    setting("health", "whether a node that is itself slow waits longer to suspect others", |c| {
        switch(&mut c.health, &[("off", Health::Off), ("on", Health::On)])
    }),
    setting("memtable", "memtable size in bytes before a flush to an SSTable", |c| SettingValue::Bytes(&mut c.memtable)),
    setting("rate", "requests per second that a node admits; 0 for no limit", |c| SettingValue::Large(&mut c.rate)),
    setting("burst", "requests admitted in a burst before the rate limit applies", |c| SettingValue::Large(&mut c.burst)),
    setting("timeout", "request timeout", |c| SettingValue::Period(&mut c.timeout)),
    setting("delay", "network delay of a message", |c| SettingValue::Delay(&mut c.delay_min, &mut c.delay_max)),
    setting("loss", "fraction of messages that are lost", |c| SettingValue::Share(&mut c.loss)),
    setting("duplicate", "fraction of messages that are delivered twice", |c| SettingValue::Share(&mut c.duplicate)),
    setting("reorder", "fraction of messages that are delivered out of order", |c| SettingValue::Share(&mut c.reorder)),
    setting("seed", "seed for all random choices", |c| SettingValue::Large(&mut c.seed)),
    setting("mutant", "a deliberate bug to turn on", |c| SettingValue::Mutant(&mut c.mutant)),
];

impl ClusterConfig {
    /// Validates each setting and checks that the settings are consistent with each other.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] with the name of the invalid setting and its allowed values.
    pub fn check(&self) -> Result<()> {
        within("nodes", u64::from(self.nodes), 1, u64::from(NODES_MAX))?;
        within("zones", u64::from(self.zones), 1, u64::from(self.nodes))?;
        within_copies(
            "replication",
            self.replication,
            self.nodes as usize,
            "number of nodes",
        )?;
        check_level("read", self.read, self.replication)?;
        check_level("write", self.write, self.replication)?;
        if self.read == Level::Any {
            return Err(Error::invalid(
                "read=any is not allowed, because hints cannot serve reads; use read=one",
            ));
        }
        within(
            "memtable",
            self.memtable,
            MEMTABLE_BYTES_MIN,
            MEMTABLE_BYTES_MAX as u64,
        )?;
        within("burst", self.burst, 1, u64::from(u32::MAX))?;
        let mut config = self.clone();
        let mut settings = SETTINGS.iter();
        settings.try_for_each(|setting| (setting.value)(&mut config).check(setting.name))
    }
}

impl SettingValue<'_> {
    /// Rejects a value that is out of range for its kind of setting.
    fn check(&self, name: &str) -> Result<()> {
        let (shortest, span) = match self {
            Self::Share(share) if !(0.0..=1.0).contains(&**share) => {
                return Err(Error::invalid(format!(
                    "{name}={share}: it must be from 0% to 100%"
                )));
            }
            Self::Delay(shortest, longest) if shortest > longest => {
                return Err(Error::invalid(
                    "the minimum delay is greater than the maximum",
                ));
            }
            Self::Lifetime(ttl) => return check_ttl(**ttl),
            Self::Pause(span) if span.is_zero() => return Ok(()),
            Self::Pause(span) | Self::Period(span) => (SPAN_MIN, **span),
            Self::Span(span) | Self::Delay(_, span) => (Duration::ZERO, **span),
            _ => return Ok(()),
        };
        if span > Duration::from_secs(RUN_SECONDS_MAX) {
            let words = format!("{name}: the maximum is {RUN_SECONDS_MAX}s");
            return Err(Error::invalid(words));
        }
        if span >= shortest {
            return Ok(());
        }
        Err(Error::invalid(match self {
            Self::Pause(_) => format!("{name}: the minimum interval is 1ms; 0 turns {name} off"),
            _ => format!("{name}: the minimum is 1ms"),
        }))
    }
}

pub(super) fn within_copies(what: &str, value: usize, limit: usize, name: &str) -> Result<()> {
    if (1..=limit).contains(&value) {
        return Ok(());
    }
    Err(Error::invalid(format!(
        "{what}={value}: it must be from 1 to {limit}, the {name}"
    )))
}

/// Checks that a consistency level doesn't require more replicas than the replication factor.
pub(super) fn check_level(what: &str, level: Level, replication: usize) -> Result<()> {
    match level {
        Level::Count(count) => within_copies(what, count, replication, "replication"),
        _ => Ok(()),
    }
}

pub(super) fn check_ttl(ttl: Option<Duration>) -> Result<()> {
    match ttl.map(|ttl| ttl.as_millis()) {
        Some(0) => Err(Error::invalid("ttl: the minimum is 1ms")),
        Some(ms) if ms > u128::from(TTL_MS_MAX) => Err(Error::invalid(format!(
            "ttl: the maximum is {TTL_MS_MAX} ms"
        ))),
        _ => Ok(()),
    }
}

fn within(what: &str, value: u64, low: u64, high: u64) -> Result<()> {
    if (low..=high).contains(&value) {
        return Ok(());
    }
    Err(Error::invalid(format!(
        "{what}={value}: it must be from {low} to {high}"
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
            Self::Span(span) | Self::Period(span) | Self::Pause(span) => span_text(**span, f),
            Self::Lifetime(None) | Self::Mutant(None) => f.write_str("none"),
            Self::Lifetime(Some(span)) => span_text(*span, f),
            Self::Delay(shortest, longest) => {
                span_text(**shortest, f)?;
                f.write_str("..")?;
                span_text(**longest, f)
            }
            Self::Share(share) => write!(f, "{}%", **share * 100.0),
            Self::Switch(choice) | Self::Word(choice) => f.write_str(choice.word()),
            Self::Hedge(Hedge::Off) => f.write_str("off"),
            Self::Hedge(Hedge::Percentile99) => f.write_str("p99"),
            Self::Hedge(Hedge::After(span)) => span_text(*span, f),
            Self::Mutant(Some(mutant)) => f.write_str(mutant.name()),
        }
    }
}

/// Formats a duration in the largest unit that divides it evenly.
fn span_text(span: Duration, f: &mut fmt::Formatter<'_>) -> fmt::Result {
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
