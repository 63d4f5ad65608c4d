//! The arguments of `kvorum challenge`.

use clap::Subcommand;

use crate::topic::parse_lesson_number;

pub(super) const CHALLENGE_HELP: &str = "\
A challenge shows a store that fails. You say what you would add, or edit the
design's file, and a run decides whether it passes. Each challenge opens on the
course's store, and `draw` asks you to draw a whole store from memory.

Exit codes:
  0    success, or your design passed
  1    your design misses a goal
  2    the challenge doesn't exist, or the design can't run
  3    a file or the progress database can't be used";

#[derive(Clone, Debug, clap::Args)]
pub(crate) struct WhichChallenge {
    /// The name of the challenge, or the path of its file [default: the one you started last]
    pub(crate) challenge: Option<String>,
}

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
        /// Solve it again in a new file, even if no review is due
        #[arg(long)]
        review: bool,
    },
    /// Change the store of the challenge that you started last
    Answer {
        /// Your idea, which shows the options, or an option's number, or a part's name
        words: Vec<String>,
    },
    /// Run your design against the challenge's goals
    Check {
        #[command(flatten)]
        which: WhichChallenge,
        /// Print the result as JSON
        #[arg(long)]
        json: bool,
    },
    /// Run your design every time you save it
    Watch(WhichChallenge),
    /// Show the next hint. After the last one comes a solution
    Hint(WhichChallenge),
    /// Print a solution after you pass the challenge
    Solution {
        #[command(flatten)]
        which: WhichChallenge,
        /// Show the solution even if you haven't passed yet. The challenge then comes back later
        #[arg(long)]
        show_me: bool,
    },
    /// Start over with the opening design (your old file is kept as a backup)
    Reset(WhichChallenge),
    /// Break a store by hand, as in "Show me a stale read"
    Puzzle {
        /// The puzzle to play [default: list the puzzles]
        puzzle: Option<String>,
    },
    /// Draw a store from memory for a product, in five minutes
    #[command(name = "draw")]
    Drill {
        /// The product, such as `carts` [default: one that needs the parts that you are forgetting]
        brief: Option<String>,
        /// Cover the lessons up to this one [default: the last one that you have studied]
        #[arg(long, value_parser = parse_lesson_number)]
        lesson: Option<u8>,
    },
}
