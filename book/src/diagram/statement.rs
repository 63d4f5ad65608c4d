//! One line of a drawing, such as `box n1 170,40 90x36 replica "Node 1" step=2`.

use std::collections::VecDeque;

/// What a shape stands for. `theme/diagrams.css` gives each role its color, so that the same thing looks the same in
/// every lesson.
const ROLES: [&str; 22] = [
    "plain",
    "muted",
    "client",
    "coordinator",
    "replica",
    "stale",
    "down",
    "memory",
    "disk",
    "good",
    "bad",
    "request",
    "reply",
    "background",
    "lost",
    "partition",
    "lifeline",
    "a",
    "b",
    "c",
    "d",
    "e",
];

/// The parts of a line. Drawing takes them out one by one, and [`check_fully_consumed`](Self::check_fully_consumed) rejects what is left.
#[derive(Debug, Default)]
pub(super) struct DrawStatement<'a> {
    words: VecDeque<&'a str>,
    options: Vec<(&'a str, &'a str)>,
    /// The quoted strings. Each is one line of text.
    pub(super) labels: Vec<&'a str>,
}

impl<'a> DrawStatement<'a> {
    pub(super) fn parse(line: &'a str) -> Result<Self, String> {
        if line.matches('"').count() % 2 == 1 {
            return Err("a quote is not closed".into());
        }
        let mut statement = Self::default();
        statement.labels.extend(line.split('"').skip(1).step_by(2));
        for word in line.split('"').step_by(2).flat_map(str::split_whitespace) {
            match word.split_once('=') {
                Some(option) => statement.options.push(option),
                None => statement.words.push_back(word),
            }
        }
        Ok(statement)
    }

    /// Takes the next word. `expected` describes it for the error message.
    pub(super) fn take_word(&mut self, expected: &str) -> Result<&'a str, String> {
        let word = self.words.pop_front();
        word.ok_or_else(|| format!("{expected} is missing"))
    }

    pub(super) fn take_remaining_words(&mut self) -> Vec<&'a str> {
        self.words.drain(..).collect()
    }

    pub(super) fn take_role(&mut self) -> Result<&'a str, String> {
        require_one_of(self.take_word("the role")?, &ROLES)
    }

    pub(super) fn take_option(&mut self, name: &str) -> Option<&'a str> {
        let position = self.options.iter().position(|(key, _)| *key == name)?;
        Some(self.options.remove(position).1)
    }

    /// Takes an option that has a fixed set of values. The first value is the default.
    pub(super) fn take_choice(
        &mut self,
        name: &str,
        values: &[&'a str],
    ) -> Result<&'a str, String> {
        self.take_option(name)
            .map_or(Ok(values[0]), |value| require_one_of(value, values))
    }

    pub(super) fn take_number_option(&mut self, name: &str, default: f64) -> Result<f64, String> {
        self.take_option(name).map_or(Ok(default), parse_number)
    }

    pub(super) fn check_fully_consumed(self) -> Result<(), String> {
        let unused_option = self.options.first().map(|(name, _)| name);
        match self.words.front().or(unused_option) {
            Some(unused) => Err(format!("this shape doesn't take '{unused}'")),
            None => Ok(()),
        }
    }
}

pub(super) fn parse_number(text: &str) -> Result<f64, String> {
    let parsed = text.parse().ok().filter(|number: &f64| number.is_finite());
    parsed.ok_or_else(|| format!("'{text}' is not a number"))
}

fn require_one_of<'a>(word: &'a str, known: &[&str]) -> Result<&'a str, String> {
    match known.contains(&word) {
        true => Ok(word),
        false => Err(format!("'{word}' is not one of {}", known.join(", "))),
    }
}
