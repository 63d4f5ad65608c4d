//! Tells which kinds of fault a run had, so that its cause mentions no other.

use std::collections::BTreeSet;

use kvorum::script::internal::outline_line;
use serde::Deserialize;

use crate::finding::ExampleRun;
use crate::load::LOAD_FAULT_PREFIX;

/// A kind of fault in a store. If a cause has words for several that its run had, it uses the first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum RunFault {
    Clock,
    Partition,
    Crash,
}

pub(crate) type RunFaults = BTreeSet<RunFault>;

pub(crate) fn faults_in_script(script: &str) -> RunFaults {
    let fault_of = |line| match outline_line(line).verb.as_str() {
        "clock" => Some(RunFault::Clock),
        "partition" | "isolate" | "oneway" | "bridge" => Some(RunFault::Partition),
        "kill" | "wipe" => Some(RunFault::Crash),
        _ => None,
    };
    script.lines().filter_map(fault_of).collect()
}

/// A load run has no script, and its causes need no words about a fault.
pub(super) fn faults_in_run(run: Option<&ExampleRun>) -> RunFaults {
    let scripted = run.filter(|it| !it.fault.starts_with(LOAD_FAULT_PREFIX));
    scripted
        .map(|it| faults_in_script(&it.script))
        .unwrap_or_default()
}
