//! Says in one clause why a load run lacks capacity, for the headline of a result.

use kvorum_design::DesignGraph;
use kvorum_load_model::LoadResult;

use crate::capacity::{FAILED_RATIO_MAX, LoadDemand, fill_ratio_max};

/// Returns what a run that has failed `demand` is short of, unless only its whole summary can explain the failure.
#[must_use]
pub fn describe_shortage(
    graph: &DesignGraph,
    load: &LoadResult,
    demand: LoadDemand,
) -> Option<String> {
    let busiest = &load.bottleneck;
    let name = graph.boxes[graph.find_box(&busiest.id)?].name();
    let percent = 100.0 * busiest.utilization;
    match busiest.resource {
        "space" if percent > 100.0 => Some(format!(
            "the data needs {}% of the space on the fullest node of {name}",
            format_above(percent, 100.0)
        )),
        resource @ ("CPU" | "disk" | "network") if percent > 100.0 => Some(format!(
            "the load on the {resource} of {name} reaches {}% of its capacity",
            format_above(percent, 100.0)
        )),
        _ if demand.lacks_space(load) && load.settled.error_ratio <= FAILED_RATIO_MAX => {
            let limit = 100.0 * fill_ratio_max();
            let fill = format_above(100.0 * load.mean_fill, limit);
            Some(format!(
                "the store's nodes are {fill}% full, and the limit is {limit:.0}%"
            ))
        }
        _ => None,
    }
}

/// Rounds a percentage to a whole number, unless that would hide that it is above `limit`.
fn format_above(percent: f64, limit: f64) -> String {
    match percent.round() > limit {
        true => format!("{percent:.0}"),
        false => format!("{:.1}", (10.0 * percent).ceil() / 10.0),
    }
}
