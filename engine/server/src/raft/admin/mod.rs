//! The part of a Raft node that serves its operator: the commands that describe the node, and the files through which
//! the `kvorum` command injects faults and changes the members.

mod backup;
mod config;
mod health;
mod info;
mod metrics;
mod topology;
mod watcher;

pub use health::disk_warning_field;

use std::net::SocketAddr;
use std::rc::Rc;
use std::sync::Arc;

use bytes::Bytes;
use kvorum::replication::GroupConfig;
use kvorum::ring::slot;
use kvorum::{Error, NodeId, Result};
use kvorum_keyspace::data::describe_store_damage;
use kvorum_keyspace::host::ShardHost;
use kvorum_keyspace::resp::Resp;
use kvorum_keyspace::resp::words::{display_argument, lowercase_argument};
use kvorum_keyspace::session::{NodeCommands, SessionStats};
use kvorum_keyspace::shard::shard_of_slot;

use self::backup::OpenBackups;
use self::health::LoggedHealth;
use self::watcher::FolderWatcher;
use super::scrubber::StoreScrubber;
use super::storage::NodeStorage;
use crate::cluster::{ClusterFolder, LivePlan, format_nodes};
use crate::disk::LoaderPool;
use crate::driver::{LOW_DISK_BYTES, log};
use crate::front::FrontEnd;

/// What the node's log last said about a shard.
#[derive(Clone, Debug, Default)]
struct LoggedShard {
    leader: Option<NodeId>,
    members: GroupConfig,
    problem: Option<Error>,
}

#[derive(Debug)]
pub(super) struct RaftAdmin {
    folder: ClusterFolder,
    plan: LivePlan,
    id: NodeId,
    storage: Arc<NodeStorage>,
    incarnation: u32,
    front: Rc<FrontEnd>,
    wants_refresh: bool,
    /// The file operations with which the event loop's thread opened the store.
    pub(super) disk_waits_at_start: u64,
    /// Whether the node has lost its store and isn't a voter of every shard again yet.
    is_refilling: bool,
    logged: Vec<LoggedShard>,
    leader_changes: u64,
    backups: OpenBackups,
    scrubber: StoreScrubber,
    watcher: FolderWatcher,
    logged_health: LoggedHealth,
}

impl RaftAdmin {
    pub(super) fn new(
        front: &Rc<FrontEnd>,
        plan: &LivePlan,
        storage: &Arc<NodeStorage>,
        loader: &Arc<LoaderPool>,
        incarnation: u32,
    ) -> Result<Self> {
        let (folder, id) = (&front.folder, front.id);
        Ok(Self {
            folder: folder.clone(),
            plan: plan.clone(),
            id,
            storage: Arc::clone(storage),
            incarnation,
            front: Rc::clone(front),
            wants_refresh: true,
            disk_waits_at_start: 0,
            is_refilling: folder.recovery_files(id).is_refilling(),
            logged: vec![LoggedShard::default(); plan.shards()],
            leader_changes: 0,
            backups: OpenBackups::new(&storage.store, loader),
            scrubber: StoreScrubber::start(storage, &folder.store(id))?,
            watcher: FolderWatcher::start(folder.clone(), id)?,
            logged_health: LoggedHealth::default(),
        })
    }

    /// Follows changes to the members and the faults, and logs what has changed in the shards.
    ///
    /// # Errors
    /// Fails if a replica has diverged. The node must then stop, and it discards its store when it restarts.
    pub(super) fn refresh_cluster_state(&mut self, host: &mut ShardHost) -> Result<()> {
        self.wants_refresh = false;
        let polled = self.watcher.state().settings.take();
        if polled.is_some_and(|(plan, faults)| {
            !plan.has_same_nodes(&self.plan) || !self.front.has_faults(&faults)
        }) {
            // The poll may be older than a reload that `kvorum fault` has asked for, so the files are read again. If that
            // fails, their last contents still apply.
            drop(self.reload_plan_and_faults());
        }
        host.set_members(self.plan.members().iter().copied());
        // All nodes share this folder, so a request can fail because another node ran out of space first.
        let is_low = self
            .watcher
            .state()
            .free_bytes
            .is_some_and(|free| free < LOW_DISK_BYTES);
        host.likely_cause = is_low.then(|| {
            let folder = self.folder.0.display();
            format!("the disk that holds {folder} is full or almost full, so free some space")
        });
        self.backups.close_idle();
        self.log_shard_changes(host);
        self.refresh_health(host);
        if let Some(shard) = host
            .replicas()
            .iter()
            .position(|replica| replica.status().diverged)
        {
            self.folder.recovery_files(self.id).set_diverged(true)?;
            return Err(Error::corruption(format!(
                "the log of shard {shard} contradicts the leader's"
            )));
        }
        if self.is_refilling
            && is_voter_in_all_shards(host)
            && self.folder.recovery_files(self.id).finish_refill().is_ok()
        {
            self.is_refilling = false;
            log(format_args!(
                "{} has been refilled, and votes again",
                self.id
            ));
        }
        Ok(())
    }

    /// Returns whether [`refresh_cluster_state`](Self::refresh_cluster_state) should run now, because `kvorum fault` has changed the faults.
    pub(super) fn should_refresh(&self) -> bool {
        self.wants_refresh
    }

    fn reload_plan_and_faults(&mut self) -> Result<()> {
        self.plan = self.folder.plan()?;
        self.front.reload_faults(&self.plan)
    }

    fn log_shard_changes(&mut self, host: &ShardHost) {
        for (shard, (replica, logged)) in host.replicas().iter().zip(&mut self.logged).enumerate() {
            let (leader, term) = (host.leader(shard), replica.status().hard.term);
            if leader != logged.leader {
                logged.leader = leader;
                self.leader_changes += u64::from(leader.is_some());
                match leader {
                    Some(leader) => log(format_args!(
                        "shard {shard}: {leader} is the leader in term {term}"
                    )),
                    None => log(format_args!("shard {shard}: no leader is reachable")),
                }
            }
            if *replica.members() != logged.members {
                logged.members = replica.members().clone();
                let voters = format_nodes(logged.members.voters.iter().map(|id| id.node));
                let learners = format_nodes(logged.members.learners.iter().map(|id| id.node));
                log(format_args!(
                    "shard {shard}: voters [{voters}], learners [{learners}]"
                ));
            }
            if replica.problem().map(Error::to_string)
                != logged.problem.as_ref().map(Error::to_string)
            {
                logged.problem = replica.problem().cloned();
                match &logged.problem {
                    Some(problem) => log(format_args!("shard {shard}: {problem}")),
                    None => log(format_args!("shard {shard}: the problem is resolved")),
                }
            }
        }
    }

    fn kvorum_command(
        &mut self,
        host: &ShardHost,
        words: &[Bytes],
    ) -> core::result::Result<Resp, Resp> {
        let shard_of = |key: &Bytes| shard_of_slot(slot(key), host.replicas().len());
        match (&*subcommand(words), words.get(2..).unwrap_or_default()) {
            ("owners", [key]) => {
                let voters = &host.replicas()[shard_of(key)].members().voters;
                Ok(Resp::array(voters.iter().map(|id| Resp::text(id.node))))
            }
            ("leader", [key]) => Ok(host.leader(shard_of(key)).map(Resp::text).into()),
            ("scrub", []) => {
                self.scrubber.request_pass();
                Ok(Resp::OK)
            }
            ("faults", []) => {
                self.wants_refresh = true;
                Ok(self.reload_plan_and_faults().map(|()| Resp::OK)?)
            }
            _ => Err(unknown_subcommand_error(
                words,
                "LEADER key, OWNERS key, SCRUB or FAULTS",
            )),
        }
    }
}

impl NodeCommands for RaftAdmin {
    fn run(
        &mut self,
        host: &mut ShardHost,
        stats: &SessionStats,
        client: u64,
        words: &[Bytes],
    ) -> Resp {
        let reply = match &*lowercase_argument(&words[0]) {
            "info" => self.info_command(host, stats, &words[1..]),
            "config" => self.config_command(words),
            "cluster" => self.cluster_command(host, words),
            "role" => Ok(self.role_command(host)),
            "lastsave" => Ok(Resp::Integer(self.storage.last_sync_unix_seconds() as i64)),
            "backup" => self.backups.run_subcommand(host, client, words),
            "kvorum" => self.kvorum_command(host, words),
            _ => Err(Resp::err(format_args!(
                "unknown command '{}'",
                display_argument(&words[0])
            ))),
        };
        reply.unwrap_or_else(|error| match &error {
            Resp::Error(text) if text.starts_with("ERR corruption") => {
                describe_store_damage(self.id, &self.storage.store).map_or(error, Resp::err)
            }
            _ => error,
        })
    }

    fn disconnected(&mut self, client: u64) {
        self.backups.close(client);
    }

    fn address(&self, node: NodeId) -> SocketAddr {
        self.plan.address(node)
    }
}

/// Returns whether this node is a voter of every shard.
fn is_voter_in_all_shards(host: &ShardHost) -> bool {
    let mut replicas = host.replicas().iter();
    replicas.all(|replica| replica.members().voters.contains(&host.options().id))
}

/// Returns the number of keys in this node's replicas, in all databases.
fn count_keys(host: &ShardHost) -> Result<u64> {
    Ok(metrics::database_key_counts(host)?
        .iter()
        .map(|counts| counts.keys)
        .sum())
}

fn subcommand(words: &[Bytes]) -> String {
    words
        .get(1)
        .map(|word| lowercase_argument(word))
        .unwrap_or_default()
}

fn unknown_subcommand_error(words: &[Bytes], known: &str) -> Resp {
    let asked = words
        .get(1)
        .map(|word| display_argument(word))
        .unwrap_or_default();
    Resp::err(format_args!(
        "unknown subcommand or wrong number of arguments for '{asked}'. {} supports {known}.",
        display_argument(&words[0]).to_uppercase()
    ))
}
