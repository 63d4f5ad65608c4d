//! Embeds excerpts of the engine's source code in the book.

use kvorum_stage::html::escape;

use super::directive::Arguments;
use super::place::Place;
use crate::BookError;

/// The maximum number of lines in an excerpt, which keeps excerpts focused.
const LINES_MAX: usize = 16;

/// Renders a `{{#source PATH from="TEXT" lines=10}}` directive as a code block with a caption.
pub(crate) fn excerpt(place: Place<'_>, arguments: &Arguments) -> Result<String, BookError> {
    let (lines, first) = source_lines(arguments).map_err(|wrong| place.error(wrong))?;
    let path = arguments.words.first().map_or("", String::as_str);
    Ok(format!(
        "```rust\n{lines}\n```\n\n<p class=\"source-of\"><code>{}</code>, starting at line {first}</p>",
        escape(path)
    ))
}

/// Returns the excerpt for a `{{#source PATH from="TEXT" lines=10}}` directive, and its starting line number. The
/// excerpt starts at the first line that contains `TEXT` and has its common indentation removed.
///
/// # Errors
/// Returns a message if the directive is invalid or the text is not found.
pub fn source_lines(arguments: &Arguments) -> Result<(String, usize), String> {
    arguments.only(&["from", "lines"])?;
    let [path] = arguments.words.as_slice() else {
        return Err("expected one file path, such as engine/node/src/ring/hash_ring.rs".to_owned());
    };
    let text = kvorum_lessons::source(path)
        .ok_or_else(|| format!("{path} is not listed in lessons/src/sources.rs"))?;
    let from = arguments
        .setting("from")
        .ok_or("'from=' is missing; set it to text from the first line to show")?;
    let lines: usize = arguments
        .setting("lines")
        .and_then(|lines| lines.parse().ok())
        .filter(|lines| (1..=LINES_MAX).contains(lines))
        .ok_or_else(|| format!("'lines=' must be a number from 1 to {LINES_MAX}"))?;
    let first = text
        .lines()
        .position(|line| line.contains(from))
        .ok_or_else(|| format!("no line of {path} contains '{from}'"))?;
    let shown: Vec<&str> = text.lines().skip(first).take(lines).collect();
    let indent = shown
        .iter()
        .filter(|line| !line.trim().is_empty())
        .map(|line| line.len() - line.trim_start().len())
        .min()
        .unwrap_or(0);
    let body: Vec<&str> = shown
        .iter()
        .map(|line| line.get(indent..).unwrap_or_default())
        .collect();
    Ok((body.join("\n"), first + 1))
}
