//! Checks for the SWIM exercise. A cluster of the learner's nodes must detect failed nodes in time and never mark a
//! live node as dead.

use kvorum::base::rng::Rng;

use crate::{Checks, Done, Example, Step, Value, Wrong, adapters, call, examples, properties};

mod directed;

use directed::{
    belief_merge_case, check_against_model, check_round_robin_pings, check_seeded_order,
    each_ack_path_case, each_message_kind_case, late_ack, long_silence, many_rounds,
    refutation_case, same_seed_steps, second_suspicion, silence_among_six, silence_among_three,
};

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "Each kind of message gets the right response": 1 of each_message_kind_case => check_against_model;
        rule "The higher incarnation wins, and then the worse status": 1 of belief_merge_case => check_against_model;
        rule "A node refutes a claim that it is suspect or dead": 1 of refutation_case => check_against_model;
        rule "An unanswered ping leads to two ping-reqs and a suspicion": 1 of silence_among_six => check_against_model;
        rule "A node with one possible helper asks that one": 1 of silence_among_three => check_against_model;
        rule "A direct or forwarded ack prevents a suspicion": 1 of each_ack_path_case => check_against_model;
        rule "An ack counts only for its own target": 1 of late_ack => check_against_model;
        rule "A suspect is marked as dead after 8 periods and stays dead": 1 of long_silence => check_against_model;
        rule "Each suspicion has its own timeout": 1 of second_suspicion => check_against_model;
        rule "Each round pings every member once, in a new order": 1 of many_rounds => check_round_robin_pings;
        rule "All random choices come from the node's generator": 1 of same_seed_steps => check_seeded_order;
        rule "Every node marks a stopped node as dead in time": 15 of generate_node_failure => check_detection_time;
        rule "A detected failure spreads quickly to every node": 15 of generate_failure_in_largest_cluster => check_gossip_spreads;
        rule "A live node is never marked as dead": 25 of generate_loss_and_pause => check_no_false_deaths;
        rule "The cluster recovers after a network partition heals": 12 of generate_partition => check_rejoin_after_partition;
    },
    adapters: adapters!(),
};

const NODES_MAX: u64 = 6;
const LOSS_PERCENT_MAX: u64 = 10;
/// The maximum length of a test case, in protocol periods.
const PERIODS_MAX: u64 = 60;
/// The suspicion timeout: the number of protocol periods that a suspect has to refute the suspicion.
const SUSPICION_PERIODS: u64 = 8;
/// The longest pause after which a suspect can still refute in time, in protocol periods.
const PAUSE_MAX: u64 = 3;
/// The number of protocol periods allowed for news of a failure to reach every node. It usually takes one or two.
const SPREAD_MAX: u64 = 4;
/// The number of protocol periods allowed for all nodes to see each other as alive after a partition heals. It usually
/// takes two to five.
const JOINED_AFTER: u64 = 16;

fn examples() -> Vec<Example> {
    let nobody = || Value::List(vec![]);
    examples! {
        after vec![call!("new", 3, 0, 1)];
        "A stopped node is eventually marked as dead": stop("n3"), run(20), status("n1", "n3") => "dead";
        "No node is suspected when every node responds": run(20) => nobody();
        "Indirect pings keep one broken link from causing a suspicion":
            cut(vec!["n1"], vec!["n2"]), run(20) => nobody();
        "A node is marked as alive again after a short pause":
            pause("n3"), run(4), wake("n3"), run(12), status("n1", "n3") => "alive";
    }
}

fn to_u64(value: Option<&Value>) -> Option<u64> {
    value?.int()?.try_into().ok()
}

fn is_valid_case(steps: &[Step]) -> bool {
    let mut clusters = steps.chunk_by(|one, next| one.on == next.on);
    clusters.all(|steps| steps[0].method == "new" && is_valid_cluster_case(steps))
}

fn is_valid_cluster_case(steps: &[Step]) -> bool {
    let Some(([size, loss, seed], rest)) = steps
        .split_first()
        .and_then(|(new, rest)| Some((<&[Value; 3]>::try_from(new.with.as_slice()).ok()?, rest)))
    else {
        return false;
    };
    let size = to_u64(Some(size)).unwrap_or(0);
    let is_node = |name: &str| {
        let number = name
            .strip_prefix('n')
            .and_then(|number| number.parse().ok());
        number.is_some_and(|number| (1..=size).contains(&number))
    };
    let are_nodes = |value: &Value| match value.text() {
        Some(name) => is_node(name),
        None => value
            .texts()
            .is_some_and(|names| !names.is_empty() && names.into_iter().all(is_node)),
    };
    let runs = rest.iter().filter(|step| step.method == "run");
    let periods: Option<Vec<u64>> = runs.map(|run| to_u64(run.with.first())).collect();
    let is_cluster = (2..=NODES_MAX).contains(&size)
        && to_u64(Some(loss)).is_some_and(|loss| loss <= LOSS_PERCENT_MAX)
        && to_u64(Some(seed)).is_some();
    if rest.iter().any(directed::is_direct) {
        return is_cluster && directed::are_valid_direct_calls(size, rest);
    }
    is_cluster
        && periods.is_some_and(|periods| periods.iter().sum::<u64>() <= PERIODS_MAX)
        && rest.iter().all(|step| match step.method {
            "run" => step.with.len() == 1,
            "heal" => step.with.is_empty(),
            "cut" | "status" => step.with.len() == 2 && step.with.iter().all(are_nodes),
            "new" => false,
            _ => step.with.len() == 1 && step.with.iter().all(are_nodes),
        })
}

// Generators for random test cases.

fn node_name(node: u64) -> String {
    format!("n{node}")
}

fn cluster_startup_steps(rng: &mut Rng, size: u64, loss: u64) -> Vec<Step> {
    vec![
        call!("new", size, loss, rng.below(1_000)),
        call!("run", rng.between(1, 5)),
    ]
}

fn generate_node_failure(rng: &mut Rng) -> Vec<Step> {
    let size = rng.between(2, NODES_MAX);
    generate_failure_in_cluster(size, rng)
}

/// Generates a failure in the largest cluster, where a node that ignores gossip takes longest to detect it.
fn generate_failure_in_largest_cluster(rng: &mut Rng) -> Vec<Step> {
    generate_failure_in_cluster(NODES_MAX, rng)
}

fn generate_failure_in_cluster(size: u64, rng: &mut Rng) -> Vec<Step> {
    let mut steps = cluster_startup_steps(rng, size, 0);
    steps.push(call!("stop", node_name(rng.between(1, size))));
    steps.push(call!("run", detection_periods_max(size)));
    steps
}

/// Generates a run with continuous message loss, in which one node pauses briefly.
fn generate_loss_and_pause(rng: &mut Rng) -> Vec<Step> {
    let size = rng.between(2, NODES_MAX);
    let loss = rng.below(LOSS_PERCENT_MAX + 1);
    let mut steps = cluster_startup_steps(rng, size, loss);
    let paused = node_name(rng.between(1, size));
    steps.push(call!("pause", paused.as_str()));
    steps.push(call!("run", rng.between(1, PAUSE_MAX)));
    steps.push(call!("wake", paused));
    steps.push(call!("run", 12));
    steps
}

fn generate_partition(rng: &mut Rng) -> Vec<Step> {
    let size = rng.between(4, NODES_MAX);
    let mut steps = cluster_startup_steps(rng, size, 0);
    let names: Vec<String> = (1..=size).map(node_name).collect();
    let (here, there) = names.split_at(2);
    let [here, there] = [here, there].map(|names| Value::from(names.to_vec()));
    steps.push(call!("cut", here.clone(), there.clone()));
    steps.push(call!("cut", there, here));
    steps.push(call!("run", rng.between(2, 25)));
    steps.push(call!("heal"));
    steps.push(call!("run", JOINED_AFTER));
    steps.push(call!("run", 5));
    steps
}

// Property checks, which validate the results of the learner's code.

/// Returns the number of protocol periods within which every node must detect a failure, even without gossip. A node
/// pings the failed member by the end of its next round, suspects it one period later, and then waits for the suspicion
/// timeout. The result includes two periods of slack.
fn detection_periods_max(size: u64) -> u64 {
    2 * (size - 1) + SUSPICION_PERIODS + 4
}

/// A change in the status that `observer` assigns to `member`.
struct MemberStatusChange<'a> {
    period: u64,
    observer: &'a str,
    member: &'a str,
    status: &'a str,
}

/// The faults injected into a cluster, and the status changes that its nodes reported.
#[derive(Default)]
struct ClusterHistory<'a> {
    size: u64,
    loses: bool,
    now: u64,
    stopped: Vec<(&'a str, u64)>,
    /// Each pause as the node's name, the start period and the end period, if it has ended.
    pauses: Vec<(&'a str, u64, Option<u64>)>,
    /// The period in which the network last healed, if it has.
    healed: Option<u64>,
    is_cut: bool,
    changes: Vec<MemberStatusChange<'a>>,
}

impl<'a> ClusterHistory<'a> {
    /// Builds the history from the completed calls. Returns `None` unless the last call was `run`.
    fn from_calls(done: &'a [Done]) -> Result<Option<Self>, Wrong> {
        let mut story = Self::default();
        for Done { step, answer } in done {
            let node = step.with.first().and_then(Value::text).unwrap_or("");
            let count = to_u64(step.with.first()).unwrap_or(0);
            match step.method {
                "new" => {
                    story.size = count;
                    story.loses = to_u64(step.with.get(1)) != Some(0);
                }
                "stop" => story.stopped.push((node, story.now)),
                "pause" => story.pauses.push((node, story.now, None)),
                "wake" => {
                    let pauses = story.pauses.iter_mut().filter(|pause| pause.0 == node);
                    pauses.for_each(|pause| pause.2 = pause.2.or(Some(story.now)));
                }
                "cut" => story.is_cut = true,
                "heal" => (story.is_cut, story.healed) = (false, Some(story.now)),
                "run" => {
                    story.now += count;
                    story.record_changes(answer)?;
                }
                _ => {}
            }
        }
        let ran = done.last().is_some_and(|done| done.step.method == "run");
        Ok(ran.then_some(story))
    }

    fn record_changes(&mut self, answer: &'a Value) -> Result<(), Wrong> {
        for change in answer.items().unwrap_or_default() {
            let fields = change.items().unwrap_or_default();
            let [period, observer, member, status] = fields else {
                continue;
            };
            let status = status
                .text()
                .filter(|status| ["alive", "suspect", "dead"].contains(status));
            self.changes.push(MemberStatusChange {
                period: to_u64(Some(period)).unwrap_or(0),
                observer: observer.text().unwrap_or(""),
                member: member.text().unwrap_or(""),
                status: status.ok_or_else(|| {
                    Wrong::rule("`status` must return \"alive\", \"suspect\" or \"dead\".")
                })?,
            });
        }
        Ok(())
    }

    /// Returns whether stopped nodes were the only faults.
    fn has_only_crashes(&self) -> bool {
        !self.loses && !self.is_cut && self.healed.is_none() && self.pauses.is_empty()
    }

    /// Returns the status that `observer` currently assigns to `member`, and the period in which it last changed.
    fn status_seen_by(&self, observer: &str, member: &str) -> (&'a str, u64) {
        let changes = self.changes.iter().rev();
        let mut own =
            changes.filter(|change| (change.observer, change.member) == (observer, member));
        own.next()
            .map_or(("alive", 0), |change| (change.status, change.period))
    }

    /// Returns every `(observer, member)` pair of distinct nodes in which the observer is still running.
    fn observer_member_pairs(&self) -> Vec<(String, String)> {
        let names = || (1..=self.size).map(node_name);
        let lives = |name: &String| self.stopped.iter().all(|(stopped, _)| stopped != name);
        let living = names().filter(lives);
        let pairs =
            living.flat_map(|observer| names().map(move |member| (observer.clone(), member)));
        pairs
            .filter(|(observer, member)| observer != member)
            .collect()
    }
}

fn check_detection_time(done: &[Done]) -> Result<(), Wrong> {
    let Some(story) = ClusterHistory::from_calls(done)?.filter(ClusterHistory::has_only_crashes)
    else {
        return Ok(());
    };
    for (stopped, at) in &story.stopped {
        let due = at + detection_periods_max(story.size);
        let late = story
            .observer_member_pairs()
            .into_iter()
            .find(|(observer, member)| {
                member == stopped
                    && story.now >= due
                    && story.status_seen_by(observer, member).0 != "dead"
            });
        if let Some((observer, member)) = late {
            let (status, since) = story.status_seen_by(&observer, &member);
            let what = match status {
                "suspect" => {
                    format!("has suspected it since period {since} but hasn't marked it as dead")
                }
                _ => "still considers it alive".to_owned(),
            };
            return Err(Wrong::rule(format!(
                "{stopped} stopped in period {at}. In period {due}, {observer} {what}. A node must ping every other \
                 member once per round. A member that doesn't respond becomes suspect at the end of the period, and \
                 dead {SUSPICION_PERIODS} periods later."
            )));
        }
    }
    Ok(())
}

fn check_gossip_spreads(done: &[Done]) -> Result<(), Wrong> {
    let Some(story) = ClusterHistory::from_calls(done)?.filter(ClusterHistory::has_only_crashes)
    else {
        return Ok(());
    };
    for (stopped, _) in &story.stopped {
        let mut deaths = story
            .changes
            .iter()
            .filter(|change| change.member == *stopped && change.status == "dead");
        let Some(first) = deaths.next() else { continue };
        let due = first.period + SPREAD_MAX;
        let late = story
            .observer_member_pairs()
            .into_iter()
            .find(|(observer, member)| {
                let (status, since) = story.status_seen_by(observer, member);
                member == stopped && story.now > due && (status != "dead" || since > due)
            });
        if let Some((observer, _)) = late {
            return Err(Wrong::rule(format!(
                "{} marked {stopped} as dead in period {}. {observer} still didn't know {SPREAD_MAX} periods later, \
                 although both nodes sent and received messages in every period. Every message must carry the \
                 sender's beliefs about all members.",
                first.observer, first.period
            )));
        }
    }
    Ok(())
}

fn check_no_false_deaths(done: &[Done]) -> Result<(), Wrong> {
    let Some(story) = ClusterHistory::from_calls(done)? else {
        return Ok(());
    };
    let is_long =
        |(_, from, to): &(&str, u64, Option<u64>)| to.unwrap_or(story.now) - from > PAUSE_MAX;
    if story.is_cut || story.healed.is_some() || story.pauses.iter().any(is_long) {
        return Ok(());
    }
    let lives = |change: &&MemberStatusChange<'_>| {
        story
            .stopped
            .iter()
            .all(|(stopped, _)| *stopped != change.member)
    };
    let Some(wrong) = story
        .changes
        .iter()
        .filter(lives)
        .find(|change| change.status == "dead")
    else {
        return Ok(());
    };
    let paused = story.pauses.iter().find(|(node, ..)| *node == wrong.member);
    let what = match paused {
        Some((_, from, _)) => {
            format!("was only paused, starting in period {from}, for at most {PAUSE_MAX} periods")
        }
        None => "was healthy the whole time".to_owned(),
    };
    Err(Wrong::rule(format!(
        "{} marked {} as dead in period {}, but that node {what}. A suspect has {SUSPICION_PERIODS} periods to refute the \
         suspicion, and it learns about the suspicion from the nodes that ping it.",
        wrong.observer, wrong.member, wrong.period
    )))
}

fn check_rejoin_after_partition(done: &[Done]) -> Result<(), Wrong> {
    let Some(story) = ClusterHistory::from_calls(done)? else {
        return Ok(());
    };
    let Some(healed) = story.healed.filter(|_| !story.is_cut && !story.loses) else {
        return Ok(());
    };
    let due = healed + JOINED_AFTER;
    if story.now < due || !story.pauses.is_empty() || !story.stopped.is_empty() {
        return Ok(());
    }
    for (observer, member) in story.observer_member_pairs() {
        let (status, since) = story.status_seen_by(&observer, &member);
        if status != "alive" {
            return Err(Wrong::rule(format!(
                "The network healed in period {healed}, but {observer} has considered {member} {status} since \
                 period {since}. {observer} must keep pinging {member}, so that {member} learns about that status \
                 and can refute it."
            )));
        }
        if since > due {
            return Err(Wrong::rule(format!(
                "The network healed in period {healed}, but {observer} was still changing the status of {member} in \
                 period {since}. An old update must never win over a higher incarnation."
            )));
        }
    }
    Ok(())
}
