//! Plays the main challenges as learners would.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

use std::collections::BTreeMap;

use kvorum::base::rng::Rng;
use kvorum::script::StepResult;
use kvorum_challenges::internal::{
    ChallengeProgress, ChallengeStatus, CourseStage, DesignChallenge, DesignOrigin, GoalStatus,
    HintStyle, QuestionKind, SystemChallenge, answer_from_memory, apply_answer, course_stages,
    empty_store, find_outline, judge_store, model_design,
};
use kvorum_design::internal::DesignDrawing;
use kvorum_design_check::internal::provisionally;
use kvorum_quiz::MemoryStudyStore;
use kvorum_quiz::design_challenges::challenge_outlines;
use kvorum_quiz::internal::challenges::StoreBranch::{self, Cache, Leader, Leaderless};
use kvorum_quiz::internal::challenges::{ChallengeAttempt, branch_of, course_order, record};

const DAY_MS: i64 = 86_400_000;

fn is_exhaustive() -> bool {
    std::env::var_os("EXHAUSTIVE").is_some()
}

/// Gives each requirement one run, unless `EXHAUSTIVE` is set.
fn briefly<T>(work: impl FnOnce() -> T) -> T {
    if is_exhaustive() {
        work()
    } else {
        provisionally(work)
    }
}

fn stage(id: &str) -> &'static CourseStage {
    course_stages(branch_of(id).unwrap(), id).pop().unwrap()
}

/// Returns the names of the parts that run.
fn parts(text: &str) -> Vec<&'static str> {
    let listed = DesignDrawing::parse(text)
        .unwrap()
        .list_parts("db")
        .unwrap();
    let running = listed
        .iter()
        .filter(|it| it.idle.is_none() && !it.part.is_built_in);
    running.map(|it| it.part.name.as_str()).collect()
}

fn missed(challenge: &DesignChallenge, text: &str) -> Vec<String> {
    let verdict = challenge.judge(text);
    assert_eq!(verdict.problems, [""; 0], "{text}");
    let unmet = verdict
        .goals
        .into_iter()
        .filter(|it| it.status != GoalStatus::Met);
    unmet
        .inspect(|it| assert_eq!(it.status, GoalStatus::Missed, "{}: {text}", it.detail))
        .map(|it| it.id)
        .collect()
}

/// Types what the last hint says.
fn follow_hint(challenge: &DesignChallenge, text: &str) -> String {
    let hint = challenge.hints(text, HintStyle::Page).pop().unwrap();
    println!("{}: {hint}", challenge.outline.id);
    hint.split('"')
        .nth(1)
        .map_or(text.to_owned(), |words| challenge.answer(text, words).text)
}

#[derive(Default)]
struct Learner {
    store: MemoryStudyStore,
    now_ms: i64,
}

impl Learner {
    fn progress(&self) -> ChallengeProgress {
        ChallengeProgress::load(&self.store, self.now_ms).unwrap()
    }

    fn open(&self, id: &str) -> DesignChallenge {
        self.progress().challenge(id, 0).unwrap()
    }

    fn pass(&mut self, challenge: &DesignChallenge, text: &str) {
        assert_eq!(
            missed(challenge, text),
            [""; 0],
            "{}: {text}",
            challenge.outline.id
        );
        self.now_ms += 1;
        challenge
            .record(&self.store, &challenge.judge(text), 0, 0, self.now_ms)
            .unwrap();
    }

    fn answer(&mut self, id: &str, words: &str) {
        let challenge = self.open(id);
        self.pass(
            &challenge,
            &challenge.answer(&challenge.opening().text, words).text,
        );
    }

    fn import_pass(&self, id: &str, summary: &str) {
        let attempt = ChallengeAttempt {
            id: id.to_owned(),
            lesson: 1,
            passed: true,
            summary: summary.to_owned(),
            ..ChallengeAttempt::default()
        };
        record(&self.store, &attempt, self.now_ms).unwrap();
    }
}

/// Plays every challenge. `attempt` returns the learner's own words, after which the hints have to finish the job.
fn play(first: StoreBranch, mut attempt: impl FnMut(&CourseStage) -> String) -> Learner {
    let mut learner = Learner::default();
    for outline in course_order(Some(first)) {
        let (id, challenge) = (&outline.id, learner.open(&outline.id));
        let (opening, goals) = (
            challenge.opening(),
            Vec::from_iter(stage(id).goals.iter().map(String::as_str)),
        );
        let fails = |text: &str| {
            judge_store(text, &goals)
                .unwrap()
                .iter()
                .any(|it| it.status == GoalStatus::Missed && it.run.is_some())
        };
        assert!(
            fails(&challenge.failing_design()),
            "{id} has no failure to play"
        );
        assert_eq!(
            challenge.story.contains("already prevents"),
            !fails(&opening.text),
            "{id}"
        );
        let edit = challenge.answer(&opening.text, &attempt(stage(id)));
        println!("{id}: {:?} {}", opening.changes, edit.message);
        learner.pass(&challenge, &follow_hint(&challenge, &edit.text));
    }
    assert!(
        learner
            .progress()
            .stores()
            .iter()
            .all(|it| it.done == it.total)
    );
    learner
}

#[test]
fn the_hints_build_all_three_stores_from_either_side_of_the_fork() {
    let drawn = [
        "write-ahead log, sstables, compaction, bloom filters, tombstones, hash ring, virtual nodes, replication, zones, quorums, sloppy quorums, version vectors, idempotency keys, gossip, hinted handoff, read repair, merkle trees",
        "write-ahead log, sstables, compaction, bloom filters, hash ring, partition map, replication, zones, raft, leases, idempotency keys",
        "ttls, eviction, hash ring, replication, zones, primary, idempotency keys",
    ];
    for first in StoreBranch::FORK {
        let progress = briefly(|| play(first, |_| String::new())).progress();
        assert_eq!(progress.chosen_branch(), Some(first));
        for (store, drawn) in progress.stores().iter().zip(drawn) {
            assert_eq!(
                [&store.text, &store.model].map(|it| parts(it).join(", ")),
                [drawn; 2]
            );
        }
    }
}

#[test]
fn no_choice_of_answers_leads_to_a_dead_end() {
    let seeds = match std::env::var("SEED") {
        Ok(seed) => vec![seed.parse().unwrap()],
        Err(_) => Vec::from_iter(0..if is_exhaustive() { 12 } else { 2 }),
    };
    for seed in seeds {
        println!("SEED={seed}");
        let mut rng = Rng::from_seed(seed);
        briefly(|| {
            play(StoreBranch::FORK[seed as usize % 2], |it| {
                it.answers[rng.index(it.answers.len())].0.clone()
            })
        });
    }
}

#[test]
fn every_known_answer_passes_and_every_mistake_fails() {
    let mut flaws = Vec::new();
    for outline in course_order(None) {
        let (stage, challenge) = (stage(&outline.id), Learner::default().open(&outline.id));
        assert!(
            stage.story.split(' ').count() <= 45,
            "{} won't fit a phone",
            stage.id
        );
        for (known, should_pass) in [(&stage.answers, true), (&stage.mistakes, false)] {
            for (words, _) in known {
                let edit = challenge.answer(&challenge.opening().text, words);
                let missed = briefly(|| missed(&challenge, &edit.text));
                if !edit.is_changed
                    || missed.is_empty() != should_pass
                    || should_pass && challenge.question(&edit.text).is_none()
                {
                    flaws.push(format!(
                        "{}: {words}: {} {missed:?}",
                        stage.id, edit.message
                    ));
                }
            }
        }
    }
    assert!(flaws.is_empty(), "{}", flaws.join("\n"));
}

#[test]
fn a_final_store_passes_the_full_check_and_needs_each_of_its_parts() {
    for branch in [Leaderless, Leader, Cache] {
        let challenge = Learner::default().open(&course_stages(branch, "").pop().unwrap().id);
        let text = model_design(branch, "").to_toml();
        assert_eq!(missed(&challenge, &text), [""; 0]);
        let is_spare = |part: &&str| {
            let without = apply_answer(&text, &format!("remove {part}")).text;
            let mut goals = challenge.goals().into_iter().rev();
            goals.all(|it| {
                briefly(|| judge_store(&without, &[&it.id])).unwrap()[0].status
                    != GoalStatus::Missed
            })
        };
        // A partition map can place the keys by itself.
        let spare = Vec::from_iter((branch == Leader).then_some("hash ring"));
        assert_eq!(
            Vec::from_iter(parts(&text).into_iter().filter(is_spare)),
            spare
        );
    }
}

#[test]
fn size_tiered_compaction_passes_on_either_branch() {
    for branch in StoreBranch::FORK {
        let text = apply_answer(
            &model_design(branch, "full-memory").to_toml(),
            "size-tiered",
        )
        .text;
        for text in [
            apply_answer(&text, "fixed partitions, bloom filters").text,
            text,
        ] {
            let goal = judge_store(&text, &["overwrites"]).unwrap().remove(0);
            assert_eq!(goal.status, GoalStatus::Met, "{:?}", goal.run);
        }
    }
}

#[test]
fn an_earlier_requirement_still_counts_and_the_hints_name_it() {
    let challenge = Learner::default().open("lost-write");
    let text = apply_answer(
        &model_design(Leaderless, "").to_toml(),
        "conflict = lww-wall",
    )
    .text;
    briefly(|| {
        assert!(missed(&challenge, &text).contains(&"edits".to_owned()));
        let hints = challenge.hints(&text, HintStyle::Terminal);
        assert!(hints[0].contains("concurrent edits"), "{hints:?}");
        assert_eq!(
            hints[2],
            "Run `kvorum challenge answer \"add version vectors\"`."
        );
        assert_eq!(missed(&challenge, &follow_hint(&challenge, &text)), [""; 0]);
    });
}

#[test]
fn answers_in_other_words_make_the_changes_that_they_mean() {
    let (mut flaws, mut opened) = (Vec::new(), BTreeMap::new());
    for line in include_str!("answers.txt")
        .lines()
        .filter(|it| it.contains(" | "))
    {
        let [id, words, expected] = Vec::from_iter(line.split(" | "))[..] else {
            panic!("{line}")
        };
        let message = if id == "drill" {
            answer_from_memory(&empty_store(), words, 8).message
        } else {
            let challenge = opened
                .entry(id)
                .or_insert_with(|| Learner::default().open(id));
            challenge.answer(&challenge.opening().text, words).message
        };
        if !message.starts_with(expected) {
            flaws.push(format!("{line}\n    {message}"));
        }
    }
    assert!(flaws.is_empty(), "{}", flaws.join("\n"));
}

#[test]
fn no_wrong_or_negated_answer_passes() {
    let (mut flaws, wrong) = (Vec::new(), include_str!("wrong-answers.txt"));
    for outline in course_order(None) {
        let (id, challenge) = (&outline.id, Learner::default().open(&outline.id));
        let listed = wrong
            .lines()
            .filter_map(|it| it.strip_prefix(id)?.strip_prefix(" | "));
        let negated = stage(id).answers.iter().flat_map(|(words, _)| {
            [
                "Don't {}",
                "I would never {}",
                "We should not {}",
                "To {} won't help",
            ]
            .map(|it| it.replace("{}", words))
        });
        for words in listed.map(str::to_owned).chain(negated) {
            let edit = challenge.answer(&challenge.opening().text, &words);
            if edit.is_changed
                && briefly(|| missed(&challenge, &edit.text)).is_empty()
                && missed(&challenge, &edit.text).is_empty()
            {
                flaws.push(format!("{id}: {words}: {}", edit.message));
            }
        }
    }
    assert!(flaws.is_empty(), "{}", flaws.join("\n"));
}

/// The reply to hedged reads says this.
#[test]
fn hedging_after_the_usual_p99_is_too_slow_for_a_dead_node() {
    let text = Learner::default().open("dead-node").opening().text;
    let script = judge_store(&text, &["outage"])
        .unwrap()
        .remove(0)
        .run
        .unwrap()
        .script;
    let lines = Vec::from_iter(script.lines().filter_map(|it| it.split(" -> ").next()));
    let hedged = lines.join("\n").replace("cluster ", "cluster hedge=4ms ");
    let (_, results) = kvorum::script::run_typed("", &hedged, &Default::default()).unwrap();
    let p99_ms = Vec::from_iter(results.iter().filter_map(|it| match it {
        StepResult::Load(report) => Some(report.latency?.1.as_secs_f64() * 1e3),
        _ => None,
    }));
    let [_, usual, outage] = p99_ms[..] else {
        panic!("{p99_ms:?}")
    };
    assert!(usual.round() == 4.0 && outage > 10.0, "{p99_ms:?}");
}

#[test]
fn a_store_keeps_what_the_learner_built_and_announces_what_it_gains() {
    let mut learner = Learner::default();
    briefly(|| learner.answer("uneven-ring", "100 virtual nodes, gossip"));
    let [next, later] = ["dead-disk", "stale-read"].map(|it| learner.open(it).opening());
    for opening in [&next, &later] {
        assert!(opening.text.contains("vnodes = 100") && parts(&opening.text).contains(&"gossip"));
    }
    assert_eq!(
        (next.origin, next.changes.len()),
        (DesignOrigin::Carried, 0)
    );
    assert_eq!(later.changes[1], "Added: Replication and Zones.");
}

#[test]
fn the_storage_challenges_continue_the_chosen_branch_and_the_other_starts_from_the_trunk() {
    let mut learner = Learner::default();
    assert_eq!(learner.progress().fork("last-item").len(), 2);
    briefly(|| {
        learner.answer("stale-read", "quorums, gossip");
        learner.answer("last-item", "raft");
    });
    assert!(learner.progress().fork("accept-writes").is_empty());
    assert!(parts(&learner.open("full-memory").opening().text).contains(&"raft"));
    let other = parts(&learner.open("accept-writes").opening().text);
    assert!(other.contains(&"gossip") && !other.contains(&"raft"));
}

#[test]
fn the_answer_to_a_question_depends_on_the_design() {
    let mut learner = Learner::default();
    let challenge = learner.open("node-joins");
    for (words, right) in [("a ring", "up"), ("hash slots", "same")] {
        let text = challenge.answer(&challenge.opening().text, words).text;
        let result = challenge.grade_guess(&text, &["up".to_owned()]).unwrap();
        assert_eq!(
            (result.is_right, &*result.answer[0]),
            (right == "up", right)
        );
    }
    learner.answer("full-disk", "consistent hashing");
    let challenge = learner.open("node-joins");
    let text = challenge.opening().text;
    assert_eq!(
        challenge.question(&text).unwrap().kind,
        QuestionKind::Predict
    );
    assert_eq!(
        challenge.grade_guess(&text, &[]).unwrap().answer,
        ["hash ring"]
    );
}

#[test]
fn a_shown_solution_counts_as_seen_and_the_challenge_returns() {
    let (mut learner, id) = (Learner::default(), "power-failure");
    let challenge = learner.open(id);
    challenge.record_solution(&learner.store, 0).unwrap();
    learner.pass(&challenge, &challenge.solution(&challenge.opening().text));
    assert_eq!(learner.progress().status(id), ChallengeStatus::Seen);
    assert_eq!(learner.progress().recommend().unwrap().id, "double-charge");
    learner.now_ms += DAY_MS;
    let progress = learner.progress();
    assert_eq!(
        (progress.status(id), progress.round(id, false)),
        (ChallengeStatus::Due, 0)
    );
    assert_eq!(progress.recommend().unwrap().id, id);
    assert_eq!(
        progress.opening_design(&challenge).origin,
        DesignOrigin::Start
    );
    learner.answer(id, "wal");
    assert_eq!(learner.progress().status(id), ChallengeStatus::Passed);
}

#[test]
fn every_released_name_opens_a_challenge_and_keeps_its_credit() {
    let released = "power-failure double-charge retry-storm full-disk uneven-ring celebrity dead-disk stale-read zone-outage \
        accept-writes last-item fast-reads compaction cold-reads slow-failover gray-failure clock-skew two-devices hinted-handoff \
        search-index hot-product stale-price cold-cache peak-outage budget-cut region-loss half-the-bill load-balancer \
        cache-layers rate-limiter queue";
    for id in released.split(' ') {
        let learner = Learner::default();
        learner.import_pass(id, "");
        assert_eq!(learner.open(id).outline, find_outline(id).unwrap());
        assert_eq!(
            learner.progress().status(&find_outline(id).unwrap().id),
            ChallengeStatus::Passed
        );
    }
}

#[test]
fn a_design_that_cannot_be_continued_is_replaced_with_a_note() {
    let closed = "arrows = ['users -> shop']\nboxes = { users = 'client', shop = 'store' }";
    for (earlier, note) in [
        (closed, "settings instead of parts"),
        ("not a design", "wasn't carried over"),
        ("version = 3", "Use the newer Kvorum"),
    ] {
        let learner = Learner::default();
        learner.import_pass("power-failure", earlier);
        let challenge = learner.open("double-charge");
        assert!(challenge.opening().changes[0].contains(note));
        assert_eq!(missed(&challenge, &challenge.opening().text), ["retry"]);
        assert_eq!(
            learner
                .progress()
                .opening_design(&learner.open("power-failure"))
                .text,
            earlier
        );
    }
}

#[test]
fn a_store_of_39ab512e_accepts_the_taught_answer_and_so_does_the_next_challenge() {
    let one_node = "nodes = 1, replication = 1, zones = 1";
    for (id, settings, next) in [
        ("double-charge", one_node, "full-disk"),
        ("full-disk", one_node, "node-joins"),
        (
            "uneven-ring",
            "nodes = 6, replication = 1, zones = 1, vnodes = 1",
            "dead-disk",
        ),
        (
            "dead-disk",
            "nodes = 3, replication = 1, zones = 1, read = 1, write = 'quorum'",
            "zone-outage",
        ),
        (
            "zone-outage",
            "nodes = 9, replication = 3, zones = 1",
            "stale-read",
        ),
    ] {
        let text = format!(
            "arrows = ['users -> db']\n[boxes]\nusers = {{ kind = 'client', retries = 3, idempotent = {} }}\n\
             db = {{ kind = 'store', hardware = 'ssd', {settings} }}",
            id != "double-charge"
        );
        briefly(|| {
            let mut learner = Learner::default();
            let challenge = learner.open(id);
            learner.pass(
                &challenge,
                &challenge.answer(&text, &stage(id).answers[0].0).text,
            );
            let opening = learner.open(next).opening();
            assert!(opening.changes[0].contains("settings instead of parts"));
            assert_eq!(opening.text, Learner::default().open(next).opening().text);
            learner.answer(next, &stage(next).answers[0].0);
        });
    }
}

#[test]
fn a_part_can_be_drawn_or_described_in_the_file_but_other_boxes_are_rejected() {
    let challenge = Learner::default().open("power-failure");
    let text = challenge.opening().text;
    let with_box = |arrow: &str, line: &str| {
        text.replace("users -> db", arrow)
            .replace("[boxes]", &format!("[boxes]\n{line}"))
    };
    for design in [
        text.replace("memory", "write it down in a file"),
        text.replace("parts =", "durability = 'synced', parts ="),
        with_box("users -> db -> log", "log = 'wal'"),
    ] {
        assert_eq!(missed(&challenge, &design), [""; 0]);
    }
    for (design, advice) in [
        (
            with_box("users -> front -> db", "front = 'cache'"),
            "Remove 'front'",
        ),
        (text.replace("memory", "magic"), "no part 'magic'"),
        (format!("claims = ['durable']\n{text}"), "Remove any claims"),
    ] {
        assert!(
            challenge.judge(&design).problems[0].contains(advice),
            "{design}"
        );
    }
}

#[test]
fn an_alternative_from_a_lesson_passes_and_the_reply_says_what_runs() {
    let mut flaws = Vec::new();
    for (id, words, reply) in [
        ("power-failure", "Bitcask", "runs that log"),
        ("double-charge", "compare-and-set", "in its place"),
        ("full-disk", "give each server a range", "ranges of hashes"),
        ("node-joins", "range partitioning", "ranges of hashes"),
        ("uneven-ring", "token allocation", "allocated"),
        ("accept-writes", "multi-leader replication", "in place of"),
        ("last-item", "Multi-Paxos per partition", "uses Raft"),
        ("last-item", "lightweight transactions", "runs Paxos"),
        ("compaction", "switch to a B+ tree", "only an LSM tree"),
        ("cold-reads", "a hash index", "in its place"),
        (
            "full-cache",
            "evict the least frequently used",
            "only by LRU",
        ),
        ("full-cache", "W-TinyLFU", "only by LRU"),
    ] {
        let challenge = Learner::default().open(id);
        let edit = challenge.answer(&challenge.opening().text, words);
        let missed = briefly(|| missed(&challenge, &edit.text));
        if !missed.is_empty() || !edit.message.contains(reply) {
            flaws.push(format!("{words}: {} {missed:?}", edit.message));
        }
    }
    assert!(flaws.is_empty(), "{}", flaws.join("\n"));

    let challenge = Learner::default().open("full-cache");
    let file = challenge
        .opening()
        .text
        .replace("parts = [", "parts = ['LFU', ");
    let debrief = briefly(|| challenge.judge(&file)).debrief.unwrap();
    assert!(debrief.solutions[0].contains("only by LRU"));
}

#[test]
fn a_run_shows_the_failure_that_its_story_tells() {
    for (id, words, caption) in [
        ("full-disk", "", "n1 gets every key. The store rejects"),
        ("zone-outage", "", "The zone with n1, n4 and n7 goes down."),
        ("zone-outage", "raft", "goes down."),
        ("zone-outage", "a primary", "goes down."),
        ("zone-outage", "fixed partitions", "goes down."),
        ("last-item", "", "Ann and Bob have both bought"),
        (
            "last-item",
            "replace quorums with a primary",
            "Cam and Dee have both bought",
        ),
        ("last-item", "raft", "The store rejects that"),
    ] {
        let challenge = Learner::default().open(id);
        let text = challenge.answer(&challenge.opening().text, words).text;
        let goal = briefly(|| judge_store(&text, &[&stage(id).goals[0]]));
        let run = goal.unwrap().remove(0).run.unwrap();
        assert!(
            run.steps.iter().any(|it| it.caption.contains(caption)),
            "{run:?}"
        );
        assert!(!run.script.contains("zone=z"), "a node changes zones");
    }
}
