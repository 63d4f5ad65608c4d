//! The calls behind `exercises.html`, which `designs/page-calls/src/table.rs` lists. `kvorum learn` uses [`PageTask`] and
//! [`PageCheck`] with the learner's files. The static site keeps drafts and settings in the browser, and sends them with each
//! call.
//!
//! `"exercise": "playground"` selects a scratch file that doesn't belong to any exercise, and `"exercise": "hunt-ID"` selects a
//! bug hunt.

mod check;
pub(crate) mod host;
#[cfg(any(target_arch = "wasm32", test))]
mod in_page;
mod levels;
pub(crate) mod program;
#[cfg(any(target_arch = "wasm32", test))]
mod python;
pub(crate) mod replay;
mod requests;
mod task;

pub use check::{CheckReport, PageCheck};
#[cfg(any(target_arch = "wasm32", test))]
pub(crate) use in_page::handle_page_call;
pub use requests::{CodeRequest, TaskRequest};
pub use task::{OpenedTask, PageTask};
