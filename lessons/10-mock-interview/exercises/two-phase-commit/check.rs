//! Checks for the two-phase commit exercise. The steps play the participants and the network: a lost message is a call
//! that is never made, and a duplicate is a call that is made twice. The adapters skip a message that no participant
//! could have sent, and `judge.rs` checks the coordinator's actions.

use std::collections::{BTreeMap, BTreeSet};

use kvorum::base::rng::Rng;

use self::judge::check_actions;
use crate::{Checks, Example, Step, Value, adapters, call, examples, properties};

pub(super) mod directed;
mod judge;

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "The rules hold when messages are lost, duplicated or late": 100 of generate_network_faults => check_actions;
        rule "The rules hold when the coordinator crashes": 150 of generate_crashes => check_actions;
        rule "The rules hold for concurrent transactions under all faults": 100 of generate_concurrent_transactions => check_actions;
    },
    adapters: adapters!(),
};

const TRANSACTIONS: [&str; 3] = ["t1", "t2", "t3"];
const PARTICIPANTS: [&str; 4] = ["p1", "p2", "p3", "p4"];
/// The latest crash point in a call. A decision takes a log record, a message to each participant and a reply.
const CRASH_ACTIONS_MAX: usize = PARTICIPANTS.len() + 2;

/// A step after `new`. The first field is the transaction, and the second is the sender or the participants.
enum Call<'a> {
    Begin(&'a str, Vec<&'a str>),
    Vote(&'a str, &'a str, bool),
    Ack(&'a str, &'a str),
    Inquiry(&'a str, &'a str),
    Retry(&'a str),
    Tick,
    Restart,
    /// A step that doesn't reach the learner's code.
    AdapterOnly,
}

impl<'a> Call<'a> {
    fn from_step(step: &'a Step) -> Option<Self> {
        use Value::{Bool, Int, Text};
        Some(match (step.method, step.with.as_slice()) {
            ("begin", [Text(txn), participants]) => Self::Begin(txn, participants.texts()?),
            ("on_vote", [Text(txn), Text(sender), Bool(yes)]) => Self::Vote(txn, sender, *yes),
            ("on_ack", [Text(txn), Text(sender)]) => Self::Ack(txn, sender),
            ("on_inquiry", [Text(txn), Text(sender)]) => Self::Inquiry(txn, sender),
            ("on_retry", [Text(txn)]) => Self::Retry(txn),
            ("tick", []) => Self::Tick,
            ("restart", []) => Self::Restart,
            ("crash_after", [Int(0..)]) | ("recipients", [Text(_), Text(_)]) => Self::AdapterOnly,
            _ => return None,
        })
    }
}

fn is_valid_case(steps: &[Step]) -> bool {
    let mut begun = BTreeSet::new();
    // Each participant of each transaction, with its vote once a step has shown it.
    let mut votes: BTreeMap<(&str, &str), Option<bool>> = BTreeMap::new();
    let keeps_vote = |vote: Option<&mut Option<bool>>, yes| {
        vote.is_some_and(|vote| *vote.get_or_insert(yes) == yes)
    };
    let is_valid = |step| match Call::from_step(step) {
        Some(Call::Begin(txn, participants)) => {
            TRANSACTIONS.contains(&txn)
                && begun.insert(txn)
                && !participants.is_empty()
                && participants.into_iter().all(|name| {
                    PARTICIPANTS.contains(&name) && votes.insert((txn, name), None).is_none()
                })
        }
        Some(Call::Vote(txn, sender, yes)) => keeps_vote(votes.get_mut(&(txn, sender)), yes),
        Some(Call::Inquiry(txn, sender)) => keeps_vote(votes.get_mut(&(txn, sender)), true),
        Some(Call::Ack(txn, sender)) => votes.contains_key(&(txn, sender)),
        Some(Call::Retry(txn)) => begun.contains(txn),
        Some(Call::Tick | Call::Restart | Call::AdapterOnly) => true,
        None => false,
    };
    steps.first() == Some(&call!("new")) && steps[1..].iter().all(is_valid)
}

fn examples() -> Vec<Example> {
    examples! {
        after vec![call!("new"), call!("begin", "t1", vec!["p1", "p2"])];
        "Every participant is asked to prepare": recipients("prepare", "t1") => vec!["p1", "p2"];
        "Two yes votes commit the transaction":
            on_vote("t1", "p1", true), on_vote("t1", "p2", true), recipients("commit", "t1") => vec!["client", "p1", "p2"];
        "A no vote prevents the commit":
            on_vote("t1", "p1", true), on_vote("t1", "p2", false), recipients("commit", "t1") => Value::List(vec![]);
        "A missing vote aborts the transaction on the third tick":
            on_vote("t1", "p1", true), tick(), tick(), tick(), recipients("abort", "t1") => vec!["client", "p1", "p2"];
        "A crash before the decision aborts the transaction":
            restart(), on_inquiry("t1", "p1"), on_inquiry("t1", "p2"), on_retry("t1"), recipients("abort", "t1") => vec!["client", "p1", "p2"];
    }
}

// Generators for random test cases.

fn generate_network_faults(rng: &mut Rng) -> Vec<Step> {
    random_steps(rng, &TRANSACTIONS[..1], 0.0)
}

fn generate_crashes(rng: &mut Rng) -> Vec<Step> {
    random_steps(rng, &TRANSACTIONS[..1], 0.15)
}

fn generate_concurrent_transactions(rng: &mut Rng) -> Vec<Step> {
    random_steps(rng, &TRANSACTIONS, 0.06)
}

/// Interleaves the calls for `transactions` with ticks and crashes.
fn random_steps(rng: &mut Rng, transactions: &[&str], crash_probability: f64) -> Vec<Step> {
    let mut queues = Vec::from_iter(
        transactions
            .iter()
            .map(|txn| random_transaction(rng, txn).into_iter()),
    );
    let tick_probability = [0.1, 0.2, 0.5][rng.index(3)];
    let mut steps = vec![call!("new")];
    while !queues.is_empty() {
        if rng.chance(crash_probability) {
            steps.push(match rng.chance(0.5) {
                true => call!("restart"),
                false => call!("crash_after", rng.index(CRASH_ACTIONS_MAX + 1)),
            });
        } else if rng.chance(tick_probability) {
            steps.push(call!("tick"));
        } else {
            let at = rng.index(queues.len());
            match queues[at].next() {
                Some(step) => steps.push(step),
                None => drop(queues.remove(at)),
            }
        }
    }
    steps
}

/// Returns the calls for one transaction, after the network has lost, duplicated and delayed some of its messages.
fn random_transaction(rng: &mut Rng, txn: &str) -> Vec<Step> {
    let mut unused = PARTICIPANTS.to_vec();
    let count = 1 + rng.index(unused.len());
    let participants = Vec::from_iter((0..count).map(|_| unused.remove(rng.index(unused.len()))));
    let (mut sent, mut questions) = (Vec::new(), vec![call!("on_retry", txn)]);
    for name in &participants {
        let yes = rng.chance(0.9);
        sent.push(call!("on_vote", txn, *name, yes));
        questions.extend(yes.then(|| call!("on_inquiry", txn, *name)));
    }
    sent.extend(participants.iter().map(|name| call!("on_ack", txn, *name)));

    let mut steps = Vec::from_iter(sent.iter().filter(|_| rng.chance(0.9)).cloned());
    for step in sent.iter().chain(&questions) {
        if rng.chance(0.4) {
            steps.insert(rng.index(steps.len() + 1), step.clone());
        }
    }
    [vec![call!("begin", txn, participants)], steps, questions].concat()
}
