//! Adapts a learner's merge function, which combines concurrent values into one.

use bytes::Bytes;

use super::call::PartCaller;
use super::value::PartValue;
use crate::node::MergeValues;

#[derive(Debug)]
pub(super) struct Merge(pub(super) PartCaller);

impl MergeValues for Merge {
    fn merge(&self, values: &[Bytes]) -> Bytes {
        let asked = values.iter().cloned().map(PartValue::Bytes).collect();
        let asked = [PartValue::List(asked)];
        let merged = self
            .0
            .call_and_convert("merge", &asked, "bytes", PartValue::bytes);
        merged.unwrap_or_else(|| values.first().cloned().unwrap_or_default())
    }
}
