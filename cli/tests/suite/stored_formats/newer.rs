//! Anything in a newer format is rejected with advice, and no byte of it changes. The files of a store are tested in
//! `engine/storage/src/store/formats.rs`.
#![expect(clippy::disallowed_methods, reason = "these tests compare real files")]

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use kvorum_cli::answer_design_call;
use kvorum_course::interview::calls;
use kvorum_course::interview::design::board;
use kvorum_course::interview::journal::Journal;
use serde_json::json;

use super::{GRAPH_LEARNER, LEARNER, run, unpack};
use crate::command::Place;

const RAFT: &str = "../tests/live/fixtures/3c2402d7/raft-1.tar.xz";
const ADVICE: &str = "Use the newer Kvorum";

/// Returns everything under `folder`, with the bytes of each file.
fn contents(folder: &Path) -> BTreeMap<PathBuf, Option<Vec<u8>>> {
    let mut found = BTreeMap::new();
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            found.extend(contents(&path));
        }
        let bytes = path.is_file().then(|| fs::read(&path).unwrap());
        found.insert(path, bytes);
    }
    found
}

/// Replaces every occurrence of `old` in a file, which may be binary.
fn replace(place: &Place, file: &str, old: &str, new: &str) {
    let mut bytes = fs::read(place.path(file)).unwrap();
    let starts =
        Vec::from_iter((0..bytes.len()).filter(|at| bytes[*at..].starts_with(old.as_bytes())));
    assert!(!starts.is_empty(), "no '{old}' in {file}");
    for at in starts.into_iter().rev() {
        bytes.splice(at..at + old.len(), new.bytes());
    }
    place.write(file, bytes);
}

/// Asserts that each command fails with `reason` and the advice, and that it creates, changes and removes nothing.
#[track_caller]
fn assert_rejected(place: &Place, reason: &str, lines: &[&str]) {
    let before = contents(place.folder());
    for line in lines {
        let ran = run(place, line);
        let error = Vec::from_iter(ran.err.split_whitespace()).join(" ");
        assert!(
            matches!(ran.code, 2 | 3) && error.contains(reason) && error.contains(ADVICE),
            "{line}: {ran:#?}"
        );
        assert!(
            contents(place.folder()) == before,
            "`{line}` changed a file"
        );
    }
}

/// Unpacks a learner's files for a command that opens the database, which would migrate it and so change its file.
fn unpack_and_migrate(archive: &str) -> Place {
    let place = unpack(archive);
    run(&place, "progress").ends_with(0);
    place
}

#[test]
fn a_cluster_folder_is_rejected_whatever_its_other_settings_are() {
    for (archive, format) in [
        (RAFT, "format=2"),
        ("../tests/live/fixtures/3c2402d7/lww.tar.gz", "format=1"),
    ] {
        let place = unpack(archive);
        replace(
            &place,
            "kvorum-data/cluster",
            format,
            "compression=on\nformat=4",
        );
        replace(&place, "kvorum-data/cluster", "nodes=", "size=");
        assert_rejected(&place, "format 4", &["serve --port 0", "backup new.backup"]);
        // These commands need a running cluster, which holds the lock.
        let lock = fs::File::open(place.path("kvorum-data/lock")).unwrap();
        lock.lock().unwrap();
        assert_rejected(&place, "format 4", &["node add", "fault heal", "top"]);
    }
}

#[test]
fn the_data_folder_of_a_project_is_rejected() {
    let place = unpack("../tests/live/fixtures/3c2402d7/project.tar.xz");
    replace(&place, "store/kvorum-data/cluster", "format=2", "format=4");
    assert_rejected(
        &place,
        "format 4",
        &["project serve 5 --port 0 --dir store --data store/kvorum-data"],
    );
}

#[test]
fn an_unfinished_restore_is_not_discarded() {
    let place = unpack(RAFT);
    replace(&place, "kvorum-data/cluster", "format=2", "format=4");
    let settings = place.path("kvorum-data/cluster");
    fs::rename(&settings, settings.with_extension("restoring")).unwrap();
    place.write("kvorum-data/lock", "A newer release may keep data here.");
    assert_rejected(&place, "format 4", &["restore cluster.backup"]);
}

#[test]
fn a_backup_is_rejected() {
    let place = unpack(RAFT);
    replace(&place, "cluster.backup", "KVORUMBK\x01", "KVORUMBK\x04");
    assert_rejected(&place, "version 4", &["restore cluster.backup --data copy"]);
}

#[test]
fn a_progress_database_is_rejected_even_if_sqlite_cannot_parse_its_schema() {
    const USER_VERSION_OFFSET: usize = 60;
    for syntax in ["CREATE TABLE", "CREATE NOVEL"] {
        let place = unpack(LEARNER);
        let mut bytes = fs::read(place.record()).unwrap();
        bytes[USER_VERSION_OFFSET..][..4].copy_from_slice(&99_u32.to_be_bytes());
        place.write("record.sqlite", bytes);
        replace(&place, "record.sqlite", "CREATE TABLE", syntax);
        assert_rejected(
            &place,
            "version 99",
            &[
                "quiz",
                "plan",
                "interview",
                "progress",
                "progress check",
                "progress rebuild",
                "progress reset --lesson 2",
                "progress export new.jsonl",
                "progress import export.jsonl",
            ],
        );
    }
}

#[test]
fn no_line_of_an_export_is_imported() {
    for newer in [r#"{"badge":{"#, r#"{"reset":{"badge":1,"#] {
        let place = unpack_and_migrate(LEARNER);
        // This makes the answers before the unknown line new to the database.
        replace(&place, "export.jsonl", r#""item":""#, r#""item":"new-"#);
        replace(&place, "export.jsonl", r#"{"reset":{"#, newer);
        assert_rejected(&place, "`badge`", &["progress import export.jsonl"]);
    }
}

#[test]
fn exercise_and_hunt_folders_are_rejected() {
    let place = unpack(LEARNER);
    for folder in ["kvorum-exercises", "kvorum-hunts"] {
        place.write(
            &format!("{folder}/.kvorum/settings.toml"),
            "format = 2\nlanguage = 'go'\n",
        );
    }
    assert_rejected(
        &place,
        "format 2",
        &[
            "exercise start 2.1",
            "exercise check 2.2",
            "exercise hint 2.1",
            "exercise reset 2.2",
            "hunt start 2",
            "hunt hint 1",
        ],
    );
}

#[test]
fn a_project_folder_is_rejected_even_if_a_command_replaces_its_manifest() {
    let (place, manifest) = (unpack(LEARNER), "kvorum-project/kvorum-project.toml");
    place.write(manifest, format!("format = 1\n{}", place.read(manifest)));
    run(&place, "project hint 3").ends_with(0);
    replace(
        &place,
        manifest,
        "format = 1",
        "debugger = 'pdb'\nformat = 2",
    );
    assert_rejected(
        &place,
        "format 2",
        &[
            "project check 1",
            "project check 1 --dir kvorum-project --command python3",
            "project hint 3",
            "project play --html run.html",
            "project replay n1",
            "project serve --port 0",
        ],
    );
}

#[test]
fn a_design_is_neither_run_nor_edited() {
    let place = unpack(LEARNER);
    replace(&place, "drawn.toml", "version = 2", "version = 3");
    replace(&place, "drawn.toml", "cache", "gateway");
    assert_rejected(
        &place,
        "version 3",
        &["design drawn.toml", "interview --design drawn.toml"],
    );
    let text = place.read("drawn.toml");
    let opened = board::call("edit", &json!({ "text": text })).unwrap();
    assert_eq!(opened["text"], text);
    assert!(opened["problems"].to_string().contains(ADVICE));
    let blank = board::call("edit", &json!({})).unwrap();
    let edited = board::call("edit", &json!({ "text": text, "sketch": blank["sketch"] }));
    assert!(edited.unwrap_err().contains(ADVICE));
}

#[test]
fn a_graph_file_is_neither_run_nor_converted_nor_replaced() {
    let place = unpack_and_migrate(GRAPH_LEARNER);
    let text = "version = 3\n[parts]\napi = 'lambda'\n";
    for file in [
        "graph.toml",
        "kvorum-challenges/double-charge.toml",
        "interviews/kv-1/design.toml",
    ] {
        place.write(file, text);
    }
    replace(
        &place,
        "interviews/cart-1/answers.jsonl",
        "nodes = 9",
        "version = 3",
    );
    assert_rejected(
        &place,
        "version 3",
        &[
            "design graph.toml",
            "design graph.toml --save copy.toml",
            "design graph.toml --save copy.mmd",
            "challenge check",
            "interview --design graph.toml",
            "interview --open kv-1",
            "interview --open cart-1",
        ],
    );
    run(&place, "challenge start double-charge").says("version 3");
    assert_eq!(place.read("kvorum-challenges/double-charge.toml"), text);

    let blank = board::call("edit", &json!({})).unwrap();
    let opened = board::call("edit", &json!({ "text": text })).unwrap();
    assert!(opened["text"] == text && opened["sketch"].is_null());
    assert!(opened["problems"].to_string().contains(ADVICE));
    for action in ["edit", "check", "mermaid"] {
        let reply = board::call(action, &json!({ "text": text, "sketch": blank["sketch"] }));
        assert!(reply.unwrap_err().contains(ADVICE), "{action}");
    }
    for call in ["parse", "edit", "mermaid", "run_load", "check_claims"] {
        let request = json!({ "call": call, "text": text, "edit": "claims", "claims": [] });
        let reply = answer_design_call(&request.to_string(), &Arc::default());
        assert!(reply.contains(ADVICE), "{call}: {reply}");
    }
}

#[test]
fn an_interview_is_never_resumed_and_the_others_still_open() {
    let place = unpack(LEARNER);
    replace(
        &place,
        "interviews/locks-1/answers.jsonl",
        r#""mark":3"#,
        r#""mark":99"#,
    );
    assert_rejected(
        &place,
        "version 99",
        &[
            "interview --open locks-1",
            "interview --export-prompt locks-1",
        ],
    );

    let stored = Journal::stored(&place.path("interviews")).into_iter();
    let stored = Vec::from_iter(stored.map(|it| it.1));
    let call = |name, sent| calls::call(name, &sent, stored.clone(), &|| 0);
    let rejected = call("say", json!({ "id": "locks-1", "text": "Hello." }));
    assert!(rejected.unwrap_err().message.contains(ADVICE));
    assert!(call("look", json!({})).unwrap().change.is_none());
    assert!(call("open", json!({ "id": "cart-1" })).is_ok());

    let before = contents(&place.path("interviews/locks-1"));
    run(&place, "interview --review")
        .ends_with(0)
        .says("cart-1")
        .says("'locks-1' has version 99");
    run(&place, "interview --scenario locks --phase high-level").ends_with(0);
    assert!(place.path("interviews/locks-2").is_dir());
    assert!(contents(&place.path("interviews/locks-1")) == before);
}
