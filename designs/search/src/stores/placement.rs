//! Places a run's key on a hash ring as a full-size store without an even spread over zones places its worst key.

use kvorum::blocking::{ClusterConfig, PlacementKind};

use crate::hot_key::PART_KEYS;
use crate::network::BoxServer;
use crate::scale::StoreSize;
use crate::subject::SearchSubject;

/// The most rings to try. With five replicas that have to share a zone, one ring in a few hundred fits.
const RINGS_MAX: u64 = 4_096;

/// Returns a seed with which the key has as many replicas in one zone as it does at full size.
pub(super) fn seed_with_full_size_spread(
    subject: &SearchSubject,
    servers: &[BoxServer],
    config: &ClusterConfig,
) -> kvorum::Result<u64> {
    let size = subject.store_size(servers[0].index);
    let can_differ = |it: &StoreSize<'_>| {
        servers.len() > config.replication && (!it.options.is_zone_aware || it.can_be_uneven())
    };
    let Some(wanted) = size
        .filter(can_differ)
        .map(|it| it.replicas_in_fullest_zone())
    else {
        return Ok(config.seed);
    };
    let mut trial = config.clone();
    for ring in 0..RINGS_MAX {
        trial.seed = config.seed * RINGS_MAX + ring;
        let placement = trial.place(PlacementKind::Ring, trial.members())?;
        let owners = placement.owners(PART_KEYS[0], trial.replication);
        let zones = Vec::from_iter(owners.iter().map(|it| servers[it.0 as usize - 1].zone));
        let sharing = |zone: &usize| zones.iter().filter(|it| *it == zone).count();
        if zones.iter().map(sharing).max() == Some(wanted) {
            return Ok(trial.seed);
        }
    }
    Ok(config.seed)
}
