//! What a language model said beyond the scores that count: its opinion of a checked dimension, and its advice.

use serde::Serialize;

use super::escape::escape_inline;
use crate::model::latest_model_score;
use crate::score::score_dimension;
use crate::session::Session;
use crate::transcript::record::JournalRecord;

/// The heading above the comments.
pub const MODEL_FEEDBACK_TITLE: &str = "Comments from your assistant (model-labeled)";

/// A comment that changes no score.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct ModelComment {
    /// What the comment is about.
    pub title: String,
    /// The model's words.
    pub text: String,
    /// The candidate's words that it cited.
    pub quote: Option<String>,
}

/// Returns the comments in rubric order, and then the advice.
#[must_use]
pub fn model_comments(session: &Session) -> Vec<ModelComment> {
    let opinions = session.dimensions().filter_map(|dimension| {
        let opinion = latest_model_score(session, &dimension.id)?;
        score_dimension(session, dimension)
            .quote
            .is_none()
            .then(|| ModelComment {
                title: format!(
                    "{} ({} of 4, but the checked score counts)",
                    dimension.name, opinion.score
                ),
                text: opinion.reason.to_owned(),
                quote: Some(opinion.quote.to_owned()),
            })
    });
    let advice = session.transcript.records().rev().find_map(|it| match it {
        JournalRecord::Advice { text, .. } => Some(text),
        _ => None,
    });
    let advice = advice.unwrap_or_default().lines().map(|text| ModelComment {
        title: "To practice".to_owned(),
        text: text.to_owned(),
        quote: None,
    });
    opinions.chain(advice).collect()
}

/// Returns the comments as a section of the Markdown report.
pub(super) fn render(session: &Session) -> String {
    let mut items = String::new();
    for comment in model_comments(session) {
        items += &format!(
            "- **{}**: {}\n",
            comment.title,
            escape_inline(&comment.text)
        );
        if let Some(quote) = &comment.quote {
            items += &format!("  - You said: \"{}\"\n", escape_inline(quote));
        }
    }
    match items.is_empty() {
        true => items,
        false => format!("\n## {MODEL_FEEDBACK_TITLE}\n\n{items}"),
    }
}
