//! The released type for a claim about one of a scenario's operations, and its conversion to and from the one grammar.

use core::fmt;
use core::time::Duration;

use kvorum::script::nearest;
use kvorum_design::internal::{
    AvailableTo, CLAIM_WORDINGS, ClaimError, ClaimScope, DesignDrawing, SystemClaim,
    SystemGuarantee,
};
use kvorum_design_check::internal::format_duration;

use crate::scenario::{ClientOperation, OperationKind, Scenario};

/// A guarantee that a design claims to provide. The string fields are operation names.
#[derive(Clone, Debug, PartialEq)]
pub enum Claim {
    /// Every acknowledged write of this operation survives a fault.
    Kept(String),
    /// The operation stays available to all clients during a fault.
    Answered(String),
    /// The operation stays available to clients on the majority side of a fault.
    MajorityServed(String),
    /// A successful read sees every write that was acknowledged at least `within` earlier.
    Shows {
        /// The name of the read operation.
        read: String,
        /// The name of the write operation.
        write: String,
        /// The maximum staleness. Zero means that writes are visible immediately.
        within: Duration,
    },
    /// A deleted item never reappears.
    StaysDeleted,
    /// Clients on the minority side of a network partition get an error.
    MinorityRefuses(String),
    /// If two clients compete for the same resource, at most one succeeds.
    OneWins(String),
    /// An operation that is retried after a lost response is applied only once.
    CountsOnce(String),
    /// The operation's latency is below this duration.
    Fast(String, Duration),
    /// A value expires within this duration after it is written.
    Ends(Duration),
    /// The busiest node handles at most this multiple of the average load from a hot item.
    EvenLoad(f64),
    /// A rate limiter admits at most this multiple of its limit.
    LimitHolds(f64),
    /// A read returns at most this many siblings while bots write the item 500 times per second.
    FewVersions(String, f64),
}

/// A sentence template for one kind of claim.
#[derive(Clone, Copy, Debug)]
struct ClaimTemplate {
    /// The sentence with its placeholders, such as `no {operation} is refused`.
    sentence: &'static str,
    /// An explanation of the claim, which is shown in the design template.
    about: &'static str,
}

/// The sentences that a [`Claim`] can stand for.
const FORMS: &[ClaimTemplate] = &[
    ClaimTemplate {
        sentence: "no acknowledged {write} is lost",
        about: "Every acknowledged write is still there after the failure ends.",
    },
    ClaimTemplate {
        sentence: "no {operation} is refused",
        about: "Requests succeed on both sides of a partition, at worst after a retry.",
    },
    ClaimTemplate {
        sentence: "no {operation} is refused by the majority",
        about: "Requests resume after a crash, and on the side with most of the nodes.",
    },
    ClaimTemplate {
        sentence: "{read} shows every acknowledged {write}",
        about: "A successful read sees every write that was acknowledged before it.",
    },
    ClaimTemplate {
        sentence: "{read} shows every acknowledged {write} within {time}",
        about: "A successful read sees every write acknowledged at least this long ago.",
    },
    ClaimTemplate {
        sentence: "a deleted item stays deleted",
        about: "The item doesn't reappear after a partition or a node outage.",
    },
    ClaimTemplate {
        sentence: "the minority refuses every {write}",
        about: "Clients on the minority side of a partition get an error.",
    },
    ClaimTemplate {
        sentence: "two clients cannot both {take}",
        about: "If two clients try, at most one of them succeeds.",
    },
    ClaimTemplate {
        sentence: "each {count} counts once",
        about: "A retry after a lost response isn't counted a second time.",
    },
    ClaimTemplate {
        sentence: "p99 {operation} under {time}",
        about: "Measured with and without a failure, but not during the failover.",
    },
    ClaimTemplate {
        sentence: "a value ends within {time}",
        about: "No node returns the value this long after it was written.",
    },
    ClaimTemplate {
        sentence: "no node does more than {number} times its share",
        about: "One hot item's load is this even, in a cluster of two nodes per zone.",
    },
    ClaimTemplate {
        sentence: "at most {number} times the limit gets through",
        about: "The bound applies no matter which nodes the clients contact.",
    },
    ClaimTemplate {
        sentence: "{read} finds at most {number} versions",
        about: "The bound applies while bots write the item 500 times per second.",
    },
];

/// Returns the kinds of operation that can fill the given placeholder.
fn kinds_for_placeholder(place: &str) -> &'static [OperationKind] {
    use OperationKind::{Add, Count, Delete, Put, Read, Take};
    match place {
        "{write}" => &[Put, Add, Delete, Count, Take],
        "{read}" => &[Read],
        "{take}" => &[Take],
        "{count}" => &[Count],
        "{operation}" => &[Read, Put, Add, Delete, Count, Take],
        _ => &[],
    }
}

impl ClaimTemplate {
    /// Returns whether this kind of claim applies to `scenario`.
    fn applies_to(&self, scenario: &Scenario) -> bool {
        match self.sentence {
            "a deleted item stays deleted" => {
                scenario.operation_of_kind(OperationKind::Delete).is_some()
            }
            "at most {number} times the limit gets through" => scenario.data.limit.is_some(),
            _ => true,
        }
    }
}

impl Claim {
    /// Parses a claim from its sentence.
    ///
    /// # Errors
    /// Returns a message that describes the problem and suggests the closest valid claim.
    pub fn read(scenario: &Scenario, text: &str) -> Result<Self, String> {
        parse_for_scenario(scenario, text)?
            .1
            .ok_or_else(|| unknown_claim_message(scenario, text))
    }

    /// Returns whether this claim is `other`, or the same guarantee with a tighter bound.
    #[must_use]
    pub fn implies(&self, other: &Self) -> bool {
        match (self, other) {
            (
                Self::Shows {
                    read,
                    write,
                    within,
                },
                Self::Shows {
                    read: other_read,
                    write: other_write,
                    within: bound,
                },
            ) => read == other_read && write == other_write && within <= bound,
            (Self::Fast(name, under), Self::Fast(other_name, bound)) => {
                name == other_name && under <= bound
            }
            (Self::Ends(within), Self::Ends(bound)) => within <= bound,
            (Self::EvenLoad(times), Self::EvenLoad(bound))
            | (Self::LimitHolds(times), Self::LimitHolds(bound)) => times <= bound,
            (Self::FewVersions(read, most), Self::FewVersions(other_read, bound)) => {
                read == other_read && most <= bound
            }
            _ => self == other,
        }
    }
}

/// The internal methods of [`Claim`].
pub trait ClaimMethods: Sized {
    fn to_system_claim(&self, scenario: &Scenario) -> SystemClaim;
}

impl ClaimMethods for Claim {
    fn to_system_claim(&self, scenario: &Scenario) -> SystemClaim {
        use SystemGuarantee::*;
        let (guarantee, names) = match self {
            Self::Kept(name) => (Durable, vec![name]),
            Self::Answered(name) => (Available(AvailableTo::BothSides), vec![name]),
            Self::MajorityServed(name) => (Available(AvailableTo::Majority), vec![name]),
            Self::Shows {
                read,
                write,
                within,
            } => (Fresh(within.as_secs_f64()), vec![read, write]),
            Self::StaysDeleted => (StaysDeleted, vec![]),
            Self::MinorityRefuses(name) => (MinorityRejects, vec![name]),
            Self::OneWins(name) => (OneWinner, vec![name]),
            Self::CountsOnce(name) => (ExactlyOnce, vec![name]),
            Self::Fast(name, limit) => (Latency(limit.as_secs_f64()), vec![name]),
            Self::Ends(within) => (Expires(within.as_secs_f64()), vec![]),
            Self::EvenLoad(times) => (EvenLoad(*times), vec![]),
            Self::LimitHolds(times) => (Limited(*times), vec![]),
            Self::FewVersions(name, most) => (FewVersions(*most), vec![name]),
        };
        let operations = names
            .into_iter()
            .filter_map(|it| scenario.operation_index(it))
            .collect();
        SystemClaim {
            operations,
            ..SystemClaim::new(&self.to_string(), guarantee)
        }
    }
}

fn graph_operations(scenario: &Scenario) -> Vec<kvorum_design::internal::GraphOperation> {
    let mut drawing = DesignDrawing::default();
    crate::design::add_operations(&mut drawing, scenario);
    drawing.read_operations().unwrap_or_default()
}

/// Parses a claim. If it has one of the [`FORMS`], it also becomes a [`Claim`], and gets that one's spelling.
pub(crate) fn parse_for_scenario(
    scenario: &Scenario,
    text: &str,
) -> Result<(SystemClaim, Option<Claim>), String> {
    let operations = graph_operations(scenario);
    let (claim, wording) =
        SystemClaim::parse_wording(text, &operations).map_err(|error| match error {
            ClaimError::UnknownWording => unknown_claim_message(scenario, text),
            ClaimError::InvalidValue(advice) => advice,
        })?;
    let is_same = |it: &Claim| {
        let parsed = SystemClaim::parse_wording(&it.to_string(), &operations);
        claim.scope == ClaimScope::Always
            && parsed.is_ok_and(|it| it.1 == wording && it.0.operations == claim.operations)
    };
    Ok(match released_claims(scenario, &claim).into_iter().next() {
        Some(first) if is_same(&first) => (first.to_system_claim(scenario), Some(first)),
        _ => (claim, None),
    })
}

/// Returns the claims about single operations that a claim includes, within its scope.
pub fn released_claims(scenario: &Scenario, claim: &SystemClaim) -> Vec<Claim> {
    use SystemGuarantee::*;
    let (operations, time) = (graph_operations(scenario), Duration::from_secs_f64);
    let each = |place, make: &dyn Fn(String) -> Vec<Claim>| {
        let fitting = scenario.operations.iter().zip(0..operations.len());
        let fitting = fitting.filter(|(it, index)| {
            kinds_for_placeholder(place).contains(&it.kind) && claim.is_about(&operations, *index)
        });
        Vec::from_iter(fitting.flat_map(|it| make(it.0.name.clone())))
    };
    let shows = |within| {
        each("{read}", &|read| {
            each("{write}", &|write| {
                vec![Claim::Shows {
                    read: read.clone(),
                    write,
                    within,
                }]
            })
        })
    };
    match claim.guarantee {
        Durable => each("{write}", &|it| vec![Claim::Kept(it)]),
        Available(AvailableTo::BothSides) => each("{operation}", &|it| vec![Claim::Answered(it)]),
        Available(_) => each("{operation}", &|it| vec![Claim::MajorityServed(it)]),
        Fresh(seconds) => shows(time(seconds)),
        Linearizable => shows(Duration::ZERO),
        StaysDeleted if scenario.operation_of_kind(OperationKind::Delete).is_some() => {
            vec![Claim::StaysDeleted]
        }
        MinorityRejects => each("{write}", &|it| vec![Claim::MinorityRefuses(it)]),
        OneWinner => each("{take}", &|it| vec![Claim::OneWins(it)]),
        ExactlyOnce => each("{count}", &|it| vec![Claim::CountsOnce(it)]),
        Latency(limit) => each("{operation}", &|it| vec![Claim::Fast(it, time(limit))]),
        Expires(within) => vec![Claim::Ends(time(within))],
        EvenLoad(times) => vec![Claim::EvenLoad(times)],
        Limited(times) if scenario.data.limit.is_some() => vec![Claim::LimitHolds(times)],
        FewVersions(most) => each("{read}", &|it| vec![Claim::FewVersions(it, most)]),
        _ => Vec::new(),
    }
}

fn unknown_claim_message(scenario: &Scenario, text: &str) -> String {
    let sentences = sentences(scenario);
    let wordings = CLAIM_WORDINGS.iter().map(|it| it.sentences[0]);
    match nearest(text, sentences.iter().map(String::as_str).chain(wordings)) {
        Some(near) => format!("unknown claim '{text}'; did you mean '{near}'?"),
        None => format!(
            "unknown claim '{text}'; use one of: {}",
            sentences.join("; ")
        ),
    }
}

/// Returns the claims available in a scenario, such as `no add|page is refused`, each with its explanation.
#[must_use]
pub fn claim_choices(scenario: &Scenario) -> Vec<(String, &'static str)> {
    let fitting = FORMS.iter().filter(|form| form.applies_to(scenario));
    let mut said: Vec<(String, &str)> = Vec::new();
    for form in fitting {
        let words = form.sentence.split(' ');
        let words = Vec::from_iter(words.map(|it| expand_word(scenario, it).join("|")));
        // Skip a claim if the scenario has no operation for one of its placeholders.
        if !words.contains(&String::new()) {
            said.push((words.join(" "), form.about));
        }
    }
    said
}

/// Returns every valid claim for a scenario, with example values for durations and numbers.
#[must_use]
pub fn sentences(scenario: &Scenario) -> Vec<String> {
    let fitting = FORMS.iter().filter(|form| form.applies_to(scenario));
    fitting
        .flat_map(|form| expand_template(scenario, form.sentence))
        .collect()
}

/// Expands a sentence template with every combination of operations that fits its placeholders.
fn expand_template(scenario: &Scenario, sentence: &str) -> Vec<String> {
    let mut made = vec![String::new()];
    for word in sentence.split(' ') {
        let words = expand_word(scenario, word);
        let longer = |begun: &String| {
            let blank = if begun.is_empty() { "" } else { " " };
            let with = |word: &&str| format!("{begun}{blank}{word}");
            words.iter().map(with).collect::<Vec<_>>()
        };
        made = made.iter().flat_map(longer).collect();
    }
    made
}

/// Returns the operations or the example value that can fill a placeholder. Any other word stands for itself.
fn expand_word<'a>(scenario: &'a Scenario, word: &'a str) -> Vec<&'a str> {
    let fits = |known: &&ClientOperation| kinds_for_placeholder(word).contains(&known.kind);
    let fitting = scenario.operations.iter().filter(fits);
    match word {
        "{time}" => vec!["10ms"],
        "{number}" => vec!["2"],
        _ if word.starts_with('{') => fitting.map(|known| known.name.as_str()).collect(),
        _ => vec![word],
    }
}

impl fmt::Display for Claim {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Kept(write) => write!(f, "no acknowledged {write} is lost"),
            Self::Answered(operation) => write!(f, "no {operation} is refused"),
            Self::MajorityServed(operation) => {
                write!(f, "no {operation} is refused by the majority")
            }
            Self::Shows {
                read,
                write,
                within,
            } => {
                write!(f, "{read} shows every acknowledged {write}")?;
                match within.is_zero() {
                    true => Ok(()),
                    false => write!(f, " within {}", format_duration(*within)),
                }
            }
            Self::StaysDeleted => f.write_str("a deleted item stays deleted"),
            Self::MinorityRefuses(write) => write!(f, "the minority refuses every {write}"),
            Self::OneWins(take) => write!(f, "two clients cannot both {take}"),
            Self::CountsOnce(count) => write!(f, "each {count} counts once"),
            Self::Fast(operation, under) => {
                write!(f, "p99 {operation} under {}", format_duration(*under))
            }
            Self::Ends(within) => write!(f, "a value ends within {}", format_duration(*within)),
            Self::EvenLoad(times) => {
                write!(f, "no node does more than {times} times its share")
            }
            Self::LimitHolds(times) => write!(f, "at most {times} times the limit gets through"),
            Self::FewVersions(read, most) => write!(f, "{read} finds at most {most} versions"),
        }
    }
}
