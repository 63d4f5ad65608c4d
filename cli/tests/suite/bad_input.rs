//! Tests that invalid input exits with code 2 and a message that explains what is expected.

use kvorum::base::limits::{KEY_BYTES_MAX, SCRIPT_BYTES_MAX, VALUE_BYTES_MAX};

use crate::command;
use crate::command::Place;

#[test]
fn an_unknown_command_suggests_the_closest_match() {
    Place::new().run(&["tuor"]).ends_with(2).complains("'tour'");
}

#[test]
fn an_unknown_option_is_rejected() {
    Place::new()
        .run(&["ring", "--node", "3"])
        .ends_with(2)
        .complains("--nodes");
}

#[test]
fn a_missing_script_is_named_in_the_error() {
    Place::new()
        .run(&["run", "none.kv"])
        .ends_with(2)
        .complains("none.kv: no such file");
}

#[test]
fn a_folder_is_rejected_as_a_script() {
    let place = Place::new();
    let folder = place.folder().display().to_string();
    place
        .run(&["run", &folder])
        .ends_with(2)
        .complains("a folder");
}

#[test]
fn a_non_utf8_script_is_rejected() {
    let place = Place::new();
    place.write("picture.kv", b"put cart \xff\xfe");
    place
        .run(&["run", "picture.kv"])
        .ends_with(2)
        .complains("picture.kv: line 1, column 10: not UTF-8 text")
        .complains("save it again as UTF-8");
}

#[test]
fn a_script_over_its_limit_is_rejected() {
    let place = Place::new();
    place.write("long.kv", "# long\n".repeat(SCRIPT_BYTES_MAX / 7 + 1));
    place
        .run(&["run", "long.kv"])
        .ends_with(2)
        .complains("longer than 1048576 bytes");
}

#[test]
fn an_endless_input_is_cut_off_not_read_into_memory() {
    let place = Place::new();
    place
        .run(&["run", "/dev/zero"])
        .ends_with(2)
        .complains("longer than");
}

/// Asserts that a script consisting of `line` is rejected with an error that contains `message`.
fn refused(line: &str, message: &str) {
    let place = Place::new();
    place.write("bad.kv", line);
    let ran = place
        .run(&["run", "bad.kv"])
        .ends_with(2)
        .complains("bad.kv:1:");
    assert!(ran.err.contains(message), "no '{message}' in {ran:#?}");
}

#[test]
fn an_unknown_verb_suggests_the_closest_match() {
    refused("puut cart milk\n", "did you mean 'put'?");
}

#[test]
fn a_replication_factor_above_the_node_count_is_rejected() {
    refused("cluster nodes=3 replication=5\n", "replication");
}

#[test]
fn quorums_above_the_replication_factor_are_rejected() {
    refused("cluster nodes=5 replication=3 read=4\n", "read");
    refused("cluster nodes=5 replication=3 write=4\n", "write");
}

#[test]
fn out_of_range_quorum_and_replication_options_are_rejected() {
    let place = Place::new();
    place
        .run(&["cluster", "--nodes", "3", "--read", "4"])
        .ends_with(2)
        .complains("read");
    place
        .run(&["ring", "--nodes", "2", "--replication", "3"])
        .ends_with(2)
        .complains("--replication is 3: must be from 1 to 2");
    place
        .run(&["ring", "--replication", "0"])
        .ends_with(2)
        .complains("--replication is 0: must be from 1 to 5");
}

/// Runs a script that puts a key and a value of the given sizes.
fn put(key_bytes: usize, value_bytes: usize) -> command::Ran {
    let (key, value) = ("k".repeat(key_bytes), "v".repeat(value_bytes));
    let place = Place::new();
    place.write("large.kv", format!("put {key} {value}\n"));
    place.run(&["run", "--check", "large.kv"])
}

#[test]
fn a_key_over_its_limit_is_rejected() {
    put(KEY_BYTES_MAX + 1, 1)
        .ends_with(2)
        .complains("large.kv:1:1: too large: key has 1025 bytes, the limit is 1024");
    put(KEY_BYTES_MAX, 1).ends_with(0);
}

#[test]
fn a_script_line_over_the_length_limit_is_rejected() {
    // The limit for a script line is lower than the limit for a value, so the line limit is reported first.
    let ran = put(1, VALUE_BYTES_MAX - 100).ends_with(2);
    assert!(ran.err.contains("65536"), "{}", ran.err);
}

#[test]
fn the_ring_command_rejects_an_oversized_key() {
    let key = "k".repeat(KEY_BYTES_MAX + 1);
    Place::new()
        .run(&["ring", "--key", &key])
        .ends_with(2)
        .complains("the limit is 1024");
}

#[test]
fn out_of_range_numbers_are_rejected() {
    let place = Place::new();
    for args in [
        ["ring", "--nodes", "0"],
        ["ring", "--nodes", "129"],
        ["ring", "--tokens", "1025"],
        ["quiz", "--lesson", "12"],
        ["quiz", "--count", "0"],
        ["torture", "--seeds", "0"],
        ["learn", "--port", "65536"],
    ] {
        place.run(&args).ends_with(2).complains(args[2]);
    }
}

#[test]
fn control_characters_do_not_reach_the_terminal() {
    let place = Place::new();
    place.write("hostile.kv", "put cart \x1b[2Jmilk\nget cart\n");
    let output = place.run(&["run", "hostile.kv"]);
    assert!(!output.out.contains('\x1b'), "{output:#?}");
    let forced = place
        .command(&["ring", "--key", "\x1b[2J"])
        .env("CLICOLOR_FORCE", "1")
        .output()
        .unwrap();
    let forced = command::Ran::of(forced).ends_with(0);
    assert!(!forced.out.contains("\x1b[2J"), "{forced:#?}");
}
