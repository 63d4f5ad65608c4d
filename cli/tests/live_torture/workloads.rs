//! Clients that use expiring keys, moves and transactions, and the invariants that their results must satisfy.

use std::collections::BTreeMap;
use std::sync::atomic::Ordering;
use std::thread::sleep;
use std::time::{Duration, Instant};

use kvorum::base::rng::Rng;
use kvorum::{Error, NodeId, Result};
use kvorum_server::resp::{Resp, RespClient};

use crate::{TortureRun, reply};

const ACCOUNTS: [&str; 4] = ["{bank}a", "{bank}b", "{bank}c", "{bank}d"];
/// The first set shares a hash tag with `{jobs}todo`, and the others need a two-phase commit.
const WORKERS: [&str; 3] = ["{jobs}worker", "worker:1", "worker:2"];
const LEASES_PER_CLIENT: usize = 8;
/// The margin for a node's clock, which counts whole milliseconds and isn't read for every step of a request.
const CLOCK_MARGIN: Duration = Duration::from_millis(50);

/// One client's step. It gets a name that no other step has, and the state that the client keeps between steps.
pub type Workload = fn(&TortureRun, &str, &mut Rng, &mut Vec<Lease>) -> Result<()>;

/// The steps of each client. Two clients run each list, so that they compete for the same keys.
pub const WORKLOADS: [&[Workload]; 3] = [
    &[use_lease],
    &[rotate_log, add_job, claim_job, claim_job],
    &[transfer, transfer_watched, audit, watch_transient_key],
];

/// The counters that a run must raise above zero, or else an invariant was never checked.
pub const REQUIRED_COUNTS: [&str; 11] = [
    "leases read",
    "leases expired",
    "leases set again",
    "renames",
    "jobs claimed",
    "transfers",
    "transfers with WATCH",
    "transfers aborted",
    "audits",
    "transient keys noticed",
    "repairs that lost data",
];

/// Whether a write took effect, or `None` if its reply doesn't say.
pub type WriteEffect = Option<bool>;

pub fn effect_of<T>(result: &Result<T>, is_applied: impl FnOnce(&T) -> bool) -> WriteEffect {
    match result {
        Ok(reply) => Some(is_applied(reply)),
        Err(Error::Ambiguous { .. }) => None,
        Err(_) => Some(false),
    }
}

/// The writes that the final check compares with the cluster's data.
#[derive(Default)]
pub struct WriteJournal {
    /// The values that were appended to `log` or `{bank}log`.
    pub appended: Vec<(String, WriteEffect)>,
    /// The keys that `log` was renamed to.
    archives: Vec<(String, WriteEffect)>,
    jobs: Vec<(String, WriteEffect)>,
    /// The jobs that were moved to a worker's set.
    claims: Vec<(String, &'static str, WriteEffect)>,
}

/// A key with a short TTL that only one client uses.
pub struct Lease {
    key: String,
    value: String,
    expires_earliest: Instant,
    expires_latest: Instant,
    was_missing: bool,
}

fn text(reply: &Resp) -> String {
    match reply {
        Resp::Bulk(bytes) => str::from_utf8(bytes).unwrap().to_owned(),
        Resp::Nil => String::new(),
        other => panic!("expected a string, but got {other:?}"),
    }
}

fn texts(reply: &Resp) -> Vec<String> {
    match reply {
        Resp::Array(items) => items.iter().map(text).collect(),
        other => panic!("expected an array, but got {other:?}"),
    }
}

fn any_node(torture: &TortureRun, rng: &mut Rng) -> Result<RespClient> {
    let node = NodeId(rng.between(1, torture.nodes) as u32);
    torture.connect(node).ok_or_else(|| Error::Unavailable {
        detail: format!("{node} is down"),
    })
}

/// A lease lasts for its TTL and no longer. Once a node has reported it missing, no node shows it again.
fn use_lease(
    torture: &TortureRun,
    name: &str,
    rng: &mut Rng,
    leases: &mut Vec<Lease>,
) -> Result<()> {
    let (mut node, index) = (any_node(torture, rng)?, rng.index(LEASES_PER_CLIENT));
    let is_due = |lease: &Lease| {
        lease.was_missing || lease.expires_latest.elapsed() > Duration::from_secs(2)
    };
    let Some(lease) = leases
        .get_mut(index)
        .filter(|lease| !(is_due(lease) && rng.chance(0.2)))
    else {
        // A key whose SET fails is not used again, because an ambiguous write could still take effect.
        let old = (index < leases.len()).then(|| leases.swap_remove(index));
        let key = old
            .as_ref()
            .map_or_else(|| format!("lease:{name}"), |old| old.key.clone());
        let (ttl_ms, sent) = (rng.between(100, 600), Instant::now());
        reply(node.call(&["set", &key, name, "px", &ttl_ms.to_string()]))?;
        let ttl = Duration::from_millis(ttl_ms);
        leases.push(Lease {
            key,
            value: name.to_owned(),
            expires_earliest: sent + ttl.saturating_sub(CLOCK_MARGIN),
            expires_latest: Instant::now() + ttl + CLOCK_MARGIN,
            was_missing: false,
        });
        if old.is_some_and(|old| old.was_missing) {
            torture.count("leases set again");
        }
        return Ok(());
    };
    let sent = Instant::now();
    let found = text(&reply(node.call(&["get", &lease.key]))?);
    let are_clocks_right = !torture.was_clock_skewed.load(Ordering::SeqCst);
    let problem = match &*found {
        "" if are_clocks_right && Instant::now() < lease.expires_earliest => Some("expired early"),
        "" => None,
        _ if found != lease.value => Some("has an overwritten value"),
        _ if lease.was_missing => Some("came back after it had expired"),
        _ if are_clocks_right && sent > lease.expires_latest => Some("outlived its TTL"),
        _ => None,
    };
    if let Some(problem) = problem {
        torture.violated(
            &format!("a lease {problem}"),
            format!("{}={}", lease.key, lease.value),
        );
    }
    lease.was_missing |= found.is_empty();
    torture.count(if found.is_empty() {
        "leases expired"
    } else {
        "leases read"
    });
    Ok(())
}

/// Renames the log while other clients append to it.
fn rotate_log(torture: &TortureRun, name: &str, rng: &mut Rng, _: &mut Vec<Lease>) -> Result<()> {
    let (command, archive) = (
        ["rename", "renamenx"][rng.index(2)],
        format!("archive:{name}"),
    );
    let result = match any_node(torture, rng)?.call(&[command, "log", &archive]) {
        Ok(Resp::Error(why)) if why == "ERR no such key" => Ok(Resp::Integer(0)),
        other => reply(other),
    };
    let effect = effect_of(&result, |reply| *reply != Resp::Integer(0));
    torture.journal().archives.push((archive, effect));
    if effect == Some(true) {
        torture.count("renames");
    }
    Ok(())
}

fn add_job(torture: &TortureRun, name: &str, rng: &mut Rng, _: &mut Vec<Lease>) -> Result<()> {
    let result = reply(any_node(torture, rng)?.call(&["sadd", "{jobs}todo", name]));
    torture
        .journal()
        .jobs
        .push((name.to_owned(), effect_of(&result, |_| true)));
    Ok(())
}

/// Tries to move the newest job to a worker, as the other client may be doing at the same time.
fn claim_job(torture: &TortureRun, _: &str, rng: &mut Rng, _: &mut Vec<Lease>) -> Result<()> {
    let Some((job, _)) = torture.journal().jobs.last().cloned() else {
        return Ok(());
    };
    let worker = WORKERS[rng.index(WORKERS.len())];
    let result = reply(any_node(torture, rng)?.call(&["smove", "{jobs}todo", worker, &job]));
    let effect = effect_of(&result, |reply| *reply == Resp::Integer(1));
    torture.journal().claims.push((job, worker, effect));
    if effect == Some(true) {
        torture.count("jobs claimed");
    }
    Ok(())
}

/// Runs the commands in a transaction that also logs its name, and returns whether it committed.
fn commit(
    torture: &TortureRun,
    node: &mut RespClient,
    name: &str,
    commands: &[[&str; 3]],
) -> Result<bool> {
    let entry = format!("{name},");
    reply(node.call(&["multi"]))?;
    for words in commands.iter().chain([&["append", "{bank}log", &entry]]) {
        reply(node.call(words))?;
    }
    let result = reply(node.call(&["exec"])).map(|reply| reply != Resp::NilArray);
    let effect = effect_of(&result, |is_committed| *is_committed);
    torture.journal().appended.push((entry, effect));
    result
}

fn two_accounts(rng: &mut Rng) -> [usize; 2] {
    let from = rng.index(ACCOUNTS.len());
    [
        from,
        (from + 1 + rng.index(ACCOUNTS.len() - 1)) % ACCOUNTS.len(),
    ]
}

fn transfer(torture: &TortureRun, name: &str, rng: &mut Rng, _: &mut Vec<Lease>) -> Result<()> {
    let ([from, to], amount) = (two_accounts(rng), rng.between(1, 1000).to_string());
    let commands = [
        ["decrby", ACCOUNTS[from], &amount],
        ["incrby", ACCOUNTS[to], &amount],
    ];
    assert!(commit(
        torture,
        &mut any_node(torture, rng)?,
        name,
        &commands
    )?);
    torture.count("transfers");
    Ok(())
}

/// Writes balances that the client computed, so a change that WATCH misses makes the total wrong.
fn transfer_watched(
    torture: &TortureRun,
    name: &str,
    rng: &mut Rng,
    _: &mut Vec<Lease>,
) -> Result<()> {
    let (mut node, [from, to]) = (any_node(torture, rng)?, two_accounts(rng));
    reply(node.call(&["watch", ACCOUNTS[from], ACCOUNTS[to]]))?;
    let (before, amount) = (balances(torture, &mut node)?, rng.between(1, 1000) as i64);
    let [less, more] =
        [before[from] - amount, before[to] + amount].map(|balance| balance.to_string());
    let commands = [["set", ACCOUNTS[from], &less], ["set", ACCOUNTS[to], &more]];
    torture.count(match commit(torture, &mut node, name, &commands)? {
        true => "transfers with WATCH",
        false => "transfers aborted",
    });
    Ok(())
}

/// Reads all accounts, and checks that their balances add up to zero.
fn balances(torture: &TortureRun, node: &mut RespClient) -> Result<Vec<i64>> {
    let found = texts(&reply(node.call(&[&["mget"][..], &ACCOUNTS].concat()))?);
    let balances: Vec<i64> = found.iter().map(|text| text.parse().unwrap_or(0)).collect();
    if balances.iter().sum::<i64>() != 0 {
        torture.violated("the balances don't add up to zero", format!("{found:?}"));
    }
    Ok(balances)
}

fn audit(torture: &TortureRun, _: &str, rng: &mut Rng, _: &mut Vec<Lease>) -> Result<()> {
    balances(torture, &mut any_node(torture, rng)?)?;
    torture.count("audits");
    Ok(())
}

/// A transaction must abort if another client has created and deleted the watched key.
fn watch_transient_key(
    torture: &TortureRun,
    name: &str,
    rng: &mut Rng,
    _: &mut Vec<Lease>,
) -> Result<()> {
    let (mut watcher, mut writer) = (any_node(torture, rng)?, any_node(torture, rng)?);
    let key = format!("transient:{name}");
    reply(watcher.call(&["watch", &key]))?;
    reply(writer.call(&["set", &key, "1"]))?;
    reply(writer.call(&["del", &key]))?;
    reply(watcher.call(&["multi"]))?;
    reply(watcher.call(&["set", &key, "2"]))?;
    match reply(watcher.call(&["exec"]))? {
        Resp::NilArray => torture.count("transient keys noticed"),
        _ => torture.violated("WATCH missed a key that was created and deleted", key),
    }
    Ok(())
}

impl TortureRun {
    pub fn run_workload(
        &self,
        client: u32,
        steps: &[Workload],
        mut rng: Rng,
        is_over: impl Fn() -> bool,
    ) {
        let mut leases = Vec::new();
        for number in (0..).take_while(|_| !is_over()) {
            sleep(Duration::from_millis(rng.below(16)));
            let step = steps[rng.index(steps.len())];
            // Requests are expected to fail during faults. Each step has recorded the effects that matter.
            drop(step(
                self,
                &format!("{client}.{number}"),
                &mut rng,
                &mut leases,
            ));
        }
    }

    /// Checks that every acknowledged value is in exactly one place, and that no rejected value is anywhere.
    pub fn check_conservation(&self) {
        let read = |words: &[&str]| self.insist(|node| reply(node.call(words)).ok());
        let journal = self.journal();
        let mut logs = text(&read(&["get", "log"])) + &text(&read(&["get", "{bank}log"]));
        for (archive, effect) in &journal.archives {
            let log = text(&read(&["get", archive]));
            self.check_copies(
                "a renamed key",
                archive,
                *effect,
                usize::from(!log.is_empty()),
            );
            logs += &log;
        }
        let mut copies = BTreeMap::new();
        for value in logs.split_inclusive(',') {
            *copies.entry(value).or_default() += 1;
        }
        for (value, effect) in &journal.appended {
            self.check_copies(
                "an appended value",
                value,
                *effect,
                copies.remove(&**value).unwrap_or(0),
            );
        }
        assert!(copies.is_empty(), "no client appended {copies:?}");

        let mut places: BTreeMap<String, Vec<&str>> = BTreeMap::new();
        for set in ["{jobs}todo"].into_iter().chain(WORKERS) {
            for job in texts(&read(&["smembers", set])) {
                places.entry(job).or_default().push(set);
            }
        }
        for (job, effect) in &journal.jobs {
            let sets = places.remove(job).unwrap_or_default();
            self.check_copies("a job", job, *effect, sets.len());
            let claims = || journal.claims.iter().filter(|claim| claim.0 == *job);
            let won: Vec<_> = claims()
                .filter(|claim| claim.2 == Some(true))
                .map(|claim| claim.1)
                .collect();
            let may_hold = |set: &&str| {
                *set == "{jobs}todo"
                    || claims().any(|claim| claim.1 == *set && claim.2 != Some(false))
            };
            if !(won.is_empty() || won == sets) || !sets.iter().all(may_hold) {
                self.violated(
                    "SMOVE's replies don't match the sets",
                    format!("{job} went to {won:?} and is in {sets:?}"),
                );
            }
        }
        assert!(places.is_empty(), "no client added {places:?}");
        self.insist(|node| balances(self, node).ok());
    }

    fn check_copies(&self, kind: &str, name: &str, effect: WriteEffect, copies: usize) {
        let problem = match (effect, copies) {
            (_, 2..) => "was duplicated",
            (Some(true), 0) => "was lost",
            (Some(false), 1) => "exists although its write failed",
            _ => return,
        };
        self.violated(&format!("{kind} {problem}"), name.to_owned());
    }
}
