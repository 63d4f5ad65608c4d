//! The `expect` command, which asserts a property of the cluster.

use core::time::Duration;

use super::SAMPLE_KEYS_USUAL;
use super::show_partitions::require_leaderless;
use super::words::{ArgumentCursor, Parsed, parse_choice};
use crate::base::time::{Pretty, nanos};
use crate::blocking::internal::{StorageUsage, storage_usage};
use crate::blocking::{CheckKind, Cluster, GetOptions, ServiceCheck, format_skipped_note};
use crate::check::{CheckVerdict, NOT_DECIDED, Verdict, Violation};
use crate::draw::timeline_text;
use crate::nearest::unknown_word_message;
use crate::node::{Node, Stats, full_key};
use crate::nodes::require_leader_based_mode;
use crate::printed::LineOutput;
use crate::script::{CheckResult, StepResult};
use crate::syntax::format_script_word;
use crate::values::{count, duration};
use crate::{Error, NodeId, Result};

/// The polling interval of `expect converged within=`, in simulated time.
const LOOK_EVERY: Duration = Duration::from_secs(1);
/// The width, in characters, of the timeline that explains a failed check.
const TEXT_COLUMNS: usize = 80;
/// The statistics that `expect stat` supports in addition to the nodes' counters.
const FIGURES: &[&str] = &["balance", "behind"];

/// A parsed `expect` check that is ready to run.
pub(crate) struct Expectation {
    name: &'static str,
    check: ClusterCheck,
}

/// Looks at a cluster, and says what does not hold.
type ClusterCheck = Box<dyn FnOnce(&mut Cluster) -> Result<CheckResult>>;

/// Returns the result of an assertion that compares one fact. `words` describes the fact, in case it doesn't match.
fn compare_fact(matches: bool, words: String) -> CheckResult {
    let verdict = matches
        .then_some(())
        .ok_or_else(|| Violation::new("the expectation is met", words));
    CheckResult {
        verdict,
        skipped: Vec::new(),
        timeline: None,
    }
}

fn nothing_to_check(reason: &str) -> CheckResult {
    CheckResult {
        verdict: Err(Violation::nothing_to_check(reason)),
        skipped: Vec::new(),
        timeline: None,
    }
}

impl Expectation {
    /// Runs the check.
    pub(crate) fn evaluate(self, cluster: &mut Cluster) -> Result<LineOutput> {
        let check = match (self.check)(cluster) {
            Err(error @ (Error::Unavailable { .. } | Error::Overloaded { .. })) => {
                let verdict = Err(Violation::new(NOT_DECIDED, error.to_string()));
                return Ok(
                    StepResult::Check(verdict_to_outcome(cluster, verdict, Vec::new)).into(),
                );
            }
            other => other?,
        };
        let discarded = match (self.name, &check.verdict) {
            ("no-lost-writes", Ok(())) => describe_discarded_write(cluster),
            _ => None,
        };
        let notes = format_skipped_note(&check.skipped)
            .into_iter()
            .chain(discarded);
        Ok(LineOutput {
            detail: notes.reduce(|first, second| format!("{first}. {second}")),
            ..StepResult::Check(check).into()
        })
    }
}

/// Describes a write that last-write-wins with hybrid clocks discarded without violating a guarantee, if there is one.
fn describe_discarded_write(cluster: &Cluster) -> Option<String> {
    let lost = cluster
        .check_order_kept()
        .err()
        .filter(|it| !it.is_unknown())?;
    Some(format!(
        "{lost}. conflict=lww allows this, because the later writer had not seen the earlier write"
    ))
}

/// A checker's verdict, with the operations that it names drawn.
fn verdict_to_outcome(
    cluster: &Cluster,
    verdict: Verdict,
    skipped: impl FnOnce() -> Vec<String>,
) -> CheckResult {
    let evidence = verdict
        .as_ref()
        .err()
        .map(|it| &it.operations)
        .filter(|it| !it.is_empty());
    CheckResult {
        timeline: evidence.map(|it| timeline_text(cluster.history(), it, TEXT_COLUMNS)),
        skipped: if has_finished_clean(&verdict) {
            skipped()
        } else {
            Vec::new()
        },
        verdict,
    }
}

/// Returns whether a check ran to its end without finding a violation.
fn has_finished_clean(verdict: &Verdict) -> bool {
    verdict
        .as_ref()
        .err()
        .is_none_or(Violation::has_nothing_to_check)
}

fn build_verdict_check(
    kind: CheckKind,
    check: impl FnOnce(&mut Cluster) -> Result<Verdict> + 'static,
) -> ClusterCheck {
    Box::new(move |cluster| {
        let verdict = check(cluster)?;
        Ok(verdict_to_outcome(cluster, verdict, || {
            cluster.skipped(kind)
        }))
    })
}

fn build_simple_check(kind: CheckKind, check: fn(&Cluster) -> Verdict) -> ClusterCheck {
    build_verdict_check(kind, move |cluster| Ok(check(cluster)))
}

/// `expect linearizable [K] [table=T]`.
fn parse_linearizable_check(
    words: &mut ArgumentCursor<'_>,
    table: Option<String>,
) -> Parsed<ClusterCheck> {
    let key = match words.remaining_count() {
        0 => None,
        _ => Some(words.next_bytes("a key")?),
    };
    let yes_or_no = |text: &str| parse_choice(text, &[("yes", true), ("no", false)]);
    if words.parse_setting("stale", yes_or_no)? == Some(true) {
        if key.is_some() || table.is_some() {
            let message = "stale=yes checks every key: remove the key and table=";
            return Err(words.place.error(words.line.end, message));
        }
        let check = Cluster::check_linearizable_with_stale_reads;
        return Ok(build_simple_check(CheckKind::Linearizable, check));
    }
    if key.is_none() && table.is_none() {
        return Ok(build_simple_check(
            CheckKind::Linearizable,
            Cluster::check_linearizable,
        ));
    }
    Ok(Box::new(move |cluster| {
        let id = cluster.table(table.as_deref())?;
        let key = key.map(|key| full_key(id, &key));
        let verdict = match &key {
            Some(key) => cluster.check_linearizable_key(key),
            None => cluster.check_linearizable_table(&table.unwrap_or_default())?,
        };
        let skipped = || cluster.skipped_by_linearizable(Some(id), key.as_ref());
        Ok(verdict_to_outcome(cluster, verdict, skipped))
    }))
}

/// `expect not CHECK`. One violation is proof, so it doesn't matter what else the check skipped. An unknown
/// result stays unknown.
fn negate_expectation(denied: Expectation) -> ClusterCheck {
    Box::new(move |cluster| {
        let check = (denied.check)(cluster)?;
        Ok(match CheckVerdict::from(&check.verdict) {
            CheckVerdict::Unknown => check,
            verdict => CheckResult {
                skipped: check.skipped,
                ..compare_fact(verdict == CheckVerdict::Fails, "it holds".to_owned())
            },
        })
    })
}

pub(super) fn parse_expectation(words: &mut ArgumentCursor<'_>) -> Parsed<Expectation> {
    let name = words.next_subcommand("a check")?;
    let takes_table = matches!(
        name,
        "linearizable" | "scan" | "available" | "version" | "owners"
    );
    let table = takes_table.then(|| words.setting_text("table")).flatten();
    let within = |words: &ArgumentCursor<'_>| words.parse_setting("within", duration);
    let check: ClusterCheck = match name {
        "converged" => {
            let within = within(words)?.unwrap_or_default();
            build_verdict_check(CheckKind::Converged, move |cluster| {
                wait_for_convergence(cluster, within)
            })
        }
        "no-lost-writes" => {
            build_simple_check(CheckKind::NoLostWrites, Cluster::check_no_lost_writes)
        }
        "linearizable" => parse_linearizable_check(words, table)?,
        "sessions" => build_simple_check(CheckKind::Sessions, Cluster::check_sessions),
        "causal" => build_simple_check(CheckKind::Causal, Cluster::check_causal),
        "no-resurrection" => {
            build_simple_check(CheckKind::NoResurrection, Cluster::check_no_resurrection)
        }
        "applied-once" => build_simple_check(CheckKind::AppliedOnce, Cluster::check_applied_once),
        "stays-absent" => build_simple_check(CheckKind::StaysAbsent, Cluster::check_stays_absent),
        "unambiguous" => build_simple_check(CheckKind::Unambiguous, Cluster::check_unambiguous),
        "bounded" => build_simple_check(CheckKind::Bounded, Cluster::check_bounded),
        "topology" => build_simple_check(CheckKind::Topology, Cluster::check_topology),
        "moved" => {
            let within = within(words)?.unwrap_or_default();
            build_verdict_check(CheckKind::Moved, move |cluster| {
                cluster.run_until_moved(within)
            })
        }
        "scan" => Box::new(move |cluster| {
            let (verdict, skipped) = cluster.check_scan_with_skips(table.as_deref())?;
            Ok(verdict_to_outcome(cluster, verdict, || skipped))
        }),
        "available" => {
            let key = words.next_bytes("a key")?;
            Box::new(move |cluster| {
                let verdict = cluster.check_available(table.as_deref(), &key)?;
                let mut down = cluster
                    .owners_in(&key, table.as_deref())
                    .unwrap_or_default();
                down.retain(|node| !cluster.is_up(*node));
                let skipped = (!down.is_empty()).then(|| {
                    format!(
                        "replicas that are down, which the read didn't need ({})",
                        format_nodes(&down)
                    )
                });
                Ok(verdict_to_outcome(cluster, verdict, || {
                    Vec::from_iter(skipped)
                }))
            })
        }
        "raft-safe" => build_simple_check(CheckKind::RaftSafe, Cluster::raft_safety),
        _ if let Ok(check) = parse_choice(name, ServiceCheck::NAMED) => {
            let within = within(words)?.unwrap_or_default();
            Box::new(move |cluster| {
                let (verdict, skipped) = cluster.services().check_within(check, within)?;
                Ok(verdict_to_outcome(cluster, verdict, || skipped))
            })
        }
        "leader" => parse_leader_check(words)?,
        "owners" => parse_owners_check(words, table)?,
        "version" => parse_version_check(words, table)?,
        "member" => parse_member_liveness_check(words)?,
        "stat" => parse_statistic_check(words)?,
        "took" => {
            let sign = parse_comparison(words)?;
            let bound = sign(nanos(words.parse_next("a time", duration)?) as f64);
            Box::new(move |cluster| {
                let none = || Error::invalid("no request has completed yet");
                let took = cluster.took().ok_or_else(none)?;
                let words = format!("it took {}", Pretty(took));
                Ok(bound.check_within_bound(nanos(took) as f64, words))
            })
        }
        _ if words.next_is("not") => {
            let twice = words.next_word("a check")?;
            let message = "'not' can appear only once, before a check";
            return Err(words.place.error(twice.column, message));
        }
        _ => negate_expectation(parse_expectation(words)?),
    };
    Ok(Expectation { name, check })
}

/// Advances simulated time until the replicas converge or `within` elapses.
fn wait_for_convergence(cluster: &mut Cluster, within: Duration) -> Result<Verdict> {
    let until = cluster.now().after(within);
    loop {
        let verdict = cluster.check_converged();
        if has_finished_clean(&verdict) || cluster.now() >= until {
            return Ok(verdict);
        }
        cluster.run_for(LOOK_EVERY.min(until.since(cluster.now())))?;
    }
}

/// Rejects a node that doesn't exist, because `expect not` would pass for any misspelled name.
fn require_nodes(cluster: &Cluster, nodes: &[NodeId]) -> Result<()> {
    nodes
        .iter()
        .try_for_each(|node| cluster.world().wall(*node).map(drop))
}

/// Parses `expect leader K n1`, which checks a key's current leader without waiting for an election.
fn parse_leader_check(words: &mut ArgumentCursor<'_>) -> Parsed<ClusterCheck> {
    let (key, expected) = (words.next_bytes("a key")?, words.parse_node()?);
    Ok(Box::new(move |cluster| {
        require_leader_based_mode(cluster, &key)?;
        require_nodes(cluster, &[expected])?;
        Ok(match cluster.partition_of(&key)?.leader {
            Some(leader) => compare_fact(
                leader == expected,
                format!("the leader is {leader}, not {expected}"),
            ),
            None => compare_fact(
                false,
                format!("{} has no leader now", format_script_word(&key)),
            ),
        })
    }))
}

/// Parses `expect owners K n1 n2`, which checks the replicas of a key.
fn parse_owners_check(
    words: &mut ArgumentCursor<'_>,
    table: Option<String>,
) -> Parsed<ClusterCheck> {
    let (key, expected) = (words.next_bytes("a key")?, words.parse_nodes()?);
    Ok(Box::new(move |cluster| {
        require_nodes(cluster, &expected)?;
        let owners = cluster.owners_in(&key, table.as_deref())?;
        let words = format!("the replicas are {}", format_nodes(&owners));
        Ok(compare_fact(owners == expected, words))
    }))
}

/// Formats nodes as a space-separated list.
pub(super) fn format_nodes(nodes: &[NodeId]) -> String {
    let names: Vec<String> = nodes.iter().map(ToString::to_string).collect();
    names.join(" ")
}

/// Parses `expect version K 3`, which checks a register's version with a SERIAL read.
fn parse_version_check(
    words: &mut ArgumentCursor<'_>,
    table: Option<String>,
) -> Parsed<ClusterCheck> {
    let (key, version) = (
        words.next_bytes("a key")?,
        words.parse_next("a version", count)?,
    );
    let via = words.parse_via()?;
    Ok(Box::new(move |cluster| {
        if !cluster.holds_registers(table.as_deref())? {
            return Err(Error::invalid(
                "only a register has a version: use a table with conflict=cas",
            ));
        }
        let options = GetOptions {
            table,
            via,
            read: Some(crate::node::Level::Serial),
            ..GetOptions::default()
        };
        let found: u64 = cluster.get(&key, &options)?.version;
        let words = format!("{} is at version {found}", format_script_word(&key));
        Ok(compare_fact(found == version, words))
    }))
}

/// Parses `expect member n3 dead via n1`, which checks how n1 sees n3. Without `via`, the check applies to every other
/// node that is up.
fn parse_member_liveness_check(words: &mut ArgumentCursor<'_>) -> Parsed<ClusterCheck> {
    const LIVENESS: &[(&str, &str)] =
        &[("alive", "alive"), ("suspect", "suspect"), ("dead", "dead")];
    let of = words.parse_node()?;
    let liveness = words.parse_next("alive, suspect or dead", |text| {
        parse_choice(text, LIVENESS)
    })?;
    let via = words.parse_via()?;
    Ok(Box::new(move |cluster| {
        require_nodes(cluster, &[of])?;
        require_nodes(cluster, via.as_slice())?;
        let others = || {
            let mut nodes = cluster.world().nodes_in_cluster_of(of);
            nodes.retain(|node| *node != of && cluster.is_up(*node));
            nodes
        };
        let observers = via.map_or_else(others, |via| vec![via]);
        if observers.is_empty() {
            return Ok(nothing_to_check("no other node is running"));
        }
        for via in observers {
            if let Err(words) = check_liveness(cluster, via, of, liveness)? {
                return Ok(compare_fact(false, words));
            }
        }
        let mut down = cluster.world().nodes_in_cluster_of(of);
        down.retain(|node| via.is_none() && *node != of && !cluster.is_up(*node));
        let skipped = (!down.is_empty())
            .then(|| format!("the views of nodes that are down ({})", format_nodes(&down)));
        Ok(verdict_to_outcome(cluster, Ok(()), || {
            Vec::from_iter(skipped)
        }))
    }))
}

/// Checks that the failure detector on node `via` reports node `of` with the given `liveness`.
fn check_liveness(
    cluster: &Cluster,
    via: NodeId,
    of: NodeId,
    liveness: &str,
) -> Result<core::result::Result<(), String>> {
    let view = cluster.view(via).ok_or_else(|| Error::Unavailable {
        detail: format!("{via} is down, so it has no view of the members"),
    })?;
    let found = view
        .iter()
        .find(|member| member.node == of)
        .map(|member| member.liveness.name());
    Ok(match found {
        Some(found) if found == liveness => Ok(()),
        Some(found) => Err(format!("{via} sees {of} as {found}")),
        None => Err(format!("{via} does not know about {of}")),
    })
}

/// A comparison of a statistic with a fixed number.
#[derive(Clone, Copy, Debug, PartialEq)]
enum StatisticBound {
    Below(f64),
    Above(f64),
    Exactly(f64),
}

impl StatisticBound {
    /// Whether a figure is within it; otherwise these words say what it is.
    fn check_within_bound(self, found: f64, words: String) -> CheckResult {
        let holds = match self {
            Self::Below(bound) => found < bound,
            Self::Above(bound) => found > bound,
            Self::Exactly(bound) => found == bound,
        };
        compare_fact(holds, words)
    }
}

type MakeBound = fn(f64) -> StatisticBound;

/// Parses the operator `<`, `>` or `is`, and returns the constructor of the matching bound.
fn parse_comparison(words: &mut ArgumentCursor<'_>) -> Parsed<MakeBound> {
    const SIGNS: &[(&str, MakeBound)] = &[
        ("<", StatisticBound::Below),
        (">", StatisticBound::Above),
        ("is", StatisticBound::Exactly),
    ];
    words.parse_next("<, > or is", |text| parse_choice(text, SIGNS))
}

/// Parses `expect stat NAME < 5`, which checks a statistic of the whole cluster or, with `via`, of one node.
fn parse_statistic_check(words: &mut ArgumentCursor<'_>) -> Parsed<ClusterCheck> {
    let word = words.next_word("a statistic")?;
    let counted = Stats::default();
    let names = counted.named().map(|(name, _)| name);
    let mut names: Vec<&str> = names.chain(FIGURES.iter().copied()).collect();
    for (name, _) in StorageUsage::default().named() {
        names.push(name);
    }
    let Some(name) = names.iter().find(|name| **name == word.text()).copied() else {
        let message = unknown_word_message("statistic", &word.text(), &names);
        return Err(words.place.error(word.column, message));
    };
    let sign = parse_comparison(words)?;
    let bound = sign(words.parse_next("a bound", |text| {
        let number = text.parse().ok().filter(|bound: &f64| bound.is_finite());
        let number = number.or_else(|| Some(count::<i64>(text).ok()? as f64));
        number.ok_or_else(|| format!("'{text}' is not a number"))
    })?);
    Ok(match name {
        "balance" => {
            let keys = words
                .parse_setting("keys", count)?
                .unwrap_or(SAMPLE_KEYS_USUAL);
            Box::new(move |cluster| {
                require_leaderless(cluster, "expect stat balance", "use 'show balance'")?;
                let found = cluster.balance(keys)?.max_over_mean;
                Ok(bound.check_within_bound(found, format!("balance is {found:.3}")))
            })
        }
        "behind" => Box::new(move |cluster| {
            let found = cluster.copies_behind()?;
            Ok(bound.check_within_bound(found as f64, format!("behind is {found}")))
        }),
        _ => {
            let via = words.parse_via()?;
            Box::new(move |cluster| {
                let found = read_statistic(cluster, via, name)?;
                if !cluster
                    .world()
                    .all_nodes()
                    .iter()
                    .any(|node| cluster.is_up(*node))
                {
                    return Ok(nothing_to_check("every node is down"));
                }
                let mut check =
                    bound.check_within_bound(found as f64, format!("{name} is {found}"));
                if via.is_none() && check.verdict.is_ok() {
                    check.skipped = cluster.describe_skipped_down_nodes("the statistics");
                }
                Ok(check)
            })
        }
    })
}

fn read_statistic(cluster: &Cluster, via: Option<NodeId>, name: &str) -> Result<u64> {
    require_nodes(cluster, via.as_slice())?;
    let figures = StorageUsage::default().named();
    if let Some(index) = figures.iter().position(|(known, _)| *known == name) {
        let mut total = 0;
        for node in cluster.world().all_nodes() {
            if via.map_or(cluster.is_up(node), |via| via == node) {
                total += storage_usage(cluster, node)?.named()[index].1;
            }
        }
        return Ok(total);
    }
    let down = |node| Error::Unavailable {
        detail: format!("{node} is down, so it has no statistics"),
    };
    let counted = match via {
        None => cluster.stats().total,
        Some(node) => {
            let running = cluster.world().node(node).map(Node::stats);
            running.ok_or_else(|| down(node))?
        }
    };
    let mut counted = counted.named();
    Ok(counted
        .find(|(known, _)| *known == name)
        .map_or(0, |(_, count)| count))
}
