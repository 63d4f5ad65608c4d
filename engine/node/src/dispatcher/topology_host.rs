//! Connects the topology protocol to the other protocols.

use core::time::Duration;
use std::collections::BTreeMap;

use bytes::Bytes;

use super::DataProtocols;
use crate::NodeId;
use crate::base::id::RequestId;
use crate::context::NodeContext;
use crate::protocols::topology::TopologyHost;
use crate::replica::HintCount;

impl TopologyHost for DataProtocols {
    fn propose_document(
        &mut self,
        cx: &mut NodeContext,
        id: RequestId,
        key: Bytes,
        document: Vec<u8>,
        timeout: Duration,
    ) {
        self.registers
            .propose_topology(cx, id, key, document, timeout);
    }

    fn cancel_proposal(&mut self, cx: &mut NodeContext, id: RequestId) {
        self.registers.cancel_topology_proposal(cx, id);
    }

    fn on_members_changed(&mut self, cx: &mut NodeContext) {
        self.gossip.schedule_next_tick(cx);
        if let Some(partitions) = &mut self.partitions {
            partitions.on_members_changed(cx);
        }
    }

    fn stop_background_work(&mut self, cx: &mut NodeContext) {
        self.repair.reset_exchanges();
        self.purge.abort_round(cx);
    }

    fn restart_requests(&mut self, cx: &mut NodeContext, skipped_epoch: bool) {
        self.registers.restart_proposals(cx);
        self.registers.restart_queries(cx);
        self.writes.recompute_quorums(cx, skipped_epoch);
        self.reads.restart_pending_reads(cx);
        self.writes.retry_forwards(cx, &mut self.hints);
        self.scans.restart_pending_scans(cx);
    }

    fn on_earlier_ack(&mut self, cx: &mut NodeContext, id: RequestId, from: NodeId) {
        self.writes.on_previous_epoch_ack(cx, id, from);
    }

    fn on_hints_counted(&mut self, cx: &mut NodeContext, hints: &BTreeMap<NodeId, HintCount>) {
        self.hints.set_counts(hints);
        self.hints.schedule_replay(cx);
    }

    fn has_writes(&self) -> bool {
        self.writes.len() + self.partition_call_count() > 0
    }

    fn has_data_to_hand_off(&self, cx: &NodeContext) -> bool {
        let partitions = self.partitions.as_ref();
        !self.hints.is_empty()
            || !cx.is_member() && partitions.is_some_and(|it| it.may_have_replicas())
    }

    fn partitions_have_moved(&self, cx: &NodeContext) -> bool {
        self.partitions
            .as_ref()
            .is_none_or(|partitions| partitions.are_partitions_led_and_placed(cx))
    }

    fn start_receiving_ranges(
        &mut self,
        cx: &mut NodeContext,
        since: u64,
        left: BTreeMap<NodeId, Option<Bytes>>,
    ) {
        self.streams.start_receiving_ranges(cx, since, left);
    }

    fn is_receiving_ranges(&self, since: u64) -> bool {
        self.streams.is_receiving_ranges(since)
    }

    fn skip_down_peers(&mut self, cx: &mut NodeContext, down: &[NodeId]) {
        self.streams.skip_down_peers(cx, down);
    }

    fn cancel_range_streaming(&mut self) {
        self.streams.cancel_range_streaming();
    }

    fn start_rebuild(&mut self, cx: &mut NodeContext) {
        self.streams.start_rebuild(cx);
    }

    fn rebuild_registers(&mut self, cx: &mut NodeContext) {
        self.streams.rebuild_registers(cx);
    }
}
