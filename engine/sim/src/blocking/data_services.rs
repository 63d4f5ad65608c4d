//! The client API of the data services: transactions, the change stream, indexes, large values and migrations.

use bytes::Bytes;
use kvorum_services::{
    DataServices, MigrationSettings, ServiceCall, ServiceCommand, ServiceProcess, ServiceReply,
    ServiceStatus, WorkerKind,
};

use super::cluster::Cluster;
use super::config::owners_needed;
use super::options::Ticket;
use super::setting_spec::check_mode;
use super::settings::ClusterConfig;
use super::tickets::{OpenRequest, TicketResult};
use crate::base::id::RequestId;
use crate::base::limits::TICKETS_MAX;
use crate::base::time::Mono;
use crate::check::{Asked, Operation, Outcome, Promise};
use crate::data_services::{DataHost, data_host_mut, execute_effects, start_attempt};
use crate::node::service_call::KeyChange;
use crate::node::{Answer, Level, ReplicationMode, full_key};
use crate::services::{ReplyTo, enter_first_stage};
use crate::sim::{EndedRequest, MachineClock, World, WorldConfig};
use crate::{Code, Error, NodeId, Result};

/// Separates the idempotency keys of transactions from those of single-key writes in the history.
const TRANSACTION_TOKEN: u64 = 1 << 63;

/// Runs the data services of a Raft cluster. [`Cluster::services`] returns it.
///
/// ```
/// use kvorum::blocking::{ServiceCommand, TransactionItem};
/// use kvorum::node::Edit;
/// use kvorum::script::{RunOptions, run};
///
/// let mut cluster = run("bank.kv", "cluster mode=raft\nput alice 100", &RunOptions::default())?.cluster;
/// let items = vec![
///     TransactionItem::new("alice", Some(Edit::Add(-30))),
///     TransactionItem::new("bob", Some(Edit::Add(30))),
/// ];
/// cluster.services().run(ServiceCommand::Transact { items, token: None, timeout: None })?;
/// assert_eq!(cluster.get(b"alice", &Default::default())?.values, ["70"]);
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Debug)]
pub struct ServicesHandle<'a>(pub(super) &'a mut Cluster);

impl ServicesHandle<'_> {
    /// Runs a command, and advances virtual time until it has a result.
    ///
    /// # Errors
    /// Returns [`Error::Conflict`] if a condition fails, and [`Error::Unavailable`] if a key is locked or a partition
    /// is down. Nothing has changed in these cases. Returns [`Error::Ambiguous`] if the command may still take effect.
    /// Also see [`ServicesHandle::start`].
    pub fn run(&mut self, command: ServiceCommand) -> Result<ServiceReply> {
        let ticket = self.start(command)?;
        self.wait(ticket)
    }

    /// Starts a command and returns immediately.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] or [`Error::TooLarge`] if the command is invalid or the cluster doesn't use
    /// Raft, and [`Error::Unavailable`] for a transaction while the coordinator is down, unless the clients have a retry
    /// policy. Nothing has changed then. The error is [`Error::Ambiguous`] if an earlier attempt with the same idempotency
    /// key may take effect.
    pub fn start(&mut self, command: ServiceCommand) -> Result<Ticket> {
        let started = self.submit(command);
        self.0.time_rejection(started)
    }

    fn submit(&mut self, command: ServiceCommand) -> Result<Ticket> {
        self.get_or_create_host()?;
        let cluster = &mut *self.0;
        if cluster.tickets.count() >= TICKETS_MAX {
            let detail = format!("{TICKETS_MAX} requests were started and not waited for");
            return Err(Error::Overloaded { detail });
        }
        let mut target = None;
        match &command {
            ServiceCommand::Transact { .. } if cluster.config.ttl.is_some() => {
                return Err(Error::invalid(
                    "a transaction can't write keys that expire; remove the cluster's ttl=",
                ));
            }
            ServiceCommand::PutBlob { .. } if cluster.config.ttl.is_some() => {
                cluster.world.warn("the cluster's ttl= has no effect on a large value, which stays until 'blob delete'");
            }
            ServiceCommand::StartMigration(settings) => {
                target = Some(configure_target_cluster(cluster, settings)?)
            }
            ServiceCommand::Kill(ServiceProcess::TargetNodes(nodes)) => {
                set_nodes_running(&mut cluster.world, nodes, false)?
            }
            ServiceCommand::Restart(ServiceProcess::TargetNodes(nodes)) => {
                set_nodes_running(&mut cluster.world, nodes, true)?
            }
            _ => {}
        }
        let world = &mut cluster.world;
        let (called, id, region) = (
            world.now,
            RequestId(world.request_next),
            world.services.client_region,
        );
        let request = data_host_mut(world).services.to_client_request(&command)?;
        let summary = request
            .as_ref()
            .map(|it| summarize_command(&command, it.kind.writes()));
        // An uploader that has crashed can't retry.
        let can_retry = world.services.client.is_some()
            && !matches!(
                command,
                ServiceCommand::PutBlob {
                    crash_after: Some(_),
                    ..
                }
            );
        let retried = request.filter(|_| can_retry);
        let effects = match retried {
            Some(_) => Vec::new(),
            None => start_attempt(world, (id, region), command.clone(), ReplyTo::User(id))
                .inspect_err(|error| {
                    if let Some((description, writes)) = &summary {
                        cluster.record_rejection(description, *writes, region, error);
                        cluster.journal.record_line(|| command.to_string());
                    }
                })?,
        };
        let world = &mut cluster.world;
        if let Some((config, node_offset)) = target {
            data_host_mut(world).target = Some(world.add_cluster(config, node_offset)?);
            world.services.mark_partition_map_stale();
        }
        world.request_next += 1;
        world.services.waiting_users += 1;
        data_host_mut(world)
            .commands
            .insert(id, (command.clone(), None));
        match retried {
            Some(request) => {
                enter_first_stage(world, Box::new(ServiceCall::new(id, region, request)))
            }
            None => execute_effects(world, effects),
        }

        let operations = record_transaction_in_history(cluster, &command)?;
        let count = operations.iter().flatten().count();
        let open = OpenRequest {
            called,
            request: summary.map(|(description, writes)| {
                cluster.record_request(&description, (count, writes), region)
            }),
            command: Some(operations),
            ..OpenRequest::default()
        };
        cluster
            .journal
            .record_started(Ticket(id), || command.to_string());
        cluster.tickets.open.insert(Ticket(id), open);
        Ok(Ticket(id))
    }

    /// Advances virtual time until a started command has its result, and returns it.
    ///
    /// # Errors
    /// Same as [`ServicesHandle::run`]. Also fails if the ticket was already awaited.
    pub fn wait(&mut self, ticket: Ticket) -> Result<ServiceReply> {
        match self.0.run_until_finished(ticket)? {
            TicketResult::Service(result) => result,
            _ => Err(Error::invalid(
                "this request is not a command of the services",
            )),
        }
    }

    /// Returns the services' settings and progress.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if the cluster doesn't use Raft.
    pub fn status(&mut self) -> Result<ServiceStatus> {
        Ok(self.get_or_create_host()?.services.status().clone())
    }

    /// Returns each locked key, with the number of the transaction that holds it.
    ///
    /// # Errors
    /// Same as [`ServicesHandle::status`].
    pub fn locked_keys(&mut self) -> Result<Vec<(Bytes, u64)>> {
        Ok(self.get_or_create_host()?.history.locked_keys())
    }

    /// Returns the records that a consumer has received, in order and with any repeats.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if there is no such consumer, or if the run was too long to keep them.
    pub fn delivered_changes(&mut self, consumer: &str) -> Result<&[KeyChange]> {
        if !self
            .status()?
            .workers
            .get(consumer)
            .is_some_and(|it| matches!(it.kind, WorkerKind::Consumer(_)))
        {
            return Err(Error::invalid(format!(
                "there is no consumer '{consumer}'; create it first, like: consumer create {consumer}"
            )));
        }
        let history = &self.get_or_create_host()?.history;
        history
            .check_complete()
            .map_err(|it| Error::invalid(it.words))?;
        Ok(history.delivered_changes(consumer))
    }

    /// Returns the services, and creates them on first use.
    pub(super) fn get_or_create_host(&mut self) -> Result<&mut DataHost> {
        let Cluster { world, config, .. } = &mut *self.0;
        world.check_not_stopped()?;
        check_mode(
            "this command",
            &[ReplicationMode::Raft],
            config.leaders.mode,
        )?;
        if world.services.data.is_none() {
            let mut services =
                DataServices::new(config.leaders.partitions, config.timeout, config.mutant);
            services.set_wall_origin(MachineClock::default().wall(Mono(0)));
            world.services.data = Some(Box::new(DataHost::new(services, world)));
            world.services.submit = Some(super::requests::submit_to_node);
        }
        Ok(data_host_mut(world))
    }
}

/// Returns a command's description for the history, and the number of keys that it writes.
fn summarize_command(command: &ServiceCommand, is_write: bool) -> (String, usize) {
    let writes = match command {
        ServiceCommand::Transact { items, .. } => {
            items.iter().filter(|it| it.edit.is_some()).count()
        }
        _ => usize::from(is_write),
    };
    (command.to_string(), writes)
}

/// Returns the settings of a migration's new cluster, and the number before that of its first node. It spans the same
/// regions as the old one, and has the same parts and Raft settings.
fn configure_target_cluster(
    cluster: &mut Cluster,
    settings: &MigrationSettings,
) -> Result<(WorldConfig, u32)> {
    let (mut leaders, mut nodes) = (cluster.config.leaders, settings.nodes);
    leaders.partitions = settings.partitions;
    if (1..leaders.regions.count).contains(&nodes) {
        nodes = leaders.regions.count;
        cluster.world.warn(&format!(
            "the new cluster gets {nodes} nodes, because it needs one in each region"
        ));
    }
    let default = ClusterConfig::default();
    let config = ClusterConfig {
        nodes,
        replication: default.replication.min(nodes as usize),
        seed: !cluster.config.seed,
        ttl: cluster.config.ttl,
        leaders,
        switches: cluster.config.switches,
        ..default
    };
    let mut target = config.to_world_config()?;
    let node_offset = cluster.world.next_node_offset(nodes)?;
    target.placement = config.initial_placement(node_offset)?;
    Ok((target, node_offset))
}

/// Crashes or restarts nodes of a migration's new cluster. Those that are already in that state stay as they are.
fn set_nodes_running(world: &mut World, nodes: &[NodeId], is_running: bool) -> Result<()> {
    let target = data_host_mut(world)
        .target
        .ok_or_else(|| Error::invalid("there is no second cluster; begin with: migration start"))?;
    let find = |node: &NodeId| {
        world.find_node_in(target, *node).ok_or_else(|| {
            Error::invalid(format!(
                "there is no {node} in the new cluster; 'show migration' lists its nodes"
            ))
        })
    };
    for node in nodes.iter().map(find).collect::<Result<Vec<_>>>()? {
        match (world.is_up(node), is_running) {
            (true, false) => world.kill(node)?,
            (false, true) => world.restart(node)?,
            _ => {}
        }
    }
    Ok(())
}

/// Records each item of a transaction as a request for its key, so that the checkers of single keys see it too.
fn record_transaction_in_history(
    cluster: &mut Cluster,
    command: &ServiceCommand,
) -> Result<Vec<Option<usize>>> {
    let mut open = |key: &Bytes, asked, token: Option<u64>| {
        cluster.history.open(Operation {
            client: 0,
            session: None,
            via: cluster.pick_coordinator(None).unwrap_or(NodeId(1)),
            key: full_key(0, key),
            asked,
            token: token.map(|token| token ^ TRANSACTION_TOKEN),
            level: Level::Serial,
            quorum: owners_needed(Level::Serial, cluster.config.replication),
            expires: false,
            promise: Promise::Strict,
            called: cluster.now(),
            ended: None,
            outcome: Outcome::Open,
        })
    };
    let mut operations = Vec::new();
    match command {
        ServiceCommand::Transact { items, token, .. } => {
            for item in items {
                let asked = item.edit.clone().map(|edit| Asked::Cas {
                    conditions: item.conditions.clone(),
                    edit,
                });
                operations.push(
                    asked
                        .map(|asked| open(&item.key, asked, *token))
                        .transpose()?,
                );
            }
        }
        ServiceCommand::TransactRead(keys, _) => {
            for key in keys {
                operations.push(Some(open(key, Asked::Get, None)?));
            }
        }
        _ => {}
    }
    Ok(operations)
}

/// Records the end of a command's operations, and returns its result.
pub(super) fn finish_command(
    cluster: &mut Cluster,
    id: RequestId,
    operations: &[Option<usize>],
    ended: &EndedRequest,
) -> Result<ServiceReply> {
    let reply = data_host_mut(&mut cluster.world)
        .commands
        .remove(&id)
        .and_then(|(_, reply)| reply);
    let mut result = ended
        .result
        .clone()
        .map(|_| reply.expect("a command that succeeds must have a reply"));
    if let Ok(ServiceReply::Values(values)) = &mut result {
        // Only the checker needs the partition's version for a missing key. A condition sees it as 0.
        values
            .iter_mut()
            .filter(|it| it.value.is_none())
            .for_each(|it| it.version = 0);
    }
    for (index, operation) in operations.iter().copied().enumerate() {
        let outcome = match &result {
            Ok(ServiceReply::Committed(items) | ServiceReply::Values(items)) => Ok(Answer {
                values: items[index].value.iter().cloned().collect(),
                version: items[index].version,
                ..Answer::default()
            }),
            Err(error) if error.code() == Code::Ambiguous => Err(error.clone()),
            // Another key may have caused the abort, so it says nothing about this key's conditions.
            _ => Err(Error::Unavailable {
                detail: String::new(),
            }),
        };
        operation
            .into_iter()
            .for_each(|number| cluster.history.close(number, ended.at, &outcome));
    }
    result
}
