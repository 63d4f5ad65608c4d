//! Represents the first 16 bytes of a key as an integer, so that most key comparisons don't have to dereference the
//! keys.

/// The first 16 bytes of a key as a big-endian integer, padded with zeros if the key is shorter.
pub(super) type Prefix = u128;

/// Returns the first 16 bytes of `key` as an integer. If two keys have different prefixes, the prefixes sort in the
/// same order as the keys.
#[inline]
pub(super) fn key_prefix(key: &[u8]) -> Prefix {
    match key.first_chunk::<16>() {
        Some(bytes) => u128::from_be_bytes(*bytes),
        None => short_key_prefix(key),
    }
}

/// Returns whether two keys are equal. Compares the first 16 bytes inline first, which rules out most unequal keys
/// without calling `memcmp`.
#[inline]
pub(super) fn keys_equal(a: &[u8], b: &[u8]) -> bool {
    a.first_chunk::<16>() == b.first_chunk::<16>() && a == b
}

fn short_key_prefix(key: &[u8]) -> Prefix {
    let mut bytes = [0; 16];
    bytes[..key.len()].copy_from_slice(key);
    u128::from_be_bytes(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #![proptest_config(crate::seeded::cases(256))]

        #[test]
        fn prefixes_that_differ_compare_as_the_keys_do(
            shared in prop::collection::vec(0_u8..2, 0..20),
            a in prop::collection::vec(0_u8..2, 0..20),
            b in prop::collection::vec(0_u8..2, 0..20),
        ) {
            let a = [shared.clone(), a].concat();
            let b = [shared, b].concat();
            let by_prefix = key_prefix(&a).cmp(&key_prefix(&b));
            prop_assert!(by_prefix.is_eq() || by_prefix == a.cmp(&b));
        }
    }
}
