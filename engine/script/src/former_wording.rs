//! Keeps scripts working that expect the former wording of a `show` line or of a failed `expect` line.
//!
//! An expected result has only one line, so output that includes a diagram can be reworded without an entry here.

/// Each phrase as it is printed, and as earlier releases printed it. The replacements apply in this order.
const PHRASES: &[(&str, &str)] = &[
    (" stores ", " keeps "),
    ("undelivered hints", "hints for others"),
    ("undelivered hint", "hints for others"),
    (" incarnation ", " life "),
    (" suspicion ", " "),
    (" replica set ", " "),
    (" root hash ", " "),
    ("no response yet", "no answer yet"),
    ("the replicas are", "owners are"),
    ("does not know about", "knows no"),
    (" versus ", " against "),
    ("no value", "nothing"),
    ("with version vector", "with"),
    ("has not recovered its data", "has not got its data back"),
    (" as version ", " as "),
    (
        ", but its acknowledged increments add up to",
        "; acknowledged changes make",
    ),
    (
        "with an unknown outcome allow only a total",
        "of unknown outcome leave it",
    ),
    (" bytes, although only", " bytes where"),
    ("bytes differed; the limit for", "differed:"),
    ("exchanges is", "exchanges may stream"),
    ("which exceeds its limit of", "past its limit"),
    ("the scan returned", "the scan shows"),
    ("out of order, after", "behind"),
    ("but the scan missed", "and the scan missed"),
    ("but a read returns", "and a read shows"),
    (
        "although its replicas have not agreed on a value",
        "on which its owners have not agreed",
    ),
    ("ranges have been moving", "ranges move"),
    ("the move is waiting for", "wait for"),
    (
        "if it has failed permanently, run",
        "where it will never come back, write",
    ),
    ("request this move", "ask for this move"),
    ("but the newest is", "the newest is"),
    ("a key has the replicas", "a key has the owners"),
    ("but the replication factor is", "and N is"),
    ("but other nodes have", "where others have"),
    (
        "is a CRDT, not a register",
        "takes updates of a data type and is no register",
    ),
    (
        "did not fit in this run's history",
        "found no room in the record of this run",
    ),
    ("reached its limit:", "was given up:"),
    ("explains the responses", "explains the answers"),
    (
        "this check reads the disks of built-in nodes, but this cluster has custom nodes",
        "this looks at what the built-in nodes keep on their disks, and these are your own",
    ),
    (
        "check linearizability or the session guarantees instead",
        "ask whether the run is linearizable, or keeps its sessions",
    ),
];

/// Returns whether `expected` is the former wording of what a line with this `verb` has `printed`.
pub(crate) fn matches_former_wording(verb: &str, expected: &str, printed: &str) -> bool {
    let former = || {
        PHRASES
            .iter()
            .fold(printed.to_owned(), |text, (now, before)| {
                text.replace(now, before)
            })
    };
    matches!(verb, "show" | "expect") && crate::expected::matches_output(expected, &former())
}
