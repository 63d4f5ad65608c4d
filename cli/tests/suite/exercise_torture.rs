//! Tests `kvorum exercise torture`. A buggy node fails with a short reproduction script, and the reference solution
//! passes.

use kvorum_course::exercise::Language;

use crate::command::Place;

const FILE: &str = "kvorum-exercises/10.3-tiny-dynamo/tiny_dynamo.py";
const SOLUTION: &str =
    include_str!("../../../lessons/10-mock-interview/exercises/tiny-dynamo/python/solution.py");

#[test]
fn torture_passes_the_solution_and_reproduces_a_bug_with_a_short_script() {
    let place = Place::new();
    place.run(&["exercise", "start", "10.3"]).ends_with(0);
    place.write(FILE, SOLUTION);
    let torture = |seeds| place.run(&["exercise", "torture", "10.3", "--seeds", seeds]);
    torture("1").ends_with(0).says("passed: 1 seed");

    // Inject a bug: the first reply completes a request, so read and write quorums no longer have to overlap.
    let majority = "if 2 * len(pending.answers) <= len(self.env.owners(pending.cart)):";
    let mistaken = SOLUTION.replace(majority, "if not pending.answers:");
    assert_ne!(mistaken, SOLUTION);
    place.write(FILE, &mistaken);
    let found = torture("20")
        .ends_with(1)
        .says("This script reproduces the failure:");
    let script = found.out.lines().filter(|line| line.contains(" via n"));
    assert!((2..=6).contains(&script.count()), "not small: {found:#?}");
    let picture = place.read("kvorum-exercises/10.3-tiny-dynamo/failure.svg");
    assert!(picture.starts_with("<svg"), "{picture}");

    place.write(FILE, "def f(:\n");
    torture("1").ends_with(1).says("SyntaxError");
}

#[test]
fn torture_rejects_a_non_node_exercise_and_suggests_check() {
    let place = Place::new();
    let refused = place.run(&["exercise", "torture", "ring"]).ends_with(2);
    refused.complains("kvorum exercise check 2.1");
}

/// The linter tests the Raft mutants only with directed scenarios, so this shows that the clusters find bugs too.
#[test]
fn a_raft_cluster_names_the_violated_property() {
    let place = Place::new();
    for (name, from, to, property) in [
        (
            "raft-election",
            "and is_free and",
            "and",
            "Election Safety is violated",
        ),
        (
            "raft-replication",
            "len(stored) // 2",
            "0",
            "Leader Completeness depends on committing only what a majority has",
        ),
        (
            "raft-replication",
            "min(self.next_index[sender], reply.index)",
            "self.next_index[sender]",
            "Liveness is violated",
        ),
    ] {
        let exercise = kvorum_course::exercise::find(name).unwrap();
        let (card, solution) = (&exercise.card, exercise.solution(Language::Python));
        let file = format!("kvorum-exercises/{}/{}", card.folder(), card.python);
        place.run(&["exercise", "start", name]).ends_with(0);
        assert!(solution.contains(from), "{from}");
        place.write(&file, solution.replace(from, to));
        let found = place.run(&["exercise", "torture", name, "--seeds", "20"]);
        found.ends_with(1).says(property).says("# n1: ");
    }
}
