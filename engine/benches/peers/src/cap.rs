//! A cap on memory that counts the system's cache of a process's files too: a control group of Linux.

use std::fs;
use std::path::{Path, PathBuf};

use crate::engine::Result;

/// Where control groups are mounted.
const MOUNT: &str = "/sys/fs/cgroup";

/// A control group with a limit; removed when dropped.
pub struct Cap(PathBuf);

impl Cap {
    /// Makes one of `bytes` inside `parent`, or else inside the group of this process, whose own limits stay.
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
        // Version 2, then 1. Swap would be memory beyond the cap.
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

/// Puts this process under the cap at `path`.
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
