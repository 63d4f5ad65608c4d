//! Arguments of the commands that run the engine: `tour`, `run`, `cluster`, `ring`, `store` and `torture`.

use std::path::PathBuf;

use clap::builder::TypedValueParser;
use clap::{Subcommand, ValueEnum, ValueHint};
use kvorum::base::internal::units::parse_integer;
use kvorum::base::limits::{NODES_MAX, TOKENS_PER_NODE_MAX, TORTURE_STEPS_MAX};
use kvorum::base::mutant::Mutant;
use kvorum::blocking::{PlacementKind, RealStore};
use kvorum::node::ReplicationMode;

use super::lenient::{Lenient, choice};
use super::parse_count;
use crate::exit::EXIT_CODES_HELP;
use crate::experiment::torture::modes::TortureMode;
use crate::experiment::torture::mutants::MutantName;

/// The maximum number of seeds in one torture run.
const SEEDS_MAX: usize = 100_000_000;
/// The default number of seeds in a torture run.
pub const SEEDS_USUAL: u64 = 1_000;
/// The minimum cluster size for a torture scenario.
const TORTURE_NODES_MIN: i64 = 3;

/// `kvorum tour`
#[derive(Clone, Debug, clap::Args)]
#[command(after_help = EXIT_CODES_HELP)]
pub struct TourArgs {
    /// Don't pause between steps
    #[arg(long)]
    pub fast: bool,
    /// Print the tour as a scenario script instead of running it
    #[arg(long)]
    pub script: bool,
}

/// `kvorum run`
#[derive(Clone, Debug, clap::Args)]
#[command(after_long_help = RUN_HELP)]
pub struct RunArgs {
    /// The script to run (a .kv file). Use `-` to read from standard input
    #[arg(value_hint = ValueHint::FilePath)]
    pub file: PathBuf,
    /// Print only the failed expectations and a summary
    #[arg(long, conflicts_with = "json")]
    pub check: bool,
    /// Print the result as JSON (see --help for the fields)
    #[arg(long)]
    pub json: bool,
    /// Write a space-time diagram of the run to this SVG file
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath)]
    pub svg: Option<PathBuf>,
    /// Open the run in your browser, where you can replay and edit it
    #[arg(long)]
    pub play: bool,
    /// Save the interactive player as a standalone HTML file that works offline
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath)]
    pub html: Option<PathBuf>,
    /// Override the random seed in the script's `cluster` line
    #[arg(long, value_parser = parse_integer::<u64>)]
    pub seed: Option<u64>,
    /// Override the replication mode in the script's `cluster` line, and ignore the settings of other modes
    #[arg(long, value_parser = replication_mode_parser())]
    pub mode: Option<ReplicationMode>,
}

/// Parses a replication mode by its name in scripts.
fn replication_mode_parser() -> impl TypedValueParser<Value = ReplicationMode> {
    let modes = ReplicationMode::NAMED;
    choice(modes.iter().map(|(name, _)| *name)).try_map(|name| {
        let named = modes.iter().find(|(known, _)| *known == name);
        named.map(|(_, mode)| *mode).ok_or("unknown mode")
    })
}

const RUN_HELP: &str = "\
Each line of a script is a command. To check what a command returns, follow it
with an arrow (`->`) and the expected result. Comments start with the `#`
character. For example:

    cluster nodes=5 replication=3 read=2 write=2 seed=7
    put cart milk via n1     -> ok
    kill n1
    get cart                 -> milk
    expect no-lost-writes

To compare architectures, run the same script with --mode leaderless, --mode
raft and --mode primary. A fault such as `kill owner(cart)` works in all three.

A failure of `kvorum torture --server` runs with `kvorum torture --replay`, and
a failure of your solution to an exercise with `kvorum exercise run`.

To see all commands and settings, run `kvorum cluster` and type `help`. You can
also run `kvorum learn` and open the page \"The scenario language\".

With --json, the output has these fields:
    file        the file name you passed
    seed        the value of --seed, or null
    mode        the value of --mode, or null
    passed      true if every expectation passed
    failed      the number of failed expectations
    trace_hash  a hash of the run (16 hex digits), which is the same in Rust,
                Python and Java
    steps       one object per executed line:
                  line      the line number, starting at 1
                  label     the `label:` before the command, or null
                  source    the line as written
                  printed   the actual result
                  expected  the expected result (after `->`), or null
                  detail    the error message, what a check skipped, or null
                  ok        false if the line failed
If the script is invalid, the output has an `error` field instead of `steps`.
That field contains the line, the column and a message. In this case, `passed`
is false and the exit code is 2.

Exit codes:
  0    every expectation passed
  1    an expectation failed
  2    the script is missing, unreadable or invalid
  3    the diagram can't be written";

/// `kvorum cluster`
#[derive(Clone, Debug, clap::Args)]
#[command(after_help = EXIT_CODES_HELP)]
pub struct ClusterArgs {
    /// The number of nodes
    #[arg(long, default_value_t = 5, value_parser = node_count_parser())]
    pub nodes: u32,
    /// The replication factor [default: 3, or the number of nodes if there are fewer than 3]
    #[arg(long, value_name = "N", value_parser = parse_integer::<usize>)]
    pub replication: Option<usize>,
    /// The number of replicas that must respond to a read (`levels.get` in a design) [default: a majority of N]
    #[arg(long, value_name = "R", value_parser = parse_integer::<usize>)]
    pub read: Option<usize>,
    /// The number of replicas that must acknowledge a write (`levels.put` in a design) [default: a majority of N]
    #[arg(long, value_name = "W", value_parser = parse_integer::<usize>)]
    pub write: Option<usize>,
    /// The random seed for the simulation
    #[arg(long, default_value_t = 7, value_parser = parse_integer::<u64>)]
    pub seed: u64,
    /// The replication mode (`architecture` in a design)
    #[arg(long, default_value = "leaderless", value_parser = replication_mode_parser())]
    pub mode: ReplicationMode,
}

/// The default number of nodes for drawing a ring. `NODES_COMPARED` is the default for `--compare`.
const NODES_DRAWN: u32 = 5;
const NODES_COMPARED: u32 = 10;
/// The default replication factor.
const COPIES_USUAL: u32 = 3;

impl ClusterArgs {
    /// Returns the replication factor from the command line, or the default.
    #[must_use]
    pub fn copies(&self) -> usize {
        replication_or_default(self.replication, self.nodes)
    }
}

impl RingArgs {
    /// Returns the number of nodes from the command line, or the default.
    #[must_use]
    pub fn nodes(&self) -> u32 {
        self.nodes.unwrap_or(match self.compare {
            true => NODES_COMPARED,
            false => NODES_DRAWN,
        })
    }

    /// Returns the replication factor from the command line, or the default.
    #[must_use]
    pub fn copies(&self) -> usize {
        replication_or_default(self.replication, self.nodes())
    }
}

pub(super) fn replication_or_default(given: Option<usize>, nodes: u32) -> usize {
    given.unwrap_or(nodes.min(COPIES_USUAL) as usize)
}

/// `kvorum ring`
#[derive(Clone, Debug, clap::Args)]
#[command(after_help = EXIT_CODES_HELP)]
pub struct RingArgs {
    /// The number of nodes [default: 5, or 10 with --compare]
    #[arg(long, value_parser = node_count_parser())]
    pub nodes: Option<u32>,
    /// The number of virtual nodes (tokens) on each node
    #[arg(long, default_value_t = 16, value_parser = Lenient(clap::value_parser!(u32).range(1..=i64::from(TOKENS_PER_NODE_MAX))))]
    pub tokens: u32,
    /// The number of availability zones. Nodes are assigned to zones in round-robin order
    #[arg(long, default_value_t = 1, value_parser = node_count_parser())]
    pub zones: u32,
    /// The replication factor [default: 3, or the number of nodes if there are fewer than 3]
    #[arg(long, value_name = "N", value_parser = parse_integer::<usize>)]
    pub replication: Option<usize>,
    /// The random seed for the positions of the virtual nodes
    #[arg(long, default_value_t = 7, value_parser = parse_integer::<u64>)]
    pub seed: u64,
    /// Show the replicas that store this key
    #[arg(long, default_value = "cart")]
    pub key: String,
    /// The partitioning strategy
    #[arg(long, default_value = "ring", value_parser = Lenient(clap::value_parser!(PlacementName)))]
    pub placement: PlacementName,
    /// Write a diagram of the ring to this SVG file
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath)]
    pub svg: Option<PathBuf>,
    /// Compare all strategies by load balance, lookup time and the amount of data that moves when a node joins
    #[arg(long, conflicts_with_all = ["svg", "placement", "key", "tokens"])]
    pub compare: bool,
    /// Print the ring or the comparison as JSON
    #[arg(long)]
    pub json: bool,
}

/// The path of a store's folder.
#[derive(Clone, Debug, clap::Args)]
pub struct Folder {
    /// The folder that contains the store
    #[arg(value_name = "PATH", value_hint = ValueHint::DirPath)]
    pub path: PathBuf,
}

/// The arguments of a store operation that prints a report.
#[derive(Clone, Debug, clap::Args)]
pub(crate) struct StoreReportArgs {
    #[command(flatten)]
    pub(crate) folder: Folder,
    /// Print the report as JSON
    #[arg(long)]
    pub(crate) json: bool,
}

/// The subcommands of `kvorum store`.
#[derive(Clone, Debug, Subcommand)]
pub(crate) enum StoreOperation {
    /// Show the levels, SSTables and disk usage (read-only)
    Stats(StoreReportArgs),
    /// Verify the checksums of all files (read-only)
    Verify(StoreReportArgs),
    /// Print the keys and values, separated by tabs (read-only). Non-ASCII bytes are shown as \xNN
    Dump {
        /// The store's folder.
        #[command(flatten)]
        folder: Folder,
        /// Print only the keys that start with this prefix (use \xNN for non-ASCII bytes)
        #[arg(long, default_value = "", hide_default_value = true)]
        prefix: String,
        /// The maximum number of key-value pairs to print
        #[arg(long, value_name = "COUNT", default_value_t = 1_000_000, value_parser = parse_integer::<u64>)]
        limit: u64,
    },
    /// Set the value of a key. The store is created if it doesn't exist
    Put {
        /// The store's folder.
        #[command(flatten)]
        folder: Folder,
        /// The key (use \xNN for non-ASCII bytes)
        key: String,
        /// The value (use \xNN for non-ASCII bytes)
        value: String,
    },
    /// Print the value of a key (read-only)
    Get {
        /// The store's folder.
        #[command(flatten)]
        folder: Folder,
        /// The key (use \xNN for non-ASCII bytes)
        key: String,
    },
    /// Load key-value pairs from `dump` output, TSV, CSV or JSON Lines, creating the store if needed
    Load {
        /// The store's folder.
        #[command(flatten)]
        folder: Folder,
        /// The input file, or - for standard input. Each row has a key and a value
        #[arg(default_value = "-", value_hint = ValueHint::FilePath)]
        file: PathBuf,
        /// How to read the input.
        #[command(flatten)]
        options: LoadOptions,
    },
    /// Run a full compaction, which removes overwritten, deleted and expired data
    Compact(StoreReportArgs),
    /// Recover the intact data from a damaged store. Damaged files are renamed, not deleted
    Repair(StoreReportArgs),
}

/// The options of `store load`.
#[derive(Clone, Copy, Debug, clap::Args)]
pub struct LoadOptions {
    /// The input format. By default, it is detected from the first line and the file extension
    #[arg(long, value_parser = Lenient(clap::value_parser!(LoadFormat)))]
    pub format: Option<LoadFormat>,
    /// The character between CSV columns. By default, it is detected from the first row
    #[arg(long, value_name = "CHAR", value_parser = parse_delimiter)]
    pub delimiter: Option<u8>,
    /// Skip the first row of a table, which contains column names
    #[arg(long)]
    pub header: bool,
    /// Load the first row as data, even if it is `key,value`
    #[arg(long, conflicts_with = "header")]
    pub no_header: bool,
}

/// The formats that `store load` reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum LoadFormat {
    /// A key, a tab and a value, with escapes such as \xNN, as `store dump` prints them
    Dump,
    /// A key, a tab and a value, stored exactly as written
    Tsv,
    /// Two columns, with optional double quotes around each field
    Csv,
    /// One JSON object per line, with the fields "key" and "value"
    Jsonl,
}

fn parse_delimiter(text: &str) -> Result<u8, String> {
    match text.as_bytes() {
        b"tab" | b"\\t" => Ok(b'\t'),
        [byte] if !b"\"\r\n".contains(byte) => Ok(*byte),
        _ => Err("use one ASCII character such as ';', or the word tab".to_owned()),
    }
}

/// The partitioning strategies that `--placement` accepts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum PlacementName {
    /// Consistent hashing with randomly placed virtual nodes
    Ring,
    /// Consistent hashing with virtual nodes placed to balance the load
    Allocated,
    /// 1,024 fixed partitions of equal size
    Partitions,
    /// 16,384 hash slots, with support for hash tags
    Slots,
    /// The key's hash modulo the number of nodes
    Modulo,
    /// Rendezvous (highest random weight) hashing
    Rendezvous,
    /// Jump consistent hashing
    Jump,
}

impl From<PlacementName> for PlacementKind {
    fn from(name: PlacementName) -> Self {
        match name {
            PlacementName::Ring => Self::Ring,
            PlacementName::Allocated => Self::Allocated,
            PlacementName::Partitions => Self::Partitions,
            PlacementName::Slots => Self::Slots,
            PlacementName::Modulo => Self::Modulo,
            PlacementName::Rendezvous => Self::Rendezvous,
            PlacementName::Jump => Self::Jump,
        }
    }
}

/// `kvorum torture`
#[derive(Clone, Debug, clap::Args)]
#[command(after_help = TORTURE_HELP)]
pub struct TortureArgs {
    /// The number of seeds to run, starting at seed 1 [default: 1000, or 500 with --mutant]
    #[arg(long, value_parser = parse_seed_count)]
    pub seeds: Option<u64>,
    /// Run only this seed [default: the value of the SEED environment variable, if it is set]
    #[arg(long, conflicts_with = "seeds", value_parser = parse_integer::<u64>)]
    pub seed: Option<u64>,
    /// The replication mode to test [default: leaderless, or raft with a mutant of Raft]
    #[arg(long, value_parser = Lenient(clap::value_parser!(TortureMode)))]
    pub mode: Option<TortureMode>,
    /// Test a cluster with the settings of a real store against that store's guarantees
    #[arg(long, value_name = "STORE", value_parser = store_parser(), conflicts_with_all = ["mode", "services", "server", "replay"])]
    pub like: Option<RealStore>,
    /// Print the generated scenario as a script for `kvorum run`
    #[arg(long, conflicts_with = "history")]
    pub script: bool,
    /// The number of requests and faults per scenario [default: 60]
    #[arg(long, value_parser = parse_step_count)]
    pub steps: Option<usize>,
    /// The number of nodes per cluster [default: 5, or 6 for redis and dynamodb]
    #[arg(long, value_parser = Lenient(clap::value_parser!(u32).range(TORTURE_NODES_MIN..=i64::from(NODES_MAX))))]
    pub nodes: Option<u32>,
    /// The number of threads [default: one per CPU core]
    #[arg(long, value_parser = Lenient(clap::value_parser!(u32).range(1..=256)))]
    pub threads: Option<u32>,
    /// Enable a deliberate bug (a mutant), then search for a short script that exposes it
    #[arg(long, value_name = "NAME", value_parser = Lenient(MutantName), hide_possible_values = true)]
    pub mutant: Option<Mutant>,
    /// List the mutants and what each one breaks
    #[arg(long, conflicts_with_all = ["seeds", "seed", "script", "mutant", "history"])]
    pub list_mutants: bool,
    /// Write the client requests and responses from one run to this file, in JSON Lines format
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath)]
    pub history: Option<PathBuf>,
    /// Simulate the Raft mode of `kvorum serve`, with Redis commands
    #[arg(long, conflicts_with_all = ["mode", "services"])]
    pub server: bool,
    /// Run a scenario that --server printed, from a file or from standard input (-)
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath, conflicts_with_all = [
        "mode", "services", "seeds", "seed", "steps", "nodes", "threads", "mutant", "list_mutants", "script",
    ])]
    pub replay: Option<PathBuf>,
    /// Also test the cache, routing, retries and regions, and in raft mode (the default) the data services
    #[arg(long, conflicts_with = "list_mutants")]
    pub services: bool,
    /// Print the summary or list of mutants as JSON
    #[arg(long, conflicts_with_all = ["script", "history"])]
    pub json: bool,
}

const TORTURE_HELP: &str = "\
Each seed generates one scenario with random cluster settings, requests and
faults. At the end, Kvorum removes all faults and checks the cluster's
guarantees. It runs every tenth scenario twice to check that the simulation is
deterministic. A failing scenario is reduced to a short script that you can
replay with `kvorum run`.

A seed gives a different scenario in each mode. With --mode all, the seeds take
turns: seed 1 tests raft, seed 2 primary, seed 3 leaderless, and so on.

With --server, the simulated nodes run the live server's code. The defaults
are 3 nodes and 10 steps, and each step is a fault. Run the printed scenarios
with --replay instead of `kvorum run`. The history has only GET and SET.

The --mutant option enables a deliberate bug and generates scenarios that can
trigger it. The exit code is 1 if a scenario exposes the bug, and 0 otherwise.
A bug in a service, such as forget-decision, implies --services.

The --history option requires --seed. It writes one JSON object for each
operation, with these fields:
    client, key, value
    op          get, get-local, put, delete, update or cas
    result      ok, conflict, failed, unknown or siblings
    call_ns     when the request was sent
    return_ns   when it returned, or null if the outcome is unknown
    token       the idempotency key, shared by all retries of one write
The object for a `cas` operation also contains the conditions, the edit and the
version that the operation created.

Exit codes:
  0    every seed passed
  1    a guarantee was violated
  2    invalid usage
  3    environment error (unwritable file)
  130  interrupted";

fn store_parser() -> impl TypedValueParser<Value = RealStore> {
    choice(RealStore::ALL.map(RealStore::name)).try_map(|name| name.parse::<RealStore>())
}

fn parse_seed_count(text: &str) -> Result<u64, String> {
    parse_count(text, SEEDS_MAX).map(|seeds| seeds as u64)
}

fn parse_step_count(text: &str) -> Result<usize, String> {
    parse_count(text, TORTURE_STEPS_MAX)
}

pub(super) fn node_count_parser() -> impl TypedValueParser<Value = u32> {
    Lenient(clap::value_parser!(u32).range(1..=i64::from(NODES_MAX)))
}
