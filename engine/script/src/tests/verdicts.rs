//! End-to-end tests of the checkers: real violations must be detected, and correct runs must pass.

use super::*;

/// Runs a script, asserts that every line passes, and returns the detail text of the last line.
fn holds(text: &str) -> Option<String> {
    let report = run("verdict.kv", text, &RunOptions::default()).unwrap();
    for step in &report.steps {
        assert!(
            step.ok,
            "{text}\n{}: {} {:?}",
            step.source, step.printed, step.detail
        );
    }
    report.steps.last().unwrap().detail.clone()
}

#[test]
fn a_write_lost_to_wall_clock_skew_fails_the_lost_write_check() {
    for second in ["put k eggs via n2", "delete k via n2"] {
        holds(&format!(
            "cluster nodes=3 conflict=lww-wall seed=1
             clock n1 +30s
             put k milk via n1
             run 1s
             {second}               -> ok
             get k                  -> milk
             expect not no-lost-writes"
        ));
    }
    holds(
        "cluster nodes=3 conflict=lww-wall seed=1
         clock n1 +30s
         start one: put k milk via n1
         start two: put k eggs via n2
         wait one
         wait two
         get k                      -> milk
         expect no-lost-writes      -> ok",
    );
}

#[test]
fn an_allowed_hybrid_clock_write_loss_is_reported_but_passes_the_check() {
    let message = holds(
        "cluster nodes=3 conflict=lww read=1 write=1 seed=1
         clock n1 +30s
         isolate n1
         put k milk via n1          -> ok
         put k eggs via n2          -> ok
         heal
         run 30s
         get k read=all             -> milk
         expect no-lost-writes      -> ok",
    );
    let message = message.unwrap();
    assert!(
        message.contains("put k=eggs") && message.contains("had not seen"),
        "{message}"
    );
}

#[test]
fn the_lost_write_check_detects_skipped_fsyncs_across_conflict_policies() {
    for (conflict, write, printed) in [
        ("cas", "put k v if=absent", "ok"),
        ("cas", "incr k 5", "5"),
        ("orset", "add k v", "ok"),
        ("map", "set k a:b", "ok"),
        ("register", "set k v", "ok"),
        ("siblings", "put k v", "ok"),
        ("lww", "put k v", "ok"),
    ] {
        // With the injected bug, writes are acknowledged without an fsync, and then every node loses power.
        for (mutant, holds_not) in [("", ""), ("mutant=skip-fsync", "not ")] {
            holds(&format!(
                "cluster nodes=3 conflict={conflict} {mutant} seed=1
                 {write} -> {printed}
                 kill n1 n2 n3
                 restart n1 n2 n3
                 run 5s
                 expect {holds_not}no-lost-writes -> ok"
            ));
        }
    }
}

#[test]
fn a_lagging_replica_fails_only_the_convergence_check() {
    holds(
        "cluster nodes=3 repair=off readrepair=off hints=off seed=1
         put k old write=3 as $c
         put j old write=3
         isolate n3
         put k new context=$c via n1    -> ok
         delete j via n1                -> ok
         heal
         expect not converged
         expect causal                  -> ok
         expect no-resurrection         -> ok
         expect no-lost-writes          -> ok
         expect scan                    -> ok
         scan via n1                    -> k=new",
    );
}

#[test]
fn two_clients_may_put_the_same_value() {
    holds(
        "cluster nodes=3 seed=1
         start one: put k same via n1
         start two: put k same via n2
         wait one
         wait two
         run 10s
         expect applied-once            -> ok",
    );
}

#[test]
fn the_linearizability_check_allows_ttl_expiry_but_not_stale_reads() {
    holds(
        "cluster nodes=3 readrepair=blocking seed=1
         put k v ttl=1s
         get k                          -> v
         run 2s
         get k                          -> (nothing)
         put k w                        -> ok
         get k                          -> w
         expect linearizable            -> ok",
    );
    holds(
        "cluster nodes=3 readrepair=off repair=off hints=off seed=1
         put k v ttl=10s write=3
         isolate n3
         put k w                        -> ok
         heal
         get k read=1 to=n3 via n3      -> v
         expect not linearizable",
    );
}

#[test]
fn a_check_that_passes_says_what_it_skipped() {
    let ttl = "put k v ttl=1s";
    let lock = "put k v if=absent ttl=1s";
    let local = "put k v if=absent\nget k read=local_serial";
    let many = "add a x\nadd b x\nadd c x\nadd d x\nadd e x";
    let wiped = "put k v write=1\nwipe n3\nrestart n3";
    let purged = "put k v if=any\nput k w if=any ttl=1s\nrun 10m";
    let crashed = "start w: put k v if=any via n1\nkill n1\nwait w -> error ambiguous";
    for (conflict, lines, check, skipped) in [
        (
            "cas",
            local,
            "linearizable k",
            "whether local_serial reads were up to date (key k)",
        ),
        (
            "orset",
            many,
            "linearizable",
            "CRDTs (keys a, b, c and 2 more)",
        ),
        (
            "lww",
            "clock n1 +2s\nput k v ttl=1s via n1",
            "linearizable",
            "early or late expiry within the clock skew of 2s (key k)",
        ),
        (
            "lww",
            "put k v\nscan",
            "linearizable",
            "the results of scans",
        ),
        ("lww", ttl, "no-lost-writes", "writes with a TTL (key k)"),
        (
            "lww",
            wiped,
            "no-lost-writes",
            "writes that may have been only on lost or damaged disks (key k)",
        ),
        (
            "cas",
            purged,
            "no-lost-writes",
            "registers that may have been purged (key k); writes with a TTL (key k)",
        ),
        ("gcounter", "incr k", "no-lost-writes", "counters (key k)"),
        (
            "orset",
            "add k v\nremove k v",
            "no-lost-writes",
            "CRDT removals (key k)",
        ),
        (
            "orset",
            "add k v session=s",
            "sessions",
            "the order of CRDT updates (key k)",
        ),
        ("cas", lock, "causal", "compare-and-set registers (key k)"),
        ("siblings", ttl, "causal", "writes with a TTL (key k)"),
        (
            "lww",
            ttl,
            "no-resurrection",
            "whether expired values reappeared (key k)",
        ),
        (
            "cas",
            "delete k if=any",
            "no-resurrection",
            "compare-and-set registers (key k)",
        ),
        (
            "cas",
            "incr k",
            "applied-once",
            "compare-and-set registers (key k)",
        ),
        (
            "map",
            "set k a:b",
            "applied-once",
            "CRDTs other than counters (key k)",
        ),
        (
            "cas",
            "incr k",
            "stays-absent",
            "registers that were incremented (key k)",
        ),
        (
            "lww",
            ttl,
            "stays-absent",
            "keys that aren't compare-and-set registers (key k)",
        ),
        (
            "cas",
            crashed,
            "stays-absent",
            "unacknowledged writes that are in flight, have an idempotency key or lost their coordinator (key k)",
        ),
        (
            "lww",
            "kill n2",
            "converged",
            "the hints of nodes that are down (n2)",
        ),
        (
            "lww",
            "kill n2",
            "bounded",
            "the queues and repair traffic of nodes that are down (n2)",
        ),
        (
            "lww",
            "kill n2",
            "moved",
            "the epoch of nodes that are down (n2)",
        ),
        (
            "lww",
            "kill n2",
            "stat writes is 2",
            "the statistics of nodes that are down (n2)",
        ),
        (
            "lww",
            "kill n2",
            "member n3 alive",
            "the views of nodes that are down (n2)",
        ),
    ] {
        // Other tables give the check something to cover.
        let covered = match check {
            "stays-absent" => "table t conflict=cas\nput j v if=any table=t via n2",
            _ => {
                "table t conflict=lww\nput j v write=all table=t session=t\ndelete j write=all table=t"
            }
        };
        let script = format!(
            "cluster nodes=3 conflict={conflict} purge=safe seed=1\n{covered}\n{lines}\nexpect {check} -> ok"
        );
        assert_eq!(
            holds(&script),
            Some(format!("not checked: {skipped}")),
            "{script}"
        );
    }
}

#[test]
fn a_check_that_skips_nothing_has_no_note() {
    let plain =
        "cluster nodes=3 seed=1\nput k v session=s\nget k session=s\ndelete k\nrun 1s\nexpect scan";
    for check in [
        "converged",
        "no-lost-writes",
        "linearizable",
        "sessions",
        "causal",
        "no-resurrection",
        "applied-once",
        "unambiguous",
        "bounded",
        "topology",
        "moved",
        "scan",
    ] {
        assert_eq!(holds(&format!("{plain}\nexpect {check}")), None, "{check}");
    }
    let tables = "cluster nodes=3 conflict=cas seed=1
                  table locks conflict=cas
                  table seats conflict=cas
                  put k v if=absent
                  put k v if=absent table=seats
                  put k v if=absent ttl=1s table=locks";
    for check in ["linearizable k", "linearizable table=seats", "stays-absent"] {
        assert_eq!(holds(&format!("{tables}\nexpect {check}")), None, "{check}");
    }
}

#[test]
fn a_register_has_not_converged_while_a_replica_is_stale() {
    for (before, missed) in [
        ("put other v if=any", "put k v if=any"),
        ("put k v if=any", "put k w if=any"),
        // Only the version differs.
        ("put k v if=any", "put k v if=any"),
        ("put k v if=any", "delete k if=any"),
    ] {
        holds(&format!(
            "cluster nodes=3 conflict=cas repair=off seed=1
             {before}
             run 1s
             expect converged
             isolate n3
             {missed} via n1 -> ok
             run 1s
             heal
             expect not converged
             expect stat behind is 1
             put k last if=any via n1
             run 1s
             expect converged
             expect stat behind is 0"
        ));
    }
}

#[test]
fn registers_without_a_value_have_converged() {
    for missed in [
        "put k v if=any via n1\ndelete k if=any via n1",
        "put k v if=any ttl=500ms via n1",
        "put k v if=exists via n1 -> error conflict",
    ] {
        holds(&format!(
            "cluster nodes=3 conflict=cas repair=off purge=off seed=1
             isolate n3
             {missed}
             run 1s
             expect converged"
        ));
    }
}

#[test]
fn a_write_that_timed_out_is_ambiguous() {
    holds(
        "cluster nodes=3 seed=1
         isolate n1
         put k v via n1 -> error ambiguous
         expect not unambiguous",
    );
}

#[test]
fn an_upload_or_a_transaction_that_was_interrupted_is_ambiguous() {
    for write in [
        "blob put photo size=1MiB crash=2",
        "coordinator kill after=decision\ntransact put a 1, put b 2",
    ] {
        holds(&format!(
            "cluster nodes=3 mode=raft seed=12
             put k 1
             expect unambiguous
             {write} -> error ambiguous
             expect not unambiguous"
        ));
    }
}

#[test]
fn expiry_is_checked_in_every_mode() {
    let lease = "lease acquire k ann ttl=10s\nrun 9s\nlease acquire k bob ttl=10s\nrun 2s\nlease acquire k eve ttl=10s";
    let value = "put k v ttl=10s\nrun 9s\nget k\nrun 2s\nget k";
    let counter = "table t ttl=10s\nincr k table=t\nrun 9s\nincr k table=t\nrun 2s\nincr k table=t";
    for (setting, lines, early) in [
        ("conflict=cas", lease, "Two clients held the lease"),
        ("mode=raft", lease, "Two clients held the lease"),
        ("mode=primary", lease, "Two clients held the lease"),
        ("mode=raft", counter, "expired early"),
        ("conflict=lww", value, "expired early"),
    ] {
        let script =
            |bug: &str| format!("cluster nodes=3 {setting} {bug}\n{lines}\nexpect linearizable");
        assert_eq!(holds(&script("")), None);
        for (bug, reason) in [
            ("mutant=expire-early", early),
            ("mutant=expire-late", "outlived its TTL"),
        ] {
            let report = run("bug.kv", &script(bug), &RunOptions::default()).unwrap();
            let printed = &report.steps.last().unwrap().printed;
            assert!(printed.contains(reason), "{setting} {bug}: {printed}");
        }
    }
}

#[test]
fn a_failover_that_grants_a_lease_twice_is_not_linearizable() {
    let note = holds(
        "cluster nodes=3 mode=primary partitions=1
         run 1s
         old: leader lock
         isolate old
         lease acquire lock ann ttl=1m via old          -> 1
         run 5s
         lease acquire lock bob ttl=1m via other(old)   -> 1
         expect not linearizable",
    );
    assert_eq!(note, None);
}
