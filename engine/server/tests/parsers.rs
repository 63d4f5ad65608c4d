//! Tests the RESP and peer protocol parsers on valid, corrupted and fragmented input. Set `SEED=` to replay a run, or
//! `FULL=1` to run more cases.
#![expect(clippy::unwrap_used, reason = "a test may panic")]

use std::collections::BTreeSet;

use bytes::{Bytes, BytesMut};
use kvorum::NodeId;
use kvorum::base::codec::put_slice;
use kvorum::base::hash::hash64;
use kvorum::base::rng::Rng;
use kvorum::blocking::ClusterConfig;
use kvorum::causal::Cell;
use kvorum::node::{Message, WIRE_VERSION};
use kvorum::ring::Topology;
use kvorum_server::driver::frame::{greeting, parse_greeting, put_frame, take_frame};
use kvorum_server::resp::{Protocol, RequestParser, Resp};

fn seeded() -> (Rng, usize) {
    let seed = std::env::var("SEED").map_or(1, |text| text.parse().unwrap());
    eprintln!("replay with SEED={seed}");
    let cases = std::env::var("FULL").map_or(20_000, |_| 1_000_000);
    (Rng::from_seed(seed), cases)
}

/// Feeds `bytes` to the parser `take` in chunks of `piece` bytes. Returns the parsed items and the first error, if any.
fn fed<T, E>(
    bytes: &[u8],
    piece: usize,
    mut take: impl FnMut(&mut BytesMut) -> Result<Option<T>, E>,
) -> (Vec<T>, Option<E>) {
    let (mut input, mut taken) = (BytesMut::new(), Vec::new());
    for piece in bytes.chunks(piece) {
        input.extend_from_slice(piece);
        while let Some(next) = take(&mut input).transpose() {
            match next {
                Ok(one) => taken.push(one),
                Err(why) => return (taken, Some(why)),
            }
        }
    }
    (taken, None)
}

fn requests(bytes: &[u8], piece: usize) -> (Vec<Vec<Bytes>>, Option<String>) {
    let mut parser = RequestParser::default();
    fed(bytes, piece, |input| parser.parse(input))
}

fn noise(rng: &mut Rng) -> Bytes {
    const BYTES: &[u8] = b"*$\r\n\r\n-0129 \"'\\xa\0\xff";
    (0..rng.below(12))
        .map(|_| BYTES[rng.index(BYTES.len())])
        .collect()
}

#[test]
fn requests_parse_the_same_regardless_of_how_the_input_is_split() {
    let (mut rng, cases) = seeded();
    for _ in 0..cases {
        let words: Vec<Bytes> = (0..rng.between(1, 4)).map(|_| noise(&mut rng)).collect();
        let mut bytes = Vec::new();
        Resp::Array(words.iter().map(Resp::from).collect()).encode(Protocol::Resp2, &mut bytes);
        for word in &words {
            bytes.extend(format!(" \"{}\"", word.escape_ascii()).bytes());
        }
        bytes.push(b'\n');
        let piece = 1 + rng.index(9);
        assert_eq!(requests(&bytes, piece), (vec![words; 2], None));

        let place = rng.index(bytes.len());
        bytes.splice(place..=place, noise(&mut rng));
        let whole = requests(&bytes, usize::MAX);
        assert!(whole.0.iter().all(|words| !words.is_empty()));
        assert_eq!(requests(&bytes, piece), whole);
    }
}

/// Generates messages by extending random bytes until they decode, so that this test needs no list of message types.
fn messages(rng: &mut Rng, tries: usize) -> Vec<Message> {
    let document = Topology::founding(&ClusterConfig::default().members()).encode();
    let cell = Cell::default().encode();
    let attempt = |_| {
        let mut bytes = vec![rng.below(13) as u8, rng.below(11) as u8];
        for _ in 0..40 {
            if let Ok(message) = Message::decode(&bytes) {
                return Some(message);
            }
            match rng.below(20) {
                0 => put_slice(&mut bytes, &document),
                1 | 2 => put_slice(&mut bytes, &cell),
                3 => bytes.extend([0xff].repeat(rng.index(11))),
                4..8 => bytes.push(rng.below(12) as u8),
                _ => bytes.push(rng.below(4) as u8 / 3),
            }
        }
        None
    };
    (0..tries).filter_map(attempt).collect()
}

#[test]
fn a_frame_round_trips_and_is_not_decoded_after_a_bit_flip() {
    let (mut rng, cases) = seeded();
    for message in messages(&mut rng, cases) {
        let (mut bytes, epoch) = (Vec::new(), rng.next_u64());
        put_frame(epoch, &message, &mut bytes);
        let (taken, _) = fed(&bytes.repeat(2), 1 + rng.index(9), take_frame);
        assert_eq!(
            format!("{taken:?}"),
            format!("{:?}", [(epoch, &message); 2])
        );

        let place = rng.index(bytes.len());
        bytes[place] ^= 1 << rng.below(8);
        assert!(
            fed(&bytes, usize::MAX, take_frame).0.is_empty(),
            "{message:?}"
        );
    }
}

#[test]
fn message_encodings_match_the_golden_hash_of_the_wire_version() {
    let (mut all, mut labels) = (Vec::new(), BTreeSet::new());
    for message in messages(&mut Rng::from_seed(0), 100_000) {
        put_frame(0, &message, &mut all);
        all.extend(message.label().bytes());
        labels.insert(message.label());
    }
    assert_eq!(
        (WIRE_VERSION, labels.len(), hash64(&all)),
        (3, 80, 10_735_895_194_393_907_142),
        "other forms are another version"
    );
}

#[test]
fn the_handshake_accepts_a_newer_peer_that_supports_this_wire_version() {
    let greets = |oldest: u32, cluster, here| {
        let mut bytes = greeting(7, NodeId(2), NodeId(1));
        bytes.splice(
            4..12,
            [oldest, WIRE_VERSION + 1].map(u32::to_le_bytes).concat(),
        );
        parse_greeting(&bytes.try_into().unwrap(), cluster, NodeId(here)).ok()
    };
    assert_eq!(greets(WIRE_VERSION, 7, 1), Some(NodeId(2)));
    assert_eq!(greets(WIRE_VERSION + 1, 7, 1), None);
    assert_eq!(greets(WIRE_VERSION, 8, 1), None);
    assert_eq!(greets(WIRE_VERSION, 7, 3), None);
}
