//! Plays the main challenges as learners would.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

use kvorum_lessons as _;

mod options;
mod provisional;
#[path = "../../../../tests/runner/sample.rs"]
mod sample;

use std::collections::BTreeMap;

use kvorum::base::rng::Rng;
use kvorum::script::StepResult;
use kvorum_allocator as _;
use kvorum_challenges::{
    ChallengeProgress, ChallengeReply, ChallengeStatus, ClaimVerdict, CourseStage, DesignChallenge,
    DesignOrigin, HintStyle, OpenSearch, PendingQuestion, answer_from_memory, course_stages,
    empty_store, find_outline, judge_store, model_design,
};
use kvorum_design::{DesignDrawing, PartSpec, mentioned_parts, part_table};
use kvorum_design_check::CheckEffort;
use kvorum_quiz::MemoryStudyStore;
use kvorum_quiz::challenges::StoreBranch::{self, Cache, Leader, Leaderless};
use kvorum_quiz::challenges::{ChallengeAttempt, branch_of, course_order, record};
use serde_json::json;

use crate::provisional::{LUCKY_ANSWER, learner_with_provisional_pass};
use crate::sample::OneIn as _;

const COURSE_FILE: &str = include_str!("../../../../lessons/challenges/data/store-course.toml");
const DAY_MS: i64 = 86_400_000;

fn is_exhaustive() -> bool {
    std::env::var_os("EXHAUSTIVE").is_some()
}

/// Keeps every item if `EXHAUSTIVE` is set, and otherwise one in `SAMPLE_STEP`. Each `turn` keeps different ones.
fn sample<T>(items: impl IntoIterator<Item = T>, turn: usize) -> impl Iterator<Item = T> {
    const SAMPLE_STEP: usize = 5;
    let step = if is_exhaustive() { 1 } else { SAMPLE_STEP };
    let mut items = Vec::from_iter(items);
    let shift = turn % items.len();
    items.rotate_left(shift);
    items.into_iter().one_in(step)
}

/// Runs only each requirement's story, which is all that a learner waits for.
const BRIEFLY: CheckEffort = CheckEffort::WithoutRandomRuns;

fn fully() -> CheckEffort {
    CheckEffort::default()
}

/// Searches every requirement if `EXHAUSTIVE` is set, as in `tests/run all`. Otherwise, it runs only their stories.
fn thoroughly() -> CheckEffort {
    if is_exhaustive() { fully() } else { BRIEFLY }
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

fn missed(challenge: &DesignChallenge, text: &str, effort: &CheckEffort) -> Vec<String> {
    let verdict = challenge.judge_with(text, effort);
    assert_eq!(verdict.problems, [""; 0], "{text}");
    let unmet = verdict.goals.into_iter().filter(|it| !it.is_met());
    unmet
        .inspect(|it| {
            assert_eq!(
                it.result.status,
                ClaimVerdict::Fails,
                "{}: {text}",
                it.detail
            )
        })
        .map(|it| it.id)
        .collect()
}

/// Applies exact text outside a challenge.
fn edited(text: &str, words: &str) -> String {
    let edit = answer_from_memory(text, words, 10);
    assert!(edit.is_changed, "{words}: {}", edit.message);
    edit.text
}

/// Types what the last hint says.
fn follow_hint(challenge: &DesignChallenge, text: &str) -> String {
    let hint = challenge.hints(text, HintStyle::Page).pop().unwrap();
    println!("{}: {hint}", challenge.outline.id);
    hint.split('"').nth(1).map_or(text.to_owned(), |words| {
        challenge.reply(text, words, None).edit.text
    })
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

    fn pass(&mut self, challenge: &DesignChallenge, text: &str, effort: &CheckEffort) {
        assert_eq!(
            missed(challenge, text, effort),
            [""; 0],
            "{}: {text}",
            challenge.outline.id
        );
        self.now_ms += 1;
        challenge
            .record(
                &self.store,
                &challenge.judge_with(text, effort),
                0,
                0,
                self.now_ms,
            )
            .unwrap();
    }

    fn answer(&mut self, id: &str, words: &str, effort: &CheckEffort) {
        let challenge = self.open(id);
        self.pass(
            &challenge,
            &challenge
                .reply(&challenge.opening().text, words, None)
                .edit
                .text,
            effort,
        );
    }

    /// Gives an answer while the design in `text` is shown, and runs the result.
    fn attempt(&mut self, id: &str, text: &str, words: &str) -> (ChallengeReply, bool) {
        let (challenge, mut reply) = (self.open(id), ChallengeReply::default());
        text.clone_into(&mut reply.edit.text);
        for words in words.split(" > ") {
            reply = challenge.reply(&reply.edit.text, words, reply.pending.as_ref());
        }
        let verdict = challenge.judge_without_search(&reply.edit.text);
        self.now_ms += 1;
        challenge
            .record(&self.store, &verdict, 0, 0, self.now_ms)
            .unwrap();
        (reply, verdict.is_passed)
    }

    /// Makes the tries in turn, and returns the last reply and whether its store passed.
    fn attempt_all(&mut self, id: &str, tries: &[&str]) -> (ChallengeReply, bool) {
        let mut last = (ChallengeReply::default(), false);
        last.0.edit.text = self.open(id).opening().text;
        for words in tries {
            last = self.attempt(id, &last.0.edit.text, words);
        }
        last
    }

    fn pass_provisionally(&mut self, id: &str, text: &str) {
        self.pass(&self.open(id), text, &BRIEFLY);
    }

    /// Returns the number of refuted passes.
    fn finish_searches(&self) -> usize {
        let all = OpenSearch::load_all(&self.store).unwrap();
        let finish = |it: &&OpenSearch| {
            let unmet = it.find_unmet();
            println!("{}: {:?}", it.item, unmet.as_ref().map(|it| &it.detail));
            it.finish(&self.store, unmet.as_ref()).unwrap();
            unmet.is_some()
        };
        all.iter()
            .filter(|it| it.is_running())
            .filter(finish)
            .count()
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
fn play(mut attempt: impl FnMut(&CourseStage) -> String, effort: &CheckEffort) -> Learner {
    let mut learner = Learner::default();
    for outline in course_order() {
        let (id, challenge) = (&outline.id, learner.open(&outline.id));
        let (opening, goals) = (
            challenge.opening(),
            Vec::from_iter(stage(id).goals.iter().map(String::as_str)),
        );
        let results = judge_store(&opening.text, &goals, effort).unwrap();
        assert!(
            results
                .iter()
                .any(|it| it.result.status == ClaimVerdict::Fails && it.result.story.is_some()),
            "{id} has no failure to play"
        );
        let edit = challenge
            .reply(&opening.text, &attempt(stage(id)), None)
            .edit;
        println!("{id}: {:?} {}", opening.changes, edit.message);
        let hinted = follow_hint(&challenge, &edit.text);
        if missed(&challenge, &hinted, effort).is_empty() {
            learner.pass(&challenge, &hinted, effort);
            continue;
        }
        // Only the search refutes this mix of answers, so the hints get a second try.
        learner.pass_provisionally(id, &hinted);
        assert_eq!(learner.finish_searches(), 1, "{id}: {hinted}");
        let challenge = learner.open(id);
        learner.pass(&challenge, &follow_hint(&challenge, &hinted), effort);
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

/// The quiz is below this crate, so it has its own list of the challenges. `BLESS=1` rewrites the main ones there.
#[test]
#[expect(
    clippy::disallowed_methods,
    reason = "the list is a file in the repository"
)]
fn the_list_of_challenges_is_current() {
    let course: toml::Table = toml::from_str(COURSE_FILE).unwrap();
    let headers = COURSE_FILE
        .lines()
        .filter_map(|it| it.strip_prefix("[challenges."));
    let (mut rows, mut cache, mut latest) = (String::new(), Vec::new(), BTreeMap::new());
    let mut fork = None;
    for id in headers.map(|it| it.trim_end_matches(']')) {
        let own = &course["challenges"][id];
        let (title, lesson, branch) = (
            &own["title"],
            &own["lesson"],
            own["branch"].as_str().unwrap(),
        );
        let after = latest.insert(branch, id).or(fork);
        let after = after.map_or(String::new(), |it| format!(", after = {it:?}"));
        if latest.len() == 1 {
            fork = Some(id);
        }
        cache.extend((branch == "cache").then_some(id));
        let track = branch.replace("cache", "leader");
        rows += &format!(
            "  {{ id = {id:?}, lesson = {lesson}, track = {track:?}{after}, title = {title} }},\n"
        );
    }
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../../quizzes/challenges.toml");
    let written = std::fs::read_to_string(path).unwrap();
    let current = String::from_iter(written.lines().map(|line| match line {
        "challenges = [" => format!("{line}\n{rows}"),
        _ if line.starts_with("cache = ") => format!("cache = {cache:?}\n"),
        _ if line.starts_with("  { id = ") && !line.contains("track = \"next\"") => String::new(),
        _ => format!("{line}\n"),
    }));
    if written != current {
        assert!(
            std::env::var_os("BLESS").is_some(),
            "the main challenges come from store-course.toml; run: tests/regenerate challenges"
        );
        std::fs::write(path, current).unwrap();
    }
}

#[test]
fn the_hints_build_all_three_stores() {
    let course: toml::Table = toml::from_str(COURSE_FILE).unwrap();
    let drawn =
        ["leaderless", "leader", "cache"].map(|it| course["finished"][it].as_str().unwrap());
    let progress = play(|_| String::new(), &thoroughly()).progress();
    for (store, drawn) in progress.stores().iter().zip(drawn) {
        assert_eq!(
            [&store.text, &store.course, &store.model].map(|it| parts(it).join(", ")),
            [drawn; 3]
        );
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
        play(
            |it| it.answers[rng.index(it.answers.len())].0.clone(),
            &thoroughly(),
        );
    }
}

#[test]
fn every_known_answer_passes_and_every_mistake_fails() {
    let mut flaws = Vec::new();
    for outline in course_order() {
        let (stage, challenge) = (stage(&outline.id), Learner::default().open(&outline.id));
        assert!(
            stage.story.split(' ').count() <= 45,
            "{} won't fit a phone",
            stage.id
        );
        for (known, should_pass) in [(&stage.answers, true), (&stage.mistakes, false)] {
            for (words, _) in known {
                let edit = challenge.reply(&challenge.opening().text, words, None).edit;
                // A mistake has to fail in the story that the learner watches.
                let missed = match should_pass {
                    true => missed(&challenge, &edit.text, &thoroughly()),
                    false => missed(&challenge, &edit.text, &BRIEFLY),
                };
                if !edit.is_changed || missed.is_empty() != should_pass {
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
        assert_eq!(missed(&challenge, &text, &fully()), [""; 0]);
        let is_spare = |part: &&str| {
            let without = edited(&text, &format!("remove {part}"));
            let mut goals = challenge.goals().into_iter().rev();
            goals.all(|it| {
                judge_store(&without, &[&it.id], &BRIEFLY).unwrap()[0]
                    .result
                    .status
                    != ClaimVerdict::Fails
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
        let text = edited(
            &model_design(branch, "full-memory").to_toml(),
            "size-tiered compaction",
        );
        for text in [edited(&text, "fixed partitions, bloom filters"), text] {
            let goal = judge_store(&text, &["overwrites"], &fully())
                .unwrap()
                .remove(0);
            assert!(goal.is_met(), "{:?}", goal.result.story);
        }
    }
}

/// Returns the columns of each line of a file of cases.
fn cases(file: &'static str) -> impl Iterator<Item = Vec<&'static str>> {
    let lines = file.lines().filter(|it| it.contains(" | "));
    lines.map(|it| it.split(" | ").collect())
}

fn changes_whiteboard(text: &str, words: &str) -> bool {
    let request = json!({ "text": text, "store": "db", "name": words });
    kvorum_design_board::call("add-part", &request).unwrap()["edits"] != json!([])
}

#[test]
fn only_exact_text_changes_a_store() {
    let (mut flaws, mut opened) = (Vec::new(), BTreeMap::new());
    let files = [
        include_str!("../answers.txt"),
        include_str!("../wrong-answers.txt"),
    ];
    for case in files.into_iter().flat_map(cases) {
        let (id, words) = (case[0], case[1]);
        let (text, edit) = if id == "drill" {
            (empty_store(), answer_from_memory(&empty_store(), words, 8))
        } else {
            let challenge = opened
                .entry(id)
                .or_insert_with(|| Learner::default().open(id));
            (challenge.opening().text, converse(challenge, [words]).edit)
        };
        let is_right = match case.get(2) {
            Some(start) => edit.text != text && edit.message.starts_with(start),
            // A bundle changes only the whiteboard's store.
            None if kvorum_design::find_bundle(words).is_some() => edit.text == text,
            None => {
                edit.text == text
                    && answer_from_memory(&text, words, 8).text == text
                    && !changes_whiteboard(&text, words)
            }
        };
        if !is_right {
            flaws.push(format!("{id} | {words} | {}", edit.message));
        }
    }
    assert!(flaws.is_empty(), "{}", flaws.join("\n"));
}

#[test]
fn every_name_title_and_term_is_exact_and_no_word_beside_it_is_ignored() {
    for part in &part_table().parts {
        for name in [&part.name, &part.title].into_iter().chain(&part.terms) {
            let added = answer_from_memory(&empty_store(), name, 10).text;
            let listed = DesignDrawing::parse(&added)
                .unwrap()
                .list_parts("db")
                .unwrap();
            assert!(listed.iter().any(|it| it.part == part), "{name}");
            for frame in [
                "no {}",
                "don't add {}",
                "{}?",
                "{} every night",
                "what is {}",
            ] {
                let words = frame.replace("{}", name);
                assert_eq!(kvorum_design::read_exact(&words), None, "{words}");
            }
        }
    }
}

#[test]
fn no_wrong_or_negated_answer_passes() {
    let (mut flaws, wrong) = (Vec::new(), include_str!("../wrong-answers.txt"));
    for (at, outline) in course_order().enumerate() {
        let (id, challenge) = (&outline.id, Learner::default().open(&outline.id));
        let listed = wrong
            .lines()
            .filter_map(|it| it.strip_prefix(id)?.split(" | ").nth(1));
        let negated = stage(id).answers.iter().flat_map(|(words, _)| {
            [
                "Don't {}",
                "I would never {}",
                "We should not {}",
                "To {} won't help",
            ]
            .map(|it| it.replace("{}", words))
        });
        for words in sample(listed.map(str::to_owned).chain(negated), at) {
            let edit = converse(&challenge, [&*words]).edit;
            if edit.is_changed
                && missed(&challenge, &edit.text, &BRIEFLY).is_empty()
                && missed(&challenge, &edit.text, &fully()).is_empty()
            {
                flaws.push(format!("{id}: {words}: {}", edit.message));
            }
        }
    }
    assert!(flaws.is_empty(), "{}", flaws.join("\n"));
}

/// The story and the reply to hedged reads say this.
#[test]
fn hedging_after_the_usual_p99_only_just_meets_the_goal_of_a_dead_node() {
    let text = Learner::default().open("dead-node").opening().text;
    let script = judge_store(&text, &["outage"], &fully())
        .unwrap()
        .remove(0)
        .result
        .story
        .unwrap()
        .script;
    let lines = Vec::from_iter(script.lines().filter_map(|it| it.split(" -> ").next()));
    let measure = |cluster: &str| {
        let script = lines.join("\n").replace("cluster ", cluster);
        let (_, results) = kvorum::script::run_typed("", &script, &Default::default()).unwrap();
        Vec::from_iter(results.iter().filter_map(|it| match it {
            StepResult::Load(report) => Some(report.latency?.1.as_secs_f64() * 1e3),
            _ => None,
        }))
    };
    assert_eq!(measure("cluster "), measure("cluster hedge=20ms "));
    let p99_ms = measure("cluster hedge=4ms ");
    let [_, usual, outage] = p99_ms[..] else {
        panic!("{p99_ms:?}")
    };
    assert_eq!([usual.round(), outage.ceil()], [4.0, 11.0], "{p99_ms:?}");
}

#[test]
fn the_model_answer_passes_after_each_listed_mistake_and_leaves_nothing_of_it() {
    for outline in sample(course_order(), 0) {
        let (id, model) = (&outline.id, &stage(&outline.id).answers[0].0);
        for (mistake, _) in &stage(id).mistakes {
            let mut learner = Learner::default();
            let (failed, is_passed) = learner.attempt_all(id, &[mistake]);
            assert!(failed.edit.is_changed && !is_passed, "{id}: {mistake}");
            let (reply, is_passed) = learner.attempt(id, &failed.edit.text, model);
            assert!(is_passed, "{id}: {mistake}: {reply:?}");
            assert_eq!(
                reply.edit.text,
                learner.open(id).solution(),
                "{id}: {mistake}"
            );
            // In the terminal, a second answer can come before any check.
            let challenge = Learner::default().open(id);
            let unchecked = challenge.reply(&failed.edit.text, model, None).edit.text;
            assert_eq!(
                missed(&challenge, &unchecked, &BRIEFLY),
                [""; 0],
                "{id}: {mistake}"
            );
        }
    }
}

#[test]
fn the_model_answer_passes_after_any_three_wrong_tries_and_no_later_challenge_changes() {
    let seeds = match std::env::var("SEED") {
        Ok(seed) => vec![seed.parse().unwrap()],
        Err(_) => Vec::from_iter(0..if is_exhaustive() { 5 } else { 1 }),
    };
    let stages = Vec::from_iter(course_order().map(|it| stage(&it.id)));
    let known = stages
        .iter()
        .flat_map(|it| it.answers.iter().chain(&it.mistakes));
    let guesses = Vec::from_iter(known.map(|it| it.0.as_str()));
    for seed in seeds {
        println!("SEED={seed}");
        let (mut rng, mut learner) = (Rng::from_seed(seed), Learner::default());
        for CourseStage { id, answers, .. } in sample(stages.iter().copied(), 1) {
            let (mut text, mut tried) = (learner.open(id).opening().text, Vec::new());
            // A guess that happens to pass is a different right answer, which must not spoil anything either.
            for _ in 0..3 {
                tried.push(guesses[rng.index(guesses.len())]);
                text = learner
                    .attempt(id, &text, tried[tried.len() - 1])
                    .0
                    .edit
                    .text;
            }
            let (reply, is_passed) = learner.attempt(id, &text, &answers[0].0);
            assert!(is_passed, "{id}: {tried:?}: {reply:?}");
        }
        for outline in course_order() {
            let [own, usual] =
                [&learner, &Learner::default()].map(|it| it.open(&outline.id).opening().text);
            assert_eq!(own, usual, "{}", outline.id);
        }
    }
}

#[test]
fn tries_that_belong_together_pass_and_the_reply_says_which_happened() {
    let (together, replaced) = ("works together", "replaces your last try");
    for (id, tries, said, should_pass) in [
        (
            "lost-write",
            &["Set W = 2", "Add sloppy quorums"][..],
            together,
            true,
        ),
        (
            "lost-write",
            &["Add sloppy quorums", "Set W = 2"],
            together,
            true,
        ),
        (
            "lost-write",
            &["Set W = 2", "Add TTLs", "Set R = 1", "sloppy quorums"],
            together,
            true,
        ),
        (
            "lost-write",
            &[
                "Set W = 2",
                "Add TTLs",
                "Set R = 1",
                "Set R = 3",
                "sloppy quorums",
            ],
            replaced,
            false,
        ),
        (
            "stale-read",
            &["Set W = 3 and R = 2", "W = 2"],
            together,
            true,
        ),
        (
            "stale-read",
            &["Set W = 1 and R = 2", "W = 2"],
            together,
            true,
        ),
        (
            "stale-read",
            &["Set W = 2 and R = 1", "xyzzy > 2 > 2"],
            "R = 2",
            true,
        ),
        (
            "fast-reads",
            &["read from a follower", "use a lease"],
            replaced,
            true,
        ),
        (
            "cold-reads",
            &["Remove SSTables", "Add SSTables"],
            "as it was",
            false,
        ),
        // The earlier try has passed, so it must not lend its pass to these words.
        ("power-failure", &["wal", "replication"], replaced, false),
    ] {
        let (reply, is_passed) = Learner::default().attempt_all(id, tries);
        assert!(
            is_passed == should_pass && reply.edit.message.contains(said),
            "{tries:?}: {reply:?}"
        );
    }
}

#[test]
fn words_that_change_nothing_leave_the_failed_try_in_view() {
    let mut learner = Learner::default();
    let failed = learner
        .attempt_all("power-failure", &["replication"])
        .0
        .edit
        .text;
    let challenge = learner.open("power-failure");
    let asked = challenge.reply(&failed, "xyzzy", None);
    assert!(!asked.edit.is_changed && asked.edit.text == failed);
    let picked = challenge.reply(&failed, "3", asked.pending.as_ref());
    assert_eq!(picked.edit.text, challenge.solution());
}

#[test]
fn a_refuted_try_passes_again_only_with_words_that_remove_its_failure() {
    let (id, mut learner) = (
        "stale-read",
        learner_with_provisional_pass("stale-read", LUCKY_ANSWER),
    );
    assert_eq!(learner.finish_searches(), 1);
    let refuted = learner.open(id).refuted_opening().unwrap().text;
    assert!(!learner.attempt(id, &refuted, "checksums").1);
}

#[test]
fn another_right_answer_passes_and_the_course_says_how_it_continues() {
    for (id, words, said) in [
        ("zone-outage", "zones", ""),
        (
            "full-memory",
            "an LSM tree",
            "Your answer works. The course continues with only SSTables.",
        ),
        (
            "full-disk",
            "range partitioning",
            "Your answer works. The course continues with Hash mod N.",
        ),
        (
            "stale-read",
            "Raft",
            "Your answer works. The course continues with Quorums.",
        ),
        (
            "accept-writes",
            "sloppy quorums",
            "continues with W = 1 and R = 2.",
        ),
        (
            "zone-outage",
            "zones, N = 5",
            "with N = 3. Your store has N = 5.",
        ),
    ] {
        let challenge = Learner::default().open(id);
        let verdict = challenge.judge_without_search(&converse(&challenge, [words]).edit.text);
        let note = verdict.debrief.unwrap().note.unwrap_or_default();
        assert!(
            note.ends_with(said) && note.is_empty() == said.is_empty(),
            "{words}: {note}"
        );
    }
}

#[test]
fn home_gets_the_courses_store_and_the_learners_own_design_as_far_as_they_have_passed() {
    let mut learner = Learner::default();
    learner.answer("stale-read", "quorums, gossip", &BRIEFLY);
    learner.answer("last-item", "raft", &BRIEFLY);
    learner.answer("full-memory", "sstables, size-tiered compaction", &BRIEFLY);
    let stores = learner.progress().stores();
    for (store, last) in stores
        .iter()
        .zip(["full-memory", "last-item", "stale-read"])
    {
        assert_eq!(
            (store.last, &store.course),
            (Some(last), &model_design(store.branch, last).to_toml())
        );
    }
    assert!(stores[0].text.contains("tiered") && stores[2].text.contains("gossip"));
}

/// Release 0db0bad0 made these passes, in its own order. It could also add storage to the order store.
#[test]
fn a_pass_from_a_release_shows_its_design_and_accepts_the_next_right_answer() {
    let lines = include_str!("../earlier-order.jsonl").lines();
    let mut passes =
        Vec::from_iter(lines.map(|it| serde_json::from_str::<(String, String)>(it).unwrap()));
    passes.push((
        "full-memory".to_owned(),
        model_design(Leader, "full-memory").to_toml(),
    ));
    passes.push(("power-failure".to_owned(), "version = 3".to_owned()));
    let mut outdated = Vec::new();
    for (id, design) in &passes {
        let mut learner = Learner::default();
        learner.import_pass(id, design);
        let challenge = learner.open(id);
        let opening = learner.progress().opening_design(&challenge);
        assert_eq!(
            (opening.origin, &opening.text),
            (DesignOrigin::Solved, design)
        );
        let note = challenge.explain_outdated_pass(&opening);
        outdated.extend(
            note.filter(|it| it.contains("now uses the course's"))
                .map(|_| id.as_str()),
        );
        assert!(
            learner.attempt(id, design, &stage(id).answers[0].0).1,
            "{id}"
        );
    }
    assert!(
        outdated.contains(&"compaction") && outdated.ends_with(&["full-memory"]),
        "{outdated:?}"
    );
}

/// Every name of a part or an idea is an answer that some learner will give.
#[test]
fn no_reply_quotes_a_setting_or_names_a_part_from_a_later_lesson() {
    let table: toml::Table =
        toml::from_str(include_str!("../../../../lessons/parts.toml")).unwrap();
    let ideas = table["ideas"].as_array().unwrap().iter();
    let mut answers = Vec::from_iter(ideas.filter_map(|it| it.get("names")?[0].as_str()));
    answers.extend(part_table().parts.iter().map(|it| it.name.as_str()));
    answers.extend([
        "xyzzy",
        "100 virtual nodes",
        "expire after 30 minutes",
        "size-tiered",
    ]);
    let mut flaws = Vec::new();
    for (at, outline) in course_order().enumerate() {
        let challenge = Learner::default().open(&outline.id);
        let listed = |text: &str| {
            let parts = DesignDrawing::parse(text)
                .unwrap()
                .list_parts("db")
                .unwrap();
            Vec::from_iter(parts.iter().map(|it| it.part))
        };
        for words in sample(&answers, at) {
            let reply = converse(&challenge, [*words]);
            let shown = format!("{} {}.", reply.edit.message, reply.choices.join(". "));
            let mut known = [listed(&challenge.opening().text), listed(&reply.edit.text)].concat();
            known.extend(mentioned_parts(words).iter().map(|it| it.part));
            let is_later =
                |part: &PartSpec| part.lesson[..2].parse::<u8>().unwrap() > outline.lesson;
            let names = part_table()
                .parts
                .iter()
                .filter(|it| is_later(it) && !known.contains(it));
            let lowercase = shown.to_lowercase();
            let named = Vec::from_iter(
                names
                    .map(|it| &it.name)
                    .filter(|it| lowercase.contains(*it) && !words.contains(*it)),
            );
            let mut signs = shown.match_indices(" = ");
            let quotes = signs.any(|(at, _)| !shown[..at].ends_with(['N', 'W', 'R']));
            if quotes || !named.is_empty() {
                flaws.push(format!("{}: {words}: {named:?}: {shown}", outline.id));
            }
        }
    }
    assert!(flaws.is_empty(), "{}", flaws.join("\n"));
}

#[test]
fn an_earlier_requirement_still_counts() {
    let challenge = Learner::default().open("deleted-key");
    let text = edited(&challenge.solution(), "remove version vectors");
    assert!(missed(&challenge, &text, &BRIEFLY).contains(&"edits".to_owned()));
    assert_eq!(
        missed(&challenge, &follow_hint(&challenge, &text), &BRIEFLY),
        [""; 0]
    );
}

#[test]
fn more_replicas_do_not_replace_zones() {
    let challenge = Learner::default().open("zone-outage");
    for words in ["N = 4", "N = 5", "N = 7"] {
        let text = converse(&challenge, [words]).edit.text;
        assert_eq!(missed(&challenge, &text, &fully()), ["zone"], "{words}");
    }
}

#[test]
fn a_shown_solution_counts_as_seen_and_the_challenge_returns() {
    let (mut learner, id) = (Learner::default(), "power-failure");
    let challenge = learner.open(id);
    challenge.record_solution(&learner.store, 0).unwrap();
    learner.pass(&challenge, &challenge.solution(), &fully());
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
    learner.answer(id, "wal", &fully());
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
        let mut learner = Learner::default();
        let challenge = learner.open(id);
        learner.pass(
            &challenge,
            &challenge
                .reply(&text, &stage(id).answers[0].0, None)
                .edit
                .text,
            &BRIEFLY,
        );
        let opening = learner.open(next).opening();
        assert_eq!(opening.text, Learner::default().open(next).opening().text);
        learner.answer(next, &stage(next).answers[0].0, &BRIEFLY);
    }
}

#[test]
fn a_part_can_be_drawn_or_named_in_the_file_but_other_boxes_are_rejected() {
    let challenge = Learner::default().open("power-failure");
    let text = challenge.opening().text;
    let with_box = |arrow: &str, line: &str| {
        text.replace("users -> db", arrow)
            .replace("[boxes]", &format!("[boxes]\n{line}"))
    };
    for design in [
        text.replace("memory", "commit log"),
        text.replace("parts =", "durability = 'synced', parts ="),
        with_box("users -> db -> log", "log = 'wal'"),
    ] {
        assert_eq!(missed(&challenge, &design, &fully()), [""; 0]);
    }
    for (design, advice) in [
        (
            with_box("users -> front -> db", "front = 'cache'"),
            "Remove 'front'",
        ),
        (format!("claims = ['durable']\n{text}"), "Remove any claims"),
        (
            text.replace("memory", "write it down in a file"),
            "such as 'write-ahead log'",
        ),
    ] {
        assert!(
            challenge.judge(&design).problems[0].contains(advice),
            "{design}"
        );
    }
    // An earlier release's draft can have a sentence. It still opens, and the next answer replaces it.
    let draft = text.replace("memory", "write it down in a file");
    assert_eq!(challenge.store_id(&draft).unwrap(), "db");
    assert_eq!(
        challenge.reply(&draft, "WAL", None).edit.text,
        challenge.solution()
    );
}

#[test]
fn an_alternative_from_a_lesson_passes_and_the_reply_says_what_runs() {
    let mut flaws = Vec::new();
    for (id, words, reply) in [
        ("power-failure", "a B-tree", "is an LSM tree"),
        ("double-charge", "compare-and-set", "in its place"),
        (
            "full-disk",
            "Give each server a range of the keys",
            "ranges of hashes",
        ),
        ("node-joins", "range partitioning", "ranges of hashes"),
        ("accept-writes", "multi-leader replication", "in place of"),
        ("last-item", "Multi-Paxos", "uses Raft"),
        ("last-item", "lightweight transactions", "runs Paxos"),
        ("compaction", "use a B-tree", "is an LSM tree"),
        ("full-memory", "a B-tree", "is an LSM tree"),
        ("node-joins", "hash slots", "Fixed partitions"),
        ("cold-reads", "a hash index", "in its place"),
        (
            "full-cache",
            "Drop the keys that are read least often",
            "only by LRU",
        ),
        ("full-cache", "LFU", "only by LRU"),
    ] {
        let challenge = Learner::default().open(id);
        let edit = challenge.reply(&challenge.opening().text, words, None).edit;
        let missed = missed(&challenge, &edit.text, &BRIEFLY);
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
    let debrief = challenge.judge_with(&file, &BRIEFLY).debrief.unwrap();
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
            "Ann and Bob have both bought",
        ),
        ("last-item", "raft", "The store rejects that"),
    ] {
        let challenge = Learner::default().open(id);
        let text = challenge
            .reply(&challenge.opening().text, words, None)
            .edit
            .text;
        let goal = judge_store(&text, &[&stage(id).goals[0]], &BRIEFLY);
        let run = goal.unwrap().remove(0).result.story.unwrap();
        assert!(
            run.steps.iter().any(|it| it.caption.contains(caption)),
            "{run:?}"
        );
        assert!(!run.script.contains("zone=z"), "a node changes zones");
    }
}

/// Stops at the first story that fails, and judges the whole store only if none does.
fn passes(challenge: &DesignChallenge, text: &str, effort: &CheckEffort) -> bool {
    let mut goals = challenge.goals().into_iter();
    goals.all(|it| judge_store(text, &[&it.id], &BRIEFLY).unwrap()[0].is_met())
        && challenge.judge_with(text, effort).is_passed
}

/// Returns the last reply, after each of the answers in turn.
fn converse<'a>(
    challenge: &DesignChallenge,
    answers: impl IntoIterator<Item = &'a str>,
) -> ChallengeReply {
    let mut reply = ChallengeReply::default();
    reply.edit.text = challenge.opening().text;
    for words in answers {
        // A caller keeps the question as JSON.
        let pending: Option<PendingQuestion> =
            serde_json::from_value(json!(reply.pending)).unwrap();
        reply = challenge.reply(&reply.edit.text, words, pending.as_ref());
    }
    reply
}
