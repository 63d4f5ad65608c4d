//! Measures how long requests fail at a store's real size. A small cluster can hide an outage, for example because its
//! fallback nodes are easier to find. One run says nothing about safety, so this is only for availability.

use core::time::Duration;

use kvorum::base::limits::NODES_MAX;
use kvorum::script::ScriptError;
use kvorum::sim::trace::TraceKeep;
use kvorum_design::SystemGuarantee::Available;
use kvorum_design::{AvailableTo, BehaviorKind, DesignGraph, GraphOperation, SystemClaim};

use super::answer::store_was_available;
use super::placeholders::{in_zone_of, select};
use super::setup::{ClusterLine, RECOVERY_MAX};
use super::written_script::ScriptRecorder;
use super::{
    InterviewFault, RunSpec, ScriptCheck, ScriptedStore, built_in_fault, decides, is_in_scope,
    is_wanted,
};
use crate::account::{MeasuredOutages, ResultAccount};
use crate::check::CheckContext;
use crate::finding::ClaimVerdict::Holds;
use crate::finding::{ExampleRun, FaultFootprint};
use crate::verdict::{CheckResult, RefutingRun};

/// The number of keys that each operation uses.
const KEYS: usize = 20;
/// Each fault's ID, and its name in a summary.
const FAULTS: [(&str, &str); 2] = [("zone", "a zone outage"), ("cut", "a network partition")];

/// Fails a zone of each store that decides the claim, and cuts one off. Returns `None` if there is no such run to make.
pub(crate) fn test_at_full_size(
    graph: &DesignGraph,
    claim: &SystemClaim,
    context: &CheckContext<'_>,
    progress: &mut dyn FnMut(),
) -> Option<CheckResult> {
    let (mut account, mut runs) = (ResultAccount::default(), 0);
    for index in graph.boxes_of_kind(BehaviorKind::Store) {
        let store = ScriptedStore::new(graph, index, context.data);
        let mut checks = ScriptCheck::for_claim(&store, claim);
        checks.retain(|it| store.zones > 1 && decides(graph, index, *it));
        let run = FullSizeRun {
            store: &store,
            operations: checks
                .iter()
                .map(|it| &store.operations[it.operation])
                .collect(),
            serves_both_sides: claim.guarantee == Available(AvailableTo::BothSides),
        };
        let (size, mut outages) = (run.describe_size(graph.boxes[index].name()), Vec::new());
        for (id, name) in FAULTS.into_iter().filter(|_| !checks.is_empty()) {
            let (fault, seed) = (built_in_fault(id), RunSpec::PLAIN.seed);
            let refuting = RefutingRun::Script {
                fault: format!("{id} at full size"),
                seed,
            };
            if !is_in_scope(fault, claim, context) || !is_wanted(context, &refuting) {
                continue;
            }
            progress();
            runs += 1;
            let mut play = ScriptRecorder::new(TraceKeep::Nothing);
            play.add_comment(&format!("Claim: {}. {}", claim.text, fault.title));
            match run.measure_outage(&mut play, fault) {
                Ok(Ok(time)) => outages.push((time.as_secs_f64().ceil() as u64, name.to_owned())),
                Ok(Err(why)) => {
                    let example = ExampleRun {
                        fault: fault.id.clone(),
                        title: fault.title.clone(),
                        why,
                        script: play.script(),
                        step: play.fell,
                        hit: FaultFootprint::default(),
                    };
                    return Some(CheckResult {
                        account: ResultAccount {
                            caveats: vec![format!("The run has {size}.")],
                            ..ResultAccount::from_violation("an outage")
                        },
                        ..CheckResult::from_run(example, Some(refuting))
                    });
                }
                Err(error) => {
                    return Some(CheckResult::untested(&format!(
                        "The simulator couldn't finish the run with {size}, so this claim isn't judged: {}.",
                        error.message
                    )));
                }
            }
        }
        if !outages.is_empty() {
            let faults = outages;
            account.outages.push(MeasuredOutages { size, faults });
        }
    }
    (runs > 0).then(|| CheckResult {
        status: Holds,
        runs,
        account,
        ..CheckResult::untested("")
    })
}

struct FullSizeRun<'a> {
    store: &'a ScriptedStore<'a>,
    operations: Vec<&'a GraphOperation>,
    serves_both_sides: bool,
}

/// How long requests failed, or a sentence about one that failed for too long.
type OutageLength = Result<Duration, String>;

impl FullSizeRun<'_> {
    fn describe_size(&self, name: &str) -> String {
        match self.store.nodes {
            nodes if nodes <= NODES_MAX as usize => format!("all {nodes} nodes of {name}"),
            nodes => format!(
                "{NODES_MAX} of the {nodes} nodes of {name}, which is the simulator's limit"
            ),
        }
    }

    fn measure_outage(
        &self,
        play: &mut ScriptRecorder,
        fault: &InterviewFault,
    ) -> Result<OutageLength, ScriptError> {
        let (store, count) = (self.store, self.store.nodes.min(NODES_MAX as usize));
        let mut line = ClusterLine::new(store, count, Some(count as u32));
        if store.has_leaders() {
            line.set_election_timeout(Duration::from_secs_f64(store.options.election));
        }
        line.set("delay", &store.data.delay);
        line.set("seed", RunSpec::PLAIN.seed);
        play.run_action(&line.finish())?;
        let all = play.cluster().nodes();
        let zone = in_zone_of(play.cluster(), all[0], &all);
        let others = select(&all, |it| !zone.contains(&it));
        let [all, zone, others] =
            [all, zone, others].map(|it| Vec::from_iter(it.iter().map(ToString::to_string)));
        // This waits for the first elections.
        if let failure @ Err(_) = self.send_until_served(play, &all)? {
            return Ok(failure);
        }
        if fault.partitions_network() {
            play.run_action(&format!("partition {} | rest", zone.join(" ")))?;
        } else {
            play.run_action(&format!("kill {}", zone.join(" ")))?;
        }
        let is_everywhere = self.serves_both_sides && fault.partitions_network();
        self.send_until_served(play, if is_everywhere { &all } else { &others })
    }

    /// Sends each operation for each key through the `contacts` in turn, and repeats those that fail after a second.
    fn send_until_served(
        &self,
        play: &mut ScriptRecorder,
        contacts: &[String],
    ) -> Result<OutageLength, ScriptError> {
        let (store, start, mut open) = (self.store, play.cluster().now(), Vec::new());
        for (number, via) in contacts.iter().cycle().take(KEYS).enumerate() {
            for (position, operation) in self.operations.iter().enumerate() {
                let key = format!("key{position}:{number}");
                let request = match operation.is_read() {
                    true => format!("get {key}"),
                    false => store.add_request(&key, &store.data.first),
                };
                let level = store.consistency_level_option(operation);
                open.push((operation, via, format!("{request} via {via}{level}")));
            }
        }
        loop {
            let (waited, mut failed) = (play.cluster().now().since(start), Vec::new());
            let mut unsent = Vec::new();
            for (index, (.., request)) in open.iter().enumerate() {
                unsent.push(play.start_request(&format!("r{index}"), request)?);
            }
            for (index, (request, unsent)) in open.into_iter().zip(unsent).enumerate() {
                let wait = || play.run_request(&format!("wait r{index}"));
                let told = unsent.map_or_else(wait, Ok)?;
                failed.extend((!store_was_available(&told)).then_some(request));
            }
            for (operation, via, request) in failed.iter().filter(|_| waited >= RECOVERY_MAX) {
                let right = if operation.is_read() {
                    "(nothing)"
                } else {
                    "ok"
                };
                let told = play.assert_response(request, right, store_was_available)?;
                if play.fell.is_some() {
                    return Ok(Err(format!(
                        "After a minute, a {} request through {via} still returns '{told}'.",
                        operation.name
                    )));
                }
            }
            if failed.is_empty() || waited >= RECOVERY_MAX {
                return Ok(Ok(waited));
            }
            open = failed;
            play.run_action("run 1s")?;
        }
    }
}

#[cfg(test)]
mod tests {
    use kvorum_design::{DesignDrawing, SystemClaim};

    use super::{CheckContext, test_at_full_size};
    use crate::finding::ClaimVerdict::Fails;

    #[test]
    fn requests_that_fail_for_a_minute_fail_the_claim_and_replay() {
        let text = "arrows = ['users -> db']\nboxes = { users = 'client', db = { nodes = 12 } }";
        let graph = DesignDrawing::parse(text).unwrap().read().unwrap();
        let claim = SystemClaim::parse("no put is refused", &graph).unwrap();
        let result =
            test_at_full_size(&graph, &claim, &CheckContext::default(), &mut || {}).unwrap();
        assert_eq!(result.status, Fails);
        let run = result.example.unwrap();
        assert_eq!(run.fault, "cut");
        let replay = kvorum::script::run("", &run.script, &Default::default()).unwrap();
        let failed = replay.steps.iter().find(|it| !it.ok).unwrap();
        assert_eq!(Some(failed.line), run.step);
    }
}
