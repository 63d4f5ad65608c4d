//! The faults that the interviewer injects. Each [`InterviewFault`] is a script with placeholders for node names.

/// A fault, as defined in its `.kv` file.
///
/// ```text
/// # A zone dies.              the description that the interviewer reads out
/// cluster gossip=1h           optional cluster settings
/// kill {rack}                 lines that inject the fault
/// ...                         the clients send their requests here
/// restart {rack}              lines that end the fault
/// ```
///
/// If there is a second `...`, the lines between the two run after the first client's request and before the second
/// client's. `trial/cast.rs` fills in the placeholders for each design.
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

impl InterviewFault {
    pub(super) fn read(id: &str, text: &str) -> Self {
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
        Self {
            id: id.to_owned(),
            title: title.to_owned(),
            settings: settings.unwrap_or_default().to_owned(),
            strikes,
            between: parts.next().unwrap_or_default(),
            ends,
        }
    }

    /// Returns whether this fault partitions the network while the clients send requests.
    #[must_use]
    pub fn cuts(&self) -> bool {
        let cut = |line: &String| line.starts_with("partition ");
        self.strikes.iter().any(cut)
    }

    /// Returns whether this is the baseline case in which no fault is injected.
    #[must_use]
    pub fn is_quiet(&self) -> bool {
        self.strikes.is_empty() && self.between.is_empty() && self.ends.is_empty()
    }
}
