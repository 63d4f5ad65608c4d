//! What the Raft table does in each turn of the event loop. All commands of a turn share one log entry.

use core::time::Duration;
use std::rc::Rc;
use std::sync::{Arc, LazyLock};
use std::time::{Instant, SystemTime};

use kvorum::base::time::Mono;
use kvorum::{Error, NodeId, Result};
use kvorum_keyspace::host::{HOST_WIRE_VERSION, HealthReport, HostMessage, ShardHost};
use kvorum_keyspace::internal::{disk_notice, set_key_loader};
use kvorum_keyspace::session::{ClientSessions, SessionStats};

use super::admin::RaftAdmin;
use super::boot::{BootedNode, boot};
use super::syncer::{FinishedSync, StoreSyncer, SyncReason};
use crate::cluster::LivePlan;
use crate::disk::{LoaderPool, MonitoredStore};
use crate::driver::log;
use crate::front::{
    BusyNotice, FrameKind, FrontEnd, LiveTable, NodeMetric, PeerInput, reschedule_if_due,
};

const REFRESH_EVERY: Duration = Duration::from_millis(50);
/// The interval between fsyncs with `--sync second`, and between attempts while the disk is full.
const SYNC_EVERY: Duration = Duration::from_secs(1);

pub(crate) struct RaftTable {
    front: Rc<FrontEnd>,
    host: ShardHost,
    admin: RaftAdmin,
    syncer: StoreSyncer,
    store: MonitoredStore,
    /// When the store was ready. The host's time starts there.
    opened_at: Mono,
    refresh_at: Mono,
    /// The time of the next periodic fsync, or `None` while one is running or if there are none.
    sync_at: Option<Mono>,
    /// When to repeat the host's fsync, which couldn't start because the disk was full.
    retry_sync_at: Option<Mono>,
}

impl LiveTable for RaftTable {
    const WIRE_VERSION: u32 = HOST_WIRE_VERSION;

    fn open(front: &Rc<FrontEnd>, plan: LivePlan) -> Result<Self> {
        let BootedNode {
            store,
            options,
            admin,
        } = boot(front, plan)?;
        let mut host = ShardHost::open(&store, options, Mono(0))?;
        host.set_script_clock(|| {
            static ORIGIN: LazyLock<Instant> = LazyLock::new(Instant::now);
            ORIGIN.elapsed()
        });
        let loader = LoaderPool::start(&store, &front.disk, &front.waker)?;
        set_key_loader(&mut host, Arc::new(loader));
        let syncer = StoreSyncer::start(
            Arc::clone(&store),
            Arc::clone(&front.waker),
            options.fsyncs_entries,
        );
        log(format_args!(
            "{} serves on {}, generation {}",
            front.id,
            front.address(),
            options.id.generation
        ));
        Ok(Self {
            front: Rc::clone(front),
            host,
            admin,
            syncer: syncer.map_err(|why| Error::io(format!("cannot start a thread: {why}")))?,
            store,
            opened_at: front.now(),
            refresh_at: Mono(0),
            sync_at: Some(Mono(0)).filter(|_| !options.fsyncs_entries),
            retry_sync_at: None,
        })
    }

    fn busy_notice(&self) -> Option<BusyNotice> {
        let mut body = Vec::new();
        ShardHost::busy_notice().encode(&mut body);
        Some(BusyNotice {
            body,
            encode_disk_trouble: |trouble, out| disk_notice(trouble).encode(out),
            every: self.host.options().heartbeat,
        })
    }

    fn idle_time(&self) -> Duration {
        match self.host.output.messages.is_empty() && !self.host.should_replace_store() {
            true => self.host.wake_at().since(self.host.now()),
            false => Duration::ZERO,
        }
    }

    fn begin_turn(&mut self, now: Mono) -> Result<()> {
        self.admin.fail_if_replaced(&self.host)?;
        let now = Mono(now.0 - self.opened_at.0);
        let wall_ms = SystemTime::UNIX_EPOCH
            .elapsed()
            .unwrap_or_default()
            .as_millis() as u64;
        self.host.set_unverified_time(
            now,
            wall_ms.saturating_add_signed(self.front.clock_skew_ms()),
        );
        while let Some(finished) = self.syncer.take_finished() {
            self.on_synced(now, finished)?;
        }
        if reschedule_if_due(&mut self.refresh_at, now, REFRESH_EVERY)
            || self.admin.should_refresh()
        {
            self.admin.refresh_cluster_state(&mut self.host)?;
        }
        Ok(())
    }

    fn on_peer(&mut self, peer: NodeId, input: PeerInput) -> Result<()> {
        match input {
            PeerInput::Connected => self.host.peer_reconnected(peer),
            PeerInput::Frame(body) => match HealthReport::decode(&body)? {
                Some(report) => self.host.receive_health_report(peer, report),
                None => self.host.receive(peer, HostMessage::decode(&body)?),
            },
            PeerInput::Disconnected => self.host.peer_disconnected(peer),
        }
        Ok(())
    }

    fn advance(&mut self, sessions: &mut ClientSessions, client: u64) {
        sessions.advance(client, &mut self.host, &mut self.admin);
    }

    fn disconnect(&mut self, sessions: &mut ClientSessions, client: u64) {
        sessions.disconnect(client, &mut self.host, &mut self.admin);
    }

    fn finish_turn(&mut self, sessions: &mut ClientSessions, changed: &mut Vec<u64>) -> Result<()> {
        sessions.take_submitted();
        self.host.poll()?;
        // The followers and the disk get their work first, because the clients wait for both.
        self.send_to_peers();
        self.start_disk_work(self.host.now())?;
        sessions.deliver(&mut self.host, &mut self.admin, changed);
        Ok(())
    }

    fn metrics(&self, stats: &SessionStats) -> Result<Vec<NodeMetric>> {
        self.admin.metrics(&self.host, stats)
    }

    fn close(mut self) -> Result<()> {
        self.store.sync()?;
        self.admin.record_synced(self.store.visible_sequence());
        drop((self.host, self.admin, self.syncer));
        self.store.close()
    }
}

impl RaftTable {
    fn send_to_peers(&mut self) {
        let mut links = self.front.links.lock();
        for (to, report) in self.host.take_health_reports() {
            links.queue_frame(to, FrameKind::Protocol, |out| report.encode(out));
        }
        for (to, message) in self.host.output.messages.drain(..) {
            let kind = match message {
                HostMessage::Forward { .. } | HostMessage::Result(..) => FrameKind::Client,
                _ => FrameKind::Protocol,
            };
            links.queue_frame(to, kind, |out| message.encode(out));
        }
        links.flush();
    }

    fn start_disk_work(&mut self, now: Mono) -> Result<()> {
        // A node with peers never waits for the disk here, because one slow fsync would cause an election.
        if self.host.output.wants_sync
            && self.front.links.lock().is_empty()
            && let Some(finished) = self.syncer.sync_inline_if_fast()
        {
            self.host.output.wants_sync = false;
            self.on_synced(now, finished)?;
            self.host.poll()?;
        }
        let output = &mut self.host.output;
        if core::mem::take(&mut output.wants_sync)
            || self.retry_sync_at.take_if(|at| *at <= now).is_some()
        {
            self.syncer.request(SyncReason::Host)?;
        }
        if core::mem::take(&mut output.wants_room) {
            self.syncer.request(SyncReason::Room)?;
        }
        if self.sync_at.take_if(|at| *at <= now).is_some() {
            self.syncer.request(SyncReason::Timer)?;
        }
        Ok(())
    }

    fn on_synced(&mut self, now: Mono, finished: FinishedSync) -> Result<()> {
        let Self { host, admin, .. } = self;
        match (finished.reason, finished.result) {
            // After a failure, the next write reports the reason.
            (SyncReason::Room, result) => host.made_room(result.is_ok()),
            (SyncReason::Host, Ok(sequence)) => {
                admin.record_synced(sequence);
                host.synced();
            }
            (SyncReason::Timer, Ok(sequence)) => {
                admin.record_synced(sequence);
                self.sync_at = Some(now.after(SYNC_EVERY));
            }
            // The store couldn't write its buffer and never reached the fsync, so it is safe to try again.
            (SyncReason::Host, Err(full @ Error::DiskFull { .. })) => {
                host.sync_is_delayed(full);
                self.retry_sync_at = Some(now.after(SYNC_EVERY));
            }
            (SyncReason::Timer, Err(Error::DiskFull { .. })) => {
                self.sync_at = Some(now.after(SYNC_EVERY))
            }
            (_, Err(why)) => return Err(why),
        }
        Ok(())
    }
}
