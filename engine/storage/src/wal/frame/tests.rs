use super::*;

const ID: FileId = 77;
const OFFSET: u64 = 4_096;

fn header() -> FrameHeader {
    FrameHeader::batch(300, 2, 290, b"payload")
}

fn encoded(header: &FrameHeader) -> Vec<u8> {
    let mut bytes = Vec::new();
    header.encode(ID, OFFSET, &mut bytes);
    bytes
}

#[test]
fn a_frame_header_round_trips() {
    for header in [
        header(),
        FrameHeader::batch(1, 1, 0, b"x"),
        FrameHeader::batch(SEQUENCE_MAX, 1, 1, b"x"),
        FrameHeader::close(1),
        FrameHeader::close(SEQUENCE_MAX + 1),
    ] {
        let bytes = encoded(&header);
        let read = FrameHeader::decode(ID, OFFSET, &bytes);
        assert_eq!(read, Some((header, bytes.len())));
        assert!(bytes.len() <= FRAME_HEADER_BYTES_MAX && bytes.len() >= FRAME_HEADER_BYTES_MIN);
    }
}

#[test]
fn the_frame_header_of_a_small_put_is_15_bytes() {
    let payload = [0; 119];
    let header = FrameHeader::batch(1_000_000, 1, 999_990, &payload);
    assert_eq!(encoded(&header).len(), 15);
}

#[test]
fn a_frame_header_is_valid_only_at_its_own_segment_and_offset() {
    let bytes = encoded(&header());
    for id in (0..10_000).filter(|id| *id != ID) {
        assert_eq!(
            FrameHeader::decode(id, OFFSET, &bytes),
            None,
            "segment {id}"
        );
    }
    for offset in (0..10_000).filter(|offset| *offset != OFFSET) {
        assert_eq!(
            FrameHeader::decode(ID, offset, &bytes),
            None,
            "offset {offset}"
        );
    }
}

#[test]
fn the_checksums_of_two_segments_differ_at_every_offset() {
    for offset in [0, 48, 4_096, 1 << 26, 1 << 33] {
        let mut seeds: Vec<u32> = (0..10_000).map(|id| checksum_seed(id, offset)).collect();
        seeds.sort_unstable();
        seeds.dedup();
        assert_eq!(seeds.len(), 10_000);
    }
}

#[test]
fn a_bit_flipped_or_truncated_frame_header_is_rejected() {
    for header in [header(), FrameHeader::close(12)] {
        let bytes = encoded(&header);
        for bit in 0..bytes.len() * 8 {
            let mut flipped = bytes.clone();
            flipped[bit / 8] ^= 1 << (bit % 8);
            assert_eq!(FrameHeader::decode(ID, OFFSET, &flipped), None, "bit {bit}");
        }
        for length in 0..bytes.len() {
            assert_eq!(FrameHeader::decode(ID, OFFSET, &bytes[..length]), None);
        }
    }
}

#[test]
fn a_frame_marker_is_even_and_nonzero() {
    for id in 0..1_000 {
        assert!(frame_marker_byte(id) >= 2 && frame_marker_byte(id) & 1 == 0);
    }
}

#[test]
fn a_segment_header_round_trips_and_any_bit_flip_is_detected() {
    let header = SegmentHeader {
        id: ID,
        first_sequence: 9,
        durable_sequence: 8,
        former_bytes: 1 << 26,
    };
    let bytes = header.encode();
    assert_eq!(SegmentHeader::decode(ID, &bytes), Ok(header));
    for bit in 0..bytes.len() * 8 {
        let mut flipped = bytes;
        flipped[bit / 8] ^= 1 << (bit % 8);
        assert!(SegmentHeader::decode(ID, &flipped).is_err(), "bit {bit}");
    }
    assert!(SegmentHeader::decode(ID + 1, &bytes).is_err());
}

/// Encodes `header` with the given format version and a valid checksum.
fn of_version(header: &SegmentHeader, version: u8) -> [u8; SEGMENT_HEADER_BYTES] {
    let mut bytes = header.encode();
    bytes[8] = version;
    let checksum = crc32fast::hash(&bytes[..SEGMENT_HEADER_BYTES - 4]);
    bytes[SEGMENT_HEADER_BYTES - 4..].copy_from_slice(&checksum.to_le_bytes());
    bytes
}

#[test]
fn format_1_is_readable_and_a_newer_format_is_rejected_with_its_version_number() {
    let header = SegmentHeader {
        id: ID,
        first_sequence: 5,
        durable_sequence: 4,
        former_bytes: 0,
    };
    assert_eq!(
        SegmentHeader::decode(ID, &of_version(&header, 1)),
        Ok(header)
    );
    let error = SegmentHeader::decode(ID, &of_version(&header, 3)).unwrap_err();
    assert!(matches!(error, Error::InvalidArgument { .. }), "{error}");
    assert!(error.to_string().contains("format 3"), "{error}");
}

#[test]
fn a_segment_may_begin_with_durable_writes_in_format_2_but_not_format_1() {
    let header = SegmentHeader {
        id: ID,
        first_sequence: 5,
        durable_sequence: 9,
        former_bytes: 0,
    };
    assert_eq!(SegmentHeader::decode(ID, &header.encode()), Ok(header));
    let error = SegmentHeader::decode(ID, &of_version(&header, 1)).unwrap_err();
    assert!(matches!(error, Error::Corruption { .. }), "{error}");
}
