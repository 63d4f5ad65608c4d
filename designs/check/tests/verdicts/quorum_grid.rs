//! Over a grid of stores, the requirements agree with the general claims and with quorum arithmetic. `FULL=1` checks every
//! store, and otherwise `SEED=` chooses a sample.

use kvorum::base::rng::Rng;
use kvorum_design_check::ClaimVerdict::{Holds, Unknown};
use kvorum_design_check::store_requirements;

use crate::requirements::store;
use crate::{explain, search};

const SAMPLE_STORES: usize = 6;

#[derive(Clone, Copy, Debug, PartialEq)]
enum Architecture {
    Leaderless,
    Primary,
    Raft,
}
use Architecture::*;

/// With a leader, `read` is 0 for the leader and 1 for any replica.
#[derive(Clone, Copy, Debug)]
struct GridStore {
    architecture: Architecture,
    copies: usize,
    read: usize,
    write: usize,
    zones: usize,
}

fn grid() -> Vec<GridStore> {
    let mut stores = Vec::new();
    for (copies, zones) in (1..=5).flat_map(|copies| (1..=3).map(move |zones| (copies, zones))) {
        let majority = copies / 2 + 1;
        for (architecture, reads, writes) in [
            (Leaderless, 1..=copies, 1..=copies),
            (Primary, 0..=1, 1..=copies),
            (Raft, 0..=1, majority..=majority),
        ] {
            for read in reads {
                stores.extend(writes.clone().map(|write| GridStore {
                    architecture,
                    copies,
                    read,
                    write,
                    zones,
                }));
            }
        }
    }
    stores
}

impl GridStore {
    fn settings(self) -> String {
        let Self {
            copies,
            read,
            write,
            zones,
            ..
        } = self;
        let source = ["leader", "replica"][read.min(1)];
        let levels = match self.architecture {
            Leaderless => format!("read = {read}, write = {write}"),
            Primary => format!("architecture = 'primary', read = '{source}', write = {write}"),
            Raft => format!("architecture = 'raft', read = '{source}'"),
        };
        format!("nodes = 15, replication = {copies}, zones = {zones}, {levels}")
    }

    /// Returns whether a requirement holds by counting replicas, or `None` if that depends on which replica is promoted.
    fn predict(self, requirement: &str) -> Option<bool> {
        let Self {
            architecture,
            copies,
            read,
            write,
            zones,
        } = self;
        let (fewest_in_zone, survivors) = (copies / zones, copies - copies.div_ceil(zones));
        let is_partial = architecture == Primary && 1 < write && write < copies;
        Some(match (requirement, architecture) {
            ("zone", Leaderless) => survivors >= read.max(write),
            // A majority of all nodes promotes a replica, and one of two zones may have that majority.
            ("zone", Primary) => survivors >= write && zones == 3,
            ("zone", Raft) => survivors >= write,
            ("writable", Leaderless) => zones > 1 && fewest_in_zone >= write,
            ("writable", _) => false,
            ("fresh", Leaderless) => read + write > copies,
            ("fresh", _) if read == 1 => copies == 1 || architecture == Primary && write == copies,
            ("fresh" | "failover", _) if is_partial => return None,
            ("fresh", Primary) => write == copies,
            ("fresh", Raft) => true,
            ("failover", Raft) | ("disk", Raft) => copies > write,
            ("failover", _) => write >= 2,
            ("disk", _) => copies >= 2,
            _ => unreachable!("{requirement}"),
        })
    }
}

#[test]
fn requirements_agree_with_their_claims_and_with_quorum_arithmetic() {
    let mut stores = grid();
    if std::env::var_os("FULL").is_none() {
        let seed = std::env::var("SEED").map_or(0, |it| it.parse().expect("SEED must be a number"));
        let mut rng = Rng::from_seed(seed);
        stores = Vec::from_iter((0..SAMPLE_STORES).map(|_| stores[rng.index(stores.len())]));
    }
    let mut wrong = Vec::new();
    for each in stores {
        let (settings, graph) = (each.settings(), store(&each.settings()));
        // A general claim covers more faults. Where those can't matter to these stores, the two verdicts are equal.
        for (id, general, is_equal) in [
            ("zone", "highly available, even with a zone down", true),
            ("writable", "no put is refused", true),
            ("fresh", "no stale reads", each.architecture != Primary),
            ("failover", "durable", false),
            ("disk", "durable", false),
        ] {
            let requirement = store_requirements().iter().find(|it| it.id == id).unwrap();
            let [own, general] = [requirement.claim.as_str(), general].map(|it| search(&graph, it));
            let [holds, holds_in_general] = [&own, &general].map(|it| it.status == Holds);
            if own.status == Unknown || each.predict(id).is_some_and(|it| it != holds) {
                wrong.push(format!("{settings} / {id}: {}", explain(&own)));
            } else if holds != holds_in_general && (is_equal || holds_in_general) {
                let both = [&own, &general].map(explain);
                wrong.push(format!("{settings} / {id} and its claim: {both:?}"));
            }
        }
        // A learner sees the story first, so it mustn't pass quorums that don't overlap.
        let fresh = store_requirements()
            .iter()
            .find(|it| it.id == "fresh")
            .unwrap();
        let story = fresh.run_with_seed(&graph, 0, 1);
        if each.architecture == Leaderless && each.predict("fresh") != Some(story.status == Holds) {
            wrong.push(format!("{settings} / the story: {}", story.summary));
        }
        println!("{settings}: {} wrong so far", wrong.len());
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}
