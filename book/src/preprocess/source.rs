//! Embeds excerpts of the engine's source code in the book.

use kvorum_labs::html::escape;

use super::directive::Arguments;

/// The maximum number of lines in an excerpt, which keeps excerpts focused.
const LINES_MAX: usize = 16;
/// The maximum number of lines in a function that is shown whole.
const FUNCTION_LINES_MAX: usize = 48;

/// Renders a `{{#source}}` directive as a code block with a caption.
pub(crate) fn render_excerpt(arguments: &Arguments) -> Result<String, String> {
    let (lines, first) = source_lines(arguments)?;
    let path = arguments.words.first().map_or("", String::as_str);
    Ok(format!(
        "```rust\n{lines}\n```\n\n<p class=\"source-of\"><code>{}</code>, starting at line {first}</p>",
        escape(path)
    ))
}

/// Returns the excerpt for a `{{#source PATH from="TEXT" lines=10}}` directive, and its starting line number. The
/// excerpt starts at the first line that contains `TEXT` and has its common indentation removed. With `fn=NAME`
/// instead of those settings, the excerpt is that whole function.
///
/// # Errors
/// Returns a message if the directive is invalid or the text is not found.
pub fn source_lines(arguments: &Arguments) -> Result<(String, usize), String> {
    arguments.reject_unknown_settings(&["from", "lines", "fn"])?;
    let [path] = arguments.words.as_slice() else {
        return Err("expected one file path, such as engine/node/src/ring/hash_ring.rs".to_owned());
    };
    let text = kvorum_data_files::find_text(path)
        .ok_or_else(|| format!("{path} is not listed in lessons/build.rs"))?;
    let (first, lines) = match arguments.setting("fn") {
        Some(name) => {
            arguments.reject_unknown_settings(&["fn"])?;
            find_function_line_span(text, name).map_err(|problem| format!("{path}: {problem}"))?
        }
        None => find_text_line_span(path, text, arguments)?,
    };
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

/// Returns the index of the first line and the number of lines that `from=` and `lines=` select.
fn find_text_line_span(
    path: &str,
    text: &str,
    arguments: &Arguments,
) -> Result<(usize, usize), String> {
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
    Ok((first, lines))
}

/// Returns the index of a function's first line, and its number of lines. This relies on rustfmt, which indents the
/// closing brace like the signature.
fn find_function_line_span(text: &str, name: &str) -> Result<(usize, usize), String> {
    let keyword = format!("fn {name}");
    let mut signatures = text.lines().enumerate().filter(|(_, line)| {
        line.split_once(&keyword).is_some_and(|(before, after)| {
            !before.contains(['/', '"']) && after.starts_with(['(', '<'])
        })
    });
    let (first, signature) = signatures.next().ok_or_else(|| {
        format!("there is no function '{name}'; if it was renamed or moved, update this page")
    })?;
    if signatures.next().is_some() {
        return Err(format!(
            "several functions are named '{name}'; use 'from=' and 'lines='"
        ));
    }
    let indent = &signature[..signature.len() - signature.trim_start().len()];
    let mut lines = text.lines().skip(first).take(FUNCTION_LINES_MAX);
    let last = lines
        .position(|line| {
            line.strip_prefix(indent)
                .is_some_and(|rest| !rest.starts_with(' ') && rest.ends_with(['}', ';']))
        })
        .ok_or_else(|| {
            format!("'{name}' is longer than {FUNCTION_LINES_MAX} lines; use 'from=' and 'lines='")
        })?;
    Ok((first, last + 1))
}

#[cfg(test)]
mod tests {
    use super::{FUNCTION_LINES_MAX, find_function_line_span};

    #[test]
    fn a_function_is_shown_from_its_signature_to_its_closing_brace() {
        let text = "impl A {\n  // fn get()\n  fn get_all() {}\n  pub fn get<T>(\n  ) {\n    if x {\n    }\n\n  }\n}";
        assert_eq!(find_function_line_span(text, "get"), Ok((3, 6)));
        assert_eq!(find_function_line_span(text, "get_all"), Ok((2, 1)));
    }

    #[test]
    fn a_missing_ambiguous_or_overlong_function_is_rejected() {
        let long = format!("fn get() {{\n{}}}", "  x();\n".repeat(FUNCTION_LINES_MAX));
        for (text, expected) in [
            ("fn get_all() {}", "there is no function 'get'"),
            ("fn get() {}\nfn get() {}", "several functions"),
            (long.as_str(), "is longer than"),
        ] {
            assert!(
                find_function_line_span(text, "get")
                    .unwrap_err()
                    .contains(expected)
            );
        }
    }
}
