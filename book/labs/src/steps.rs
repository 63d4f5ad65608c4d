//! Renders a script and its output as HTML.

use kvorum::script::Step;

use crate::html::{embed_svg, escape, text_to_html};

/// The commands whose second word is a verb too, as in `blob put`.
const COMPOUND_VERBS: [&str; 7] = [
    "transact",
    "coordinator",
    "consumer",
    "index",
    "blob",
    "migration",
    "target",
];

/// Wraps an SVG and its caption in a `<figure>` element.
pub fn figure(svg: &str, caption: &str) -> String {
    format!(
        "<figure class=\"picture\">\n{}\n<figcaption>{}</figcaption></figure>",
        embed_svg(svg),
        text_to_html(caption)
    )
}

/// Returns the index of the step that a lab is about: the one with this label or, if the label is empty, the last one
/// that isn't a check.
#[must_use]
pub fn focused_step_index(steps: &[Step], label: &str) -> Option<usize> {
    match label {
        "" => steps
            .iter()
            .rposition(|it| !it.source.starts_with("expect ")),
        _ => steps
            .iter()
            .position(|it| it.label.as_deref() == Some(label)),
    }
}

/// Returns a step's output in one line: the outcome of a history's last request, or else the first line.
#[must_use]
pub fn one_line_result(step: &Step) -> String {
    let line = match step.printed.rsplit_once(" -> ") {
        Some((_, outcome)) if step.source.starts_with("show history") => outcome,
        _ => step.printed.lines().next().unwrap_or_default(),
    };
    line.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Renders the steps as a list with their output and diagrams. The HTML contains no blank lines, so it can be embedded
/// in Markdown.
pub fn steps_html(steps: &[Step]) -> String {
    let mut html = String::from("<ol class=\"steps\">\n");
    for step in steps {
        let (class, verdict) = match (step.ok, step.expected.is_some()) {
            (false, _) => ("step wrong", "unexpected result"),
            (true, true) => ("step held", "as expected"),
            (true, false) => ("step", ""),
        };
        html.push_str(&format!(
            "<li class=\"{class}\" value=\"{}\"><code class=\"nohighlight\">{}</code>",
            step.line,
            highlighted(&match &step.label {
                Some(label) => format!("{label}: {}", step.source),
                None => step.source.clone(),
            }),
        ));
        let printed = step.printed.trim_end();
        if printed.contains('\n') && step.picture.is_some() {
            // Skip the printed text, which is only the terminal version of the diagram.
        } else if printed.contains('\n') {
            html.push_str(&format!("<pre class=\"printed\">{}</pre>", escape(printed)));
        } else if !printed.is_empty() {
            html.push_str(&format!(
                " <span class=\"arrow\" aria-hidden=\"true\">→</span> <samp>{}</samp>",
                escape(printed)
            ));
        }
        if !step.ok
            && let Some(expected) = &step.expected
        {
            html.push_str(&format!(
                " <span class=\"expected\">expected: <samp>{}</samp></span>",
                escape(expected)
            ));
        }
        if !verdict.is_empty() {
            html.push_str(&format!(" <span class=\"verdict\">{verdict}</span>"));
        }
        if let Some(note) = step.note() {
            html.push_str(&format!("<div class=\"detail\">{}</div>", escape(note)));
        }
        if let Some(picture) = &step.picture {
            html.push_str(&figure(&picture.svg, &picture.title));
        }
        html.push_str("</li>\n");
    }
    html.push_str("</ol>");
    html
}

/// Highlights a script by wrapping its comments, labels, verbs and settings in `<span>` elements.
pub fn highlighted(script: &str) -> String {
    let lines: Vec<String> = script.lines().map(highlight_line).collect();
    lines.join("&#10;")
}

fn highlight_line(line: &str) -> String {
    let comment_at = if line.trim_start().starts_with('#') {
        Some(0)
    } else {
        line.find(" #")
    };
    let (command, comment) = line.split_at(comment_at.unwrap_or(line.len()));
    let mut html = String::new();
    let (mut verb, mut expects_verb) = ("", true);
    let mut is_quoted = false;
    for token in command.split_inclusive(' ') {
        let word = token.trim_end();
        let space = &token[word.len()..];
        let class = match word {
            "" => None,
            label if verb.is_empty() && label.ends_with(':') => Some("kv-label"),
            _ if expects_verb && !word.contains('=') => Some("kv-verb"),
            "via" | "->" | "|" => Some("kv-verb"),
            setting if setting.contains('=') => Some("kv-setting"),
            _ => None,
        };
        is_quoted ^= word.matches('"').count() % 2 == 1;
        if class == Some("kv-verb") && (verb.is_empty() || word == "->") {
            (verb, expects_verb) = (word, COMPOUND_VERBS.contains(&word));
        } else if !verb.is_empty() && !word.is_empty() {
            // Each item of a transaction starts with a verb.
            expects_verb = verb == "transact" && word.ends_with(',') && !is_quoted;
        }
        match class {
            Some(class) => {
                html.push_str(&format!("<span class=\"{class}\">{}</span>", escape(word)))
            }
            None => html.push_str(&escape(word)),
        }
        html.push_str(space);
    }
    if !comment.is_empty() {
        html.push_str(&format!(
            "<span class=\"kv-comment\">{}</span>",
            escape(comment)
        ));
    }
    html
}

#[cfg(test)]
mod tests {
    use kvorum::script::{RunOptions, run};

    use super::{highlighted, steps_html};

    #[test]
    fn the_second_verb_and_each_item_of_a_transaction_are_highlighted() {
        let html =
            highlighted("a: transact put \"b, c\" 1, incr d -> e, f\nblob get g\nput blob h");
        let spans = html.split("kv-verb\">").skip(1);
        let verbs: Vec<_> = spans.filter_map(|it| it.split('<').next()).collect();
        assert_eq!(
            verbs,
            ["transact", "put", "incr", "-&gt;", "blob", "get", "put"]
        );
    }

    #[test]
    fn a_lab_shows_what_a_check_skipped() {
        let script = "table t conflict=orset\nput k v\nadd <b> v table=t\nexpect linearizable";
        let report = run("lab.kv", script, &RunOptions::default()).unwrap();
        let html = steps_html(&report.steps);
        let note = "not checked: CRDTs (key &lt;b&gt;)";
        assert!(html.contains(note), "{html}");
    }
}
