//! The arguments of `kvorum design`.

use std::path::PathBuf;

use clap::{ArgGroup, Parser, ValueHint};
use kvorum::base::internal::units::parse_integer;

/// Review a drawing, or run a design: claims, latency and cost
#[derive(Clone, Debug, Parser)]
#[command(name = "design", after_help = EXAMPLE, group = ArgGroup::new("source").required(true).args(["file", "example", "saved", "list"]))]
pub(crate) struct DesignArgs {
    /// A design file, Mermaid flowchart or Excalidraw drawing, or - for standard input
    #[arg(value_hint = ValueHint::FilePath)]
    pub(crate) file: Option<PathBuf>,
    /// Run the example with this name
    #[arg(long, value_name = "NAME")]
    pub(crate) example: Option<String>,
    /// Run the design that you saved on the whiteboard with this name
    #[arg(long, value_name = "NAME")]
    pub(crate) saved: Option<String>,
    /// List the examples and your saved designs
    #[arg(long, conflicts_with_all = ["review", "questions", "requirements", "svg", "catalog", "save"])]
    pub(crate) list: bool,
    /// Review a design file, as is done for every drawing
    #[arg(long)]
    pub(crate) review: bool,
    /// Only list the review's questions, with their suggested answers
    #[arg(long, conflicts_with_all = ["requirements", "svg", "save"])]
    pub(crate) questions: bool,
    /// Also check the scenario's requirements, after this many twists, and those of a store with parts
    #[arg(long, value_name = "TWISTS", num_args = 0..=1, require_equals = true, default_missing_value = "0", value_parser = parse_integer::<usize>)]
    pub(crate) requirements: Option<usize>,
    /// Print the whole record: each counterexample's steps, what was searched, the load charts and the cost
    #[arg(long, conflicts_with_all = ["list", "questions", "save"])]
    pub(crate) details: bool,
    /// Print the results as JSON
    #[arg(long)]
    pub(crate) json: bool,
    /// Also write the charts to this file
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath)]
    pub(crate) svg: Option<PathBuf>,
    /// Use the hardware profiles and prices in this file
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath)]
    pub(crate) catalog: Option<PathBuf>,
    /// Instead of running the design, write it to a new .toml file, or as Mermaid to a .mmd or .md file
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath, conflicts_with_all = ["requirements", "json", "svg", "catalog"])]
    pub(crate) save: Option<PathBuf>,
    #[command(flatten)]
    pub(crate) own: super::interview::ScenarioFolderArgs,
    /// The diagram to review, counted from 1
    #[arg(long, value_name = "NUMBER", help_heading = ANSWERS, conflicts_with = "list")]
    pub(crate) diagram: Option<String>,
    /// The scenario that the design solves, such as kv, or other
    #[arg(long, value_name = "ID", help_heading = ANSWERS, conflicts_with = "list")]
    pub(crate) problem: Option<String>,
    /// The requests per second at the peak, such as 20k
    #[arg(long, value_name = "RATE", help_heading = ANSWERS, conflicts_with = "list")]
    pub(crate) rate: Option<String>,
    /// The fraction of the requests that are reads, such as 90%
    #[arg(long, value_name = "FRACTION", help_heading = ANSWERS, conflicts_with = "list")]
    pub(crate) reads: Option<String>,
    /// The stored data before replication, such as 2TB
    #[arg(long, value_name = "SIZE", help_heading = ANSWERS, conflicts_with = "list")]
    pub(crate) data: Option<String>,
    /// The size of one item, such as 1KB
    #[arg(long, value_name = "SIZE", help_heading = ANSWERS, conflicts_with = "list")]
    pub(crate) size: Option<String>,
    /// An operation's boxes in order, such as get=users,api,db
    #[arg(long, value_parser = parse_assignment, value_name = "OP=BOXES", help_heading = ANSWERS, conflicts_with = "list")]
    pub(crate) path: Vec<(String, String)>,
    /// Another answer, such as values=db, db.write=2 or part.gossip=absent
    #[arg(long, value_parser = parse_assignment, value_name = "NAME=VALUE", help_heading = ANSWERS, conflicts_with = "list")]
    pub(crate) set: Vec<(String, String)>,
}

const ANSWERS: &str = "Answers for the review";

fn parse_assignment(text: &str) -> Result<(String, String), &'static str> {
    let (name, value) = text
        .split_once('=')
        .ok_or("put = between the name and its value")?;
    Ok((name.trim().to_owned(), value.trim().to_owned()))
}

const EXAMPLE: &str = "\
Download a design from the course's whiteboard page, or write one like this:
  claims = [\"durable\", \"no stale reads\", \"p99 get under 10ms\"]
  arrows = [\"users -> api\", \"api -> redis\", \"api -> db\"]
  [boxes]
  users = { kind = \"client\" }
  api = { kind = \"service\", nodes = 12 }
  redis = { kind = \"cache\" }
  db = { kind = \"store\", architecture = \"raft\" }

The exit code is 1 if a claim or a requirement has a counterexample.
The findings of a review are advice, so they don't count.";
