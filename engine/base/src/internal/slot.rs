//! Hash slots as in Redis Cluster. See "Key distribution model" and "Hash tags" in the Redis Cluster specification.

/// The number of hash slots, which is independent of the number of nodes.
pub const SLOTS: usize = 1 << 14;

/// Returns the slot for `key`: the CRC16 of the key, or of its hash tag if it has one, modulo 16,384.
///
/// ```
/// use kvorum::ring::slot;
///
/// assert_eq!(slot(b"cart"), 15_997);
/// assert_eq!(slot(b"{alice}:cart"), slot(b"{alice}:orders"), "one tag, one slot");
/// ```
#[must_use]
pub fn slot(key: &[u8]) -> usize {
    usize::from(crc16(hash_tag(key))) % SLOTS
}

/// Returns the bytes between the first `{` and the next `}`, or the whole key if that tag is missing or empty.
fn hash_tag(key: &[u8]) -> &[u8] {
    let inside = key
        .iter()
        .position(|byte| *byte == b'{')
        .map(|open| &key[open + 1..]);
    let tag = inside.and_then(|inside| {
        let close = inside.iter().position(|byte| *byte == b'}')?;
        Some(&inside[..close])
    });
    tag.filter(|tag| !tag.is_empty()).unwrap_or(key)
}

/// Computes CRC16/XMODEM: polynomial x^16 + x^12 + x^5 + 1, initial value 0, no bit reflection.
fn crc16(bytes: &[u8]) -> u16 {
    let step = |crc: u16, byte: &u8| (crc << 8) ^ CRC16[usize::from((crc >> 8) as u8 ^ byte)];
    bytes.iter().fold(0, step)
}

const CRC16: [u16; 256] = {
    let mut table = [0; 256];
    let mut byte = 0;
    while byte < 256 {
        let (mut crc, mut bit) = ((byte as u16) << 8, 0);
        while bit < 8 {
            crc = if crc & 0x8000 == 0 {
                crc << 1
            } else {
                (crc << 1) ^ 0x1021
            };
            bit += 1;
        }
        table[byte] = crc;
        byte += 1;
    }
    table
};

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn crc16_and_slots_match_the_redis_cluster_specification() {
        // The expected values come from Appendix A of the Redis Cluster specification and from `CLUSTER KEYSLOT`.
        assert_eq!(crc16(b"123456789"), 0x31c3);
        assert_eq!(slot(b"foo"), 12_182);
        assert_eq!(slot(b""), 0);
    }

    #[test]
    fn the_first_hash_tag_is_used_only_if_it_is_closed_and_not_empty() {
        let tag = |key: &'static str| core::str::from_utf8(hash_tag(key.as_bytes())).unwrap();
        assert_eq!(tag("{user1000}.following"), "user1000");
        assert_eq!(tag("foo{}{bar}"), "foo{}{bar}");
        assert_eq!(tag("foo{{bar}}zap"), "{bar");
        assert_eq!(tag("foo{bar}{zap}"), "bar");
        assert_eq!(tag("foo{bar"), "foo{bar");
        assert_eq!(tag("foo}bar"), "foo}bar");
    }
}
