//! Checks the worked interview: its finished boards, its place on the path, and the texts that are made from it.

use kvorum_course::interview::WorkedInterview;
use kvorum_course::interview::model_answer::for_phase;
use kvorum_course::interview::phase::Phase;
use kvorum_course::interview::scenario;
use kvorum_course::{expand_worked, worked_interview};
use kvorum_course::{lesson, whole_cheatsheet};
use kvorum_quiz::path::units;

use crate::interview_requirements::unmet;

/// Each branch, and the edition of the scenario that has its requirements.
const BRANCHES: [(&str, &str); 2] = [("dynamo", "kv.always-writable"), ("raft", "kv.never-stale")];
const STUDY_MINUTES_MAX: u32 = 45;

/// Returns the design file of a branch's finished board, as an answer to `edition`.
fn finished_board(branch: &str, edition: &str) -> String {
    let beats = worked_interview().branch(branch).unwrap();
    let parts = Vec::from_iter(beats.iter().flat_map(|it| &it.parts));
    let nodes = beats
        .iter()
        .find_map(|it| it.figures.get("nodes by space"))
        .unwrap();
    let nodes = nodes.trim_end_matches(" nodes");
    let settings = if branch == "raft" {
        ", partitions = 1024"
    } else {
        ""
    };
    format!(
        "version = 2\nscenario = {edition:?}\narrows = ['users -> store']\n[boxes]\nusers = {{ kind = 'client' }}\n\
         store = {{ parts = {parts:?}, nodes = {nodes}{settings} }}"
    )
}

#[test]
fn each_finished_board_meets_its_own_requirements() {
    for (branch, edition) in BRANCHES {
        let failures = unmet(branch, &finished_board(branch, edition), 0, |_| true);
        assert!(failures.is_empty(), "{}", failures.join("\n"));
    }
}

#[test]
fn each_finished_board_fails_the_requirement_of_the_other_branch() {
    for (branch, edition, topic) in [
        ("dynamo", "kv.never-stale", "consistency"),
        ("raft", "kv.always-writable", "availability"),
    ] {
        let failures = unmet(branch, &finished_board(branch, edition), 0, |it| {
            it == topic
        });
        assert!(!failures.is_empty(), "{branch}");
    }
}

#[test]
fn the_model_answers_and_the_short_answers_follow_their_branch() {
    let lesson = lesson(10).unwrap().text().unwrap();
    for (branch, edition) in BRANCHES {
        let scenario = scenario::find(edition).unwrap();
        for beat in &worked_interview().beats {
            let is_own = beat.branch.as_deref().is_none_or(|it| it == branch);
            let answer = &for_phase(scenario, beat.phase).answer;
            assert_eq!(
                answer.contains(&beat.strong),
                is_own,
                "{edition}: {}",
                beat.id
            );
            assert_eq!(lesson.matches(&beat.strong).count(), 1, "{}", beat.id);
        }
        let short = expand_worked(
            &format!("{{{{#short-answer {branch}}}}}"),
            worked_interview(),
        )
        .unwrap();
        assert!(
            lesson.contains(&short) && whole_cheatsheet().contains(&short),
            "{branch}"
        );
    }
    // A smaller edition keeps its note about the scale.
    let scaled = &for_phase(scenario::find("kv.2").unwrap(), Phase::Estimation).answer;
    assert!(scaled.starts_with("(The model answers use") && scaled.contains("57 nodes"));
}

#[test]
fn the_four_units_fit_in_the_time_of_an_interview() {
    let own = units().iter().filter(|it| it.lesson == 10);
    assert!(own.map(|it| it.minutes).sum::<u32>() <= STUDY_MINUTES_MAX);
}

#[test]
fn an_unknown_or_repeated_name_is_rejected() {
    for (directive, message) in [
        ("{{#beat nowhere}}", "no beat 'nowhere'"),
        ("{{#short-answer paxos}}", "no branch 'paxos'"),
    ] {
        assert!(
            expand_worked(directive, worked_interview())
                .unwrap_err()
                .contains(message)
        );
    }
    let beat = "[[beat]]\nid = 'a'\ntitle = 'A'\nphase = 'api'\nminute = 9\nask = 'Why?'\nstrong = 'So.'\n";
    assert!(WorkedInterview::parse(beat).is_ok());
    assert!(
        WorkedInterview::parse(&beat.repeat(2))
            .unwrap_err()
            .contains("two beats")
    );
}

#[test]
fn each_write_on_the_board_has_the_idempotency_key_that_the_answer_promises() {
    let board = include_str!("../../../../lessons/10-mock-interview/diagrams.toml");
    let calls = ["put(", "delete("]
        .into_iter()
        .flat_map(|it| board.split(it).skip(1));
    let arguments = Vec::from_iter(calls.filter_map(|it| Some(it.split_once(')')?.0)));
    assert!(!arguments.is_empty());
    for list in arguments {
        assert!(list.contains("idempotency key"), "{list}");
    }
}

/// The Raft answer reads with ReadIndex, and a cluster uses leases by default.
#[test]
fn each_run_of_the_raft_answer_reads_as_that_answer_says() {
    let worked = include_str!("../../../../lessons/10-mock-interview/interview/kv/worked.toml");
    let paths = worked.lines().filter_map(|it| it.strip_prefix("script = "));
    let folder = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../lessons");
    let scripts = paths.map(|it| std::fs::read_to_string(folder.join(it.trim_matches('"'))));
    let raft = Vec::from_iter(
        scripts
            .map(Result::unwrap)
            .filter(|it| it.contains("mode=raft")),
    );
    assert!(!raft.is_empty());
    for script in raft {
        assert!(script.contains("leasereads=off"), "{script}");
    }
}
