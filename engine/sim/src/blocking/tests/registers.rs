//! Tests of compare-and-set, in which a key's replicas use consensus for every change.

use super::*;
use crate::node::Edit;

#[test]
fn concurrent_increments_through_all_nodes_are_applied_exactly_once() {
    let mut cluster = cluster(|config| {
        config.conflict = Conflict::Cas;
        config.timeout = Duration::from_secs(60);
        (config.delay_min, config.delay_max) = (Duration::from_millis(1), Duration::from_millis(9));
        (config.loss, config.duplicate, config.reorder) = (0.1, 0.1, 0.2);
    });
    let tickets: Vec<_> = (0..100_u32)
        .map(|number| {
            let options = via(NodeId(number % 5 + 1));
            cluster
                .start_cas(b"k", &[], Edit::Add(1), &options)
                .unwrap()
        })
        .collect();
    let mut sums: Vec<i64> = Vec::new();
    for ticket in tickets {
        match cluster.wait(ticket) {
            Ok(read) => sums.extend(
                read.values
                    .iter()
                    .map(|sum| std::str::from_utf8(sum).unwrap().parse::<i64>().unwrap()),
            ),
            Err(error) => panic!("{error}"),
        }
    }
    let found = cluster.get(b"k", &GetOptions::default()).unwrap();
    assert_eq!((found.values, found.version), (values(&["100"]), 100));
    let count = sums.len();
    sums.sort_unstable();
    sums.dedup();
    assert_eq!(sums.len(), count, "two increments made the same sum");
}
