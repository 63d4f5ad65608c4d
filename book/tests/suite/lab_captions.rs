//! The laws of the labs' captions. The checker compares the narrator's sentences with the recorded nodes and the settings,
//! and reads none of the facts that they come from.

use std::collections::BTreeMap;

use kvorum::base::stop::Stop;
use serde_json::{Value, json};

use crate::lab_feedback::all_labs;

/// The words that name a mechanism, and a setting with which it can't act.
const MECHANISMS: [(&str, &str, &str); 6] = [
    ("read repair", "readrepair", "off"),
    ("hinted handoff", "hints", "off"),
    ("fallback node", "hints", "off"),
    ("grace period", "purge", "safe"),
    ("majority", "mode", "leaderless"),
    ("meets w", "mode", "raft"),
];
/// The verbs of a sentence that says which value a node gets.
const TRANSFERS: [&str; 5] = [" brings ", " delivers ", " sends ", " copies ", " streams "];

fn scenes_of(script: &str) -> Vec<Value> {
    let request = json!({ "script": script, "still": false });
    let ran = kvorum_labs::handle_stateless_call("run", &request, &Stop::default()).unwrap();
    ran["scenes"].as_array().unwrap().clone()
}

fn frames_of(scene: &Value) -> &[Value] {
    scene["frames"].as_array().unwrap()
}

fn sentences_of(frame: &Value) -> impl Iterator<Item = &str> {
    let evidence = frame["evidence"].as_array().into_iter().flatten();
    evidence.chain([&frame["effect"]]).filter_map(Value::as_str)
}

/// Returns the numbers of the nodes in a phrase such as "n1, n2 and n3".
fn nodes_in(phrase: &str) -> impl Iterator<Item = u64> {
    let words = phrase.split([' ', ',']);
    words.filter_map(|it| it.strip_prefix('n')?.parse().ok())
}

/// Returns whether one of a node's snapshots among `frames` has the values that `phrase` lists, for any key.
fn is_seen(frames: &[Value], node: u64, phrase: &str) -> bool {
    let words = |text: &str| {
        let all = text
            .split([' ', ','])
            .filter(|it| !["", "and"].contains(it));
        Vec::from_iter(all.map(str::to_owned))
    };
    let sights = frames
        .iter()
        .filter(|it| it["kind"] == "sight" && it["node"] == node);
    sights
        .flat_map(|it| it["holds"].as_array().unwrap())
        .any(|held| {
            let values = held.as_array().unwrap().iter();
            let values = values.flat_map(|it| words(it["value"].as_str().unwrap_or("a tombstone")));
            let values = Vec::from_iter(values);
            words(phrase).iter().all(|it| values.contains(it))
        })
}

fn check_sentence(scene: &Value, at: usize, sentence: &str) -> Result<(), &'static str> {
    let (frames, lowercase) = (frames_of(scene), sentence.to_lowercase());
    let is_off = |(words, setting, value): &(&str, &str, &str)| {
        lowercase.contains(words) && scene["settings"][setting] == *value
    };
    if MECHANISMS.iter().any(is_off) {
        return Err("named mechanisms are on");
    }
    // These phrases name no value that a snapshot could show.
    let is_value = |it: &&str| !["nothing", "a newer version", "an expired value"].contains(it);
    let replies = sentence
        .split_once("R = ")
        .and_then(|it| it.1.split_once(": "));
    for clause in replies.into_iter().flat_map(|it| it.1.split(", and ")) {
        let (nodes, held) = clause.split_once(" had ").unwrap();
        let has = |node| is_seen(&frames[..at], node, held);
        if is_value(&held) && !nodes.contains("fallback") && !nodes_in(nodes).all(has) {
            return Err("named nodes hold the named value");
        }
    }
    let transfer = TRANSFERS
        .iter()
        .find_map(|it| sentence.split_once(it)?.1.split_once(" from "));
    if let Some((value, route)) = transfer.filter(|it| is_value(&it.0)) {
        let receivers = route.split_once(" to ").unwrap().1.split(", which").next();
        if !nodes_in(receivers.unwrap()).all(|node| is_seen(frames, node, value)) {
            return Err("a named receiver gets the named value");
        }
        // A merge can make a value that no message carried, such as the sum of two counters.
        let sender = nodes_in(route).next().unwrap();
        if sentence.contains(" copies ") && !is_seen(&frames[..at], sender, value) {
            return Err("a replica copies only what it has");
        }
    }
    Ok(())
}

/// A failed write that stays must be on a node that has one, at the end of the run.
fn check_leftovers(scene: &Value, sentence: &str) -> Result<(), &'static str> {
    let kept = sentence.strip_suffix(" anyway, and nothing rolls that back");
    let Some((nodes, value)) = kept.and_then(|it| it.split_once(" stored ")) else {
        return Ok(());
    };
    let is_kept =
        value.starts_with("the ") || nodes_in(nodes).all(|it| is_seen(frames_of(scene), it, value));
    is_kept
        .then_some(())
        .ok_or("a failed write that stays was stored")
}

fn check_scene(scene: &Value) -> Result<usize, String> {
    let mut count = 0;
    for (at, frame) in frames_of(scene).iter().enumerate() {
        for sentence in sentences_of(frame) {
            let checked = check_sentence(scene, at, sentence).and(check_leftovers(scene, sentence));
            checked.map_err(|law| format!("{law}: {sentence}"))?;
            count += 1;
        }
    }
    Ok(count)
}

#[test]
fn the_captions_of_every_lab_obey_the_laws() {
    let (mut count, mut problems) = (0, Vec::new());
    for lab in all_labs() {
        for scene in scenes_of(&lab.script) {
            match check_scene(&scene) {
                Ok(sentences) => count += sentences,
                Err(problem) => problems.push(format!("{}: {problem}", lab.path)),
            }
        }
    }
    assert_eq!(problems, [""; 0]);
    assert!(count > 400, "only {count} sentences were checked");
}

#[test]
fn a_false_sentence_breaks_a_law() {
    let scene = scenes_of("cluster nodes=3 hints=off\nkill n3\nput k eggs\nget k").remove(0);
    assert!(check_scene(&scene).is_ok());
    for sentence in [
        "Hinted handoff had updated n1",
        "The replies meet R = 2: n1 and n3 had eggs",
        "Anti-entropy copies eggs from n1 to n3",
        "Anti-entropy copies eggs from n3 to n1",
        "n3 stored eggs anyway, and nothing rolls that back",
    ] {
        let mut scene = scene.clone();
        let frames = scene["frames"].as_array_mut().unwrap();
        frames.last_mut().unwrap()["effect"] = sentence.into();
        assert!(check_scene(&scene).is_err(), "{sentence}");
    }
}

#[test]
fn a_write_that_a_crash_or_a_failed_fsync_undid_is_not_said_to_stay() {
    let disks = "disk n1 failsync\ndisk n2 failsync\ndisk n3 failsync\nput k eggs via n1";
    let crash =
        "disk n1 slow=20ms\nisolate n1\nstart w: put k eggs via n1\nrun 1ms\nwipe n1\nwait w";
    for moves in [disks, crash] {
        let scene = scenes_of(&format!(
            "cluster nodes=3 conflict=lww\nput k milk write=3\n{moves}"
        ))
        .remove(0);
        let told = Vec::from_iter(frames_of(&scene).iter().flat_map(sentences_of));
        assert!(told.contains(&"No replica has eggs"), "{told:?}");
    }
}

#[test]
fn each_message_of_a_request_names_that_request() {
    for (mode, labels) in [
        ("conflict=lww", &["put", "ack"][..]),
        ("conflict=cas", &["prepare", "accept"]),
        ("mode=raft partitions=1", &["append", "appended"]),
        ("mode=primary partitions=1 wait=1", &["replicate"]),
    ] {
        // The requests overlap, so their times can't tell their messages apart.
        let verb = if mode == "conflict=cas" {
            "incr"
        } else {
            "put"
        };
        let writes =
            format!("start a: {verb} a 1 via n1\nstart b: {verb} b 2 via n2\nwait a\nwait b");
        let scene = scenes_of(&format!("cluster nodes=3 {mode}\nrun 2s\n{writes}")).remove(0);
        let frames = frames_of(&scene);
        let calls = frames.iter().filter(|it| it["kind"] == "call");
        let mut served =
            BTreeMap::from_iter(calls.map(|it| (it["id"].as_u64().unwrap(), Vec::new())));
        for frame in frames.iter().filter(|it| it["kind"] == "send") {
            if let Some(request) = frame["request"].as_u64() {
                served
                    .get_mut(&request)
                    .unwrap()
                    .push(frame["label"].as_str().unwrap());
            }
        }
        assert_eq!(served.len(), 2);
        let is_whole = |sent: &Vec<&str>| labels.iter().all(|it| sent.contains(it));
        assert!(served.values().all(is_whole), "{mode}: {served:?}");
    }
}

#[test]
fn a_refused_vote_has_the_reason_that_the_voter_gave() {
    let script = include_str!("../../../lessons/03-replication/election.kv");
    let scene = scenes_of(script).remove(0);
    let reasons = Vec::from_iter(
        frames_of(&scene)
            .iter()
            .filter_map(|it| it["reason"].as_str()),
    );
    assert_eq!(reasons, ["its own log is more up to date"]);
}

#[test]
fn a_replica_that_has_a_write_is_not_said_to_lack_it() {
    for (script, false_words) in [
        // The coordinator crashes while the last acknowledgment is on its way.
        (
            include_str!("../../../lessons/02-consistent-hashing/owners.kv"),
            "hint",
        ),
        // A crashed follower has the earlier write in its log.
        (
            include_str!("../../../lessons/03-replication/snapshot.kv"),
            "still has nothing",
        ),
    ] {
        let scene = scenes_of(script).remove(0);
        let told = Vec::from_iter(frames_of(&scene).iter().flat_map(sentences_of));
        assert!(
            !told.is_empty() && told.iter().all(|it| !it.contains(false_words)),
            "{told:?}"
        );
    }
}
