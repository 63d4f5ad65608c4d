//! Reads a chat assistant's reply to the exported prompt, and adds its scores and comments to the interview.

use serde_json::Value;

use super::lenient::{self, JsonProblem};
use super::{is_evidence_for, quote, to_single_line, truncate};
use crate::actions::{InterviewRefusal, check_length};
use crate::reader::{InterviewReader, ReaderScore, record_reader_scores};
use crate::rubric::{Dimension, MARKS};
use crate::session::Session;
use crate::transcript::Event;

/// The maximum size of a pasted reply, in bytes.
pub const PASTED_BYTES_MAX: usize = 100_000;
/// The maximum length of a comment, in characters. A longer one is cut.
const COMMENT_CHARS_MAX: usize = 2000;
/// The length of the text that an error repeats, in characters.
const EXCERPT_CHARS_MAX: usize = 40;
/// The most opening braces at which the JSON is looked for.
const OBJECT_STARTS_MAX: usize = 500;
const SCORES: &str = "scores";
/// The characters that copying from a page can add: byte order marks, zero-width spaces and soft hyphens.
const INVISIBLE: [char; 4] = ['\u{feff}', '\u{200b}', '\u{2060}', '\u{ad}'];
const ASK_AGAIN: &str = "Copy the whole reply, or ask the assistant to repeat the JSON block from the end of the prompt";

/// The last part of the exported prompt.
pub(super) const REPLY_FORMAT: &str = r#"End your reply with one JSON code block in this form, which I'll paste into my report. A quote must be one unbroken
passage from a single "candidate" line, copied word for word, because a program checks it. Quote a whole sentence."#;
pub(super) const REPLY_EXAMPLE: &str = r#"{"scores": [{"dimension": "its id", "quote": "my words", "comment": "why, and what would raise it", "score": 1}], "practice": ["what to practice"]}"#;

/// Adds a reply to an interview, and returns a message that says what was used and what wasn't. The interview must have
/// ended, unless the assistant is holding it. The reply then ends it.
///
/// # Errors
/// Fails and changes nothing if the reply is malformed, or if none of its scores can be used.
pub fn import_reply(
    session: &mut Session,
    now_ms: i64,
    text: &str,
) -> Result<String, InterviewRefusal> {
    if !session.has_ended() && !session.is_held_by_assistant() {
        return Err(InterviewRefusal::wrong_step(
            "this interview has no report yet; finish or end it first",
        ));
    }
    let reply =
        find_reply(check_length(text, PASTED_BYTES_MAX)?).map_err(InterviewRefusal::invalid)?;
    let malformed =
        |what: &str| InterviewRefusal::invalid(format!("the reply's {what}. {ASK_AGAIN}"));
    let items: Vec<(&str, &Value)> = match field(&reply, SCORES) {
        Value::Array(items) => items
            .iter()
            .map(|it| Some((field(it, "dimension").as_str()?, it)))
            .collect::<Option<_>>()
            .ok_or_else(|| malformed("scores must each name a \"dimension\""))?,
        Value::Object(items) => items.iter().map(|(name, it)| (&**name, it)).collect(),
        _ => return Err(malformed("\"scores\" must be a list")),
    };
    let advice = read_advice(field(&reply, "practice"))
        .ok_or_else(|| malformed("\"practice\" must be a list of sentences"))?;
    let (mut scores, mut seen, mut left_out) = (Vec::new(), Vec::new(), String::new());
    for &(name, item) in &items {
        let Some(dimension) = find_dimension(session, name) else {
            left_out += &format!(
                " \"{}\" was left out, because this interview has no such dimension.",
                excerpt(name)
            );
            continue;
        };
        if seen.contains(&&dimension.id) {
            return Err(malformed(&format!(
                "scores list \"{}\" twice",
                dimension.id
            )));
        }
        seen.push(&dimension.id);
        match read_score(session, dimension, item) {
            Ok(score) => scores.push(score),
            Err(why) => {
                left_out += &format!(" \"{}\" was left out, because {why}.", dimension.name)
            }
        }
    }
    if scores.is_empty() {
        return Err(InterviewRefusal::invalid(format!(
            "the reply has no score that can be used.{left_out} Check that it's about this interview, or ask the assistant to correct it"
        )));
    }
    let mut scored = session.clone();
    if !scored.has_ended() {
        scored.record_event(now_ms, Event::Ended);
    }
    let reader = InterviewReader::Assistant;
    record_reader_scores(&mut scored, now_ms, reader, &scores, &advice)?;
    *session = scored;
    Ok(format!(
        "Model-labeled scores added to the report: {} of {}.{left_out}",
        scores.len(),
        items.len()
    ))
}

fn excerpt(text: &str) -> String {
    truncate(&to_single_line(text), EXCERPT_CHARS_MAX)
}

/// Returns an object's field, whatever the case of its name.
fn field<'v>(object: &'v Value, name: &str) -> &'v Value {
    let mut fields = object.as_object().into_iter().flatten();
    let found = fields.find(|(key, _)| key.eq_ignore_ascii_case(name));
    found.map_or(&Value::Null, |it| it.1)
}

fn read_comment(value: &Value) -> Option<String> {
    let text = truncate(&to_single_line(value.as_str()?), COMMENT_CHARS_MAX);
    (!text.is_empty()).then_some(text)
}

fn read_advice(value: &Value) -> Option<Vec<String>> {
    let items = match value {
        Value::Null => &[],
        Value::Array(items) => items.as_slice(),
        _ => std::slice::from_ref(value),
    };
    let are_texts = items.iter().all(Value::is_string);
    are_texts.then(|| items.iter().filter_map(read_comment).collect())
}

fn find_dimension(session: &Session, name: &str) -> Option<&'static Dimension> {
    let letters = |text: &str| {
        text.replace(|c: char| !c.is_alphanumeric(), "")
            .to_lowercase()
    };
    session
        .dimensions()
        .find(|it| [letters(&it.id), letters(&it.name)].contains(&letters(name)))
}

/// Parses a score such as `3.5`, `3/4` or `3 out of 4`.
fn parse_score(text: &str) -> Option<f64> {
    let words = text.replace('/', " of ").replace("out", "");
    match Vec::from_iter(words.split_whitespace())[..] {
        [number] | [number, "of", "4"] => number.parse().ok(),
        _ => None,
    }
}

fn read_score(
    session: &Session,
    dimension: &Dimension,
    item: &Value,
) -> Result<ReaderScore, String> {
    let number = match field(item, "score") {
        Value::Null => return Err("it has no score".to_owned()),
        Value::String(text) => parse_score(text),
        other => other.as_f64(),
    };
    let score = number
        .filter(|it| (f64::from(*MARKS.start())..=f64::from(*MARKS.end())).contains(it))
        .ok_or("its score isn't a number from 1 to 4")?;
    let quoted = field(item, "quote");
    // Kvorum has no transcript of an interview that the assistant held.
    let quote = if session.is_held_by_assistant() {
        read_comment(quoted).unwrap_or_default()
    } else {
        let answers = session.transcript.answers();
        if !answers
            .iter()
            .any(|it| is_evidence_for(it.phase, dimension))
        {
            return Err("you gave no answer in its phase".to_owned());
        }
        session
            .assessable_dimension(&dimension.id)
            .map_err(|it| it.message)?;
        let quoted = quoted.as_str().unwrap_or_default();
        quote::verify_quote(&answers, quoted, score.ceil() as u8)?
    };
    Ok(ReaderScore {
        dimension: dimension.id.clone(),
        score,
        quote,
        comment: read_comment(field(item, "comment")).ok_or("it has no \"comment\"")?,
    })
}

/// Returns the position of each mention of the scores as a key, with or without quotation marks.
fn scores_key_positions(text: &str) -> Vec<usize> {
    let lowercase = text.to_ascii_lowercase();
    let is_key = |at: &usize| {
        let after = lowercase[at + SCORES.len()..].trim_start_matches(lenient::is_quote);
        after.trim_start().starts_with(':')
    };
    let mentions = lowercase.match_indices(SCORES).map(|it| it.0);
    mentions.filter(is_key).collect()
}

/// Returns whether an object is the prompt's example, whose lines may have been wrapped.
fn is_example(object: &Value) -> bool {
    let example: Value = serde_json::from_str(REPLY_EXAMPLE).unwrap_or_default();
    let dimension = |it: &Value| read_comment(&it[SCORES][0]["dimension"]);
    dimension(object) == dimension(&example)
}

/// Finds the one JSON object with scores, among any prose.
fn find_reply(pasted: &str) -> Result<Value, String> {
    let text = lenient::without_reasoning(&pasted.replace(INVISIBLE, ""));
    let text = lenient::without_citations(&text);
    let keys = scores_key_positions(&text);
    let starts = text[..keys.last().copied().unwrap_or(0)].match_indices('{');
    let (mut found, mut problem, mut has_prompt) = (Vec::new(), None, false);
    for (start, _) in starts.take(OBJECT_STARTS_MAX) {
        match lenient::read_object(&text[start..]) {
            // Someone who copies the whole chat also copies the prompt.
            Ok(object) if is_example(&object) => {
                (found, problem, has_prompt) = (Vec::new(), None, true);
            }
            Ok(object) if !field(&object, SCORES).is_null() => {
                found.push(object);
                problem = None;
            }
            Ok(_) => {}
            Err(error) => {
                // A brace in the prose isn't a broken reply.
                let next_key = keys.iter().find(|&&it| it > start);
                if next_key.is_some_and(|&it| !text[start..it].contains('}')) {
                    problem = Some(error);
                }
            }
        }
    }
    // A model may write down the empty form before it fills that in.
    let is_blank = |it: &Value| field(it, SCORES).as_array().is_some_and(Vec::is_empty);
    if !found.iter().all(is_blank) {
        found.retain(|it| !is_blank(it));
    }
    found.dedup();
    Err(match (problem, found.pop()) {
        (Some(JsonProblem::CutOff), _) => format!("the reply's JSON is cut off. {ASK_AGAIN}"),
        (Some(JsonProblem::Invalid(rest)), _) => format!(
            "the reply's JSON is invalid at: {}. {ASK_AGAIN}",
            excerpt(&rest).trim_end_matches('.')
        ),
        (None, Some(reply)) if found.is_empty() => return Ok(reply),
        (None, Some(_)) => {
            "the text has two different sets of scores. Paste only the reply that you want to keep"
                .to_owned()
        }
        _ if pasted.replace(INVISIBLE, "").trim().is_empty() => {
            "the reply is empty. Paste the assistant's whole reply".to_owned()
        }
        _ if has_prompt => {
            "this is the prompt. Give it to a chat assistant, and paste that assistant's reply"
                .to_owned()
        }
        _ => format!("the reply has no JSON block with \"{SCORES}\". {ASK_AGAIN}"),
    })
}
