//! Finds JSON in a chat assistant's reply, as people copy it.
//!
//! `jsonrepair_rs` repairs the syntax, such as comments, commas and keys without quotes. It needs exactly one value, it
//! completes a value that was cut off, and it misreads many quotation marks inside a string. This module therefore finds
//! where an object ends, and escapes those marks first.

use serde_json::Value;

use super::response::REASONING_MARKERS;

/// Why an object can't be read.
pub(super) enum JsonProblem {
    CutOff,
    /// The text from the mistake on.
    Invalid(String),
}

/// The place of a string, which decides what can follow it.
#[derive(Clone, Copy)]
enum StringPlace {
    Key,
    Field,
    Item,
}

/// Removes a model's reasoning. A marker in the middle of a line is only quoted, unless it closes an open block.
pub(super) fn without_reasoning(text: &str) -> String {
    let (mut kept, mut awaited) = (String::new(), None);
    for mut line in text.lines() {
        let start = line.trim_start();
        for (open, close) in REASONING_MARKERS {
            if awaited.is_none() && start.starts_with(open) {
                awaited = Some(close);
            } else if awaited.is_none()
                && (start.starts_with(close) || start.trim_end().ends_with(close))
            {
                // Some chat templates put the opening marker in the prompt.
                awaited = Some(close);
                kept.clear();
            }
        }
        if let Some(close) = awaited {
            let Some((_, after)) = line.split_once(close) else {
                continue;
            };
            (line, awaited) = (after, None);
        }
        kept.extend([line, "\n"]);
    }
    kept
}

/// Removes an assistant's citation marks, such as `[cite_start]`, `[cite: 12]` and `【4†source】`.
pub(super) fn without_citations(text: &str) -> String {
    let (mut kept, mut rest) = (String::new(), text);
    while let Some(start) = rest.find(['[', '【']) {
        let (before, from) = rest.split_at(start);
        let end = from.find([']', '】', '"', '\n']).unwrap_or(from.len());
        let (inside, after) = from.split_at(end);
        let is_mark = ["[cite_", "[cite:", "【"]
            .iter()
            .any(|it| inside.starts_with(it));
        kept += before;
        rest = match after.strip_prefix([']', '】']).filter(|_| is_mark) {
            Some(after) => after,
            None => {
                let mut chars = from.chars();
                kept.extend(chars.next());
                chars.as_str()
            }
        };
    }
    kept + rest
}

/// Reads the object at the start of `text`, and ignores what follows it.
pub(super) fn read_object(text: &str) -> Result<Value, JsonProblem> {
    if let Some(Ok(object)) = serde_json::Deserializer::from_str(text).into_iter().next() {
        return Ok(object);
    }
    let object = isolate_object(&without_markdown(text)).ok_or(JsonProblem::CutOff)?;
    let invalid_from = |at| JsonProblem::Invalid(object.chars().skip(at).collect());
    let repaired = jsonrepair_rs::jsonrepair(&object).map_err(|it| invalid_from(it.position))?;
    serde_json::from_str(&repaired).map_err(|_| invalid_from(0))
}

/// Removes the marks of a block quote, and the backslashes with which Markdown escapes punctuation or breaks a line.
fn without_markdown(text: &str) -> String {
    let mut plain = String::new();
    for line in text.lines() {
        let mut chars = line.trim_start().trim_start_matches('>').chars();
        while let Some(c) = chars.next() {
            match (c, (c == '\\').then(|| chars.next()).flatten()) {
                (_, Some(next)) if next.is_ascii_punctuation() && !matches!(next, '"' | '\\') => {
                    plain.push(next);
                }
                (_, Some(next)) => plain.extend([c, next]),
                ('\\', None) => {}
                _ => plain.push(c),
            }
        }
        plain.push('\n');
    }
    plain
}

fn is_double_quote(c: char) -> bool {
    matches!(c, '"' | '“' | '”' | '„')
}

fn is_single_quote(c: char) -> bool {
    matches!(c, '\'' | '‘' | '’')
}

pub(super) fn is_quote(c: char) -> bool {
    is_double_quote(c) || is_single_quote(c)
}

/// Returns the text after the comment at its start, if there is one.
fn after_comment(text: &str) -> Option<&str> {
    let end = match text.get(..2)? {
        "//" | "# " => "\n",
        "/*" => "*/",
        _ => return None,
    };
    Some(text[2..].split_once(end).map_or("", |it| it.1))
}

fn skip_blanks(mut text: &str) -> &str {
    while let Some(rest) = after_comment(text.trim_start()) {
        text = rest;
    }
    text.trim_start()
}

/// Returns whether a quotation mark that `rest` follows ends its string.
fn ends_string(place: StringPlace, rest: &str) -> bool {
    let next = skip_blanks(rest);
    let after_comma = next.strip_prefix(',').map(skip_blanks);
    let following = after_comma.unwrap_or(next);
    match place {
        StringPlace::Key => true,
        StringPlace::Item => {
            let is_separated =
                after_comma.is_some() || rest.trim_start_matches(' ').starts_with('\n');
            following.starts_with(']') || is_separated && following.starts_with(is_quote)
        }
        StringPlace::Field => {
            let name = following.trim_start_matches(is_quote);
            let after_name = name.trim_start_matches(|c: char| c.is_alphanumeric() || c == '_');
            let is_key = after_name.len() < name.len()
                && (after_comma.is_some() || name.len() < following.len())
                && after_name
                    .trim_start_matches(is_quote)
                    .trim_start()
                    .starts_with(':');
            following.starts_with('}') || is_key
        }
    }
}

/// Copies a string that `opening` began, between plain quotation marks. Returns the text after it.
fn copy_string<'t>(
    opening: char,
    place: StringPlace,
    text: &'t str,
    copy: &mut String,
) -> Option<&'t str> {
    let mut chars = text.chars();
    copy.push('"');
    loop {
        let c = chars.next()?;
        let may_close = is_quote(c) && is_double_quote(c) == is_double_quote(opening);
        match c {
            '\\' => copy.extend([c, chars.next()?]),
            _ if may_close && ends_string(place, chars.as_str()) => break,
            '"' => copy.push_str("\\\""),
            _ => copy.push(c),
        }
    }
    copy.push('"');
    Some(chars.as_str())
}

/// Returns the object at the start of `text`, with the quotation marks inside its strings escaped. Returns `None` if it
/// doesn't end.
fn isolate_object(mut text: &str) -> Option<String> {
    let (mut copy, mut brackets) = (String::new(), Vec::new());
    loop {
        let mut chars = skip_blanks(text).chars();
        let c = chars.next()?;
        let has_gap = chars.as_str().len() + c.len_utf8() < text.len();
        let place = match brackets.last() {
            Some('[') => StringPlace::Item,
            _ if copy.ends_with(':') => StringPlace::Field,
            _ => StringPlace::Key,
        };
        copy.extend(has_gap.then_some(' '));
        text = chars.as_str();
        match c {
            _ if is_quote(c) => text = copy_string(c, place, text, &mut copy)?,
            _ => copy.push(c),
        }
        match c {
            '{' | '[' => brackets.push(c),
            '}' | ']' => drop(brackets.pop()),
            _ => {}
        }
        if brackets.is_empty() {
            return Some(copy);
        }
    }
}
