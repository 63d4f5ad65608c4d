//! A cluster's folder.
//!
//! ```text
//! cluster     its settings                 n1/        a node's store
//! faults      what `kvorum fault` has done n1.log     what the node has to say
//! lock        held by the supervisor       n1.pid     there while the node serves
//! lives/n1    how often the node has started: apart from its store, so that the loss of that is noticed
//! ```
//!
//! The `recovery` module describes the files that reveal a lost, rolled-back or foreign store.

use std::collections::BTreeMap;
use std::fs::{self, File, TryLockError};
use std::hash::{BuildHasher as _, RandomState};
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use kvorum::{Error, NodeId, Result};

use super::{LiveFaults, LivePlan};

/// What a first start that was cut short may have left.
const LEFT_BY_FOUNDING: [&str; 4] = ["lock", "lives", "cluster.new", "lost+found"];

/// See the module.
#[derive(Clone, Debug)]
pub struct ClusterFolder(pub PathBuf);

impl ClusterFolder {
    /// Founds a cluster here, or takes up the one that is here. The folder is the caller's until it drops the file.
    pub(crate) fn claim(&self, asked: BTreeMap<String, String>) -> Result<(LivePlan, File)> {
        let settings = self.0.join("cluster");
        let is_new = !settings.exists();
        let plan = match is_new {
            true => LivePlan::founded(asked, RandomState::new().hash_one(&self.0))?,
            false => self.plan()?.resumed(asked)?,
        };
        if is_new {
            self.make()?;
        }
        let lock = self.0.join("lock");
        let held = File::create(&lock).map_err(failed(&lock))?;
        held.try_lock().map_err(|why| match why {
            TryLockError::Error(why) => failed(&lock)(why),
            TryLockError::WouldBlock => Error::io(format!(
                "the cluster in {} is already running; stop it, or choose another folder with --data",
                self.0.display()
            )),
        })?;
        if is_new {
            plan.nodes().try_for_each(|node| self.set_lives(node, 0))?;
        }
        replace(&settings, &plan.to_string())?;
        self.set_faults(&LiveFaults::default())?;
        Ok((plan, held))
    }

    fn make(&self) -> Result<()> {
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
        fs::create_dir_all(self.0.join("lives")).map_err(failed(&self.0))?;
        sync_folder(&self.0.join("..")).map_err(failed(&self.0))
    }

    /// Whether a supervisor holds it.
    #[must_use]
    pub fn is_served(&self) -> bool {
        File::open(self.0.join("lock")).is_ok_and(|lock| lock.try_lock_shared().is_err())
    }

    /// The settings of its last start.
    ///
    /// # Errors
    /// [`Error::Io`] where they cannot be read, or make no sense.
    pub fn plan(&self) -> Result<LivePlan> {
        let path = self.0.join("cluster");
        LivePlan::parse(&read(&path)?).map_err(failed(&path))
    }

    /// The faults that hold now.
    ///
    /// # Errors
    /// As [`plan`](Self::plan).
    pub fn faults(&self, plan: &LivePlan) -> Result<LiveFaults> {
        let (path, mut faults) = (self.0.join("faults"), LiveFaults::default());
        if plan.takes_faults {
            for line in read(&path)?.lines() {
                faults.strike(line, plan).map_err(failed(&path))?;
            }
        }
        Ok(faults)
    }

    /// From now on these hold, for whoever reads them.
    ///
    /// # Errors
    /// [`Error::Io`] where they cannot be written.
    pub fn set_faults(&self, faults: &LiveFaults) -> Result<()> {
        replace(&self.0.join("faults"), &faults.to_string())
    }

    pub(crate) fn lives(&self, node: NodeId) -> Result<u32> {
        let path = self.0.join(format!("lives/{node}"));
        read(&path)?.trim().parse().map_err(failed(&path))
    }

    pub(crate) fn set_lives(&self, node: NodeId, lives: u32) -> Result<()> {
        replace(&self.0.join(format!("lives/{node}")), &format!("{lives}\n"))
    }

    /// A node's store.
    #[must_use]
    pub fn store(&self, node: NodeId) -> PathBuf {
        self.0.join(node.to_string())
    }

    /// What a node has had to say.
    #[must_use]
    pub fn log(&self, node: NodeId) -> PathBuf {
        self.store(node).with_extension("log")
    }

    /// The file with a node's process id.
    #[must_use]
    pub fn pid_file(&self, node: NodeId) -> PathBuf {
        self.store(node).with_extension("pid")
    }

    /// The process of a node that serves.
    #[must_use]
    pub fn pid(&self, node: NodeId) -> Option<u32> {
        read(&self.pid_file(node)).ok()?.trim().parse().ok()
    }

    /// Says that this process serves as the node.
    pub(crate) fn set_pid(&self, node: NodeId) -> Result<()> {
        replace(&self.pid_file(node), &format!("{}\n", std::process::id()))
    }

    pub(crate) fn forget_pid(&self, node: NodeId) {
        // A node that never came up has none.
        drop(fs::remove_file(self.pid_file(node)));
    }
}

pub(super) fn failed<E: core::fmt::Display>(path: &Path) -> impl Fn(E) -> Error {
    move |why| Error::io(format!("{}: {why}", path.display()))
}

fn read(path: &Path) -> Result<String> {
    fs::read_to_string(path).map_err(failed(path))
}

/// Whole or not at all, also across a power cut.
pub(super) fn replace(path: &Path, text: &str) -> Result<()> {
    let write = || {
        let draft = path.with_extension("new");
        let mut file = File::create(&draft)?;
        file.write_all(text.as_bytes())?;
        kvorum::vfs::sync_all(&file)?;
        fs::rename(draft, path)?;
        path.parent().map_or(Ok(()), sync_folder)
    };
    write().map_err(failed(path))
}

pub(super) fn sync_folder(folder: &Path) -> io::Result<()> {
    // Windows opens no folder as a file.
    if cfg!(unix) {
        kvorum::vfs::sync_all(&File::open(folder)?)?;
    }
    Ok(())
}
