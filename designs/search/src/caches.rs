//! Caches: beside a caller or in front of a store, shared or inside each server, with TTLs and leases.

use std::collections::BTreeMap;
use std::rc::Rc;

use kvorum_design::{ArrowIndex, BoxIndex, CacheOptions, CachingPolicy, FlowStep};

use crate::executor::{Millis, millis};
use crate::interpreter::{
    BoxMessage, CallFailure, CallReply, CallResult, FlowCall, KeyValue, WriteEffect,
};
use crate::network::BoxServer;
use crate::run::SystemRun;
use crate::story::RunEvent;

/// One server's copy of the key.
#[derive(Clone, Copy)]
pub(crate) struct CachedCopy {
    pub(crate) value: Option<KeyValue>,
    expires: Millis,
    /// The only lease that is still valid. Each write replaces it.
    lease: u64,
}

#[derive(Default)]
pub(crate) struct CachedCopies {
    pub(crate) entries: BTreeMap<(BoxIndex, BoxServer), CachedCopy>,
    last_lease: u64,
}

impl SystemRun {
    fn cache_options(&self, arrow: ArrowIndex) -> &CacheOptions {
        let options = self.subject.graph.target(arrow).as_cache();
        options.expect("the flows send cache messages only to caches")
    }

    pub(crate) fn drop_cached_copies(&self, is_lost: impl Fn(BoxIndex, BoxServer) -> bool) {
        let entries = &mut self.caches.borrow_mut().entries;
        entries.retain(|&(cache, holder), _| !is_lost(cache, holder));
    }

    /// Applies one message to a server's copy.
    fn access_cache(
        &self,
        arrow: ArrowIndex,
        at: BoxServer,
        call: FlowCall,
        message: BoxMessage,
    ) -> CallResult {
        let index = self.subject.graph.arrows[arrow].to;
        let cache = self.cache_options(arrow);
        let now = self.executor.now.get();
        let mut caches = self.caches.borrow_mut();
        caches.last_lease += 1;
        let fresh = CachedCopy {
            value: None,
            expires: now + millis(cache.ttl),
            lease: caches.last_lease,
        };
        let copy = caches.entries.entry((index, at)).or_insert(fresh);
        copy.value = copy.value.filter(|_| now < copy.expires);
        let is_revoked = |lease| cache.leases && lease != copy.lease;
        // A cache in front of a store holds only copies, so it can't apply an increment or a condition itself.
        let is_owner =
            cache.policy == CachingPolicy::Behind || !self.subject.layers.contains(&index);
        match (message, call.write) {
            (BoxMessage::Fill(value, lease), _) if !is_revoked(lease) => {
                (copy.value, copy.expires) = (value, fresh.expires)
            }
            (BoxMessage::Set(_), Some(write)) if is_owner => {
                let mut history = self.history.borrow_mut();
                if !history.is_repeat(index, call) {
                    *copy = CachedCopy {
                        value: Some(write.apply(copy.value.unwrap_or(0))?),
                        ..fresh
                    };
                    history.applied.push((index, call));
                }
            }
            (BoxMessage::Set(lease), Some(write))
                if write.effect != WriteEffect::Increment && !lease.is_some_and(is_revoked) =>
            {
                *copy = CachedCopy {
                    value: write.apply(0).ok(),
                    ..fresh
                };
            }
            (BoxMessage::Set(_) | BoxMessage::Invalidate, _) => *copy = fresh,
            _ => {}
        }
        self.record(call, RunEvent::Cached(arrow, at, message, copy.value));
        Ok(CallReply {
            value: copy.value.filter(|_| message == BoxMessage::Lookup),
            lease: copy.lease,
            is_repeat: false,
        })
    }

    pub(crate) async fn serve_cache(
        self: &Rc<Self>,
        arrow: ArrowIndex,
        at: BoxServer,
        call: FlowCall,
        message: BoxMessage,
    ) -> CallResult {
        let (graph, cache) = (&self.subject.graph, self.cache_options(arrow));
        let (index, access) = (graph.arrows[arrow].to, |message| {
            self.access_cache(arrow, at, call, message)
        });
        let steps = &graph.operations[call.operation].flows[index];
        match (message, call.write) {
            (BoxMessage::Count, _) => Ok(CallReply::with_value(Some(self.increment_count(at)))),
            (BoxMessage::Request, None) => {
                let found = access(BoxMessage::Lookup)?;
                if found.value.is_some() || steps.is_empty() {
                    return Ok(CallReply::with_value(
                        found.value.or(self.subject.is_written[index].then_some(0)),
                    ));
                }
                let reply = self.take_steps(at, steps, call).await?;
                access(BoxMessage::Fill(reply.value, found.lease)).and(Ok(reply))
            }
            (BoxMessage::Request, Some(write))
                if steps.is_empty() || cache.policy == CachingPolicy::Behind =>
            {
                let read = graph.operations.iter().position(|it| it.is_read());
                if let Some(operation) = read
                    .filter(|_| matches!(write.effect, WriteEffect::Increment | WriteEffect::Take))
                {
                    let read = FlowCall {
                        operation,
                        write: None,
                        ..call
                    };
                    self.serve(arrow, at, read, message).await?;
                }
                access(BoxMessage::Set(None))?;
                self.take_steps(at, steps, call).await
            }
            (BoxMessage::Request, Some(_)) => {
                let sets = cache.policy == CachingPolicy::Through;
                let lease = (sets && cache.leases)
                    .then(|| access(BoxMessage::Lookup))
                    .transpose()?
                    .map(|it| it.lease);
                let result = self.take_steps(at, steps, call).await;
                if cache.invalidate {
                    access(if sets && result.is_ok_and(|it| !it.is_repeat) {
                        BoxMessage::Set(lease)
                    } else {
                        BoxMessage::Invalidate
                    })?;
                }
                result
            }
            _ => access(message),
        }
    }

    pub(crate) async fn read_beside_cache(
        self: &Rc<Self>,
        at: BoxServer,
        arrow: ArrowIndex,
        on_miss: &[FlowStep],
        call: FlowCall,
    ) -> CallResult {
        let send = |message| self.exchange(at, arrow, None, call, message);
        let found = send(BoxMessage::Lookup).await;
        if found.is_ok_and(|it| it.value.is_some()) {
            return found;
        }
        let reply = self.take_steps(at, on_miss, call).await?;
        if let Ok(found) = found {
            send(BoxMessage::Fill(reply.value, found.lease)).await.ok();
        }
        Ok(reply)
    }

    /// Gets a lease from each cache that a write will update, before that write goes to the store.
    pub(crate) async fn take_write_leases(
        self: &Rc<Self>,
        at: BoxServer,
        steps: &[FlowStep],
        call: FlowCall,
    ) -> Vec<(ArrowIndex, u64)> {
        let mut leases = Vec::new();
        for step in steps {
            if let FlowStep::UpdateCache(arrow, true) = *step
                && self.cache_options(arrow).leases
            {
                let lookup = self.exchange(at, arrow, None, call, BoxMessage::Lookup);
                leases.push((arrow, lookup.await.map_or(0, |it| it.lease)));
            }
        }
        leases
    }

    pub(crate) async fn update_cache(
        self: &Rc<Self>,
        at: BoxServer,
        arrow: ArrowIndex,
        call: FlowCall,
        message: BoxMessage,
    ) -> CallResult {
        let (graph, cache) = (&self.subject.graph, self.cache_options(arrow));
        let is_dashed = graph.arrows[arrow].options.is_async && !self.subject.kind(at).has_log();
        for to in self.copies_to_update(at, arrow, call) {
            if is_dashed {
                self.send_without_waiting(at, arrow, to, call, message);
                continue;
            }
            match self.exchange(at, arrow, to, call, message).await {
                // A cache that is down comes back empty, so it can't keep a stale value.
                Err(CallFailure::Unanswered) if !cache.fails_open => {
                    return Err(CallFailure::Unanswered);
                }
                _ => {}
            }
        }
        Ok(CallReply::default())
    }

    /// A request updates only the copy that its own server reads. A message from a queue or a stream goes to every copy.
    fn copies_to_update(
        &self,
        at: BoxServer,
        arrow: ArrowIndex,
        call: FlowCall,
    ) -> Vec<Option<BoxServer>> {
        let (graph, index) = (&self.subject.graph, self.subject.graph.arrows[arrow].to);
        if self.cache_options(arrow).is_local {
            let reads = self.subject.readers.iter().flat_map(|it| it.arrows(graph));
            let holders: Vec<BoxIndex> = reads
                .map(|it| &graph.arrows[it])
                .filter(|it| it.to == index)
                .map(|it| it.from)
                .collect();
            if !holders.is_empty() && !holders.contains(&at.index) {
                let servers = holders.iter().flat_map(|&it| &self.subject.servers[it]);
                return servers.copied().map(Some).collect();
            }
        } else if call.is_async {
            return graph
                .regions_of(index)
                .map(|region| Some(self.pick_server(BoxServer { region, ..at }, index, 0)))
                .collect();
        }
        vec![None]
    }
}
