//! Tests `kvorum quiz` in a terminal: typed answers, line editing, and restoring the terminal on every kind of
//! exit. Also runs every quiz mode with piped input.

use serde_json::Value;

use crate::command::Place;

/// Returns the number of quiz answers in the progress database.
fn kept(place: &Place) -> u64 {
    let progress = place.run(&["progress", "--json"]).ends_with(0);
    let progress: Value = serde_json::from_str(&progress.out).unwrap();
    let lessons = progress["lessons"].as_array().unwrap();
    lessons
        .iter()
        .map(|lesson| lesson["asked"].as_u64().unwrap())
        .sum()
}

#[cfg(unix)]
mod on_a_terminal {
    use super::kept;
    use crate::command::Place;
    use crate::command::pty::Typist;

    const CHOICE: &str = "Type a number from 1 to ";
    const PAUSE: &str = "Press Enter ";

    fn quiz(place: &Place, args: &[&str], columns: u16) -> Typist {
        let args = [&["quiz", "--seed", "7"], args].concat();
        Typist::start(place.command(&args), columns)
    }

    /// Waits for the next input prompt, and returns the instructions printed above it.
    fn prompt(typist: &mut Typist) -> String {
        let shown = typist.sees("\n> ").replace('\r', "");
        shown
            .trim_end_matches("\n> ")
            .rsplit("\n\n")
            .next()
            .unwrap()
            .replace('\n', " ")
    }

    /// Returns keystrokes that form a valid answer to `prompt`.
    fn answer(prompt: &str) -> String {
        if prompt.starts_with(CHOICE) {
            "a\r".to_owned()
        } else if let Some((_, order)) = prompt.split_once("numbers in order, such as ") {
            order.replace('.', "\r")
        } else if prompt.starts_with("Type a number") {
            "50\r".to_owned()
        } else {
            "1\r".to_owned()
        }
    }

    /// Answers the next question, and waits for the pause after the feedback.
    fn answers(typist: &mut Typist) -> String {
        let keys = answer(&prompt(typist));
        typist.types(&keys);
        typist.sees("Read more: ");
        typist.sees(PAUSE);
        typist.sees(". ")
    }

    /// Pages through the feedback, which may span several screens, and continues to the next question.
    fn goes_on(typist: &mut Typist) {
        while typist.sees_one_of(&["for more. ", "to continue"]).0 == 0 {
            typist.types("\r");
            // The line editor draws the prompt a second time.
            typist.sees("\n");
        }
        typist.types("\r");
    }

    /// Starts a quiz on lesson 2, trying seeds until the first question is a single choice.
    fn at_a_choice(place: &Place, columns: u16) -> Typist {
        for seed in 0..50 {
            let seed = seed.to_string();
            let args = ["quiz", "--lesson", "2", "--count", "2", "--seed", &seed];
            let mut typist = Typist::start(place.command(&args), columns);
            if prompt(&mut typist).starts_with(CHOICE) {
                return typist;
            }
            typist.types("q\r");
            typist.sees("No questions answered.");
            assert_eq!(typist.ends().0, Some(0));
        }
        panic!("no seed begins with a choice");
    }

    #[test]
    fn a_three_question_quiz_accepts_and_saves_each_answer() {
        let place = Place::new();
        let mut typist = quiz(&place, &["--count", "3"], 80);
        typist.sees("Kvorum quiz: all lessons, 3 questions");
        for number in 1..=3 {
            typist.sees(&format!("Question {number} of 3"));
            let pause = answers(&mut typist);
            assert!(!typist.is_a_shell_s());
            let (rows, overflowed) = typist.rows();
            assert!(!overflowed, "{rows:#?}");
            assert!(
                rows.iter()
                    .any(|row| row.starts_with("Right.") || row.starts_with("Not quite"))
            );
            if pause.contains("s for the diagram") {
                typist.types("s\r");
                typist.sees("The run (time flows downward):");
                typist.sees("Press Enter ");
            }
            typist.types("\r");
        }
        typist.sees("3 answered, ");
        let (code, shown) = typist.is_over();
        assert_eq!(code, Some(0), "{shown}");
        assert!(typist.is_a_shell_s());
        assert_eq!(kept(&place), 3);
    }

    #[test]
    fn a_prediction_question_can_show_a_diagram_of_its_run() {
        let place = Place::new();
        let mut typist = quiz(&place, &["--lesson", "3", "--count", "9"], 80);
        loop {
            let pause = answers(&mut typist);
            if pause.contains("s for the diagram") {
                break;
            }
            typist.types("\r");
        }
        typist.types("s\r");
        typist.sees("The run (time flows downward):");
        typist.sees("Press Enter ");
        let (rows, overflowed) = typist.rows();
        assert!(!overflowed, "{rows:#?}");
        assert!(rows.iter().any(|row| row.contains("time  n1")), "{rows:#?}");
        assert!(
            rows.iter()
                .any(|row| row.contains('▶') || row.contains('◀')),
            "{rows:#?}"
        );
        typist.types("q\r");
        assert_eq!(typist.ends().0, Some(0));
    }

    #[test]
    fn the_prompt_shows_hints_rejects_invalid_choices_and_ignores_unbound_keys() {
        let place = Place::new();
        let mut typist = at_a_choice(&place, 80);
        assert!(!typist.is_a_shell_s());
        typist.types("?\r");
        typist.sees("Hint, from lesson 2, Consistent Hashing: \"");
        typist.sees("\n> ");
        for (wrong, shown) in [("z", "> z"), ("9", "> 9"), ("é", "> é"), ("牛", "> 牛")] {
            typist.types(&format!("{wrong}\r"));
            let refused = typist.sees("That isn't a valid answer: type a number from 1 to 4");
            typist.sees("\n> ");
            let (rows, overflowed) = typist.rows();
            assert!(
                !overflowed && rows.iter().any(|row| row == shown),
                "{refused}: {rows:#?}"
            );
        }
        // Send input that must not count as an answer: arrow keys, function keys, Alt-x, a lone Esc and a lone Enter.
        typist.types("\u{1b}[A\u{1b}[D\u{1b}OP\u{1b}[15~\u{1b}x");
        typist.types("\u{1b}");
        std::thread::sleep(std::time::Duration::from_millis(800));
        typist.types("\r");
        let again = typist.sees("\n> ");
        assert!(!again.contains("isn't a valid answer"), "{again}");
        typist.types("q\r");
        let shown = typist.sees("No questions answered.");
        assert!(!shown.contains("That isn't a valid answer"), "{shown}");
        assert_eq!(typist.is_over().0, Some(0));
        assert!(typist.is_a_shell_s());
    }

    #[test]
    fn an_answer_is_not_graded_before_enter() {
        let place = Place::new();
        let mut typist = at_a_choice(&place, 80);
        // Each of these starts with a key that is a whole answer or command.
        for line in ["1 or so, maybe", "neither", "quite sure", "both"] {
            typist.types(&format!("{line}\r"));
            typist.sees("That isn't a valid answer");
            typist.sees("\n> ");
        }
        typist.types("1\u{3}");
        assert_eq!(typist.is_over().0, Some(130));
        assert_eq!(kept(&place), 0);
    }

    #[test]
    fn pasted_text_is_one_answer_and_lines_start_in_the_first_column() {
        let place = Place::new();
        let mut typist = at_a_choice(&place, 80);
        typist.types("\u{1b}[200~q\r\u{3}zz\u{1b}[201~\r");
        typist.sees("zz");
        typist.sees("That isn't a valid answer");
        typist.sees("\r\n> ");
        typist.signals("-TERM");
        assert_eq!(typist.is_over().0, Some(130));
        assert!(typist.is_a_shell_s());
    }

    #[test]
    fn the_answer_prompt_supports_line_editing() {
        let place = Place::new();
        let mut typist = quiz(&place, &["--lesson", "2", "--count", "40"], 40);
        loop {
            let asks = prompt(&mut typist);
            if asks.starts_with("Type a number in %") {
                break;
            }
            typist.types(&answer(&asks));
            goes_on(&mut typist);
        }
        let long = "hello, wörld, and so on past the end of the row";
        typist.types(long);
        typist.types(&"\u{7f}".repeat(long.chars().count() - 2));
        typist.types("\u{1b}[A\u{1b}[D\u{1b}[D\u{1b}[C\u{1b}[F\u{15}x5\u{1b}[Dy\u{8}\u{8}\u{5}0\r");
        typist.sees("Press Enter ");
        let (rows, _) = typist.rows();
        assert!(rows.iter().any(|row| row == "> 50"), "{rows:#?}");
        // Widen the window. The quiz must continue with the next question.
        typist.is_resized(80);
        goes_on(&mut typist);
        typist.sees("\n> ");
        typist.types("\u{4}");
        assert_eq!(typist.is_over().0, Some(0));
        assert!(typist.is_a_shell_s());
    }

    #[test]
    fn ctrl_c_and_signals_end_the_quiz_and_restore_the_terminal() {
        for how in ["key", "key in a line", "-INT", "-TERM", "-HUP"] {
            let place = Place::new();
            let mut typist = quiz(&place, &["--lesson", "3", "--count", "9"], 80);
            answers(&mut typist);
            assert_eq!(kept(&place), 1);
            match how {
                "key" => typist.types("\u{3}"),
                "key in a line" => {
                    typist.types("\r");
                    typist.sees("\n> ");
                    typist.types("\u{3}");
                }
                signal => typist.signals(signal),
            }
            typist.sees("1 answered, ");
            let (code, shown) = typist.is_over();
            assert_eq!(code, Some(130), "{how}: {shown}");
            assert!(shown.contains("All saved."), "{how}: {shown}");
            assert!(typist.is_a_shell_s(), "{how}");
            assert_eq!(kept(&place), 1, "{how}");
        }
    }

    #[test]
    fn a_terminal_that_is_closed_ends_the_quiz_quietly() {
        let place = Place::new();
        for args in [&[][..], &["--plain"]] {
            let mut typist = quiz(&place, &[&["--lesson", "3"], args].concat(), 80);
            typist.sees("Question 1 of");
            let key = if args.is_empty() { "?" } else { "?\r" };
            assert_eq!(typist.hangs_up(key), Some(0), "{args:?}");
        }
        assert_eq!(kept(&place), 0);
    }

    #[test]
    fn plain_mode_uses_no_raw_mode_or_escape_codes() {
        let place = Place::new();
        let mut typist = quiz(&place, &["--plain", "--lesson", "2"], 80);
        typist.sees("Your answer: ");
        assert!(typist.is_a_shell_s());
        typist.types("?\r");
        typist.sees("Hint, from lesson 2");
        typist.sees("Your answer: ");
        typist.types("q\r");
        let (code, shown) = typist.is_over();
        assert_eq!(code, Some(0));
        assert!(!shown.contains('\u{1b}'), "{shown}");
    }

    #[test]
    fn a_poll_is_answered_with_a_letter() {
        let place = Place::new();
        for (side, rest) in [
            ("before", "Read the lesson to find out"),
            ("after", "Closing: you chose"),
        ] {
            let mut typist = quiz(&place, &["--poll", "--lesson", "2"], 80);
            typist.sees(&format!("{side} the lesson"));
            typist.sees("Type 1 or 2.");
            typist.sees("\n> ");
            typist.types("b\r");
            typist.sees(rest);
            assert_eq!(typist.ends().0, Some(0));
        }
    }
}

#[test]
fn every_mode_runs_over_a_pipe() {
    let place = Place::new();
    let lines = "1\n".repeat(300);
    let feed = |args: &[&str], input: &str| {
        let args = [&["quiz", "--seed", "7"], args].concat();
        let ran = place.feed(&args, input).ends_with(0);
        assert!(!ran.out.contains(['\u{1b}', '\r']), "{ran:#?}");
        let own = place.folder().display().to_string();
        for line in ran.out.lines().filter(|line| !line.contains(&own)) {
            assert!(line.trim_end().chars().count() <= 80, "{line}");
        }
        ran
    };
    feed(&["--review"], "")
        .says("Nothing is due")
        .says(" of 30 learned")
        .says("\n    kvorum\n");
    feed(&["--count", "3"], &lines)
        .says("Question 3 of 3")
        .says("All saved.");
    feed(&["--exam"], &lines)
        .says("Kvorum exam: ")
        .says("Exam: ")
        .says("All saved.");
    feed(&["--exam"], "q\n").says("No questions answered.");
    feed(&["--poll", "--lesson", "2"], "1\n").says("Read the lesson to find out");
    feed(&["--poll", "--lesson", "2"], "1\n").says("Closing: you chose");
    let plain = feed(&["--plain", "--count", "2"], &lines);
    plain
        .says("Question 1 of 2. Lesson ")
        .says("Your answer: ")
        .says("Command: kvorum\n");
    assert!(kept(&place) > 3);
}

#[test]
fn modes_are_mutually_exclusive_and_a_poll_requires_a_lesson() {
    let place = Place::new();
    for args in [
        &["--exam", "--review"][..],
        &["--exam", "--poll", "--lesson", "2"],
        &["--review", "--poll", "--lesson", "2"],
        &["--poll"],
    ] {
        let args = [&["quiz"], args].concat();
        place.run(&args).ends_with(2);
    }
    assert!(!place.record().exists());
    place
        .run(&["quiz", "--poll", "--lesson", "12"])
        .ends_with(2)
        .complains("10 mock-interview");
    place
        .run(&["quiz", "--help"])
        .ends_with(0)
        .says("--exam")
        .says("space-time diagram");
}
