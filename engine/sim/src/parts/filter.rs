//! Adapts a learner's filter, such as a Bloom filter, which tells whether an SSTable may contain a key.

use super::call::PartCaller;
use super::value::PartValue;
use crate::storage::table::filter::FilterPolicy;

#[derive(Debug)]
pub(super) struct Filters(pub(super) PartCaller);

impl FilterPolicy for Filters {
    fn name(&self) -> &str {
        "part"
    }

    fn build(&self, hashes: &[u64], bits_per_key: f64) -> Vec<u8> {
        let hashes = hashes.iter().copied().map(PartValue::Bits).collect();
        let asked = [PartValue::List(hashes), PartValue::Float(bits_per_key)];
        let built =
            self.0
                .call_and_convert("build", &asked, "the filter as bytes", PartValue::bytes);
        built.map_or_else(Vec::new, |bytes| bytes.to_vec())
    }

    fn may_contain(&self, filter: &[u8], hash: u64) -> bool {
        if filter.is_empty() {
            // An empty filter means that building it failed, so the SSTable may contain any key.
            return true;
        }
        let filter = bytes::Bytes::copy_from_slice(filter);
        let asked = [PartValue::Bytes(filter), PartValue::Bits(hash)];
        let may =
            self.0
                .call_and_convert("may_contain", &asked, "true or false", PartValue::as_bool);
        // If the learner's filter fails, search the SSTable.
        may.unwrap_or(true)
    }
}
