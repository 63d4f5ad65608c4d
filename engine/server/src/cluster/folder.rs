//! The layout of a cluster's data directory.
//!
//! ```text
//! cluster     the folder's format, the cluster's settings, and the current members of a Raft cluster
//! cluster.restoring   the same, until `kvorum restore` has filled every store
//! change.lock held by `kvorum node` while it changes the members
//! faults      the faults injected by `kvorum fault`
//! lock        held by the supervisor
//! lives/n1    the node's incarnation number, kept outside its store so that a lost store is detected
//! n1/         the node's store
//! n1.dropreply   present until the node has dropped a reply for `kvorum fault`
//! n1.log      the node's log output
//! n1.pid      the node's process ID, present while the node is serving
//! ```
//!
//! The `recovery` module describes the files that reveal a lost, rolled-back or foreign store.

use std::collections::BTreeMap;
use std::fs::{self, File, TryLockError};
use std::hash::{BuildHasher as _, RandomState};
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::time::Duration;

use kvorum::script::values::name;
use kvorum::{Error, NodeId, Result};

use super::{LiveFaults, LivePlan};
use crate::limits::PROCESSES_MAX;

/// The files that may exist in a directory without a cluster, for example after an interrupted first start.
const LEFT_BY_FOUNDING: [&str; 4] = ["lock", "lives", "cluster.new", "lost+found"];
/// The name of the settings file during a restore. One rename both ends the restore and creates the cluster, so a store
/// that has served clients is never mistaken for part of an interrupted restore.
const RESTORING: &str = "cluster.restoring";

/// The path of a cluster's data directory, with methods to access the files in it.
#[derive(Clone, Debug)]
pub struct ClusterFolder(pub PathBuf);

impl ClusterFolder {
    /// Creates a cluster in this directory, or opens the existing one. The caller has exclusive use of the directory
    /// until it drops the returned lock file.
    pub(crate) fn open_or_create(
        &self,
        asked: BTreeMap<String, String>,
    ) -> Result<(LivePlan, File)> {
        if !self.holds_cluster() {
            return self.create_cluster(asked, |_| Ok(()));
        }
        let plan = self.plan()?.for_restart(asked)?;
        let lock = self.lock()?;
        if plan.requires_password() {
            self.restrict_permissions()?;
        }
        // This one atomic write also upgrades an older folder, before any node can store data in the current format.
        self.write_plan(&plan)?;
        self.set_faults(&LiveFaults::default())?;
        Ok((plan, lock))
    }

    /// Creates a cluster in this directory. The cluster exists only once `fill` has succeeded.
    fn create_cluster(
        &self,
        asked: BTreeMap<String, String>,
        fill: impl FnOnce(&LivePlan) -> Result<()>,
    ) -> Result<(LivePlan, File)> {
        let plan = LivePlan::for_new_cluster(asked, RandomState::new().hash_one(&self.0))?;
        self.create_folders()?;
        let lock = self.lock()?;
        if plan.is_raft() || plan.requires_password() {
            self.restrict_permissions()?;
        }
        plan.nodes()
            .try_for_each(|node| self.write_last_incarnation(node, 0))?;
        fill(&plan)?;
        self.write_plan(&plan)?;
        self.set_faults(&LiveFaults::default())?;
        Ok((plan, lock))
    }

    /// Creates a cluster whose stores `fill` writes. If this fails or the process is killed, it can be called again.
    pub(crate) fn create_from_backup(
        &self,
        asked: BTreeMap<String, String>,
        fill: impl FnOnce(&LivePlan) -> Result<()>,
    ) -> Result<()> {
        let pending = self.0.join(RESTORING);
        if pending.exists() {
            let _lock = self.lock()?;
            self.discard_restore()?;
        }
        let founded = self.create_cluster(asked, |plan| {
            replace_atomically(&pending, &plan.to_string())?;
            // If the cleanup fails too, the next attempt repeats it.
            fill(plan).inspect_err(|_| drop(self.discard_restore()))?;
            fs::rename(&pending, self.0.join("cluster")).map_err(io_error(&pending))
        });
        founded.map(drop)
    }

    /// Deletes what an unfinished restore has created, and nothing else. The caller must hold the lock.
    fn discard_restore(&self) -> Result<()> {
        let pending = self.0.join(RESTORING);
        let plan = LivePlan::parse(&read_text_file(&pending)?).map_err(io_error(&pending))?;
        let stores = plan.nodes().map(|node| self.store(node));
        for created in stores.chain(["recovery", "lives"].map(|name| self.0.join(name))) {
            if created.exists() {
                fs::remove_dir_all(&created).map_err(io_error(&created))?;
            }
        }
        sync_folder(&self.0).map_err(io_error(&self.0))?;
        fs::remove_file(&pending).map_err(io_error(&pending))
    }

    /// Returns whether a cluster has been created in this directory.
    #[must_use]
    pub fn holds_cluster(&self) -> bool {
        self.0.join("cluster").exists()
    }

    pub(super) fn write_plan(&self, plan: &LivePlan) -> Result<()> {
        replace_atomically(&self.0.join("cluster"), &plan.to_string())
    }

    /// Keeps other users from reading the data, and the cluster ID that would let them connect as a peer.
    fn restrict_permissions(&self) -> Result<()> {
        #[cfg(unix)]
        {
            use std::os::unix::fs::PermissionsExt as _;
            fs::set_permissions(&self.0, fs::Permissions::from_mode(0o700)).map_err(|why| {
                Error::io(format!(
                    "cannot make {} private: {why}; choose a folder that you own with --data",
                    self.0.display()
                ))
            })?;
        }
        Ok(())
    }

    /// Takes the lock that gives one process exclusive use of the directory. A directory in a newer format is rejected
    /// first, because locking writes a file.
    pub(crate) fn lock(&self) -> Result<File> {
        for path in ["cluster", RESTORING].map(|name| self.0.join(name)) {
            if let Ok(text) = fs::read_to_string(&path) {
                LivePlan::check_format(&text).map_err(io_error(&path))?;
            }
        }
        let lock = self.0.join("lock");
        let held = File::create(&lock).map_err(io_error(&lock))?;
        held.try_lock().map_err(|why| match why {
            TryLockError::Error(why) => io_error(&lock)(why),
            TryLockError::WouldBlock if self.0.join(RESTORING).exists() => Error::io(format!(
                "another restore to {} is still running; wait for it, or stop it",
                self.0.display()
            )),
            TryLockError::WouldBlock => Error::io(format!(
                "the cluster in {} is already running; stop it, or choose another folder with --data",
                self.0.display()
            )),
        })?;
        Ok(held)
    }

    fn create_folders(&self) -> Result<()> {
        if self.0.join(RESTORING).exists() {
            return Err(Error::invalid(format!(
                "{} holds an unfinished restore; if it was interrupted, run `kvorum restore` again",
                self.0.display()
            )));
        }
        let mut files = fs::read_dir(&self.0).into_iter().flatten().flatten();
        if files.any(|file| {
            LEFT_BY_FOUNDING
                .iter()
                .all(|name| file.file_name() != *name)
        }) {
            return Err(Error::invalid(format!(
                "{} contains other files and no cluster; choose a new or empty folder with --data",
                self.0.display()
            )));
        }
        fs::create_dir_all(self.0.join("lives")).map_err(io_error(&self.0))?;
        sync_folder(&self.0.join("..")).map_err(io_error(&self.0))
    }

    /// Returns whether a running supervisor holds the directory's lock.
    #[must_use]
    pub fn is_served(&self) -> bool {
        File::open(self.0.join("lock")).is_ok_and(|lock| lock.try_lock_shared().is_err())
    }

    /// Reads the settings that the cluster was last started with.
    ///
    /// # Errors
    /// Returns [`Error::Io`] if the settings can't be read or are invalid.
    pub fn plan(&self) -> Result<LivePlan> {
        let path = self.0.join("cluster");
        LivePlan::parse(&read_text_file(&path)?).map_err(io_error(&path))
    }

    /// Reads the currently injected faults.
    ///
    /// # Errors
    /// Same as [`plan`](Self::plan).
    pub fn faults(&self, plan: &LivePlan) -> Result<LiveFaults> {
        let (path, mut faults) = (self.0.join("faults"), LiveFaults::default());
        if plan.takes_faults {
            // A fault can outlive a node that has been removed.
            let is_removed =
                |word: &str| name(word).is_ok_and(|node| plan.is_raft() && !plan.has(node));
            let text = read_text_file(&path)?;
            for line in text.lines().filter(|line| !line.split(' ').any(is_removed)) {
                faults.apply_command(line, plan).map_err(io_error(&path))?;
            }
            faults.drop_reply.extend(
                plan.nodes()
                    .filter(|node| self.reply_drop_file(*node).exists()),
            );
        }
        Ok(faults)
    }

    /// Replaces the faults file. Each process applies the new faults when it next reads the file.
    ///
    /// # Errors
    /// Returns [`Error::Io`] if the file can't be written.
    pub fn set_faults(&self, faults: &LiveFaults) -> Result<()> {
        let mut lasting = faults.clone();
        for node in (1..=PROCESSES_MAX).map(NodeId) {
            let path = self.reply_drop_file(node);
            match lasting.drop_reply.remove(&node) {
                true => fs::write(&path, "").map_err(io_error(&path))?,
                false => _ = self.take_reply_drop(node),
            }
        }
        replace_atomically(&self.0.join("faults"), &lasting.to_string())
    }

    /// A fault that applies once has its own file, so that a node can end it without rewriting the other faults.
    fn reply_drop_file(&self, node: NodeId) -> PathBuf {
        self.store(node).with_extension("dropreply")
    }

    /// Ends a node's `dropreply` fault, and returns whether it was active.
    pub(crate) fn take_reply_drop(&self, node: NodeId) -> bool {
        fs::remove_file(self.reply_drop_file(node)).is_ok()
    }

    pub(crate) fn read_last_incarnation(&self, node: NodeId) -> Result<u32> {
        let path = self.0.join(format!("lives/{node}"));
        read_text_file(&path)?
            .trim()
            .parse()
            .map_err(io_error(&path))
    }

    pub(crate) fn write_last_incarnation(&self, node: NodeId, incarnation: u32) -> Result<()> {
        replace_atomically(
            &self.0.join(format!("lives/{node}")),
            &format!("{incarnation}\n"),
        )
    }

    /// Returns the path of a node's store.
    #[must_use]
    pub fn store(&self, node: NodeId) -> PathBuf {
        self.0.join(node.to_string())
    }

    /// Returns the path of a node's log file.
    #[must_use]
    pub fn log(&self, node: NodeId) -> PathBuf {
        self.store(node).with_extension("log")
    }

    /// Returns the path of a node's PID file.
    #[must_use]
    pub fn pid_file(&self, node: NodeId) -> PathBuf {
        self.store(node).with_extension("pid")
    }

    /// Returns a node's process ID, or `None` if the node isn't serving.
    #[must_use]
    pub fn pid(&self, node: NodeId) -> Option<u32> {
        read_text_file(&self.pid_file(node))
            .ok()?
            .trim()
            .parse()
            .ok()
    }

    /// Writes this process's ID to the node's PID file, which signals that the node is serving.
    pub(crate) fn write_pid_file(&self, node: NodeId) -> Result<()> {
        replace_atomically(&self.pid_file(node), &format!("{}\n", std::process::id()))
    }

    pub(crate) fn remove_pid_file(&self, node: NodeId) {
        // Ignore errors: a node that never started has no PID file.
        drop(fs::remove_file(self.pid_file(node)));
    }
}

pub(crate) fn io_error<E: core::fmt::Display>(path: &Path) -> impl Fn(E) -> Error {
    move |why| Error::io(format!("{}: {why}", path.display()))
}

fn read_text_file(path: &Path) -> Result<String> {
    fs::read_to_string(path).map_err(io_error(path))
}

/// Whole or not at all, also across a power cut.
pub(super) fn replace_atomically(path: &Path, text: &str) -> Result<()> {
    let write = || {
        let draft = path.with_extension("new");
        let mut file = File::create(&draft)?;
        file.write_all(text.as_bytes())?;
        kvorum::vfs::sync_all(&file)?;
        rename_with_retries(&draft, path)?;
        path.parent().map_or(Ok(()), sync_folder)
    };
    write().map_err(io_error(path))
}

/// Windows may deny replacing a file while another process has it open, and the nodes read the cluster's files often.
fn rename_with_retries(from: &Path, to: &Path) -> io::Result<()> {
    const RETRIES_MAX: u32 = 200;
    const RETRY_PAUSE: Duration = Duration::from_millis(10);
    for _ in 0..RETRIES_MAX {
        match fs::rename(from, to) {
            Err(why) if cfg!(windows) && why.kind() == io::ErrorKind::PermissionDenied => {
                std::thread::sleep(RETRY_PAUSE);
            }
            result => return result,
        }
    }
    fs::rename(from, to)
}

pub(crate) fn sync_folder(folder: &Path) -> io::Result<()> {
    // Windows can't open a directory as a file, so the fsync is skipped there.
    if cfg!(unix) {
        kvorum::vfs::sync_all(&File::open(folder)?)?;
    }
    Ok(())
}
