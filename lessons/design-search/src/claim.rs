//! The guarantees that a whole system can claim, and their wordings.

use kvorum::script::nearest;
use kvorum_base::internal::units;
use kvorum_design::internal::DesignGraph;

use SystemGuarantee::{
    AtLeastOnce, Available, Durable, EventuallyConsistent, ExactlyOnce, Expires, Fresh, Limited,
    MinorityRejects, OneWinner, Ordered, ReadYourWrites, StaysDeleted, StoresAgree,
};

/// The longest time that a claim may name, in seconds.
const SECONDS_MAX: f64 = 366.0 * 86_400.0;
/// The highest multiple of a rate limit that a claim may name.
const MULTIPLE_MAX: f64 = 32.0;

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum SystemGuarantee {
    Durable,
    AtLeastOnce,
    ExactlyOnce,
    Ordered,
    StoresAgree,
    EventuallyConsistent,
    ReadYourWrites,
    /// A read sees every write that was acknowledged this many seconds before it.
    Fresh(f64),
    StaysDeleted,
    /// No read returns a value this many seconds after it was written.
    Expires(f64),
    /// Requests succeed during an outage. The flag includes the clients on the minority side of a network partition.
    Available(bool),
    MinorityRejects,
    OneWinner,
    /// At most this multiple of the rate limit gets through.
    Limited(f64),
}

/// The faults under which a claim is judged. Each scope includes those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ClaimScope {
    /// Only delays.
    Healthy,
    /// A server or a zone is down.
    Outages,
    Always,
}

#[derive(Clone, Debug, PartialEq)]
pub struct SystemClaim {
    pub guarantee: SystemGuarantee,
    /// The operations that the claim names. If it names no read, or no write, it is about all that it needs.
    pub operations: Vec<usize>,
    pub scope: ClaimScope,
    /// The IDs of the faults to leave out, such as `zone-destroyed`.
    pub waived: Vec<String>,
}

/// Each guarantee with its meaning and its wordings, of which the first is the usual one. `OP` stands for an operation.
pub const CLAIM_WORDINGS: &[(SystemGuarantee, &str, &[&str])] = &[
    (
        Durable,
        "After the faults end, some store has every acknowledged write, not counting copies from a change stream.",
        &[
            "durable",
            "durability",
            "no acknowledged OP is lost",
            "no data loss",
        ],
    ),
    (
        AtLeastOnce,
        "Every acknowledged write reaches every store or consumer on its path.",
        &[
            "at least once",
            "at least once delivery",
            "no message is lost",
        ],
    ),
    (
        ExactlyOnce,
        "Every acknowledged increment takes effect in each of them, and none takes effect twice.",
        &[
            "exactly once",
            "exactly once processing",
            "each OP counts once",
            "effectively once",
        ],
    ),
    (
        Ordered,
        "A write never replaces one that started after it was acknowledged.",
        &["ordered", "in order", "ordered per key", "ordering"],
    ),
    (
        StoresAgree,
        "After the faults end, all stores on a write's path have the same value.",
        &["stores agree", "the stores agree", "stores converge"],
    ),
    (
        EventuallyConsistent,
        "The stores agree, and reads return their value once the caches' TTLs have passed.",
        &["eventually consistent", "eventual consistency"],
    ),
    (
        ReadYourWrites,
        "A read sees every write that was acknowledged to the same user.",
        &["read-your-writes", "read your own writes"],
    ),
    (
        Fresh(0.0),
        "A read sees every write that was acknowledged before it started.",
        &[
            "strongly consistent",
            "strong consistency",
            "OP shows every acknowledged OP",
            "no stale reads",
            "read after write",
        ],
    ),
    (
        Fresh(0.0),
        "A read sees every write that was acknowledged at least this long before.",
        &[
            "at most TIME stale",
            "OP shows every acknowledged OP within TIME",
            "fresh within TIME",
        ],
    ),
    (
        StaysDeleted,
        "An acknowledged delete takes effect everywhere, and isn't undone.",
        &["a deleted item stays deleted", "deletes are permanent"],
    ),
    (
        Expires(0.0),
        "No read returns a value this long after it was written.",
        &[
            "expires within TIME",
            "a value expires within TIME",
            "a value ends within TIME",
        ],
    ),
    (
        Available(false),
        "After a failover, requests succeed with any server, zone or region down, except from a side that is cut off.",
        &[
            "highly available",
            "available",
            "high availability",
            "no single point of failure",
            "no OP is refused by the majority",
        ],
    ),
    (
        Available(true),
        "Requests also succeed on the minority side of a network partition.",
        &["always available", "no OP is refused"],
    ),
    (
        MinorityRejects,
        "Clients on the minority side of a network partition can't write.",
        &[
            "no split brain",
            "the minority refuses every OP",
            "the minority rejects every OP",
        ],
    ),
    (
        OneWinner,
        "If two clients try to take the same lock, at most one succeeds.",
        &["mutual exclusion", "two clients cannot both OP"],
    ),
    (
        Limited(1.0),
        "No more requests get through than the limiter allows.",
        &[
            "rate limited",
            "the limit holds",
            "at most NUMBER times the limit gets through",
        ],
    ),
];

fn words(text: &str) -> Vec<String> {
    let text = text
        .trim_end_matches('.')
        .split([' ', '-', ','])
        .filter(|it| !it.is_empty());
    text.map(str::to_owned).collect()
}

impl SystemClaim {
    #[must_use]
    pub fn new(guarantee: SystemGuarantee) -> Self {
        Self {
            guarantee,
            operations: Vec::new(),
            scope: ClaimScope::Always,
            waived: Vec::new(),
        }
    }

    /// Parses a claim such as `durable`, `get is strongly consistent` or `at most 5s stale, without failures`.
    pub fn parse(text: &str, graph: &DesignGraph) -> Result<Self, String> {
        let (lowercase, scopes) = (
            text.trim().to_lowercase(),
            [
                ("", ClaimScope::Always),
                ("without failures", ClaimScope::Healthy),
                ("even with a zone down", ClaimScope::Outages),
            ],
        );
        let typed = words(&lowercase);
        // Every edit parses every claim, so this rules out most wordings before their variants are tried.
        let is_plausible = |wording: &&&str| {
            let mut parts = wording.split([' ', '-']);
            parts.all(|it| it.starts_with(char::is_uppercase) || lowercase.contains(it))
        };
        for (guarantee, _, wordings) in CLAIM_WORDINGS {
            for wording in wordings.iter().filter(is_plausible) {
                for (subject, (suffix, scope)) in ["", "OP is", "OP are"]
                    .into_iter()
                    .flat_map(|it| scopes.map(|scope| (it, scope)))
                {
                    let claim = Self {
                        scope,
                        ..Self::new(*guarantee)
                    };
                    if let Some(claim) = claim.fill(
                        &words(&format!("{subject} {wording} {suffix}")),
                        &typed,
                        graph,
                    ) {
                        return Ok(claim);
                    }
                }
            }
        }
        let advice = match nearest(
            &lowercase,
            CLAIM_WORDINGS.iter().flat_map(|it| it.2.iter().copied()),
        ) {
            Some(similar) => format!("did you mean '{similar}'?"),
            None => format!(
                "use one of: {}",
                CLAIM_WORDINGS
                    .iter()
                    .map(|it| it.2[0])
                    .collect::<Vec<_>>()
                    .join(", ")
            ),
        };
        Err(format!(
            "{text:?} is not a claim that Kvorum can check; {advice}"
        ))
    }

    /// Returns whether the claim names an operation, or names no other read or write.
    #[must_use]
    pub fn is_about(&self, graph: &DesignGraph, operation: usize) -> bool {
        let is_read = |it: usize| graph.operations[it].is_read();
        self.operations.contains(&operation)
            || self
                .operations
                .iter()
                .all(|&it| is_read(it) != is_read(operation))
    }

    /// Matches typed words to a pattern, and fills in its placeholders. Each may stand for up to three words.
    fn fill(&self, pattern: &[String], typed: &[String], graph: &DesignGraph) -> Option<Self> {
        let Some((expected, pattern)) = pattern.split_first() else {
            return typed.is_empty().then(|| self.clone());
        };
        (1..=typed.len().min(3)).find_map(|count| {
            let (mut claim, text) = (self.clone(), typed[..count].join(" "));
            match (expected.as_str(), &mut claim.guarantee) {
                ("OP", _) => {
                    let selected = graph
                        .select_operations(&text)
                        .or_else(|_| graph.select_operations(&text.replace(' ', "-")))
                        .ok()?;
                    claim
                        .operations
                        .extend((0..selected.len()).filter(|&it| selected[it]));
                }
                ("TIME", Fresh(time) | Expires(time)) => {
                    *time = units::parse_seconds(&text)
                        .ok()
                        .filter(|it| (0.0..=SECONDS_MAX).contains(it))?
                }
                ("NUMBER", Limited(times)) => {
                    *times = units::parse_count(&text)
                        .ok()
                        .filter(|it| (1.0..=MULTIPLE_MAX).contains(it))?
                }
                _ if *expected == text => {}
                _ => return None,
            }
            claim.fill(pattern, &typed[count..], graph)
        })
    }
}

impl SystemGuarantee {
    /// Returns whether the guarantee is about what reads return.
    pub(crate) fn needs_reads(self) -> bool {
        matches!(
            self,
            EventuallyConsistent | ReadYourWrites | Fresh(_) | StaysDeleted | Expires(_)
        )
    }

    /// Returns whether the guarantee must survive the destruction of disks.
    pub(crate) fn covers_data_loss(self) -> bool {
        matches!(
            self,
            Durable | AtLeastOnce | ExactlyOnce | StaysDeleted | OneWinner
        )
    }
}
