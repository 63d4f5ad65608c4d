//! Arguments of `kvorum hunt`.

use std::path::PathBuf;

use clap::{Subcommand, ValueHint};

/// `kvorum hunt`
#[derive(Clone, Debug, clap::Args)]
#[command(after_help = HUNT_HELP)]
pub struct HuntArgs {
    /// The subcommand to run. Without one, `kvorum hunt` lists the hunts.
    #[command(subcommand)]
    pub command: Option<HuntCommand>,
    /// Print the list of hunts as JSON
    #[arg(long)]
    pub json: bool,
}

const HUNT_HELP: &str = "\
In a bug hunt, you get an on-call engineer's report and a cluster with a hidden
bug. Your task is to write a script that reproduces the bug. The script must
fail on the broken cluster and pass on a healthy one.

Run `kvorum help run` to see the script format, or `kvorum cluster` to try
commands interactively. Run `kvorum hunt` to list the hunts.

Exit codes:
  0    success, or your script found the bug
  1    your script doesn't expose the bug
  2    the hunt or file doesn't exist, or the script is invalid
  3    a file or the progress database can't be used";

/// The subcommands of `kvorum hunt`.
#[derive(Clone, Debug, Subcommand)]
pub enum HuntCommand {
    /// Show the bug report and create a starter script in the kvorum-hunts folder. Existing files are kept
    Start {
        /// The number or name of the bug hunt, such as 3
        hunt: String,
    },
    /// Run your script on the broken cluster and on a healthy one
    Check {
        /// The number or name of the bug hunt [default: the one you started last]
        hunt: Option<String>,
    },
    /// Show the trace of an incident that the bug caused
    Trace {
        /// The number or name of the bug hunt [default: the one you started last]
        hunt: Option<String>,
        /// Write the diagram to this SVG file [default: a file next to your script]
        #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath)]
        svg: Option<PathBuf>,
    },
    /// Show the next hint (each one reveals more)
    Hint {
        /// The number or name of the bug hunt [default: the one you started last]
        hunt: Option<String>,
    },
    /// Print the reference solution after you find the bug
    Solution {
        /// The number or name of the bug hunt [default: the one you started last]
        hunt: Option<String>,
        /// Show the solution even if you haven't found the bug yet
        #[arg(long)]
        show_me: bool,
    },
}
