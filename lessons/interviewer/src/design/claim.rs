//! Parses a design's claims. A claim is a guarantee written in one of a few fixed sentence forms, each of which has a
//! simulator check.

use core::fmt;
use core::time::Duration;

use kvorum::base::limits::RUN_SECONDS_MAX;
use kvorum::script::nearest;
use kvorum_design_search::internal::CLAIM_WORDINGS;
use kvorum_quiz::typed;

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
    make: fn(PlaceholderValues) -> Claim,
}

/// The values parsed from the placeholders of a claim.
#[derive(Debug, Default)]
struct PlaceholderValues {
    names: [String; 2],
    time: Duration,
    number: f64,
}

const fn claim_template(
    sentence: &'static str,
    about: &'static str,
    make: fn(PlaceholderValues) -> Claim,
) -> ClaimTemplate {
    ClaimTemplate {
        sentence,
        about,
        make,
    }
}

fn visibility_claim(places: PlaceholderValues) -> Claim {
    let [read, write] = places.names;
    Claim::Shows {
        read,
        write,
        within: places.time,
    }
}

/// The sentence templates of all supported claims.
const FORMS: &[ClaimTemplate] = &[
    claim_template(
        "no acknowledged {write} is lost",
        "Every acknowledged write is still there after the failure ends.",
        |PlaceholderValues {
             names: [write, _], ..
         }| Claim::Kept(write),
    ),
    claim_template(
        "no {operation} is refused",
        "Requests succeed on both sides of a partition, at worst after a retry.",
        |PlaceholderValues {
             names: [operation, _],
             ..
         }| Claim::Answered(operation),
    ),
    claim_template(
        "no {operation} is refused by the majority",
        "Requests resume after a crash, and on the side with most of the nodes.",
        |PlaceholderValues {
             names: [operation, _],
             ..
         }| Claim::MajorityServed(operation),
    ),
    claim_template(
        "{read} shows every acknowledged {write}",
        "A successful read sees every write that was acknowledged before it.",
        visibility_claim,
    ),
    claim_template(
        "{read} shows every acknowledged {write} within {time}",
        "A successful read sees every write acknowledged at least this long ago.",
        visibility_claim,
    ),
    claim_template(
        "a deleted item stays deleted",
        "The item doesn't reappear after a partition or a node outage.",
        |_| Claim::StaysDeleted,
    ),
    claim_template(
        "the minority refuses every {write}",
        "Clients on the minority side of a partition get an error.",
        |PlaceholderValues {
             names: [write, _], ..
         }| Claim::MinorityRefuses(write),
    ),
    claim_template(
        "two clients cannot both {take}",
        "If two clients try, at most one of them succeeds.",
        |PlaceholderValues {
             names: [take, _], ..
         }| Claim::OneWins(take),
    ),
    claim_template(
        "each {count} counts once",
        "A retry after a lost response isn't counted a second time.",
        |PlaceholderValues {
             names: [count, _], ..
         }| Claim::CountsOnce(count),
    ),
    claim_template(
        "p99 {operation} under {time}",
        "Measured with and without a failure, but not during the failover.",
        |PlaceholderValues {
             names: [operation, _],
             time,
             ..
         }| Claim::Fast(operation, time),
    ),
    claim_template(
        "a value ends within {time}",
        "No node returns the value this long after it was written.",
        |places| Claim::Ends(places.time),
    ),
    claim_template(
        "no node does more than {number} times its share",
        "One hot item's load is this even, in a cluster of two nodes per zone.",
        |places| Claim::EvenLoad(places.number),
    ),
    claim_template(
        "at most {number} times the limit gets through",
        "The bound applies no matter which nodes the clients contact.",
        |places| Claim::LimitHolds(places.number),
    ),
    claim_template(
        "{read} finds at most {number} versions",
        "The bound applies while bots write the item 500 times per second.",
        |PlaceholderValues {
             names: [read, _],
             number,
             ..
         }| Claim::FewVersions(read, number),
    ),
];

/// Returns the kinds of operation that can fill the given placeholder.
fn kinds_for_placeholder(place: &str) -> &'static [OperationKind] {
    match place {
        "{write}" => &[
            OperationKind::Put,
            OperationKind::Add,
            OperationKind::Delete,
            OperationKind::Count,
            OperationKind::Take,
        ],
        "{read}" => &[OperationKind::Read],
        "{take}" => &[OperationKind::Take],
        "{count}" => &[OperationKind::Count],
        "{operation}" => &[
            OperationKind::Read,
            OperationKind::Put,
            OperationKind::Add,
            OperationKind::Delete,
            OperationKind::Count,
            OperationKind::Take,
        ],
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
        let words: Vec<&str> = text.split_whitespace().collect();
        let fitting = FORMS.iter().filter(|form| form.applies_to(scenario));
        let mut said =
            fitting.filter_map(|form| Some((form, match_template(form.sentence, &words)?)));
        let (form, found) = said
            .next()
            .ok_or_else(|| unknown_claim_message(scenario, text))?;
        let mut places = PlaceholderValues::default();
        let mut names = 0;
        for (place, word) in &found {
            match *place {
                "{time}" => places.time = parse_duration(word)?,
                "{number}" => places.number = typed::parse_count(word)?,
                place => {
                    places.names[names] = parse_operation(scenario, place, word)?;
                    names += 1;
                }
            }
        }
        Ok((form.make)(places))
    }

    /// Returns whether `text` has one of the sentence forms, even if its operations or numbers are wrong.
    pub(super) fn has_known_form(text: &str) -> bool {
        let words = Vec::from_iter(text.split_whitespace());
        FORMS
            .iter()
            .any(|it| match_template(it.sentence, &words).is_some())
    }

    /// Returns the index of each operation that the claim is about. It is empty if the claim names none.
    pub(crate) fn operations(&self, scenario: &Scenario) -> Vec<usize> {
        let names = match self {
            Self::Kept(name)
            | Self::Answered(name)
            | Self::MajorityServed(name)
            | Self::MinorityRefuses(name)
            | Self::OneWins(name)
            | Self::CountsOnce(name)
            | Self::Fast(name, _)
            | Self::FewVersions(name, _) => vec![name],
            Self::Shows { read, write, .. } => vec![read, write],
            Self::StaysDeleted => Vec::from_iter(
                scenario
                    .operation_of_kind(OperationKind::Delete)
                    .map(|it| &it.name),
            ),
            Self::Ends(_) | Self::EvenLoad(_) | Self::LimitHolds(_) => Vec::new(),
        };
        names
            .into_iter()
            .filter_map(|it| scenario.operation_index(it))
            .collect()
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

/// Parses the duration in a claim. It must be positive and no longer than the simulator's maximum run time.
pub(super) fn parse_duration(text: &str) -> Result<Duration, String> {
    let seconds = typed::parse_seconds(text)?;
    match seconds > 0.0 && seconds <= RUN_SECONDS_MAX as f64 {
        true => Ok(Duration::from_secs_f64(seconds)),
        false => Err(format!(
            "'{text}': the time must be between 1ms and {} days",
            RUN_SECONDS_MAX / 86_400
        )),
    }
}

/// Matches `words` against a sentence template. Returns each placeholder with its text, or `None` if they don't match.
pub(super) fn match_template<'a>(
    sentence: &'a str,
    words: &[&str],
) -> Option<Vec<(&'a str, String)>> {
    let Some((first, rest)) = sentence
        .split_once(' ')
        .or((!sentence.is_empty()).then_some((sentence, "")))
    else {
        return words.is_empty().then(Vec::new);
    };
    if !first.starts_with('{') {
        let same = words.first()?.eq_ignore_ascii_case(first);
        return same.then(|| match_template(rest, &words[1..])).flatten();
    }
    // A duration may span two words, as in `5 ms`.
    let most = if first == "{time}" { 2 } else { 1 };
    (1..=most.min(words.len())).find_map(|count| {
        let mut places = match_template(rest, &words[count..])?;
        places.insert(0, (first, words[..count].concat()));
        Some(places)
    })
}

fn parse_operation(scenario: &Scenario, place: &str, word: &str) -> Result<String, String> {
    let names = operation_names_for_placeholder(scenario, place);
    match names.contains(&word) {
        true => Ok(word.to_owned()),
        false if names.is_empty() => Err(format!(
            "this scenario has no {} operation",
            place.trim_matches(['{', '}'])
        )),
        false => Err(format!(
            "'{word}' is not valid in this claim; use {}",
            names.join(" or ")
        )),
    }
}

fn unknown_claim_message(scenario: &Scenario, text: &str) -> String {
    let sentences = sentences(scenario);
    let services = super::ServiceClaim::EXAMPLES.map(|it| it.to_string());
    let wordings = CLAIM_WORDINGS
        .iter()
        .map(|it| it.2[0])
        .filter(|it| !Claim::has_known_form(it));
    match nearest(
        text,
        sentences
            .iter()
            .chain(&services)
            .map(String::as_str)
            .chain(wordings),
    ) {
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
        let words = form.sentence.split(' ').map(|word| match word {
            "{time}" => "10ms".to_owned(),
            "{number}" => "2".to_owned(),
            place if place.starts_with('{') => {
                operation_names_for_placeholder(scenario, place).join("|")
            }
            word => word.to_owned(),
        });
        let words: Vec<String> = words.collect();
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
        let words: Vec<&str> = match word {
            "{time}" => vec!["10ms"],
            "{number}" => vec!["2"],
            place if place.starts_with('{') => operation_names_for_placeholder(scenario, place),
            word => vec![word],
        };
        let longer = |begun: &String| {
            let blank = if begun.is_empty() { "" } else { " " };
            let with = |word: &&str| format!("{begun}{blank}{word}");
            words.iter().map(with).collect::<Vec<_>>()
        };
        made = made.iter().flat_map(longer).collect();
    }
    made
}

/// Returns the names of the scenario's operations that can fill the given placeholder.
fn operation_names_for_placeholder<'a>(scenario: &'a Scenario, place: &str) -> Vec<&'a str> {
    let fits = |known: &&ClientOperation| kinds_for_placeholder(place).contains(&known.kind);
    let fitting = scenario.operations.iter().filter(fits);
    fitting.map(|known| known.name.as_str()).collect()
}

impl Claim {
    /// Returns the field's usual term for the claim, unless its sentence already says it plainly.
    pub(crate) fn standard_term(&self) -> Option<&'static str> {
        Some(match self {
            Self::Kept(_) => "durable",
            Self::Answered(_) => "available on both sides of a partition",
            Self::MajorityServed(_) => "highly available",
            Self::Shows { within, .. } if within.is_zero() => "strongly consistent",
            Self::Shows { .. } => "bounded staleness",
            Self::MinorityRefuses(_) => "no split brain",
            Self::OneWins(_) => "mutual exclusion",
            Self::CountsOnce(_) => "exactly once",
            Self::Ends(_) => "expires by TTL",
            _ => return None,
        })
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
