//! The topics that the learner's latest answers and drawings got wrong.

use serde::Serialize;

use crate::bank::Bank;
use crate::drills::traced_request;
use crate::store::{Attempt, RecordError, StudyStore};

/// Each request that a drill traces, and the section that follows it through the store.
const TRACED_SECTIONS: [(&str, &str); 2] = [
    ("write", "03-replication#the-write-path"),
    ("read", "03-replication#the-read-path"),
];

/// A misconception that the learner's latest answers still reveal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct WeakMisconception {
    /// The misconception's id.
    pub id: String,
    /// A one-line statement of the misconception.
    pub name: String,
    /// The correction.
    pub truth: String,
    /// A link to the lesson section that covers the misconception.
    pub anchor: String,
    /// The number of items whose latest answer reveals the misconception.
    pub open: u32,
    /// The total number of answers that have revealed the misconception.
    pub shown: u32,
}

/// A misconception, or a request whose steps the learner got wrong in the latest drill.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct WeakTopic {
    /// What was wrong, and the correction.
    #[serde(flatten)]
    pub mistake: WeakMisconception,
    /// Whether the name states a wrong belief, rather than naming a topic.
    pub is_misconception: bool,
}

/// Returns the wrong traces, and then the misconceptions, most frequent first.
pub(super) fn weak_topics(
    store: &dyn StudyStore,
    attempts: &[Attempt],
    bank: &Bank,
) -> Result<Vec<WeakTopic>, RecordError> {
    let traces = TRACED_SECTIONS.into_iter();
    let traces = traces.filter_map(|(request, anchor)| wrong_trace(attempts, request, anchor));
    let counts = store.weak_misconceptions()?.into_iter();
    let misconceptions = counts.filter_map(|count| {
        let misconception = bank.misconception(&count.misconception)?;
        Some(WeakTopic {
            mistake: WeakMisconception {
                id: misconception.id.clone(),
                name: misconception.name.clone(),
                truth: misconception.truth.clone(),
                anchor: misconception.anchor.clone(),
                open: count.open,
                shown: count.shown,
            },
            is_misconception: true,
        })
    });
    Ok(traces.chain(misconceptions).collect())
}

fn wrong_trace(attempts: &[Attempt], request: &str, anchor: &str) -> Option<WeakTopic> {
    let is_about_it = |it: &&Attempt| traced_request(it) == Some(request);
    let traces = Vec::from_iter(attempts.iter().filter(is_about_it));
    let latest = traces.last().filter(|it| !it.right)?;
    Some(WeakTopic {
        mistake: WeakMisconception {
            id: format!("trace-{request}"),
            name: format!("The steps of a {request} in your store."),
            truth: latest.answer.clone(),
            anchor: anchor.to_owned(),
            open: 1,
            shown: traces.iter().map(|it| u32::from(!it.right)).sum(),
        },
        is_misconception: false,
    })
}
