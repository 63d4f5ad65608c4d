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
fn a_write_that_a_wrong_clock_lost_is_lost() {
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
fn what_a_hybrid_clock_may_lose_is_told_and_fails_nothing() {
    let told = holds(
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
    let told = told.unwrap();
    assert!(
        told.contains("put k=eggs") && told.contains("had not seen"),
        "{told}"
    );
}

#[test]
fn whatever_was_written_and_is_gone_is_lost() {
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
fn replicas_that_have_not_heard_yet_are_no_proof() {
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
fn a_value_that_expires_leaves_a_register_whole() {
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
