//! Parses the commands that inject faults into nodes, regions, links, clocks and disks.

use super::words::{ArgumentCursor, Parsed, parse_choice};
use super::{ClusterAction, action_printing_ok};
use crate::blocking::Cluster;
use crate::node::RegionId;
use crate::sim::trace::MessageId;
use crate::sim::{ClockFault, Delay, DiskFault, LinkConfig};
use crate::values::{duration, share, span_range};
use crate::{NodeId, Result};

pub(super) fn parse_fault(words: &mut ArgumentCursor<'_>) -> Parsed<ClusterAction> {
    if let Some(act) = parse_region_fault(words) {
        return Ok(act);
    }
    Ok(match words.verb.name {
        "kill" => parse_node_fault(words, Cluster::kill)?,
        "restart" => parse_node_fault(words, Cluster::restart)?,
        "wipe" => parse_node_fault(words, Cluster::wipe)?,
        "pause" => {
            let (node, span) = (words.parse_node()?, words.parse_next("a time", duration)?);
            action_printing_ok(move |cluster| cluster.pause(node, span))
        }
        "partition" => {
            let groups = words.parse_node_groups()?;
            action_printing_ok(move |cluster| cluster.partition(&groups))
        }
        "oneway" => parse_link_fault(words, Cluster::oneway)?,
        "isolate" => {
            let node = words.parse_node()?;
            action_printing_ok(move |cluster| cluster.isolate(node))
        }
        "bridge" => {
            let (node, groups) = (
                words.parse_node_described_as("the bridge node")?,
                words.parse_node_groups()?,
            );
            let Ok([left, right]) = <[Vec<NodeId>; 2]>::try_from(groups) else {
                return Err(words.missing_argument_error("a second group of nodes"));
            };
            action_printing_ok(move |cluster| cluster.bridge(node, &left, &right))
        }
        "heal" => action_printing_ok(Cluster::heal),
        "hold" => parse_link_fault(words, Cluster::hold)?,
        "release" => parse_link_fault(words, Cluster::release)?,
        "drop" => {
            let message = words.parse_next("a message", parse_message_id)?;
            action_printing_ok(move |cluster| cluster.world_mut().drop_message(message))
        }
        "delay" => {
            let (message, by) = (
                words.parse_next("a message", parse_message_id)?,
                words.parse_next("a time", duration)?,
            );
            action_printing_ok(move |cluster| cluster.world_mut().delay_message(message, by))
        }
        "link" => {
            let ((from, to), config) = (words.parse_link()?, parse_link_config(words)?);
            action_printing_ok(move |cluster| {
                cluster.link(from, to, config)?;
                cluster.link(to, from, config)
            })
        }
        "network" => {
            let config = parse_link_config(words)?;
            action_printing_ok(move |cluster| {
                let network = cluster.world().network_config().with(&config);
                cluster.network(network)
            })
        }
        "clock" => {
            let (node, fault) = (words.parse_node()?, parse_clock_fault(words)?);
            action_printing_ok(move |cluster| cluster.clock(node, fault))
        }
        "disk" => {
            let (node, fault) = (words.parse_node()?, parse_disk_fault(words)?);
            action_printing_ok(move |cluster| cluster.disk(node, fault))
        }
        other => unreachable!("'{other}' is in the table of verbs, but has no parser"),
    })
}

/// Parses a fault that strikes a whole region, such as `wipe region1`, if the line is one.
fn parse_region_fault(words: &mut ArgumentCursor<'_>) -> Option<ClusterAction> {
    let strike: fn(&mut Cluster, RegionId) -> Result<()> = match words.verb.name {
        "kill" => |cluster, region| cluster.regions().kill(region),
        "restart" => |cluster, region| cluster.regions().restart(region),
        "wipe" => |cluster, region| cluster.regions().wipe(region),
        "isolate" => |cluster, region| cluster.regions().isolate(region),
        _ => return None,
    };
    let region = words.take_region()?;
    Some(action_printing_ok(move |cluster| strike(cluster, region)))
}

/// Parses a list of nodes and returns an action that applies `strike` to each in turn. If it fails for one node, the
/// earlier nodes stay affected.
fn parse_node_fault(
    words: &mut ArgumentCursor<'_>,
    strike: fn(&mut Cluster, NodeId) -> Result<()>,
) -> Parsed<ClusterAction> {
    let nodes = words.parse_nodes()?;
    Ok(action_printing_ok(move |cluster| {
        nodes.into_iter().try_for_each(|node| strike(cluster, node))
    }))
}

fn parse_link_fault(
    words: &mut ArgumentCursor<'_>,
    strike: fn(&mut Cluster, NodeId, NodeId) -> Result<()>,
) -> Parsed<ClusterAction> {
    let (from, to) = words.parse_link()?;
    Ok(action_printing_ok(move |cluster| strike(cluster, from, to)))
}

/// Parses a message id, such as `m12`.
fn parse_message_id(text: &str) -> core::result::Result<MessageId, String> {
    let number = text
        .strip_prefix('m')
        .and_then(|number| number.parse().ok());
    number
        .map(MessageId)
        .ok_or_else(|| format!("'{text}' is not a message ID: use one like m12"))
}

fn parse_link_config(words: &ArgumentCursor<'_>) -> Parsed<LinkConfig> {
    Ok(LinkConfig {
        delay: words.parse_setting("delay", parse_delay)?,
        loss: words.parse_setting("loss", share)?,
        duplicate: words.parse_setting("duplicate", share)?,
        reorder: words.parse_setting("reorder", share)?,
        reorder_by: None,
    })
}

/// Parses a delay distribution: `5ms` (fixed), `1ms..5ms` (uniform), `exp:1ms..10ms` (minimum and mean) or
/// `tail:1ms..1s` (minimum and maximum).
fn parse_delay(text: &str) -> core::result::Result<Delay, String> {
    let (kind, range) = text.split_once(':').unwrap_or(("", text));
    let (floor, most) = span_range(range)?;
    match kind {
        "" if floor == most => Ok(Delay::Fixed(floor)),
        "" => Ok(Delay::Uniform {
            min: floor,
            max: most,
        }),
        "exp" => Ok(Delay::Exponential { floor, mean: most }),
        "tail" => Ok(Delay::HeavyTail { floor, cap: most }),
        _ => Err(format!(
            "'{kind}' is not a kind of delay: use 5ms, 1ms..5ms, exp:1ms..5ms or tail:1ms..1s"
        )),
    }
}

/// Parses a clock fault, such as `+30s`, `-1s`, `drift=200ppm` or `fine`.
fn parse_clock_fault(words: &mut ArgumentCursor<'_>) -> Parsed<ClockFault> {
    let drift = words.parse_setting("drift", |text| {
        let ppm = text.strip_suffix("ppm").unwrap_or(text).parse();
        ppm.map_err(|_| format!("'{text}' is not a clock drift: use a rate like 200ppm or -50ppm"))
    })?;
    if let Some(ppm) = drift {
        return Ok(ClockFault::Drift { ppm });
    }
    words.parse_next("an offset like +30s, or fine", |text| {
        if text == "fine" {
            return Ok(ClockFault::Fine);
        }
        match (text.strip_prefix('+'), text.strip_prefix('-')) {
            (Some(ahead), _) => duration(ahead).map(ClockFault::Ahead),
            (_, Some(behind)) => duration(behind).map(ClockFault::Behind),
            _ => Err(format!(
                "'{text}' is not a clock offset: use +30s, -1s, drift=200ppm or fine"
            )),
        }
    })
}

/// Parses a disk fault: either `slow=20ms` or a keyword such as `full`.
fn parse_disk_fault(words: &mut ArgumentCursor<'_>) -> Parsed<DiskFault> {
    const FAULTS: &[(&str, DiskFault)] = &[
        ("full", DiskFault::Full),
        ("room", DiskFault::Room),
        ("lie", DiskFault::Lie),
        ("failsync", DiskFault::FailSync),
        ("flip", DiskFault::Flip),
        ("backup", DiskFault::Backup),
        ("restore", DiskFault::Restore),
        ("fine", DiskFault::Fine),
    ];
    match words.parse_setting("slow", duration)? {
        Some(by) => Ok(DiskFault::Slow(by)),
        None => words.parse_next(
            "full, room, lie, failsync, flip, backup, restore, fine or slow=20ms",
            |text| parse_choice(text, FAULTS),
        ),
    }
}
