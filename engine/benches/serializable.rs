//! Measures how the serializability check scales. Run it with `cargo bench -p kvorum --bench serializable`.
//!
//! A simulated Raft cluster runs concurrent transfers between accounts, and one transaction in five is a read. Only the
//! check is timed. The two sizes take turns, and the median is reported.
#![expect(
    clippy::disallowed_methods,
    reason = "a benchmark reads the real clock"
)]
#![allow(clippy::unwrap_used, reason = "a benchmark fails by panicking")]

use std::time::{Duration, Instant};

use kvorum::base::rng::Rng;
use kvorum::blocking::{Cluster, ClusterConfig, ServiceCheck, ServiceCommand, TransactionItem};
use kvorum::node::{Edit, LeaderSettings, ReplicationMode};
use kvorum::sim::trace::TraceKeep;

const SIZES: [usize; 2] = [10_000, 100_000];
const ROUNDS: usize = 15;
const ACCOUNTS: u64 = 1_000;
const CLIENTS: usize = 16;

fn random_transaction(rng: &mut Rng) -> ServiceCommand {
    let from = rng.below(ACCOUNTS);
    let [from, to] =
        [from, (from + 1 + rng.below(ACCOUNTS - 1)) % ACCOUNTS].map(|it| format!("account-{it}"));
    if rng.chance(0.2) {
        return ServiceCommand::TransactRead(vec![from.into(), to.into()], None);
    }
    let items =
        [(from, -1), (to, 1)].map(|(key, by)| TransactionItem::new(key, Some(Edit::Add(by))));
    ServiceCommand::Transact {
        items: items.into(),
        token: None,
        timeout: None,
    }
}

/// Returns a cluster in which this many transactions have succeeded. Some more have aborted on a lock.
fn run_transactions(mut left: usize) -> Cluster {
    let leaders = LeaderSettings::of(ReplicationMode::Raft);
    let mut cluster = Cluster::simulated(ClusterConfig {
        leaders,
        ..ClusterConfig::default()
    })
    .unwrap();
    cluster.keep_trace(TraceKeep::Nothing);
    let (mut rng, mut services) = (Rng::from_seed(7), cluster.services());
    while left > 0 {
        let tickets: Vec<_> = (0..CLIENTS.min(left))
            .map(|_| services.start(random_transaction(&mut rng)).unwrap())
            .collect();
        left -= tickets
            .into_iter()
            .filter(|ticket| services.wait(*ticket).is_ok())
            .count();
    }
    cluster
}

fn main() {
    let mut runs = SIZES.map(|size| (run_transactions(size), Vec::new()));
    for _ in 0..ROUNDS {
        for (cluster, times) in &mut runs {
            let started = Instant::now();
            let result = cluster
                .services()
                .check_within(ServiceCheck::Serializable, Duration::ZERO);
            times.push(started.elapsed());
            assert_eq!(result, Ok((Ok(()), Vec::new())));
        }
    }
    let medians = runs.map(|(_, mut times)| *times.select_nth_unstable(ROUNDS / 2).1);
    for (size, median) in SIZES.iter().zip(medians) {
        println!("{size:>7} transactions: {median:.1?}");
    }
    println!("ratio: {:.1}", medians[1].div_duration_f64(medians[0]));
}
