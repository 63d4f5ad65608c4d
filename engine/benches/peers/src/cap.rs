//! Limits a process's memory, including the page cache for its files, with a Linux control group (cgroup).

use std::fs;
use std::path::{Path, PathBuf};

use crate::engine::Result;

/// The mount point of the cgroup file system.
const MOUNT: &str = "/sys/fs/cgroup";

/// A cgroup with a memory limit. Dropping this value removes the cgroup.
pub struct Cap(PathBuf);

impl Cap {
    /// Creates a cgroup limited to `bytes` under `parent`, or by default under this process's cgroup. The parent's
    /// limits still apply.
    pub fn new(bytes: u64, parent: Option<&Path>) -> Result<Self> {
        let parent = parent.map_or_else(own_group, |parent| Ok(parent.to_owned()))?;
        Self::inside(&parent, bytes).map_err(|error| {
            let parent = parent.display();
            format!(
                "memory cannot be capped in {parent}: {error}. Name with --cgroup a control group that you may \
                 write to and whose children have the memory controller, or run --sizes cached,large"
            )
            .into()
        })
    }

    fn inside(parent: &Path, bytes: u64) -> std::io::Result<Self> {
        let path = parent.join(format!("peers-{}", std::process::id()));
        fs::create_dir(&path)?;
        let cap = Self(path);
        // Use the cgroup v2 files if they exist, and otherwise v1. Disable swap, which would let the process exceed the
        // limit.
        let (limit, swap) = match cap.0.join("memory.max").exists() {
            true => ("memory.max", "memory.swap.max"),
            false => ("memory.limit_in_bytes", "memory.swappiness"),
        };
        let set = |name: &str, value: u64| {
            let mut file = fs::OpenOptions::new().write(true).open(cap.0.join(name))?;
            std::io::Write::write_all(&mut file, value.to_string().as_bytes())
        };
        set(limit, bytes)?;
        if cap.0.join(swap).exists() {
            set(swap, 0)?;
        }
        Ok(cap)
    }

    pub fn path(&self) -> &Path {
        &self.0
    }
}

impl Drop for Cap {
    fn drop(&mut self) {
        if let Err(error) = fs::remove_dir(&self.0) {
            eprintln!("peers: {} was left behind: {error}", self.0.display());
        }
    }
}

/// Moves this process into the cgroup at `path`.
pub fn enter(path: &Path) -> Result<()> {
    let id = std::process::id().to_string();
    Ok(fs::write(path.join("cgroup.procs"), id)?)
}

fn own_group() -> Result<PathBuf> {
    let groups = fs::read_to_string("/proc/self/cgroup")?;
    let of = |controller: &str| {
        let (_, path) = groups.split_once(&format!(":{controller}:/"))?;
        Some(Path::new(MOUNT).join(controller).join(path.lines().next()?))
    };
    Ok(of("memory")
        .or_else(|| of(""))
        .ok_or("this process is in no control group: run --sizes cached,large")?)
}
