//! Checks for the membership merge exercise. The expected results come from the engine's `merge_member` and its SWIM
//! implementation.

use kvorum::NodeId;
use kvorum::base::rng::Rng;
use kvorum::base::time::Mono;
use kvorum::membership::{
    Detector, Gossip, Incarnation, Liveness, MemberState, News, Swim, SwimSettings, Update,
    merge_member,
};

use crate::{Checks, Done, Example, Step, Value, Wrong, call, examples, properties, record};

pub(super) mod directed;

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "A merge returns one of its inputs, regardless of their order": 60 of generate_merges => check_merge_returns_an_input;
        rule "After a refutation, other nodes see the member as alive":
            60 of generate_refutations => check_refutation_wins;
        engine "The results match the engine's nodes": 60 of generate_merges_and_refutations => check_against_engine;
    },
    adapters: None,
};

const INCARNATION_MAX: u64 = 20;
const STATUSES: [Liveness; 3] = [Liveness::Alive, Liveness::Suspect, Liveness::Dead];

fn belief_record(incarnation: u64, status: Liveness) -> Value {
    record!("Belief", incarnation, status.name())
}

fn examples() -> Vec<Example> {
    use Liveness::{Alive, Dead, Suspect};
    examples! {
        "The worse status wins when the incarnations are equal":
            merge_member(belief_record(4, Alive), belief_record(4, Suspect)) => belief_record(4, Suspect);
        "Dead is worse than suspect":
            merge_member(belief_record(4, Dead), belief_record(4, Suspect)) => belief_record(4, Dead);
        "The higher incarnation wins regardless of the status":
            merge_member(belief_record(4, Dead), belief_record(5, Alive)) => belief_record(5, Alive);
        "A node increases its incarnation when it learns that it is suspected":
            refute(4, belief_record(4, Suspect)) => 5;
    }
}

/// Parses a `Belief` argument or result. Returns `None` if it is malformed.
fn parse_belief(value: &Value) -> Option<MemberState> {
    let [incarnation, status] = value.items()? else {
        return None;
    };
    let incarnation = u32::try_from(incarnation.int()?).ok()?;
    let name = status.text()?;
    Some(MemberState {
        incarnation: to_incarnation(incarnation),
        liveness: STATUSES.into_iter().find(|status| status.name() == name)?,
    })
}

/// Converts one of the task's incarnation numbers to the engine's type, for a node that has never restarted.
fn to_incarnation(refuted: u32) -> Incarnation {
    Incarnation { life: 1, refuted }
}

fn describe_belief(state: MemberState) -> String {
    format!(
        "\"{}\" at incarnation {}",
        state.liveness.name(),
        state.incarnation.refuted
    )
}

fn is_valid_case(steps: &[Step]) -> bool {
    let is_small = |incarnation: u32| u64::from(incarnation) <= INCARNATION_MAX;
    let is_belief = |value: &Value| {
        parse_belief(value).is_some_and(|state| is_small(state.incarnation.refuted))
    };
    steps
        .iter()
        .all(|step| match (step.method, step.with.as_slice()) {
            ("merge_member", [a, b]) => is_belief(a) && is_belief(b),
            ("refute", [own, heard]) => {
                let own = own.int().and_then(|own| u32::try_from(own).ok());
                own.is_some_and(is_small) && is_belief(heard)
            }
            _ => false,
        })
}

// Generators for random test cases.

/// Generates a belief with an incarnation close to `near`, so that equal incarnations are common.
fn random_belief(rng: &mut Rng, near: u64) -> Value {
    belief_record(near + rng.below(3), STATUSES[rng.index(3)])
}

fn generate_merges(rng: &mut Rng) -> Vec<Step> {
    let near = rng.below(INCARNATION_MAX - 2);
    let beliefs = [0; 3].map(|_| random_belief(rng, near));
    let pairs = beliefs
        .iter()
        .flat_map(|a| beliefs.iter().map(move |b| (a, b)));
    pairs
        .map(|(a, b)| call!("merge_member", a.clone(), b.clone()))
        .collect()
}

fn generate_refutations(rng: &mut Rng) -> Vec<Step> {
    let near = rng.below(INCARNATION_MAX - 2);
    let asked = (0..5).map(|_| call!("refute", near + rng.below(3), random_belief(rng, near)));
    asked.collect()
}

fn generate_merges_and_refutations(rng: &mut Rng) -> Vec<Step> {
    [generate_merges(rng), generate_refutations(rng)].concat()
}

// Property checks, which validate the results of the learner's code.

fn parse_merge_result(answer: &Value) -> Result<MemberState, Wrong> {
    parse_belief(answer).ok_or_else(|| Wrong::rule("`merge_member` must return a `Belief`."))
}

fn check_merge_returns_an_input(done: &[Done]) -> Result<(), Wrong> {
    let Some((last, before)) = done.split_last() else {
        return Ok(());
    };
    let [a, b] = last.step.with.as_slice() else {
        return Ok(());
    };
    let answer = parse_merge_result(&last.answer)?;
    if ![parse_belief(a), parse_belief(b)].contains(&Some(answer)) {
        return Err(Wrong::rule(
            "The result matches neither input. A merge must return one of the two beliefs unchanged.",
        ));
    }
    let turned = [b.clone(), a.clone()];
    let earlier = before.iter().find(|done| done.step.with == turned);
    match earlier
        .map(|done| parse_merge_result(&done.answer))
        .transpose()?
    {
        Some(earlier) if earlier != answer => Err(Wrong::rule(format!(
            "With the arguments swapped, the merge returned {}. Two nodes that receive these updates in different \
             orders would never agree.",
            describe_belief(earlier)
        ))),
        _ => Ok(()),
    }
}

fn parse_refute_call(done: &Done) -> Option<(u32, MemberState)> {
    let [own, heard] = done.step.with.as_slice() else {
        return None;
    };
    let own = u32::try_from(own.int()?).ok()?;
    (done.step.method == "refute").then_some((own, parse_belief(heard)?))
}

fn check_refutation_wins(done: &[Done]) -> Result<(), Wrong> {
    let Some((done, (own, heard))) = done
        .last()
        .and_then(|done| Some((done, parse_refute_call(done)?)))
    else {
        return Ok(());
    };
    let answer = done
        .answer
        .int()
        .and_then(|answer| u32::try_from(answer).ok());
    let answer =
        answer.ok_or_else(|| Wrong::rule("`refute` must return an incarnation number."))?;
    if answer < own {
        return Err(Wrong::rule(format!(
            "The node was already at incarnation {own}. Its incarnation must never decrease, or other nodes will \
             ignore its updates."
        )));
    }
    let alive = MemberState::alive(to_incarnation(answer));
    let believed = merge_member(alive, heard);
    if believed.liveness == Liveness::Alive {
        return Ok(());
    }
    Err(Wrong::rule(format!(
        "The node now announces {}. Merging that with the update that it received, {}, results in {}, so the \
         refutation fails.",
        describe_belief(alive),
        describe_belief(heard),
        describe_belief(believed),
    )))
}

/// Returns the incarnation of the engine's SWIM node after it receives the update `heard` about itself.
fn engine_incarnation_after(own: u32, heard: MemberState) -> u32 {
    let (me, peer) = (NodeId(1), NodeId(2));
    let mut node = Swim::new(me, 1, &[me, peer], SwimSettings::default(), 0, Mono(0));
    for state in [MemberState::alive(to_incarnation(own)), heard] {
        let news = News {
            incarnation: to_incarnation(0),
            updates: vec![Update {
                node: me,
                state,
                accuser: peer,
            }],
        };
        let ping = Gossip::Ping { sequence: 1, news };
        node.receive(Mono(0), peer, ping, &mut Vec::new());
    }
    node.incarnation().refuted
}

fn check_against_engine(done: &[Done]) -> Result<(), Wrong> {
    let Some(last) = done.last() else {
        return Ok(());
    };
    if let Some((own, heard)) = parse_refute_call(last) {
        let expected = engine_incarnation_after(own, heard);
        if last.answer == expected.into() {
            return Ok(());
        }
        let why = match (heard.liveness, heard.incarnation.refuted) {
            (Liveness::Alive, at) if at > own => {
                "The node itself must have sent this update before it restarted, so it continues from that \
                 incarnation."
            }
            (Liveness::Alive, _) => {
                "The status is \"alive\" and the incarnation isn't higher than the node's own, so nothing changes."
            }
            (_, at) if at < own => {
                "The node's current incarnation already refutes this update, so it doesn't need to change."
            }
            _ => "Adding 1 to the incarnation in the update is enough to win every merge with it.",
        };
        return Err(Wrong::answer(expected, why));
    }
    let [Some(a), Some(b)] = [0, 1].map(|at| last.step.with.get(at).and_then(parse_belief)) else {
        return Ok(());
    };
    let expected = merge_member(a, b);
    if parse_merge_result(&last.answer)? == expected {
        return Ok(());
    }
    let why = match a.incarnation == b.incarnation {
        true => "When the incarnations are equal, the worse status wins.",
        false => {
            "The higher incarnation wins, because only the member itself can have increased it."
        }
    };
    let expected = belief_record(expected.incarnation.refuted.into(), expected.liveness);
    Err(Wrong::answer(expected, why))
}
