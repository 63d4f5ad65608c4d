//! Shows the contents of the messages that the learner's nodes send.

use kvorum::base::time::{Mono, Pretty};
use kvorum::sim::trace::{EventKind, MessagePurpose, Trace};

/// The maximum length of the label on an arrow, in characters.
const LABEL_CHARS_MAX: usize = 28;
/// The number of digits that a label shows of a long number.
const ID_DIGITS: usize = 4;
/// The maximum length of a message's contents, in characters.
const CONTENTS_CHARS_MAX: usize = 400;
/// The number of messages that a failure report lists in full.
const LISTED_MAX: usize = 6;
/// The maximum number of lines for one listed message.
const LISTED_LINES_MAX: usize = 2;

/// Returns the trace with a summary on each arrow, and the contents of each message. A message's contents come from its
/// entry in `described` or, if it has no entry, from its label.
pub(super) fn with_message_summaries(
    trace: &Trace,
    described: &[&str],
    is_raft: bool,
) -> (Trace, Vec<String>) {
    let labels = trace.events().iter().filter_map(|event| match &event.what {
        EventKind::Send { label, .. } => Some(&**label),
        _ => None,
    });
    let contents = labels.enumerate().map(|(number, label)| {
        let text = described.get(number).copied().unwrap_or(label);
        truncate(&text.replace(char::is_control, " "), CONTENTS_CHARS_MAX)
    });
    let contents: Vec<String> = contents.collect();
    // If all messages have the same type, its name would only take up room.
    let has_types = contents
        .windows(2)
        .any(|two| split_type_and_fields(&two[0]).0 != split_type_and_fields(&two[1]).0);
    let mut labeled = Trace::new(trace.nodes().to_vec());
    let mut texts = contents.iter();
    for event in trace.events() {
        let mut what = event.what.clone();
        if let EventKind::Send { label, .. } = &mut what
            && let Some(text) = texts.next()
        {
            let named = is_raft.then(|| summarize_raft_message(text)).flatten();
            *label = named
                .unwrap_or_else(|| summarize_message(text, has_types))
                .into();
        }
        labeled.push(event.at, what);
    }
    (labeled, contents)
}

/// Lists the last messages that were sent for a client's request, with their contents. Copies of one message share a
/// line.
pub(super) fn format_last_messages(
    trace: &Trace,
    contents: &[String],
    columns: usize,
) -> Vec<String> {
    let mut sent: Vec<(Mono, String, &str)> = Vec::new();
    let sends = trace.events().iter().filter_map(|event| match event.what {
        EventKind::Send {
            from, to, purpose, ..
        } => Some((event.at, from, to, purpose)),
        _ => None,
    });
    let sends = Vec::from_iter(sends.zip(contents));
    let has_requests = (sends.iter()).any(|((.., purpose), _)| *purpose == MessagePurpose::Request);
    let last_request = trace.events().iter().rev().find_map(|event| {
        matches!(
            event.what,
            EventKind::Answer { .. } | EventKind::Call { .. }
        )
        .then_some(event.at)
    });
    // Background traffic matters only if the run went on after the last request.
    let hides_background = has_requests && last_request == trace.events().last().map(|it| it.at);
    for ((at, from, to, purpose), text) in sends {
        match sent.last_mut() {
            _ if hides_background && purpose != MessagePurpose::Request => {}
            Some((then, route, same))
                if (*then, *same) == (at, text) && route.starts_with(&format!("{from} ")) =>
            {
                if !route.ends_with(&format!(" {to}")) {
                    route.push_str(&format!(" {to}"));
                }
            }
            _ => sent.push((at, format!("{from} → {to}"), text)),
        }
    }
    let mut lines = Vec::new();
    for (at, route, text) in &sent[sent.len().saturating_sub(LISTED_MAX)..] {
        let at = Pretty(core::time::Duration::from_millis(at.0 / 1_000_000)).to_string();
        let mut rest = format!("{route}: {text}");
        for line in 1..=LISTED_LINES_MAX {
            let lead = format!("{:>10}  ", if line == 1 { at.as_str() } else { "" });
            let room = columns - lead.len();
            let end = rest.char_indices().nth(room).map(|(end, _)| end);
            let space = end.and_then(|end| rest[..end].rfind(' '));
            match space.filter(|_| line < LISTED_LINES_MAX) {
                Some(space) => {
                    lines.push(lead + &rest[..space]);
                    rest = format!(" {}", &rest[space..]);
                }
                None => {
                    lines.push(lead + &truncate(&rest, room));
                    break;
                }
            }
        }
    }
    lines
}

/// Splits text such as `Read(request=1)` or `Read[request=1]` into the type's name and the text of the fields.
fn split_type_and_fields(text: &str) -> (&str, &str) {
    match text.find(['(', '[', '{']) {
        Some(open) if !text.starts_with(['\'', '"']) => {
            let fields = &text[open + 1..];
            let closed = fields.strip_suffix([')', ']', '}']);
            (&text[..open], closed.unwrap_or(fields))
        }
        _ => (text, ""),
    }
}

/// Summarizes a Raft message with short names for its fields, because nearly all of its values are numbers.
fn summarize_raft_message(text: &str) -> Option<String> {
    let (name, fields) = split_type_and_fields(text);
    let labels: &[&str] = match name {
        _ if fields.is_empty() => return None,
        "RequestVote" => &["term", "lastIndex", "lastTerm"],
        "RequestVoteReply" => &["term", "granted"],
        "AppendEntries" => &["term", "prevIndex", "prevTerm", "entries", "commit"],
        _ => &["term", "success", "index"],
    };
    let fields = labels
        .iter()
        .zip(field_values(fields))
        .map(|(label, value)| match *label {
            "entries" => format!(" entries={}", value.matches("term=").count()),
            _ => format!(" {label}={}", truncate(value.trim(), LABEL_CHARS_MAX)),
        });
    Some(name.to_owned() + &String::from_iter(fields))
}

/// Splits the text of a message's fields into their values, without names or quotes.
fn field_values(fields: &str) -> Vec<String> {
    let mut values = vec![String::new()];
    let (mut depth, mut quote) = (0_u32, None);
    for c in fields.chars() {
        let value = values.last_mut().expect("there is always a current value");
        match (c, quote) {
            (_, Some(open)) if c == open => quote = None,
            (_, Some(_)) => value.push(c),
            ('\'' | '"', None) => quote = Some(c),
            (',', None) if depth == 0 => values.push(String::new()),
            // The text before the separator is the field's name, so discard it.
            ('=' | ':', None) if depth == 0 => value.clear(),
            _ => {
                depth += u32::from("([{<".contains(c));
                depth = depth.saturating_sub(u32::from(")]}>".contains(c)));
                value.push(c);
            }
        }
    }
    values
}

/// Summarizes a message as its type, if that is wanted, and the values of its fields.
fn summarize_message(text: &str, with_type: bool) -> String {
    let (name, fields) = split_type_and_fields(text);
    let values = field_values(fields);
    let values = values.iter().map(|value| {
        // Python writes an enum member as `<Kind.ACK: 3>`.
        let member = value
            .trim()
            .strip_prefix('<')
            .and_then(|it| it.split_once(':'));
        member.map_or(value.trim(), |(path, _)| {
            path.rsplit('.').next().unwrap_or(path)
        })
    });
    let values = values.filter(|it| !["", "{}", "[]", "()"].contains(it));
    // A long number is usually a random id, which its last digits identify well enough.
    let mut words = Vec::from_iter(values.map(|value| {
        match value.len() > 2 * ID_DIGITS && value.bytes().all(|byte| byte.is_ascii_digit()) {
            true => format!("…{}", &value[value.len() - ID_DIGITS..]),
            false => value.to_owned(),
        }
    }));
    if with_type || words.is_empty() {
        words.insert(0, name.to_owned());
    }
    match words.join(" ").trim() {
        "" => truncate(text, LABEL_CHARS_MAX),
        label => truncate(label, LABEL_CHARS_MAX),
    }
}

fn truncate(text: &str, chars_max: usize) -> String {
    match text.chars().count() > chars_max {
        true => text.chars().take(chars_max - 1).chain(['…']).collect(),
        false => text.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::summarize_message;

    #[test]
    fn an_arrow_shows_the_values_in_a_message() {
        for (text, with_type, label) in [
            ("Read(request=1, cart='cart1')", true, "Read 1 cart1"),
            ("Read[request=1, cart=cart1]", true, "Read 1 cart1"),
            ("Msg(kind=<Kind.ACK: 3>, state={})", false, "ACK"),
            ("{'t': 'a, b', 'v': {'x': 1}}", false, "a, b {x: 1}"),
            ("('ping', 7)", true, "ping 7"),
            (
                "Ack(id=437962478193994, n=12345678)",
                true,
                "Ack …3994 12345678",
            ),
            ("Ping()", false, "Ping"),
            ("'a (b)'", false, "'a (b)'"),
            ("{}", false, "{}"),
            ("é(ü=)))", false, "))"),
        ] {
            assert_eq!(summarize_message(text, with_type), label, "{text}");
        }
        let long = summarize_message(&format!("W(v={})", "ü".repeat(99)), true);
        assert_eq!(long.chars().count(), super::LABEL_CHARS_MAX);
    }
}
