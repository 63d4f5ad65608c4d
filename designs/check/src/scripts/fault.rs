//! The faults that the interviewer injects. Each [`InterviewFault`] is a script with placeholders for node names.

use core::time::Duration;
use std::sync::LazyLock;

use kvorum::base::internal::units;

/// A run that waits longer than this is simulated with slower timers.
pub(crate) const LONG_WAIT: Duration = Duration::from_secs(120);

/// These faults are available without being listed in a scenario.
const BUILT_IN: &[&str] = &[
    "quiet",
    "zone",
    "cut",
    "divide",
    "disk-loss",
    "power",
    "leader-crash",
    "leader-cut",
    "leader-lag",
    "split-brain",
    "node",
    "node-returns",
    "zone-destroyed",
    "isolated-zone-destroyed",
    "clock",
    "clock-cut",
    "two-weeks",
    "region-loss",
    "region-cut",
];

/// Finds a fault that is available in every scenario.
#[must_use]
pub fn find_built_in(id: &str) -> Option<&'static InterviewFault> {
    static FAULTS: LazyLock<Vec<InterviewFault>> = LazyLock::new(|| {
        let path = |id| format!("lessons/10-mock-interview/interview/faults/{id}.kv");
        let read = |id: &&'static str| parse_fault(id, kvorum_data_files::text(&path(*id)));
        BUILT_IN.iter().map(read).collect()
    });
    FAULTS.iter().find(|fault| fault.id == id)
}

/// Returns a built-in fault whose id is a constant in this crate.
#[must_use]
pub fn built_in_fault(id: &'static str) -> &'static InterviewFault {
    find_built_in(id).expect("the fault is listed in BUILT_IN")
}

/// Parses a duration in script syntax.
#[must_use]
pub fn parse_duration(text: &str) -> Option<Duration> {
    Duration::try_from_secs_f64(units::parse_seconds(text).ok()?).ok()
}

/// Formats a duration in the syntax of scenario scripts, such as `30m` or `1500us`.
#[must_use]
pub fn format_duration(span: Duration) -> String {
    const UNITS: [(u128, &str); 5] = [
        (86_400_000_000, "d"),
        (3_600_000_000, "h"),
        (60_000_000, "m"),
        (1_000_000, "s"),
        (1_000, "ms"),
    ];
    let us = span.as_micros();
    let whole = UNITS
        .iter()
        .find(|(unit, _)| us > 0 && us.is_multiple_of(*unit));
    whole.map_or_else(
        || format!("{us}us"),
        |(unit, name)| format!("{}{name}", us / unit),
    )
}

/// Formats a finite time in seconds like [`format_duration`].
#[must_use]
pub fn format_seconds(seconds: f64) -> String {
    format_duration(Duration::from_micros((seconds * 1e6).round() as u64))
}

/// A fault, as defined in its `.kv` file.
///
/// ```text
/// # A zone dies.              the description that the interviewer reads out
/// cluster gossip=1h           optional cluster settings
/// kill {rack}                 lines that inject the fault
/// run {failover}              the search shortens or omits this wait to vary the timing
/// ...                         the clients send their requests here
/// restart {rack}              lines that end the fault
/// ```
///
/// If there is a second `...`, the lines between the two run after the first client's request and before the second
/// client's. Each run fills in the placeholders.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InterviewFault {
    /// The fault's file name, without the extension.
    pub id: String,
    /// A one-sentence description of the fault.
    pub title: String,
    /// Extra settings to add to the script's `cluster` line.
    pub settings: String,
    /// The script lines that inject the fault.
    pub strikes: Vec<String>,
    /// The script lines that run between the two clients' requests.
    pub between: Vec<String>,
    /// The script lines that end the fault.
    pub ends: Vec<String>,
}

/// The marker line in a fault file at which the clients send their requests.
const MEANWHILE: &str = "...";

#[must_use]
pub fn parse_fault(id: &str, text: &str) -> InterviewFault {
    let mut lines = text.lines().filter(|line| !line.trim().is_empty());
    let title = lines.next().unwrap_or_default().trim_start_matches("# ");
    let mut lines = lines.peekable();
    let settings = lines.next_if(|line| line.starts_with("cluster "));
    let settings = settings.and_then(|line| line.strip_prefix("cluster "));
    let lines: Vec<String> = lines.map(str::to_owned).collect();
    let mut parts = lines
        .split(|line| line == MEANWHILE)
        .map(<[String]>::to_vec);
    let strikes = parts.next().unwrap_or_default();
    let ends = parts.next_back().unwrap_or_default();
    InterviewFault {
        id: id.to_owned(),
        title: title.to_owned(),
        settings: settings.unwrap_or_default().to_owned(),
        strikes,
        between: parts.next().unwrap_or_default(),
        ends,
    }
}

impl InterviewFault {
    /// Returns whether this fault partitions the network while the clients send requests.
    #[must_use]
    pub fn partitions_network(&self) -> bool {
        let cut = |line: &String| line.starts_with("partition ") || line.starts_with("isolate ");
        self.strikes.iter().chain(&self.between).any(cut)
    }

    fn script_lines(&self) -> impl Iterator<Item = &String> {
        self.strikes.iter().chain(&self.between).chain(&self.ends)
    }

    /// Returns whether any line of the fault's script contains `text`.
    pub(crate) fn script_contains(&self, text: &str) -> bool {
        self.script_lines().any(|line| line.contains(text))
    }

    /// Returns the total of the fault's fixed waits.
    pub(crate) fn total_wait_time(&self) -> Duration {
        let waits = self
            .script_lines()
            .filter_map(|line| line.strip_prefix("run "));
        waits.filter_map(parse_duration).sum()
    }

    /// Returns whether the fault lasts long enough to be expensive to simulate.
    pub(crate) fn is_long_running(&self) -> bool {
        self.total_wait_time() > LONG_WAIT
    }

    /// Returns the total amount by which the fault moves clocks, in either direction.
    pub(crate) fn total_clock_skew(&self) -> Duration {
        let clocks = self
            .script_lines()
            .filter(|line| line.starts_with("clock "));
        clocks
            .filter_map(|line| parse_duration(line.rsplit(['+', '-']).next()?))
            .sum()
    }

    /// Returns whether this is the baseline case in which no fault is injected.
    #[must_use]
    pub fn is_fault_free(&self) -> bool {
        self.strikes.is_empty() && self.between.is_empty() && self.ends.is_empty()
    }
}
