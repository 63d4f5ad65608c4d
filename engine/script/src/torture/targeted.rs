//! Targeted script fragments that are likely to expose an injected bug, such as a badly timed crash
//! followed by a read that would notice.

use super::settings::{is_register_bug, is_topology_change_bug};
use crate::base::mutant::Mutant;
use crate::base::rng::Rng;

/// The fraction of scenario steps that run a targeted fragment, when a bug is injected.
const TARGETED_FAULT_CHANCE: f64 = 0.15;

/// With probability `TARGETED_FAULT_CHANCE`, returns the script fragment that targets `mutant`. Returns `None` if any node is down.
pub(super) fn generate_targeted_fault(
    rng: &mut Rng,
    mutant: Option<Mutant>,
    down: &[bool],
    turn: usize,
) -> Option<Vec<String>> {
    let mutant = mutant.filter(|_| rng.chance(TARGETED_FAULT_CHANCE))?;
    let victim = rng.index(down.len()) + 1;
    if down.iter().any(|down| *down) {
        return None;
    }
    let next = |node: usize| node % down.len() + 1;
    let (other, third) = (next(victim), next(next(victim)));
    let key = match rng.below(5) {
        _ if is_register_bug(mutant) => format!("a{turn}"),
        _ if is_topology_change_bug(mutant) => format!("k{}", turn % 5),
        key => format!("k{key}"),
    };
    let mut beside = (1..=4).filter(|node| *node != victim && *node != third);
    let mut beside = || beside.next().unwrap_or(other);
    let nodes = [
        ('V', victim),
        ('O', other),
        ('T', third),
        ('L', beside()),
        ('H', beside()),
    ];
    let mut text = template_for_mutant(mutant)?.replace('K', &key);
    for (name, node) in nodes {
        text = text.replace(name, &format!("n{node}"));
    }
    let text = text.replace('N', &turn.to_string());
    let lines = text.lines().map(str::trim).filter(|line| !line.is_empty());
    Some(lines.map(str::to_owned).collect())
}

/// Returns the script template that targets `mutant`, if there is one.
///
/// `V` is the victim node, `O` another node and `T` a third. `L` and `H` are the nodes among the first four that are
/// neither `V` nor `T`. `K` is a key, and `N` is the step number, which makes names and values unique.
fn template_for_mutant(mutant: Mutant) -> Option<&'static str> {
    Some(match mutant {
        Mutant::EarlyAck => {
            "disk V slow=40ms
             put K aN via O
             kill V
             disk V fine
             restart V
             get K via V"
        }
        Mutant::EagerRebuild => {
            "hold O T
             put K aN via O
             wipe V
             restart V
             get K via T to=V,T
             release O T"
        }
        Mutant::ReuseDot => {
            "isolate V
             put K aN via V write=1
             heal
             wipe V
             restart V
             run 1s
             put K aNb via V"
        }
        Mutant::DeafToDead => {
            "isolate V
             run 20s
             put K aN via O
             heal"
        }
        Mutant::HastyRemove => {
            "isolate V
             add t0 aN table=tags via O
             heal
             remove t0 aN table=tags via V"
        }
        Mutant::ForgetDeleted => {
            "add t0 aN table=tags write=3 via O
             isolate V
             delete t0 table=tags via O
             add t0 aNb table=tags write=1 via V
             heal"
        }
        // Two of three replicas acknowledge the write, and one of them crashes before its slow disk has stored it.
        Mutant::EagerAccept => {
            "put K a if=any table=reg via O
             isolate T
             disk V slow=30ms
             put K b if=any table=reg via O
             kill V
             disk V fine
             restart V
             heal
             isolate O
             get K table=reg via T
             heal"
        }
        // A write that only its proposer accepted is visible to one read and missing from the next.
        Mutant::LeaveProposal => {
            "put K a if=any table=reg via V
             isolate V
             put K b if=any table=reg via V
             heal
             isolate T
             get K table=reg via V
             heal
             isolate V
             get K table=reg via O
             heal"
        }
        // The node restarts and reuses a ballot under which its previous incarnation had accepted a value.
        Mutant::ReuseBallot => {
            "kill V
             restart V
             put K a if=any table=reg via V
             isolate V
             put K b if=any table=reg via V
             kill V
             heal
             restart V
             put K c if=any table=reg via V
             put K d if=any table=reg via V
             isolate T
             get K table=reg via O
             get K table=reg via V
             heal"
        }
        // The victim's increment is accepted, and then another node's, before the victim learns the result.
        Mutant::ApplyTwice => {
            "incr K 1 table=reg via V
             oneway O V
             oneway T V
             start aN: incr K 1 table=reg via V
             run 30ms
             incr K 1 table=reg via O
             heal
             run 300ms
             get K table=reg via O"
        }
        // With four nodes, a leaving node streams each key to the one node that was not a replica. A write held only by
        // the leaving node and one other must stay readable during and after the change.
        Mutant::NewQuorumOnly | Mutant::StreamWithoutTail => {
            "heal
             hold V T
             put K aN via V
             start mN: leave V timeout=2s via O
             run 40ms
             get K via T
             get K via O
             release V T
             run 2s
             get K via T to=T,L
             get K via T to=T,H
             run 1s
             join V timeout=2s via O
             run 2s"
        }
        // The victim doesn't know that it was removed as dead, and keeps acting as a replica.
        Mutant::SkipEpoch => {
            "heal
             isolate V
             leave V dead=yes timeout=2s via O
             run 2s
             heal
             oneway V T
             start wNk0: put k0 aN via V
             start wNk1: put k1 aN via V
             start wNk2: put k2 aN via V
             start wNk3: put k3 aN via V
             start wNk4: put k4 aN via V
             run 40ms
             get k0 via T
             get k1 via T
             get k2 via T
             get k3 via T
             get k4 via T
             heal
             run 1s
             join V timeout=2s via O
             run 2s"
        }
        _ => return None,
    })
}
