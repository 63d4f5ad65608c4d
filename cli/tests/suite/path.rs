//! Tests that `kvorum` without a command plays the path, with piped lines and in a terminal.

use std::io::{Read as _, Write as _};
use std::process::{Child, Stdio};

use kvorum_quiz::Record;
use kvorum_quiz::cards::find_card;
use kvorum_quiz::path::{UnitStep, find_unit, units};
use serde_json::Value;

use crate::command::{Place, Ran};

const PROMPT: &str = "\n> ";
const FOLLOW_UP: &str = "Interviewer's follow-up";
/// More lines than any test needs, so that a path that goes in circles fails.
const LINES_MAX: usize = 1_500;

/// A learner who reads each screen through a pipe before they reply.
struct Learner {
    child: Child,
    transcript: Vec<u8>,
    lines: usize,
    /// The output since the latest line.
    screen: String,
}

impl Learner {
    /// Starts the command, and replies to its opening screen with `first`.
    fn start(place: &Place, first: &str) -> Self {
        let mut command = place.command(&[]);
        command.stdin(Stdio::piped()).stderr(Stdio::null());
        let mut learner = Self {
            child: command.spawn().unwrap(),
            transcript: Vec::new(),
            lines: 0,
            screen: String::new(),
        };
        learner.types(first);
        learner
    }

    fn transcript(&self) -> String {
        String::from_utf8_lossy(&self.transcript).into_owned()
    }

    /// Sends a line, and waits for the next prompt or the end of the output.
    fn types(&mut self, line: &str) -> &mut Self {
        self.lines += 1;
        assert!(self.lines < LINES_MAX, "{}", self.transcript());
        let line = format!("{line}\n");
        let input = self.child.stdin.as_mut().unwrap();
        input.write_all(line.as_bytes()).unwrap();
        let start = self.transcript.len();
        // The first line is sent before its own prompt appears.
        let prompts = if start == 0 { 2 } else { 1 };
        let mut bytes = [0; 1 << 16];
        loop {
            let output = self.child.stdout.as_mut().unwrap();
            let count = output.read(&mut bytes).unwrap();
            self.transcript.extend(&bytes[..count]);
            self.screen = String::from_utf8_lossy(&self.transcript[start..]).into_owned();
            if count == 0 || self.screen.matches(PROMPT).count() == prompts {
                return self;
            }
        }
    }

    /// Returns whether the screen has `text`, wherever its lines are broken.
    fn shows(&self, text: &str) -> bool {
        let words = Vec::from_iter(self.screen.split_whitespace());
        words.join(" ").contains(text)
    }

    #[track_caller]
    fn sees(&mut self, text: &str) -> &mut Self {
        assert!(self.shows(text), "no '{text}' in:\n{}", self.screen);
        self
    }

    #[track_caller]
    fn misses(&mut self, text: &str) -> &mut Self {
        assert!(!self.shows(text), "'{text}' in:\n{}", self.screen);
        self
    }

    /// Presses Enter until `text` appears. Where Enter isn't offered, it gives the shortest answer.
    fn continues_to(&mut self, text: &str) -> &mut Self {
        while !self.shows(text) {
            assert!(self.screen.ends_with(PROMPT), "{}", self.transcript());
            let advice = self.screen.rsplit("\n\n").next().unwrap();
            self.types(match advice {
                _ if advice.contains("\"done\"") => "done",
                _ if advice.contains("0 for none") => "1",
                _ if advice.contains("Enter") => "",
                _ => "n",
            });
        }
        self
    }

    fn quits(&mut self) {
        self.types("q");
        assert_eq!(self.child.wait().unwrap().code(), Some(0));
    }
}

impl Drop for Learner {
    fn drop(&mut self) {
        drop(self.child.kill());
        drop(self.child.wait());
    }
}

fn passed_challenges(place: &Place) -> Vec<String> {
    let list = place.run(&["challenge", "list", "--json"]).ends_with(0);
    let list: Value = serde_json::from_str(&list.out).unwrap();
    let all = list["challenges"].as_array().unwrap().iter();
    all.filter(|it| it["status"] == "passed")
        .map(|it| it["id"].as_str().unwrap().to_owned())
        .collect()
}

fn files(place: &Place) -> usize {
    std::fs::read_dir(place.folder()).unwrap().count()
}

/// `EXHAUSTIVE=1` plays all the units. Otherwise, this plays the first one and lesson 3.
#[test]
fn continue_alone_finishes_the_path() {
    let is_whole = std::env::var_os("EXHAUSTIVE").is_some();
    let played = units().iter();
    let played = Vec::from_iter(played.filter(|it| is_whole || it.number == 1 || it.lesson == 3));
    let place = Place::new();
    let mut learner = Learner::start(&place, "");
    for unit in &played {
        if !is_whole && unit.id == "replicas" {
            learner.types(&unit.number.to_string());
        }
        learner
            .continues_to(&format!("Unit {} of 30: {}", unit.number, unit.title))
            .continues_to(FOLLOW_UP)
            .types("n");
        if let Some(card) = unit.closing_card() {
            let point = &card.points[0].text;
            learner.sees(&card.ask).misses(point).types("my own words");
            learner.sees(point).types("1").sees("You made 1 of");
        }
        learner.continues_to(&format!("Unit {} · End", unit.number));
        let survived = learner.screen.matches('✓').count();
        assert!(survived >= unit.challenges().count(), "{}", learner.screen);
        // Before the mock interview, every unit has a challenge, a dial or a puzzle to talk about.
        let (_, ending) = learner.screen.split_once("· End").unwrap();
        let (outcome, _) = ending.split_once("You can say").unwrap();
        assert!(
            unit.lesson == 10 || outcome.contains(char::is_alphabetic),
            "{}",
            learner.screen
        );
        learner
            .sees("0 of 30 learned Review will ask you about this unit again.")
            .misses("kvorum read")
            .types("d");
        for number in &unit.exercises {
            learner.sees(&format!("kvorum exercise watch {number}"));
        }
        for anchor in unit.optional.iter().chain(&unit.deep_dives) {
            learner.sees(&format!("kvorum read {}/{anchor}", unit.lesson));
        }
        for id in &unit.offers {
            learner.sees(&format!("kvorum challenge start {id}"));
        }
    }
    if is_whole {
        learner.continues_to("Continue: Do a full mock interview");
    }
    learner.quits();

    let transcript = learner.transcript();
    assert_eq!(transcript.matches(" of 30: ").count(), played.len());
    let steps = || played.iter().flat_map(|unit| &unit.steps);
    let texts = steps().filter(|it| matches!(it, UnitStep::Section { .. } | UnitStep::Summary));
    assert_eq!(transcript.matches("How it works, ").count(), texts.count());
    let questions = steps().filter(|it| matches!(it, UnitStep::Question { .. }));
    assert_eq!(transcript.matches("Quick check").count(), questions.count());
    let folder = place.folder().display().to_string();
    for line in transcript.lines().filter(|line| !line.contains(&folder)) {
        assert!(
            line.chars().count() <= 80 && !line.contains("{{#"),
            "{line}"
        );
    }
    let (mut passed, mut wanted) = (
        passed_challenges(&place),
        Vec::from_iter(played.iter().flat_map(|unit| unit.challenges())),
    );
    passed.sort();
    wanted.sort_unstable();
    assert_eq!(passed, wanted);
    let list = place.feed(&[], "l\n").ends_with(0);
    let list = list.out.split(PROMPT).nth(1).unwrap();
    assert_eq!(list.matches("◐ not learned").count(), played.len());
    assert!(!place.path("kvorum-challenges").exists());
}

#[test]
fn teach_me_shows_the_steps_and_asks_again_with_the_model_answer() {
    let place = Place::new();
    let mut learner = Learner::start(&place, "8");
    learner.sees("Fix the failure").misses("model answer");
    learner.types("").sees("Which is closest to your idea?");
    learner.types("").sees("Why replicate data");
    assert!(passed_challenges(&place).is_empty());
    learner.continues_to("Fix the failure").sees("model answer");
    learner.types("t").sees("Passed so far.");
    assert_eq!(passed_challenges(&place), ["dead-disk"]);
    // The steps that it showed aren't repeated.
    learner.types("").sees("Fix the failure").quits();
}

/// Waits for the search in a learner's own process.
fn wait_until(is_done: impl Fn() -> bool) {
    while !is_done() {
        std::thread::sleep(std::time::Duration::from_millis(100));
    }
}

#[test]
fn a_refuted_pass_leads_back_to_its_challenge_and_a_confirmed_one_is_final() {
    let (place, unit) = (Place::new(), find_unit("quorums").unwrap());
    let has_saved = |text| place.exported_log().contains(text);
    let mut learner = Learner::start(&place, &unit.number.to_string());
    learner.continues_to("Fix the failure");
    learner
        .types("a primary with W = 2")
        .sees("OK so far A read sees");
    learner.sees("Passed so far. This result is provisional");
    wait_until(|| has_saved("refuted/") || has_saved(r#""right":true"#));
    assert!(passed_challenges(&place).is_empty());
    learner
        .types("")
        .sees("The search found a run in which your store");
    drop(learner);

    // A learner who left without a reply is told again.
    let mut learner = Learner::start(&place, "");
    learner
        .sees("no longer counts")
        .sees("missed A read sees")
        .sees("1. ");
    learner.types("Raft").sees("Passed so far.");
    wait_until(|| has_saved(r#""right":true"#) || passed_challenges(&place).is_empty());
    learner.types("").sees("Continue: ").quits();
    assert!(
        learner
            .transcript()
            .contains("The search found no counterexample")
    );
    assert_eq!(passed_challenges(&place), ["stale-read"]);
}

#[test]
fn teach_me_gives_hints_and_an_earlier_unit_if_no_step_explains_the_challenge() {
    let place = Place::new();
    let mut learner = Learner::start(&place, "25");
    learner.sees("switches to your cache");
    learner
        .types("t")
        .sees("Hint 1")
        .sees("Unit 9, \"The leader dies\"");
    learner.types("").sees("model answer").quits();
}

#[test]
fn i_know_this_goes_to_the_follow_up_from_a_text_or_a_challenge() {
    for unit in ["1", "2"] {
        let place = Place::new();
        let mut learner = Learner::start(&place, unit);
        learner.types("k").sees(FOLLOW_UP).misses("How it works");
        learner.types("n").sees("Why:").sees("Say it");
        learner.quits();
        // The unit is done, so its card waits in Review.
        let card = units()[unit.parse::<usize>().unwrap() - 1].own_card();
        place.run(&["speak", "--count", "1"]).says(&card.ask);
        assert!(passed_challenges(&place).is_empty());
        let summary = place.run(&[]).ends_with(0).says("◐ not learned");
        assert!(!summary.out.contains(&format!("Continue: Unit {unit},")));
    }
}

#[test]
fn the_next_start_resumes_at_the_same_step_and_never_repeats_a_passed_challenge() {
    let place = Place::new();
    let mut learner = Learner::start(&place, "2");
    learner.types("a write-ahead log").sees("Passed so far.");
    learner.types("").sees("How it works, 1 of");
    learner.types("").sees("How it works, 2 of").quits();

    let resumed = "Continue: Unit 2, The power fails (where you stopped)";
    let mut learner = Learner::start(&place, "");
    learner.sees(resumed).sees("How it works, 2 of");
    learner.types("b").sees("How it works, 1 of");
    learner.types("b").misses("Fix the failure").sees(resumed);
    learner.quits();

    // Without the bookmark, as after a pass in the browser, the unit starts behind its challenge.
    let record = kvorum_quiz::Record::open(&place.record()).unwrap();
    let damaged = [("place/power-failure".to_owned(), "[{".into())];
    let write = || Ok::<_, kvorum_quiz::RecordError>(damaged.into());
    kvorum_quiz::work::update_rows(&record, write).unwrap();
    let mut learner = Learner::start(&place, "2");
    learner
        .sees("You have passed the challenge")
        .sees("How it works, 1 of");
    learner.misses("Fix the failure").quits();

    place.run(&["progress", "reset", "--all"]).ends_with(0);
    let mut learner = Learner::start(&place, "2");
    learner
        .sees("Continue: Unit 1,")
        .sees("Fix the failure")
        .quits();
}

#[test]
fn the_place_that_an_earlier_release_saved_moves_into_the_database() {
    const FILE: &str = "record.sqlite.bookmarks.json";
    let place = Place::new();
    place.run(&["plan", "--minutes", "30"]).ends_with(0);
    place.write(
        FILE,
        r#"[{"unit":"power-failure","step":2,"taught":[],"answered":[],"at_ms":1795860000000}]"#,
    );
    for _ in 0..2 {
        let mut learner = Learner::start(&place, "");
        learner
            .sees("(where you stopped)")
            .sees("How it works, 2 of")
            .quits();
        assert!(!place.path(FILE).exists());
    }
}

#[test]
fn quitting_during_teach_me_still_returns_to_the_challenge() {
    let place = Place::new();
    Learner::start(&place, "8")
        .types("t")
        .sees("Why replicate data")
        .quits();
    let mut learner = Learner::start(&place, "");
    learner.sees("Why replicate data").misses("Fix the failure");
    learner
        .continues_to("Fix the failure")
        .sees("model answer")
        .quits();
}

#[test]
fn a_lab_hides_its_result_until_the_prediction() {
    let place = Place::new();
    let number = find_unit("cap").unwrap().number.to_string();
    let mut learner = Learner::start(&place, &number);
    learner.continues_to("Type your prediction");
    learner.sees("What does a read return").misses("Result:");
    learner.types("half").sees("Result:").sees("eggs, tea");
    learner.sees("You predicted: half").quits();
}

#[test]
fn a_dial_hides_its_insight_until_the_goal_is_met_or_skipped() {
    const INSIGHT: &str = "Memory runs out first";
    let place = Place::new();
    let mut learner = Learner::start(&place, "1");
    learner
        .sees("Goal: Add customers")
        .sees("memory: 2 GB")
        .misses(INSIGHT);
    learner.types("7").sees("from 1 to 6").misses("GB");
    learner.types("5").sees("memory: 60 GB").misses(INSIGHT);
    learner.types("6").sees("You met the goal.").sees(INSIGHT);
    learner.types("2").sees("memory: 10 GB").misses(INSIGHT);
    learner.types("").sees("How it works, 2 of");
    learner.types("b").misses(INSIGHT);
    learner.types("").sees(INSIGHT).misses("You met").quits();
}

#[test]
fn a_place_at_a_step_that_has_left_its_unit_resumes_at_the_one_that_replaces_it() {
    let place = Place::new();
    place.run(&["plan", "--minutes", "30"]).ends_with(0);
    let saved = serde_json::json!({ "anchor": "lab-two-replicas-are-down", "at_ms": 1 });
    let write =
        || Ok::<_, kvorum_quiz::RecordError>([("place/slow-nodes".to_owned(), saved)].into());
    let record = Record::open(&place.record()).unwrap();
    kvorum_quiz::work::update_rows(&record, write).unwrap();
    Learner::start(&place, "19").sees("A paused node").quits();
}

#[test]
fn a_right_prediction_is_confirmed_and_b_is_not_graded_as_an_option() {
    let place = Place::new();
    let mut learner = Learner::start(&place, "12");
    learner.continues_to("Type your prediction");
    learner
        .types("eggs, tea")
        .sees("You predicted: eggs, tea. That's right.");
    learner.continues_to("Type ? for a hint");
    let answers = || Record::open(&place.record()).unwrap().count().unwrap();
    let before = answers();
    learner.types("b").sees("Did you mean option 2?");
    assert_eq!(answers(), before);
    learner.quits();
}

#[test]
fn a_due_review_comes_first_and_can_be_skipped() {
    let place = Place::new();
    Learner::start(&place, "1")
        .types("k")
        .continues_to("· End")
        .quits();
    crate::study_plan::let_days_pass(&place, 1);
    let mut learner = Learner::start(&place, "");
    learner.sees("Continue: Review ").sees("Question 1 of");
    // Stopping the review doesn't put it off.
    learner.types("q").sees("Continue: Review ");
    learner.types("s").sees("Continue: Answer 1 card aloud");
    learner.types("").sees("you missed a point last time");
    learner.types("").sees("Which of these did you say?");
    learner.types("g").sees("You can say 1 of 1 answer.");
    learner.sees("Continue: Unit 2,").quits();
}

#[test]
fn the_worked_interviews_follow_ups_are_offered_and_answered_first() {
    let place = Place::new();
    let probe = find_card(&units()[27].probes[0].card).unwrap();
    let mut learner = Learner::start(&place, "28");
    learner
        .continues_to(&format!("1. {}", probe.ask))
        .types("1");
    learner.sees(&probe.ask).misses(&probe.points[0].text);
    learner.types("").sees(&probe.points[0].text);
    learner.types("0").sees("due tomorrow").misses(&probe.ask);
    learner.quits();
    assert!(place.exported_log().contains(&probe.id.to_string()));
}

#[test]
fn other_input_gets_advice_and_saves_nothing() {
    let place = Place::new();
    let ran = place.feed(&[], "0\n31\n-1\nb\ns\n\u{1b}[2J\n").ends_with(0);
    assert_eq!(
        ran.out.matches("number from 1 to 30.").count(),
        6,
        "{ran:#?}"
    );
    assert!(!ran.out.contains('\u{1b}'), "{ran:#?}");
    assert_eq!(files(&place), 0);
}

#[test]
fn a_script_that_sends_nothing_gets_the_summary_without_a_prompt() {
    let place = Place::new();
    let mut child = place.command(&[]).stdin(Stdio::piped()).spawn().unwrap();
    let _open_pipe = child.stdin.take();
    let with_open_pipe = Ran::of(child.wait_with_output().unwrap());
    for ran in [with_open_pipe, place.feed(&[], ""), place.run(&[])] {
        let ran = ran.ends_with(0).says("0 of 30 learned");
        assert!(
            ran.out.ends_with(" min)\n") && ran.err.is_empty(),
            "{ran:#?}"
        );
    }
    assert_eq!(files(&place), 0);
}

#[cfg(unix)]
mod on_a_terminal {
    use super::{FOLLOW_UP, PROMPT};
    use crate::command::Place;
    use crate::command::pty::Typist;

    /// Waits for a prompt, whose line the editor may start with escape codes, and then types a line.
    fn replies(typist: &mut Typist, line: &str) {
        typist.sees("q quit");
        typist.sees(PROMPT.trim_start());
        let (rows, has_wrapped) = typist.rows();
        assert!(!has_wrapped, "{rows:#?}");
        typist.types(&format!("{line}\r"));
    }

    #[test]
    fn a_unit_is_played_by_keyboard_until_it_is_learned() {
        let place = Place::new();
        let mut typist = Typist::start(place.command(&[]), 80);
        replies(&mut typist, "");
        typist.sees("How it works, 1 of");
        replies(&mut typist, "k");
        typist.sees(FOLLOW_UP);
        typist.sees(PROMPT.trim_start());
        typist.types("n\r");
        while typist
            .sees_one_of(&["Press Enter for more", "Press Enter to continue"])
            .0
            == 0
        {
            typist.types("\r");
            // The line editor draws the prompt a second time.
            typist.sees("\n");
        }
        typist.types("i\r");
        typist.sees("now counts as correct");
        typist.sees("Press Enter to continue");
        typist.types("\r");
        typist.sees(" s left");
        typist.types("quite a few questions first\r");
        typist.sees("0 for none");
        typist.sees(PROMPT.trim_start());
        typist.types("g\r");
        replies(&mut typist, "");
        typist.sees("You can say 1 of 1 answer");
        typist.sees("1 of 30 learned");
        typist.sees("Continue: Unit 2");
        replies(&mut typist, "q");
        assert_eq!(typist.is_over().0, Some(0));
        assert!(typist.is_a_shell_s());
    }

    #[test]
    fn ctrl_c_and_ctrl_d_keep_the_place_and_restore_the_terminal() {
        for (key, code) in [("\u{3}", 130), ("\u{4}", 0)] {
            let place = Place::new();
            let mut typist = Typist::start(place.command(&[]), 80);
            replies(&mut typist, "");
            replies(&mut typist, "");
            // The first step is a dial, and that Enter has shown its goal.
            replies(&mut typist, "");
            typist.sees("How it works, 2 of");
            typist.sees("q quit");
            typist.sees(PROMPT.trim_start());
            typist.types(key);
            assert_eq!(typist.is_over().0, Some(code));
            assert!(typist.is_a_shell_s());
            place.run(&[]).ends_with(0).says("(where you stopped)");
        }
    }
}

#[test]
fn a_puzzle_resumes_with_its_moves_also_after_an_import() {
    let (laptop, other) = (Place::new(), Place::new());
    let play = |place: &Place, moves| place.feed(&["challenge", "puzzle", "stale"], moves);
    let import = |place: &Place, text: &str| {
        let imported = place.feed(&["progress", "import", "-"], text).ends_with(0);
        assert!(!imported.out.contains("version"), "{}", imported.out);
    };
    play(&laptop, "cut A\nq\n").ends_with(0);
    let earlier = laptop.run(&["progress", "export"]).out;
    play(&laptop, "put B\nq\n").says("2. put");
    import(&other, &laptop.run(&["progress", "export"]).out);
    import(&other, &earlier);
    play(&other, "get A\n").says("Solved.");

    import(&other, &earlier);
    assert!(!play(&other, "q\n").out.contains("1. cut"));
    laptop
        .run(&["progress", "reset", "--lesson", "3"])
        .ends_with(0);
    assert!(!play(&laptop, "q\n").out.contains("1. cut"));
}

#[test]
fn a_puzzle_takes_typed_moves_and_its_win_is_kept() {
    let place = Place::new();
    let moves = "put A, get B\nr\nfly A\ncut a, put b\nu\nput B\nget A\n";
    let played = place.feed(&["challenge", "puzzle", "stale"], moves);
    let screen = played.ends_with(0).out;
    assert!(screen.lines().all(|line| line.chars().count() <= 80));
    let words = Vec::from_iter(screen.split_whitespace()).join(" ");
    let mut rest = words.as_str();
    for text in [
        "2. get via B → eggs",
        "That isn't stale",
        "The moves of this puzzle are",
        "A has milk (cut off)",
        "3. get via A → milk",
        "Solved.",
        "now gets “error” instead of “milk”",
        "In the interview, say",
    ] {
        rest = rest.split_once(text).unwrap_or_else(|| panic!("{text}")).1;
    }
    let pointed = place.feed(&["challenge", "puzzle", "next-crash"], "a and C\n");
    assert!(pointed.ends_with(0).out.contains("Right: A and C."));
    let list = place.run(&["challenge", "puzzle"]).ends_with(0).out;
    assert_eq!(list.matches("solved").count(), 2);
    place.run(&["challenge", "puzzle", "none"]).ends_with(2);
}
