//! Builds the API's routes from the table in `designs/page-calls/src/table.rs`.

use std::sync::Arc;

use axum::extract::DefaultBodyLimit;
use axum::routing::MethodRouter;
use kvorum_page_calls::{CallGroup, PageCall, page_calls};
use kvorum_quiz::designs::DESIGN_BYTES_MAX;
use kvorum_quiz::work::ITEM_BYTES_MAX;
use kvorum_study::{handle_board_call, handle_search_call};

use super::answer::Answers;
use super::exercise::{self, Exercises};
use super::interview::Interviews;
use super::live::{self, LiveRuns, json_route};
use super::site::Site;
use super::work::ServedWork;
use super::{BODY_BYTES_MAX, Routes, model, study};

/// The state behind the routes.
pub(super) struct CallHandlers {
    pub labs: Arc<LiveRuns>,
    pub answers: Arc<Answers>,
    pub work: Arc<ServedWork>,
    pub interviews: Arc<Interviews>,
    pub exercises: Arc<Exercises>,
}

pub(super) fn call_routes(handlers: &CallHandlers) -> Routes {
    page_calls().filter_map(|it| Some((it.path()?, it))).fold(
        Routes::new(),
        |routes, (path, call)| {
            let limit = DefaultBodyLimit::max(body_bytes_max(call));
            routes.route(&path, handlers.route(call).layer(limit))
        },
    )
}

impl CallHandlers {
    fn route(&self, call: &'static PageCall) -> MethodRouter<Arc<Site>> {
        let name = call.name;
        match call.group {
            CallGroup::Labs => live::lab_route(&self.labs, call),
            CallGroup::Answers => json_route(&self.answers, move |it, sent, _| {
                it.handle_grading_call(name, sent)
            }),
            CallGroup::Study => {
                let state = Arc::new((Arc::clone(&self.answers), Arc::clone(&self.work)));
                json_route(&state, move |it, sent, _| {
                    study::handle_study_call(it, name, sent)
                })
            }
            CallGroup::Searches => json_route(&Arc::new(()), move |(), sent, canceled| {
                study::run_until_canceled(canceled, || handle_search_call(name, sent))
            }),
            CallGroup::Board => json_route(&Arc::new(()), move |(), sent, canceled| {
                study::run_until_canceled(canceled, || handle_board_call(name, sent))
            }),
            CallGroup::Interview => json_route(&self.interviews, move |it, sent, canceled| {
                it.handle_call(name, sent, canceled)
            }),
            CallGroup::Exercises | CallGroup::ExerciseFiles => {
                exercise::exercise_route(&self.exercises, call)
            }
            CallGroup::Work => {
                json_route(&self.work, move |it, sent, _| it.handle_call(name, sent))
            }
            CallGroup::Model => model::model_route(name),
            CallGroup::LessonMarks | CallGroup::ExerciseWorker => {
                unreachable!("only the static site answers {name}")
            }
        }
    }
}

/// Returns the maximum size of a request, in bytes.
fn body_bytes_max(call: &PageCall) -> usize {
    match (call.group, call.name) {
        // Quoting an export as a JSON string at most doubles its size.
        (CallGroup::Study, "import") => 2 * kvorum_study::quiz::IMPORT_BYTES_MAX + 1024,
        // JSON can quote one byte as six.
        (CallGroup::Study, "save-design") => 6 * DESIGN_BYTES_MAX + 1024,
        // This fits an imported drawing with JSON's escapes.
        (CallGroup::Board, _) => 2 * kvorum_design::IMPORT_BYTES_MAX,
        // This fits two versions of an item.
        (CallGroup::Work, _) => 2 * ITEM_BYTES_MAX + 1024,
        _ => BODY_BYTES_MAX,
    }
}

#[cfg(test)]
mod tests {
    use kvorum_page_calls::{CallModule, CallRoute};

    use super::*;

    /// A script generates the pages' table, and has its own copy of the rule for paths.
    #[test]
    fn the_pages_send_each_call_to_its_route() {
        let generated = include_str!("../../generated/calls.js");
        for call in page_calls() {
            let start = format!("  \"{}{}\": ", call.prefix, call.name);
            let rows = Vec::from_iter(generated.lines().filter(|it| it.starts_with(&start)));
            assert_eq!(rows.len(), 1, "{start}run npm run types");
            let route = format!("route: {}", serde_json::json!(call.path()));
            assert!(rows[0].contains(&route), "{route} in {}", rows[0]);
            assert!(
                call.module != CallModule::Server || call.route != CallRoute::Static,
                "{call:?}"
            );
        }
    }
}
