//! Directed checks for the SWIM exercise. They call node n1 directly, with no network, and compare every message that
//! it sends with the rules of the task.
//!
//! The model follows the node's random choices, and accepts both outcomes wherever the task allows two readings.

use std::collections::BTreeMap;

use kvorum::base::rng::Rng;

use super::{NODES_MAX, PERIODS_MAX, SUSPICION_PERIODS, node_name, to_u64};
use crate::{Done, Step, Value, Wrong, call, record};

/// The node under test.
const ME: &str = "n1";
/// The statuses, from best to worst.
const STATUSES: [&str; 3] = ["alive", "suspect", "dead"];
const ALIVE: usize = 0;
const SUSPECT: usize = 1;
const DEAD: usize = 2;
const HELPERS: u64 = 2;
const INCARNATION_MAX: u64 = 9;
/// The number of rounds in one order that shows that the order isn't random. With five other members, a correct node
/// does this once in 200 million runs.
const SAME_ROUNDS: usize = 5;

/// An incarnation and an index into [`STATUSES`]. The greater pair wins a merge.
type Rank = (u64, usize);

fn parse_rank(belief: &Value) -> Option<Rank> {
    let [incarnation, status] = belief.items()? else {
        return None;
    };
    let status = STATUSES.iter().position(|it| Some(*it) == status.text())?;
    Some((to_u64(Some(incarnation))?, status))
}

fn parse_beliefs(value: &Value) -> Option<BTreeMap<&str, Rank>> {
    let Value::Map(pairs) = value else {
        return None;
    };
    let pairs = pairs.iter();
    pairs
        .map(|(member, belief)| Some((member.text()?, parse_rank(belief)?)))
        .collect()
}

fn describe_rank((incarnation, status): Rank) -> String {
    format!("{} at incarnation {incarnation}", STATUSES[status])
}

/// Returns whether `step` calls n1 directly instead of running the cluster.
pub(super) fn is_direct(step: &Step) -> bool {
    ["begin_period", "half_period", "receive", "ack", "pings"].contains(&step.method)
}

/// Returns whether a real cluster of `size` nodes could make these calls on n1, in this order.
pub(super) fn are_valid_direct_calls(size: u64, calls: &[Step]) -> bool {
    let is_member = |member: &str| (1..=size).any(|node| node_name(node) == member);
    let has_pings = calls.iter().any(|step| step.method == "pings");
    let (mut periods, mut halves) = (0, 0);
    calls.iter().all(|step| {
        let texts: Vec<&str> = step.with.iter().filter_map(Value::text).collect();
        match (step.method, step.with.as_slice(), texts.as_slice()) {
            ("begin_period", [], _) => {
                periods += 1;
                !has_pings && periods == halves + 1
            }
            ("half_period", [], _) => {
                halves += 1;
                halves == periods
            }
            ("ack", [period, Value::Bool(is_forwarded)], _) => {
                to_u64(Some(period)).is_some_and(|period| (1..=periods).contains(&period))
                    && (size > 2 || !is_forwarded)
            }
            ("receive", [_, _, _, _, beliefs], [_, sender, asker, target]) => {
                [sender, asker, target].into_iter().all(|it| is_member(it))
                    && parse_beliefs(beliefs).is_some_and(|news| {
                        let mut beliefs = news.iter();
                        beliefs.all(|(member, rank)| is_member(member) && rank.0 <= INCARNATION_MAX)
                    })
            }
            ("pings", [count], _) => to_u64(Some(count)).is_some_and(|it| it <= PERIODS_MAX),
            ("status", [_, _], [ME, member]) => is_member(member),
            _ => false,
        }
    })
}

// Scenarios.

fn single_node_case(size: u64, calls: Vec<Step>) -> Vec<Step> {
    [vec![call!("new", size, 0, 1)], calls].concat()
}

fn receive_step(kind: &str, [sender, asker, target]: [&str; 3], news: &[(&str, Rank)]) -> Step {
    let news = news.iter().map(|(member, (incarnation, status))| {
        let belief = record!("Belief", *incarnation, STATUSES[*status]);
        ((*member).into(), belief)
    });
    let news = Value::Map(news.collect());
    call!("receive", kind, sender, asker, target, news)
}

/// A ping from n2 that carries one belief.
fn gossip_step(member: &str, rank: Rank) -> Step {
    receive_step("ping", ["n2", "n2", ME], &[(member, rank)])
}

fn silent_periods(count: u64) -> Vec<Step> {
    let period = |_| [call!("begin_period"), call!("half_period")];
    (0..count).flat_map(period).collect()
}

fn answered_periods(periods: core::ops::RangeInclusive<u64>) -> Vec<Step> {
    let period = |period: u64| {
        let ack = call!("ack", period, false);
        [call!("begin_period"), ack, call!("half_period")]
    };
    periods.flat_map(period).collect()
}

pub(super) fn each_message_kind_case(_: &mut Rng) -> Vec<Step> {
    let calls = vec![
        receive_step("ping", ["n2", "n2", ME], &[]),
        receive_step("ping", ["n3", "n2", ME], &[]),
        receive_step("ping-req", ["n2", "n2", "n3"], &[("n4", (1, ALIVE))]),
        receive_step("ack", ["n3", "n2", "n3"], &[("n4", (2, SUSPECT))]),
    ];
    single_node_case(4, calls)
}

/// Raises the belief about n3 one step at a time, and follows each step with every older belief.
pub(super) fn belief_merge_case(_: &mut Rng) -> Vec<Step> {
    let ranks: Vec<Rank> = (0..6).map(|at| (at as u64 / 3, at % 3)).collect();
    let mut calls = vec![
        gossip_step("n4", (0, DEAD)),
        gossip_step("n4", (2, SUSPECT)),
    ];
    for newest in 1..ranks.len() {
        let heard = ranks[..=newest].iter().rev();
        calls.extend(heard.map(|rank| gossip_step("n3", *rank)));
        calls.push(call!("status", ME, "n3"));
    }
    single_node_case(4, calls)
}

pub(super) fn refutation_case(_: &mut Rng) -> Vec<Step> {
    let claims = [
        (0, SUSPECT),
        (0, DEAD),
        (1, DEAD),
        (2, ALIVE),
        (5, SUSPECT),
        (3, SUSPECT),
    ];
    let mut calls: Vec<Step> = claims.map(|claim| gossip_step(ME, claim)).into();
    calls.push(call!("status", ME, ME));
    single_node_case(3, calls)
}

pub(super) fn silence_among_six(_: &mut Rng) -> Vec<Step> {
    single_node_case(NODES_MAX, silent_periods(5))
}

pub(super) fn silence_among_three(_: &mut Rng) -> Vec<Step> {
    single_node_case(3, silent_periods(2))
}

/// Answers three pings: directly, through a helper, and directly but after the ping-reqs.
pub(super) fn each_ack_path_case(_: &mut Rng) -> Vec<Step> {
    let calls = [
        answered_periods(1..=1),
        silent_periods(1),
        vec![call!("ack", 2, true)],
        silent_periods(1),
        vec![call!("ack", 3, false), call!("begin_period")],
    ];
    single_node_case(5, calls.concat())
}

/// The first ping's ack arrives while n1 waits for another member.
pub(super) fn late_ack(_: &mut Rng) -> Vec<Step> {
    let late = vec![call!("begin_period"), call!("ack", 1, false)];
    let next = vec![call!("half_period"), call!("begin_period")];
    single_node_case(4, [silent_periods(1), late, next].concat())
}

/// The only other member never responds, so it is pinged again while it is suspect and after it is dead.
pub(super) fn long_silence(_: &mut Rng) -> Vec<Step> {
    let known = vec![gossip_step("n2", (3, ALIVE))];
    single_node_case(2, [known, silent_periods(SUSPICION_PERIODS + 4)].concat())
}

/// N1 hears that n3 and n4 are suspect. N3 refutes that and is later suspected again.
pub(super) fn second_suspicion(_: &mut Rng) -> Vec<Step> {
    let calls = [
        answered_periods(1..=1),
        vec![
            gossip_step("n3", (0, SUSPECT)),
            gossip_step("n4", (0, SUSPECT)),
        ],
        answered_periods(2..=3),
        vec![gossip_step("n3", (1, ALIVE))],
        answered_periods(4..=5),
        vec![
            gossip_step("n3", (1, SUSPECT)),
            gossip_step("n4", (0, SUSPECT)),
        ],
        answered_periods(6..=SUSPICION_PERIODS + 6),
    ];
    single_node_case(4, calls.concat())
}

pub(super) fn many_rounds(_: &mut Rng) -> Vec<Step> {
    let periods = SAME_ROUNDS as u64 * (NODES_MAX - 1);
    let calls = vec![gossip_step("n3", (0, DEAD)), call!("pings", periods)];
    single_node_case(NODES_MAX, calls)
}

pub(super) fn same_seed_steps(_: &mut Rng) -> Vec<Step> {
    let calls = single_node_case(NODES_MAX, vec![call!("pings", 15)]);
    let twin = |on| calls.iter().map(move |step| step.clone().on(on));
    twin(1).chain(twin(2)).collect()
}

// Judges.

/// A message that n1 sent.
struct SwimMessage<'a> {
    /// The kind, sender, receiver, asker and target.
    header: [&'a str; 5],
    news: BTreeMap<&'a str, Rank>,
}

fn parse_sent_messages(answer: &Value) -> Result<Vec<SwimMessage<'_>>, Wrong> {
    fn parse_message(message: &Value) -> Option<SwimMessage<'_>> {
        let (beliefs, header) = message.items()?.split_last()?;
        let header: Option<Vec<&str>> = header.iter().map(Value::text).collect();
        Some(SwimMessage {
            header: header?.try_into().ok()?,
            news: parse_beliefs(beliefs)?,
        })
    }
    let all = answer
        .items()
        .and_then(|all| all.iter().map(parse_message).collect());
    all.ok_or_else(|| {
        Wrong::rule(
            "The result must be a list of `Message` objects, whose `news` maps members to valid beliefs.",
        )
    })
}

/// What n1 must believe about one member.
struct ExpectedBelief {
    rank: Rank,
    /// The event and the rule that led to `rank`, for a failure message.
    why: String,
    /// For a suspect, the first period in which n1 may mark it as dead and the period in which n1 must.
    dies: (u64, u64),
}

/// The state that the task prescribes for n1.
struct SwimModel<'a> {
    beliefs: BTreeMap<String, ExpectedBelief>,
    /// The member that n1 pinged in each period.
    pinged: Vec<&'a str>,
    /// Whether the last member pinged has responded. It is `None` if n1 has heard from that member only in some other
    /// way, which a solution may or may not count as a response.
    responded: Option<bool>,
}

impl<'a> SwimModel<'a> {
    fn new(size: u64) -> Self {
        let initial = || ExpectedBelief {
            rank: (0, ALIVE),
            why: "Every member starts that way, and no rule has changed this belief.".to_owned(),
            dies: (0, 0),
        };
        Self {
            beliefs: (1..=size)
                .map(|node| (node_name(node), initial()))
                .collect(),
            pinged: Vec::new(),
            responded: Some(true),
        }
    }

    fn check_step(&mut self, Done { step, answer }: &'a Done) -> Result<(), Wrong> {
        let text = |at: usize| step.with.get(at).and_then(Value::text).unwrap_or("");
        match step.method {
            "begin_period" => self.begin_period(&parse_sent_messages(answer)?),
            "half_period" => self.half_period(&parse_sent_messages(answer)?),
            "receive" => {
                let heard = step.with.last().and_then(parse_beliefs).unwrap_or_default();
                self.receive(
                    [0, 1, 2, 3].map(text),
                    &heard,
                    &parse_sent_messages(answer)?,
                )
            }
            "ack" => {
                let period = to_u64(step.with.first()).unwrap_or(1) as usize;
                let target = self.pinged[period - 1];
                let is_forwarded = step.with.last() == Some(&Value::Bool(true));
                // The adapter forwards an ack through the first member that can be a helper.
                let helper = if target == "n2" { "n3" } else { "n2" };
                let sender = if is_forwarded { helper } else { target };
                let header = ["ack", sender, ME, target];
                self.receive(header, &BTreeMap::new(), &parse_sent_messages(answer)?)
            }
            "status" => {
                let ExpectedBelief { rank, why, .. } = &self.beliefs[text(1)];
                match answer.text() == Some(STATUSES[rank.1]) {
                    true => Ok(()),
                    false => Err(Wrong::answer(STATUSES[rank.1], why)),
                }
            }
            _ => Ok(()),
        }
    }

    fn begin_period(&mut self, sent: &[SwimMessage<'a>]) -> Result<(), Wrong> {
        let ping = match sent {
            [ping] if self.is_other(ping.header[2]) => ping,
            _ => {
                return Err(Wrong::rule(
                    "`begin_period` must send exactly one message, which is a ping to another member.",
                ));
            }
        };
        let target = ping.header[2];
        let rule = "A period starts with a ping whose asker is this node and whose target is the receiver.";
        check_headers(sent, &[["ping", ME, target, ME, target]], rule)?;
        let period = self.pinged.len() as u64 + 1;
        for (member, belief) in &mut self.beliefs {
            let (incarnation, status) = belief.rank;
            let chosen = ping.news.get(member.as_str()).map(|rank| rank.1);
            let was_pinged = self.pinged.last() == Some(&member.as_str());
            let is_silent = was_pinged && !self.responded.unwrap_or(chosen != Some(SUSPECT));
            let (earliest, latest) = belief.dies;
            match status {
                ALIVE if is_silent => {
                    belief.rank = (incarnation, SUSPECT);
                    belief.dies = (period + SUSPICION_PERIODS, period + SUSPICION_PERIODS);
                    belief.why = format!(
                        "It didn't respond in period {}, so it becomes suspect at its last known incarnation, before \
                         the next ping is sent. Only an ack whose target is {member} counts as its response.",
                        period - 1
                    );
                }
                ALIVE if was_pinged => {
                    belief.why = format!(
                        "It responded in period {}. An ack counts until the period ends, even if a helper forwards it.",
                        period - 1
                    );
                }
                SUSPECT if period >= latest || period >= earliest && chosen == Some(DEAD) => {
                    belief.rank = (incarnation, DEAD);
                    belief.why = format!(
                        "By period {period}, it had been suspect for {SUSPICION_PERIODS} periods, so it is dead until \
                         it refutes that. A repeated suspicion doesn't restart the timeout."
                    );
                }
                SUSPECT => {
                    belief.why = format!(
                        "A suspect has {SUSPICION_PERIODS} periods to refute the latest suspicion with a higher \
                         incarnation. This is period {period}, and its time is up in period {earliest} at the earliest."
                    );
                }
                _ => {}
            }
        }
        self.pinged.push(target);
        self.responded = Some(false);
        self.check_carried_beliefs(sent)
    }

    fn half_period(&self, sent: &[SwimMessage<'_>]) -> Result<(), Wrong> {
        let target = self.pinged.last().copied().unwrap_or("");
        if self.responded.unwrap_or(sent.is_empty()) {
            let rule = format!("{target} has responded, so `half_period` must send nothing.");
            return check_headers(sent, &[], &rule);
        }
        let due = HELPERS.min(self.beliefs.len() as u64 - 2) as usize;
        let mut helpers: Vec<&str> = sent.iter().map(|message| message.header[2]).collect();
        helpers.retain(|helper| self.is_other(helper) && *helper != target);
        helpers.sort_unstable();
        helpers.dedup();
        if helpers.len() != due || sent.len() != due {
            let whom = ["no member", "one member", "two different members"][due];
            return Err(Wrong::rule(format!(
                "{ME} pinged {target}, and no ack with that target has arrived. In a cluster of {}, it must send a \
                 ping-req to {whom} other than itself and {target}.",
                self.beliefs.len()
            )));
        }
        let request = |message: &SwimMessage<'_>| {
            let helper = helpers.iter().find(|it| **it == message.header[2]);
            ["ping-req", ME, helper.copied().unwrap_or(""), ME, target]
        };
        let rule = "A ping-req has the same asker and target as the ping that got no response.";
        check_headers(sent, &sent.iter().map(request).collect::<Vec<_>>(), rule)?;
        self.check_carried_beliefs(sent)
    }

    fn receive(
        &mut self,
        [kind, sender, asker, target]: [&str; 4],
        heard: &BTreeMap<&str, Rank>,
        sent: &[SwimMessage<'_>],
    ) -> Result<(), Wrong> {
        for (member, rank) in heard {
            self.merge(member, *rank);
        }
        let awaited = self.pinged.last().copied();
        let is_its_ack = kind == "ack" && awaited == Some(target);
        if is_its_ack && asker == ME {
            self.responded = Some(true);
        } else if (is_its_ack || awaited == Some(sender)) && self.responded == Some(false) {
            self.responded = None;
        }
        let (reply, rule) = match kind {
            "ping" => (
                Some(("ack", sender)),
                "For a ping, send an ack to the sender.",
            ),
            "ping-req" => (
                Some(("ping", target)),
                "For a ping-req, send a ping to the target.",
            ),
            _ if asker != ME => (
                Some(("ack", asker)),
                "Forward an ack to its asker if that is another node.",
            ),
            _ => (None, "An ack that has reached its asker needs no response."),
        };
        let reply = reply.map(|(kind, to)| [kind, ME, to, asker, target]);
        check_headers(sent, reply.as_slice(), rule)?;
        self.check_carried_beliefs(sent)
    }

    fn merge(&mut self, member: &str, heard: Rank) {
        let period = self.pinged.len() as u64;
        let Some(belief) = self.beliefs.get_mut(member) else {
            return;
        };
        let before = belief.rank;
        let mut rule = match heard.0 == before.0 {
            true => "At equal incarnations, the worse status wins.",
            false => "The higher incarnation wins.",
        };
        belief.rank = before.max(heard);
        if member == ME && belief.rank.1 != ALIVE {
            belief.rank = (heard.0 + 1, ALIVE);
            rule = "A node refutes such a claim by marking itself as alive at the claim's incarnation plus 1.";
        }
        if belief.rank != before && belief.rank.1 == SUSPECT {
            // The suspicion starts within a period, which may or may not count. If the member was already suspect at a
            // lower incarnation, the timeout may or may not restart.
            let due = period + SUSPICION_PERIODS;
            let was_suspect = before.1 == SUSPECT;
            belief.dies = (if was_suspect { belief.dies.0 } else { due }, due + 1);
        }
        belief.why = format!(
            "{ME} believed {} and heard {}. {rule}",
            describe_rank(before),
            describe_rank(heard)
        );
    }

    fn is_other(&self, member: &str) -> bool {
        member != ME && self.beliefs.contains_key(member)
    }

    /// Checks that every message carries all of n1's current beliefs.
    fn check_carried_beliefs(&self, sent: &[SwimMessage<'_>]) -> Result<(), Wrong> {
        for message in sent {
            for (member, ExpectedBelief { rank, why, .. }) in &self.beliefs {
                let why = match message.news.get(member.as_str()) {
                    Some(carried) if carried == rank => continue,
                    Some(carried) => format!(
                        "The `news` says that {member} is {}, but it must be {}. {why}",
                        describe_rank(*carried),
                        describe_rank(*rank)
                    ),
                    None => format!(
                        "The `news` has no belief about {member}. It must contain all of the sender's beliefs, \
                         including the one about itself."
                    ),
                };
                return Err(Wrong::rule(why));
            }
        }
        Ok(())
    }
}

/// Checks that the messages have exactly the `expected` headers.
fn check_headers(
    sent: &[SwimMessage<'_>],
    expected: &[[&str; 5]],
    rule: &str,
) -> Result<(), Wrong> {
    let headers: Vec<[&str; 5]> = sent.iter().map(|message| message.header).collect();
    if headers == expected {
        return Ok(());
    }
    let each = expected.iter().map(|[kind, sender, to, asker, target]| {
        format!(" Expected one \"{kind}\" from {sender} to {to}, with asker {asker} and target {target}.")
    });
    Err(Wrong::rule(format!("{rule}{}", each.collect::<String>())))
}

fn cluster_size(done: &[Done]) -> u64 {
    let new = done.first().and_then(|new| to_u64(new.step.with.first()));
    new.unwrap_or(NODES_MAX)
}

pub(super) fn check_against_model(done: &[Done]) -> Result<(), Wrong> {
    let mut model = SwimModel::new(cluster_size(done));
    done.iter().try_for_each(|done| model.check_step(done))
}

pub(super) fn check_round_robin_pings(done: &[Done]) -> Result<(), Wrong> {
    let calls = done.iter().filter(|done| done.step.method == "pings");
    let pinged: Vec<&str> = calls
        .flat_map(|done| done.answer.texts().unwrap_or_default())
        .collect();
    let others = cluster_size(done) as usize - 1;
    let rounds: Vec<&[&str]> = pinged.chunks(others).collect();
    for (count, round) in (1..).zip(&rounds) {
        if let Some(at) = (0..round.len()).find(|at| round[..*at].contains(&round[*at])) {
            return Err(Wrong::rule(format!(
                "In round {count}, {ME} pinged {}, so it pinged {} twice. A node must go through all {others} other \
                 members, including the dead ones, before it starts the next round.",
                round[..=at].join(", "),
                round[at]
            )));
        }
    }
    let is_telling = cluster_size(done) == NODES_MAX && pinged.len() >= SAME_ROUNDS * others;
    if is_telling && rounds.iter().all(|round| rounds[0].starts_with(round)) {
        return Err(Wrong::rule(format!(
            "{ME} pinged the members in the same order in every round. Each round must have a new random order."
        )));
    }
    Ok(())
}

pub(super) fn check_seeded_order(done: &[Done]) -> Result<(), Wrong> {
    let [new, first, new_twin, second] = done else {
        return Ok(());
    };
    let are_twins = new.step.with == new_twin.step.with && first.step.with == second.step.with;
    match are_twins && first.answer != second.answer {
        true => Err(Wrong::rule(format!(
            "The first node's order was {}. Both nodes got a generator with the same seed, so they must ping the \
             members in the same order. Use `rng` for all random choices.",
            first.answer.format_for_report(crate::Language::Python)
        ))),
        false => Ok(()),
    }
}
