//! Compares the words of a cause with those of the run that it explains. The tests of learners' designs use this too.

use kvorum_design_check::CheckResult;

/// For each kind of fault, the words with which a cause can mention it, and those with which a run tells that it happened.
const FAULT_WORDS: [(&[&str], &[&str]); 3] = [
    (
        &["network partition", "cut off"],
        &["partition", "cut off", "isolate", "unreachable", "network"],
    ),
    (&["clock"], &["clock"]),
    (
        &[
            "crash",
            "restart",
            "one failure",
            "a failover can",
            "is down",
        ],
        &[
            "crash",
            "restart",
            "down",
            "power",
            "destroy",
            "disk",
            "dies",
            "fail over",
        ],
    ),
];

/// Returns the words for a fault that a result's cause mentions, although its run didn't have one.
pub(crate) fn invented_fault(result: &CheckResult) -> Option<&'static str> {
    let (cause, run) = (result.account.cause.as_ref()?, result.example.as_ref()?);
    let captions = result.steps.iter().filter(|it| it.kind == "fault");
    let story = String::from_iter(captions.map(|it| it.caption.as_str())) + &run.title;
    let has_happened = |told: &[&str]| told.iter().any(|it| story.to_lowercase().contains(it));
    let absent = FAULT_WORDS.iter().filter(|it| !has_happened(it.1));
    absent
        .flat_map(|it| it.0)
        .copied()
        .find(|it| cause.why.contains(it))
}
