//! Computes each member's fair share of the replicas, based on its weight and subject to zone-aware placement.

use super::super::members::MemberList;
use super::super::sweep::ZoneRule;

/// Returns the fraction of keys (0 to 1) for which each member should be a replica, in member order. The fractions sum
/// to the replication factor `copies`, or to the number of members if that is smaller.
///
/// Shares are proportional to weight, within the constraints of a preference list. A node holds at most one replica of
/// a key, so its share is capped at 1 and the excess goes to the other nodes. If there are at least `copies` zones, the
/// same cap applies to each zone. If there are fewer, every zone holds at least one replica of every key.
///
/// The calculation uses only basic arithmetic, which IEEE 754 rounds identically on every machine.
pub fn fair_replica_fractions(members: &MemberList, rule: &ZoneRule, copies: usize) -> Vec<f64> {
    let list = members.as_slice();
    if list.len() <= copies {
        return vec![1.0; list.len()];
    }
    let weights: Vec<f64> = list.iter().map(|member| f64::from(member.weight)).collect();
    let zone_of = |place: usize| rule.zone_of(place as u8);
    let mut zone_weights = vec![0.0; rule.zone_count()];
    for (place, weight) in weights.iter().enumerate() {
        zone_weights[zone_of(place)] += weight;
    }
    if rule.zone_count() >= copies {
        let zones = distribute_capped(&zone_weights, copies as f64);
        let share =
            |place: usize| zones[zone_of(place)] * weights[place] / zone_weights[zone_of(place)];
        return (0..list.len()).map(share).collect();
    }
    // A zone whose weight would give it less than one replica per key gets exactly one. The other zones split the
    // remaining replicas.
    let mut small = vec![false; rule.zone_count()];
    loop {
        let open = |place: usize| !small[zone_of(place)];
        let rest = copies - small.iter().filter(|small| **small).count();
        let open_weights: Vec<f64> = (0..list.len())
            .filter(|place| open(*place))
            .map(|place| weights[place])
            .collect();
        let mut open_shares = distribute_capped(&open_weights, rest as f64).into_iter();
        let mut shares = Vec::with_capacity(list.len());
        let mut zones = vec![0.0; rule.zone_count()];
        for place in 0..list.len() {
            let share = match open(place) {
                true => open_shares
                    .next()
                    .expect("each remaining member must have a computed share"),
                false => weights[place] / zone_weights[zone_of(place)],
            };
            zones[zone_of(place)] += share;
            shares.push(share);
        }
        let short = (0..rule.zone_count()).find(|zone| !small[*zone] && zones[*zone] < 1.0 - 1e-9);
        match short {
            Some(zone) => small[zone] = true,
            None => return shares,
        }
    }
}

/// Splits `total` in proportion to `weights`, capping each share at 1 and redistributing the excess.
fn distribute_capped(weights: &[f64], total: f64) -> Vec<f64> {
    let mut full = vec![false; weights.len()];
    loop {
        let mut rest = total;
        let mut weight_left = 0.0;
        for (full, weight) in full.iter().zip(weights) {
            match full {
                true => rest -= 1.0,
                false => weight_left += weight,
            }
        }
        let part = |weight: f64| rest * weight / weight_left;
        let next = (0..weights.len()).find(|place| !full[*place] && part(weights[*place]) > 1.0);
        match next {
            Some(place) => full[place] = true,
            None => {
                let share = |(full, weight): (&bool, &f64)| match full {
                    true => 1.0,
                    false => part(*weight),
                };
                return full.iter().zip(weights).map(share).collect();
            }
        }
    }
}
