//! Splits a directive such as `{{#unit quorums title="A saved change disappears"}}` into its name and arguments.

/// Returns the name and the unparsed arguments of the directive on `line`, or `None` unless it is the only text there.
#[must_use]
pub fn split_directive(line: &str) -> Option<(&str, &str)> {
    let inner = line.trim().strip_prefix("{{#")?.strip_suffix("}}")?;
    Some(inner.split_once(char::is_whitespace).unwrap_or((inner, "")))
}

/// Splits `text` at the spaces outside double quotes, and removes the quotes.
///
/// # Errors
/// Returns a message if a quote is not closed.
pub fn split_arguments(text: &str) -> Result<Vec<String>, String> {
    let mut found = Vec::new();
    let mut argument: Option<String> = None;
    let mut is_quoted = false;
    for character in text.chars() {
        if character == '"' {
            is_quoted = !is_quoted;
            argument.get_or_insert_default();
        } else if character.is_whitespace() && !is_quoted {
            found.extend(argument.take());
        } else {
            argument.get_or_insert_default().push(character);
        }
    }
    if is_quoted {
        return Err("missing closing quote".into());
    }
    found.extend(argument);
    Ok(found)
}
