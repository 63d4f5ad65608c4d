//! Compares the search with theory. The designs in `predictions.txt` were written from the manual alone, without sight of
//! the checks, and their expected results are model-labelled.

use kvorum_design::DesignDrawing;
use kvorum_design_check::ClaimVerdict;

fn assert_predictions(expected: &str) {
    let designs: Vec<&str> = include_str!("predictions.txt")
        .split("\n---\n")
        .filter(|it| it.starts_with(expected))
        .collect();
    assert!(designs.len() >= 25);
    let mut replayed = 0;
    let find_mismatch = |text: &&str| {
        let graph = DesignDrawing::parse(text)
            .and_then(|it| it.read())
            .expect(text);
        let finding = crate::search(&graph, &graph.drawing.claims[0]);
        replayed += crate::store_scripts::check_store_scripts(&finding);
        let actual = match finding.status {
            ClaimVerdict::Holds => "# holds",
            ClaimVerdict::Fails => "# fails",
            ClaimVerdict::Unknown => "# unknown",
        };
        (actual != expected).then(|| format!("{text}\n{}", crate::explain(&finding)))
    };
    let mismatches: Vec<String> = designs.iter().filter_map(find_mismatch).collect();
    assert!(mismatches.is_empty(), "{}", mismatches.join("\n\n"));
    assert!(
        expected == "# holds" || replayed >= 30,
        "only {replayed} requests were replayed"
    );
}

#[test]
fn no_sound_design_fails() {
    assert_predictions("# holds");
}

#[test]
fn no_flawed_design_holds() {
    assert_predictions("# fails");
}
