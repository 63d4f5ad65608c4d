//! Availability also runs at a store's real size, and its result says how long requests failed.

use kvorum_design_check::ClaimVerdict::Holds;

use crate::requirements::store;
use crate::{explain, search};

#[test]
fn a_pass_names_the_size_that_ran_and_the_length_of_the_outage() {
    #[rustfmt::skip]
    let cases = [
        ("nodes = 60, sloppy = true", "no put is refused", "all 60 nodes of db, no request failed in a zone outage or a network partition."),
        ("nodes = 200", "highly available, even with a zone down", "128 of the 200 nodes of db, which is the simulator's limit, no request failed in a zone outage."),
        ("nodes = 30, architecture = 'raft'", "highly available", "all 30 nodes of db, requests failed for about "),
    ];
    for (settings, claim, words) in cases {
        let result = search(&store(settings), claim);
        assert_eq!(result.status, Holds, "{}", explain(&result));
        assert!(result.summary().contains(words), "{}", result.summary());
        assert!(result.summary().contains("for up to a minute"));
    }
}

#[test]
fn the_outage_grows_with_the_election_timeout() {
    let seconds = |election: u32| -> u32 {
        let settings = format!("nodes = 30, architecture = 'raft', election = '{election}s'");
        let summary =
            search(&store(&settings), "highly available, even with a zone down").summary();
        let (_, rest) = summary.split_once("failed for about ").expect(&summary);
        rest.split(' ').next().unwrap().parse().unwrap()
    };
    for election in [1, 5] {
        assert!((election..=5 * election).contains(&seconds(election)));
    }
}
