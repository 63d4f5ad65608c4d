//! Tests for encoding and decoding cells and contexts.

use super::laws::{play, step};
use super::*;

fn cells_of_steps() -> impl Strategy<Value = [Cell; REPLICAS]> {
    prop::collection::vec(step(), 1..20).prop_map(|steps| play(&steps, &KeepSiblings))
}

/// Checks that `cell` survives an encode and decode round trip, including the `own` field that equality ignores.
fn check_read_back(cell: &Cell) {
    let bytes = cell.encode();
    assert_eq!(bytes.len(), cell.encoded_len());
    let mut appended = b"before".to_vec();
    cell.encode_into(&mut appended);
    assert_eq!(appended, [b"before".as_slice(), &bytes].concat());
    let bytes = Bytes::from(bytes);
    for back in [Cell::decode(&bytes), Cell::decode_shared(&bytes)] {
        let back = back.unwrap();
        assert_eq!(&back, cell);
        assert_eq!(back.own, cell.own);
    }
}

proptest! {
    #![proptest_config(cases(256))]

    #[test]
    fn cells_and_contexts_round_trip_through_encoding(cells in cells_of_steps()) {
        for cell in cells {
            check_read_back(&cell);
            let context = cell.context();
            prop_assert_eq!(Context::decode(b"cart", &context.encode(b"cart")).unwrap(), context);
        }
    }

    #[test]
    fn truncated_cells_give_errors(cells in cells_of_steps()) {
        let bytes = Bytes::from(cells[0].encode());
        for end in 0..bytes.len() {
            prop_assert!(Cell::decode(&bytes[..end]).is_err());
            prop_assert!(Cell::decode_shared(&bytes.slice(..end)).is_err());
        }
    }

    #[test]
    fn a_cell_with_a_flipped_bit_fails_to_decode_or_decodes_to_a_valid_cell(
        cells in cells_of_steps(), flips in prop::collection::vec(any::<prop::sample::Index>(), 20)
    ) {
        let bytes = cells[0].encode();
        for flip in flips {
            let (mut bytes, bit) = (bytes.clone(), flip.index(bytes.len() * 8));
            bytes[bit / 8] ^= 1 << (bit % 8);
            if let Ok(cell) = Cell::decode(&bytes) {
                check_read_back(&cell);
                let again = merged(&cell, &cells[1], &KeepSiblings);
                // A damaged cell may hold anything, but using it must not panic.
                let _ = (again.digest(), again.values(Wall(0)), again.next_dot(actor(0), cell.seen()));
            }
        }
    }

    #[test]
    fn random_bytes_never_panic_the_decoders_or_decode_as_a_context(bytes in prop::collection::vec(any::<u8>(), 1..64)) {
        let _ = Cell::decode(&bytes);
        prop_assert!(Context::decode(b"cart", &bytes).is_err());
    }
}

#[test]
fn decode_shared_does_not_copy_values() {
    let mut cell = Cell::default();
    put(&mut cell, 0, &VersionVector::default(), 123);
    let bytes = Bytes::from(cell.encode());
    let back = Cell::decode_shared(&bytes).unwrap();
    let value = back.values(Wall(0)).remove(0);
    assert!(bytes.as_ptr_range().contains(&value.as_ptr()));
}

#[test]
fn unsorted_actor_lists_are_rejected() {
    // This encodes a counter for actor n2.1 before one for n1.1, with no single dots, versions or idempotency keys.
    let bytes = [2, 2, 1, 0, 1, 1, 1, 0, 1, 0, 0, 0, 0];
    let error = Cell::decode(&bytes).unwrap_err();
    assert!(error.to_string().contains("out of order"), "{error}");
    let ascending = [2, 1, 1, 0, 1, 2, 1, 0, 1, 0, 0, 0, 0];
    assert!(Cell::decode(&ascending).is_ok());
}

#[test]
fn an_actor_displays_its_epoch_only_when_nonzero() {
    let first = Actor::new(NodeId(1), 2);
    let later = Actor { epoch: 5, ..first };
    assert_eq!(
        (first.to_string(), later.to_string()),
        ("n1.2".to_owned(), "n1.2.5".to_owned())
    );
}
