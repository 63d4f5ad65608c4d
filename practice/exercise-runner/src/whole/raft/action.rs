//! The actions that the adapters of the Raft exercises report for a node.

use core::fmt;

use crate::value::Value;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ReportedRole {
    Follower,
    Candidate,
    Leader,
}

impl ReportedRole {
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Follower => "follower",
            Self::Candidate => "candidate",
            Self::Leader => "leader",
        }
    }
}

/// A log entry. It is displayed as its command and its term, such as `milk@2`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ReportedEntry {
    pub(crate) term: i64,
    pub(crate) command: String,
}

impl ReportedEntry {
    /// Parses a list of entries, each of which is a term and a command.
    pub(crate) fn parse_all(entries: &Value) -> Option<Vec<Self>> {
        let entry = |entry: &Value| match entry.items()? {
            [term, Value::Text(command)] => Some(Self {
                term: to_i64(term)?,
                command: command.clone(),
            }),
            _ => None,
        };
        entries.items()?.iter().map(entry).collect()
    }
}

impl fmt::Display for ReportedEntry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}@{}", self.command, self.term)
    }
}

/// Formats entries as `[milk@1, eggs@2]`.
pub(crate) fn format_entries(entries: &[ReportedEntry]) -> String {
    let entries: Vec<String> = entries.iter().map(ToString::to_string).collect();
    format!("[{}]", entries.join(", "))
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum ReportedAction {
    /// The node wrote its persistent state. `log` is `None` in an exercise whose logs never change.
    Save {
        term: i64,
        vote: Option<String>,
        log: Option<Vec<ReportedEntry>>,
    },
    /// The node sent a message of the type `kind`. The fields are in the order of their declaration.
    Send {
        to: String,
        kind: String,
        fields: Vec<Value>,
    },
    Apply {
        index: i64,
        command: String,
    },
    /// The node's role and term after a call.
    Status {
        role: ReportedRole,
        term: i64,
    },
    /// The end of the node's log, in an exercise whose logs never change.
    LastEntry {
        index: i64,
        term: i64,
    },
    /// The number of ticks that a step ran.
    Ticks(i64),
    /// The result of `propose`.
    Return(Option<i64>),
}

impl ReportedAction {
    /// Parses an action, or explains that the learner's code passed a value of the wrong type.
    pub(crate) fn parse(action: &Value) -> Result<Self, String> {
        Self::from_value(action).ok_or_else(|| {
            format!(
                "A value in {} has the wrong type. Terms and indexes must be integers, and names and commands must be \
                 strings.",
                action.format_for_report(crate::Language::Python)
            )
        })
    }

    fn from_value(action: &Value) -> Option<Self> {
        let (name, parts) = action.items()?.split_first()?;
        Some(match (name.text()?, parts) {
            ("save", [term, vote, log @ ..]) => Self::Save {
                term: to_i64(term)?,
                vote: match vote {
                    Value::Nothing => None,
                    vote => Some(vote.text()?.to_owned()),
                },
                log: match log.first() {
                    Some(log) => Some(ReportedEntry::parse_all(log)?),
                    None => None,
                },
            },
            ("send", [Value::Text(to), Value::Text(kind), fields @ ..]) => Self::Send {
                to: to.clone(),
                kind: kind.clone(),
                fields: fields.to_vec(),
            },
            ("apply", [index, Value::Text(command)]) => Self::Apply {
                index: to_i64(index)?,
                command: command.clone(),
            },
            ("status", [role, term]) => Self::Status {
                role: match role.text()? {
                    "follower" => ReportedRole::Follower,
                    "candidate" => ReportedRole::Candidate,
                    "leader" => ReportedRole::Leader,
                    _ => return None,
                },
                term: to_i64(term)?,
            },
            ("last", [index, term]) => Self::LastEntry {
                index: to_i64(index)?,
                term: to_i64(term)?,
            },
            ("ticks", [count]) => Self::Ticks(to_i64(count)?),
            ("return", [Value::Nothing]) => Self::Return(None),
            ("return", [index]) => Self::Return(Some(to_i64(index)?)),
            _ => return None,
        })
    }
}

fn to_i64(value: &Value) -> Option<i64> {
    value.int()?.try_into().ok()
}
