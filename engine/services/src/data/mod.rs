//! The data services, which build transactions, a change stream, indexes, large values and migrations on a Raft cluster.
//!
//! Each protocol has its own file. This one checks a command against the services' state and starts its task.

mod blob;
mod command;
mod handover;
mod index;
mod migration;
mod runtime;
mod settings;
mod store;
mod stream;
mod transaction;

use core::fmt;
use core::time::Duration;

use bytes::Bytes;
use kvorum_base::id::RequestId;
use kvorum_base::limits::{BLOB_CHUNKS_MAX, REQUESTS_PENDING_MAX, STREAM_READERS_MAX};
use kvorum_base::mutant::Mutant;
use kvorum_base::time::{Mono, Wall};
use kvorum_base::{Error, Result};
use kvorum_node::node::service_call::{KeyChange, fenced_tables};
use kvorum_node::node::{Answer, RegionId, Request, RequestKind, full_key};

use crate::events::DataServiceEvent;
pub use command::{ServiceCommand, ServiceProcess, ServiceReply, TransactionItem, VersionedValue};
use runtime::{Executor, Io, Process};
pub use settings::{
    BlobSettings, ConsumerSettings, CoordinatorSettings, CoordinatorStatus, CrashPoint,
    IndexSettings, MIGRATION_WORKER, MigrationMethod, MigrationSettings, ServiceStatus, WorkerKind,
    WorkerStatus,
};
use store::UNTIL_DONE;

/// How long a client waits for a transaction, or for the setup of a stream reader.
const TIMEOUT_DEFAULT: Duration = Duration::from_secs(5);
const CUTOVER_TIMEOUT_DEFAULT: Duration = Duration::from_secs(10);

/// What the services know about the cluster.
#[derive(Clone, Copy, Debug)]
struct StoreSettings {
    /// The number of initial partitions.
    partitions: u32,
    /// The timeout of each request.
    timeout: Duration,
    mutant: Option<Mutant>,
    /// What the services' wall clock showed at time zero.
    wall_origin: Wall,
}

/// The cluster that a service's request is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ClusterRole {
    /// The cluster that serves the key to clients.
    Serving,
    /// The new cluster of a migration.
    Target,
}

/// Where in the network a service runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ServicePlace {
    /// Beside the clients of a region. It moves when they do.
    Region(RegionId),
    /// In a region that is neither down nor cut off, as a standby is.
    AnyHealthyRegion,
}

/// An effect that the data services ask their driver for.
#[derive(Debug)]
#[non_exhaustive]
pub enum ServiceEffect {
    /// Sends a request, whose result goes to [`DataServices::deliver_result`] with this tag.
    Send(u64, ClusterRole, Box<Request>),
    /// Calls [`DataServices::deliver_result`] with this tag after a delay.
    SetTimer(u64, Duration),
    /// Calls [`DataServices::time_out_command`] for a command after a delay.
    SetDeadline(RequestId, Duration),
    /// Answers a command.
    Reply(RequestId, Result<ServiceReply>),
    /// Describes a step for the trace.
    Event(DataServiceEvent),
    /// The named reader will get every later change.
    Subscribed(String),
    /// The named consumer has received a record.
    Delivered(String, Box<KeyChange>),
    /// A transaction has written this key, which a cache treats like any other write.
    Written(Bytes),
    /// Removes a key, or all keys, from every cache.
    Evict(Option<Bytes>),
    /// Wraps an effect that uses the network, if the driver has said where its clients are.
    #[doc(hidden)]
    From(ServicePlace, Box<Self>),
}

/// All data services of one cluster, as a state machine without I/O.
pub struct DataServices(Executor);

impl fmt::Debug for DataServices {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("DataServices").finish_non_exhaustive()
    }
}

impl DataServices {
    /// Creates the services for a cluster with this many initial partitions, and this timeout for each request.
    #[must_use]
    pub fn new(partitions: u32, timeout: Duration, mutant: Option<Mutant>) -> Self {
        Self(Executor::new(StoreSettings {
            partitions,
            timeout,
            mutant,
            wall_origin: Wall(0),
        }))
    }

    /// Sets what a correct wall clock showed at time zero, so that a migration can tell which keys have expired.
    pub fn set_wall_origin(&mut self, origin: Wall) {
        self.0.io.store.wall_origin = origin;
    }

    /// Runs later commands, and the workers that they create, in `region`.
    #[doc(hidden)]
    pub fn set_client_region(&mut self, region: RegionId) {
        self.0.io.place = Some(ServicePlace::Region(region));
    }

    /// Crashes the transactions and the workers that run beside a region's clients.
    #[doc(hidden)]
    pub fn crash_region(&mut self, now: Mono, region: RegionId) -> Vec<ServiceEffect> {
        self.0.set_time(now);
        let (io, status) = (&self.0.io, self.status().clone());
        transaction::kill_coordinator_in(io, region);
        for (name, worker) in &status.workers {
            let has_finished = name == MIGRATION_WORKER && status.cutover_took.is_some();
            let is_running = worker.start.is_some() && !worker.is_down && !has_finished;
            if is_running && worker.place == Some(ServicePlace::Region(region)) {
                stream::crash_worker(io, name, false);
            }
        }
        self.0.take_effects()
    }

    /// Returns the request that stands for a command in a [`RetryingClient`](crate::RetryingClient), or `None` if the
    /// command comes from an operator instead of a client.
    ///
    /// # Errors
    /// Fails if the command is invalid, so that no retry can help.
    #[doc(hidden)]
    pub fn to_client_request(&self, command: &ServiceCommand) -> Result<Option<Request>> {
        command.validate()?;
        let (key, writes) = match command {
            ServiceCommand::Transact { items, .. } => (&items[0].key, true),
            ServiceCommand::TransactRead(keys, _) => (&keys[0], false),
            ServiceCommand::PutBlob { key, .. } | ServiceCommand::DeleteBlob(key) => (key, true),
            ServiceCommand::Query(_, key) | ServiceCommand::GetBlob(key) => (key, false),
            _ => return Ok(None),
        };
        check_command_preconditions(&self.0.io, command)?;
        let kind = match writes {
            true => RequestKind::Delete { context: None },
            // Like a scan, a command is too expensive to hedge.
            false => RequestKind::Scan { to: None, limit: 0 },
        };
        // A command takes several round trips, so it has its own deadline.
        Ok(Some(Request {
            timeout: Duration::MAX,
            ..self.0.io.build_request(full_key(0, key), kind)
        }))
    }

    /// Returns the services' settings and progress. Drop the result before the next call.
    pub fn status(&self) -> impl core::ops::Deref<Target = ServiceStatus> {
        self.0.io.service_status()
    }

    /// Starts a command, which gets exactly one [`ServiceEffect::Reply`]. The driver itself creates a migration's new
    /// cluster, and crashes its nodes.
    ///
    /// # Errors
    /// Fails, without changing anything, if the command is invalid or its service can't accept it now.
    pub fn start(
        &mut self,
        now: Mono,
        id: RequestId,
        command: ServiceCommand,
    ) -> Result<Vec<ServiceEffect>> {
        command.validate()?;
        let is_fault = matches!(
            command,
            ServiceCommand::Kill(_) | ServiceCommand::Restart(_)
        );
        if self.0.task_count() >= REQUESTS_PENDING_MAX && !is_fault {
            let detail =
                format!("the services already have {REQUESTS_PENDING_MAX} commands in progress");
            return Err(Error::Overloaded { detail });
        }
        self.0.set_time(now);
        let io = &self.0.io;
        let (process, timeout) = admit_command(io, &command)?;
        let may_write = !matches!(command, ServiceCommand::TransactRead(..));
        io.register_command(id, process.clone(), may_write, timeout);
        io.spawn(process, |io| async move {
            io.reply(id, run_command(&io, id, command).await);
            Ok(())
        });
        Ok(self.0.take_effects())
    }

    /// Delivers the result of a request, or any result for a timer.
    pub fn deliver_result(
        &mut self,
        now: Mono,
        tag: u64,
        result: Result<Answer>,
    ) -> Vec<ServiceEffect> {
        self.0.set_time(now);
        self.0.deliver_result(tag, result);
        self.0.take_effects()
    }

    /// Fails a command that has reached its deadline, unless it has been answered.
    pub fn time_out_command(&mut self, id: RequestId) -> Vec<ServiceEffect> {
        self.0
            .io
            .abandon_command(id, "some partitions did not answer in time");
        self.0.take_effects()
    }

    /// Repeats a client's write in the new cluster, if a migration with dual writes is in progress.
    pub fn mirror_write_to_target(&mut self, now: Mono, request: &Request) -> Vec<ServiceEffect> {
        self.0.set_time(now);
        if let Ok(settings) = find_migration(&self.0.io)
            && settings.method == MigrationMethod::DualWrites
            && fenced_tables(self.status().fence).is_empty()
        {
            migration::mirror_write_to_target(&self.0.io, &settings, request.clone());
        }
        self.0.take_effects()
    }
}

/// Checks a command against the services' state. Returns the process that runs it and, if its task can retry forever,
/// how long the client waits.
fn admit_command(io: &Io, command: &ServiceCommand) -> Result<(Process, Option<Duration>)> {
    check_command_preconditions(io, command)?;
    match command {
        ServiceCommand::Transact { timeout, .. } | ServiceCommand::TransactRead(_, timeout) => {
            if io.service_status().coordinator.is_down {
                let detail =
                    "the transaction coordinator is down, and no standby has taken over; try again, or restart it"
                        .to_owned();
                return Err(Error::Unavailable { detail });
            }
            return Ok((
                Process::Coordinator(io.place),
                timeout.or(Some(TIMEOUT_DEFAULT)),
            ));
        }
        ServiceCommand::ConfigureStream(retention) => io.service_status().retention = *retention,
        ServiceCommand::CreateConsumer(name, it) => {
            add_worker(io, name, WorkerKind::Consumer(*it))?
        }
        ServiceCommand::CreateIndex(name, it) => {
            add_worker(io, name, WorkerKind::Index(it.clone()))?
        }
        ServiceCommand::StartMigration(it) => {
            add_worker(io, MIGRATION_WORKER, WorkerKind::Migration(*it))?
        }
        _ => return Ok((Process::Client, None)),
    }
    Ok((Process::Client, Some(TIMEOUT_DEFAULT)))
}

fn check_command_preconditions(io: &Io, command: &ServiceCommand) -> Result<()> {
    match command {
        ServiceCommand::Transact { .. }
            if find_migration(io).is_ok_and(|it| it.method == MigrationMethod::DualWrites) =>
        {
            Err(Error::invalid(
                "dual writes can't repeat a transaction in the new cluster; use method=stream",
            ))
        }
        ServiceCommand::CancelMigration
            if find_migration(io).is_ok()
                && io.with_worker(MIGRATION_WORKER, |it| it.start.is_none()) =>
        {
            Err(Error::Unavailable {
                detail: "the migration is still starting; let some time pass, and try again"
                    .to_owned(),
            })
        }
        ServiceCommand::CreateConsumer(..) | ServiceCommand::CreateIndex(..)
            if find_migration(io).is_ok()
                && !fenced_tables(io.service_status().fence).is_empty() =>
        {
            Err(Error::Unavailable {
                detail: "a cutover is in progress; try again after it".to_owned(),
            })
        }
        ServiceCommand::Query(name, _) => find_index(io, name).map(drop),
        ServiceCommand::PutBlob {
            value, crash_after, ..
        } => match value.len().div_ceil(io.service_status().blobs.chunk_bytes) {
            chunks if chunks > BLOB_CHUNKS_MAX => Err(Error::invalid(format!(
                "the value needs {chunks} chunks, and the limit is {BLOB_CHUNKS_MAX}; use larger chunks"
            ))),
            chunks if *crash_after > Some(chunks) => Err(Error::invalid(format!(
                "crash= must be at most {chunks}, which is the value's number of chunks"
            ))),
            _ => Ok(()),
        },
        ServiceCommand::VerifyMigration => find_migration(io).map(drop),
        ServiceCommand::CutOver(_) | ServiceCommand::CancelMigration => find_migration(io)
            .and_then(|_| match fenced_tables(io.service_status().fence) {
                [] => Ok(()),
                _ => Err(Error::invalid(
                    "a cutover is already in progress; wait for it",
                )),
            }),
        ServiceCommand::Kill(process) | ServiceCommand::Restart(process) => match process {
            ServiceProcess::Index(name) if find_index(io, name)?.is_local => Err(Error::invalid(
                "a local index has no worker, because each partition maintains its own part",
            )),
            ServiceProcess::Consumer(name) => {
                match io.service_status().workers.get(name).map(|it| &it.kind) {
                    Some(WorkerKind::Consumer(_)) => Ok(()),
                    _ => Err(not_found_error("consumer", name)),
                }
            }
            ServiceProcess::Migration => find_migration(io).map(drop),
            _ => Ok(()),
        },
        _ => Ok(()),
    }
}

async fn run_command(io: &Io, id: RequestId, command: ServiceCommand) -> Result<ServiceReply> {
    let active = &migration::connect_to_active_cluster(io);
    match &command {
        ServiceCommand::Transact { items, token, .. } => {
            io.service_status().coordinator.last_transaction += 1;
            let number = io.service_status().coordinator.last_transaction;
            io.service_status()
                .coordinator
                .running
                .insert(number, io.place);
            let result = transaction::run_write_transaction(io, (id, number), items, *token).await;
            io.service_status().coordinator.running.remove(&number);
            return result;
        }
        ServiceCommand::TransactRead(keys, _) => {
            return transaction::run_read_transaction(io, keys).await;
        }
        ServiceCommand::ConfigureCoordinator(settings) => {
            let before =
                core::mem::replace(&mut io.service_status().coordinator.settings, *settings);
            if !before.recovery {
                transaction::start_standby(io);
            }
        }
        ServiceCommand::KillCoordinatorAfter(point) => {
            io.service_status().coordinator.crash_point = Some(*point)
        }
        ServiceCommand::ConfigureStream(_) => {
            stream::enable_change_stream(active, UNTIL_DONE).await?
        }
        ServiceCommand::CreateConsumer(name, _) => {
            stream::subscribe_to_changes(active, name).await?
        }
        ServiceCommand::CreateIndex(name, settings) => {
            index::create_index(active, name, settings).await?
        }
        ServiceCommand::Query(name, term) => {
            return index::query_index(active, name, &find_index(io, name)?, term).await;
        }
        ServiceCommand::ConfigureBlobs(settings) => io.service_status().blobs = *settings,
        ServiceCommand::PutBlob {
            key,
            value,
            crash_after,
        } => blob::put(io, key, value, *crash_after).await?,
        ServiceCommand::GetBlob(key) => return blob::get(io, key).await.map(ServiceReply::Blob),
        ServiceCommand::DeleteBlob(key) => blob::delete(io, key).await?,
        ServiceCommand::CollectChunks => {
            return blob::delete_orphaned_chunks(io)
                .await
                .map(ServiceReply::Count);
        }
        ServiceCommand::StartMigration(_) => {
            stream::subscribe_to_changes(io, MIGRATION_WORKER).await?
        }
        ServiceCommand::VerifyMigration => {
            return migration::find_mismatched_keys(io, &find_migration(io)?, false)
                .await
                .map(ServiceReply::Keys);
        }
        ServiceCommand::CancelMigration => migration::cancel(io),
        ServiceCommand::CutOver(timeout) => {
            migration::cut_over(
                io,
                &find_migration(io)?,
                timeout.unwrap_or(CUTOVER_TIMEOUT_DEFAULT),
            )
            .await?;
        }
        ServiceCommand::Kill(process) | ServiceCommand::Restart(process) => {
            let stays_down = matches!(command, ServiceCommand::Kill(_));
            match process {
                ServiceProcess::Coordinator if stays_down => transaction::kill_coordinator(io),
                ServiceProcess::Coordinator => {
                    transaction::start_coordinator(io, DataServiceEvent::CoordinatorRestarted)
                }
                ServiceProcess::Consumer(name) | ServiceProcess::Index(name) => {
                    stream::crash_worker(io, name, stays_down)
                }
                ServiceProcess::Migration => stream::crash_worker(io, MIGRATION_WORKER, stays_down),
                ServiceProcess::TargetNodes(nodes) => {
                    io.report(DataServiceEvent::TargetNodesChanged {
                        nodes: nodes.clone(),
                        is_up: !stays_down,
                    })
                }
            }
        }
    }
    Ok(ServiceReply::Done)
}

fn add_worker(io: &Io, name: &str, kind: WorkerKind) -> Result<()> {
    let workers = &mut io.service_status().workers;
    let problem = if let Some(worker) = workers.get(name) {
        format!("the {} already exists", worker.display_name(name))
    } else if workers.len() == STREAM_READERS_MAX {
        format!("a cluster can have at most {STREAM_READERS_MAX} consumers and indexes")
    } else {
        workers.insert(name.to_owned(), WorkerStatus::new(kind, io.place));
        return Ok(());
    };
    Err(Error::invalid(problem))
}

fn not_found_error(kind: &str, name: &str) -> Error {
    Error::invalid(format!(
        "there is no {kind} '{name}'; create it first, like: {kind} create {name}"
    ))
}

fn find_index(io: &Io, name: &str) -> Result<IndexSettings> {
    match io.service_status().workers.get(name).map(|it| &it.kind) {
        Some(WorkerKind::Index(settings)) => Ok(settings.clone()),
        _ => Err(not_found_error("index", name)),
    }
}

/// Returns the settings of the migration in progress.
fn find_migration(io: &Io) -> Result<MigrationSettings> {
    let status = io.service_status();
    match status.workers.get(MIGRATION_WORKER).map(|it| &it.kind) {
        _ if status.cutover_took.is_some() => {
            Err(Error::invalid("the migration has already cut over"))
        }
        Some(WorkerKind::Migration(settings)) => Ok(*settings),
        _ => Err(Error::invalid(
            "no migration is in progress; begin with: migration start",
        )),
    }
}
