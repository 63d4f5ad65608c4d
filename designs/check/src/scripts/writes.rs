//! Writes a request in the form that a store's conflict resolution needs. The clients of faults and of stories share these forms.

use kvorum_design::{GraphOperation, OperationEffect, StoreArchitecture};

use super::store::ScriptedStore;

/// The conflict resolution policies, grouped by how clients have to write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum MergeStyle {
    /// A put replaces the versions that its context covers, and concurrent versions become siblings.
    Versions,
    /// The put with the latest timestamp wins, regardless of its context.
    Latest,
    /// An observed-remove set CRDT, to which clients add items.
    Items,
    /// A map CRDT with one field for each item.
    Fields,
    /// A counter CRDT.
    Counter,
    /// A register that holds one value and is written without a context.
    Register,
    /// Writes are applied one at a time, in an order that consensus or a leader decides.
    Agreed,
}

impl ScriptedStore<'_> {
    pub(super) fn merge_style(&self) -> MergeStyle {
        match self.conflict() {
            _ if self.has_leaders() => MergeStyle::Agreed,
            "lww" | "lww-wall" => MergeStyle::Latest,
            "orset" => MergeStyle::Items,
            "map" => MergeStyle::Fields,
            "counter" | "gcounter" => MergeStyle::Counter,
            "register" => MergeStyle::Register,
            "cas" => MergeStyle::Agreed,
            _ => MergeStyle::Versions,
        }
    }

    /// Returns the option for a write that follows no read. With Paxos, every write has to state a condition.
    pub(super) fn blind_write_option(&self) -> &'static str {
        if self.uses_leaderless_consensus() {
            " if=any"
        } else {
            ""
        }
    }

    /// Returns the option that ties a write to the variable of an earlier read. It is a condition if the store can enforce one.
    pub(super) fn write_option(&self, read: Option<&str>) -> String {
        match (self.merge_style(), read) {
            (MergeStyle::Agreed, Some(read)) => format!(" if=version:${read}"),
            (MergeStyle::Versions | MergeStyle::Latest, Some(read)) => format!(" context=${read}"),
            _ => self.blind_write_option().to_owned(),
        }
    }

    /// Returns the `read=` or `write=` option for an operation, or an empty string if it uses the cluster's default
    /// consistency level.
    pub(super) fn consistency_level_option(&self, operation: &GraphOperation) -> String {
        let level = self.level(&operation.name);
        let is_read = operation.effect == OperationEffect::Read;
        let usual = match self.uses_leaderless_consensus() {
            true => "serial",
            false => self
                .usual_operation(is_read)
                .map_or(level, |it| self.level(&it.name)),
        };
        match (self.options.architecture, is_read) {
            (StoreArchitecture::Leaderless, true) if level != usual => format!(" read={level}"),
            (StoreArchitecture::Leaderless, false) if level != usual => format!(" write={level}"),
            (StoreArchitecture::Leaderless, _) => String::new(),
            (_, true) if level == "replica" => " read=one".to_owned(),
            (StoreArchitecture::Primary, false) if level != usual => {
                format!(
                    " wait={}",
                    self.replicas_needed_for_operation(operation) - 1
                )
            }
            _ => String::new(),
        }
    }

    /// Returns a request that replaces a key's whole value.
    pub(super) fn put_request(&self, key: &str, value: &str, read: Option<&str>) -> String {
        match self.merge_style() {
            MergeStyle::Register => format!("set {key} {value}"),
            _ => format!("put {key} {value}{}", self.write_option(read)),
        }
    }

    /// Returns a request that adds an item to a CRDT, or else makes that item the whole value.
    pub(super) fn add_request(&self, key: &str, item: &str) -> String {
        match self.merge_style() {
            MergeStyle::Items => format!("add {key} {item}"),
            MergeStyle::Fields => format!("set {key} {item}:1"),
            MergeStyle::Counter => format!("incr {key}"),
            _ => self.put_request(key, item, None),
        }
    }
}
