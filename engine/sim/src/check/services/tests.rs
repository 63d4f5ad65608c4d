//! Feeds the checkers histories that no correct service produces, and compares serializability with a brute-force search.

use proptest::prelude::*;

use super::*;
use crate::Error;
use crate::check::History;
use crate::node::service_call::key_revision;
use crate::node::{Answer, Condition, RegisterState};
use crate::seeded::cases;

fn key(number: usize) -> Bytes {
    format!("k{number}").into()
}

/// The value of a version is its number.
fn value(version: u64) -> Bytes {
    version.to_string().into()
}

fn change(number: usize, version: u64) -> KeyChange {
    let state = |version| {
        Some(RegisterState {
            value: Some(value(version)),
            version,
            ..RegisterState::default()
        })
    };
    KeyChange::new(key(number), state(version - 1), state(version))
}

/// A key, the version that a transaction read, and the version that it wrote.
type Access = (usize, u64, Option<u64>);

/// Records a transaction whose participants have all voted, and returns its number.
fn prepare(
    history: &mut ServiceHistory,
    accesses: &[Access],
    token: Option<u64>,
    (called, ended): (u64, u64),
    result: Result<ServiceReply>,
) -> u64 {
    let to_item = |(number, read, written): &Access| {
        let mut item = TransactionItem::new(key(*number), written.map(|it| Edit::Put(value(it))));
        item.conditions.push(Condition::Value(value(*read)));
        item
    };
    let command = ServiceCommand::Transact {
        items: accesses.iter().map(to_item).collect(),
        token,
        timeout: None,
    };
    let index = history.record_command(&command, Mono(called));
    history.record_reply(index, &command, (Mono(called), Mono(ended)), &result);
    for (number, read, _) in accesses {
        history.record_event(AppliedEvent::Prepared(
            index as u64 + 1,
            key(*number),
            key_revision(*read, true),
            Some(value(*read)),
        ));
    }
    index as u64 + 1
}

fn commit(history: &mut ServiceHistory, transaction: u64, (number, _, written): Access) {
    if let Some(version) = written {
        history.record_event(AppliedEvent::Changed(
            Box::new(change(number, version)),
            Some(transaction),
        ));
    }
    history.record_event(AppliedEvent::Unlocked(transaction, key(number), true));
}

fn violation(history: &ServiceHistory) -> String {
    history
        .check_serializable(&History::default())
        .err()
        .map_or_else(String::new, |it| it.words)
}

type Timed = (Vec<Access>, (u64, u64));

fn has_serial_order(left: &[Timed], versions: [u64; 3]) -> bool {
    left.is_empty()
        || (0..left.len()).any(|index| {
            let (mut rest, mut versions) = (left.to_vec(), versions);
            let (accesses, (called, _)) = rest.remove(index);
            let fits = accesses.iter().all(|(key, read, written)| {
                let before = core::mem::replace(&mut versions[*key], written.unwrap_or(*read));
                before == *read && written.is_none_or(|it| it == before + 1)
            });
            fits && rest.iter().all(|(_, (_, ended))| *ended > called)
                && has_serial_order(&rest, versions)
        })
}

proptest! {
    #![proptest_config(cases(3_000))]

    #[test]
    fn the_graph_agrees_with_trying_every_order(
        plans in prop::collection::vec((prop::collection::btree_map(0..3_usize, (any::<bool>(), prop::bool::weighted(0.2)), 1..3), 0..8_u64, 1..8_u64), 1..6),
    ) {
        let (mut history, mut versions, mut all) = (ServiceHistory::default(), [1; 3], Vec::new());
        for (keys, called, took) in plans {
            let to_access = |(key, (writes, is_stale)): (usize, (bool, bool))| {
                let read = (versions[key] - u64::from(is_stale)).max(1);
                versions[key] += u64::from(writes);
                (key, read, writes.then_some(versions[key]))
            };
            let accesses: Vec<Access> = keys.into_iter().map(to_access).collect();
            let transaction = prepare(&mut history, &accesses, None, (called, called + took), Ok(ServiceReply::Done));
            accesses.iter().for_each(|access| commit(&mut history, transaction, *access));
            all.push((accesses, (called, called + took)));
        }
        prop_assert_eq!(violation(&history).is_empty(), has_serial_order(&all, [1; 3]), "{}", violation(&history));
    }
}

const TRANSFER: [Access; 2] = [(0, 1, Some(2)), (1, 1, Some(2))];

#[test]
fn a_transaction_must_end_as_its_client_was_told() {
    let detail = String::new;
    for (result, commits, expected) in [
        (Ok(ServiceReply::Done), 0, "never committed"),
        (Ok(ServiceReply::Done), 1, "but not on k1"),
        (
            Err(Error::Unavailable { detail: detail() }),
            2,
            "although its client got 'error unavailable'",
        ),
    ] {
        let mut history = ServiceHistory::default();
        prepare(&mut history, &TRANSFER, None, (0, 1), result);
        TRANSFER[..commits]
            .iter()
            .for_each(|access| commit(&mut history, 1, *access));
        assert!(violation(&history).contains(expected), "{expected}");
    }
}

#[test]
fn half_a_commit_is_in_doubt_until_the_other_half_aborts() {
    let mut history = ServiceHistory::default();
    prepare(
        &mut history,
        &TRANSFER,
        None,
        (0, 1),
        Err(Error::Ambiguous {
            detail: String::new(),
        }),
    );
    commit(&mut history, 1, TRANSFER[0]);
    assert_eq!(violation(&history), "");
    assert!(history.skipped_by_serializable(&History::default())[0].contains("still hold locks"));
    history.record_event(AppliedEvent::Unlocked(1, key(1), false));
    assert!(violation(&history).contains("but not on k1"));
}

#[test]
fn an_idempotency_key_commits_once() {
    let mut history = ServiceHistory::default();
    for version in [1, 2] {
        let access = (0, version, Some(version + 1));
        let transaction = prepare(
            &mut history,
            &[access],
            Some(7),
            (version, 9),
            Ok(ServiceReply::Done),
        );
        commit(&mut history, transaction, access);
    }
    assert!(violation(&history).contains("same idempotency key"));
}

#[test]
fn a_read_transaction_sees_all_of_a_transfer_or_none() {
    for (seen, expected) in [
        ([(1, 1), (1, 1)], ""),
        ([(2, 2), (2, 2)], ""),
        ([(2, 2), (1, 1)], "cycle"),
        ([(2, 2), (2, 9)], "never committed"),
    ] {
        let mut history = ServiceHistory::default();
        prepare(
            &mut history,
            &TRANSFER,
            None,
            (0, 9),
            Ok(ServiceReply::Done),
        );
        TRANSFER
            .iter()
            .for_each(|access| commit(&mut history, 1, *access));
        let values = seen.map(|(version, number)| {
            Answer {
                values: vec![value(number)],
                version,
                ..Answer::default()
            }
            .into()
        });
        let read = ServiceCommand::TransactRead(vec![key(0), key(1)], None);
        history.record_reply(
            0,
            &read,
            (Mono(1), Mono(2)),
            &Ok(ServiceReply::Values(values.into())),
        );
        let words = violation(&history);
        assert!(
            words.contains(expected) && words.is_empty() == expected.is_empty(),
            "{seen:?}: {words}"
        );
    }
}

#[test]
fn a_stream_may_repeat_records_but_not_skip_reorder_or_invent_them() {
    for (delivered, holds) in [
        (&[3, 4][..], true),
        (&[2, 3, 3, 4, 3, 4], true),
        (&[3], false),
        (&[4], false),
        (&[4, 3, 4], false),
        (&[3, 4, 5], false),
    ] {
        let mut history = ServiceHistory::default();
        history.record_change(change(0, 2), None);
        history.record_subscription("audit".to_owned());
        [3, 4]
            .into_iter()
            .for_each(|version| history.record_change(change(0, version), None));
        delivered
            .iter()
            .for_each(|version| history.record_delivery("audit", change(0, *version)));
        assert_eq!(
            history.check_stream_delivery("audit").is_ok(),
            holds,
            "{delivered:?}"
        );
    }
}

#[test]
fn a_large_value_must_be_whole_and_current() {
    for (seen, holds) in [
        (None, false),
        (Some(1), false),
        (Some(2), true),
        (Some(3), true),
        (Some(9), false),
    ] {
        let mut blobs = blobs::BlobHistory::default();
        for version in [1, 2] {
            let number = blobs.check_and_record_read(&key(0), Some(&value(version)), Mono(version));
            blobs.record_outcome(&key(0), number, Mono(version + 1), &Ok(ServiceReply::Done));
        }
        blobs.check_and_record_read(&key(0), Some(&value(3)), Mono(3));
        blobs.check_read(
            &key(0),
            (Mono(4), Mono(5)),
            &Ok(ServiceReply::Blob(seen.map(value))),
        );
        assert_eq!(blobs.verdict().is_ok(), holds, "{seen:?}");
    }
}
