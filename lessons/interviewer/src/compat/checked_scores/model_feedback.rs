//! What a language model said beyond the scores that count: its opinion of a checked dimension, and its advice.

use serde::Serialize;

use super::score_dimension;
use crate::model::latest_model_score;
use crate::session::Session;
use crate::transcript::record::JournalRecord;

/// A comment that changes no score.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct ModelComment {
    /// What the comment is about.
    pub(crate) title: String,
    /// The model's words.
    pub(crate) text: String,
    /// The candidate's words that it cited.
    pub(crate) quote: Option<String>,
}

/// Returns the comments in rubric order, and then the advice.
pub(crate) fn model_comments(session: &Session) -> Vec<ModelComment> {
    let opinions = session.dimensions().filter_map(|dimension| {
        let opinion = latest_model_score(session, &dimension.id)?;
        (!session.rules().reports_facts && score_dimension(session, dimension).quote.is_none())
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
