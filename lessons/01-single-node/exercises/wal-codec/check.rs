//! Checks for the WAL codec exercise. A reference decoder computes the expected entries and explains why replay stops
//! at a frame.

use kvorum::base::rng::Rng;

use crate::{Checks, Done, Example, Step, Value, Wrong, call, examples, properties, record};

pub(super) mod directed;

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "Replaying a log returns the entries that were encoded": 40 of generate_intact_log => check_codec_result;
        rule "Replaying a torn log returns only the complete entries": 60 of generate_torn_log => check_codec_result;
        rule "The replay stops at a frame with a flipped bit": 150 of generate_bit_flip => check_codec_result;
    },
    adapters: None,
};

const HEADER_BYTES: usize = 12;
const FRAMES_MAX: usize = 4;
const PART_BYTES_MAX: usize = 4;
const ZEROS_MAX: usize = 30;
const LOG_BYTES_MAX: usize = FRAMES_MAX * (HEADER_BYTES + 2 * PART_BYTES_MAX) + ZEROS_MAX;

/// A key and its value, or `None` for a delete.
type Entry = (Vec<u8>, Option<Vec<u8>>);

fn put_entry(key: &[u8], value: &[u8]) -> Entry {
    (key.to_vec(), Some(value.to_vec()))
}

fn entry_to_value((key, value): &Entry) -> Value {
    record!("Entry", key.as_slice(), value.as_deref())
}

fn examples() -> Vec<Example> {
    let (milk, gone) = (put_entry(b"a", b"1"), (b"a".to_vec(), None));
    let empty = put_entry(b"a", b"");
    let both = [encode_frame(&milk), encode_frame(&gone)].concat();
    let zeros = [encode_frame(&milk), vec![0; 12]].concat();
    examples! {
        "A frame contains the checksum, the sizes, the key and the value": encode(entry_to_value(&milk)) => &encode_frame(&milk)[..];
        "A delete has a value size of -1": encode(entry_to_value(&gone)) => &encode_frame(&gone)[..];
        "An empty value has a value size of 0": encode(entry_to_value(&empty)) => &encode_frame(&empty)[..];
        "The replay returns the entries in order":
            replay(&both[..]) => vec![entry_to_value(&milk), entry_to_value(&gone)];
        "An empty log has no entries": replay(b"") => Value::List(vec![]);
        "An incomplete frame is ignored":
            replay(&both[..both.len() - 1]) => vec![entry_to_value(&milk)];
        "Trailing zero bytes are not a valid frame": replay(&zeros[..]) => vec![entry_to_value(&milk)];
    }
}

fn is_valid_case(steps: &[Step]) -> bool {
    steps
        .iter()
        .all(|step| match (step.method, step.with.as_slice()) {
            ("encode", [entry]) => entry_from_value(entry).is_some_and(|(key, value)| {
                (1..=PART_BYTES_MAX).contains(&key.len())
                    && value.is_none_or(|value| value.len() <= PART_BYTES_MAX)
            }),
            ("replay", [Value::Bytes(log)]) => log.len() <= LOG_BYTES_MAX,
            _ => false,
        })
}

fn entry_from_value(value: &Value) -> Option<Entry> {
    match value.items()? {
        [Value::Bytes(key), Value::Bytes(value)] => Some((key.clone(), Some(value.clone()))),
        [Value::Bytes(key), Value::Nothing] => Some((key.clone(), None)),
        _ => None,
    }
}

// Generators for random test cases.

fn random_entry(rng: &mut Rng) -> Entry {
    let mut part = |low, high| -> Vec<u8> {
        let len = rng.between(low, high);
        (0..len).map(|_| b'a' + rng.below(4) as u8).collect()
    };
    let (key, value) = (part(1, 4), part(0, 4));
    (key, rng.chance(0.8).then_some(value))
}

fn random_entries(rng: &mut Rng) -> Vec<Entry> {
    (0..rng.between(1, FRAMES_MAX as u64))
        .map(|_| random_entry(rng))
        .collect()
}

fn encode_log(entries: &[Entry]) -> Vec<u8> {
    entries.iter().flat_map(encode_frame).collect()
}

/// Generates calls that encode each entry and then replay the complete log.
fn generate_intact_log(rng: &mut Rng) -> Vec<Step> {
    let entries = random_entries(rng);
    let encoded = entries
        .iter()
        .map(|entry| call!("encode", entry_to_value(entry)));
    let mut steps: Vec<Step> = encoded.collect();
    steps.push(call!("replay", encode_log(&entries).as_slice()));
    steps
}

/// Generates a replay of a log that is truncated at a random offset or padded with zeros.
fn generate_torn_log(rng: &mut Rng) -> Vec<Step> {
    let mut log = encode_log(&random_entries(rng));
    match rng.below(4) {
        0 => log.resize(log.len() + rng.index(ZEROS_MAX + 1), 0),
        _ => log.truncate(rng.index(log.len())),
    }
    vec![call!("replay", log.as_slice())]
}

fn generate_bit_flip(rng: &mut Rng) -> Vec<Step> {
    let mut log = encode_log(&random_entries(rng));
    let at = rng.index(log.len());
    log[at] ^= 1 << rng.below(8);
    vec![call!("replay", log.as_slice())]
}

// Property checks, which validate the results of the learner's code.

fn check_codec_result(done: &[Done]) -> Result<(), Wrong> {
    let Some(Done { step, answer }) = done.last() else {
        return Ok(());
    };
    match step.with.as_slice() {
        [Value::Bytes(log)] => {
            let (entries, end) = decode_log_with_stop_reason(log);
            let expected = Value::List(entries.iter().map(entry_to_value).collect());
            match *answer == expected.with_records_as_lists() {
                true => Ok(()),
                false => Err(Wrong::answer(expected, end)),
            }
        }
        [entry] => {
            let expected = entry_from_value(entry)
                .map(|entry| encode_frame(&entry))
                .unwrap_or_default();
            match answer {
                Value::Bytes(got) if *got == expected => Ok(()),
                Value::Bytes(got) => Err(Wrong::answer(
                    expected.as_slice(),
                    describe_frame_difference(got, &expected),
                )),
                _ => Err(Wrong::answer(
                    expected.as_slice(),
                    "`encode` must return the frame as bytes.",
                )),
            }
        }
        _ => Ok(()),
    }
}

/// Explains which part of an encoded frame differs from the expected bytes.
fn describe_frame_difference(got: &[u8], expected: &[u8]) -> &'static str {
    let same = got
        .iter()
        .zip(expected)
        .take_while(|(got, expected)| got == expected);
    match same.count() {
        0..4 if got.get(4..) == expected.get(4..) => {
            "Only the checksum is wrong. It must cover both sizes, the key and the value."
        }
        0..4 => "A frame must start with the checksum of all its remaining bytes.",
        4..8 => "Bytes 4 to 7 must contain the size of the key.",
        8..12 => "Bytes 8 to 11 must contain the size of the value, or -1 for a delete.",
        _ => "The sizes must be followed by the key and the value, and nothing else.",
    }
}

fn encode_frame((key, value): &Entry) -> Vec<u8> {
    let size = |part: &[u8]| (part.len() as i32).to_be_bytes();
    let value_size = value.as_deref().map_or((-1_i32).to_be_bytes(), size);
    let value = value.as_deref().unwrap_or_default();
    let rest = [&size(key), &value_size, key.as_slice(), value].concat();
    [&crc32(&rest).to_be_bytes(), rest.as_slice()].concat()
}

/// Decodes a log. Returns the valid entries and an explanation of why replay stops.
fn decode_log_with_stop_reason(log: &[u8]) -> (Vec<Entry>, String) {
    let (mut entries, mut rest) = (Vec::new(), log);
    let why = loop {
        let at = log.len() - rest.len();
        if rest.is_empty() {
            break "Every frame in this log is valid.".to_owned();
        }
        let Some((header, body)) = rest.split_first_chunk::<HEADER_BYTES>() else {
            break format!(
                "The frame at byte {at} is torn. The log contains only {} of its 12 header bytes.",
                rest.len()
            );
        };
        let number = |at: usize| i32::from_be_bytes([0, 1, 2, 3].map(|next| header[at + next]));
        let (key_size, value_size) = (number(4), number(8));
        let parts = usize::try_from(key_size).ok().and_then(|key_size| {
            let (key, body) = body.split_at_checked(key_size)?;
            Some((key, body.split_at_checked(value_size.max(0) as usize)?))
        });
        let Some((key, (value, behind))) = parts else {
            break format!(
                "The frame at byte {at} has a key size of {key_size} and a value size of {value_size}, which \
                 don't fit in the log. The frame is torn or corrupted, so the replay must stop there."
            );
        };
        let end = rest.len() - behind.len();
        if crc32(&rest[4..end]) != number(0) as u32 {
            break format!(
                "The frame at byte {at} fails its checksum, so the replay must stop there, even if valid \
                 frames follow."
            );
        }
        entries.push((key.to_vec(), (value_size != -1).then(|| value.to_vec())));
        rest = behind;
    };
    (entries, why)
}

fn crc32(data: &[u8]) -> u32 {
    let bit = |crc: u32, _| (crc >> 1) ^ (0xEDB8_8320 & (crc & 1).wrapping_neg());
    let byte = |crc: u32, byte: &u8| (0..8).fold(crc ^ u32::from(*byte), bit);
    !data.iter().fold(!0, byte)
}
