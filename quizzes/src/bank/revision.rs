//! Computes a question's revision, a hash that changes only when its content is edited.

use kvorum::base::hash::hash64;
use toml::de::{DeTable, DeValue};

/// Hashes a question's TOML value into 16 hexadecimal digits. Key order, whitespace, comments and quoting style are
/// ignored, so reformatting doesn't change the revision.
pub(super) fn hash_value(written: &DeValue<'_>) -> String {
    let mut text = String::new();
    encode_value(written, &mut text);
    hash_text(&text)
}

/// Hashes `text` into a revision of 16 hexadecimal digits.
pub(crate) fn hash_text(text: &str) -> String {
    format!("{:016x}", hash64(text.as_bytes()))
}

/// Appends an unambiguous encoding of `value` to `text`. Each part starts with a type tag, and has either a length
/// prefix or a closing delimiter.
fn encode_value(value: &DeValue<'_>, text: &mut String) {
    match value {
        DeValue::String(string) => encode_length_prefixed('s', string, text),
        DeValue::Integer(integer) => encode_length_prefixed('i', &integer.to_string(), text),
        DeValue::Float(float) => encode_length_prefixed('f', float.as_str(), text),
        DeValue::Boolean(boolean) => encode_length_prefixed('b', &boolean.to_string(), text),
        DeValue::Datetime(datetime) => encode_length_prefixed('d', &datetime.to_string(), text),
        DeValue::Array(array) => {
            text.push('[');
            for value in array.iter() {
                encode_value(value.get_ref(), text);
            }
            text.push(']');
        }
        DeValue::Table(table) => encode_table(table, text),
    }
}

fn encode_table(table: &DeTable<'_>, text: &mut String) {
    text.push('{');
    for (key, value) in table {
        encode_length_prefixed('k', key.get_ref(), text);
        encode_value(value.get_ref(), text);
    }
    text.push('}');
}

fn encode_length_prefixed(kind: char, part: &str, text: &mut String) {
    text.push(kind);
    text.push_str(&part.len().to_string());
    text.push(' ');
    text.push_str(part);
}

#[cfg(test)]
mod tests {
    use toml::de::DeValue;

    use super::hash_value;

    fn revision(text: &str) -> String {
        hash_value(DeValue::parse(text).unwrap().get_ref())
    }

    #[test]
    fn the_revision_changes_with_content_but_not_with_formatting() {
        let written = r#"{ a = "x", b = [1, 2.5, true], c = { d = "y" } }"#;
        for same in [
            r#"{ b = [1, 2.5, true], a = "x", c = { d = "y" } }"#,
            r#"{a='x',b=[ 1,2.5 , true ],c={d="""y"""}}"#,
        ] {
            assert_eq!(revision(same), revision(written), "{same}");
        }
        for other in [
            r#"{ a = "z", b = [1, 2.5, true], c = { d = "y" } }"#,
            r#"{ a = "x", b = [2.5, 1, true], c = { d = "y" } }"#,
            r#"{ a = "x", b = [1, 2.5, false], c = { d = "y" } }"#,
            r#"{ a = "x", b = [1, 2.5, true], c = { e = "y" } }"#,
            r#"{ a = "x", b = [1, 2.5], c = { d = "y" } }"#,
            r#"{ a = "x", b = ["1", 2.5, true], c = { d = "y" } }"#,
        ] {
            assert_ne!(revision(other), revision(written), "{other}");
        }
        assert_ne!(revision(r#"["ab", "c"]"#), revision(r#"["a", "bc"]"#));
        assert_ne!(revision("[[1], 2]"), revision("[[1, 2]]"));
    }
}
