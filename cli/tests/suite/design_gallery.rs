//! Each design in the gallery gives the results that its description states.

use kvorum_course::estimate::Catalog;
use kvorum_course::interview::design::board::RunnableDesign;
use kvorum_course::interview::trial::ClaimVerdict::{Fails, Holds};
use kvorum_design::{DesignDocument, gallery};
use kvorum_load_model::LoadResult;

/// The claims that each description says will fail. All of the other claims must hold.
const FLAWS: [(&str, &[&str]); 13] = [
    ("hash-map", &["durable"]),
    ("key-value-store", &[]),
    ("one-server", &["highly available", "durable"]),
    ("read-replicas", &["read-your-writes, without failures"]),
    ("cache-aside", &["strongly consistent, without failures"]),
    ("dynamo-ring", &["strongly consistent"]),
    ("leader-per-partition", &["always available"]),
    ("url-shortener", &[]),
    ("rate-limiter", &[]),
    ("view-counter", &["exactly once"]),
    ("orders", &["list shows every acknowledged place"]),
    ("search-index", &["read-your-writes, without failures"]),
    ("multi-region", &["durable"]),
];

fn assert_load(id: &str, load: &LoadResult) {
    let overall = &load.overall;
    match id {
        "rate-limiter" => {
            assert!(
                overall.limited_ratio > 0.3 && overall.error_ratio - overall.limited_ratio < 1e-3
            );
            assert!(!load.is_overloaded());
        }
        "view-counter" => {
            assert!(overall.write_error_ratio < 1e-6);
            assert!(load.backlogs[0].peak > 10_000.0 && load.backlogs[0].drained_seconds.is_some());
        }
        _ => assert!(overall.error_ratio < 1e-6 && !load.is_overloaded(), "{id}"),
    }
}

#[test]
fn each_design_has_the_results_that_it_describes() {
    assert_eq!(gallery().len(), FLAWS.len());
    for (design, (id, flaws)) in gallery().iter().zip(FLAWS) {
        assert_eq!(design.id, id);
        let runnable = RunnableDesign::parse(design.text, Catalog::built_in()).unwrap();
        assert_load(id, &runnable.run_load_model().unwrap());
        let claims = DesignDocument::parse(design.text).unwrap().drawing.claims;
        assert!(
            !claims.is_empty() && flaws.iter().all(|flaw| claims.iter().any(|it| it == flaw)),
            "{id}"
        );
        for (index, claim) in claims.iter().enumerate() {
            let expected = if flaws.contains(&claim.as_str()) {
                Fails
            } else {
                Holds
            };
            let finding = runnable.test_claim(index).unwrap();
            assert_eq!(finding.status, expected, "{id}: {claim}");
        }
    }
}

#[test]
fn each_design_has_a_title_labels_and_boxes_that_do_not_overlap() {
    for design in gallery() {
        let document = DesignDocument::parse(design.text).unwrap();
        assert!(
            document.title.is_some() && document.description.is_some(),
            "{}",
            design.id
        );
        for (index, each) in document.drawing.boxes.iter().enumerate() {
            assert!(each.settings.contains_key("label"), "{}", each.id);
            let [x, y] = document.layout[&each.id];
            let mut others = document.drawing.boxes[..index]
                .iter()
                .map(|it| document.layout[&it.id]);
            assert!(
                others.all(|it| (it[0] - x).abs() >= 200 || (it[1] - y).abs() >= 100),
                "{}",
                each.id
            );
        }
    }
}
