//! `kvorum ring`: draws the hash ring and key placement as text.

mod compare;

use std::io::Write as _;

use kvorum::base::limits::KEY_BYTES_MAX;
use kvorum::blocking::{ClusterConfig, sample_keys};
use kvorum::draw;
use kvorum::ring::{Member, Placement, balance};
use kvorum::{NodeId, Zone};
use serde_json::{Value, json};

use crate::args::RingArgs;
use crate::console::terminal::{ASIDE, Terminal, printable_path};
use crate::exit::{Exit, Stop};
use crate::files::write_file;

/// The number of keys from which `--json` estimates the fractions of a strategy that has no ring.
const SAMPLED_KEYS: u64 = 100_000;

/// Draws the ring, each node's fraction of the keys, and the preference list of one key.
///
/// # Errors
/// Returns [`Stop::Usage`] for invalid settings, and [`Stop::Environment`] if the SVG file can't be written.
pub fn ring(args: &RingArgs, terminal: &mut Terminal) -> Result<Exit, Stop> {
    validate_args(args)?;
    if args.compare {
        return compare::compare_strategies(args, terminal);
    }
    let config = ClusterConfig {
        tokens: args.tokens,
        replication: args.copies(),
        seed: args.seed,
        ..ClusterConfig::default()
    };
    let placement = config.place(
        args.placement.into(),
        build_members(args.nodes(), args.zones),
    )?;
    let key = Some((args.key.as_bytes(), args.copies()));
    if let Some(path) = &args.svg {
        write_file(path, &draw::ring_svg(&*placement, key))?;
    }
    if args.json {
        terminal.print_json(&placement_json(args, &*placement))?;
        return Ok(Exit::Done);
    }
    let drawn = draw::ring_text(&*placement, key, terminal.columns());
    writeln!(terminal, "{}", drawn.trim_end())?;
    writeln!(terminal)?;
    if let Some(path) = &args.svg {
        writeln!(terminal, "diagram: {}", printable_path(path))?;
    }
    terminal.suggest_command(
        format_args!("{ASIDE}Compare strategies: {ASIDE:#}"),
        "kvorum ring --compare",
    )?;
    Ok(Exit::Done)
}

fn placement_json(args: &RingArgs, placement: &dyn Placement) -> Value {
    let fractions = match placement.as_ring() {
        Some(ring) => ring.shares(),
        None => {
            let counts = balance(placement, sample_keys(SAMPLED_KEYS)).per_node;
            let fraction = |(node, keys)| (node, keys as f64 / SAMPLED_KEYS as f64);
            counts.into_iter().map(fraction).collect()
        }
    };
    let nodes = placement.members().iter().map(|member| {
        json!({
            "node": member.node.to_string(),
            "zone": member.zone.to_string(),
            "key_fraction": fractions.get(&member.node).unwrap_or(&0.0),
        })
    });
    let replicas = placement.owners(args.key.as_bytes(), args.copies());
    json!({
        "placement": placement.name(),
        "sampled_keys": placement.as_ring().is_none().then_some(SAMPLED_KEYS),
        "nodes": Vec::from_iter(nodes),
        "key": args.key,
        "replicas": Vec::from_iter(replicas.iter().map(NodeId::to_string)),
    })
}

fn validate_args(args: &RingArgs) -> Result<(), Stop> {
    if !(1..=args.nodes() as usize).contains(&args.copies()) {
        return Err(Stop::Usage(format!(
            "--replication is {}: must be from 1 to {}, the number of nodes",
            args.copies(),
            args.nodes()
        )));
    }
    if args.key.len() > KEY_BYTES_MAX {
        return Err(Stop::Usage(format!(
            "--key has {} bytes, the limit is {KEY_BYTES_MAX}",
            args.key.len()
        )));
    }
    Ok(())
}

/// Returns the members `n1` to `nN`, assigned to zones in round-robin order.
pub(crate) fn build_members(nodes: u32, zones: u32) -> Vec<Member> {
    (0..nodes)
        .map(|index| Member {
            node: NodeId(index + 1),
            zone: Zone(index % zones + 1),
            weight: 1,
        })
        .collect()
}
