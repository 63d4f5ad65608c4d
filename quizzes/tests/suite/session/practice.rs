//! Tests practice sessions: the questions, the accepted input, the saved answers, and the ways that a session ends.

use std::io;

use kvorum_quiz::path::ProgressReport;
use kvorum_quiz::{
    AttemptKind, DrawnQuestion, Ending, Line, Lines, Mode, QuizError, SessionOptions, Terminal,
    render_progress,
};
use proptest::prelude::*;

/// The time at which these tests render the progress report. It is later than every answer.
const NOW_MS: i64 = 2_000_000;

use super::desk::{Desk, Player, options, paragraph, right_line, unwrapped, wrong_line};

fn is_short(desk: &Desk, attempt: &kvorum_quiz::Attempt) -> bool {
    let question = desk.bank.question(attempt.item.parse().unwrap());
    question.unwrap().body.kind() == "short"
}

#[test]
fn a_learner_who_knows_everything_gets_everything_right() {
    let desk = Desk::new();
    let mut player = Player::new(&desk.bank, |asked| vec!["?".to_owned(), right_line(asked)]);
    let summary = desk.run(&mut player, &options(None, 100)).unwrap();
    let all = summary.chosen;
    // With piped input, nobody ticks the points of a short answer, so it stays ungraded.
    let ungraded = desk
        .attempts()
        .iter()
        .filter(|attempt| is_short(&desk, attempt))
        .count();
    assert_eq!(player.screen.matches("Not graded.").count(), ungraded);
    assert_eq!(
        (summary.answered, summary.right, summary.ending),
        (all, all - ungraded, Ending::Done),
        "{}",
        player.screen
    );
    assert!(all > 10 && summary.missed.is_empty());
    let attempts = desk.attempts();
    assert_eq!(attempts.len(), all);
    for attempt in &attempts {
        assert!(
            attempt.right != is_short(&desk, attempt)
                && attempt.hints == 1
                && attempt.elapsed_ms == 1000,
            "{attempt:?}"
        );
        let question = desk.bank.question(attempt.item.parse().unwrap()).unwrap();
        assert_eq!(attempt.revision, question.revision);
        let again = DrawnQuestion::new(question, attempt.seed);
        let input = again.parse(&right_line(&again)).unwrap();
        assert_eq!(
            again.grade(&input).unwrap().answer,
            attempt.answer,
            "the seed asks the same again"
        );
    }
}

#[test]
fn everything_on_the_screen_fits_its_width() {
    for (width, plain) in [
        (40, false),
        (80, false),
        (200, false),
        (40, true),
        (80, true),
    ] {
        for is_right in [true, false] {
            let desk = Desk::new();
            let mut player = Player::new(&desk.bank, |asked| match is_right {
                true => vec!["?".to_owned(), "?".to_owned(), right_line(asked)],
                false => {
                    let nonsense = Some("nonsense, surely".to_owned());
                    let nonsense = nonsense.filter(|line| asked.parse(line).is_err());
                    nonsense.into_iter().chain([wrong_line(asked)]).collect()
                }
            });
            // Press `s` after each question to show its simulator run, so that the run's width is checked too.
            player = player.typing();
            player.pauses = ["s", ""]
                .repeat(50)
                .into_iter()
                .map(str::to_owned)
                .collect();
            let options = SessionOptions {
                width,
                plain,
                colour: plain,
                paragraph: &paragraph,
                ..options(None, 100)
            };
            let summary = desk.run(&mut player, &options).unwrap();
            assert!(summary.answered > 10);
            let progress = render_progress(&desk.record, &desk.bank, NOW_MS, width, false).unwrap();
            for line in player.screen.lines().chain(progress.lines()) {
                // Strip the prompt. On a real terminal, the learner's Enter would put the following text on a new line.
                let line = line.strip_prefix("> ").unwrap_or(line);
                let line = line.strip_prefix("Your answer: ").unwrap_or(line);
                let columns = line.trim_end().chars().count();
                assert!(columns <= width.min(80), "{columns} columns: {line}");
                assert!(!line.contains("{{"), "{line}");
            }
        }
    }
}

#[test]
fn a_wrong_answer_is_explained_with_its_misconception_and_a_next_step() {
    let desk = Desk::new();
    let mut player = Player::new(&desk.bank, |asked| {
        vec![match asked.question().body.kind() {
            "single" => wrong_line(asked),
            _ => right_line(asked),
        }]
    })
    .typing();
    player.pauses = std::iter::repeat_n(["m", ""], 32)
        .flatten()
        .map(str::to_owned)
        .collect();
    // The player recognizes three shuffles of a question. In a longer session, it would answer a fourth correctly by chance.
    let summary = desk.run(&mut player, &options(Some(2), 32)).unwrap();
    assert!(!summary.missed.is_empty());
    assert_eq!(summary.next.command, "kvorum");
    for part in [
        "Not quite.",
        "Right.",
        "Answer: ",
        "Why: ",
        "Misconception: \"",
        "Why it's tempting: ",
        "In fact: ",
        "[Before: ",
        "Why: The simulator measures ",
        "In an interview: ",
        "Source: ",
        "Read more: lesson 2, Consistent Hashing: \"",
    ] {
        assert!(player.screen.contains(part), "{part}");
    }
    let wrong: Vec<_> = desk
        .attempts()
        .into_iter()
        .filter(|attempt| !attempt.right && !is_short(&desk, attempt))
        .collect();
    assert_eq!(wrong.len(), summary.missed.len());
    assert!(
        wrong
            .iter()
            .all(|attempt| attempt.misconceptions.len() == 1)
    );
    let progress = render_progress(&desk.record, &desk.bank, NOW_MS, 80, false).unwrap();
    let progress = unwrapped(&progress);
    let told =
        |id: &String| progress.contains(&unwrapped(&desk.bank.misconception(id).unwrap().name));
    assert!(
        wrong.iter().any(|attempt| told(&attempt.misconceptions[0])),
        "{progress}"
    );
}

#[test]
fn an_interactive_session_reprompts_on_invalid_input_and_pauses_between_questions() {
    let desk = Desk::new();
    let mut numbers = 0;
    let mut player = Player::new(&desk.bank, |asked| {
        let mut lines = match asked.question().body.kind() {
            "numeric" => nonsense(7),
            _ => Vec::new(),
        };
        numbers += usize::from(!lines.is_empty());
        lines.push(right_line(asked));
        lines
    });
    player = player.typing();
    // Unrecognized input between two questions is ignored.
    player.pauses = ["x", "?", ""].map(str::to_owned).into();
    let summary = desk.run(&mut player, &options(Some(2), 100)).unwrap();
    let screen = player.screen;
    assert!(numbers > 1, "{screen}");
    assert_eq!(
        (summary.answered, summary.ending),
        (summary.chosen, Ending::Done)
    );
    let count = |text: &str| screen.matches(text).count();
    // An empty line isn't reported as an invalid answer.
    assert_eq!(count("That isn't a valid answer"), 6 * numbers, "{screen}");
    assert_eq!(count("was skipped"), 0, "{screen}");
    assert_eq!(count("Press Enter "), summary.answered + 2, "{screen}");
    assert_eq!(count("Press Enter to finish"), 1, "{screen}");
    let mut player = Player::new(&desk.bank, |asked| vec![right_line(asked)]).typing();
    player.pauses = ["", "q"].map(str::to_owned).into();
    let summary = desk.run(&mut player, &options(Some(2), 100)).unwrap();
    assert_eq!((summary.answered, summary.ending), (2, Ending::Stopped));
}

#[test]
fn feedback_gives_one_reason_until_the_learner_asks_for_more() {
    let desk = Desk::new();
    let mut player = Player::new(&desk.bank, |asked| vec![wrong_line(asked)]);
    desk.run(&mut player, &options(Some(2), 12)).unwrap();
    let mut with_note = 0;
    for feedback in player.screen.split("Not quite").skip(1) {
        let (feedback, _) = feedback.split_once("Read more: ").unwrap();
        let (note, rest) = feedback.split_once("\n\n").unwrap();
        let has_note = note.contains('\n');
        with_note += usize::from(has_note);
        assert_ne!(has_note, rest.contains("Why: "), "{feedback}");
        for part in ["Misconception", "In an interview", "Source: "] {
            assert!(!rest.contains(part), "{feedback}");
        }
    }
    assert!(with_note > 0, "{}", player.screen);
}

#[test]
fn i_dont_know_counts_as_wrong_and_shows_the_answer_to_any_question() {
    for line in ["I don't know", "idk", "n"] {
        let desk = Desk::new();
        let mut player = Player::new(&desk.bank, |_| vec![line.to_owned()]);
        let summary = desk.run(&mut player, &options(Some(2), 12)).unwrap();
        assert_eq!((summary.answered, summary.right), (12, 0));
        assert_eq!(player.screen.matches("Here is the answer.").count(), 12);
        assert!(!player.screen.contains("Misconception"));
        assert!(
            desk.attempts()
                .iter()
                .all(|it| it.answer == "(I don't know)")
        );
    }
}

#[test]
fn pressing_s_shows_the_trace_of_the_answered_prediction() {
    for (plain, parts) in [
        (false, ["time", "put", "│", "▶"].as_slice()),
        (
            true,
            &[
                "The run, step by step.",
                "a client asks n",
                " sends put to n",
                "Line 1, cluster",
            ],
        ),
    ] {
        let desk = Desk::new();
        let mut player = Player::new(&desk.bank, |asked| vec![right_line(asked)]).typing();
        player.pauses = ["s", ""]
            .repeat(50)
            .into_iter()
            .map(str::to_owned)
            .collect();
        let options = SessionOptions {
            plain,
            ..options(Some(3), 100)
        };
        desk.run(&mut player, &options).unwrap();
        for part in parts {
            assert!(player.screen.contains(part), "{part}: {}", player.screen);
        }
        let title = if plain {
            "The run, step by step."
        } else {
            "The run (time flows downward):"
        };
        let picture = player.screen.split(title).nth(1).unwrap();
        let picture = picture.split("\nPress Enter").next().unwrap();
        assert!(picture.lines().count() <= 40 || plain, "{picture}");
        // With piped input, the session doesn't pause between questions. Typing `s` at the next question still shows
        // the previous question's run.
        let mut has_run = false;
        let mut piped = Player::new(&desk.bank, |asked| {
            let mut lines = vec![right_line(asked)];
            if std::mem::replace(&mut has_run, asked.script().is_some()) {
                lines.insert(0, "s".to_owned());
            }
            lines
        });
        desk.run(&mut piped, &options).unwrap();
        assert!(piped.screen.contains(title), "{}", piped.screen);
        assert!(!piped.screen.contains("Press Enter"), "{}", piped.screen);
    }
}

#[test]
fn the_first_hint_quotes_the_lesson_and_the_second_is_specific_to_the_question() {
    let desk = Desk::new();
    let mut player = Player::new(&desk.bank, |asked| {
        vec!["?".to_owned(), "?".to_owned(), right_line(asked)]
    });
    let with_text = SessionOptions {
        paragraph: &paragraph,
        ..options(Some(2), 3)
    };
    desk.run(&mut player, &with_text).unwrap();
    assert!(desk.attempts().iter().all(|attempt| attempt.hints == 2));
    for part in [
        "\nHint, from lesson 2, Consistent Hashing: \"",
        "\nThis is what 02-consistent-hashing#",
        "\n    node = 1\n",
        "\nUse ? again for another hint.\n",
        "> Hint: ",
    ] {
        assert!(player.screen.contains(part), "{part}: {}", player.screen);
    }
    let mut player = Player::new(&desk.bank, |asked| vec!["?".to_owned(), right_line(asked)]);
    desk.run(&mut player, &options(Some(3), 1)).unwrap();
    let screen = unwrapped(&player.screen);
    assert!(
        screen.contains("Hint: ") && !screen.contains("Hint, from"),
        "{screen}"
    );
}

#[test]
fn a_review_asks_due_questions_or_reports_that_none_are_due() {
    let desk = Desk::new();
    let review = SessionOptions {
        mode: Mode::Review,
        ..options(Some(2), 10)
    };
    let (summary, screen) = desk.piped(b"", &review);
    assert_eq!((summary.chosen, summary.ending), (0, Ending::Done));
    assert!(
        screen.starts_with("Nothing is due: lesson 2, Consistent Hashing."),
        "{screen}"
    );
    assert!(
        screen.ends_with(&format!("    {}\n", summary.next.command)),
        "{screen}"
    );
    let mut player = Player::new(&desk.bank, |asked| vec![wrong_line(asked)]);
    desk.run(&mut player, &options(Some(2), 3)).unwrap();
    // A month later.
    desk.clock.0.set(desk.clock.0.get() + 30 * 24 * 3_600_000);
    let mut player = Player::new(&desk.bank, |asked| vec![right_line(asked)]);
    let summary = desk.run(&mut player, &review).unwrap();
    assert_eq!((summary.chosen, summary.answered, summary.right), (3, 3, 3));
    assert!(
        player.screen.contains("Question 3 of 3"),
        "{}",
        player.screen
    );
}

#[test]
fn piped_answers_work_and_the_end_of_the_pipe_ends_the_session() {
    let desk = Desk::new();
    let (summary, screen) = desk.piped(b"2\n2", &options(Some(2), 10));
    assert_eq!(summary.answered, desk.attempts().len());
    assert!(
        screen.contains("Kvorum quiz: lesson 2, Consistent Hashing, 10 questions"),
        "{screen}"
    );
    assert!(screen.ends_with("\n    kvorum\n"), "{screen}");
    let mut output = Vec::new();
    // Free-text questions accept `zzz`, but most questions reject it.
    let lines = "zzz\n".repeat(60);
    let mut echoing = Lines::new(lines.as_bytes(), &mut output).echoing();
    desk.run(&mut echoing, &options(None, 10)).unwrap();
    let transcript = String::from_utf8(output).unwrap();
    assert!(
        transcript.contains("> zzz\nThat isn't a valid answer"),
        "{transcript}"
    );
    let (summary, screen) = desk.piped(b"", &options(None, 3));
    assert_eq!(summary.answered, 0);
    assert!(screen.contains("No questions answered."), "{screen}");
}

#[test]
fn pressing_q_stops_the_session_and_keeps_its_answers() {
    let desk = Desk::new();
    let mut asked_so_far = 0;
    let mut player = Player::new(&desk.bank, |asked| {
        asked_so_far += 1;
        vec![if asked_so_far == 3 {
            " q ".to_owned()
        } else {
            right_line(asked)
        }]
    });
    let summary = desk.run(&mut player, &options(None, 10)).unwrap();
    assert_eq!((summary.answered, summary.right), (2, 2));
    assert_eq!(summary.ending, Ending::Stopped);
    assert_eq!(desk.attempts().len(), 2);
}

/// A terminal that responds to every prompt with Ctrl-C.
struct Interrupting;

impl Terminal for Interrupting {
    fn read_line(&mut self) -> io::Result<Line> {
        Ok(Line::Interrupted)
    }

    fn write(&mut self, _text: &str) -> io::Result<()> {
        Ok(())
    }
}

#[test]
fn ctrl_c_ends_the_session_as_interrupted() {
    let desk = Desk::new();
    for mode in [Mode::Practice, Mode::Exam, Mode::Poll(2)] {
        let options = SessionOptions {
            mode,
            ..options(None, 10)
        };
        let summary = desk.run(&mut Interrupting, &options).unwrap();
        assert_eq!((summary.answered, summary.ending), (0, Ending::Interrupted));
    }
}

/// Returns `times` lines that no numeric question accepts.
fn nonsense(times: usize) -> Vec<String> {
    let lines = ["#", "", "nan", "5 apples", "\u{fffd}", "\u{1b}[A", "many"];
    lines
        .map(str::to_owned)
        .into_iter()
        .cycle()
        .take(times)
        .collect()
}

#[test]
fn invalid_piped_input_is_explained_and_retries_are_limited() {
    let desk = Desk::new();
    let mut passed_over = 0;
    let mut player = Player::new(&desk.bank, |asked| match asked.question().body.kind() {
        "numeric" => {
            passed_over += 1;
            nonsense(5)
        }
        _ => vec![right_line(asked)],
    });
    let summary = desk.run(&mut player, &options(Some(2), 100)).unwrap();
    let screen = player.screen;
    assert!(passed_over > 1, "{screen}");
    assert_eq!(summary.ending, Ending::Done);
    assert_eq!(summary.answered, desk.attempts().len());
    let count = |text: &str| screen.matches(text).count();
    assert_eq!(count("this question was skipped"), passed_over, "{screen}");
    assert_eq!(
        count("That isn't a valid answer"),
        4 * passed_over,
        "{screen}"
    );
    // A huge line is rejected too, and isn't repeated in the output.
    let desk = Desk::new();
    let mut input = vec![b'9'; 5_000_000];
    input.extend(b"\n\xFF\xFE\nq\n");
    let (summary, screen) = desk.piped(&input, &options(Some(2), 2));
    assert_eq!((summary.answered, summary.ending), (0, Ending::Stopped));
    assert!(
        screen.len() < 10_000 && screen.contains("That isn't a valid answer"),
        "{screen}"
    );
}

#[test]
fn the_error_for_a_lesson_without_questions_lists_lessons_that_have_some() {
    let desk = Desk::new();
    let error = desk
        .run(&mut Lines::new(&b""[..], Vec::new()), &options(Some(12), 5))
        .unwrap_err();
    let having: Vec<String> = desk.bank.lessons().iter().map(u8::to_string).collect();
    let having = having.join(", ");
    assert_eq!(
        error.to_string(),
        format!("lesson 12 has no questions; lessons with questions: {having}")
    );
}

/// A terminal that fails when an answer's feedback is printed, as if it were closed at that moment.
struct Closing<'a>(&'a mut dyn Terminal);

impl Terminal for Closing<'_> {
    fn read_line(&mut self) -> io::Result<Line> {
        self.0.read_line()
    }

    fn write(&mut self, text: &str) -> io::Result<()> {
        if text.contains("Read more") {
            return Err(io::ErrorKind::BrokenPipe.into());
        }
        self.0.write(text)
    }
}

#[test]
fn an_answer_is_saved_before_its_feedback_is_shown() {
    let desk = Desk::new();
    let mut player = Player::new(&desk.bank, |asked| vec![right_line(asked)]);
    let error = desk
        .run(&mut Closing(&mut player), &options(None, 5))
        .unwrap_err();
    assert!(matches!(error, QuizError::Terminal(_)), "{error}");
    assert_eq!(desk.attempts().len(), 1);
}

#[test]
fn progress_shows_both_exercises_and_quiz_answers() {
    let desk = Desk::new();
    let mut player = Player::new(&desk.bank, |asked| vec![right_line(asked)]);
    desk.run(&mut player, &options(Some(2), 5)).unwrap();
    let exercise = kvorum_quiz::Attempt {
        kind: AttemptKind::Exercise,
        item: "02-ring".to_owned(),
        ..desk.attempts()[0].clone()
    };
    desk.record.append(&exercise).unwrap();
    let now_ms = desk.clock.0.get();
    let text = render_progress(&desk.record, &desk.bank, now_ms, 80, false).unwrap();
    assert!(text.contains("100% of 5 correct"), "{text}");
    assert!(text.contains("exercises: 1 passed, 1 attempted"), "{text}");
    assert!(text.ends_with("\n    kvorum\n"), "{text}");
    let coloured = render_progress(&desk.record, &desk.bank, NOW_MS, 80, true).unwrap();
    assert!(coloured.contains("\u{1b}[") && !text.contains('\u{1b}'));
    let progress = ProgressReport::load(&desk.record, &desk.bank, NOW_MS).unwrap();
    let second = &progress.lessons[1];
    assert_eq!((second.right, second.exercises_passed), (5, 1));
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 32, ..ProptestConfig::default() })]
    /// A session with arbitrary piped bytes still ends with a summary, and saves only the answers that it counted.
    #[test]
    fn any_input_ends_in_a_summary(input in prop::collection::vec(any::<u8>(), 0..400)) {
        let desk = Desk::new();
        let (summary, _) = desk.piped(&input, &options(None, 5));
        prop_assert_eq!(summary.answered, desk.attempts().len());
    }
}
