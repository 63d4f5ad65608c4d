//! Client requests: submitting them to the simulator and collecting their results, each of which is returned only once.
//! Most requests have a blocking method and a `start_` method that returns without waiting.

use core::time::Duration;
use std::sync::Arc;

use bytes::Bytes;
use kvorum_services::ServiceCall;

use super::cluster::Cluster;
use super::config::owners_needed;
use super::load::{LoadPlan, LoadReport};
use super::options::{Context, Cursor, GetOptions, PutOptions, Read, Scan, Ticket};
use super::request_options::{OptionRules, is_delete};
use super::request_text::{format_key_request, format_ok, format_request, format_values};
use super::tickets::{OpenRequest, TicketResult};
use crate::base::id::RequestId;
use crate::base::limits::{BATCH_KEYS_MAX, RUN_SECONDS_MAX, TICKETS_MAX};
use crate::base::text::format_script_word;
use crate::causal::{self, Token};
use crate::check::{Asked, Operation, Outcome, Promise, WriteTtl};
use crate::crdt::Change;
use crate::node::level::Need;
use crate::node::service_call::SERVICE_DATA;
use crate::node::{
    Answer, Condition, Edit, Level, RegionId, Request, RequestKind, TableId, client_key, full_key,
};
use crate::sim::{World, submit_to_services};
use crate::{Code, Error, NodeId, Result, Zone};

impl Cluster {
    /// Writes a value and advances virtual time until W replicas have stored it. Returns the write's causal context.
    /// Pass that context to the next write of the key, unless you read the key in between.
    ///
    /// # Errors
    /// Returns [`Error::Ambiguous`] on a timeout, in which case the write may still take effect. The following errors
    /// mean that nothing was written:
    ///
    /// - [`Error::Unavailable`] if the node that receives the request is down.
    /// - [`Error::TooLarge`] or [`Error::InvalidArgument`] for invalid arguments.
    /// - [`Error::Conflict`] if the key has too many siblings, or is a register that has changed since the context was
    ///   read.
    /// - [`Error::Overloaded`] if the node is overloaded.
    pub fn put(&mut self, key: &[u8], value: &[u8], options: &PutOptions) -> Result<Context> {
        let ticket = self.start_put(key, value, options)?;
        Ok(self.wait(ticket)?.context)
    }

    /// Reads a key's value or siblings, advancing virtual time until R replicas have responded.
    ///
    /// # Errors
    /// Returns [`Error::Unavailable`] if too few replicas respond in time, or if the node that receives the request is
    /// down.
    pub fn get(&mut self, key: &[u8], options: &GetOptions) -> Result<Read> {
        let ticket = self.start_get(key, options)?;
        self.wait(ticket)
    }

    /// Deletes the versions of a key that the causal context covers. Without a context, this first reads from R or W
    /// replicas, whichever is larger, and deletes the versions it finds.
    ///
    /// # Errors
    /// Same as [`Cluster::put`].
    pub fn delete(&mut self, key: &[u8], options: &PutOptions) -> Result<Context> {
        let ticket = self.start_delete(key, options)?;
        Ok(self.wait(ticket)?.context)
    }

    /// Updates a CRDT, for example by incrementing a counter, adding to a set or setting a map field. A removal affects
    /// only the versions that its causal context covers. Without a context, it reads first, as a delete does.
    ///
    /// # Errors
    /// Same as [`Cluster::put`]. Also returns [`Error::InvalidArgument`] if the table's CRDT doesn't support the
    /// change.
    pub fn update(&mut self, key: &[u8], change: &Change, options: &PutOptions) -> Result<Context> {
        let ticket = self.start_update(key, change, options)?;
        Ok(self.wait(ticket)?.context)
    }

    /// Runs a compare-and-set: applies `edit` to a register through consensus if all `conditions` hold. Returns the
    /// register's new version and, for [`Edit::Add`], the new sum.
    ///
    /// # Errors
    /// Returns [`Error::Conflict`] if a condition fails and [`Error::Unavailable`] if a majority of the replicas is
    /// unreachable. In both cases, nothing changed. Returns [`Error::Ambiguous`] on a timeout after the change was
    /// proposed, in which case it may still take effect. Returns [`Error::InvalidArgument`] if the table doesn't hold
    /// registers.
    pub fn cas(
        &mut self,
        key: &[u8],
        conditions: &[Condition],
        edit: Edit,
        options: &PutOptions,
    ) -> Result<Read> {
        let ticket = self.start_cas(key, conditions, edit, options)?;
        self.wait(ticket)
    }

    /// Adds `by` to a CRDT counter, or to the number in a register if all `conditions` hold. For a register, this
    /// returns the new sum and version. A retry returns the sum and version of the first attempt.
    ///
    /// # Errors
    /// Same as [`Cluster::update`] for a counter, and [`Cluster::cas`] for a register.
    pub fn increment(
        &mut self,
        key: &[u8],
        by: i64,
        conditions: &[Condition],
        options: &PutOptions,
    ) -> Result<Read> {
        let ticket = self.start_increment(key, by, conditions, options)?;
        self.wait(ticket)
    }

    /// Starts incrementing a counter or register and returns immediately.
    ///
    /// # Errors
    /// Same as [`Cluster::start_put`].
    pub fn start_increment(
        &mut self,
        key: &[u8],
        by: i64,
        conditions: &[Condition],
        options: &PutOptions,
    ) -> Result<Ticket> {
        match !conditions.is_empty() || self.holds_registers(options.table.as_deref())? {
            true => self.start_cas(key, conditions, Edit::Add(by), options),
            false => self.start_update(key, &Change::Add(by), options),
        }
    }

    /// Runs the workload described by `plan` and returns its results.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if the plan exceeds a limit, and [`Error::Closed`] if the cluster is stopped
    /// during the call. Failed requests are counted in the report instead of being returned as errors.
    pub fn load(&mut self, plan: &LoadPlan) -> Result<LoadReport> {
        self.record_as_line(|| plan.to_string(), |cluster| plan.run(cluster, false))
    }

    /// Reads several keys concurrently. Each read succeeds or fails independently.
    ///
    /// # Errors
    /// Returns [`Error::TooLarge`] for more than [`BATCH_KEYS_MAX`] keys, and [`Error::Closed`] if the cluster was
    /// stopped.
    pub fn get_many(&mut self, keys: &[&[u8]], options: &GetOptions) -> Result<Vec<Result<Read>>> {
        check_batch_size(keys.len())?;
        let tickets: Vec<_> = keys
            .iter()
            .map(|key| self.start_get(key, options))
            .collect();
        Ok(tickets
            .into_iter()
            .map(|ticket| self.wait(ticket?))
            .collect())
    }

    /// Writes several keys concurrently. The writes are independent, so the batch isn't atomic.
    ///
    /// # Errors
    /// Same as [`Cluster::get_many`].
    pub fn put_many(
        &mut self,
        pairs: &[(&[u8], &[u8])],
        options: &PutOptions,
    ) -> Result<Vec<Result<Context>>> {
        check_batch_size(pairs.len())?;
        let mut tickets = Vec::with_capacity(pairs.len());
        for (key, value) in pairs {
            tickets.push(self.start_put(key, value, options));
        }
        let waited = tickets
            .into_iter()
            .map(|ticket| Ok(self.wait(ticket?)?.context));
        Ok(waited.collect())
    }

    /// Returns one page of up to `limit` keys in key order, from `from` (inclusive) to `to` (exclusive, or unbounded if
    /// `None`). Pass the returned cursor to get the next page.
    ///
    /// # Errors
    /// Returns [`Error::Unavailable`] if some key in the range doesn't get responses from R replicas in time, and
    /// [`Error::InvalidArgument`] for a zone-aware consistency level.
    pub fn scan(
        &mut self,
        from: &[u8],
        to: Option<&[u8]>,
        limit: usize,
        cursor: Option<&Cursor>,
        options: &GetOptions,
    ) -> Result<Scan> {
        let started = self.start_scan(from, to, limit, cursor, options);
        let ticket = self.time_rejection(started)?;
        match self.run_until_finished(ticket)? {
            TicketResult::Scan(scan) => scan,
            _ => Err(Error::invalid("this request is not a scan")),
        }
    }

    /// Starts a put and returns immediately, without advancing virtual time.
    ///
    /// # Errors
    /// Fails only if the request is rejected before it is sent. Call [`Cluster::wait`] to get the result of the put.
    pub fn start_put(&mut self, key: &[u8], value: &[u8], options: &PutOptions) -> Result<Ticket> {
        let context = causal::Context::default();
        let value = Bytes::copy_from_slice(value);
        let kind = RequestKind::Put { value, context };
        self.start_write(key, kind, options)
    }

    /// Starts a delete and returns immediately.
    ///
    /// # Errors
    /// Same as [`Cluster::start_put`].
    pub fn start_delete(&mut self, key: &[u8], options: &PutOptions) -> Result<Ticket> {
        self.start_write(key, RequestKind::Delete { context: None }, options)
    }

    /// Starts a CRDT update and returns immediately.
    ///
    /// # Errors
    /// Same as [`Cluster::start_put`].
    pub fn start_update(
        &mut self,
        key: &[u8],
        change: &Change,
        options: &PutOptions,
    ) -> Result<Ticket> {
        self.start_write(key, RequestKind::Update(change.clone()), options)
    }

    /// Starts a compare-and-set on a register and returns immediately.
    ///
    /// # Errors
    /// Same as [`Cluster::start_put`].
    pub fn start_cas(
        &mut self,
        key: &[u8],
        conditions: &[Condition],
        edit: Edit,
        options: &PutOptions,
    ) -> Result<Ticket> {
        let conditions = conditions.to_vec();
        self.start_write(key, RequestKind::Cas { conditions, edit }, options)
    }

    /// Sets the latency of the last request to zero if it couldn't start.
    pub(super) fn time_rejection(&mut self, started: Result<Ticket>) -> Result<Ticket> {
        started.inspect_err(|_| self.tickets.took = Some(Duration::ZERO))
    }

    fn start_write(
        &mut self,
        key: &[u8],
        kind: RequestKind,
        options: &PutOptions,
    ) -> Result<Ticket> {
        let started = self.submit_write(key, kind, options);
        self.time_rejection(started)
    }

    fn submit_write(
        &mut self,
        key: &[u8],
        kind: RequestKind,
        options: &PutOptions,
    ) -> Result<Ticket> {
        let table = self.table(options.table.as_deref())?;
        let kind = OptionRules(self).apply_write_options(table, key, kind, options)?;
        let terms = RequestParameters {
            table,
            via: options.via,
            level: OptionRules(self).write_level(table, &kind, options)?,
            timeout: options.timeout,
            to: &options.to,
            session: options.session.as_deref(),
            client: options.client,
            is_cached: false,
        };
        // A compare-and-set already has its context among its conditions.
        let context = options.context.as_ref();
        let context = context.filter(|_| !matches!(kind, RequestKind::Cas { .. }));
        let noted = self.journal.copy_if_recording(&kind, || PutOptions {
            context: context.cloned(),
            ..options.clone()
        });
        let ticket = self.start_request(key, kind, terms, options.token.map(Token), options.ttl)?;
        self.journal.record_request(ticket, key, noted);
        Ok(ticket)
    }

    /// Starts a get and returns immediately.
    ///
    /// # Errors
    /// Same as [`Cluster::start_put`].
    pub fn start_get(&mut self, key: &[u8], options: &GetOptions) -> Result<Ticket> {
        let started = self.submit_get(key, options);
        self.time_rejection(started)
    }

    fn submit_get(&mut self, key: &[u8], options: &GetOptions) -> Result<Ticket> {
        let terms = self.read_request_parameters(&RequestKind::Get, options)?;
        let noted = self
            .journal
            .copy_if_recording(&RequestKind::Get, || options.to_put_options());
        let ticket = self.start_request(key, RequestKind::Get, terms, None, None)?;
        self.journal.record_request(ticket, key, noted);
        Ok(ticket)
    }

    /// Converts read options into request parameters.
    pub(super) fn read_request_parameters<'a>(
        &self,
        kind: &RequestKind,
        options: &'a GetOptions,
    ) -> Result<RequestParameters<'a>> {
        let table = self.table(options.table.as_deref())?;
        Ok(RequestParameters {
            table,
            via: options.via,
            level: OptionRules(self).read_level(table, kind, options)?,
            timeout: options.timeout,
            to: &options.to,
            session: options.session.as_deref(),
            client: options.client,
            is_cached: false,
        })
    }

    fn start_scan(
        &mut self,
        from: &[u8],
        to: Option<&[u8]>,
        limit: usize,
        cursor: Option<&Cursor>,
        options: &GetOptions,
    ) -> Result<Ticket> {
        let table = self.table(options.table.as_deref())?;
        let from = match cursor {
            // Appending a zero byte gives the smallest key that sorts after the cursor's key.
            Some(Cursor(last)) if last.first() == Some(&table) => [last, &[0][..]].concat().into(),
            Some(_) => return Err(Error::invalid("this cursor belongs to another table")),
            None => full_key(table, from),
        };
        let to = to.map(|to| full_key(table, to));
        let kind = RequestKind::Scan { to, limit };
        let terms = self.read_request_parameters(&kind, options)?;
        // Each page is its own entry, because the caller may stop early or do something else between pages.
        let noted = self
            .journal
            .copy_if_recording(&kind, || options.to_put_options());
        let key = from.clone();
        let ticket = self.start_prefixed_request(from, kind, terms, None, None)?;
        self.journal.record_request(ticket, client_key(&key), noted);
        Ok(ticket)
    }

    /// Sends one write per [`TRAFFIC_INTERVAL`](super::TRAFFIC_INTERVAL) for the duration `span`, to the running nodes in turn. When a write is
    /// acknowledged, the next running node reads it back within a millisecond. With a load balancer, a metadata service
    /// or several regions, the regions take turns instead, and the router chooses the nodes.
    ///
    /// Every write has a new key, so a later write can't hide a stale read or a lost write. The last requests are still in
    /// flight when this returns, so a fault that follows interrupts them. Those writes aren't read back.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if `span` is out of range or the default table doesn't accept plain writes,
    /// [`Error::Unavailable`] if no node is running, and [`Error::Closed`] if the cluster is stopped during the call.
    /// Requests that fail are only recorded in the history.
    pub fn traffic(&mut self, span: Duration) -> Result<()> {
        super::traffic::run_traffic(self, span, false)
    }
}

/// Sends a request directly to a node.
pub(super) fn submit_to_node(
    world: &mut World,
    via: NodeId,
    request: Request,
) -> Result<RequestId> {
    // The services' own records are binary.
    let render = if request.kind.writes() || request.key.first() == Some(&SERVICE_DATA) {
        format_ok
    } else {
        format_values
    };
    world.submit(via, request, format_request, render)
}

fn check_batch_size(keys: usize) -> Result<()> {
    if keys <= BATCH_KEYS_MAX {
        return Ok(());
    }
    Err(Error::TooLarge {
        what: "batch (keys)",
        actual: keys,
        limit: BATCH_KEYS_MAX,
    })
}

/// The parameters that all kinds of request have in common.
#[derive(Debug)]
pub(super) struct RequestParameters<'a> {
    pub(super) table: TableId,
    pub(super) via: Option<NodeId>,
    pub(super) level: Level,
    pub(super) timeout: Option<Duration>,
    pub(super) to: &'a [NodeId],
    pub(super) session: Option<&'a str>,
    pub(super) client: u32,
    pub(super) is_cached: bool,
}

impl Cluster {
    pub(super) fn start_request(
        &mut self,
        key: &[u8],
        kind: RequestKind,
        terms: RequestParameters<'_>,
        token: Option<Token>,
        ttl: Option<Duration>,
    ) -> Result<Ticket> {
        let key = full_key(terms.table, key);
        self.start_prefixed_request(key, kind, terms, token, ttl)
    }

    pub(super) fn start_prefixed_request(
        &mut self,
        key: Bytes,
        mut kind: RequestKind,
        terms: RequestParameters<'_>,
        token: Option<Token>,
        ttl: Option<Duration>,
    ) -> Result<Ticket> {
        let replication = OptionRules(self).replication_factor(terms.table);
        let deletes = is_delete(&kind);
        let has_leaders = self.mode().has_leaders();
        if has_leaders {
            kind = self.normalize_leader_request(kind, &terms)?;
        }
        if terms.client != 0 && matches!(kind, RequestKind::Scan { .. }) {
            self.world
                .warn("client= has no effect on a scan, because no check follows a client's scans");
        }
        let services = &self.world.services;
        let client_timeout = services
            .client
            .as_ref()
            .and_then(|it| it.settings().timeout);
        let timeout = terms
            .timeout
            .or(client_timeout)
            .unwrap_or(self.config.timeout);
        if timeout < Duration::from_millis(1) || timeout > Duration::from_secs(RUN_SECONDS_MAX) {
            return Err(Error::invalid(format!(
                "timeout must be between 1ms and {RUN_SECONDS_MAX}s"
            )));
        }
        if self.tickets.count() >= TICKETS_MAX {
            let detail = format!("{TICKETS_MAX} requests were started and not waited for");
            return Err(Error::Overloaded { detail });
        }
        let uses_services = terms.is_cached || services.intercepts_request(kind.writes());
        let region = terms.via.map_or(services.client_region, |via| {
            self.config.leaders.regions.region_of(via)
        });
        let via = match terms.via {
            // The router chooses the node later. Until then, the history names the first node of the client's region.
            None if uses_services => NodeId(region.0),
            chosen => self.pick_coordinator(chosen).inspect_err(|error| {
                self.record_rejection(
                    &format_key_request(&key, &kind),
                    usize::from(kind.writes()),
                    region,
                    error,
                )
            })?,
        };
        if self.world.custom_parts().is_some() && !matches!(kind, RequestKind::Scan { .. }) {
            // Reject a key that a custom placement can't place. In flight, it would fail whichever call is waiting.
            self.owners_of_prefixed_key(&key);
            self.world.check_not_stopped()?;
        }
        let session = terms
            .session
            .map(|name| self.sessions.get_or_create(name))
            .transpose()?;
        let session_token = session
            .map(|session| self.sessions.causal_context(session, &key))
            .transpose()?;
        let session_token = session_token.unwrap_or_default();
        let kind = with_session_context(kind, session.is_some(), &session_token);
        let asked = to_history_entry(&kind).map(|asked| match has_leaders {
            true => to_unconditional_cas(asked),
            false => asked,
        });
        if matches!(kind, RequestKind::Scan { .. }) {
            self.scanned.extend(key.first());
        }
        let expires =
            kind.writes() && (ttl.is_some() || self.tables.table_for_key(&key).ttl.is_some());
        // The history doesn't record a removal's context, so the checkers can't tell which versions it removed.
        let by_context = matches!(kind, RequestKind::Remove { .. });
        let called = self.world.now();
        let request = Request {
            key: key.clone(),
            kind,
            level: terms.level,
            timeout,
            pinned: terms.to.iter().copied().collect(),
            floor: session_token,
            token,
            ttl,
        };
        if !uses_services && let Err(error) = self.world.check_accepts_requests(via) {
            self.world.check_not_stopped()?;
            let description = format!("{} via {via}", format_request(&request));
            self.record_rejection(
                &description,
                usize::from(request.kind.writes()),
                region,
                &error,
            );
            return Err(error);
        }
        let scan = asked
            .is_none()
            .then(|| format!("scan from={}", format_script_word(client_key(&key))));
        let id = RequestId(self.world.request_next);
        if let Some(log) = self.world.fact_log() {
            log.note_client(id, &key, terms.client);
        }
        let ticket = Ticket(match uses_services {
            true => submit_to_services(&mut self.world, submit_to_node, via, |id| {
                let mut call = ServiceCall::new(id, region, request);
                (call.via, call.is_cached) = (terms.via, terms.is_cached);
                call
            })?,
            false => submit_to_node(&mut self.world, via, request)?,
        });
        let place = match asked {
            None => None,
            Some(asked) => Some(self.history.open(Operation {
                client: terms.client,
                session,
                via,
                key: key.clone(),
                asked,
                token: token.map(|Token(token)| token),
                level: terms.level,
                quorum: owners_needed(terms.level, replication),
                expires,
                // An expiring value is supposed to disappear, so the checkers must not report it as lost.
                promise: match expires || by_context {
                    true => Promise::None,
                    false => Promise::Strict,
                },
                called,
                ended: None,
                outcome: Outcome::Open,
            })?),
        };
        if let Some(number) = place.filter(|_| terms.is_cached) {
            self.history.mark_cached_read(number);
        }
        if let Some(number) = place.filter(|_| self.world.services.router().is_in_use()) {
            self.history.set_client_region(number, region);
        }
        let span = ttl
            .or(self.tables.table_for_key(&key).ttl)
            .filter(|_| expires);
        if let Some((number, span)) = place.zip(span) {
            let is_default = ttl.is_none();
            self.history.set_ttl(number, WriteTtl { span, is_default });
        }
        let open = OpenRequest {
            scans: place.is_none(),
            deletes,
            place,
            key,
            session,
            called,
            given_up: false,
            command: None,
            request: scan.map(|it| self.record_request(&it, (0, 0), region)),
        };
        self.tickets.open.insert(ticket, open);
        Ok(ticket)
    }

    /// Records a request that isn't exactly one operation. `counts` has its numbers of operations and of written keys.
    pub(super) fn record_request(
        &mut self,
        description: &str,
        counts: (usize, usize),
        region: RegionId,
    ) -> usize {
        let region = self.world.services.router().is_in_use().then_some(region);
        self.history
            .open_request(description, counts, region, self.world.now)
    }

    /// Records a request that failed before it started, unless the mistake was the caller's.
    pub(super) fn record_rejection(
        &mut self,
        description: &str,
        writes: usize,
        region: RegionId,
        error: &Error,
    ) {
        self.tickets.took = Some(Duration::ZERO);
        if matches!(
            error.code(),
            Code::Unavailable | Code::Overloaded | Code::Ambiguous
        ) {
            let number = self.record_request(description, (0, writes), region);
            self.history
                .close_request(number, self.world.now, Some(error.code()));
        }
    }

    /// Advances virtual time until a started request finishes, and returns its result. A write returns no values.
    ///
    /// # Errors
    /// Returns the request's error if it failed, [`Error::InvalidArgument`] if the ticket was already awaited, and
    /// [`Error::Closed`] if the cluster is stopped during the call.
    pub fn wait(&mut self, ticket: Ticket) -> Result<Read> {
        match self.run_until_finished(ticket)? {
            TicketResult::Read(read) => read,
            TicketResult::Scan(_) => Err(Error::invalid("this request is a scan")),
            TicketResult::Service(_) => {
                Err(Error::invalid("this request is a command of the services"))
            }
        }
    }

    /// Returns the result of a single-key request if it has finished, without advancing time. As with
    /// [`Cluster::wait`], the result is returned only once.
    pub fn poll(&mut self, ticket: Ticket) -> Option<Result<Read>> {
        self.record_finished_requests();
        if !matches!(
            self.tickets.ended.get(&ticket),
            Some((TicketResult::Read(_), _))
        ) {
            return None;
        }
        let (TicketResult::Read(read), took) = self.tickets.ended.remove(&ticket)? else {
            return None;
        };
        self.tickets.took = Some(took);
        let outcome = TicketResult::Read(read);
        self.record_completion(ticket, &outcome);
        match outcome {
            TicketResult::Read(read) => Some(read),
            TicketResult::Scan(_) | TicketResult::Service(_) => None,
        }
    }

    fn record_completion(&mut self, ticket: Ticket, ended: &TicketResult) {
        match ended {
            TicketResult::Read(Ok(read)) => self.journal.record_response(ticket, &read.context),
            TicketResult::Read(Err(_)) | TicketResult::Scan(_) | TicketResult::Service(_) => {
                self.journal.record_response(ticket, &Context::default());
            }
        }
    }

    pub(super) fn run_until_finished(&mut self, ticket: Ticket) -> Result<TicketResult> {
        loop {
            self.record_finished_requests();
            if let Some((ended, took)) = self.tickets.ended.remove(&ticket) {
                self.tickets.took = Some(took);
                self.record_completion(ticket, &ended);
                return Ok(ended);
            }
            if !self.tickets.open.contains_key(&ticket) {
                return Err(Error::invalid("this request was already waited for"));
            }
            let stepped = super::planned::run_next_action_or_event(self);
            if let Err(error) = &stepped
                && *error != Error::Closed
            {
                // A replay must wait here too, because time has passed.
                self.journal.record_response(ticket, &Context::default());
                self.abandon_request(ticket);
            }
            assert!(
                stepped?,
                "a pending request must have a timeout in the event queue"
            );
        }
    }

    /// Marks a request as abandoned, so that its result is discarded when it finishes.
    #[doc(hidden)]
    pub fn abandon_request(&mut self, ticket: Ticket) {
        if let Some(open) = self.tickets.open.get_mut(&ticket) {
            open.given_up = true;
        }
    }

    /// Returns the size of a request's quorum if it depends on the zones of the key's replicas and of the coordinator.
    fn zone_quorum(&self, request: &Operation) -> Option<usize> {
        if self.mode().has_leaders()
            || !matches!(request.level, Level::LocalQuorum | Level::EachQuorum)
        {
            return None;
        }
        let topology = self.topology();
        let zone_of = |node| {
            topology
                .current_and_joining_members()
                .find(|it| it.node == node)
                .map_or(Zone(0), |it| it.zone)
        };
        let owners = self.owners_of_prefixed_key(&request.key);
        let need = Need::of(request.level, &owners, zone_of, zone_of(request.via));
        need.ok().map(|it| it.count())
    }

    /// Records the results of the requests that have finished since the last call.
    pub(super) fn record_finished_requests(&mut self) {
        let view = self.world.topology_view();
        if !Arc::ptr_eq(&self.placement, &view.owners) {
            self.placement = Arc::clone(&view.owners);
        }
        self.history.skew.append(&mut self.world.skew);
        for (id, ended) in self.world.take_ended() {
            let (ticket, last_node) = (Ticket(id), self.world.services.take_last_attempt_node(id));
            let Some(open) = self.tickets.open.remove(&ticket) else {
                continue;
            };
            self.world
                .services
                .attempts
                .finish_write(id, open.place, &mut self.history);
            if let Some(number) = open.request {
                self.history.close_request(
                    number,
                    ended.at,
                    ended.result.as_ref().err().map(Error::code),
                );
            }
            if let Some(place) = open.place {
                self.history.close(place, ended.at, &ended.result);
                if let Some(node) = last_node {
                    self.history.set_coordinator(place, node);
                }
                if let Some(index) = self.history.index_of(place)
                    && let Some(quorum) = self.zone_quorum(&self.history[index])
                {
                    self.history.set_quorum(index, quorum);
                }
                if let Err(Error::Ambiguous { detail }) = &ended.result
                    && detail.ends_with(crate::sim::COORDINATOR_CRASHED)
                {
                    self.history.mark_coordinator_crashed(place);
                }
            }
            if let (Some(session), Ok(answer)) = (open.session, &ended.result) {
                self.sessions
                    .merge_context(session, &open.key, &answer.context);
            }
            let end = match open.command {
                Some(operations) => TicketResult::Service(super::data_services::finish_command(
                    self,
                    id,
                    &operations,
                    &ended,
                )),
                None if open.scans => TicketResult::Scan(ended.result.map(scan_page_from_answer)),
                None => TicketResult::Read(ended.result.map(|answer| Read {
                    context: match self.tables.table_for_key(&open.key).is_of_registers() {
                        // A condition sees a register without a value as version 0.
                        true if open.deletes => Context::for_register(&open.key, 0),
                        true => Context::for_register(&open.key, answer.version),
                        false => Context(answer.context.encode(client_key(&open.key)).into()),
                    },
                    values: answer.values,
                    version: answer.version,
                })),
            };
            if open.given_up {
                continue;
            }
            let took = ended.at.since(open.called);
            self.tickets.ended.insert(ticket, (end, took));
        }
    }
}

/// Converts a scan response into a page, removing the table prefix from each key.
fn scan_page_from_answer(answer: Answer) -> Scan {
    let page = answer.page.unwrap_or_default();
    let rows = page.rows.into_iter();
    Scan {
        rows: rows.map(|(key, values)| (key.slice(1..), values)).collect(),
        cursor: page.after.map(Cursor),
    }
}

/// Merges the session's causal context into a write, so that the write also supersedes every version that the session
/// has seen.
fn with_session_context(
    mut kind: RequestKind,
    in_session: bool,
    session_token: &causal::Context,
) -> RequestKind {
    match &mut kind {
        RequestKind::Put { context, .. }
        | RequestKind::Delete {
            context: Some(context),
        }
        | RequestKind::Remove { context, .. }
            if in_session =>
        {
            context.join(session_token);
        }
        _ => {}
    }
    kind
}

/// Records a put or a delete as a compare-and-set without conditions, which is how a leader executes it.
fn to_unconditional_cas(asked: Asked) -> Asked {
    let edit = match asked {
        Asked::Put { value, .. } => Edit::Put(value),
        Asked::Delete { .. } => Edit::Delete,
        other => return other,
    };
    let conditions = Vec::new();
    Asked::Cas { conditions, edit }
}

/// Converts a request to its history entry. Returns `None` for scans and topology changes, which have no single key.
fn to_history_entry(kind: &RequestKind) -> Option<Asked> {
    Some(match kind {
        RequestKind::Get => Asked::Get,
        RequestKind::Put { value, context } => Asked::Put {
            value: value.clone(),
            context: context.clone(),
        },
        RequestKind::Delete { context } => Asked::Delete {
            context: context.clone(),
        },
        RequestKind::Update(change) => Asked::Update(change.clone()),
        RequestKind::Remove { part, .. } => Asked::Update((**part).clone()),
        RequestKind::Scan { .. } | RequestKind::Reshape(_) => return None,
        RequestKind::Cas { conditions, edit } => Asked::Cas {
            conditions: conditions.clone(),
            edit: edit.clone(),
        },
    })
}
