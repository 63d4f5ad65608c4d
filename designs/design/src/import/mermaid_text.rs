//! Converts between plain text and a Mermaid label, which can contain HTML, entities, icons and Markdown.

/// The tags that start a new line.
const BREAK_TAGS: &str = "br hr p div li tr h1 h2 h3 h4";
/// The tags that only format text. Anything else in angle brackets, such as `List<User>`, is part of the text.
const FORMAT_TAGS: &str =
    "a b big center code em font i img ol small span strong sub sup table td th u ul";
const ENTITIES: [(&str, char); 14] = [
    ("quot", '"'),
    ("amp", '&'),
    ("lt", '<'),
    ("gt", '>'),
    ("apos", '\''),
    ("nbsp", ' '),
    ("rarr", '→'),
    ("larr", '←'),
    ("harr", '↔'),
    ("mdash", '—'),
    ("ndash", '–'),
    ("middot", '·'),
    ("bull", '•'),
    ("times", '×'),
];
/// The maximum length of a tag or an entity.
const MARKUP_BYTES_MAX: usize = 300;

/// Splits `text` at the first `end`, if that comes soon.
fn split_markup(text: &str, end: char) -> Option<(&str, &str)> {
    let (inside, _) = text[..text.floor_char_boundary(MARKUP_BYTES_MAX)].split_once(end)?;
    Some((inside, &text[inside.len() + 1..]))
}

/// If `text` starts with markup, returns the character that it stands for, if any, and the text after it.
fn decode_markup(text: &str) -> Option<(Option<char>, &str)> {
    if let Some(rest) = text.strip_prefix("\\n") {
        return Some((Some('\n'), rest));
    }
    if let Some(icon) = ["fa:fa-", "fab:fa-", "fas:fa-"]
        .iter()
        .find_map(|it| text.strip_prefix(it))
    {
        return Some((
            None,
            icon.trim_start_matches(|it: char| it.is_ascii_alphanumeric() || it == '-'),
        ));
    }
    if let Some(tag) = text.strip_prefix('<') {
        let (inside, rest) = split_markup(tag, '>')?;
        let name = inside.trim_start_matches('/').split([' ', '/']).next()?;
        let is_in = |tags: &str| tags.split(' ').any(|it| it.eq_ignore_ascii_case(name));
        return (is_in(BREAK_TAGS) || is_in(FORMAT_TAGS))
            .then(|| (is_in(BREAK_TAGS).then_some('\n'), rest));
    }
    let (name, rest) = split_markup(
        text.strip_prefix("&#").or(text.strip_prefix(['&', '#']))?,
        ';',
    )?;
    let code = name
        .strip_prefix('x')
        .map_or(name.parse(), |it| u32::from_str_radix(it, 16));
    let named = ENTITIES.iter().find(|it| it.0 == name).map(|it| it.1);
    Some((Some(named.or(code.ok().and_then(char::from_u32))?), rest))
}

/// Returns the text that Mermaid shows for a label.
pub(super) fn decode_label(written: &str) -> String {
    let unwrap =
        |text: &str, mark: char| Some(text.strip_prefix(mark)?.strip_suffix(mark)?.to_owned());
    let label = unwrap(written.trim(), '"').unwrap_or(written.to_owned());
    let label = unwrap(label.trim(), '`').map_or(label, |it| it.replace('*', ""));
    let (mut rest, mut text) = (label.as_str(), String::new());
    while let Some(first) = rest.chars().next() {
        let (shown, after) =
            decode_markup(rest).unwrap_or((Some(first), &rest[first.len_utf8()..]));
        text.extend(shown);
        rest = after;
    }
    Vec::from_iter(text.lines().map(str::trim).filter(|it| !it.is_empty())).join("\n")
}

/// Returns a quoted label that Mermaid shows as `text`, and never as markup.
pub(super) fn encode_label(text: &str) -> String {
    let encode = |it: char| match it {
        '\n' => "<br>".to_owned(),
        '"' => "#quot;".to_owned(),
        '%' if !text.contains("%%") => it.to_string(),
        ':' if !text.contains(":fa-") => it.to_string(),
        '#' | '&' | '<' | '>' | '`' | '\\' | '|' | '*' | '%' | ':' => {
            format!("#{};", u32::from(it))
        }
        _ if it.is_control() => " ".to_owned(),
        _ => it.to_string(),
    };
    // Mermaid rejects an empty string.
    let text = if text.is_empty() { " " } else { text };
    format!("\"{}\"", text.chars().map(encode).collect::<String>())
}
