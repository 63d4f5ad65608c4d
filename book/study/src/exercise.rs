//! The calls behind `exercises.html`. `kvorum learn` uses [`PageTask`] and [`PageCheck`] with the learner's files. The
//! static site keeps drafts and settings in the browser, and sends them with each call:
//!
//! | Call | Request | Response |
//! |---|---|---|
//! | `open`, `hint`, `solution`, `incident` | `exercise`, `language`, `settings` | `told`, and the new `settings` |
//! | `levels` | the same, and optionally `clock` | the revealed levels and the clock, and the new `settings` |
//! | `check` | `exercise`, `text`, `settings` | a [`PageCheck`] |
//! | `record` | `check`, `settings`, the answer log | `told`, the new `settings`, and the attempt to append |
//! | `passed` | the answer log | the tasks that were passed |
//! | `setup` | empty | the harness's Python modules and limits |
//! | `run` | `text`, and optionally `exercise` | the output of the playground's program, or of the learner's own test |
//! | `parts` | the answer log | the store's parts that have a replay, and which of them were passed |
//! | `replay` | `exercise` and `text`, or `"exercise": "store"` and the `texts` by exercise | the steps and their recording |
//! | `lint` | `exercise`, `mutant` | what `kvorum exercise lint` finds with Pyodide |
//!
//! `run`, `replay`, `lint` and the `check` of a Python exercise work only in the worker that also holds Pyodide.

mod check;
#[cfg(any(target_arch = "wasm32", test))]
mod in_page;
mod levels;
pub(crate) mod program;
#[cfg(any(target_arch = "wasm32", test))]
mod python;
pub(crate) mod replay;
mod task;

pub use check::PageCheck;
#[cfg(any(target_arch = "wasm32", test))]
pub(crate) use in_page::handle_page_call;
pub use task::{PageTask, passed_tasks};
