//! The calls with which a page finishes the search behind a provisional pass.

use kvorum_challenges::{GoalResult, OpenSearch, search_goal};
use kvorum_labs::Declined;
use kvorum_page_calls::dispatch_call;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::{StudyContext, store_error};
use crate::{malformed, unknown};

#[derive(Deserialize)]
pub(super) struct SearchesRequest {
    update: Option<SearchUpdate>,
}

#[derive(Deserialize)]
struct SearchUpdate {
    item: String,
    at_ms: i64,
    #[serde(flatten)]
    event: SearchEvent,
}

#[derive(Deserialize)]
#[serde(tag = "event", rename_all = "lowercase")]
enum SearchEvent {
    Finished { unmet: Option<Box<GoalResult>> },
    Dismissed,
}

/// The provisional passes that await their search, or that it has refuted.
#[derive(Serialize)]
pub(super) struct OpenSearches {
    searches: Vec<OpenSearch>,
}

#[derive(Deserialize)]
struct GoalRequest {
    text: String,
    goal: String,
}

/// Applies any update, and returns the open searches. Another tab or the terminal may have made that update already.
pub(super) fn update_searches(
    context: &StudyContext<'_>,
    request: &SearchesRequest,
) -> Result<OpenSearches, Declined> {
    let store = context.store;
    let load = || OpenSearch::load_all(store).map_err(store_error);
    if let Some(SearchUpdate { item, at_ms, event }) = &request.update
        && let Some(search) = load()?
            .iter()
            .find(|it| it.item == *item && it.at_ms == *at_ms)
    {
        match (event, search.is_running()) {
            (SearchEvent::Finished { unmet }, true) => search.finish(store, unmet.as_deref()),
            (SearchEvent::Dismissed, false) => search.dismiss(store),
            _ => Ok(()),
        }
        .map_err(store_error)?;
    }
    Ok(OpenSearches { searches: load()? })
}

/// Handles a call that takes long, and so runs outside the lock on the learner's progress.
///
/// # Errors
/// Returns [`Declined`] if the call is unknown or malformed.
pub fn handle_search_call(name: &str, sent: &Value) -> Result<Value, Declined> {
    dispatch_call!(Searches, name, sent, (), malformed)
        .ok_or_else(|| unknown(format!("unknown call challenge/{name}")))
}

fn search_store_goal(GoalRequest { text, goal }: &GoalRequest) -> Result<GoalResult, Declined> {
    Ok(search_goal(text, goal))
}
