//! Dispatches one client's requests. Each is either sent to a shard's leader or answered by this node.

use std::collections::BTreeMap;

use bytes::Bytes;

use super::client::{ClientSession, OpenTransaction, SessionWait, authentication_required_error};
use super::memory::{arguments_memory_bytes, copy_arguments, step_memory_bytes};
use super::routing::{ShardFanOut, common_slot, shard_for, shard_or_redirect};
use super::table::describe_commands;
use super::{NodeCommands, SessionRequest, SharedSessionState};
use crate::commands::KeyspaceCall;
use crate::data::Fallible;
use crate::host::{ShardHost, WorkAnswer};
use crate::limits::{
    KEY_BYTES_MAX, REQUEST_BYTES_MAX, WATCHED_KEYS_MAX, WORK_REQUEST_BYTES_MAX, WORK_STEPS_MAX,
};
use crate::resp::Resp;
use crate::resp::words::{integer, wrong_arity_error};
use crate::shard::{ClientWork, QueuedCommand, WatchedKey, WorkStep};

/// The bytes that each queued argument counts for in addition to its length, so that empty ones are bounded too.
const WORD_OVERHEAD_BYTES: usize = 8;

/// One session, together with everything that its commands can use.
pub(super) struct SessionContext<'a> {
    pub(super) client: &'a mut ClientSession,
    pub(super) others: &'a BTreeMap<u64, Option<Box<ClientSession>>>,
    pub(super) shared: &'a mut SharedSessionState,
    pub(super) host: &'a mut ShardHost,
    pub(super) node: &'a mut dyn NodeCommands,
}

impl SessionContext<'_> {
    /// Handles requests until the input runs out or the session has to wait.
    pub(super) fn process_requests(&mut self) {
        let mut bytes = 0;
        while self.client.can_process_requests()
            && self.client.steps.len() < WORK_STEPS_MAX
            && bytes < WORK_REQUEST_BYTES_MAX
        {
            let before = self.client.input.len();
            let Some(request) = self
                .client
                .held
                .take()
                .or_else(|| self.parse_next_request())
            else {
                break;
            };
            bytes += before - self.client.input.len();
            let Some(request) = self.try_add_to_pipeline(request) else {
                continue;
            };
            if !self.client.steps.is_empty() {
                self.client.held = Some(request);
                break;
            }
            match self.handle_request(request) {
                Ok(None) => {}
                Ok(Some(reply)) | Err(reply) => self.client.queue_reply(&reply),
            }
        }
        if self.client.can_process_requests() && !self.client.steps.is_empty() {
            self.submit_pipeline(SessionWait::Replies);
        }
    }

    fn parse_next_request(&mut self) -> Option<SessionRequest> {
        let parsed = self.client.parse_next_request(&mut self.shared.stats)?;
        Some(parsed.map_or_else(SessionRequest::Malformed, SessionRequest::new))
    }

    /// Adds an ordinary command to the steps that go to the leader next. Returns the request instead if it must be
    /// handled separately.
    fn try_add_to_pipeline(&mut self, request: SessionRequest) -> Option<SessionRequest> {
        let client = &mut *self.client;
        let is_plain = client.is_authenticated
            && client.transaction.is_none()
            && !client.is_in_subscriber_mode();
        match request {
            SessionRequest::Call(call)
                if is_plain
                    && !matches!(call.command().name, "ping" | "echo" | "select")
                    && !ShardFanOut::is_needed(self.host, &call) =>
            {
                match shard_or_redirect(self.host, self.node, &call) {
                    Ok(shard) if client.steps.is_empty() || shard == client.shard => {
                        client.shard = shard;
                        client.steps.push(WorkStep::Command(call));
                        None
                    }
                    Ok(_) => Some(SessionRequest::Call(call)),
                    Err(reply) => Some(SessionRequest::Rejected(reply)),
                }
            }
            other => Some(other),
        }
    }

    fn submit_pipeline(&mut self, awaited: SessionWait) {
        let client = &mut *self.client;
        let blocks = |step: &WorkStep| matches!(step, WorkStep::Command(call) if call.command().waits_for.is_some());
        (client.awaited, client.may_block) = (awaited, client.steps.iter().any(blocks));
        client.memory.submitted = client.steps.iter().map(step_memory_bytes).sum();
        client.counts.on_submit(&client.steps);
        let work = ClientWork {
            db: client.db,
            protocol: client.protocol,
            steps: core::mem::take(&mut client.steps),
        };
        self.host.submit(client.id, client.shard, work);
        self.shared.has_submitted = true;
    }

    pub(super) fn submit_step(&mut self, shard: usize, step: WorkStep, awaited: SessionWait) {
        self.client.shard = shard;
        self.client.steps.push(step);
        self.submit_pipeline(awaited);
    }

    pub(super) fn on_answer(
        &mut self,
        WorkAnswer {
            replies,
            rest,
            mark,
            ..
        }: WorkAnswer,
    ) {
        let client = &mut *self.client;
        (client.db, client.steps, client.may_block) = (rest.db, rest.steps, false);
        client.counts.on_answer(&replies, client.steps.len());
        self.shared.stats.failed += u64::from(mark.is_none());
        match (core::mem::take(&mut client.awaited), mark) {
            (SessionWait::FanOut(mut fan_out), _) => {
                fan_out.add_shard_reply(replies);
                self.continue_fan_out(fan_out);
            }
            (SessionWait::Marks(words, mut indexes), Some(mark)) => {
                indexes.push(mark.index);
                self.collect_applied_indexes(words, indexes);
            }
            (SessionWait::Subscription(pending), _) => {
                self.on_subscription_answer(pending, mark, &replies)
            }
            (awaited, _) => {
                if let SessionWait::Watch(keys) = awaited {
                    // If the WATCH failed, the default mark makes the transaction abort.
                    let (db, since) = (client.db, mark.unwrap_or_default());
                    client
                        .watched
                        .extend(keys.into_iter().map(|key| WatchedKey { db, key, since }));
                    client.memory.watched =
                        arguments_memory_bytes(client.watched.iter().map(|watched| &watched.key));
                }
                client.send(&replies);
            }
        }
    }

    pub(super) fn continue_fan_out(&mut self, mut fan_out: Box<ShardFanOut>) {
        match fan_out.shards.pop_front() {
            Some(shard) => self.submit_step(
                shard,
                WorkStep::Command(fan_out.call.clone()),
                SessionWait::FanOut(fan_out),
            ),
            None => fan_out.write_merged_reply(&mut self.client.output),
        }
    }

    fn collect_applied_indexes(&mut self, words: Vec<Bytes>, indexes: Vec<u64>) {
        if indexes.len() < self.host.options().shards {
            return self.submit_step(
                indexes.len(),
                WorkStep::Watch(Vec::new()),
                SessionWait::Marks(words, indexes),
            );
        }
        self.client.awaited = SessionWait::Applied(
            words,
            indexes,
            self.host.now().after(self.host.options().timeout),
        );
        self.resume_if_caught_up();
    }

    /// Runs a waiting `BACKUP` command or subscription if this node has caught up.
    pub(super) fn resume_if_caught_up(&mut self) {
        let SessionWait::Applied(words, indexes, deadline) = &self.client.awaited else {
            return self.resume_subscription();
        };
        let reply = if self
            .host
            .replicas()
            .iter()
            .zip(indexes)
            .all(|(replica, index)| replica.applied() >= *index)
        {
            self.node
                .run(self.host, &self.shared.stats, self.client.id, words)
        } else if self.host.now() >= *deadline {
            Resp::Error("TRYAGAIN this node is still catching up with the leader".to_owned())
        } else {
            return self.shared.catching_up.push(self.client.id);
        };
        if core::mem::take(&mut self.host.is_backup_postponed) {
            return self.shared.catching_up.push(self.client.id);
        }
        self.client.awaited = SessionWait::Nothing;
        self.client.queue_reply(&reply);
    }

    /// Handles a request after all earlier ones have been answered. Returns `None` if the reply comes some other way.
    fn handle_request(&mut self, request: SessionRequest) -> Fallible<Option<Resp>> {
        let name = match &request {
            SessionRequest::Call(call) => call.command().name,
            SessionRequest::Local(command, _) => command.name,
            SessionRequest::Rejected(reply) => {
                self.client
                    .transaction
                    .iter_mut()
                    .for_each(|open| open.has_error = true);
                return Err(reply.clone());
            }
            SessionRequest::Malformed(why) => {
                self.client.close_with(why);
                return Ok(None);
            }
        };
        if !self.client.is_authenticated && !matches!(name, "auth" | "hello" | "quit" | "reset") {
            return Err(authentication_required_error());
        }
        if self.client.is_in_subscriber_mode()
            && !name.ends_with("subscribe")
            && !matches!(name, "ping" | "quit" | "reset")
        {
            return Err(Resp::err(format_args!(
                "Can't execute '{name}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context"
            )));
        }
        if self.client.transaction.is_some()
            && !matches!(
                name,
                "multi" | "exec" | "discard" | "watch" | "quit" | "reset"
            )
        {
            return self.queue_in_transaction(name, &request).map(Some);
        }
        match request {
            SessionRequest::Call(call) => self.run_keyspace_call(call),
            SessionRequest::Local(_, words) => self.run_session_command(name, words),
            SessionRequest::Rejected(_) | SessionRequest::Malformed(_) => Ok(None),
        }
    }

    fn run_keyspace_call(&mut self, call: KeyspaceCall) -> Fallible<Option<Resp>> {
        let words = call.words();
        Ok(Some(match call.command().name {
            "ping" if words.len() > 2 => return Err(wrong_arity_error(&words[0])),
            "ping" if self.client.is_in_subscriber_mode() => Resp::array([
                Resp::text("pong"),
                Resp::Bulk(words.get(1).cloned().unwrap_or_default()),
            ]),
            "ping" | "echo" => words.get(1).map_or(Resp::status("PONG"), Resp::from),
            "select" => {
                self.client.db = crate::commands::parse_select_argument(
                    &words[1],
                    self.host.options().shards > 1,
                )?;
                Resp::OK
            }
            _ => {
                self.continue_fan_out(Box::new(ShardFanOut::new(self.host, call)?));
                return Ok(None);
            }
        }))
    }

    fn run_session_command(
        &mut self,
        name: &'static str,
        words: Vec<Bytes>,
    ) -> Fallible<Option<Resp>> {
        let (client, password) = (&mut *self.client, self.shared.password.as_ref());
        let reply = match name {
            "multi" if client.transaction.is_some() => {
                return Err(Resp::err("MULTI calls can not be nested"));
            }
            "multi" => {
                client.transaction = Some(OpenTransaction::default());
                Resp::OK
            }
            "exec" if words.len() > 1 => {
                client.transaction = None;
                client.watched = Vec::new();
                return Err(Resp::Error(
                    "EXECABORT Transaction discarded because of: wrong number of arguments for 'exec' command"
                        .to_owned(),
                ));
            }
            "exec" => return self.execute_transaction().map(|()| None),
            "discard" => {
                client
                    .transaction
                    .take()
                    .ok_or_else(|| Resp::err("DISCARD without MULTI"))?;
                client.watched = Vec::new();
                Resp::OK
            }
            "watch" if client.transaction.is_some() => {
                return Err(Resp::err("WATCH inside MULTI is not allowed"));
            }
            "watch" => return self.watch(copy_arguments(&words[1..])).map(|()| None),
            _ if name.ends_with("subscribe") => {
                return self.start_subscription(name, &words[1..]).map(|()| None);
            }
            "config" => return self.run_config(&words).map(|()| None),
            "backup" => {
                self.collect_applied_indexes(words, Vec::new());
                return Ok(None);
            }
            // Every node accepts writes, so each is a master.
            "hello" => client.hello(
                self.host.options().shards > 1,
                "master",
                password,
                &words[1..],
            )?,
            "auth" => client.authenticate(password, &words[1..])?,
            "reset" => {
                client.reset(password);
                self.shared.subscribers.unsubscribe_all(self.host, client);
                Resp::status("RESET")
            }
            "quit" => {
                client.is_closing = true;
                Resp::OK
            }
            _ => self.run_node_command(name, &words)?,
        };
        Ok(Some(reply))
    }

    /// Runs one of this node's commands that are also allowed in a transaction.
    pub(super) fn run_node_command(&mut self, name: &str, words: &[Bytes]) -> Fallible<Resp> {
        match name {
            "unwatch" => {
                self.client.watched = Vec::new();
                Ok(Resp::OK)
            }
            "readonly" | "readwrite" => {
                self.client.expects_replica = name == "readonly";
                Ok(Resp::OK)
            }
            "asking" => Ok(Resp::OK),
            "pubsub" => self
                .shared
                .subscribers
                .pubsub_command(self.host, self.client, words),
            "command" => describe_commands(words),
            "client" => self.client.client_command(words, self.others),
            "wait" => {
                integer(&words[1])?;
                crate::resp::words::parse_timeout_ms(&words[2])?;
                Ok((self.host.replicas()[0].members().voters.len() / 2).into())
            }
            _ => Ok(self
                .node
                .run(self.host, &self.shared.stats, self.client.id, words)),
        }
    }

    fn watch(&mut self, keys: Vec<Bytes>) -> Fallible<()> {
        let shard = shard_for(self.host, common_slot(self.host, &keys)?);
        let all = keys
            .iter()
            .chain(self.client.watched.iter().map(|watched| &watched.key));
        if all.clone().count() > WATCHED_KEYS_MAX
            || keys.iter().any(|key| key.len() > KEY_BYTES_MAX)
            || all.map(Bytes::len).sum::<usize>() > WORK_REQUEST_BYTES_MAX
        {
            return Err(Resp::err(format_args!(
                "a client can watch at most {WATCHED_KEYS_MAX} keys, with {KEY_BYTES_MAX} bytes each and {WORK_REQUEST_BYTES_MAX} bytes in all"
            )));
        }
        self.submit_step(
            shard,
            WorkStep::Watch(keys.clone()),
            SessionWait::Watch(keys),
        );
        Ok(())
    }

    fn queue_in_transaction(&mut self, name: &str, request: &SessionRequest) -> Fallible<Resp> {
        let (words, is_allowed) = match request {
            SessionRequest::Call(call) => {
                let changes_database = name == "select" && self.host.options().shards > 1;
                (
                    call.words(),
                    !changes_database && !ShardFanOut::is_needed(self.host, call),
                )
            }
            SessionRequest::Local(_, words) => (
                &words[..],
                !name.ends_with("subscribe") && !matches!(name, "hello" | "auth" | "backup"),
            ),
            SessionRequest::Rejected(_) | SessionRequest::Malformed(_) => (&[][..], false),
        };
        let open = self.client.transaction.get_or_insert_default();
        open.bytes += words
            .iter()
            .map(|word| word.len() + WORD_OVERHEAD_BYTES)
            .sum::<usize>();
        let error = if !is_allowed {
            Resp::err("Command not allowed inside a transaction")
        } else if open.bytes > REQUEST_BYTES_MAX {
            Resp::err(format_args!(
                "a transaction can have at most {REQUEST_BYTES_MAX} bytes; split it into smaller ones"
            ))
        } else {
            open.memory_bytes += arguments_memory_bytes(words);
            open.queued.push(SessionRequest::new(copy_arguments(words)));
            return Ok(Resp::status("QUEUED"));
        };
        open.has_error = true;
        Err(error)
    }

    fn execute_transaction(&mut self) -> Fallible<()> {
        let open = self
            .client
            .transaction
            .take()
            .ok_or_else(|| Resp::err("EXEC without MULTI"))?;
        let watched = core::mem::take(&mut self.client.watched);
        if open.has_error {
            return Err(Resp::Error(
                "EXECABORT Transaction discarded because of previous errors.".to_owned(),
            ));
        }
        let (mut queued, mut answered_bytes) = (Vec::with_capacity(open.queued.len()), 0);
        for request in open.queued {
            match request {
                SessionRequest::Call(call) => queued.push(QueuedCommand::Call(call)),
                SessionRequest::Local(command, words) => {
                    let reply = match command.name {
                        "config" => match self.prepare_queued_config_call(&words) {
                            Ok(call) => {
                                answered_bytes +=
                                    call.words().iter().map(Bytes::len).sum::<usize>();
                                if answered_bytes > REQUEST_BYTES_MAX {
                                    return Err(Resp::too_long());
                                }
                                queued.push(QueuedCommand::Call(call));
                                continue;
                            }
                            Err(reply) => Ok(reply),
                        },
                        name => self.run_node_command(name, &words),
                    };
                    let mut encoded = Vec::new();
                    reply
                        .unwrap_or_else(|error| error)
                        .encode(self.client.protocol, &mut encoded);
                    answered_bytes += encoded.len();
                    if answered_bytes > REQUEST_BYTES_MAX {
                        return Err(Resp::too_long());
                    }
                    queued.push(QueuedCommand::Answered(encoded.into()));
                }
                SessionRequest::Rejected(_) | SessionRequest::Malformed(_) => {}
            }
        }
        let keys = queued.iter().flat_map(|command| match command {
            QueuedCommand::Call(call) => call.keys(),
            QueuedCommand::Answered(_) => smallvec::SmallVec::new(),
        });
        let slot = common_slot(
            self.host,
            keys.chain(watched.iter().map(|watched| &watched.key)),
        )?;
        self.submit_step(
            shard_for(self.host, slot),
            WorkStep::Transaction(queued, watched),
            SessionWait::Replies,
        );
        Ok(())
    }
}
