//! Tests of where a merged scan page ends when each node's reply is within the size limit but their total is not.

use std::sync::Arc;

use bytes::Bytes;

use crate::base::id::RequestId;
use crate::base::limits::{SCAN_BYTES_MAX, VALUE_BYTES_MAX};
use crate::causal::KeepSiblings;
use crate::messages::{ScanMessage, ScanRow};
use crate::node::{
    Acceptor, Ballot, Level, Page, Policy, Request, RequestKind, Settings, Table, Tables,
};
use crate::replica::tests::fixture::{cell, key};
use crate::tests::fixture::{KEY, NodeOutputs, TestNode, request, settings};

/// Has n1, which stores nothing, coordinate a scan in which each other node replies with `rows(node)`. Returns n1's
/// outputs.
fn scanned(
    mut one: TestNode,
    level: Level,
    rows: impl Fn(u32) -> Vec<(Bytes, ScanRow)>,
) -> NodeOutputs {
    let scan = Request {
        key: key(0),
        level,
        ..request(RequestKind::Scan {
            to: None,
            limit: 100,
        })
    };
    one.ask(1, scan);
    let mut outputs = Vec::new();
    for from in 2..=5 {
        let part = ScanMessage::Part(RequestId(1), (rows(from), None));
        outputs.extend(one.peer(from, part.into()).0);
    }
    NodeOutputs(outputs)
}

/// Returns the three rows that `node` holds when twelve keys are dealt round-robin to n2 through n5.
fn three_of(node: u32, row: &ScanRow) -> Vec<(Bytes, ScanRow)> {
    let numbers = (u64::from(node) - 2..12).step_by(4);
    numbers.map(|number| (key(number), row.clone())).collect()
}

fn keys(page: &Page) -> Vec<Bytes> {
    page.rows.iter().map(|(key, _)| key.clone()).collect()
}

#[test]
fn page_ends_at_the_byte_limit_and_the_next_resumes_there() {
    let row = ScanRow::Cell(cell(2, Some(&vec![b'x'; VALUE_BYTES_MAX])));
    let outputs = scanned(TestNode::new(1), Level::Count(2), |node| {
        three_of(node, &row)
    });
    let page = outputs.answer(1).page.unwrap();
    assert_eq!(keys(&page), [0, 1, 2].map(key), "with a fourth it is over");
    assert_eq!(page.after, Some(key(2)));
}

#[test]
fn a_row_larger_than_a_page_is_returned_on_its_own_page() {
    let outputs = scanned(TestNode::new(1), Level::Count(2), |node| {
        let sibling = |by: u32| cell(by, Some(&vec![by as u8; SCAN_BYTES_MAX / 4]));
        let mut siblings = sibling(node);
        siblings.merge(&sibling(node + 10), &KeepSiblings);
        vec![
            (key(0), ScanRow::Cell(cell(2, None))),
            (key(1), ScanRow::Cell(siblings)),
            (key(2), ScanRow::Cell(cell(2, Some(b"milk")))),
        ]
    });
    let page = outputs.answer(1).page.unwrap();
    assert_eq!(keys(&page), [key(1)]);
    assert_eq!(page.after, Some(key(1)));
}

#[test]
fn unresolved_registers_count_toward_the_page_size() {
    let table = Table {
        policy: Policy::Cas,
        replication: 5,
        ..settings().tables.table_for_key(&KEY).clone()
    };
    let settings = Settings {
        tables: Arc::new(Tables::new(table)),
        ..settings()
    };
    let mut acceptor = Acceptor {
        accepted: Ballot::NONE.next(),
        ..Acceptor::default()
    };
    acceptor.state.value = Some(vec![b'x'; VALUE_BYTES_MAX].into());
    let row = ScanRow::Register(Box::new(acceptor));
    let one = TestNode::with(1, settings);
    let outputs = scanned(one, Level::Serial, |node| three_of(node, &row));
    let sent = outputs.sent();
    assert_eq!(sent.iter().filter(|sent| *sent == "n2 query").count(), 3);
}
