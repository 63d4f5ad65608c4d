//! Renders the same snippet in several languages. The page's JavaScript turns the code blocks into tabs. Without
//! JavaScript they are stacked, each under the name of its language.

use super::directive::Arguments;

/// The code block for one language.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Tab {
    language: String,
    body: String,
}

impl Tab {
    /// Returns a tab if the fence's info string is `LANGUAGE tab`.
    pub(crate) fn from_fence(arguments: &Arguments, body: &str) -> Option<Self> {
        match arguments.words.as_slice() {
            [language, word] if word == "tab" => Some(Self {
                language: language.clone(),
                body: body.into(),
            }),
            _ => None,
        }
    }
}

fn language_title(language: &str) -> &str {
    match language {
        "python" => "Python",
        "java" => "Java",
        "rust" => "Rust",
        "sh" | "bash" => "Shell",
        other => other,
    }
}

/// Returns a code fence that is longer than any run of backticks in `body`.
fn enclosing_code_fence(body: &str) -> String {
    let longest = body.split(|it| it != '`').map(str::len).fold(2, usize::max);
    "`".repeat(longest + 1)
}

/// Renders the tabs as HTML wrapped around Markdown fences, so that mdBook highlights them like any other code.
pub(crate) fn render_tab_group(group: &[Tab]) -> String {
    let mut out = String::from("<div class=\"tabs\">\n");
    for tab in group {
        let fence = enclosing_code_fence(&tab.body);
        out.push_str(&format!(
            "<div class=\"tab\" data-language=\"{0}\">\n<p class=\"tab-name\">{1}</p>\n\n{fence}{0}\n{2}\n{fence}\n\n</div>\n",
            kvorum_labs::html::escape(&tab.language),
            kvorum_labs::html::escape(language_title(&tab.language)),
            tab.body,
        ));
    }
    out.push_str("</div>\n\n");
    out
}
