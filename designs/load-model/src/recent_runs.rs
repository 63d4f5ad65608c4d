//! Remembers the latest load runs, because several requirements judge the same one. For example, the run at the peak
//! decides the throughput, the cost and each operation's latency. A challenge also reruns its known solutions.

use std::sync::{Arc, OnceLock};

use kvorum_design::{DesignGraph, RecentResults};
use kvorum_estimator::Catalog;

use crate::simulation::run_graph;
use crate::{DesignError, LoadResult};

/// The number of runs to keep. It covers every load case of a design, and of the edits that the search for its fix tries.
const RECENT_RUNS_MAX: usize = 48;

type LoadRun = Arc<OnceLock<Result<LoadResult, DesignError>>>;

static RECENT_RUNS: RecentResults<(DesignGraph, Catalog), LoadRun> =
    RecentResults::new(RECENT_RUNS_MAX);

/// Returns what [`run_graph`] returns. If another thread is making the same run, this one waits for its result.
///
/// # Errors
/// Fails as [`run_graph`] does.
pub fn run_or_reuse(graph: &DesignGraph, catalog: &Catalog) -> Result<LoadResult, DesignError> {
    let run = RECENT_RUNS.insert((graph.clone(), catalog.clone()), LoadRun::default());
    run.get_or_init(|| run_graph(graph, catalog)).clone()
}

#[cfg(test)]
mod tests {
    use kvorum_design::DesignDrawing;

    use super::{Catalog, run_graph, run_or_reuse};

    #[test]
    fn another_design_or_catalog_gets_its_own_result() {
        let mut slower = Catalog::built_in().clone();
        slower
            .hardware
            .iter_mut()
            .for_each(|it| it.requests_per_second /= 2.0);
        let usual = Catalog::built_in();
        for (nodes, catalog) in [(6, usual), (9, usual), (6, &slower), (6, usual)] {
            let text = format!(
                "arrows = ['users -> db']\nworkload.duration = '5s'\nboxes.users = 'client'\nboxes.db.nodes = {nodes}"
            );
            let graph = DesignDrawing::parse(&text).unwrap().read().unwrap();
            assert_eq!(
                run_or_reuse(&graph, catalog).unwrap(),
                run_graph(&graph, catalog).unwrap()
            );
        }
    }
}
