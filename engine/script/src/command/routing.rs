//! The commands `balancer`, `metadata` and `clients`, and the tables that `show` prints for them.

use super::words::{ArgumentCursor, Parsed, accept_off_as_none, parse_choice};
use super::{ClusterAction, action_printing_ok};
use crate::Result;
use crate::base::time::Pretty;
use crate::blocking::{BalancerSettings, ClientSettings, Cluster, MetadataSettings};
use crate::values::{count, duration, share, switch};

type ServiceFault = fn(&mut Cluster) -> Result<()>;

fn parse_service_fault(
    words: &mut ArgumentCursor<'_>,
    faults: &[(&str, ServiceFault)],
) -> Parsed<ClusterAction> {
    Ok(action_printing_ok(words.parse_next("a fault", |text| {
        parse_choice(text, faults)
    })?))
}

pub(super) fn parse_balancer_command(words: &mut ArgumentCursor<'_>) -> Parsed<ClusterAction> {
    const FAULTS: &[(&str, ServiceFault)] = &[
        ("kill", |cluster| cluster.balancer().kill()),
        ("restart", |cluster| cluster.balancer().restart()),
    ];
    if words.remaining_count() > 0 {
        return parse_service_fault(words, FAULTS);
    }
    let mut settings = BalancerSettings::default();
    words.parse_setting_into("healthcheck", duration, &mut settings.health_check)?;
    Ok(action_printing_ok(move |cluster| {
        cluster.balancer().create(&settings)
    }))
}

pub(super) fn parse_metadata_command(words: &mut ArgumentCursor<'_>) -> Parsed<ClusterAction> {
    const FAULTS: &[(&str, ServiceFault)] = &[
        ("kill", |cluster| cluster.metadata().kill()),
        ("restart", |cluster| cluster.metadata().restart()),
        ("forget", |cluster| cluster.metadata().discard_client_map()),
    ];
    if words.remaining_count() > 0 {
        return parse_service_fault(words, FAULTS);
    }
    let mut settings = MetadataSettings::default();
    words.parse_setting_into("refresh", duration, &mut settings.refresh)?;
    Ok(action_printing_ok(move |cluster| {
        cluster.metadata().create(&settings)
    }))
}

pub(super) fn parse_clients_command(words: &ArgumentCursor<'_>) -> Parsed<ClusterAction> {
    let mut settings = ClientSettings::default();
    settings.timeout = words.parse_setting("timeout", duration)?;
    words.parse_setting_into("retries", count, &mut settings.retries)?;
    words.parse_setting_into("backoff", duration, &mut settings.backoff)?;
    words.parse_setting_into("jitter", switch, &mut settings.jitter)?;
    words.parse_setting_into("budget", accept_off_as_none(share), &mut settings.budget)?;
    words.parse_setting_into("hedge", accept_off_as_none(duration), &mut settings.hedge)?;
    words.parse_setting_into("idempotent", switch, &mut settings.idempotent)?;
    Ok(action_printing_ok(move |cluster| {
        cluster.clients().configure(&settings)
    }))
}

/// Formats a service's state as a table with one figure per row.
pub(super) fn format_table<N: core::fmt::Display>(
    rows: impl IntoIterator<Item = (N, String)>,
) -> String {
    let rows = rows
        .into_iter()
        .map(|(name, value)| format!("{:<15}{value}", name.to_string()));
    rows.collect::<Vec<_>>().join("\n")
}

pub(super) fn format_up_or_down(is_up: bool) -> String {
    if is_up { "up" } else { "down" }.to_owned()
}

pub(super) fn render_balancer(cluster: &mut Cluster) -> Result<String> {
    let members = cluster.topology().members.clone();
    let handle = cluster.balancer();
    let balancer = handle.state()?;
    let nodes = members.iter().map(|member| {
        let state = match balancer.is_healthy(member.node) {
            true => "in use",
            false => "dropped",
        };
        let requests = balancer.request_count_for_node(member.node);
        (
            member.node.to_string(),
            format!("{state:<9}requests: {requests}"),
        )
    });
    let state = ("state".to_owned(), format_up_or_down(balancer.is_up()));
    Ok(format_table([state].into_iter().chain(nodes)))
}

pub(super) fn render_metadata(cluster: &mut Cluster) -> Result<String> {
    let (now, handle) = (cluster.now(), cluster.metadata());
    let service = handle.state()?;
    let counters = service.counters();
    let age = service
        .fetched_at()
        .map(|at| format!("{} old", Pretty(now.since(at))));
    Ok(format_table([
        ("state", format_up_or_down(service.is_up())),
        ("clients' map", age.unwrap_or_else(|| "none".to_owned())),
        (
            "fetches",
            format!(
                "{} answered, {} failed",
                counters.fetches, counters.failed_fetches
            ),
        ),
    ]))
}

pub(super) fn render_clients(cluster: &mut Cluster) -> Result<String> {
    let counters = cluster.clients().state()?.counters();
    let rows = [
        ("requests", counters.requests),
        ("timeouts", counters.timeouts),
        ("retries", counters.retries),
        ("hedged reads", counters.hedges),
        ("over budget", counters.throttled),
    ];
    Ok(format_table(
        rows.map(|(name, count)| (name, count.to_string())),
    ))
}
