//! Checks that the events which a lab's explanation and feedback mention happen in its run.
//!
//! [`EVENTS`] lists the phrases that name an event, and how to find that event in a recording. A sentence counts
//! unless it is negated or hypothetical, or is listed in [`GENERAL_STATEMENTS`].

use std::fs;
use std::path::{Path, PathBuf};

use kvorum::base::stop::Stop;
use kvorum_course::{expand_worked, worked_interview};
use kvorum_labs::guesses::LabGuesses;
use serde_json::{Value, json};

/// How an event appears in a run.
#[derive(Clone, Copy, Debug)]
enum Evidence {
    /// A message with one of these labels.
    Message(&'static [&'static str]),
    /// A frame of one of these kinds.
    Frame(&'static [&'static str]),
    /// A frame whose JSON contains this text.
    FrameText(&'static str),
    /// A script line with this verb, whether or not it succeeds.
    Command(&'static str),
    /// A line that prints this text.
    Output(&'static str),
    /// A leader of a later term than the first.
    NewLeader,
}
use Evidence::{Command, Frame, FrameText, Message, NewLeader, Output};

/// Phrases that describe a refused vote. They count even though they are negated.
const REFUSED_VOTE: [&str; 6] = [
    "doesn't get that vote",
    "doesn't get the vote",
    "can't get a second vote",
    "won't vote",
    "refuses its vote",
    "refuses to vote",
];

#[rustfmt::skip]
const EVENTS: &[(&[&str], Evidence)] = &[
    (&REFUSED_VOTE, Message(&["no vote", "no pre-vote"])),
    (&["becomes the leader", "new leader", "new primary", "promoted", "elect a leader", "the failover"], NewLeader),
    (&["pre-candidate"], Message(&["pre-vote?"])),
    (&["heartbeat"], Message(&["heartbeat"])),
    (&["snapshot"], Message(&["snapshot"])),
    (&["rejoin"], Message(&["full-resync", "partial-resync", "append"])),
    (&["read repair", "repairs the replica", "sent it the new value"], Message(&["read repair"])),
    (&["anti-entropy", "repair copied", "repair then copied", "repair delivers", "repair spreads"], Message(&["cells"])),
    (&["stored a hint", "stores one", "as hints", "creates one hint", "two hints"], FrameText("\"hints\":[[")),
    (&["replayed", "the replay", "delivers its hint", "hinted handoff"], Message(&["replay"])),
    (&["fallback node n", "fallback nodes n"], Message(&["hint"])),
    (&["forward"], Message(&["forward"])),
    (&["digest"], Message(&["digest", "keys"])),
    (&["indirect p"], Message(&["ping-req"])),
    (&["suspect"], FrameText("\"suspect\"")),
    (&["as dead", "to dead"], FrameText("\"dead\"")),
    (&["proposal"], Message(&["prepare"])),
    (&["asks the other nodes for their time"], Message(&["time"])),
    (&["detects the jump", "detects the clock jump"], FrameText("ignores its wall clock")),
    (&["tombstone"], FrameText("\"value\":null")),
    (&["invalidated"], FrameText("cache: invalidates")),
    (&["crash", "power fail", "is down", "was down"], Frame(&["kill", "wipe"])),
    (&["restart"], Command("restart")),
    (&["came back", "comes back"], Frame(&["restart", "heal"])),
    (&["heals", "healed", "reconnected"], Frame(&["heal"])),
    (&["isolated", "the partition "], Frame(&["cut", "partition"])),
    (&["is paused", "was paused"], Frame(&["pause"])),
    (&["slow clock", "fast clock"], Frame(&["clock"])),
    (&["wipes", "lost its disk", "disk is replaced", "erased with"], Frame(&["wipe"])),
    (&["error ambiguous", "returns ambiguous", "returned an ambiguous"], Output("error ambiguous")),
    (&["error unavailable", "with unavailable", "returns unavailable"], Output("error unavailable")),
    (&["error conflict"], Output("error conflict")),
    (&["error corruption"], Output("error corruption")),
];

/// Words that make a clause negated or hypothetical.
const NOT_A_CLAIM: [&str; 10] = [
    "n't",
    " not ",
    " no ",
    " never ",
    " neither ",
    " without ",
    " would ",
    " if ",
    " could ",
    " can ",
];

/// The lab and a phrase of each sentence that names an event, but describes something other than the lab's run.
#[rustfmt::skip]
const GENERAL_STATEMENTS: &[(&str, &str)] = &[
    ("05-lsm-tree/failsync.kv", "in a normal cluster"),
    ("09-expiry/uncover.kv", "acts as a tombstone"),
];

/// A lab, with everything that it tells the reader after a prediction.
pub(crate) struct Lab {
    pub(crate) path: String,
    pub(crate) script: String,
    feedback: Vec<String>,
}

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..")
}

/// Returns the labs of a Markdown file, with their `{{#result}}` texts.
fn labs_in(file: &Path) -> Vec<Lab> {
    let text = expand_worked(&fs::read_to_string(file).unwrap(), worked_interview()).unwrap();
    let name = file.file_name().unwrap().to_string_lossy();
    let first_word = |rest: &str| rest.split([' ', '}']).next().unwrap().to_owned();
    let mut labs: Vec<Lab> = Vec::new();
    let mut lines = text.lines();
    while let Some(line) = lines.next() {
        let mut until = |end: &str| {
            let body: Vec<&str> = lines.by_ref().take_while(|it| *it != end).collect();
            body.join("\n")
        };
        let (path, script) = if let Some(rest) = line.strip_prefix("{{#lab ") {
            let path = first_word(rest);
            let script = fs::read_to_string(root().join("lessons").join(&path)).unwrap();
            (path, script)
        } else if let Some(rest) = line.strip_prefix("```kv lab=") {
            (format!("{name}/{}", first_word(rest)), until("```"))
        } else {
            if line == "{{#result}}" {
                labs.last_mut().unwrap().feedback.push(until("{{#end}}"));
            }
            continue;
        };
        let feedback = Vec::new();
        labs.push(Lab {
            path,
            script,
            feedback,
        });
    }
    labs
}

pub(crate) fn all_labs() -> Vec<Lab> {
    let entries = |folder: &str| {
        fs::read_dir(root().join(folder))
            .unwrap()
            .map(|it| it.unwrap().path())
    };
    let lessons = entries("lessons").map(|folder| folder.join("lesson.md"));
    let files = lessons.chain(entries("book/text"));
    let files = files.filter(|it| it.is_file() && it.extension().is_some_and(|it| it == "md"));
    let mut labs: Vec<Lab> = files.flat_map(|file| labs_in(&file)).collect();
    for (path, guesses) in LabGuesses::read(include_str!("../../predictions.toml")).unwrap() {
        let lab = labs.iter_mut().find(|lab| lab.path == path);
        let lab = lab.unwrap_or_else(|| panic!("predictions.toml names the unknown lab {path}"));
        lab.feedback
            .extend(guesses.wrong.into_iter().map(|it| it.feedback));
    }
    labs
}

/// Returns the sentences of a text in lowercase, without markup, directives and tables, and with a space at each end.
fn sentences(markdown: &str) -> Vec<String> {
    let prose = markdown.lines().filter(|line| !line.starts_with('|'));
    let text = prose.collect::<Vec<_>>().join(" ").replace(['`', '*'], "");
    // A directive's arguments name files, not events.
    let outside = |part: &str| part.split("{{").next().unwrap_or_default().to_lowercase();
    let text: String = text.split("}}").map(outside).collect();
    text.split(". ")
        .map(|it| format!(" {} ", it.trim()))
        .collect()
}

fn claims(sentence: &str, phrase: &str) -> bool {
    let is_hypothetical = sentence.contains(" would") || sentence.starts_with(" if ");
    let mut clauses = sentence.split(',').filter(|it| it.contains(phrase));
    let is_claim = |clause: &str| NOT_A_CLAIM.iter().all(|word| !clause.contains(word));
    !is_hypothetical && clauses.any(|clause| REFUSED_VOTE.contains(&phrase) || is_claim(clause))
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().unwrap().iter()
}

fn happens(evidence: Evidence, ran: &Value) -> bool {
    let mut frames = items(&ran["scenes"]).flat_map(|scene| items(&scene["frames"]));
    match evidence {
        Message(labels) => frames.any(|it| labels.iter().any(|label| it["label"] == *label)),
        Frame(kinds) => frames.any(|it| kinds.iter().any(|kind| it["kind"] == *kind)),
        FrameText(text) => frames.any(|it| it.to_string().contains(text)),
        Command(verb) => {
            items(&ran["steps"]).any(|it| it["source"].as_str().unwrap().starts_with(verb))
        }
        Output(text) => {
            items(&ran["steps"]).any(|it| it["printed"].as_str().unwrap().contains(text))
        }
        NewLeader => frames
            .any(|it| it["state"]["role"] == "leader" && it["state"]["term"].as_u64() > Some(1)),
    }
}

/// Returns the sentences of a lab's feedback that mention an event which isn't in its run.
fn unsupported_sentences(lab: &Lab) -> Vec<String> {
    let request = json!({ "script": lab.script, "still": false });
    let ran = kvorum_labs::handle_stateless_call("run", &request, &Stop::default()).unwrap();
    let is_unsupported = |sentence: &String| {
        EVENTS.iter().any(|(phrases, evidence)| {
            phrases.iter().any(|phrase| claims(sentence, phrase)) && !happens(*evidence, &ran)
        })
    };
    let all = lab.feedback.iter().flat_map(|text| sentences(text));
    all.filter(is_unsupported).collect()
}

#[test]
fn every_event_in_the_feedback_of_a_lab_happens_in_its_run() {
    let labs = all_labs();
    assert!(labs.len() > 100, "found only {} labs", labs.len());
    let mut problems = Vec::new();
    for lab in labs.iter().filter(|lab| !lab.feedback.is_empty()) {
        for sentence in unsupported_sentences(lab) {
            let is_general =
                |(path, phrase): &(&str, &str)| lab.path == *path && sentence.contains(phrase);
            if !GENERAL_STATEMENTS.iter().any(is_general) {
                problems.push(format!("{}:{sentence}", lab.path));
            }
        }
    }
    assert!(
        problems.is_empty(),
        "these events don't happen; change the script or the text:\n{}",
        problems.join("\n")
    );
}

#[test]
fn a_refused_vote_is_reported_if_the_stale_follower_never_asks() {
    let mut lab = all_labs()
        .into_iter()
        .find(|it| it.path == "03-replication/election.kv")
        .unwrap();
    assert_eq!(unsupported_sentences(&lab), [""; 0]);
    // With this seed, the up-to-date follower times out first.
    lab.script = lab.script.replace("seed=2", "seed=3");
    assert!(
        unsupported_sentences(&lab)
            .iter()
            .any(|it| it.contains("vote"))
    );
}
