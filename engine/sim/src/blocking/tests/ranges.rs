//! Tests of multi-key requests: batches and range scans.

use std::collections::BTreeMap;

use super::*;
use crate::base::limits::VALUE_BYTES_MAX;

#[test]
fn a_batch_returns_one_result_per_key_in_request_order() {
    let mut cluster = cluster(|_| {});
    let large = vec![b'v'; VALUE_BYTES_MAX + 1];
    let pairs: [(&[u8], &[u8]); 5] = [
        (b"b", b"2"),
        (b"a", b"1"),
        (b"x", &large),
        (b"", b"0"),
        (b"c", b"3"),
    ];
    let codes = |results: Vec<crate::Result<Context>>| -> Vec<Option<Code>> {
        results
            .into_iter()
            .map(|one| one.err().map(|error| error.code()))
            .collect()
    };
    let results = cluster.put_many(&pairs, &PutOptions::default()).unwrap();
    let (too_large, invalid) = (Some(Code::TooLarge), Some(Code::InvalidArgument));
    assert_eq!(
        codes(results),
        [None, None, too_large, invalid, None],
        "one may fail where another does not"
    );
    let keys: [&[u8]; 5] = [b"c", b"x", b"a", b"c", b"b"];
    let read = cluster.get_many(&keys, &GetOptions::default()).unwrap();
    let read: Vec<Vec<Bytes>> = read.into_iter().map(|read| read.unwrap().values).collect();
    let expected: [&[&str]; 5] = [&["3"], &[], &["1"], &["3"], &["2"]];
    assert_eq!(read, expected.map(values));
    assert_eq!(
        cluster.get_many(&[], &GetOptions::default()).unwrap().len(),
        0
    );
}

#[test]
fn a_batch_put_returns_a_separate_context_for_each_key() {
    let mut cluster = cluster(|_| {});
    let put = PutOptions::default();
    let pairs: [(&[u8], &[u8]); 2] = [(b"a", b"1"), (b"b", b"2")];
    let results = cluster.put_many(&pairs, &put).unwrap();
    for ((key, _), context) in pairs.iter().zip(results) {
        let next = knowing(context.unwrap());
        cluster.put(key, b"next", &next).unwrap();
        assert_eq!(super::read(&mut cluster, key, &all()), values(&["next"]));
    }
}

#[test]
fn the_keys_of_a_batch_do_not_wait_for_each_other() {
    let mut cluster = cluster(|_| {});
    let names: Vec<String> = (0..200).map(|number| format!("key-{number}")).collect();
    let pairs: Vec<(&[u8], &[u8])> = names
        .iter()
        .map(|name| (name.as_bytes(), b"v".as_slice()))
        .collect();
    let before = cluster.now();
    assert!(
        cluster
            .put_many(&pairs, &PutOptions::default())
            .unwrap()
            .iter()
            .all(Result::is_ok)
    );
    let took = cluster.now().since(before);
    assert!(took < Duration::from_millis(500), "{took:?} for 200 puts");
}

/// Scans a range in pages of `limit` keys. Returns all rows and the number of pages.
fn pages(
    cluster: &mut Cluster,
    range: (&str, Option<&str>),
    limit: usize,
    options: &GetOptions,
) -> (Vec<(Bytes, Vec<Bytes>)>, usize) {
    let (mut rows, mut cursor, mut count) = (Vec::new(), None, 0);
    loop {
        let to = range.1.map(str::as_bytes);
        let page = cluster
            .scan(range.0.as_bytes(), to, limit, cursor.as_ref(), options)
            .unwrap();
        assert!(page.rows.len() <= limit);
        rows.extend(page.rows);
        count += 1;
        match page.cursor {
            Some(next) => cursor = Some(next),
            None => return (rows, count),
        }
    }
}

/// Keys that test scan boundaries: adjacent keys differ by one byte or a trailing zero byte, and every table has the
/// same keys.
const KEYS: [&str; 12] = [
    "\0",
    "a",
    "a\0",
    "a\0\0",
    "aa",
    "ab",
    "b",
    "ba",
    "c",
    "m",
    "z",
    "\u{10ffff}",
];

/// Creates three tables with the same keys, except that the middle table omits some. Returns the cluster and the
/// expected contents of the middle table.
fn neighbours() -> (Cluster, BTreeMap<String, Vec<Bytes>>) {
    let mut cluster = cluster(|_| {});
    cluster
        .add_table("middle", Conflict::Siblings, None, None)
        .unwrap();
    cluster
        .add_table("last", Conflict::Siblings, None, None)
        .unwrap();
    let mut expected = BTreeMap::new();
    for (number, key) in KEYS.iter().enumerate() {
        let mut put = |options: &PutOptions, value: &str| {
            cluster
                .put(key.as_bytes(), value.as_bytes(), options)
                .unwrap();
        };
        put(&PutOptions::default(), "first table");
        put(&in_table("last"), "last table");
        if number % 3 != 2 {
            put(&in_table("middle"), &format!("value {number}"));
            expected.insert((*key).to_owned(), values(&[&format!("value {number}")]));
        }
    }
    // Delete one key, so that scans have to skip a tombstone between live keys.
    cluster.delete(b"aa", &in_table("middle")).unwrap();
    expected.remove("aa");
    (cluster, expected)
}

#[test]
fn pages_of_any_size_leave_no_gap_and_repeat_nothing() {
    let (mut cluster, expected) = neighbours();
    let ranges: [(&str, Option<&str>); 8] = [
        ("", None),
        ("", Some("b")),
        ("a", Some("ab")),
        ("a\0", Some("a\0\0")),
        ("ab", None),
        ("c", Some("c")),
        ("z", Some("a")),
        ("\u{10ffff}", None),
    ];
    for range in ranges {
        let inside = |key: &str| key >= range.0 && range.1.is_none_or(|to| key < to);
        let wanted: Vec<(Bytes, Vec<Bytes>)> = expected
            .iter()
            .filter(|(key, _)| inside(key))
            .map(|(key, values)| (Bytes::copy_from_slice(key.as_bytes()), values.clone()))
            .collect();
        for limit in [1, 2, 3, 100] {
            let (rows, count) = pages(
                &mut cluster,
                range,
                limit,
                &in_table("middle").to_read_options(),
            );
            assert_eq!(rows, wanted, "{range:?} by {limit}");
            // Allow a few extra pages: tombstones count toward the page limit, and the last page may be empty.
            assert!(
                count <= wanted.len().div_ceil(limit) + 4,
                "{count} pages of {limit} for {}",
                wanted.len()
            );
        }
    }
    let (rows, _) = pages(&mut cluster, ("", None), 2, &GetOptions::default());
    assert_eq!(rows.len(), KEYS.len());
    assert!(
        rows.iter()
            .all(|(_, found)| *found == values(&["first table"]))
    );
    assert_eq!(cluster.check_scan().unwrap(), Ok(()));
}

#[test]
fn writes_between_scan_pages_cause_no_duplicate_or_skipped_existing_keys() {
    let mut cluster = cluster(|_| {});
    for key in ["b", "d", "f", "h"] {
        cluster
            .put(key.as_bytes(), b"v", &PutOptions::default())
            .unwrap();
    }
    let (mut found, mut cursor) = (Vec::new(), None);
    let written = ["a", "c", "e", "g", "i", "b", "d"];
    for key in written {
        let page = cluster
            .scan(b"", None, 1, cursor.as_ref(), &GetOptions::default())
            .unwrap();
        found.extend(page.rows.into_iter().map(|(key, _)| key));
        cluster
            .put(key.as_bytes(), b"new", &PutOptions::default())
            .unwrap();
        match page.cursor {
            Some(next) => cursor = Some(next),
            None => break,
        }
    }
    assert!(found.is_sorted_by(|a, b| a < b), "{found:?}");
    for key in ["b", "d", "f", "h"] {
        assert!(
            found.contains(&Bytes::from(key)),
            "{key} stood there all the time: {found:?}"
        );
    }
}

#[test]
fn a_scan_cursor_from_another_table_is_rejected() {
    let (mut cluster, _) = neighbours();
    let usual = GetOptions::default();
    let page = cluster.scan(b"", None, 1, None, &usual).unwrap();
    let elsewhere = in_table("last").to_read_options();
    let next = cluster.scan(b"", None, 1, page.cursor.as_ref(), &elsewhere);
    let said = "this cursor belongs to another table";
    refuses(next, Code::InvalidArgument, said);
}
