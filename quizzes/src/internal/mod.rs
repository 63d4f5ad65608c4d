//! Items for Kvorum's other crates. They can change in any release.

#[cfg(feature = "study")]
mod branches;
#[cfg(feature = "study")]
pub mod challenges;
#[cfg(feature = "study")]
pub mod concepts;
#[cfg(feature = "study")]
pub mod designs;
#[cfg(feature = "study")]
pub mod drills;
#[cfg(feature = "study")]
pub mod interviews;
#[cfg(feature = "study")]
pub mod path;
#[cfg(feature = "study")]
pub mod path_plan;
#[cfg(feature = "study")]
pub mod provisional;
#[cfg(feature = "study")]
pub mod syllabus;
#[cfg(feature = "study")]
pub mod work;

#[cfg(feature = "study")]
pub use crate::data_files::QUIZ_DATA;
pub use crate::keep::save_and_explain_dont_know;
#[cfg(feature = "study")]
pub use crate::plan_options::{PlanLevel, plan_level, set_plan_level};
#[cfg(feature = "record")]
pub use crate::simulate::comparison::{Recall, ScheduleComparison, compare_schedules};
pub use crate::simulator::{
    HAS_SIMULATOR, ScriptOutputs, ScriptQuery, StepOutput, with_script_outputs,
};
#[cfg(feature = "study")]
pub use crate::spoken::spoken_result;
