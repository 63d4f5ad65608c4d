//! The safety rules, which are checked throughout every run.

mod changes;
pub(crate) mod history;
pub(crate) mod raft;

/// The rule for a program that exits, hangs or writes invalid output.
pub(crate) const PROTOCOL: &str = "Protocol";

/// A rule that the program broke, named as in the stage's text, and the evidence.
#[derive(Clone, Debug)]
pub(crate) struct BrokenRule {
    pub(crate) rule: &'static str,
    pub(crate) message: String,
}

pub(crate) type RuleResult<T = ()> = Result<T, BrokenRule>;

impl From<crate::process::ProcessError> for BrokenRule {
    fn from(error: crate::process::ProcessError) -> Self {
        Self {
            rule: PROTOCOL,
            message: error.to_string(),
        }
    }
}

/// Returns a [`BrokenRule`] from the calling function, unless the condition holds.
macro_rules! require {
    ($holds:expr, $rule:expr, $($message:tt)+) => {
        let holds: bool = $holds;
        if !holds {
            return Err($crate::rules::BrokenRule { rule: $rule, message: format!($($message)+) });
        }
    };
}
pub(crate) use require;
