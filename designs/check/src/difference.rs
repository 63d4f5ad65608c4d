//! Compares a store as it is drawn with the cluster that the engine ran for it.

use kvorum::blocking::{ClusterConfig, Conflict};
use kvorum::node::ReadRepair;
use kvorum_design::{BoxIndex, DesignGraph, ManagedStore, StoreArchitecture, StoreReadRepair};
use serde::{Deserialize, Serialize};

use crate::scripts::format_seconds;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum RunDifference {
    Setting(ChangedSetting),
    /// The ID of a load balancer that a load run added.
    AddedBalancer(String),
    /// A product or an entry in a list of parts that Kvorum doesn't implement, and what ran in its place.
    RanAs {
        entry: String,
        part: String,
    },
}

/// The settings that a run can change, in the order in which a summary lists them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum ScaledSetting {
    Nodes,
    Partitions,
    Election,
    Conflict,
    Ttl,
    ReadRepair,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ChangedSetting {
    pub store: String,
    pub setting: ScaledSetting,
    /// The design's value, unless it has none or several.
    pub drawn: Option<String>,
    /// The value that ran, unless the mechanism was off.
    pub ran: Option<String>,
}

impl ChangedSetting {
    /// Words the values that one setting had in different runs, as a phrase that can follow "with".
    pub(crate) fn describe(same: &[&Self]) -> String {
        let mut values = Vec::from_iter(same.iter().filter_map(|it| it.ran.as_deref()));
        values.sort_by_key(|it| (it.len(), *it));
        let ran = values.join(" or ");
        let plural = if ran == "1" { "" } else { "s" };
        let instead = same[0].drawn.as_ref();
        let instead = instead.map_or(String::new(), |it| format!(" instead of {it}"));
        match same[0].setting {
            ScaledSetting::Nodes => format!("{ran} node{plural}{instead}"),
            ScaledSetting::Partitions => format!("{ran} partition{plural}{instead}"),
            ScaledSetting::Election => format!("an election timeout of {ran}{instead}"),
            ScaledSetting::Conflict => format!("the conflict policy {ran}{instead}"),
            ScaledSetting::Ttl if values.is_empty() => "no TTL".to_owned(),
            ScaledSetting::Ttl => format!("a TTL of {ran}{instead}"),
            ScaledSetting::ReadRepair => {
                "no background read repair, which a read can't rely on".to_owned()
            }
        }
    }
}

pub(crate) fn compare_with_cluster(
    graph: &DesignGraph,
    index: BoxIndex,
    cluster: &ClusterConfig,
) -> Vec<RunDifference> {
    // The search gives an index that can lag a box of its own, which the design doesn't have.
    let drawn = graph.boxes.get(index);
    let Some((each, store)) = drawn.and_then(|it| Some((it, it.as_store()?))) else {
        return Vec::new();
    };
    // Nobody draws the nodes or the partitions of a managed store.
    let is_sized = store.managed == ManagedStore::None;
    let has_count = is_sized && each.node_range.is_none() && graph.regions_of(index).len() == 1;
    let ttl = |seconds: f64| seconds.is_finite().then(|| format_seconds(seconds));
    let mut values = vec![
        (
            ScaledSetting::Nodes,
            has_count.then(|| each.machines.nodes.to_string()),
            Some(cluster.nodes.to_string()),
        ),
        (
            ScaledSetting::Ttl,
            ttl(store.ttl),
            cluster.ttl.and_then(|it| ttl(it.as_secs_f64())),
        ),
    ];
    if store.architecture == StoreArchitecture::Leaderless {
        if let Some(drawn) = store.conflict.clone().filter(|_| each.chooses_conflict) {
            let ran = Conflict::NAMED.iter().find(|it| it.1 == cluster.conflict);
            let ran = ran.map(|it| it.0.to_owned());
            values.push((ScaledSetting::Conflict, Some(drawn), ran));
        }
        let has_repair = store.read_repair != StoreReadRepair::Off && store.replication > 1;
        if has_repair && cluster.readrepair == ReadRepair::Off {
            values.push((ScaledSetting::ReadRepair, Some("on".to_owned()), None));
        }
    } else {
        values.extend([
            (
                ScaledSetting::Partitions,
                is_sized.then(|| store.partitions.to_string()),
                Some(cluster.leaders.partitions.to_string()),
            ),
            (
                ScaledSetting::Election,
                Some(format_seconds(store.election)),
                Some(format_seconds(cluster.leaders.election.as_secs_f64())),
            ),
        ]);
    }
    let changed = values.into_iter().filter(|it| it.1 != it.2);
    Vec::from_iter(changed.map(|(setting, drawn, ran)| {
        RunDifference::Setting(ChangedSetting {
            store: each.name().to_owned(),
            setting,
            drawn,
            ran,
        })
    }))
}

/// Does the same for the cluster that a script starts.
pub(crate) fn compare_with_script(
    graph: &DesignGraph,
    index: BoxIndex,
    script: &str,
) -> Vec<RunDifference> {
    let Some(line) = script.lines().find_map(|it| it.strip_prefix("cluster ")) else {
        return Vec::new();
    };
    let mut cluster = ClusterConfig::default();
    let mut settings = line.split(' ').filter_map(|it| it.split_once('='));
    match settings.try_for_each(|it| kvorum::script::set_cluster(&mut cluster, it.0, it.1)) {
        Ok(()) => compare_with_cluster(graph, index, &cluster),
        Err(_) => Vec::new(),
    }
}
