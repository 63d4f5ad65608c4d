//! Plays the main challenges as learners would.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

#[path = "../../../tests/runner/sample.rs"]
mod sample;

use std::collections::BTreeMap;

use kvorum::base::rng::Rng;
use kvorum::script::StepResult;
use kvorum_allocator as _;
use kvorum_challenges::internal::{
    ChallengeProgress, ChallengeReply, ChallengeStatus, ClaimStatus, CourseStage, DesignChallenge,
    DesignOrigin, HintStyle, OpenSearch, PendingQuestion, answer_from_memory, apply_answer,
    chosen_branch, course_stages, empty_store, find_outline, fork_json, judge_store, model_design,
};
use kvorum_design::internal::{DesignDrawing, PartSpec, mentioned_parts, part_table};
use kvorum_design_check::internal::CheckEffort;
use kvorum_quiz::internal::challenges::StoreBranch::{self, Cache, Leader, Leaderless};
use kvorum_quiz::internal::challenges::{ChallengeAttempt, branch_of, course_order, record};
use kvorum_quiz::store::{ParsedExport, export_lines};
use kvorum_quiz::{MemoryStudyStore, StudyStore as _};
use serde_json::json;

use crate::sample::OneIn as _;

const HELP_CHOICES: [&str; 2] = ["Give me a hint", "Teach me"];
const COURSE_FILE: &str = include_str!("../data/store-course.toml");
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
    let unmet = verdict
        .goals
        .into_iter()
        .filter(|it| it.status != ClaimStatus::Held);
    unmet
        .inspect(|it| assert_eq!(it.status, ClaimStatus::Fell, "{}: {text}", it.detail))
        .map(|it| it.id)
        .collect()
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

    /// Gives an answer while the design in `text` is shown, confirms it if asked, and runs the result.
    fn attempt(&mut self, id: &str, text: &str, words: &str) -> (ChallengeReply, bool) {
        let (challenge, mut reply) = (self.open(id), ChallengeReply::default());
        text.clone_into(&mut reply.edit.text);
        for words in words.split(" > ") {
            reply = challenge.reply(&reply.edit.text, words, reply.pending.as_ref());
            if reply.edit.message.ends_with("Is that your answer?") {
                reply = challenge.reply(&reply.edit.text, "yes", reply.pending.as_ref());
            }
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
                .any(|it| it.status == ClaimStatus::Fell && it.run.is_some()),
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

/// A failover can promote the replica that lacks a write, but it doesn't in the story of `stale-read`.
const LUCKY_ANSWER: &str = "a primary with W = 2";

fn learner_with_provisional_pass(id: &str, words: &str) -> Learner {
    let mut learner = Learner::default();
    learner.answer(id, words, &BRIEFLY);
    learner
}

#[test]
fn a_provisional_pass_counts_but_is_right_only_after_its_search() {
    let learner = learner_with_provisional_pass("stale-read", "N = 5, W = 3 and R = 3");
    let rights = || {
        Vec::from_iter(
            learner
                .store
                .counted_attempts()
                .unwrap()
                .iter()
                .map(|it| it.right),
        )
    };
    assert_eq!(rights(), [false]);
    assert_eq!(
        learner.progress().status("stale-read"),
        ChallengeStatus::Passed
    );
    assert_eq!((learner.finish_searches(), rights()), (0, vec![true]));
    assert!(OpenSearch::load_all(&learner.store).unwrap().is_empty());
}

#[test]
fn a_refuted_pass_is_withdrawn_and_its_challenge_replays_the_counterexample_without_a_search() {
    let id = "stale-read";
    let mut learner = learner_with_provisional_pass(id, LUCKY_ANSWER);
    // The learner moves to another computer before the search, and again after it.
    for is_searched in [false, true] {
        let lines = Vec::from_iter(export_lines(&learner.store).unwrap());
        learner.store = MemoryStudyStore::default();
        learner
            .store
            .merge(&ParsedExport::parse(&lines.join("\n")))
            .unwrap();
        assert_eq!(learner.finish_searches(), usize::from(!is_searched));
    }
    assert_eq!(learner.progress().status(id), ChallengeStatus::Begun);
    let search = OpenSearch::load_all(&learner.store).unwrap().remove(0);
    search.dismiss(&learner.store).unwrap();
    assert!(OpenSearch::load_all(&learner.store).unwrap().is_empty());

    let challenge = learner.open(id);
    let opening = learner.progress().opening_design(&challenge);
    assert_eq!(
        (opening.origin, &opening.text),
        (DesignOrigin::Refuted, &search.text)
    );
    let replayed = challenge
        .judge_without_search(&opening.text)
        .goals
        .remove(0);
    assert_eq!(replayed.status, ClaimStatus::Fell);
    assert!(replayed.run.is_some() && replayed.run == search.unmet.unwrap().run);
    let model = challenge.model_answer(&opening.text).1.text;
    for text in [
        model,
        challenge.solution(),
        follow_hint(&challenge, &opening.text),
    ] {
        learner.pass(&challenge, &text, &fully());
    }
    assert!(learner.open(id).refuted_opening().is_none());
}

#[test]
fn the_hints_know_a_failure_that_only_a_full_check_found() {
    let (learner, id) = (Learner::default(), "stale-read");
    let challenge = learner.open(id);
    let text = challenge
        .reply(&challenge.opening().text, LUCKY_ANSWER, None)
        .edit
        .text;
    assert_eq!(
        follow_hint(&challenge, &text),
        text,
        "a hint must not search"
    );
    challenge
        .record(&learner.store, &challenge.judge(&text), 0, 0, 0)
        .unwrap();
    assert_eq!(
        missed(&challenge, &follow_hint(&learner.open(id), &text), &fully()),
        [""; 0]
    );
    assert!(OpenSearch::load_all(&learner.store).unwrap().is_empty());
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
            let without = apply_answer(&text, &format!("remove {part}")).text;
            let mut goals = challenge.goals().into_iter().rev();
            goals.all(|it| {
                judge_store(&without, &[&it.id], &BRIEFLY).unwrap()[0].status != ClaimStatus::Fell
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
            let goal = judge_store(&text, &["overwrites"], &fully())
                .unwrap()
                .remove(0);
            assert_eq!(goal.status, ClaimStatus::Held, "{:?}", goal.run);
        }
    }
}

#[test]
fn answers_in_other_words_make_the_changes_that_they_mean() {
    let (mut count, mut confirmed) = (0, Vec::new());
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
            let (reply, was_asked) = insist(challenge, words);
            count += 1;
            confirmed.extend(was_asked.then_some(words));
            reply.edit.message
        };
        // A description of fallback nodes shares words with one of W = 1, which would hide what they do.
        let is_mixed = id == "accept-writes"
            && message.contains("Sloppy quorums")
            && message.contains("W = 1");
        if !message.starts_with(expected) || is_mixed {
            flaws.push(format!("{line}\n    {message}"));
        }
    }
    assert!(
        20 * confirmed.len() <= count,
        "more than 5% of {count} answers had to be confirmed: {confirmed:#?}"
    );
    assert!(flaws.is_empty(), "{}", flaws.join("\n"));
}

#[test]
fn no_wrong_or_negated_answer_passes() {
    let (mut flaws, wrong) = (Vec::new(), include_str!("wrong-answers.txt"));
    for (at, outline) in course_order().enumerate() {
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
        for words in sample(listed.map(str::to_owned).chain(negated), at) {
            let edit = insist(&challenge, &words).0.edit;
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

/// The reply to hedged reads says this.
#[test]
fn hedging_after_the_usual_p99_is_too_slow_for_a_dead_node() {
    let text = Learner::default().open("dead-node").opening().text;
    let script = judge_store(&text, &["outage"], &fully())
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
            &["Set W = 1 and R = 2", "a write goes to two replicas"],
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
            &["read from the followers", "use a lease"],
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
    assert!(picked.is_picked && picked.edit.text == challenge.solution());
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
            "by first letter",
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
        let verdict = challenge.judge_without_search(&insist(&challenge, words).0.edit.text);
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
    assert_eq!(
        fork_json(&learner.progress(), "last-item")[1]["branch"],
        "leader"
    );
    learner.answer("stale-read", "quorums, gossip", &BRIEFLY);
    learner.answer("last-item", "raft", &BRIEFLY);
    learner.answer("full-memory", "sstables, size-tiered compaction", &BRIEFLY);
    assert_eq!(fork_json(&learner.progress(), "accept-writes"), json!([]));
    assert_eq!(chosen_branch(&learner.progress()), Some(Leader));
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
    let lines = include_str!("earlier-order.jsonl").lines();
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
    let table: toml::Table = toml::from_str(include_str!("../../design/graph/parts.toml")).unwrap();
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
    let text = apply_answer(&challenge.solution(), "conflict = lww-wall").text;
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
fn an_unreadable_answer_gets_choices_that_pass_and_more_that_do_not() {
    let mut first_passes = BTreeMap::<usize, usize>::new();
    for outline in course_order() {
        let (id, challenge) = (&outline.id, Learner::default().open(&outline.id));
        let offer = challenge.reply(&challenge.opening().text, "xyzzy", None);
        assert!(
            offer.choices.len() >= 3 + HELP_CHOICES.len() && !offer.edit.is_changed,
            "{id}"
        );
        let passes = passing_choices(&challenge, &offer, &BRIEFLY);
        assert!(
            !passes.is_empty() && 2 * passes.len() <= offer.choices.len() - HELP_CHOICES.len(),
            "{id}: {passes:?}"
        );
        *first_passes.entry(passes[0]).or_default() += 1;
    }
    assert!(
        first_passes
            .values()
            .all(|it| 100 * it <= 36 * course_order().count()),
        "one position gives the answer away: {first_passes:?}"
    );
}

/// Returns the numbers of the choices that pass, either at once or through a further question.
fn passing_choices(
    challenge: &DesignChallenge,
    asked: &ChallengeReply,
    effort: &CheckEffort,
) -> Vec<usize> {
    let passes = |number: &usize| {
        let choose = |words: &str| challenge.reply(&asked.edit.text, words, asked.pending.as_ref());
        let (reply, by_text) = (
            choose(&number.to_string()),
            choose(&asked.choices[number - 1]),
        );
        assert_eq!(json!(reply), json!(by_text));
        match &reply.pending {
            None if missed(challenge, &reply.edit.text, effort).is_empty() => {
                // With the course's own store, the later challenges pass with their model answers.
                let model = challenge.model_answer(&challenge.opening().text).1.text;
                assert_eq!(reply.edit.text, model, "{}", asked.choices[number - 1]);
                true
            }
            None => false,
            same if *same == asked.pending => false,
            _ => !passing_choices(challenge, &reply, effort).is_empty(),
        }
    };
    (1..=asked.choices.len()).filter(passes).collect()
}

#[test]
fn a_partial_answer_gets_a_question_whose_right_choices_pass() {
    for (id, words, right) in [
        (
            "power-failure",
            "reply first and write to disk later",
            &[2][..],
        ),
        ("node-joins", "rehash everything at night", &[1]),
        (
            "stale-read",
            "ask two servers and take the newest answer",
            &[2],
        ),
        ("stale-read", "a write goes to two replicas", &[2]),
        ("accept-writes", "choose availability", &[3]),
        ("last-item", "take a lock", &[2]),
        (
            "fast-reads",
            "the leader just answers without checking",
            &[4],
        ),
        ("compaction", "delete the oldest files", &[3]),
        ("dead-node", "hedged reads", &[2]),
        ("long-outage", "send all the data again", &[2]),
        (
            "deleted-key",
            "write a tombstone and purge it immediately",
            &[3],
        ),
        ("fast-cache", "make it async", &[3]),
        ("full-cache", "evict most recently used keys", &[2, 4]),
    ] {
        let challenge = Learner::default().open(id);
        let asked = challenge.reply(&challenge.opening().text, words, None);
        assert!(asked.edit.message.ends_with('?'), "{words}: {asked:?}");
        assert_eq!(
            passing_choices(&challenge, &asked, &BRIEFLY),
            right,
            "{words}"
        );
    }
}

/// Gives an answer, and confirms it if the challenge asks. Also returns whether it did.
fn insist(challenge: &DesignChallenge, words: &str) -> (ChallengeReply, bool) {
    let reply = converse(challenge, [words]);
    match reply.edit.message.ends_with("Is that your answer?") {
        true => (converse(challenge, [words, "yes"]), true),
        false => (reply, false),
    }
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
        assert!(
            !reply.edit.message.ends_with('?')
                || reply.choices.len() > 1 + HELP_CHOICES.len()
                    && reply.choices.ends_with(&HELP_CHOICES.map(str::to_owned)),
            "{words}: {reply:?}"
        );
    }
    reply
}

#[test]
fn an_exchange_ends_as_its_script_says() {
    let (mut flaws, mut opened) = (Vec::new(), BTreeMap::new());
    for line in include_str!("exchanges.txt")
        .lines()
        .filter(|it| it.contains(" | "))
    {
        let [id, answers, end, said] = Vec::from_iter(line.split(" | "))[..] else {
            panic!("{line}")
        };
        let challenge = opened
            .entry(id)
            .or_insert_with(|| Learner::default().open(id));
        let reply = converse(challenge, answers.split(" > "));
        let is_passed = || missed(challenge, &reply.edit.text, &BRIEFLY).is_empty();
        let is_untouched = reply.edit.text == challenge.opening().text;
        let actual = match () {
            () if reply.wants_help.is_some() && is_untouched => "help",
            () if !is_untouched && is_passed() => ["pass", "picked"][usize::from(reply.is_picked)],
            () if !reply.choices.is_empty() => "asks",
            () => "fail",
        };
        let shown = format!("{} {}", reply.edit.message, reply.choices.join("; "));
        if actual != end || !shown.contains(said) {
            flaws.push(format!("{line}\n    {actual}: {shown}"));
        }
    }
    assert!(flaws.is_empty(), "{}", flaws.join("\n"));
}

#[test]
fn no_request_for_help_changes_a_store() {
    let mut flaws = Vec::new();
    for (at, outline) in course_order().enumerate() {
        let challenge = Learner::default().open(&outline.id);
        let answer = stage(&outline.id).answers[0].0.as_str();
        let requests = [
            "hint",
            "give me a hint",
            "Any hints?",
            "any hints",
            "can I have another hint please",
            "gimme one small hint",
            "I don't know",
            "I'm stuck",
            "no idea",
            "help",
            "teach me {}",
            "explain {}",
            "define {}",
            "what's {}",
            "tell me about {}",
            "never heard of {}",
            "Help me with {}",
            "could you explain {}",
            "why would I {}?",
            "{}, but I don't understand it",
            "what is a Bloom filter?",
            "is it quorums? not sure",
        ];
        let text = challenge.opening().text;
        // Every other request comes while the challenge's choices are open.
        let pending = [None, challenge.reply(&text, "xyzzy", None).pending];
        for (request, open) in sample(requests.iter().zip(pending.iter().cycle().skip(at % 2)), at)
        {
            let words = request.replace("{}", answer.trim_start_matches("Add "));
            let reply = challenge.reply(&text, &words, open.as_ref());
            let offers_help = reply.wants_help.is_some() || !reply.choices.is_empty();
            if reply.edit.is_changed || !offers_help {
                flaws.push(format!("{}: {words}: {}", outline.id, reply.edit.message));
            }
        }
    }
    assert!(flaws.is_empty(), "{}", flaws.join("\n"));
}

#[test]
fn a_question_applies_only_to_its_own_challenge() {
    let [first, second] = ["power-failure", "double-charge"].map(|it| Learner::default().open(it));
    let asked = converse(&first, ["xyzzy"]);
    let unknown =
        serde_json::from_value(json!({ "challenge": "double-charge", "question": "gone" }))
            .unwrap();
    for pending in [asked.pending.unwrap(), unknown] {
        assert!(
            !second
                .reply(&second.opening().text, "2", Some(&pending))
                .edit
                .is_changed
        );
    }
}

/// Returns whether the drill adds a part for these words that the challenge adds for `answer`.
fn drill_adds(challenge: &DesignChallenge, words: &str, answer: &str) -> bool {
    let text = challenge.opening().text;
    let drawn = parts(&answer_from_memory(&text, words, challenge.outline.lesson).text);
    let (before, wanted) = (parts(&text), parts(&insist(challenge, answer).0.edit.text));
    drawn
        .iter()
        .any(|it| wanted.contains(it) && !before.contains(it))
}

/// The drill has no story, so it can't read the answers that depend on one, such as "merge them".
#[test]
fn the_drill_reads_nine_in_ten_sentences_as_their_challenges_do_and_rejects_the_same_mistakes() {
    let (mut count, mut unread, mut accepted) = (0, Vec::new(), Vec::new());
    for outline in course_order() {
        let (id, challenge) = (&outline.id, Learner::default().open(&outline.id));
        let own = |file: &'static str| {
            file.lines()
                .filter_map(|it| it.strip_prefix(id)?.strip_prefix(" | "))
        };
        for (words, _) in
            own(include_str!("answers.txt")).filter_map(|it| it.split_once(" | Added: "))
        {
            if words.split(' ').count() >= 4 {
                count += 1;
                unread.extend((!drill_adds(&challenge, words, words)).then_some(words));
            }
        }
        let is_rejected = |it: &&str| {
            let edit = insist(&challenge, it).0.edit;
            !edit.is_changed && !edit.message.contains("closest to your idea")
        };
        let wrong = own(include_str!("wrong-answers.txt")).filter(is_rejected);
        accepted.extend(wrong.filter(|it| drill_adds(&challenge, it, &stage(id).answers[0].0)));
    }
    assert!(
        10 * unread.len() <= count && accepted.is_empty(),
        "{count} {unread:#?} {accepted:#?}"
    );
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
        assert_eq!(missed(&challenge, &design, &fully()), [""; 0]);
    }
    for (design, advice) in [
        (
            with_box("users -> front -> db", "front = 'cache'"),
            "Remove 'front'",
        ),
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
        ("power-failure", "Bitcask", "is an LSM tree"),
        ("double-charge", "compare-and-set", "in its place"),
        ("full-disk", "give each server a range", "ranges of hashes"),
        ("node-joins", "range partitioning", "ranges of hashes"),
        ("uneven-ring", "token allocation", "allocated"),
        ("accept-writes", "multi-leader replication", "in place of"),
        ("last-item", "Multi-Paxos per partition", "uses Raft"),
        ("last-item", "lightweight transactions", "runs Paxos"),
        ("compaction", "switch to a B+ tree", "is an LSM tree"),
        ("full-memory", "a B-tree", "is an LSM tree"),
        ("node-joins", "hash slots", "Fixed partitions"),
        ("cold-reads", "a hash index", "in its place"),
        (
            "full-cache",
            "evict the least frequently used",
            "only by LRU",
        ),
        ("full-cache", "W-TinyLFU", "only by LRU"),
    ] {
        let challenge = Learner::default().open(id);
        let edit = challenge.reply(&challenge.opening().text, words, None).edit;
        let missed = missed(&challenge, &edit.text, &BRIEFLY);
        if !missed.is_empty() || !edit.message.contains(reply) {
            flaws.push(format!("{words}: {} {missed:?}", edit.message));
        }
    }
    assert!(flaws.is_empty(), "{}", flaws.join("\n"));

    let challenge = Learner::default().open("power-failure");
    let verdict = challenge.judge_with(
        &challenge.opening().text.replace("memory", "magic"),
        &BRIEFLY,
    );
    assert!(verdict.debrief.is_none() && !verdict.goals.is_empty());
    assert!(
        verdict
            .goals
            .iter()
            .all(|it| it.detail.contains("leave out 'magic'"))
    );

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
        let run = goal.unwrap().remove(0).run.unwrap();
        assert!(
            run.steps.iter().any(|it| it.caption.contains(caption)),
            "{run:?}"
        );
        assert!(!run.script.contains("zone=z"), "a node changes zones");
    }
}

#[test]
fn a_number_per_zone_is_not_the_number_of_zones() {
    let challenge = Learner::default().open("zone-outage");
    let words = "Spread the replicas across the three availability zones, at most two per zone";
    let edit = converse(&challenge, [words]).edit;
    assert_eq!(edit.message, "Added: Zones. The store now has 3 zones.");
    assert!(!apply_answer(&edit.text, "2 per zone").is_changed);
}

/// A description of another challenge's part may be a chance match, as "the most free space" is for eviction.
#[test]
fn a_wrong_part_that_the_learner_did_not_name_never_runs_unasked() {
    let lines = include_str!("answers.txt").lines();
    let answers = Vec::from_iter(lines.filter_map(|it| it.split(" | ").nth(1)));
    let mut flaws = Vec::new();
    for id in ["power-failure", "full-disk"] {
        let challenge = Learner::default().open(id);
        let right = stage(id).answers.iter();
        let right =
            Vec::from_iter(right.flat_map(|it| parts(&converse(&challenge, [&*it.0]).edit.text)));
        for words in &answers {
            let explicit = kvorum_design::internal::readings(
                words,
                id,
                1,
                kvorum_challenges::internal::course_words(),
            );
            if !explicit[0].is_empty() || !mentioned_parts(words).is_empty() {
                continue;
            }
            let mut added = parts(&converse(&challenge, [*words]).edit.text);
            added.retain(|it| !parts(&challenge.opening().text).contains(it));
            if !added.is_empty() && added.iter().all(|it| !right.contains(it)) {
                flaws.push(format!("{id}: {words}: {added:?}"));
            }
        }
    }
    assert!(flaws.is_empty(), "{}", flaws.join("\n"));
}
