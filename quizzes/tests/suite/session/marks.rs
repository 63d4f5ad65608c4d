//! Marks that the learner sets: the points of a short answer, and "I had that". The record keeps both.

use std::collections::VecDeque;
use std::io;

use kvorum_quiz::{
    AnswerInput, Circumstances, DrawnQuestion, Line, Terminal, answer, had_that, mark,
};

use super::desk::{Desk, options};

fn short<'b>(desk: &'b Desk, lesson: u8) -> DrawnQuestion<'b> {
    let question = desk
        .bank
        .lesson_questions(lesson)
        .into_iter()
        .find(|question| question.body.kind() == "short")
        .expect("the lesson has a short answer");
    DrawnQuestion::new(question, 1)
}

#[test]
fn the_record_keeps_the_proposed_mark_and_the_learner_s_which_counts() {
    let desk = Desk::new();
    let asked = short(&desk, 1);
    let input = AnswerInput::Text("My own words, which no keyword knows.".to_owned());
    let judged = answer(&desk.record, &asked, &input, &Circumstances::default()).unwrap();
    assert!(judged.verdict.is_proposed && !judged.verdict.right);
    let verdict = mark(&desk.record, &asked, judged.attempt, &[1, 2]).unwrap();
    assert!(verdict.right && !verdict.is_proposed);
    let kept = desk.attempts();
    let marks: Vec<bool> = kept.iter().map(|attempt| attempt.right).collect();
    assert_eq!(marks, [false, true]);
    assert!(
        kept[1]
            .answer
            .starts_with("the data and the load fit on one "),
        "{}",
        kept[1].answer
    );
    assert_eq!(kept[0].forecast, kept[1].forecast);
    let item = asked.question().id.to_string();
    let state = *desk.record.learner().unwrap().item(&item).unwrap();
    assert_eq!(
        (state.answers, state.lapses, state.last_right),
        (1, 0, true)
    );
    assert_eq!(desk.record.count().unwrap(), 1);
    // No point that it does not have, and no answer of another question.
    assert!(mark(&desk.record, &asked, judged.attempt, &[9]).is_err());
    assert!(mark(&desk.record, &short(&desk, 2), judged.attempt, &[1]).is_err());
    assert!(had_that(&desk.record, 99).is_err());

    let mut lines = Vec::new();
    desk.record.export(&mut lines).unwrap();
    let other = Desk::new();
    let imported = other.record.import(&mut lines.as_slice()).unwrap();
    assert_eq!(imported.answers, 2);
    assert!(
        other
            .record
            .learner()
            .unwrap()
            .item(&item)
            .unwrap()
            .last_right
    );
}

/// Somebody at a keyboard, key by key, on a screen of 24 rows.
struct Keys {
    keys: VecDeque<&'static str>,
    /// Answers that it thinks of itself when the keys are used up.
    own_answers: usize,
    screen: String,
    /// Lines since the last key.
    lines: usize,
    most_lines: usize,
}

impl Keys {
    fn new(keys: &[&'static str]) -> Self {
        Self {
            keys: keys.iter().copied().collect(),
            own_answers: 0,
            screen: String::new(),
            lines: 0,
            most_lines: 0,
        }
    }
}

impl Keys {
    /// An answer to any question, and Enter where nothing is asked.
    fn own_answer(&mut self) -> Option<String> {
        if !self.screen.ends_with("> ") {
            return Some(String::new());
        }
        self.own_answers = self.own_answers.checked_sub(1)?;
        let asked = self.screen.rsplit("Type all ").next().unwrap_or_default();
        let count = asked.split(' ').next().and_then(|word| word.parse().ok());
        let places = 1..=count.unwrap_or(1_usize);
        let is_order = asked.lines().count() <= 2;
        let last = if is_order { places } else { 1..=1 };
        let numbers: Vec<String> = last.map(|place| place.to_string()).collect();
        Some(numbers.join(" "))
    }
}

impl Terminal for Keys {
    fn read_line(&mut self) -> io::Result<Line> {
        self.most_lines = self.most_lines.max(self.lines);
        self.lines = 0;
        let key = self.keys.pop_front().map(str::to_owned);
        let key = key.or_else(|| self.own_answer());
        Ok(key.map_or(Line::End, Line::Text))
    }

    fn write(&mut self, text: &str) -> io::Result<()> {
        self.screen.push_str(text);
        self.lines += text.matches('\n').count();
        Ok(())
    }

    fn has_keys(&self) -> bool {
        true
    }

    fn is_typed_into(&self) -> bool {
        true
    }

    fn rows(&self) -> Option<usize> {
        Some(24)
    }
}

#[test]
fn i_had_that_corrects_a_verdict() {
    let desk = Desk::new();
    // Where the verdict takes two screens, the first key reads on.
    let mut keys = Keys::new(&["4", "i", "i", "i", "", "q"]);
    let summary = desk.run(&mut keys, &options(Some(2), 1)).unwrap();
    let marks: Vec<bool> = desk
        .attempts()
        .iter()
        .map(|attempt| attempt.right)
        .collect();
    match marks.as_slice() {
        [true] => {}
        marks => {
            assert_eq!(marks, [false, true], "{}", keys.screen);
            assert!(keys.screen.contains("Both scores are saved."));
        }
    }
    assert_eq!((summary.answered, summary.right), (1, 1));
}

#[test]
fn a_verdict_never_scrolls_past_a_low_screen() {
    let desk = Desk::new();
    let mut keys = Keys {
        own_answers: 30,
        ..Keys::new(&[])
    };
    desk.run(&mut keys, &options(None, 40)).unwrap();
    let verdicts = keys.screen.matches("Not quite").count() + keys.screen.matches("Right.").count();
    assert!(verdicts > 5, "{}", keys.screen);
    let heading = keys
        .screen
        .split("Press Enter")
        .find(|part| part.contains("\nNot quite"));
    let after = heading
        .and_then(|part| part.split("\nNot quite").nth(1))
        .unwrap();
    assert!(after.lines().count() < 24, "{after}");
}
