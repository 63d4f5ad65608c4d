//! Tests `kvorum exercise torture`. A buggy node fails with a short reproduction script, and the reference solution
//! passes.

use crate::command::Place;

const FILE: &str = "kvorum-exercises/10.3-tiny-dynamo/tiny_dynamo.py";
const SOLUTION: &str =
    include_str!("../../../lessons/10-mock-interview/exercises/tiny-dynamo/python/solution.py");

#[test]
fn a_mistake_is_found_and_shown_by_a_script_and_the_solution_holds() {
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
fn what_is_no_whole_node_is_checked_instead() {
    let place = Place::new();
    let refused = place.run(&["exercise", "torture", "ring"]).ends_with(2);
    refused.complains("kvorum exercise check 2.1");
}
