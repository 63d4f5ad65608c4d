//! A cache server, together with the application code that uses it.
//!
//! A read that misses asks the store and then fills the cache. A write goes to the store, then updates the cache, and
//! only then is acknowledged. Leases follow section 3.2.1 of "Scaling Memcache at Facebook" (NSDI 2013).

mod entries;
mod settings;

use core::time::Duration;
use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use kvorum_base::id::RequestId;
use kvorum_base::limits::TICKETS_MAX;
use kvorum_base::time::Mono;
use kvorum_base::{Error, Result};
use kvorum_node::node::contents::display_bytes;
use kvorum_node::node::{Answer, Edit, Request, RequestKind, client_key};

use crate::events::GatewayEvent;
use crate::{Service, ServiceCall, ServiceInput, ServiceOutput, reply_output};
use entries::CachedAnswers;
pub use settings::{CacheCounters, CacheSettings, CacheWritePolicy};

/// The simulated latency of a hit.
const HIT_LATENCY: Duration = Duration::from_micros(200);

/// A request to the store whose result hasn't reached the cache yet.
#[derive(Debug)]
struct StoreCall {
    request: Request,
    clients: BTreeSet<RequestId>,
    has_lease: bool,
}

#[derive(Debug)]
enum CacheTimer {
    Hit(RequestId, Answer),
    Fill(u64, Answer),
    Deadline(u64, RequestId),
}

/// A cache in front of the store. A crash loses its entries and leases, but the application's requests continue.
#[derive(Debug, Default)]
pub struct Cache {
    settings: CacheSettings,
    counters: CacheCounters,
    is_down: bool,
    entries: CachedAnswers,
    calls: BTreeMap<u64, StoreCall>,
    timers: BTreeMap<u64, CacheTimer>,
    last_tag: u64,
}

impl Service for Cache {
    fn handle(&mut self, now: Mono, input: ServiceInput, out: &mut Vec<ServiceOutput>) {
        match input {
            ServiceInput::Client(client, ..) if self.calls.len() >= TICKETS_MAX => {
                let detail = format!("the cache already has {TICKETS_MAX} requests in flight");
                out.push(reply_output(client, Err(Error::Overloaded { detail })));
            }
            ServiceInput::Client(client, call) if call.request.kind.writes() => {
                self.send_to_store(client, call, out);
            }
            ServiceInput::Client(client, call) => self.handle_read(now, client, call, out),
            ServiceInput::StoreReply(tag, result) => {
                let is_read = self
                    .calls
                    .get(&tag)
                    .is_some_and(|call| !call.request.kind.writes());
                match *result {
                    Ok(answer) if is_read => {
                        self.set_timer(self.settings.fill_delay, CacheTimer::Fill(tag, answer), out)
                    }
                    result => self.handle_store_result(now, tag, &result, out),
                }
            }
            ServiceInput::Timer(tag) => match self.timers.remove(&tag) {
                Some(CacheTimer::Hit(client, answer)) => out.push(reply_output(client, Ok(answer))),
                Some(CacheTimer::Fill(call, answer)) => {
                    self.handle_store_result(now, call, &Ok(answer), out)
                }
                Some(CacheTimer::Deadline(call, client)) => self.time_out_call(call, client, out),
                None => {}
            },
        }
    }
}

impl Cache {
    /// Makes this an empty, running cache with new settings and counters. No client may be waiting for it.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if a setting is out of range or contradicts another.
    pub fn reset(&mut self, settings: CacheSettings) -> Result<()> {
        settings.validate()?;
        // Tags are never reused, because the driver may still deliver earlier timers.
        *self = Self {
            settings,
            last_tag: self.last_tag,
            ..Self::default()
        };
        Ok(())
    }

    /// Crashes the cache. Reads go to the store until it restarts.
    pub fn kill(&mut self) {
        self.is_down = true;
        self.entries = CachedAnswers::default();
        self.calls
            .values_mut()
            .for_each(|call| call.has_lease = false);
    }

    /// Restarts the cache without any entries or leases.
    pub fn restart(&mut self) {
        self.kill();
        self.is_down = false;
    }

    /// Returns whether the cache is running.
    #[must_use]
    pub fn is_up(&self) -> bool {
        !self.is_down
    }

    /// Returns what the cache has done so far.
    #[must_use]
    pub fn counters(&self) -> CacheCounters {
        self.counters
    }

    /// Returns the number of entries that haven't expired by `now`.
    #[must_use]
    pub fn entry_count(&self, now: Mono) -> usize {
        self.entries.count_live(now)
    }

    fn handle_read(
        &mut self,
        now: Mono,
        client: RequestId,
        call: Box<ServiceCall>,
        out: &mut Vec<ServiceOutput>,
    ) {
        let request = &call.request;
        if let Some(answer) = self.entries.get(&request.key, now) {
            self.counters.hits += 1;
            out.push(ServiceOutput::Event(GatewayEvent::CacheHit {
                key: display_key(&request.key),
            }));
            return self.set_timer(HIT_LATENCY, CacheTimer::Hit(client, answer), out);
        }
        self.counters.misses += 1;
        out.push(ServiceOutput::Event(GatewayEvent::CacheMissed {
            key: display_key(&request.key),
        }));
        let CacheSettings {
            leases, coalesce, ..
        } = self.settings;
        // A retry or a hedged read must not wait for the same slow read as the attempt before it.
        let shares = (coalesce || leases && !self.is_down) && call.attempt == 0;
        let shared = self
            .calls
            .iter_mut()
            .take_while(|_| shares)
            .find(|(_, call)| {
                let other = &call.request;
                // A read whose lease was revoked may have missed a write that was acknowledged before this read began.
                (call.has_lease || !leases)
                    && other.key == request.key
                    && (&other.kind, other.level, &other.pinned)
                        == (&request.kind, request.level, &request.pinned)
            });
        let timeout = request.timeout;
        let tag = match shared {
            Some((tag, call)) => {
                self.counters.coalesced += 1;
                out.push(ServiceOutput::Event(GatewayEvent::CacheCoalesced {
                    key: display_key(&request.key),
                }));
                call.clients.insert(client);
                *tag
            }
            None => self.send_to_store(client, call, out),
        };
        self.set_timer(timeout, CacheTimer::Deadline(tag, client), out);
    }

    fn send_to_store(
        &mut self,
        client: RequestId,
        call: Box<ServiceCall>,
        out: &mut Vec<ServiceOutput>,
    ) -> u64 {
        self.last_tag += 1;
        let sent = StoreCall {
            request: call.request.clone(),
            clients: BTreeSet::from([client]),
            has_lease: true,
        };
        self.calls.insert(self.last_tag, sent);
        out.push(ServiceOutput::Send(self.last_tag, call));
        self.last_tag
    }

    fn set_timer(&mut self, delay: Duration, timer: CacheTimer, out: &mut Vec<ServiceOutput>) {
        self.last_tag += 1;
        self.timers.insert(self.last_tag, timer);
        out.push(ServiceOutput::SetTimer(self.last_tag, delay));
    }

    fn time_out_call(&mut self, tag: u64, client: RequestId, out: &mut Vec<ServiceOutput>) {
        if self
            .calls
            .get_mut(&tag)
            .is_some_and(|call| call.clients.remove(&client))
        {
            let detail =
                "the read missed the cache, and timed out before the cache was filled".to_owned();
            out.push(reply_output(client, Err(Error::Unavailable { detail })));
        }
    }

    /// Updates the cache with the result of a store request, and answers the clients that wait for it.
    fn handle_store_result(
        &mut self,
        now: Mono,
        tag: u64,
        result: &Result<Answer>,
        out: &mut Vec<ServiceOutput>,
    ) {
        let Some(call) = self.calls.remove(&tag) else {
            return;
        };
        let Request {
            key, kind, token, ..
        } = &call.request;
        // A write that failed invalidates too: it may have taken effect, or its condition came from a stale entry.
        if kind.writes() {
            self.invalidate(key, out);
        }
        // A retry with an idempotency key is acknowledged even if a later write has replaced its value.
        let writes_through = self.settings.policy == CacheWritePolicy::Through && token.is_none();
        match (kind, result) {
            (RequestKind::Get, Ok(answer)) => {
                self.fill_from_answer(now, &call, answer.clone(), out)
            }
            (
                RequestKind::Put { value, .. }
                | RequestKind::Cas {
                    edit: Edit::Put(value),
                    ..
                },
                Ok(answer),
            ) if writes_through => {
                let answer = Answer {
                    values: vec![value.clone()],
                    dot: None,
                    ..answer.clone()
                };
                self.fill_from_answer(now, &call, answer, out);
            }
            _ => {}
        }
        out.extend(
            call.clients
                .iter()
                .map(|client| reply_output(*client, result.clone())),
        );
    }

    /// Tells the cache that the application has written a table-prefixed key.
    pub fn invalidate(&mut self, key: &Bytes, out: &mut Vec<ServiceOutput>) {
        self.revoke_leases(key, self.settings.invalidate, out);
    }

    /// Removes a table-prefixed key, or all keys, even if the application's own writes don't invalidate.
    pub fn evict(&mut self, key: Option<&Bytes>, out: &mut Vec<ServiceOutput>) {
        match key {
            Some(key) => self.revoke_leases(key, true, out),
            None if self.is_down => {}
            None => self.restart(),
        }
    }

    fn revoke_leases(&mut self, key: &Bytes, removes_entry: bool, out: &mut Vec<ServiceOutput>) {
        if self.settings.leases {
            let calls = self
                .calls
                .values_mut()
                .filter(|call| call.request.key == *key);
            calls.for_each(|call| call.has_lease = false);
        }
        if removes_entry && !self.is_down {
            self.entries.remove(key);
            self.counters.invalidations += 1;
            out.push(ServiceOutput::Event(GatewayEvent::CacheInvalidated {
                key: display_key(key),
            }));
        }
    }

    fn fill_from_answer(
        &mut self,
        now: Mono,
        call: &StoreCall,
        answer: Answer,
        out: &mut Vec<ServiceOutput>,
    ) {
        let key = &call.request.key;
        if self.is_down {
            return;
        }
        if self.settings.leases && !call.has_lease {
            self.counters.rejected_fills += 1;
            return out.push(ServiceOutput::Event(GatewayEvent::CacheFillRejected {
                key: display_key(key),
            }));
        }
        self.entries
            .insert(key, answer, self.settings.ttl.map(|ttl| now.after(ttl)));
        self.counters.fills += 1;
        out.push(ServiceOutput::Event(GatewayEvent::CacheFilled {
            key: display_key(key),
        }));
        if let Some(victim) = self.entries.evict_if_over_capacity(self.settings.capacity) {
            self.counters.evictions += 1;
            out.push(ServiceOutput::Event(GatewayEvent::CacheEvicted {
                key: display_key(&victim),
            }));
        }
    }
}

fn display_key(key: &Bytes) -> String {
    display_bytes(client_key(key))
}
