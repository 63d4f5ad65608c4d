//! Implements the operations that Java calls on a simulated cluster.

use std::sync::Mutex;

use bytes::Bytes;
use kvorum::base::limits::{CONTEXT_BYTES_MAX, NODES_MAX, VALUE_BYTES_MAX};
use kvorum::blocking::internal::all_setting_specs;
use kvorum::blocking::{
    Cluster, ClusterConfig, Conflict, Context, EndedRun, FailedCheck, GetOptions, PlacementKind,
    PutOptions, Read, owners_needed,
};
use kvorum::check::Verdict;
use kvorum::crdt::Change;
use kvorum::draw::{self, SpacetimeOptions};
use kvorum::node::{Level, ReadRepair};
use kvorum::script::{RunOptions, Session, replay, set_cluster};
use kvorum::sim::trace::Trace;
use kvorum::{Error, NodeId};

use crate::data_services::handle_data_service_op;
use crate::failure::Failure;
use crate::leaders;
use crate::op::Op;
use crate::parts::{self, Interrupts};
use crate::registers;
use crate::registry::Registry;
use crate::request::{NAME_BYTES_MAX, Request, TEXT_BYTES_MAX, parse_level};
use crate::response::Response;
use crate::ring;
use crate::scenario::{write_error, write_step};
use crate::sent::{self, SentRequests};
use crate::services;
use crate::topology;

/// The open clusters. Each has its own lock, so a long-running call on one cluster does not block the others.
static CLUSTERS: Registry<Mutex<OpenCluster>> = Registry::new();

/// The native state behind a Java cluster handle.
struct OpenCluster {
    state: State,
    sent: SentRequests,
    interrupts: Interrupts,
}

enum State {
    Running(Box<Session>),
    /// The cluster has been shut down. Its trace and its replay script are still available.
    Ended(Box<EndedRun>),
}

impl OpenCluster {
    fn start(request: &mut Request<'_>) -> Result<Self, Failure> {
        let config = read_config(request)?;
        let interrupts = Interrupts::default();
        let stop = interrupts.stop_signal();
        let own = parts::read_custom_parts(request, &stop)?;
        let mut cluster = Cluster::with_parts(config, own, stop)?;
        cluster.world().check_not_stopped()?;
        cluster.keep_journal();
        Ok(Self {
            state: State::Running(Box::new(Session::on(cluster))),
            sent: SentRequests::new(),
            interrupts,
        })
    }

    fn session(&mut self) -> Result<&mut Session, Failure> {
        match &mut self.state {
            State::Running(session) => Ok(session),
            State::Ended(_) => Err(Error::Closed.into()),
        }
    }

    fn take_notices(&mut self) -> Vec<String> {
        let cluster = self.session().ok().and_then(|it| it.cluster_mut().ok());
        cluster.map_or_else(Vec::new, |it| it.world_mut().take_notices())
    }

    /// Shuts the cluster down and keeps the record of its run. Does nothing if it is already shut down.
    fn shut_down(&mut self) -> Result<(), Failure> {
        let State::Running(session) = &mut self.state else {
            return Ok(());
        };
        let session = core::mem::replace(&mut **session, Session::new(&RunOptions::default()));
        let ended = session.into_cluster()?.into_run();
        self.state = State::Ended(Box::new(ended));
        Ok(())
    }
}

/// The width of a text diagram, in columns. The Python binding uses the same width.
const TEXT_COLUMNS: usize = 100;
/// The maximum number of rows that a scan fetches per page. The Python binding uses the same size.
const PAGE_ROWS: usize = 100;
/// The conflict resolution modes, in the order of the constants of `dev.kvorum.Conflict`, which is also the order of
/// [`Conflict::NAMED`].
const CONFLICTS: [Conflict; Conflict::NAMED.len()] = {
    let mut conflicts = [Conflict::Siblings; Conflict::NAMED.len()];
    let mut place = 0;
    while place < conflicts.len() {
        conflicts[place] = Conflict::NAMED[place].1;
        place += 1;
    }
    conflicts
};
/// The kinds of CRDT update. Java sends a kind as its index in this enum.
#[derive(Clone, Copy, Debug)]
enum ChangeKind {
    Insert,
    Remove,
    Set,
    Assign,
    Unset,
}
/// The key placement strategies, in the order of the constants of `dev.kvorum.Placement`.
const PLACEMENTS: [PlacementKind; 7] = [
    PlacementKind::Ring,
    PlacementKind::Modulo,
    PlacementKind::Rendezvous,
    PlacementKind::Jump,
    PlacementKind::Allocated,
    PlacementKind::Partitions,
    PlacementKind::Slots,
];

/// Performs a cluster operation: starts a cluster, closes one, or dispatches the request to an open one. Sets
/// `notices` to the engine's new notices, even if the operation fails.
pub(crate) fn handle_cluster_op(
    op: Op,
    request: &mut Request<'_>,
    notices: &mut Vec<String>,
) -> Result<Response, Failure> {
    match op {
        Op::ClusterStart => {
            let mut cluster = OpenCluster::start(request)?;
            *notices = cluster.take_notices();
            Ok(Response::new().put_number(CLUSTERS.register(Mutex::new(cluster))))
        }
        Op::ClusterDefaults => {
            let config = match (read_store_defaults(request)?, request.read_number("nodes")?) {
                (store, 0) => store,
                (store, nodes) => scaled_to(store, nodes),
            };
            Ok(write_config(Response::new(), &config))
        }
        Op::ClusterClose => {
            CLUSTERS.unregister(request.read_handle()?);
            Ok(Response::new())
        }
        _ => {
            let open = CLUSTERS.find_by_handle(request.read_handle()?)?;
            let mut open = match open.lock() {
                Ok(open) => open,
                // An earlier panic poisoned the lock. Shutting such a cluster down still succeeds, but keeps no record
                // of the run.
                Err(_) if op == Op::ClusterEnd => return Ok(Response::new()),
                Err(_) => return Err(Failure::poisoned()),
            };
            let answer = query_closed_cluster(op, &open, request)
                .unwrap_or_else(|| dispatch_to_open_cluster(op, &mut open, request));
            *notices = open.take_notices();
            if answer.is_err() && open.interrupts.take_interrupted() {
                return Err(Failure::interrupted());
            }
            answer
        }
    }
}

/// Answers a trace or replay-script request for a cluster that has been shut down. Returns `None` for any other
/// operation, or if the cluster is still running.
fn query_closed_cluster(
    op: Op,
    open: &OpenCluster,
    request: &mut Request<'_>,
) -> Option<Result<Response, Failure>> {
    let State::Ended(ended) = &open.state else {
        return None;
    };
    match op {
        Op::ToScript => Some(Ok(
            Response::new().put_str(&replay(&ended.config, &ended.journal))
        )),
        op if op.is_trace_op() => Some(query_trace(op, &ended.trace, request)),
        _ => None,
    }
}

fn dispatch_to_open_cluster(
    op: Op,
    open: &mut OpenCluster,
    request: &mut Request<'_>,
) -> Result<Response, Failure> {
    match op {
        Op::ClusterEnd => {
            open.shut_down()?;
            return Ok(Response::new());
        }
        Op::Script => {
            let line = request.read_str("line", TEXT_BYTES_MAX)?;
            let step = match open.session()?.execute("<line>", 1, line) {
                Ok(step) => step,
                Err(error) => return Ok(write_error(Response::new().put_bool(false), &error)),
            };
            let none = || Failure::invalid("this line has no command");
            let response = Response::new().put_bool(true);
            return step
                .as_ref()
                .map(|step| write_step(response, step))
                .ok_or_else(none);
        }
        _ => {}
    }
    // Move `sent` out of `open`, so that it can be borrowed mutably at the same time as the cluster.
    let mut sent = core::mem::take(&mut open.sent);
    let cluster = open.session()?.cluster_mut()?;
    let answer = dispatch_cluster_op(op, cluster, &mut sent, request);
    // Check whether a user-supplied component failed. The operation may not have noticed if the failure happened in its
    // last event, or if no virtual time passed.
    let unbroken = cluster.world().check_not_stopped();
    open.sent = sent;
    unbroken?;
    answer
}

fn dispatch_cluster_op(
    op: Op,
    cluster: &mut Cluster,
    sent: &mut SentRequests,
    request: &mut Request<'_>,
) -> Result<Response, Failure> {
    match op {
        Op::Send => sent::start_request(cluster, sent, request),
        Op::Told => {
            let read = cluster.wait(sent::read_ticket(sent, request)?)?;
            Ok(encode_read_result(read, cluster))
        }
        Op::ToScript => Ok(Response::new().put_str(&replay(cluster.config(), cluster.journal()))),
        Op::Put | Op::Get | Op::Delete | Op::Change => run_client_request(op, cluster, request),
        Op::Increment | Op::Cas | Op::CasDelete => registers::update_register(op, cluster, request),
        Op::AcquireLease | Op::RenewLease | Op::ReleaseLease => {
            registers::handle_lease_op(op, cluster, request)
        }
        Op::Join
        | Op::Leave
        | Op::Replace
        | Op::ChangeMember
        | Op::SetCopies
        | Op::CancelMove
        | Op::RunUntilMoved
        | Op::Topology => topology::handle_topology_op(op, cluster, request),
        Op::ClusterConfig
        | Op::Now
        | Op::Nodes
        | Op::IsUp
        | Op::Owners
        | Op::Peek
        | Op::CheckConverged
        | Op::CheckNoLostWrites
        | Op::CheckLinearizable
        | Op::CheckCausal
        | Op::CheckNoResurrection
        | Op::CheckTopology
        | Op::CheckRaftSafety
        | Op::Skipped
        | Op::Stats => inspect_cluster(op, cluster, request),
        Op::ClusterScan => scan(cluster, request),
        op if op.is_leader_op() => leaders::handle_leader_op(op, cluster, request),
        op if op.is_data_service_op() => handle_data_service_op(op, cluster, sent, request),
        op if op.is_service_op() => services::handle_service_op(op, cluster, sent, request),
        Op::ClusterRing | Op::PlacementSvg => query_placement(op, cluster, request),
        op if op.is_trace_op() => query_trace(op, cluster.trace(), request),
        _ => control_simulation(op, cluster, request),
    }
}

/// Runs a client request (put, get, delete or CRDT update) and waits for its result.
fn run_client_request(
    op: Op,
    cluster: &mut Cluster,
    request: &mut Request<'_>,
) -> Result<Response, Failure> {
    let key = request.read_key()?;
    match op {
        Op::Put => {
            let value = request.read_bytes("value", VALUE_BYTES_MAX)?;
            let options = read_put_options(request)?;
            let context = cluster.put(key, value, &options)?;
            Ok(Response::new().put_bytes(&context.0))
        }
        Op::Delete => {
            let options = read_put_options(request)?;
            let context = cluster.delete(key, &options)?;
            Ok(Response::new().put_bytes(&context.0))
        }
        Op::Change => {
            let change = read_crdt_change(request)?;
            let options = read_put_options(request)?;
            let context = cluster.update(key, &change, &options)?;
            Ok(Response::new().put_bytes(&context.0))
        }
        _ => {
            let options = read_get_options(request)?;
            Ok(encode_read_result(cluster.get(key, &options)?, cluster))
        }
    }
}

/// Scans a range of keys page by page, until the range ends or the limit is reached.
fn scan(cluster: &mut Cluster, request: &mut Request<'_>) -> Result<Response, Failure> {
    let (from, to) = (request.read_key()?, request.read_option(Request::read_key)?);
    let limit: usize = request.read_number("limit")?;
    let options = read_get_options(request)?;
    let (mut rows, mut cursor) = (Vec::new(), None);
    while rows.len() < limit {
        let most = PAGE_ROWS.min(limit - rows.len());
        let page = cluster.scan(from, to, most, cursor.as_ref(), &options)?;
        rows.extend(page.rows);
        cursor = page.cursor;
        if cursor.is_none() {
            break;
        }
    }
    Ok(Response::new().put_list(rows, |response, (key, values)| {
        write_values(response.put_bytes(&key), values)
    }))
}

/// Performs an operation that controls the simulation, such as injecting a node or network fault, adding a table or
/// advancing virtual time.
fn control_simulation(
    op: Op,
    cluster: &mut Cluster,
    request: &mut Request<'_>,
) -> Result<Response, Failure> {
    match op {
        Op::Kill => cluster.kill(request.read_node()?)?,
        Op::Restart => cluster.restart(request.read_node()?)?,
        Op::Wipe => cluster.wipe(request.read_node()?)?,
        Op::Pause => cluster.pause(request.read_node()?, request.read_duration("the pause")?)?,
        Op::Oneway => cluster.oneway(request.read_node()?, request.read_node()?)?,
        Op::Isolate => cluster.isolate(request.read_node()?)?,
        Op::Hold => cluster.hold(request.read_node()?, request.read_node()?)?,
        Op::Release => cluster.release(request.read_node()?, request.read_node()?)?,
        Op::Table => {
            let name = request.read_name("table")?;
            let conflict = request.read_enum(&CONFLICTS)?;
            let replication = request.read_option(|request| request.read_number("replication"))?;
            let ttl = request.read_option(|request| request.read_duration("ttl"))?;
            cluster.add_table(&name, conflict, replication, ttl)?;
        }
        Op::Partition => {
            let groups = request.read_list(|request| request.read_list(Request::read_node))?;
            cluster.partition(&groups)?;
        }
        Op::Heal => cluster.heal()?,
        Op::RunFor => cluster.run_for(request.read_duration("the time to run")?)?,
        Op::Settle => cluster.settle()?,
        Op::Note => cluster.note(request.read_str("note", TEXT_BYTES_MAX)?),
        // Simulate a bug by panicking, which poisons the cluster's lock. Only the Java tests use this operation.
        Op::PanicForTest => panic!("asked for by a test"),
        other => {
            let name = other.name();
            return Err(Failure::internal(format!(
                "{name} is not a cluster operation"
            )));
        }
    }
    Ok(Response::new())
}

/// Answers a read-only query about the cluster or runs one of its consistency checks.
fn inspect_cluster(
    op: Op,
    cluster: &Cluster,
    request: &mut Request<'_>,
) -> Result<Response, Failure> {
    let response = Response::new();
    Ok(match op {
        Op::ClusterConfig => write_config(response, cluster.config()),
        Op::Now => response.put_number(cluster.now().0),
        Op::Nodes => write_nodes(response, cluster.nodes()),
        Op::IsUp => {
            let node = request.read_node()?;
            response.put_bool(cluster.is_up(node))
        }
        Op::Owners => {
            let key = request.read_key()?;
            let table = request.read_option(|request| request.read_name("table"))?;
            write_nodes(response, cluster.owners_in(key, table.as_deref())?)
        }
        Op::Peek => {
            let (node, key) = (request.read_node()?, request.read_key()?);
            let table = request.read_option(|request| request.read_name("table"))?;
            write_values(response, cluster.peek_in(node, key, table.as_deref())?)
        }
        Op::Stats => {
            let counters: Vec<(&str, u64)> = cluster.stats().total.named().collect();
            response.put_list(counters, |response, (name, count)| {
                response.put_str(name).put_number(count)
            })
        }
        Op::Skipped => {
            let check = request.read_str("check", TEXT_BYTES_MAX)?.parse()?;
            response.put_list(cluster.skipped(check), |response, what| {
                response.put_str(&what)
            })
        }
        Op::CheckConverged => encode_verdict(response, cluster, cluster.check_converged())?,
        Op::CheckLinearizable => encode_verdict(response, cluster, cluster.check_linearizable())?,
        Op::CheckCausal => encode_verdict(response, cluster, cluster.check_causal())?,
        Op::CheckTopology => encode_verdict(response, cluster, cluster.check_topology())?,
        Op::CheckRaftSafety => encode_verdict(response, cluster, cluster.raft_safety())?,
        Op::CheckNoResurrection => {
            encode_verdict(response, cluster, cluster.check_no_resurrection())?
        }
        _ => encode_verdict(response, cluster, cluster.check_no_lost_writes())?,
    })
}

fn encode_verdict(
    response: Response,
    cluster: &Cluster,
    verdict: Verdict,
) -> Result<Response, Failure> {
    verdict.map_err(|violation| {
        Failure::from_failed_check(&FailedCheck::from_violation(cluster, &violation))
    })?;
    Ok(response)
}

/// Returns the trace's hash, event count, events or space-time diagram, depending on `op`. A diagram can be limited to
/// the last N events.
fn query_trace(op: Op, trace: &Trace, request: &mut Request<'_>) -> Result<Response, Failure> {
    let response = Response::new();
    let mut options = || -> Result<SpacetimeOptions, Failure> {
        let last = request.read_option(|request| request.read_number("last"))?;
        Ok(SpacetimeOptions {
            from: last.and_then(|last| trace.start_time_of_last_events(last)),
            ..SpacetimeOptions::default()
        })
    };
    Ok(match op {
        Op::TraceHash => response.put_str(&trace.hash()),
        Op::TraceCount => response.put_number(trace.count()),
        Op::TraceEvents => response.put_str(&trace.to_string()),
        Op::TraceLast => response.put_str(
            &trace
                .format_last_events(request.read_number("count")?)
                .join("\n"),
        ),
        Op::TraceText => response.put_str(&draw::spacetime_text(trace, &options()?, TEXT_COLUMNS)),
        _ => response.put_str(&draw::spacetime_svg(trace, &options()?)),
    })
}

/// Returns the cluster's key placement, either as an SVG diagram or as a handle to a copy of its hash ring.
fn query_placement(
    op: Op,
    cluster: &Cluster,
    request: &mut Request<'_>,
) -> Result<Response, Failure> {
    let response = Response::new();
    if op == Op::PlacementSvg {
        let marked = request.read_option(Request::read_key)?;
        let copies = cluster.config().replication;
        let marked = marked.map(|key| (key, copies));
        return Ok(response.put_str(&draw::ring_svg(cluster.placement(), marked)));
    }
    match cluster.placement().as_ring() {
        Some(ring) => Ok(ring::register_unnamed_ring(ring.clone())),
        None => {
            let name = cluster.placement().name();
            Err(Failure::invalid(format!(
                "this cluster places keys by {name}, and only the built-in ring can be shown; use owners(key) to see a key's replicas"
            )))
        }
    }
}

pub(crate) fn read_get_options(request: &mut Request<'_>) -> Result<GetOptions, Failure> {
    Ok(GetOptions {
        via: request.read_option(Request::read_node)?,
        read: request.read_option(|request| request.read_consistency_level("read"))?,
        timeout: request.read_option(|request| request.read_duration("timeout"))?,
        table: request.read_option(|request| request.read_name("table"))?,
        session: request.read_option(|request| request.read_name("session"))?,
        ..GetOptions::default()
    })
}

/// Reads a write's consistency level or its number of replicas to wait for, which `PutOptions.withWait` sends as
/// `wait=N` in the same place.
fn read_level_or_wait(
    request: &mut Request<'_>,
) -> Result<(Option<Level>, Option<usize>), Failure> {
    let text = request.read_str("write", NAME_BYTES_MAX)?;
    let Some(replicas) = text.strip_prefix("wait=") else {
        return Ok((Some(parse_level("write", text)?), None));
    };
    let replicas = replicas
        .parse()
        .map_err(|_| Failure::invalid(format!("wait is {replicas}: it must be 0 or more")))?;
    Ok((None, Some(replicas)))
}

pub(crate) fn read_put_options(request: &mut Request<'_>) -> Result<PutOptions, Failure> {
    let via = request.read_option(Request::read_node)?;
    let (write, wait) = request.read_option(read_level_or_wait)?.unwrap_or_default();
    Ok(PutOptions {
        via,
        write,
        wait,
        context: request.read_option(|request| {
            let context = request.read_bytes("context", CONTEXT_BYTES_MAX)?;
            Ok(Context(Bytes::copy_from_slice(context)))
        })?,
        timeout: request.read_option(|request| request.read_duration("timeout"))?,
        table: request.read_option(|request| request.read_name("table"))?,
        ttl: request.read_option(|request| request.read_duration("ttl"))?,
        // Accept any Java `long` as an idempotency key, even a negative one, since keys are only compared for equality.
        token: request.read_option(Request::read_handle)?,
        session: request.read_option(|request| request.read_name("session"))?,
        ..PutOptions::default()
    })
}

fn read_crdt_change(request: &mut Request<'_>) -> Result<Change, Failure> {
    let kind = request.read_enum(&[
        ChangeKind::Insert,
        ChangeKind::Remove,
        ChangeKind::Set,
        ChangeKind::Assign,
        ChangeKind::Unset,
    ])?;
    let mut word = |name| {
        Ok::<_, Failure>(Bytes::copy_from_slice(
            request.read_bytes(name, VALUE_BYTES_MAX)?,
        ))
    };
    let first = word("element")?;
    Ok(match kind {
        ChangeKind::Insert => Change::Insert(first),
        ChangeKind::Remove => Change::Remove(first),
        ChangeKind::Set => Change::Set {
            field: first,
            value: word("value")?,
        },
        ChangeKind::Assign => Change::Assign(first),
        ChangeKind::Unset => Change::Unset { field: first },
    })
}

/// Reads a cluster configuration from the request, in the field order of `dev.kvorum.ClusterConfig`.
fn read_config(request: &mut Request<'_>) -> Result<ClusterConfig, Failure> {
    let store = read_store_defaults(request)?;
    let mut config = ClusterConfig {
        nodes: request.read_number("nodes")?,
        zones: request.read_number("zones")?,
        tokens: request.read_number("tokens")?,
        replication: request.read_number("replication")?,
        read: Level::Count(request.read_number("read")?),
        write: Level::Count(request.read_number("write")?),
        conflict: request.read_enum(&CONFLICTS)?,
        placement: request.read_enum(&PLACEMENTS)?,
        readrepair: match request.read_bool()? {
            true => store.readrepair,
            false => ReadRepair::Off,
        },
        repair: request.read_duration("repair")?,
        timeout: request.read_duration("timeout")?,
        delay_min: request.read_duration("delayMin")?,
        delay_max: request.read_duration("delayMax")?,
        loss: request.read_float()?,
        // Any 64-bit pattern is a valid seed, so read the `long` without a sign check.
        seed: request.read_handle()?,
        ..store.clone()
    };
    // A component that has its default value follows the other settings. If the user chose it, it is among them too.
    let majority = Level::Count(config.replication / 2 + 1);
    for (level, usual) in [
        (&mut config.read, store.read),
        (&mut config.write, store.write),
    ] {
        if *level == majority && usual == Level::Quorum {
            *level = usual;
        }
    }
    let (mut given, usual) = (Vec::new(), scaled_to(store.clone(), config.nodes));
    match config.replication == usual.replication {
        true => config.replication = store.replication,
        false => given.push("replication"),
    }
    match config.zones == usual.zones {
        true => config.zones = store.zones,
        false => given.push("zones"),
    }
    for (name, text) in request.read_list(|request| {
        let name = request.read_str("setting", TEXT_BYTES_MAX)?;
        Ok((name, request.read_str("setting", TEXT_BYTES_MAX)?))
    })? {
        if name != "like" {
            set_cluster(&mut config, name, text)?;
            given.push(name);
        }
    }
    config.scale_real_store(|name| given.contains(&name));
    if !given.contains(&"replication") {
        config.fit_default_replication();
    }
    Ok(config)
}

/// Reads the name of a real store, or `none`, and returns its default settings.
fn read_store_defaults(request: &mut Request<'_>) -> Result<ClusterConfig, Failure> {
    let mut config = ClusterConfig::default();
    set_cluster(
        &mut config,
        "like",
        request.read_str("like", TEXT_BYTES_MAX)?,
    )?;
    Ok(config)
}

/// Returns what the defaults in `config` become for a number of nodes. A number out of range fails when the cluster starts.
fn scaled_to(mut config: ClusterConfig, nodes: u32) -> ClusterConfig {
    config.nodes = nodes.min(NODES_MAX);
    config.scale_real_store(|_| false);
    config.fit_default_replication();
    config
}

/// Writes a cluster configuration to the response, in the field order of `dev.kvorum.ClusterConfig`.
fn write_config(response: Response, config: &ClusterConfig) -> Response {
    response
        .put_number(u64::from(config.nodes))
        .put_number(u64::from(config.zones))
        .put_number(u64::from(config.tokens))
        .put_number(config.replication as u64)
        .put_number(owners_needed(config.read, config.replication) as u64)
        .put_number(owners_needed(config.write, config.replication) as u64)
        .put_enum(position_in(&CONFLICTS, &config.conflict))
        .put_enum(position_in(&PLACEMENTS, &config.placement))
        .put_bool(config.readrepair != ReadRepair::Off)
        .put_duration(config.repair)
        .put_duration(config.timeout)
        .put_duration(config.delay_min)
        .put_duration(config.delay_max)
        .put_float(config.loss)
        .put_number(config.seed)
        .put_list(non_default_settings(config), |response, (name, text)| {
            response.put_str(name).put_str(&text)
        })
}

/// Returns the ordinal of the Java constant that stands for `value`.
fn position_in<T: PartialEq>(constants: &[T], value: &T) -> u8 {
    let place = constants.iter().position(|it| it == value);
    place.and_then(|it| it.try_into().ok()).unwrap_or_default()
}

/// Returns the name and value of each non-default setting that the fields of `dev.kvorum.ClusterConfig` cannot
/// represent.
fn non_default_settings(config: &ClusterConfig) -> Vec<(&'static str, String)> {
    const FIELDS: [&str; 14] = [
        "nodes",
        "zones",
        "tokens",
        "replication",
        "conflict",
        "placement",
        "repair",
        "timeout",
        "delay",
        "loss",
        "seed",
        "read",
        "write",
        "readrepair",
    ];
    let (mut config, mut usual) = (config.clone(), config.defaults());
    (usual.nodes, usual.replication) = (config.nodes, config.replication);
    usual.scale_real_store(|_| false);
    usual.like = None;
    let mut descriptions = Vec::new();
    let majority = (config.replication / 2 + 1).to_string();
    for setting in all_setting_specs().map(|spec| spec.setting) {
        let text = (setting.value)(&mut config).to_string();
        let is_usual = text == (setting.value)(&mut usual).to_string();
        let named = match setting.name {
            "read" | "write" => {
                text == majority || !text.starts_with(|first: char| first.is_ascii_digit())
            }
            "readrepair" => text != "off",
            name => !FIELDS.contains(&name),
        };
        if named && !is_usual {
            descriptions.push((setting.name, text));
        }
    }
    descriptions
}

pub(crate) fn write_nodes(response: Response, nodes: Vec<NodeId>) -> Response {
    response.put_list(nodes, |response, node| response.put_str(&node.to_string()))
}

/// Encodes the result of a read or an update, in the field order of `dev.kvorum.Read`.
pub(crate) fn encode_read_result(read: Read, cluster: &Cluster) -> Response {
    let vectors = crate::vectors::describe_siblings(&read, cluster.history());
    write_values(Response::new(), read.values)
        .put_bytes(&read.context.0)
        .put_number(read.version)
        .put_list(vectors, |response, vector| response.put_str(&vector))
}

fn write_values(response: Response, values: Vec<Bytes>) -> Response {
    response.put_list(values, |response, value| response.put_bytes(&value))
}
