//! The bank: what refuses a file, what the linter finds, and how every question of the bank that ships is judged.

mod grading;
mod lint_rules;
mod lint_whole_bank;
mod numeric_keys;
mod prompts;
mod refuses;
mod ring_figures;
mod ships_clean;
mod small_bank;
mod typed_cases;

use kvorum_quiz::{Bank, Question};
use toml::{Table, Value};

fn bank() -> Bank {
    Bank::embedded().unwrap_or_else(|error| panic!("{error}"))
}

/// The question whose stem has this part.
fn question<'b>(bank: &'b Bank, part: &str) -> &'b Question {
    let mut questions = bank.questions().iter();
    let found = questions.find(|question| question.stem.contains(part));
    found.unwrap_or_else(|| panic!("no question asks: {part}"))
}

/// The cases in a list of a table.
fn cases(table: &Table, name: &str) -> Vec<Vec<Value>> {
    let list = |value: &Value| value.as_array().expect("a list").clone();
    list(&table[name]).iter().map(list).collect()
}

/// Changes to a sound bank from a part of `mistakes.toml`: what is found, what is put there, and what is said to it.
fn mistakes(part: &str, name: &str) -> Vec<[String; 3]> {
    let table: Table = include_str!("../../mistakes.toml").parse().unwrap();
    let text = |case: &Vec<Value>, at: usize| case[at].as_str().unwrap().to_owned();
    cases(table[part].as_table().unwrap(), name)
        .iter()
        .map(|case| [0, 1, 2].map(|at| text(case, at)))
        .collect()
}
