//! Puts a label with several lines on one line, so that it reads as a name in a sentence.

use super::sketch::to_one_line;
use super::words::WORDS;
use crate::drawing::NAME_CHARACTERS_MAX;
use crate::guess::{guess_kind, split_words};
use crate::preset::StorePart::{Node, Shard};

/// Returns whether a line break is in the middle of a phrase.
fn is_wrapped(line: &str, next: &str) -> bool {
    let is_sign = |it: char| "+&/,:;-=·—→".contains(it);
    let words = [line.rsplit(' ').next(), next.split(' ').next()];
    line.ends_with(is_sign)
        || next.starts_with(is_sign)
        || words
            .into_iter()
            .flatten()
            .any(|it| !it.contains('-') && WORDS.connectors.is_in(it))
}

/// Returns whether the second line is still part of the name, as "Service" and "Shard 2" are.
fn continues_name(first: &str, second: &str) -> bool {
    let [name, words] = [first, second].map(split_words);
    let is_numbered = |words: &[String]| {
        words
            .last()
            .is_some_and(|it| it.len() == 1 || it.parse::<u16>().is_ok())
    };
    let is_machine = guess_kind(second).is_some_and(|it| matches!(it.part, Some(Node | Shard)))
        && second.starts_with(char::is_alphabetic);
    is_wrapped(first, second)
        || !is_numbered(&name) && (words.len() == 1 || is_numbered(&words) || is_machine)
}

/// Returns a label with its further lines in parentheses, if the first line is the whole name. No word is left out.
pub(super) fn bracket_description(text: &str) -> Option<String> {
    let lines = Vec::from_iter(text.lines().map(to_one_line).filter(|it| !it.is_empty()));
    let [first, second, ..] = &lines[..] else {
        return None;
    };
    let names_kind = guess_kind(first)?.behavior == guess_kind(text)?.behavior;
    if !names_kind || text.contains(['(', ')']) || continues_name(first, second) {
        return None;
    }
    let mut name = format!("{first} ({second}");
    for pair in lines[1..].windows(2) {
        name += if is_wrapped(&pair[0], &pair[1]) {
            " "
        } else {
            ", "
        };
        name += &pair[1];
    }
    Some(name + ")").filter(|it| it.chars().count() <= NAME_CHARACTERS_MAX)
}
