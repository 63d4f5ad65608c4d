//! The wordings of claims, and the results that are unknown.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use kvorum_design::{CLAIM_WORDINGS, ClaimScope, SystemClaim, SystemGuarantee};
use kvorum_design_check::{CheckContext, ClaimVerdict, check, run_cancelable};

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
    assert_eq!(
        parse("get expires within 2m"),
        Ok((SystemGuarantee::Expires(120.0), vec![0], ClaimScope::Always))
    );
    assert!(parse("no acknowledged scan is lost").is_err());
}

#[test]
fn no_claim_about_writes_holds_in_a_design_without_any() {
    let graph = design("users -> db: reads", "");
    for wording in CLAIM_WORDINGS.iter() {
        let claim = format!(
            "put is {}",
            wording.sentences[0]
                .replace("TIME", "5s")
                .replace("NUMBER", "2")
        );
        assert_eq!(
            search(&graph, &claim).status,
            ClaimVerdict::Unknown,
            "{claim}"
        );
    }
}

#[test]
fn a_design_that_stores_nothing_isnt_durable() {
    assert!(matches!(
        search(&design("users -> api", ""), "durable").status,
        ClaimVerdict::Fails
    ));
}

#[test]
fn an_unknown_box_matters_only_on_the_path() {
    let finding = search(
        &design("users -> magic -> raft", "magic = 'box'"),
        "highly available",
    );
    assert_eq!(finding.status, ClaimVerdict::Unknown);
    assert!(finding.summary().contains("magic"));
    assert_eq!(
        search(
            &design("users -> raft", "magic = 'box'"),
            "highly available"
        )
        .status,
        ClaimVerdict::Holds
    );
}

#[test]
fn a_canceled_search_is_unknown() {
    let (flag, mut runs) = (Arc::new(AtomicBool::new(false)), 0);
    let claim = SystemClaim::new("a canceled claim", SystemGuarantee::Durable);
    run_cancelable(&flag, || {
        let finding = check(
            &design("users -> raft", ""),
            &claim,
            &CheckContext::default(),
            &mut || {
                runs += 1;
                flag.store(runs >= 3, Ordering::Relaxed);
            },
        );
        assert_eq!((finding.status, finding.runs), (ClaimVerdict::Unknown, 3));
    });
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
            "checkout has no stale reads, without failures",
        );
        assert_eq!(finding.status == ClaimVerdict::Holds, holds, "{finding:?}");
    }
}

#[test]
fn a_client_that_bypasses_the_limiter_breaks_the_limit() {
    let finding = search(
        &design("users -> limiter -> api; browser -> api", ""),
        "rate limited",
    );
    assert!(matches!(finding.status, ClaimVerdict::Fails));
}
