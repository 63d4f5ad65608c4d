//! Chooses the replication mode and the kind of scenario for each seed.

use clap::ValueEnum;
use kvorum::base::mutant::Mutant;
use kvorum::blocking::RealStore;
use kvorum::check::History;
use kvorum::node::ReplicationMode;
use kvorum::script::torture::{Plan, history_in, run_seed_in, script_in, services, stores};
use kvorum_keyspace_sim::{DEFAULT_PLAN, MUTANTS, TableScenario};

use super::summary::SeedReport;

/// The value of `kvorum torture --mode`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum TortureMode {
    /// Quorums without a leader
    Leaderless,
    /// One Raft group per partition
    Raft,
    /// A primary with asynchronous replicas
    Primary,
    /// Each seed in turn uses the next mode
    All,
}

/// The kind of scenario that a seed generates.
#[derive(Clone, Debug)]
pub(super) enum ScenarioFamily {
    /// Requests to the store, in the mode that `--mode` chooses.
    Store(Option<TortureMode>),
    /// Requests to the store and its services, in the chosen mode.
    Services(TortureMode),
    /// Requests to a cluster that imitates a real store.
    Like(RealStore),
    /// Redis commands for the live server's default table.
    Table,
    /// One given scenario for that table.
    Replay(TableScenario),
}

impl ScenarioFamily {
    pub(super) fn default_plan(&self) -> Plan {
        match self {
            Self::Store(_) | Self::Services(_) => Plan::default(),
            Self::Like(store) => Plan {
                nodes: store.config().nodes.max(Plan::default().nodes),
                ..Plan::default()
            },
            Self::Table | Self::Replay(_) => DEFAULT_PLAN,
        }
    }

    pub(super) fn mutants(&self) -> &'static [Mutant] {
        match self {
            Self::Store(_) | Self::Services(_) | Self::Like(_) => Mutant::ALL,
            Self::Table | Self::Replay(_) => MUTANTS,
        }
    }

    pub(super) fn run_seed(&self, seed: u64, plan: &Plan) -> kvorum::Result<SeedReport> {
        match *self {
            Self::Store(mode) => {
                run_seed_in(mode_for_seed(mode, plan, seed), seed, plan).map(Into::into)
            }
            Self::Services(mode) => {
                services::run_seed_in(mode_for_seed(Some(mode), plan, seed), seed, plan)
                    .map(Into::into)
            }
            Self::Like(store) => stores::run_seed(store, seed, plan).map(Into::into),
            Self::Table => Ok(TableScenario::generate(seed, plan)?.run_and_shrink().into()),
            Self::Replay(ref scenario) => Ok(scenario.run().into()),
        }
    }

    pub(super) fn script_for_seed(&self, seed: u64, plan: &Plan) -> kvorum::Result<String> {
        match *self {
            Self::Store(mode) => script_in(mode_for_seed(mode, plan, seed), seed, plan),
            Self::Services(mode) => {
                services::script_in(mode_for_seed(Some(mode), plan, seed), seed, plan)
            }
            Self::Like(store) => stores::script(store, seed, plan),
            Self::Table => Ok(TableScenario::generate(seed, plan)?.to_string()),
            Self::Replay(ref scenario) => Ok(scenario.to_string()),
        }
    }

    pub(super) fn history_for_seed(&self, seed: u64, plan: &Plan) -> kvorum::Result<History> {
        match *self {
            Self::Store(mode) => history_in(mode_for_seed(mode, plan, seed), seed, plan),
            Self::Services(mode) => {
                services::history_in(mode_for_seed(Some(mode), plan, seed), seed, plan)
            }
            Self::Like(store) => stores::history(store, seed, plan),
            Self::Table => Ok(TableScenario::generate(seed, plan)?.run().registers),
            Self::Replay(ref scenario) => Ok(scenario.run().registers),
        }
    }

    /// Returns the option that generates this seed's scenario again, with a leading space, if it needs one.
    pub(super) fn replay_option(&self, seed: u64, plan: &Plan) -> String {
        match *self {
            Self::Store(None) => String::new(),
            Self::Store(mode) => format!(" --mode {}", mode_for_seed(mode, plan, seed)),
            Self::Services(TortureMode::Raft) => " --services".to_owned(),
            Self::Services(mode) => format!(
                " --mode {} --services",
                mode_for_seed(Some(mode), plan, seed)
            ),
            Self::Like(store) => format!(" --like {store}"),
            Self::Table | Self::Replay(_) => " --server".to_owned(),
        }
    }
}

/// Returns the mode that `seed` runs in. Without a choice, it is leaderless unless the plan injects a Raft bug.
fn mode_for_seed(choice: Option<TortureMode>, plan: &Plan, seed: u64) -> ReplicationMode {
    let modes = plan.modes();
    match choice {
        None => modes[0],
        Some(TortureMode::Leaderless) => ReplicationMode::Leaderless,
        Some(TortureMode::Raft) => ReplicationMode::Raft,
        Some(TortureMode::Primary) => ReplicationMode::Primary,
        Some(TortureMode::All) => modes[(seed % modes.len() as u64) as usize],
    }
}
