//! Regression tests for the bugs that `kvorum torture` has found in Raft and primary mode. Each test runs a short
//! script that exposes the bug.

use kvorum::blocking::CheckKind;
use kvorum::blocking::internal::is_failure_tolerated;
use kvorum::script::{RunOptions, run};

use crate::torture_found::holds;

/// A follower missed a split and then got a snapshot from after it, so it never created its replica of the
/// new partition. When one more replica was lost, that partition could never elect a leader again.
#[test]
fn a_follower_that_skips_a_split_still_votes_in_the_new_partition() {
    holds(
        "skipped-split.kv",
        "cluster nodes=5 zones=1 replication=3 mode=raft partitions=1 heartbeat=100ms election=300ms backlog=2 \
           prevote=on checkquorum=off leasereads=on splitsize=0 splitrate=5 detector=phi gossip=650ms timeout=555ms \
           delay=1ms..19ms loss=0% duplicate=0% reorder=0% seed=424\n\
         isolate n5\n\
         start r59: put k1 v59 via n4\n\
         start r60: put e0 v60 via n4\n\
         split c0\n\
         run 306ms\n\
         x55: leader e1\n\
         wipe x55\n\
         heal\n\
         network loss=0% duplicate=0% reorder=0%\n\
         restart n3\n\
         settle\n\
         put z1 end via n2 timeout=10s -> ok\n\
         expect converged within=60s\n\
         expect raft-safe\n",
    );
}

/// A node deleted its replicas when its join was canceled, although it had already become a voter.
/// Together with one lost disk, that destroyed the group's majority.
#[test]
fn a_canceled_joiner_keeps_its_replicas_until_they_have_moved_back() {
    holds(
        "canceled-join.kv",
        "cluster nodes=4 zones=1 replication=3 mode=raft partitions=1 heartbeat=100ms election=300ms backlog=20 \
           prevote=on checkquorum=off leasereads=off splitsize=0 splitrate=0 detector=off gossip=696ms timeout=701ms \
           delay=1ms..11ms loss=0% duplicate=0% reorder=0% seed=121\n\
         join n5 weight=1 timeout=972ms via n2\n\
         x14: leader e1\n\
         kill x14\n\
         restart x14\n\
         run 518ms\n\
         get k2 via n4\n\
         cancel timeout=484ms via n3\n\
         x63: leader k0\n\
         wipe x63\n\
         run 434ms\n\
         leave n1 timeout=304ms via n2\n\
         heal\n\
         network loss=0% duplicate=0% reorder=0%\n\
         restart n1\n\
         settle\n\
         expect moved within=60s\n\
         expect converged within=60s\n",
    );
}

/// A replica was promoted and then lost its disk. The nodes that had heard of it ignored the old primary
/// forever, and the old primary never learned that it had been replaced.
#[test]
fn a_primary_whose_successor_vanished_is_elected_again() {
    holds(
        "vanished-successor.kv",
        "cluster nodes=5 zones=1 replication=2 mode=primary partitions=3 heartbeat=100ms election=400ms backlog=5 \
           wait=0 minreplicas=0 detector=phi gossip=317ms timeout=1004ms delay=1ms..5ms loss=5% duplicate=0% \
           reorder=19% seed=224\n\
         x14: leader c0\n\
         partition x14 n3 | rest\n\
         cas k0 v0 v16 via n5\n\
         wipe n1\n\
         heal\n\
         network loss=0% duplicate=0% reorder=0%\n\
         restart n1\n\
         settle\n\
         put z1 end via n2 timeout=10s -> ok\n\
         expect converged within=60s\n",
    );
}

/// A new primary compacted its log in the same step in which it was promoted. The checker didn't see
/// where its log had branched off, and missed a lost write.
#[test]
fn a_lost_write_is_reported_although_the_new_primary_compacts_at_once() {
    holds(
        "compacted-branch.kv",
        "cluster nodes=5 zones=1 replication=3 mode=primary partitions=1 heartbeat=100ms election=300ms backlog=1 \
           wait=0 minreplicas=0 detector=phi gossip=669ms timeout=848ms delay=1ms..21ms loss=0% duplicate=0% \
           reorder=0% seed=456\n\
         transfer e1 to follower(e1)\n\
         bridge n4 n1 n2 | n3 n5\n\
         start r55: put u55 v55 via n5\n\
         start r56: delete k2 token=44 via n1\n\
         x44: leader c0\n\
         oneway x44 n4\n\
         run 693ms\n\
         heal\n\
         network loss=0% duplicate=0% reorder=0%\n\
         settle\n\
         expect converged within=60s\n\
         wait r55 -> ok\n\
         get u55 -> (nothing)\n\
         expect not no-lost-writes\n",
    );
}

/// A write went to a paused primary and then to its successor. The client got the reply of the old
/// primary, so the checker listed the write as lost although the successor had it.
#[test]
fn a_write_that_reached_the_new_primary_is_not_reported_as_lost() {
    holds(
        "stale-reply.kv",
        "cluster nodes=5 zones=1 replication=3 mode=primary partitions=2 heartbeat=100ms election=500ms \
           backlog=1000 wait=0 minreplicas=0 detector=swim gossip=530ms timeout=1299ms delay=1ms..9ms loss=0% \
           duplicate=0% reorder=0% seed=890\n\
         start r13: put e0 v13 ttl=411ms token=13 via n1\n\
         put u33 v33 wait=2 via n3\n\
         bridge n4 n1 n2 | n3 n5\n\
         cas k0 v7 v46 via n2\n\
         heal\n\
         x40: leader e0\n\
         wipe x40\n\
         restart x40\n\
         run 625ms\n\
         pause n4 724ms\n\
         put u56 v56 token=56 via n5\n\
         x55: leader e0\n\
         pause x55 1978ms\n\
         heal\n\
         network loss=0% duplicate=0% reorder=0%\n\
         settle\n\
         expect converged within=60s\n\
         get u56 -> v56\n\
         expect no-lost-writes\n",
    );
}

/// With one replica per partition, a canceled join lost data without any fault.
#[test]
fn canceling_a_join_at_any_moment_keeps_the_only_replica() {
    for mode in ["raft", "primary"] {
        for delay_ms in (100..=500).step_by(50) {
            let script = format!(
                "cluster nodes=3 replication=1 mode={mode} partitions=8 seed=1\n\
                 mput a 1 b 2 c 3 d 4 e 5 f 6 g 7 h 8\n\
                 join n4 weight=3 -> ok\n\
                 run {delay_ms}ms\n\
                 cancel\n\
                 run 3s\n\
                 expect converged within=60s\n\
                 mget a b c d e f g h -> 1; 2; 3; 4; 5; 6; 7; 8\n"
            );
            holds(&format!("{mode}-canceled-after-{delay_ms}ms.kv"), &script);
        }
    }
}

/// A node that had not reached a split yet reported its replica of the new partition as gone. The leader removed
/// that healthy voter, which left no majority when another one lost its disk.
#[test]
fn a_voter_that_has_not_reached_a_split_is_not_removed() {
    holds(
        "late-split.kv",
        "cluster nodes=3 mode=raft partitions=1 checkquorum=off seed=5\n\
         old: leader c\n\
         one: follower c\n\
         two: node other(old,one)\n\
         oneway old two\n\
         split c\n\
         transfer c to one\n\
         run 200ms\n\
         wipe old\n\
         run 2s\n\
         heal\n\
         restart old\n\
         put c milk timeout=10s -> ok\n\
         expect converged within=30s\n",
    );
}

/// A learner installed a snapshot from before its own addition. When the change was canceled, its node deleted it,
/// while the leader promoted it to a voter.
#[test]
fn a_learner_is_promoted_only_after_it_knows_of_its_addition() {
    holds(
        "deleted-learner.kv",
        "cluster nodes=3 replication=1 mode=raft partitions=4 seed=9\n\
         disk n1 slow=30ms\n\
         copies 2 via n1\n\
         run 180ms\n\
         cancel via n2\n\
         run 2s\n\
         expect converged within=5s\n",
    );
}

/// The convergence check waited for a wiped machine to get its data back, although that machine had never joined.
#[test]
fn a_wiped_machine_that_never_joined_does_not_delay_convergence() {
    holds(
        "wiped-outsider.kv",
        "cluster nodes=5 mode=raft\n\
         kill n2\n\
         replace n3 n6 via n2 -> error unavailable\n\
         restart n2\n\
         wipe n6\n\
         restart n6\n\
         expect converged within=5s\n",
    );
}

/// A primary lost its disk, and its successor won the same epoch. The checker took the two histories for one, so it
/// expected an increment that the failover had discarded.
#[test]
fn the_checker_tells_two_primaries_of_one_epoch_apart() {
    let script = "cluster nodes=5 zones=2 replication=3 mode=primary partitions=5 heartbeat=50ms election=200ms backlog=2 \
           wait=0 minreplicas=0 memtable=256KiB detector=phi gossip=770ms timeout=318ms delay=1ms..5ms loss=0% \
           duplicate=0% reorder=0% seed=26759\n\
         partition n1 n2 n3 | n4 n5\n\
         start r29: put e1 v29 wait=2 via n3\n\
         put e0 v33 if=absent via n1\n\
         heal\n\
         isolate n2\n\
         run 107ms\n\
         kill n3\n\
         start r82: incr c1 100 wait=0 via n4\n\
         put u70 v70 wait=2 token=70 via n1\n\
         get e0 via n1\n\
         transfer c1 to follower(c1)\n\
         heal\n\
         x52: leader k0\n\
         wipe x52\n\
         restart x52\n\
         delete k1 wait=0 via n4\n\
         restart n3\n\
         old: leader a58\n\
         one: follower a58\n\
         spare: node other(old,followers(a58))\n\
         partition old spare | rest\n\
         get a58 timeout=1200ms via one\n\
         heal\n\
         network loss=0% duplicate=0% reorder=0%\n\
         settle\n\
         expect moved within=60s\n\
         expect topology\n\
         put z6 end via n1\n\
         put z1 end via n2\n\
         put z2 end via n3\n\
         put z3 end via n4\n\
         put z0 end via n5\n\
         get k0 via n1\n\
         get k1 via n2\n\
         get k2 via n3\n\
         get c0 via n4\n\
         get c1 via n5\n\
         get e0 via n1\n\
         get e1 via n2\n\
         run 75ms\n\
         expect converged within=60s\n\
         expect not no-lost-writes\n\
         expect not applied-once\n";
    let report = run("reused-epoch.kv", script, &RunOptions::default()).unwrap();
    assert!(report.passed(), "{:#?}", report.steps);
    // The counter lacks an increment, and the checker must know that a failover discarded it.
    assert!(is_failure_tolerated(
        &report.cluster,
        CheckKind::AppliedOnce
    ));
}
