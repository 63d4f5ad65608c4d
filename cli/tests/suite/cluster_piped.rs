//! Tests `kvorum cluster` with piped input. An error doesn't end the session, but it does affect the exit code.

use crate::command::Place;

#[test]
fn lines_are_executed_in_order() {
    Place::new()
        .feed(
            &["cluster"],
            "put cart milk via n1\nget cart -> milk\nexit\nget cart -> eggs\n",
        )
        .ends_with(0)
        .says("cluster nodes=5 replication=3 read=2 write=2 seed=7")
        .says("get cart                                -> milk");
}

#[test]
fn an_error_does_not_end_the_session() {
    Place::new()
        .feed(&["cluster"], "putt cart milk\nput cart milk\nget cart\n")
        .ends_with(1)
        .says("cluster:2:1: ")
        .says("did you mean 'put'?")
        .says("get cart                                -> milk");
}

#[test]
fn a_failed_expectation_is_reported() {
    Place::new()
        .feed(
            &["cluster"],
            "put cart milk\nget cart -> eggs\nget cart -> milk",
        )
        .ends_with(1)
        .says("FAILED at cluster:3")
        .says("expected  eggs");
}

#[test]
fn settings_come_from_options() {
    Place::new()
        .feed(&["cluster", "--nodes", "1"], "put cart milk -> ok\n")
        .ends_with(0)
        .says("cluster nodes=1 replication=1 read=1 write=1 seed=7");
}

#[test]
fn the_mode_comes_from_an_option() {
    let script = "put cart milk\nold: leader cart\nkill old\nrun 3s\nget cart -> milk\n";
    Place::new()
        .feed(&["cluster", "--mode", "raft"], script)
        .ends_with(0)
        .says("cluster nodes=5 mode=raft replication=3 seed=7")
        .says("old: leader cart");
    Place::new()
        .feed(
            &["run", "-", "--mode", "primary"],
            format!(
                "cluster sloppy=on\n{}",
                script.replace("milk\nold", "milk wait=2\nold")
            ),
        )
        .ends_with(0)
        .says("mode primary (from --mode)")
        .says("ignored sloppy=on");
}

#[test]
fn help_covers_every_verb() {
    let ran = Place::new().feed(&["cluster"], "help\n").ends_with(0);
    for verb in kvorum::script::VERBS {
        assert!(ran.out.contains(verb.name), "{}: {ran:#?}", verb.name);
        let one = Place::new()
            .feed(&["cluster"], format!("help {}\n", verb.name))
            .ends_with(0);
        for line in ran.out.lines().chain(one.out.lines()) {
            assert!(line.chars().count() <= 80, "wider than 80 columns: {line}");
        }
    }
    Place::new()
        .feed(&["cluster"], "help partition\nhelp prtition\n")
        .ends_with(0)
        .says("|")
        .says("did you mean 'partition'?");
    Place::new()
        .feed(&["cluster"], "help plan\n")
        .ends_with(0)
        .says("one of   join leave")
        .says("options  keys= placement= zone= weight=");
}

#[test]
fn an_oversized_line_is_rejected() {
    Place::new()
        .feed(&["cluster"], "x".repeat(1 << 17))
        .ends_with(2)
        .complains("longer than 65536 bytes");
}

#[test]
fn non_utf8_input_is_rejected() {
    Place::new()
        .feed(&["cluster"], b"put cart \xff\n")
        .ends_with(2)
        .complains("not UTF-8");
}
