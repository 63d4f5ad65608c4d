//! Suggests the command that the user probably meant, such as `kvorum quiz --lesson 3` for `kvorum quiz 3`.

use std::ffi::OsString;

use clap::error::{ContextKind, ContextValue, ErrorKind};
use kvorum::script::nearest;
use kvorum_quiz::typed::{parse_date, today};
use kvorum_quiz::{Clock as _, SystemClock};

use crate::console::name::name;
use crate::console::shell::ShellSyntax;
use crate::topic::is_topic;

/// Words that people try as commands, each with the real command and any further words of the tip. The name of a
/// nested command, such as `hint`, needs no entry.
#[rustfmt::skip]
const GUESSED_COMMANDS: [(&str, &str, &str); 14] = [
    ("next", "", " to continue on the path"),
    ("continue", "", " to continue on the path"),
    ("drill", "challenge draw", " to draw your store from memory"),
    ("drill", "interview --phase requirements", " for a 10-minute drill"),
    ("review", "quiz --review", ""),
    ("exam", "quiz --exam", ""),
    ("lesson", "read", ""),
    ("today", "plan", ""),
    ("status", "progress", ""),
    ("stats", "progress", ""),
    ("test", "check", ""),
    ("version", "--version", ""),
    ("whiteboard", "learn", ", and open the whiteboard in your browser"),
    ("whiteboard", "design", " to check a design in the terminal"),
];

/// Adds tips to `error` if replacing the word that it rejects makes `words` a valid command line.
pub(crate) fn with_advice(mut error: clap::Error, words: &[OsString]) -> clap::Error {
    let tips = find_tips(&error, words).unwrap_or_default();
    let similar = error.remove(ContextKind::SuggestedSubcommand);
    if tips.is_empty() {
        let typed = error
            .get(ContextKind::InvalidSubcommand)
            .map(ToString::to_string);
        if let (Some(typed), Some(ContextValue::Strings(mut names))) = (typed, similar) {
            // Clap also suggests names that only share some letters, such as `hunt` for `unit`.
            names.retain(|it| it.starts_with(&typed) || nearest(&typed, [it.as_str()]).is_some());
            if !names.is_empty() {
                error.insert(
                    ContextKind::SuggestedSubcommand,
                    ContextValue::Strings(names),
                );
            }
        }
    } else {
        error.insert(
            ContextKind::Suggested,
            ContextValue::StyledStrs(tips.into_iter().map(Into::into).collect()),
        );
    }
    error
}

fn find_tips(error: &clap::Error, words: &[OsString]) -> Option<Vec<String>> {
    let rejected = match error.kind() {
        ErrorKind::UnknownArgument => error.get(ContextKind::InvalidArg),
        _ => error.get(ContextKind::InvalidSubcommand),
    };
    let rejected = &*rejected?.to_string();
    let words: Vec<&str> = words
        .iter()
        .skip(1)
        .map(|it| it.to_str())
        .collect::<Option<_>>()?;
    let places = || (0..words.len()).filter(|at| words[*at] == rejected);
    let replace = |replacement: &[&str], step: &str| {
        places().find_map(|at| tip(&[&words[..at], replacement, &words[at + 1..]], step))
    };

    if let [options @ .., "unit", number] = &words[..]
        && number.parse::<u8>().is_ok()
    {
        return Some(vec![tip(
            &[options],
            &format!(", and type {number} to play that unit"),
        )?]);
    }
    let guesses = GUESSED_COMMANDS.iter().filter(|it| it.0 == rejected);
    let guesses = guesses
        .filter_map(|(_, line, step)| replace(&Vec::from_iter(line.split_whitespace()), step));
    let root = super::public_command();
    let parents = root.get_subcommands().filter(|parent| {
        let mut nested = parent.get_subcommands();
        nested.any(|it| it.get_name() == rejected)
    });
    let nested = parents.filter_map(|parent| replace(&[parent.get_name(), rejected], ""));
    let commands = Vec::from_iter(guesses.chain(nested));
    if !commands.is_empty() {
        return Some(commands);
    }

    let tip = replace(&[&format!("--{rejected}")], "")
        .or_else(|| places().find_map(|at| date_tip(&words, at)))
        .or_else(|| places().find_map(|at| topic_tip(&words, at)))
        .or_else(|| replace(&["--lesson", rejected], ""))
        .or_else(|| replace(&["--count", rejected], ""))?;
    Some(vec![tip])
}

/// Returns a tip if the rejected word starts a date, which lacks its option.
fn date_tip(words: &[&str], rejected_at: usize) -> Option<String> {
    let end = next_option_index(words, rejected_at);
    let date = words[rejected_at..end].join(" ");
    parse_date(&date, today(SystemClock.now_ms())).ok()?;
    tip(
        &[
            &words[..rejected_at],
            &["--interview", &date],
            &words[end..],
        ],
        "",
    )
}

/// Returns the index of the first option from `start` on, or the number of words if there is none.
fn next_option_index(words: &[&str], start: usize) -> usize {
    (start..words.len())
        .find(|at| words[*at].starts_with('-'))
        .unwrap_or(words.len())
}

/// Returns a tip if the rejected word is part of a topic, which lacks its quotes or its command.
fn topic_tip(words: &[&str], rejected_at: usize) -> Option<String> {
    let end = next_option_index(words, rejected_at);
    (rejected_at.saturating_sub(1)..=rejected_at).find_map(|start| {
        let topic = Some(words[start..end].join("-")).filter(|it| is_topic(it))?;
        let verb = match words[..start] {
            [.., "exercise"] => "start",
            _ => "read",
        };
        let leads: [&[&str]; 3] = [&[], &["--lesson"], &[verb]];
        let mut lines = leads.into_iter();
        lines.find_map(|lead| tip(&[&words[..start], lead, &[&topic], &words[end..]], ""))
    })
}

/// Returns a tip to run the command that `pieces` make up, if it is valid or lacks only an argument.
fn tip(pieces: &[&[&str]], step: &str) -> Option<String> {
    let arguments = pieces.concat();
    let line = [&["kvorum"], &arguments[..]].concat();
    if let Err(error) = super::command().try_get_matches_from(line)
        && !matches!(
            error.kind(),
            ErrorKind::MissingRequiredArgument | ErrorKind::DisplayVersion
        )
    {
        return None;
    }
    let shell = ShellSyntax::current();
    let quoted = arguments.iter().map(|it| shell.quote_argument(it));
    let line = Vec::from_iter(core::iter::once(name().into()).chain(quoted));
    Some(format!("run `{}`{step}", line.join(" ")))
}
