//! Script fragments that set up the situation in which a known Raft bug becomes visible to clients.
//!
//! Scenarios without an injected bug run them too, because independent random faults rarely line up this way.

use super::faults::DRIFT_PPM_MAX;
use super::settings::LeaderFaultMix;
use crate::base::mutant::Mutant;

/// The injected bugs that have a targeted fragment.
pub(super) const TARGETS: [Mutant; 9] = [
    Mutant::CommitOldTerm,
    Mutant::ForgetVote,
    Mutant::DeposedRead,
    Mutant::LeaseDrift,
    Mutant::UnsafeMembership,
    Mutant::VoteForStaleLog,
    Mutant::EarlyAppendAck,
    Mutant::SkipLogCheck,
    Mutant::ReadBeforeCommit,
];

/// Returns the fragment for `bug`, on a new key. `old` is the key's leader, and `one` and `two` are its followers if the
/// cluster has three nodes.
pub(super) fn generate_targeted_fault(
    bug: Mutant,
    mix: &LeaderFaultMix,
    step: usize,
) -> Vec<String> {
    let (key, election_ms) = (format!("a{step}"), mix.election_ms);
    let brief = format!("timeout={}ms", mix.heartbeat_ms / 2);
    let patient = format!("timeout={}ms", 6 * election_ms);
    let body = match bug {
        // Figure 3.7 of the dissertation: an entry of an old term reaches a majority, and is then overwritten.
        Mutant::CommitOldTerm => format!(
            "isolate old
             put {key} second {brief} via old
             kill old
             heal
             new: leader {key}
             isolate new
             put {key} third {brief} via new
             kill new
             heal
             restart old
             get {key} {patient} via old
             voter: node other(old,new)
             kill old
             kill voter
             restart voter
             restart new
             get {key} {patient} via new
             restart old"
        ),
        // Both followers campaign in the same term, and the third node restarts between their requests.
        Mutant::ForgetVote => format!(
            "run {heartbeat_ms}ms
             oneway one two
             oneway two one
             hold one old
             hold two old
             hold old one
             kill old
             run {}ms
             restart old
             release one old
             run 25ms
             hold one old
             kill old
             restart old
             release two old
             put {key} second via two
             release old one
             release one old
             put {key} third via one
             get {key} via two",
            election_ms * 9 / 5,
            heartbeat_ms = mix.heartbeat_ms,
        ),
        Mutant::DeposedRead => format!(
            "isolate old
             put {key} second {patient} via one
             get {key} {brief} via old"
        ),
        // The leader's clock is as slow, and its followers' clocks are as fast, as a lease allows for.
        Mutant::LeaseDrift => format!(
            "clock old drift=-{DRIFT_PPM_MAX}ppm
             clock one drift={DRIFT_PPM_MAX}ppm
             clock two drift={DRIFT_PPM_MAX}ppm
             run {}ms
             isolate old
             put {key} second {patient} via one
             get {key} {brief} via old",
            mix.heartbeat_ms
        ),
        // The leader and the incoming replica are cut off from the two old followers.
        Mutant::UnsafeMembership => format!(
            "spare: node other(old,followers({key}))
             leave one timeout=1s via old
             run 30ms
             partition old spare | rest
             put {key} second {patient} via old
             get {key} {patient} via one
             heal
             run {}ms
             join one timeout=1s via old
             run {0}ms",
            3 * election_ms
        ),
        Mutant::VoteForStaleLog => format!(
            "isolate two
             put {key} second via old
             kill old
             heal
             get {key} {patient} via two
             restart old"
        ),
        // The only follower that acknowledged the write crashes before its slow disk has stored it.
        Mutant::EarlyAppendAck => format!(
            "isolate two
             disk one slow=40ms
             put {key} second via old
             kill one
             kill old
             disk one fine
             restart one
             heal
             get {key} {patient} via two
             restart old"
        ),
        // After two elections, the first append to the old leader follows an index at which their logs differ.
        Mutant::SkipLogCheck => format!(
            "isolate old
             put {key} second {brief} via old
             put {key} third {brief} via old
             put {key} fourth {brief} via old
             kill old
             put {key} fifth {patient} via one
             transfer {key} to follower({key})
             heal
             restart old
             transfer {key} to old
             get {key} via old
             transfer {key} to one
             get {key} via one"
        ),
        // The leader dies before its followers learn of the commit, and slow disks delay the next leader's first entry.
        Mutant::ReadBeforeCommit => format!(
            "put {key} second via old
             kill old
             disk one slow=30ms
             disk two slow=30ms
             get {key} {patient} via one
             disk one fine
             disk two fine
             restart old"
        ),
        _ => return Vec::new(),
    };
    let text = format!(
        "put {key} first {patient}
         old: leader {key}
         one: follower {key}
         two: node other(old,one)
         {body}
         heal"
    );
    text.lines().map(|line| line.trim().to_owned()).collect()
}
