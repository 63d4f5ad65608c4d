//! Escapes text so that a Markdown viewer shows it as it was typed, and never as HTML or formatting, and so that a
//! terminal that prints the file obeys no escape sequence in it.

/// The characters that can start markup anywhere in a line, in CommonMark or in GitHub's extensions.
const INLINE_MARKUP: &str = "\\`*_[]<>&~|$";

/// The characters that start markup only at the beginning of a line.
const BLOCK_MARKUP: &str = "#+-=:";

const TAB_WIDTH_SPACES: usize = 4;

/// Splits text at every CommonMark line ending, which includes a lone carriage return.
fn split_lines(text: &str) -> impl Iterator<Item = &str> {
    text.lines().flat_map(|line| line.split('\r'))
}

fn escape_line(line: &str) -> String {
    let text = line.trim_start_matches([' ', '\t']);
    // Ordinary indentation would be dropped, or it would start a code block.
    let indent = line[..line.len() - text.len()].replace('\t', &" ".repeat(TAB_WIDTH_SPACES));
    let mut escaped = "&nbsp;".repeat(indent.len());
    let digits = text.bytes().take_while(u8::is_ascii_digit).count();
    for (at, character) in text.char_indices() {
        let ends_list_number = at == digits
            && matches!(character, '.' | ')')
            && text[at + 1..]
                .chars()
                .next()
                .is_none_or(char::is_whitespace);
        let starts_block = at == 0 && BLOCK_MARKUP.contains(character);
        if ends_list_number || starts_block || INLINE_MARKUP.contains(character) {
            escaped.push('\\');
        }
        escaped.push(character);
    }
    escaped
}

/// Keeps the line feeds, turns each tab into a space, and turns any other control character into U+FFFD.
pub(crate) fn replace_control_characters(text: &str) -> String {
    String::from_iter(text.chars().map(|it| match it {
        '\t' => ' ',
        _ if it.is_control() && it != '\n' => char::REPLACEMENT_CHARACTER,
        _ => it,
    }))
}

/// Escapes text for use inside a line. Line breaks become spaces.
pub(super) fn escape_inline(text: &str) -> String {
    escape_line(&split_lines(text).collect::<Vec<_>>().join(" "))
}

/// Escapes text and keeps its line breaks.
pub(super) fn escape_paragraphs(text: &str) -> String {
    let lines: Vec<String> = split_lines(text).map(escape_line).collect();
    lines.join("  \n")
}

/// Puts text in a code block whose fence is longer than any run of backticks in the text.
pub(super) fn fenced_code_block(language: &str, text: &str) -> String {
    let runs = text.split(|character| character != '`').map(str::len);
    let fence = "`".repeat(runs.fold(2, usize::max) + 1);
    let lines = Vec::from_iter(split_lines(text.trim_end()));
    format!("{fence}{language}\n{}\n{fence}", lines.join("\n"))
}

/// Indents text as a code block inside a top-level list item.
pub(super) fn indented_code_block(text: &str) -> String {
    let lines = split_lines(text.trim_end());
    lines.map(|line| ["      ", line, "\n"].concat()).collect()
}

#[cfg(test)]
mod tests {
    use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};

    use super::*;

    /// Returns the text that a viewer shows, and fails on any markup other than paragraphs, lists and code blocks.
    fn shown(markdown: &str) -> String {
        let options = Options::all() - Options::ENABLE_SMART_PUNCTUATION;
        let mut shown = String::new();
        for event in Parser::new_ext(markdown, options) {
            match event {
                Event::Text(text) => shown += &text,
                Event::HardBreak => shown += "\n",
                Event::End(TagEnd::Paragraph) => shown += "\n\n",
                Event::Start(Tag::Paragraph | Tag::CodeBlock(_) | Tag::List(_) | Tag::Item)
                | Event::End(_) => {}
                other => panic!("{other:?} in {markdown:?}"),
            }
        }
        shown.trim_end().replace('\u{a0}', " ")
    }

    #[test]
    fn typed_text_is_shown_as_typed() {
        for typed in [
            "A cart is a Map<String, Item>. <img src=x onerror=alert(1)>",
            "![a](b) [c](d) <http://e> *f* __g__ `h` ~~i~~ $j$ &lt; \\<b> C:\\",
            "a\n# b\n- c\n+ d\n1. e\n2) f\n> g\n===\n---\n```\n: h",
            "a | b\n--|--\n\n    <script>\n\n[x]: y\n\n1.5 ms, größer",
        ] {
            assert_eq!(shown(&escape_paragraphs(typed)), typed);
            assert_eq!(shown(&escape_inline(typed)), typed.replace('\n', " "));
        }
        assert_eq!(
            shown(&escape_paragraphs("a\r# b\r\n\t<c>")),
            "a\n# b\n    <c>"
        );
    }

    #[test]
    fn text_cannot_end_its_code_block() {
        let design = "notes = \"\"\"\n```\n<img src=x>\n````\n\"\"\"";
        assert_eq!(shown(&fenced_code_block("toml", design)), design);
        let item = format!("- a\n\n{}", indented_code_block("put a\r<img src=x>"));
        assert_eq!(shown(&item), "a\n\nput a\n<img src=x>");
    }
}
