//! Implements the operations on a cluster's cache, load balancer, metadata service, client policy and regions. Settings
//! and states are encoded in the field order of the Java records that have their names.

use kvorum::blocking::{
    BalancerSettings, CacheSettings, CacheWritePolicy, ClientSettings, Cluster, MetadataSettings,
    RegionReport, RetryingClient,
};
use kvorum::node::RegionId;

use crate::cluster::{encode_read_result, read_get_options, write_nodes};
use crate::failure::Failure;
use crate::op::Op;
use crate::request::{NAME_BYTES_MAX, Request};
use crate::response::Response;
use crate::sent::{self, SentRequests};

/// The write policies, in the order of the constants of `dev.kvorum.CacheSettings.Policy`.
const POLICIES: [CacheWritePolicy; 2] = [CacheWritePolicy::Aside, CacheWritePolicy::Through];

/// Performs an operation for which [`Op::is_service_op`] holds.
pub(crate) fn handle_service_op(
    op: Op,
    cluster: &mut Cluster,
    sent: &mut SentRequests,
    request: &mut Request<'_>,
) -> Result<Response, Failure> {
    Ok(match op {
        Op::CacheGet => {
            let (key, options) = (request.read_key()?, read_get_options(request)?);
            let read = cluster.cache().get(key, &options)?;
            encode_read_result(read, cluster)
        }
        Op::CacheStartGet => {
            let (key, options) = (request.read_key()?, read_get_options(request)?);
            sent::register_ticket(sent, cluster.cache().start_get(key, &options)?)
        }
        Op::CacheState => write_cache_status(cluster)?,
        Op::BalancerState => write_balancer_status(cluster)?,
        Op::MetadataState => write_metadata_status(cluster)?,
        Op::ClientsState => write_client_status(cluster.clients().state()?),
        Op::RegionNodes => {
            let nodes = cluster.regions().nodes(read_region(request)?)?;
            write_nodes(Response::new(), nodes)
        }
        Op::RegionReport => write_region_report(cluster.regions().report()?),
        _ => {
            control_service(op, cluster, request)?;
            Response::new()
        }
    })
}

/// Performs an operation that has no result.
fn control_service(
    op: Op,
    cluster: &mut Cluster,
    request: &mut Request<'_>,
) -> Result<(), Failure> {
    match op {
        Op::CacheCreate => cluster.cache().create(&read_cache_settings(request)?)?,
        Op::CacheKill => cluster.cache().kill()?,
        Op::CacheRestart => cluster.cache().restart()?,
        Op::BalancerCreate => {
            let mut settings = BalancerSettings::default();
            let interval = request.read_option(|request| request.read_duration("healthcheck"))?;
            settings.health_check = interval.unwrap_or(settings.health_check);
            cluster.balancer().create(&settings)?;
        }
        Op::BalancerKill => cluster.balancer().kill()?,
        Op::BalancerRestart => cluster.balancer().restart()?,
        Op::MetadataCreate => {
            let mut settings = MetadataSettings::default();
            let age = request.read_option(|request| request.read_duration("refresh"))?;
            settings.refresh = age.unwrap_or(settings.refresh);
            cluster.metadata().create(&settings)?;
        }
        Op::MetadataKill => cluster.metadata().kill()?,
        Op::MetadataRestart => cluster.metadata().restart()?,
        Op::MetadataForget => cluster.metadata().discard_client_map()?,
        Op::ClientsConfigure => cluster
            .clients()
            .configure(&read_client_settings(request)?)?,
        Op::RegionSendFrom => cluster.regions().set_client_region(read_region(request)?)?,
        Op::RegionKill => cluster.regions().kill(read_region(request)?)?,
        Op::RegionWipe => cluster.regions().wipe(read_region(request)?)?,
        Op::RegionIsolate => cluster.regions().isolate(read_region(request)?)?,
        Op::RegionRestart => cluster.regions().restart(read_region(request)?)?,
        Op::RegionPromote => cluster.regions().promote(read_region(request)?)?,
        other => {
            let name = other.name();
            return Err(Failure::internal(format!(
                "{name} is not a service operation"
            )));
        }
    }
    Ok(())
}

fn read_region(request: &mut Request<'_>) -> Result<RegionId, Failure> {
    Ok(request.read_str("region name", NAME_BYTES_MAX)?.parse()?)
}

fn read_cache_settings(request: &mut Request<'_>) -> Result<CacheSettings, Failure> {
    let mut settings = CacheSettings::default();
    settings.ttl = request.read_option(|request| request.read_duration("ttl"))?;
    let capacity = request.read_option(|request| request.read_number("capacity"))?;
    settings.capacity = capacity.unwrap_or(settings.capacity);
    settings.policy = request.read_enum(&POLICIES)?;
    settings.invalidate = request.read_bool()?;
    settings.leases = request.read_bool()?;
    settings.coalesce = request.read_bool()?;
    settings.fill_delay = request.read_duration("filldelay")?;
    Ok(settings)
}

fn read_client_settings(request: &mut Request<'_>) -> Result<ClientSettings, Failure> {
    let mut settings = ClientSettings::default();
    settings.timeout = request.read_option(|request| request.read_duration("timeout"))?;
    settings.retries = request.read_number("retries")?;
    settings.backoff = request.read_duration("backoff")?;
    settings.jitter = request.read_bool()?;
    settings.budget = request.read_option(Request::read_float)?;
    settings.hedge = request.read_option(|request| request.read_duration("hedge"))?;
    settings.idempotent = request.read_bool()?;
    Ok(settings)
}

fn write_cache_status(cluster: &mut Cluster) -> Result<Response, Failure> {
    let (now, handle) = (cluster.now(), cluster.cache());
    let cache = handle.state()?;
    let counters = cache.counters();
    Ok(Response::new()
        .put_bool(cache.is_up())
        .put_number(cache.entry_count(now) as u64)
        .put_number(counters.hits)
        .put_number(counters.misses)
        .put_number(counters.coalesced)
        .put_number(counters.fills)
        .put_number(counters.rejected_fills)
        .put_number(counters.invalidations)
        .put_number(counters.evictions))
}

fn write_balancer_status(cluster: &mut Cluster) -> Result<Response, Failure> {
    let members = cluster.topology().members.clone();
    let handle = cluster.balancer();
    let balancer = handle.state()?;
    let nodes = members.iter().map(|member| member.node);
    let dropped = nodes.clone().filter(|node| !balancer.is_healthy(*node));
    let response = write_nodes(
        Response::new().put_bool(balancer.is_up()),
        dropped.collect(),
    );
    Ok(response.put_list(nodes, |response, node| {
        response
            .put_str(&node.to_string())
            .put_number(balancer.request_count_for_node(node))
    }))
}

fn write_metadata_status(cluster: &mut Cluster) -> Result<Response, Failure> {
    let handle = cluster.metadata();
    let service = handle.state()?;
    Ok(Response::new()
        .put_bool(service.is_up())
        .put_option(service.fetched_at().map(|at| at.0), Response::put_number)
        .put_number(service.counters().fetches)
        .put_number(service.counters().failed_fetches))
}

fn write_client_status(clients: &RetryingClient) -> Response {
    let (settings, counters) = (clients.settings(), clients.counters());
    Response::new()
        .put_option(settings.timeout, Response::put_duration)
        .put_number(u64::from(settings.retries))
        .put_duration(settings.backoff)
        .put_bool(settings.jitter)
        .put_option(settings.budget, Response::put_float)
        .put_option(settings.hedge, Response::put_duration)
        .put_bool(settings.idempotent)
        .put_number(counters.requests)
        .put_number(counters.timeouts)
        .put_number(counters.retries)
        .put_number(counters.hedges)
        .put_number(counters.throttled)
}

fn write_region(response: Response, region: RegionId) -> Response {
    response.put_str(&region.to_string())
}

fn write_region_report(report: RegionReport) -> Response {
    let text = report.to_string();
    Response::new()
        .put_list(report.regions, |response, status| {
            write_nodes(write_region(response, status.region), status.nodes)
                .put_number(status.running as u64)
                .put_bool(status.is_isolated)
                .put_bool(status.is_standby)
                .put_str(&status.served_by.to_string())
                .put_number(status.failed_writes as u64)
                .put_option(status.recovery, Response::put_duration)
        })
        .put_option(report.failure.map(|(region, _)| region), write_region)
        .put_option(report.failure.map(|(_, at)| at.0), Response::put_number)
        .put_number(report.lost_writes as u64)
        .put_list(&report.not_checked, |response, why| response.put_str(why))
        .put_str(&text)
}
