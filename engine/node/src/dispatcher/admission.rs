//! Admits a client request, validates it, and dispatches it to the protocol that executes it.

use super::Node;
use crate::base::id::{Nodes, RequestId};
use crate::base::limits::{
    KEY_BYTES_MAX, REGISTER_CONDITIONS_MAX, REQUESTS_PENDING_MAX, VALUE_BYTES_MAX,
};
use crate::base::time::Mono;
use crate::causal::{Cell, Context as Seen};
use crate::context::{Client, NodeContext, expiry_for_write};
use crate::replica::first_timestamp;
use crate::types::service_call::PARTITION_CALLS;
use crate::types::{
    Condition, Edit, Learnt, Level, Policy, Promise, Removal, Request, RequestKind, StampedWrite,
    WriteChange,
};
use crate::{Error, Result};

/// A write that is delayed after a restart until the node has checked its clock against its peers.
#[derive(Debug)]
pub(crate) struct WaitingWrite {
    id: RequestId,
    request: Request,
    since: Mono,
}

impl Node {
    pub(super) fn admit_request(&mut self, id: RequestId, request: Request) -> Result<()> {
        self.check_capacity()?;
        self.cx.require_full_membership()?;
        if let RequestKind::Reshape(reshape) = &request.kind {
            return self
                .topology_protocol()
                .start_topology_change(id, reshape, request.timeout);
        }
        if matches!(request.kind, RequestKind::Scan { .. }) {
            self.cx.stats.scans += 1;
            if let Some(partitions) = &mut self.protocols.partitions {
                return partitions.on_request(&mut self.cx, id, request);
            }
            return self.protocols.scans.start_scan(&mut self.cx, id, request);
        }
        // A service's query isn't a key, and its cursor can be as long as one.
        if request.key.first() != Some(&PARTITION_CALLS) || self.protocols.partitions.is_none() {
            check_size("key", request.key.len().saturating_sub(1), KEY_BYTES_MAX)?;
            self.hot.touch(&request.key);
        }
        let writes = request.kind.writes();
        match writes {
            true => self.cx.stats.writes += 1,
            false => self.cx.stats.reads += 1,
        }
        if writes && self.cx.clock.is_waiting_for_peer_times() {
            let since = self.cx.now.mono;
            self.waiting.push(WaitingWrite { id, request, since });
            return Ok(());
        }
        self.execute_request(id, request)
    }

    /// Applies admission control. Returns `Overloaded` if too many requests are in flight or the rate limit is
    /// exceeded.
    fn check_capacity(&mut self) -> Result<()> {
        let id = self.cx.id;
        let refused = if !self.has_request_capacity() {
            format!("{id} already holds {REQUESTS_PENDING_MAX} requests; try again later")
        } else if !self.admission.take(self.cx.now.mono, 1) {
            format!(
                "{id} admits {} requests a second; try again later, or ask another node",
                self.cx.settings.admit_rate
            )
        } else {
            return Ok(());
        };
        self.cx.stats.overloaded += 1;
        Err(Error::Overloaded { detail: refused })
    }

    /// Marks the clock as trusted and resumes the writes that were waiting for it, with their remaining timeouts.
    pub(super) fn mark_clock_trusted(&mut self) {
        self.cx.mark_clock_trusted();
        for WaitingWrite { id, request, since } in core::mem::take(&mut self.waiting) {
            let waited = self.cx.now.mono.since(since);
            let request = Request {
                timeout: request.timeout.saturating_sub(waited),
                ..request
            };
            if let Err(error) = self.execute_request(id, request) {
                self.cx.reply_to_client(Client::Here, id, Err(error));
            }
        }
    }

    /// Dispatches a request to the partitions of a leader-based mode, the Paxos proposer, the read coordinator or the write path.
    fn execute_request(&mut self, id: RequestId, mut request: Request) -> Result<()> {
        let cx = &mut self.cx;
        if let Some(partitions) = &mut self.protocols.partitions {
            check_write_sizes(&request.kind)?;
            return partitions.on_request(cx, id, request);
        }
        let uses_paxos = requires_paxos(cx, &request)?;
        if cx.settings.fails_fast && !cx.settings.uses_fallback_nodes() {
            cx.require_live_replicas(id, &request)?;
        }
        if uses_paxos {
            return self.protocols.registers.start_request(cx, id, request);
        }
        let owners = cx.eligible_replicas(&request)?;
        // Reject an unsatisfiable consistency level before sending anything.
        cx.required_responses(cx.zone_of(cx.id), request.level, &owners)?;
        if matches!(request.kind, RequestKind::Get) || cx.needs_pre_read(&request) {
            return self.protocols.reads.start_read(cx, id, request);
        }
        let plain = !matches!(
            cx.tables.table_for_key(&request.key).policy,
            Policy::Crdt(_)
        );
        let removal = |part| {
            let learnt = None;
            WriteChange::Remove(Box::new(Removal { part, learnt }))
        };
        let write = match core::mem::replace(&mut request.kind, RequestKind::Get) {
            RequestKind::Put { value, context } => {
                check_size("value", value.len(), VALUE_BYTES_MAX)?;
                (WriteChange::Value(Some(value)), context)
            }
            RequestKind::Delete {
                context: Some(context),
            } if plain => (WriteChange::Value(None), context),
            RequestKind::Delete { context } => (removal(None), context.unwrap_or_default()),
            RequestKind::Update(change) => (WriteChange::Crdt(change), Seen::default()),
            RequestKind::Remove { part, context } => (removal(Some(*part)), context),
            RequestKind::Get
            | RequestKind::Scan { .. }
            | RequestKind::Cas { .. }
            | RequestKind::Reshape(_) => {
                unreachable!("reads, scans, CAS and topology changes must not reach the write path")
            }
        };
        self.coordinate_write(id, request, owners, write)
    }

    /// Starts the write phase of a removal, using the merged cell that its preceding read returned.
    pub(super) fn remove_after_read(
        &mut self,
        id: RequestId,
        mut request: Request,
        (cell, promise): (Cell, Promise),
    ) -> Result<()> {
        let owners = self.cx.eligible_replicas(&request)?;
        let mut context = self.cx.client_context(&request.key, &cell)?;
        // Also supersede the versions that the session has seen, even if they have since been purged from the replicas.
        context.seen.join(&request.floor.seen);
        context.stamp = context.stamp.max(request.floor.stamp);
        let learnt = Learnt {
            epoch: self
                .cx
                .repair_epoch
                .record_outgoing_cell(&request.key, &cell),
            cell,
            promise,
        };
        let part = match core::mem::replace(&mut request.kind, RequestKind::Get) {
            RequestKind::Update(change) => Some(change),
            _ => None,
        };
        let removal = Removal {
            part,
            learnt: Some(learnt),
        };
        let change = WriteChange::Remove(Box::new(removal));
        self.coordinate_write(id, request, owners, (change, context))
    }

    /// Assigns a write its timestamp and expiry time, then coordinates it locally or forwards it to a replica. `change`
    /// is the data to write, and `request` supplies the key and options.
    fn coordinate_write(
        &mut self,
        id: RequestId,
        request: Request,
        owners: Nodes,
        (change, context): (WriteChange, Seen),
    ) -> Result<()> {
        let cx = &mut self.cx;
        validate_change_for_table(cx, &request.key, &change)?;
        let expires = match &change {
            WriteChange::Value(None) => false,
            WriteChange::Remove(removal) => removal.part.is_some(),
            _ => true,
        };
        let deadline = match expires {
            true => expiry_for_write(cx, &request.key, request.ttl)?,
            false => None,
        };
        cx.observe_stamp(&request.key, context.stamp)?;
        cx.check_clock_skew(request.level, &owners)?;
        let mut stamp = cx.new_timestamp(&request.key);
        if matches!(cx.tables.table_for_key(&request.key).policy, Policy::Latest)
            && let Some(first) = first_timestamp(&request)
        {
            // A retry must not replace the writes that came after its first attempt.
            stamp = stamp.min(first);
        }
        let mut write = StampedWrite {
            stamp,
            key: request.key,
            change,
            context,
            deadline,
            token: request.token,
            level: request.level,
            zone: cx.zone_of(cx.id),
            pinned: request.pinned,
            timeout: request.timeout,
        };
        let steps_back =
            cx.is_timestamp_too_far_ahead(&write) && owners.iter().any(|node| *node != cx.id);
        if owners.contains(&cx.id) && !cx.rebuilding && !steps_back {
            return self
                .protocols
                .writes
                .start_write(cx, Client::Here, id, write);
        }
        cx.stats.forwarded += 1;
        if steps_back {
            write = write.unstamped();
        }
        self.protocols
            .writes
            .forward_to_replica(cx, &mut self.protocols.hints, id, write, owners);
        Ok(())
    }
}

/// Returns whether a request targets a register and must therefore go through Paxos.
///
/// # Errors
/// Returns [`Error::InvalidArgument`] if the operation or consistency level is not valid for the key's table.
fn requires_paxos(cx: &NodeContext, request: &Request) -> Result<bool> {
    let register = matches!(cx.tables.table_for_key(&request.key).policy, Policy::Cas);
    let problem = match (&request.kind, register) {
        (RequestKind::Cas { .. }, false) => {
            "this table holds plain values and does not use consensus: if= and compare-and-set require a table with \
             conflict=cas"
        }
        (RequestKind::Get | RequestKind::Cas { .. }, true) if !request.level.is_serial() => {
            "a register must be read at serial or local_serial and written at serial, because consensus needs a \
             majority; remove read= or write="
        }
        (RequestKind::Cas { .. }, true) if request.level == Level::LocalSerial => {
            "a register must be written at serial, because the replicas in one zone cannot reach consensus alone"
        }
        (RequestKind::Reshape(_), _) => return Ok(false),
        (RequestKind::Get | RequestKind::Cas { .. }, true) => {
            return validate_register_request(request).map(|()| true);
        }
        (_, true) => {
            "this table holds registers, and a plain write would bypass consensus; use cas or incr"
        }
        (_, false) if request.level.is_serial() => {
            "serial and local_serial require a table with conflict=cas; use quorum for this table"
        }
        (_, false) => return Ok(false),
    };
    Err(Error::invalid(problem))
}

fn validate_register_request(request: &Request) -> Result<()> {
    if !request.floor.seen.is_empty() {
        return Err(Error::invalid(
            "a session token doesn't apply to a register; read it at serial to see the latest value",
        ));
    }
    if !request.pinned.is_empty() {
        return Err(Error::invalid(
            "to= doesn't apply to a register, because consensus uses all of its replicas; remove it",
        ));
    }
    check_write_sizes(&request.kind)
}

fn check_write_sizes(kind: &RequestKind) -> Result<()> {
    let (conditions, edit) = match kind {
        RequestKind::Cas { conditions, edit } => (conditions, edit),
        RequestKind::Put { value, .. } => return check_size("value", value.len(), VALUE_BYTES_MAX),
        _ => return Ok(()),
    };
    if conditions.len() > REGISTER_CONDITIONS_MAX {
        return Err(Error::TooLarge {
            what: "conditions",
            actual: conditions.len(),
            limit: REGISTER_CONDITIONS_MAX,
        });
    }
    let compared = conditions.iter().filter_map(|condition| match condition {
        Condition::Value(value) => Some(value.len()),
        _ => None,
    });
    let put = match edit {
        Edit::Put(value) => value.len(),
        Edit::Delete | Edit::Add(_) => 0,
    };
    check_size(
        "value",
        compared.chain([put]).max().unwrap_or(0),
        VALUE_BYTES_MAX,
    )
}

/// Checks that `change` is valid for the key's table: CRDT updates for CRDT tables, and plain values for the others.
fn validate_change_for_table(cx: &NodeContext, key: &[u8], change: &WriteChange) -> Result<()> {
    match (&cx.tables.table_for_key(key).policy, change) {
        (
            Policy::Crdt(_),
            WriteChange::Crdt(_) | WriteChange::Remove(_) | WriteChange::Value(None),
        ) => Ok(()),
        (Policy::Crdt(kind), WriteChange::Value(Some(_))) => Err(Error::invalid(format!(
            "this table holds a {}: use its update operations instead of put",
            kind.name()
        ))),
        (_, WriteChange::Remove(removal)) if removal.part.is_none() => Ok(()),
        (_, WriteChange::Crdt(_) | WriteChange::Remove(_)) => Err(Error::invalid(
            "this table holds plain values, so use put; updates require a table with conflict=counter, orset, map \
             or register",
        )),
        (_, WriteChange::Value(_)) => Ok(()),
    }
}

fn check_size(what: &'static str, actual: usize, limit: usize) -> Result<()> {
    match actual {
        0 if what == "key" => Err(Error::invalid("an empty key: a key has at least one byte")),
        _ if actual > limit => Err(Error::TooLarge {
            what,
            actual,
            limit,
        }),
        _ => Ok(()),
    }
}
