//! Reads resource usage from the operating system: bytes read and written, memory, and disk space.

use std::fs::{self, File};
use std::os::unix::fs::MetadataExt;
use std::path::Path;

use rustix::fs::{Advice, fadvise, statfs, syncfs};

use crate::engine::Result;

/// Returns the bytes that this process has passed to `write` and related system calls (`wchar` in `/proc/self/io`).
/// This measures the engine's own writes, regardless of when the kernel writes them to disk.
pub fn written_bytes() -> Result<u64> {
    field("/proc/self/io", "wchar:")
}

/// Returns the bytes that this process has read with `read` and related system calls (`rchar`), whether from the disk
/// or from the page cache.
pub fn read_bytes() -> Result<u64> {
    field("/proc/self/io", "rchar:")
}

/// Returns this process's peak resident memory (`VmHWM`), in bytes.
pub fn peak_memory_bytes() -> Result<u64> {
    Ok(field("/proc/self/status", "VmHWM:")? * 1024)
}

/// Returns this process's current resident memory (`VmRSS`), in bytes.
pub fn memory_bytes() -> Result<u64> {
    Ok(field("/proc/self/status", "VmRSS:")? * 1024)
}

/// Returns this thread's number of voluntary context switches. During a get, each one is a wait for the disk.
pub fn waits() -> Result<u64> {
    field("/proc/thread-self/status", "voluntary_ctxt_switches:")
}

fn field(path: &str, name: &str) -> Result<u64> {
    let text = fs::read_to_string(path)?;
    let value = text
        .lines()
        .find_map(|line| line.strip_prefix(name))
        .and_then(|rest| rest.split_whitespace().next())
        .ok_or_else(|| format!("{path} has no {name}"))?;
    Ok(value.parse()?)
}

/// Returns the disk space used by the files in a directory, in bytes. It counts allocated blocks, so preallocated space
/// is included and holes are not.
pub fn disk_bytes(dir: &Path) -> Result<u64> {
    /// The unit of `st_blocks`, in bytes, regardless of the file system's block size.
    const BLOCK_BYTES: u64 = 512;
    let mut bytes = 0;
    each_file(dir, &mut |path| {
        bytes += fs::metadata(path)?.blocks() * BLOCK_BYTES;
        Ok(())
    })?;
    Ok(bytes)
}

/// Writes all of the file system's dirty data to disk, so that one benchmark's writes do not slow down the next.
pub fn sync(dir: &Path) -> Result<()> {
    Ok(syncfs(File::open(dir)?)?)
}

/// Drops the files of a folder from the page cache.
pub fn drop_page_cache(dir: &Path) -> Result<()> {
    sync(dir)?;
    each_file(dir, &mut |path| {
        Ok(fadvise(File::open(path)?, 0, None, Advice::DontNeed)?)
    })
}

/// Returns the name of a directory's file system (or its type code, if it is uncommon) and whether it is memory-backed.
pub fn file_system(dir: &Path) -> Result<(String, bool)> {
    let kind = statfs(dir)?.f_type;
    let name = match kind {
        0xef53 => "ext4",
        0x5846_5342 => "xfs",
        0x9123_683e => "btrfs",
        0x794c_7630 => "overlayfs",
        0x0102_1994 => return Ok(("tmpfs".into(), true)),
        _ => return Ok((format!("file system {kind:#x}"), false)),
    };
    Ok((name.into(), false))
}

fn each_file(dir: &Path, visit: &mut impl FnMut(&Path) -> Result<()>) -> Result<()> {
    for entry in fs::read_dir(dir)? {
        let entry = entry?;
        if entry.file_type()?.is_dir() {
            each_file(&entry.path(), visit)?;
        } else {
            visit(&entry.path())?;
        }
    }
    Ok(())
}
