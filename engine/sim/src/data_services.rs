//! Drives the data services.
//!
//! A client's command passes through the retry policy like any other request. Each attempt runs in the client's region,
//! and its requests to the store pass through the router.

use core::time::Duration;
use std::collections::BTreeMap;

use bytes::Bytes;
use kvorum_services::internal::ServicePlace;
use kvorum_services::{
    ClusterRole, DataServices, ServiceCall, ServiceCommand, ServiceEffect, ServiceReply,
};

use crate::base::id::RequestId;
use crate::base::time::Mono;
use crate::check::services::ServiceHistory;
use crate::clusters::ClusterId;
use crate::groups::GroupDetail;
use crate::node::service_call::{AppliedEvent, KeyChange, PARTITION_CALLS};
use crate::node::{Answer, PartitionId, RegionId, Request};
use crate::regional_services::{Invalidation, home_region, send_invalidation};
use crate::services::{self, ReplyTo, ServiceEvent, schedule_service_event};
use crate::trace::internal::DataServiceEvent;
use crate::world::World;
use crate::{Code, Error, NodeId, Result};

/// The number of transactions' idempotency keys that the clients remember. Past it, any key may have been used before.
const REMEMBERED_TOKENS_MAX: usize = 1 << 20;

/// Something that happens to the data services at a scheduled time.
#[derive(Debug)]
pub(crate) enum DataEvent {
    Timer(u64),
    Deadline(RequestId),
}

/// One attempt at a command, which has no result yet.
#[derive(Debug)]
struct CommandAttempt {
    origin: RequestId,
    command: ServiceCommand,
    caller: ReplyTo,
    called: Mono,
    /// Its number in the services' history.
    number: usize,
}

/// The data services of a simulation, which exist from their first command on.
#[derive(Debug)]
pub(crate) struct DataHost {
    pub(crate) services: DataServices,
    pub(crate) history: ServiceHistory,
    /// The new cluster of a migration, before and after its cutover.
    pub(crate) target: Option<ClusterId>,
    /// The commands whose results haven't been collected, each with its reply once an attempt has succeeded.
    pub(crate) commands: BTreeMap<RequestId, (ServiceCommand, Option<ServiceReply>)>,
    attempts: BTreeMap<RequestId, CommandAttempt>,
    attempt_count: u64,
    /// For each idempotency key, the number of attempts that have committed or still may.
    tokens: BTreeMap<u64, usize>,
    /// The commit index of each serving partition when the history began to follow it.
    baseline: BTreeMap<PartitionId, u64>,
    /// The latest expiry of each key in the new cluster before the cutover. The old cluster may not have seen it yet.
    early_expiries: BTreeMap<Bytes, KeyChange>,
    /// The last node that failed a request, in each cluster and region.
    failed_nodes: BTreeMap<(ClusterId, RegionId), NodeId>,
}

impl DataHost {
    pub(crate) fn new(services: DataServices, world: &World) -> Self {
        Self {
            services,
            history: ServiceHistory::default(),
            target: None,
            commands: BTreeMap::new(),
            attempts: BTreeMap::new(),
            attempt_count: 0,
            tokens: BTreeMap::new(),
            baseline: commit_indexes(world),
            early_expiries: BTreeMap::new(),
            failed_nodes: BTreeMap::new(),
        }
    }

    /// Keeps a failed attempt from claiming that nothing changed, if another one with its idempotency key may commit.
    fn error_for_transaction(&self, command: &ServiceCommand, error: Error) -> Error {
        let is_in_doubt = idempotency_key(command).is_some_and(|token| {
            self.tokens
                .get(&token)
                .map_or(self.tokens.len() == REMEMBERED_TOKENS_MAX, |attempts| {
                    *attempts > 0
                })
        });
        match error {
            Error::Unavailable { detail } | Error::Overloaded { detail } if is_in_doubt => {
                Error::Ambiguous {
                    detail: format!(
                        "another attempt with this token may take effect, although this one failed: {detail}"
                    ),
                }
            }
            other => other,
        }
    }
}

fn idempotency_key(command: &ServiceCommand) -> Option<u64> {
    match command {
        ServiceCommand::Transact { token, .. } => *token,
        _ => None,
    }
}

fn commit_indexes(world: &World) -> BTreeMap<PartitionId, u64> {
    let mut indexes = BTreeMap::new();
    for group in world.partition_groups(GroupDetail::Logs) {
        indexes.insert(
            group.range.id,
            world.serving_cluster().raft.commit_index(group.range.id),
        );
    }
    indexes
}

pub(crate) fn data_host_mut(world: &mut World) -> &mut DataHost {
    let host = world.services.data.as_deref_mut();
    host.expect("the data services must outlive their requests and timers")
}

/// Starts an attempt at a command. The caller must execute the effects.
pub(crate) fn start_attempt(
    world: &mut World,
    (origin, region): (RequestId, RegionId),
    command: ServiceCommand,
    caller: ReplyTo,
) -> Result<Vec<ServiceEffect>> {
    let (called, host) = (world.now, data_host_mut(world));
    let id = RequestId(host.attempt_count);
    host.services.set_client_region(region);
    let effects = host.services.start(called, id, command.clone());
    let effects = effects.map_err(|error| host.error_for_transaction(&command, error))?;
    if let Some(token) = idempotency_key(&command)
        && (host.tokens.len() < REMEMBERED_TOKENS_MAX || host.tokens.contains_key(&token))
    {
        *host.tokens.entry(token).or_default() += 1;
    }
    let number = host.history.record_command(&command, called);
    host.history.record_origin(number, &command, origin);
    host.attempt_count += 1;
    host.attempts.insert(
        id,
        CommandAttempt {
            origin,
            command,
            caller,
            called,
            number,
        },
    );
    Ok(effects)
}

/// Runs the attempt that the retry policy has sent, and returns true, if it stands for a command.
pub(crate) fn try_run_as_command(world: &mut World, call: &ServiceCall, caller: ReplyTo) -> bool {
    let host = world.services.data.as_ref();
    let Some((mut command, _)) = host.and_then(|it| it.commands.get(&call.origin)).cloned() else {
        return false;
    };
    if let ServiceCommand::Transact { token, .. } = &mut command {
        *token = token.or(call.request.token.map(|it| it.0));
    }
    match start_attempt(world, (call.origin, call.region), command, caller) {
        Ok(effects) => execute_effects(world, effects),
        Err(error) => services::reply_to_caller(world, caller, Err(error)),
    }
    true
}

fn finish_attempt(world: &mut World, id: RequestId, result: Result<ServiceReply>) {
    let (now, host) = (world.now, data_host_mut(world));
    let attempt = host
        .attempts
        .remove(&id)
        .expect("the services must answer each attempt once");
    host.history.record_reply(
        attempt.number,
        &attempt.command,
        (attempt.called, now),
        &result,
    );
    let result = match result {
        Ok(reply) => {
            host.commands
                .insert(attempt.origin, (attempt.command, Some(reply)));
            Ok(Answer::default())
        }
        Err(error) => {
            if let Some(attempts) =
                idempotency_key(&attempt.command).and_then(|it| host.tokens.get_mut(&it))
            {
                *attempts -= usize::from(error.code() != Code::Ambiguous);
            }
            Err(host.error_for_transaction(&attempt.command, error))
        }
    };
    services::reply_to_caller(world, attempt.caller, result);
}

/// Passes the events that a node's replicas have applied to the checkers, if its cluster serves the default table.
pub(crate) fn record_applied_events(world: &mut World, node: NodeId) {
    let (Some(host), Some(machine)) = (&mut world.services.data, world.hosts.get_mut(node)) else {
        return;
    };
    let (is_serving, is_target) = (
        machine.cluster == world.serving,
        Some(machine.cluster) == host.target,
    );
    for (partition, index, event) in machine
        .process
        .iter_mut()
        .flat_map(|it| it.replica.take_applied_events())
    {
        if is_serving && Some(&index) > host.baseline.get(&partition) {
            host.history.record_event(event);
        } else if let AppliedEvent::Changed(change, _) = event
            && is_target
            && change.new.is_none()
            && change.old.as_ref().is_some_and(|it| it.deadline.is_some())
        {
            if is_serving {
                host.history.record_expiry_if_current(*change);
            } else if host
                .early_expiries
                .get(&change.key)
                .is_none_or(|it| it.revision() < change.revision())
            {
                host.early_expiries.insert(change.key.clone(), *change);
            }
        }
    }
}

pub(crate) fn handle_data_event(world: &mut World, event: DataEvent) {
    let (now, host) = (world.now, data_host_mut(world));
    let effects = match event {
        DataEvent::Timer(tag) => host
            .services
            .deliver_result(now, tag, Ok(Answer::default())),
        DataEvent::Deadline(id) => host.services.time_out_command(id),
    };
    execute_effects(world, effects);
}

/// Delivers a result to the services. `node` is the node that got the request, if any did.
pub(crate) fn on_reply(world: &mut World, tag: u64, node: Option<NodeId>, result: Result<Answer>) {
    if let Some(node) = node
        && result
            .as_ref()
            .is_err_and(|error| error.code() != Code::Conflict)
    {
        let place = (
            world.cluster_id_of(node),
            world.network.regions.region_of(node),
        );
        data_host_mut(world).failed_nodes.insert(place, node);
    }
    let now = world.now;
    let effects = data_host_mut(world)
        .services
        .deliver_result(now, tag, result);
    execute_effects(world, effects);
}

pub(crate) fn execute_effects(world: &mut World, effects: Vec<ServiceEffect>) {
    for effect in effects {
        match effect {
            ServiceEffect::From(place, effect) => send_over_network(world, place, *effect),
            ServiceEffect::SetTimer(tag, delay) => {
                schedule_service_event(world, delay, ServiceEvent::Data(DataEvent::Timer(tag)))
            }
            ServiceEffect::SetDeadline(id, delay) => {
                schedule_service_event(world, delay, ServiceEvent::Data(DataEvent::Deadline(id)))
            }
            ServiceEffect::Reply(id, result) => finish_attempt(world, id, result),
            ServiceEffect::Event(event) => {
                world.report(&event);
                match event {
                    DataServiceEvent::CutoverFinished { .. } => serve_from_target(world),
                    DataServiceEvent::MigrationCanceled => discard_target(world),
                    _ => {}
                }
            }
            ServiceEffect::Subscribed(name) => {
                data_host_mut(world).history.record_subscription(name)
            }
            ServiceEffect::Delivered(name, change) => {
                data_host_mut(world).history.record_delivery(&name, *change)
            }
            other => unreachable!("the simulator must execute every effect, but not {other:?}"),
        }
    }
}

fn send_over_network(world: &mut World, place: ServicePlace, effect: ServiceEffect) {
    let home = home_region(world, place);
    let region = world.services.router().regions.serving_region(home);
    match effect {
        ServiceEffect::Send(tag, role, request) => {
            send_to_store(world, (home, region), tag, role, *request)
        }
        ServiceEffect::Written(key) => {
            send_invalidation(world, region, &Invalidation::Written(key))
        }
        ServiceEffect::Evict(key) => send_invalidation(world, region, &Invalidation::Evict(key)),
        other => unreachable!("the network must carry every placed effect, but not {other:?}"),
    }
}

fn send_to_store(
    world: &mut World,
    (home, region): (RegionId, RegionId),
    tag: u64,
    role: ClusterRole,
    request: Request,
) {
    let (caller, is_partition_call) = (
        ReplyTo::Data(tag, None),
        request.key.first() == Some(&PARTITION_CALLS),
    );
    let cluster = match role {
        ClusterRole::Target => data_host_mut(world).target,
        // Such a call names one of the first cluster's partitions, even if a cutover has overtaken it.
        _ if is_partition_call => Some(ClusterId::FIRST),
        _ => Some(world.serving),
    };
    let Some(cluster) = cluster else {
        let detail = "the migration was canceled; start it again".to_owned();
        return services::schedule_attempt_reply(
            world,
            caller,
            Duration::ZERO,
            Err(Error::Unavailable { detail }),
        );
    };
    let mut call = ServiceCall::new(RequestId(tag), home, request);
    call.failed_node = data_host_mut(world)
        .failed_nodes
        .get(&(cluster, region))
        .copied();
    services::route_to_node(world, cluster, call, caller);
}

fn serve_from_target(world: &mut World) {
    world.serving = data_host_mut(world)
        .target
        .expect("a cutover must have a new cluster");
    world.services.mark_partition_map_stale();
    let (baseline, host) = (commit_indexes(world), data_host_mut(world));
    host.baseline = baseline;
    for change in core::mem::take(&mut host.early_expiries).into_values() {
        host.history.record_expiry_if_current(change);
    }
}

fn discard_target(world: &mut World) {
    let host = data_host_mut(world);
    host.early_expiries.clear();
    if let Some(target) = host.target.take() {
        world.remove_cluster(target);
    }
}

/// Repeats a client's write in the new cluster, if a migration with dual writes is in progress.
pub(crate) fn mirror_write(world: &mut World, call: &ServiceCall) {
    if world.services.is_migrating()
        && call.request.kind.writes()
        && call.request.key.first() == Some(&0)
    {
        let (now, host) = (world.now, data_host_mut(world));
        host.services.set_client_region(call.region);
        let effects = host.services.mirror_write_to_target(now, &call.request);
        execute_effects(world, effects);
    }
}
