//! The grammar of claims. Every file, requirement and challenge is parsed here, so two wordings of one guarantee can't
//! get different verdicts.

use core::fmt;
use std::sync::LazyLock;

use kvorum::script::nearest;
use kvorum_base::internal::units;
use serde::Deserialize;

use crate::graph::{DesignGraph, GraphOperation};
use crate::guess::is_form_of;
use crate::part::CheckSubject;
use crate::read::select_operations;

use SystemGuarantee::{
    AtLeastOnce, Available, Durable, EvenLoad, EventuallyConsistent, ExactlyOnce, Expires,
    FewVersions, Fresh, Latency, Limited, Linearizable, MinorityRejects, MonotonicReads, OneWinner,
    Ordered, ReadYourWrites, Retained, Service, StaysDeleted, Store, StoresAgree,
};

/// The longest time that a claim may name, in days.
const DAYS_MAX: f64 = 366.0;
/// The most words that a placeholder stands for.
const PLACEHOLDER_WORDS_MAX: usize = 3;

/// What a claim promises. [`CLAIM_WORDINGS`] defines each guarantee. Times are in seconds.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum SystemGuarantee {
    Durable,
    AtLeastOnce,
    ExactlyOnce,
    Ordered,
    StoresAgree,
    EventuallyConsistent,
    ReadYourWrites,
    MonotonicReads,
    Linearizable,
    Fresh(f64),
    StaysDeleted,
    Expires(f64),
    Retained(f64),
    Available(AvailableTo),
    MinorityRejects,
    OneWinner,
    Limited(f64),
    Latency(f64),
    EvenLoad(f64),
    FewVersions(f64),
    Service(ServiceClaim),
    Store(StoreClaim),
}

/// The users that have to be served during an outage.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AvailableTo {
    Majority,
    MajorityAndConsumers,
    BothSides,
}

/// A guarantee that needs one of a store's data services.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum ServiceClaim {
    Atomic,
    /// A consumer that is down for this many seconds misses no change.
    Delivered(f64),
    IndexConverges,
    IndexIsFresh,
    NeverTorn,
    Migrated,
}

/// A requirement of the main store alone, by its ID in `requirements.toml`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StoreClaim(pub &'static str);

/// The path of the requirements of a store. The judge reads their scripts.
pub const STORE_REQUIREMENTS_FILE: &str = "lessons/requirements.toml";

#[derive(Deserialize)]
struct WrittenRequirement {
    id: String,
    claim: String,
    goal: String,
    anomaly: String,
    subjects: Vec<CheckSubject>,
}

static REQUIREMENTS: LazyLock<Vec<WrittenRequirement>> = LazyLock::new(|| {
    #[derive(Deserialize)]
    struct File {
        requirement: Vec<WrittenRequirement>,
    }
    let file: File = toml::from_str(kvorum_data_files::text(STORE_REQUIREMENTS_FILE))
        .expect("requirements.toml must be valid");
    file.requirement
});

impl StoreClaim {
    /// Returns what the requirement's result depends on.
    #[must_use]
    pub fn subjects(self) -> &'static [CheckSubject] {
        let found = REQUIREMENTS.iter().find(|it| it.id == self.0);
        &found.expect("requirements.toml must have the ID").subjects
    }
}

/// The faults under which a claim is judged. Each scope includes those before it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ClaimScope {
    Healthy,
    Outages,
    #[default]
    Always,
}

#[derive(Clone, Debug, PartialEq)]
pub struct SystemClaim {
    /// The sentence, which only names the claim in reports.
    pub text: String,
    pub guarantee: SystemGuarantee,
    /// The operations that the claim names. If it names no read, or no write, it is about all that it needs.
    pub operations: Vec<usize>,
    /// The emitted data that the claim names, such as `click`. Its writes are then only those events.
    pub event: Option<String>,
    pub scope: ClaimScope,
}

impl fmt::Display for SystemClaim {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

/// A guarantee and the ways to claim it.
#[derive(Clone, Copy)]
pub struct ClaimWording {
    pub guarantee: SystemGuarantee,
    /// The name of a violation, with its article.
    pub anomaly: &'static str,
    pub meaning: &'static str,
    /// The first is the usual one. `OP`, `TIME` and `NUMBER` are placeholders.
    pub sentences: &'static [&'static str],
}

macro_rules! wordings {
    ($($guarantee:expr, $anomaly:literal, $sentences:expr, $meaning:literal;)*) => {
        &[$(ClaimWording { guarantee: $guarantee, anomaly: $anomaly, meaning: $meaning, sentences: &$sentences }),*]
    };
}

/// The general claims, and then a store's requirements.
pub static CLAIM_WORDINGS: LazyLock<Vec<ClaimWording>> = LazyLock::new(|| {
    let required = REQUIREMENTS.iter().map(|it| ClaimWording {
        guarantee: Store(StoreClaim(&it.id)),
        anomaly: &it.anomaly,
        meaning: &it.goal,
        sentences: vec![it.claim.as_str()].leak(),
    });
    GENERAL_WORDINGS.iter().copied().chain(required).collect()
});

const GENERAL_WORDINGS: &[ClaimWording] = wordings! {
    Durable, "a lost write", ["durable", "durability", "no acknowledged OP is lost", "no data loss"],
        "After the faults end, some store has every acknowledged write, not counting other data or copies from a change stream.";
    AtLeastOnce, "a lost message", ["at least once", "at least once delivery", "no message is lost"],
        "Every acknowledged write, and every event that a read emits, reaches every store or consumer on its path.";
    ExactlyOnce, "a duplicate", ["exactly once", "exactly once processing", "each OP counts once", "effectively once"],
        "Every acknowledged increment takes effect in each of them, and none does so twice, even if a user retries after an error.";
    Ordered, "an out-of-order write", ["ordered", "in order", "ordered per key", "ordering"],
        "A write never replaces one that started after it was acknowledged.";
    StoresAgree, "permanent divergence", ["stores agree", "the stores agree", "stores converge"],
        "After the faults end, all stores on a write's path have the same value.";
    EventuallyConsistent, "permanent divergence", ["eventually consistent", "eventual consistency"],
        "The stores agree, and reads return their value once the caches' TTLs have passed.";
    ReadYourWrites, "a stale read", ["read-your-writes", "read your own writes"],
        "A read sees every write that was acknowledged to the same user.";
    MonotonicReads, "a read that goes back in time", ["monotonic reads", "monotonic"],
        "A user who has read a value never reads an older one.";
    Fresh(0.0), "a stale read", ["no stale reads", "OP shows every acknowledged OP", "read after write", "never stale"],
        "A read sees every write that was acknowledged before it started. Quorums with R + W > N give you this.";
    Linearizable, "a stale read", ["linearizable", "strongly consistent", "strong consistency", "linearizability"],
        "No read is stale, and once any user has read a value, nobody reads an older one, even while its write is in progress.";
    Fresh(0.0), "a stale read", ["at most TIME stale", "OP shows every acknowledged OP within TIME", "fresh within TIME"],
        "A read sees every write that was acknowledged at least this long before.";
    StaysDeleted, "a resurrected item", ["a deleted item stays deleted", "deletes are permanent"],
        "An acknowledged delete takes effect everywhere, and isn't undone.";
    Expires(0.0), "a value that outlives its deadline", ["expires within TIME", "a value expires within TIME", "a value ends within TIME"],
        "No read returns a value this long after it was written.";
    Retained(f64::INFINITY), "an early expiry", ["a value is kept for TIME", "a value is kept until it is deleted"],
        "No TTL removes a value from the main store before then.";
    Available(AvailableTo::Majority), "an outage", ["highly available", "available", "high availability", "no OP is refused by the majority"],
        "After a failover, requests succeed with any server, zone or region down, except from a side that is cut off.";
    Available(AvailableTo::MajorityAndConsumers), "a single point of failure", ["no single point of failure"],
        "The design is highly available, and its background work also continues with any server or zone down.";
    Available(AvailableTo::BothSides), "an outage", ["always available", "no OP is refused"],
        "Requests also succeed on the minority side of a network partition.";
    MinorityRejects, "split brain", ["no split brain", "the minority refuses every OP", "the minority rejects every OP"],
        "Clients on the minority side of a network partition can't write.";
    OneWinner, "a lock with two holders", ["mutual exclusion", "two clients cannot both OP", "two concurrent OP requests cannot both succeed"],
        "If two clients try to take the same lock, at most one can use it. With a TTL, the lock is a lease, which needs fencing. For a put, this is compare-and-set.";
    Limited(1.0), "an exceeded limit", ["rate limited", "the limit holds", "at most NUMBER times the limit gets through"],
        "No more requests get through than the limiter allows.";
    Latency(0.0), "a missed latency target", ["p99 under TIME", "p99 OP under TIME"],
        "In the load run, 99% of the requests succeed within this time.";
    EvenLoad(0.0), "a hot spot", ["no node does more than NUMBER times its share"],
        "One hot item's load is this even, in a cluster of two nodes per zone.";
    FewVersions(0.0), "a sibling explosion", ["reads find at most NUMBER versions", "OP finds at most NUMBER versions"],
        "A read returns at most this many siblings while bots write the item 500 times per second.";
    Service(ServiceClaim::Atomic), "an unfinished transaction", ["a transaction changes all of its keys or none"],
        "A transaction finishes and releases its locks, even if its coordinator crashes.";
    Service(ServiceClaim::Delivered(3_600.0)), "a missed change", ["a consumer gets every change after TIME offline"],
        "Each key's changes arrive in order, at least once.";
    Service(ServiceClaim::IndexConverges), "permanent divergence", ["the index converges to the table"],
        "Queries may lag, but they are right once the failure is over.";
    Service(ServiceClaim::IndexIsFresh), "a stale read", ["a query finds every acknowledged write"],
        "A successful query of the index never lags behind the table.";
    Service(ServiceClaim::NeverTorn), "a torn write", ["a large value is never torn"],
        "A read returns one whole upload, even if an uploader crashes.";
    Service(ServiceClaim::Migrated), "a lost write", ["the new cluster gets every acknowledged write"],
        "Clients keep writing during the copy, and the cutover succeeds.";
};

fn words(text: &str) -> Vec<&str> {
    let words = text
        .trim_end_matches('.')
        .split(|it: char| it.is_whitespace() || it == '-' || it == ',');
    words.filter(|it| !it.is_empty()).collect()
}

impl ClaimScope {
    pub const ALL: [Self; 3] = [Self::Healthy, Self::Outages, Self::Always];

    /// Returns the words that limit a claim to this scope.
    #[must_use]
    pub fn suffix(self) -> &'static str {
        match self {
            Self::Healthy => ", without failures",
            Self::Outages => ", even with a zone down",
            Self::Always => "",
        }
    }
}

impl ServiceClaim {
    /// Returns the setting that turns the service on.
    #[must_use]
    pub fn service_section(self) -> &'static str {
        match self {
            Self::Atomic => "transactions",
            Self::Delivered(_) => "stream",
            Self::IndexConverges | Self::IndexIsFresh => "index",
            Self::NeverTorn => "blobs",
            Self::Migrated => "migration",
        }
    }
}

/// Why a sentence isn't a claim.
#[derive(Debug)]
pub enum ClaimError {
    UnknownWording,
    /// The wording is known, but an operation, a time or a number in it is wrong.
    InvalidValue(String),
}

impl SystemClaim {
    #[must_use]
    pub fn new(text: &str, guarantee: SystemGuarantee) -> Self {
        Self {
            text: Vec::from_iter(text.split_whitespace()).join(" "),
            guarantee,
            operations: Vec::new(),
            event: None,
            scope: ClaimScope::Always,
        }
    }

    /// Returns a claim about the same operations, with another guarantee.
    #[must_use]
    pub fn with_guarantee(&self, guarantee: SystemGuarantee) -> Self {
        Self {
            guarantee,
            ..self.clone()
        }
    }

    /// Parses a claim such as `durable`, `get is linearizable` or `at most 5s stale, without failures`.
    pub fn parse(text: &str, graph: &DesignGraph) -> Result<Self, String> {
        let advice = match Self::parse_wording(text, &graph.operations) {
            Ok((claim, _)) => return Ok(claim),
            Err(ClaimError::InvalidValue(advice)) => advice,
            Err(ClaimError::UnknownWording) => {
                let all = CLAIM_WORDINGS.iter().flat_map(|it| it.sentences).copied();
                let usual = Vec::from_iter(CLAIM_WORDINGS.iter().map(|it| it.sentences[0]));
                match nearest(&text.trim().to_lowercase(), all) {
                    Some(similar) => format!("did you mean '{similar}'?"),
                    None => format!("use one of: {}", usual.join(", ")),
                }
            }
        };
        Err(format!(
            "{text:?} is not a claim that Kvorum can check; {advice}"
        ))
    }

    /// Parses a claim, and also returns the sentence of [`CLAIM_WORDINGS`] that it uses.
    pub fn parse_wording(
        text: &str,
        operations: &[GraphOperation],
    ) -> Result<(Self, &'static str), ClaimError> {
        let (lowercase, mut error) = (
            text.trim().to_lowercase().replace('<', " under "),
            ClaimError::UnknownWording,
        );
        let typed = words(&lowercase);
        let scoped = ClaimScope::ALL
            .into_iter()
            .find_map(|it| Some((it, typed.strip_suffix(&words(it.suffix())[..])?)));
        let (scope, typed) = scoped.unwrap_or((ClaimScope::Always, &typed));
        for subject in [
            &[][..],
            &["OP", "is"],
            &["OP", "are"],
            &["OP", "has"],
            &["OP"],
        ] {
            for wording in CLAIM_WORDINGS.iter() {
                for sentence in wording.sentences {
                    let Some(values) = match_pattern(&[subject, &words(sentence)].concat(), typed)
                    else {
                        continue;
                    };
                    if matches!(wording.guarantee, Store(_)) && scope != ClaimScope::Always {
                        return Err(ClaimError::InvalidValue(format!(
                            "it names its own failure, so write only '{sentence}'"
                        )));
                    }
                    let mut claim = Self {
                        scope,
                        ..Self::new(text, wording.guarantee)
                    };
                    match values
                        .iter()
                        .try_for_each(|(place, value)| claim.fill(place, value, operations))
                    {
                        Ok(()) => return Ok((claim, sentence)),
                        // Without a verb, a first word that isn't an operation is more likely a mistyped adverb.
                        Err(advice)
                            if subject.len() != 1
                                && matches!(error, ClaimError::UnknownWording) =>
                        {
                            error = ClaimError::InvalidValue(advice)
                        }
                        Err(_) => {}
                    }
                }
            }
        }
        Err(error)
    }

    fn fill(
        &mut self,
        placeholder: &str,
        text: &str,
        operations: &[GraphOperation],
    ) -> Result<(), String> {
        let amount = match placeholder {
            "OP" => {
                let selected = select_operations(operations, text)
                    .or_else(|_| select_operations(operations, &text.replace(' ', "-")))
                    .or_else(|advice| self.select_data(operations, text).ok_or(advice))?;
                self.operations
                    .extend((0..selected.len()).filter(|&it| selected[it]));
                return Ok(());
            }
            "TIME" => Some(units::parse_seconds(text)?)
                .filter(|it| (0.0..=DAYS_MAX * 86_400.0).contains(it))
                .ok_or_else(|| format!("'{text}': the time must be at most {DAYS_MAX} days"))?,
            // The sentence was split at a thousands separator.
            _ => {
                units::parse_count(text).or_else(|_| units::parse_count(&text.replace(' ', ",")))?
            }
        };
        self.guarantee = self.guarantee.with_amount(amount);
        Ok(())
    }

    /// Returns whether each operation uses the data that `text` names, or `None` if there is no such data.
    fn select_data(&mut self, operations: &[GraphOperation], text: &str) -> Option<Vec<bool>> {
        let is_named = |data: &String| is_form_of(text, &words(&data.to_lowercase()).join(" "));
        let mut events = operations.iter().filter_map(|it| it.pattern.emits.clone());
        self.event = events.find(is_named).or(self.event.take());
        // In "history shows every acknowledged message", the data stands only for its writes.
        let has_subject = !self.operations.is_empty();
        let selected = Vec::from_iter(operations.iter().map(|it| {
            it.pattern.emits.iter().any(is_named)
                || it.pattern.data.iter().any(is_named) && !(has_subject && it.is_read())
        }));
        selected.contains(&true).then_some(selected)
    }

    /// Returns whether the claim covers the event that an operation emits, if it emits one.
    #[must_use]
    pub fn is_about_event(&self, operations: &[GraphOperation], operation: usize) -> bool {
        let (emits, is_named) = (
            &operations[operation].pattern.emits,
            self.operations.contains(&operation),
        );
        let is_included = is_named || self.operations.is_empty();
        let reads_event = |it: usize| {
            operations[it].is_read()
                && operations[it].pattern.data == *emits
                && self.is_about(operations, it)
        };
        match self.guarantee {
            Limited(_) | Latency(_) => false,
            _ if self.event.is_some() => self.event == *emits,
            // A write's own runs follow its event too.
            AtLeastOnce | ExactlyOnce | Available(AvailableTo::MajorityAndConsumers) => {
                operations[operation].is_read()
                    && (self.operations.is_empty() || is_named && self.names_only_reads(operations))
            }
            Available(_) => is_included && emits.is_some() && operations[operation].is_read(),
            Durable | Ordered => is_named && self.names_only_reads(operations),
            guarantee => {
                guarantee.needs_reads() && emits.is_some() && (0..operations.len()).any(reads_event)
            }
        }
    }

    fn names_only_reads(&self, operations: &[GraphOperation]) -> bool {
        self.operations.iter().all(|&it| operations[it].is_read())
    }

    /// Returns whether the claim names an operation, or leaves open which ones of that kind it means.
    #[must_use]
    pub fn is_about(&self, operations: &[GraphOperation], operation: usize) -> bool {
        let is_other_kind =
            |&it: &usize| operations[it].is_read() != operations[operation].is_read();
        let is_per_request = matches!(self.guarantee, Available(_) | Limited(_) | Latency(_));
        let data = &operations[operation].pattern.data;
        if self.event.is_some() && self.event != *data && !is_per_request {
            return false;
        }
        let has_same_data = |&it: &usize| operations[it].pattern.data == *data;
        self.operations.is_empty()
            || self.operations.contains(&operation)
            || !is_per_request
                && self.operations.iter().all(is_other_kind)
                && self.operations.iter().any(has_same_data)
    }
}

/// Returns the typed words that stand for each placeholder, or `None` if the other words differ from the pattern.
fn match_pattern<'a>(pattern: &[&'a str], typed: &[&str]) -> Option<Vec<(&'a str, String)>> {
    let Some((&first, rest)) = pattern.split_first() else {
        return typed.is_empty().then(Vec::new);
    };
    if !first.starts_with(char::is_uppercase) {
        return match_pattern(rest, typed.strip_prefix(&[first])?);
    }
    (1..=typed.len().min(PLACEHOLDER_WORDS_MAX)).find_map(|count| {
        let mut values = match_pattern(rest, &typed[count..])?;
        values.insert(0, (first, typed[..count].join(" ")));
        Some(values)
    })
}

impl SystemGuarantee {
    /// Replaces the guarantee's time or number, if it has one.
    fn with_amount(mut self, amount: f64) -> Self {
        if let Fresh(it)
        | Expires(it)
        | Retained(it)
        | Limited(it)
        | Latency(it)
        | EvenLoad(it)
        | FewVersions(it)
        | Service(ServiceClaim::Delivered(it)) = &mut self
        {
            *it = amount;
        }
        self
    }

    #[must_use]
    pub fn wording(self) -> &'static ClaimWording {
        let found = CLAIM_WORDINGS
            .iter()
            .find(|it| it.guarantee.with_amount(0.0) == self.with_amount(0.0));
        found.expect("every guarantee has a wording")
    }

    /// Returns whether the guarantee is only about which writes a read sees.
    #[must_use]
    pub fn is_read_consistency(self) -> bool {
        matches!(
            self,
            ReadYourWrites | MonotonicReads | Linearizable | Fresh(_)
        )
    }

    /// Returns whether the guarantee depends on what reads return.
    #[must_use]
    pub fn needs_reads(self) -> bool {
        self.is_read_consistency()
            || matches!(self, EventuallyConsistent | StaysDeleted | Expires(_))
    }

    /// Returns whether the guarantee is about which requests succeed, as opposed to the data.
    #[must_use]
    pub fn is_about_responses(self) -> bool {
        matches!(self, Available(_) | MinorityRejects | Limited(_))
    }
}
