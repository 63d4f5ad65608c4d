//! The arguments of `kvorum challenge`.

use clap::Subcommand;

pub(super) const CHALLENGE_HELP: &str = "\
A challenge shows a design that fails, and gives you a goal and a budget. You
edit the design's file, and a run decides whether it passes. The next challenge
continues from your design.

Exit codes:
  0    success, or your design passed
  1    your design misses a goal
  2    the challenge doesn't exist, or the design can't run
  3    a file or the progress database can't be used";

#[derive(Clone, Debug, Subcommand)]
pub(crate) enum ChallengeOperation {
    /// List the challenges and your progress
    List {
        /// Print the list as JSON
        #[arg(long)]
        json: bool,
    },
    /// Show a challenge, and write its design to the kvorum-challenges folder. An existing file is kept
    Start {
        /// The name of the challenge [default: the next one]
        challenge: Option<String>,
        /// Practice with other numbers, even if no review is due
        #[arg(long)]
        review: bool,
    },
    /// Run your design against the challenge's goals
    Check {
        /// The name of the challenge [default: the one you started last]
        challenge: Option<String>,
        /// Print the result as JSON
        #[arg(long)]
        json: bool,
    },
    /// Show the next hint. After the last one comes a solution
    Hint {
        /// The name of the challenge [default: the one you started last]
        challenge: Option<String>,
    },
}
