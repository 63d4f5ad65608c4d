//! The design challenges. They are data, and only runs of the learner's design decide whether it passes.
//!
//! | Module | Job |
//! |---|---|
//! | `challenge` | Gives the page and the terminal one interface to both tracks. |
//! | `store` | Runs the main challenges, which build one store from a hash map. |
//! | `system` | Runs the challenges about the boxes around a store. |
//! | `drill` | Asks for a whole store from memory, and tracks each part. |
//! | `puzzle` | Lets the learner break a store by hand, and judges the moves. |
//! | `trace` | Lists the steps of a request through a store. |
//! | `verdict` | Holds the results. |
//! | `progress` | Records the checks, and chooses the round and the opening design. |
//! | `search` | Confirms or withdraws a provisional pass. |

#![allow(
    missing_docs,
    reason = "only Kvorum uses this crate, and many names need no comment"
)]

mod challenge;
mod drill;
mod progress;
mod puzzle;
mod search;
mod store;
mod system;
mod trace;
mod verdict;

pub use kvorum_design_check::{CheckEffort, ClaimVerdict};
pub use kvorum_load_model::LoadResult;

pub use crate::challenge::{
    DESIGN_CHARS_MAX, DesignChallenge, DesignOrigin, HINT_COUNT, HintStyle, ListedGoal,
    OpeningDesign, find_outline,
};
pub use crate::drill::board::{answer_from_memory, empty_store, outline_store};
pub use crate::drill::brief::PartNote;
pub use crate::drill::grade::{DrillAnswers, DrillResult, GradedExplanation, GradedTrace};
pub use crate::drill::sheet::{PartStanding, SheetPart, StoreSheet, store_sheets};
pub use crate::drill::{Drill, DrillId, DrillQuestions, PartQuestion};
pub use crate::progress::{BuiltStore, ChallengeProgress, ChallengeStatus, next_challenge};
pub use crate::puzzle::{Puzzle, PuzzleRequest, PuzzleStatus, PuzzleView, puzzles};
pub use crate::search::{OpenSearch, search_goal};
pub use crate::store::answer::AnswerEdit;
pub use crate::store::course::{
    CourseStage, course_stages, model_design, part_origins, stage_exercise,
};
pub use crate::store::exchange::{ChallengeReply, HelpRequest, PendingQuestion};
pub use crate::store::judge_store;
pub use crate::system::offer::ChallengeOffer;
pub use crate::system::{KnownDesign, SystemChallenge};
pub use crate::trace::{RequestTrace, TraceStep, TracedRequest};
pub use crate::verdict::{ChallengeDebrief, ChallengeVerdict, GoalResult};
