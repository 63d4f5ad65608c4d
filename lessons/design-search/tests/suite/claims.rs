//! The wordings of claims, and the results that are unknown.

use kvorum_design_search::internal::{
    CLAIM_WORDINGS, ClaimScope, SystemClaim, SystemGuarantee, SystemVerdict, search_system,
};

use crate::{design, search};

#[test]
fn claims_are_read_as_people_type_them() {
    let graph = design("users -> db", "");
    let parse =
        |text| SystemClaim::parse(text, &graph).map(|it| (it.guarantee, it.operations, it.scope));
    assert_eq!(
        parse("Exactly-once."),
        Ok((SystemGuarantee::ExactlyOnce, vec![], ClaimScope::Always))
    );
    assert_eq!(
        parse("writes are durable"),
        parse("no acknowledged put is lost")
    );
    assert_eq!(
        parse("get is at most 1.5 min stale, without failures"),
        Ok((SystemGuarantee::Fresh(90.0), vec![0], ClaimScope::Healthy))
    );
    assert!(
        parse("durible")
            .unwrap_err()
            .contains("did you mean 'durable'?")
    );
    assert!(parse("no acknowledged scan is lost").is_err());
}

#[test]
fn no_claim_about_writes_holds_in_a_design_without_any() {
    let graph = design("users -> db: reads", "");
    for (_, _, wordings) in CLAIM_WORDINGS {
        let claim = format!("put is {}", wordings[0].replace("TIME", "5s"));
        assert_eq!(
            search(&graph, &claim).verdict,
            SystemVerdict::Unknown,
            "{claim}"
        );
    }
}

#[test]
fn a_design_that_stores_nothing_isnt_durable() {
    assert!(matches!(
        search(&design("users -> api", ""), "durable").verdict,
        SystemVerdict::Fails(_)
    ));
}

#[test]
fn an_unknown_box_matters_only_on_the_path() {
    let finding = search(
        &design("users -> magic -> raft", "magic = 'box'"),
        "highly available",
    );
    assert_eq!(finding.verdict, SystemVerdict::Unknown);
    assert!(finding.summary.contains("magic"));
    assert_eq!(
        search(
            &design("users -> raft", "magic = 'box'"),
            "highly available"
        )
        .verdict,
        SystemVerdict::Holds
    );
}

#[test]
fn a_canceled_search_is_unknown() {
    let finding = search_system(
        &design("users -> raft", ""),
        &SystemClaim::new(SystemGuarantee::Durable),
        &mut |runs| runs < 3,
    );
    assert_eq!((finding.verdict, finding.runs), (SystemVerdict::Unknown, 3));
}

#[test]
fn a_read_that_the_claim_doesnt_name_matters_only_if_it_shares_the_cache() {
    for (cached, holds) in [("reads, writes", false), ("checkout, put", true)] {
        let mut drawing = design(
            &format!("users -> api -> raft; api -> cache: {cached}"),
            "cache.leases = true",
        )
        .drawing;
        for (name, kind) in [("checkout", "read"), ("page", "read"), ("put", "put")] {
            drawing.add_operation(name, &[("kind", kind)]);
        }
        let store = drawing.box_index("raft").unwrap();
        drawing.boxes[store]
            .settings
            .insert("levels.page".to_owned(), "replica".to_owned());
        let finding = search(
            &drawing.read().unwrap(),
            "checkout is strongly consistent, without failures",
        );
        assert_eq!(
            finding.verdict == SystemVerdict::Holds,
            holds,
            "{finding:?}"
        );
    }
}

#[test]
fn a_client_that_bypasses_the_limiter_breaks_the_limit() {
    let finding = search(
        &design("users -> limiter -> api; browser -> api", ""),
        "rate limited",
    );
    assert!(matches!(finding.verdict, SystemVerdict::Fails(_)));
}
