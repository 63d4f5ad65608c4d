//! The format of a backup file. Integers are little-endian.
//!
//! ```text
//! file   = "KVORUMBK"  version:4  header  chunk...  end
//! header = shards:4  keys:8  Unix time in seconds:8  requires a password:1  checksum:4
//! chunk  = shard:4  length:4  data  checksum:4
//! end    = ff ff ff ff  00 00 00 00  checksum:4
//! ```
//!
//! Each checksum is the CRC-32 of everything before it except the earlier checksums, so a missing or reordered chunk is
//! detected too. A chunk's data is what [`ShardExport`](kvorum_keyspace::shard::ShardExport) produces.

use std::fs::File;
use std::io::{self, BufReader, Read as _, Write as _};
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use crc32fast::Hasher;
use kvorum::{Error, Result};
use kvorum_keyspace::limits::SHARDS_MAX;
use tempfile::NamedTempFile;

use crate::cluster::sync_folder;
use crate::limits::REPLY_BYTES_MAX;

const MAGIC: [u8; 8] = *b"KVORUMBK";
/// The version of new backups. Versions 1 and 2 don't say whether the cluster required a password.
const VERSION: u32 = 3;
/// The shard number that marks the end of the file.
const END: u32 = u32::MAX;

/// What a backup holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct BackupSummary {
    /// The number of shards in the cluster that was backed up.
    pub shards: usize,
    /// The number of keys, including any that had expired but weren't deleted yet.
    pub keys: u64,
    /// When the backup was taken, in seconds of Unix time.
    pub taken_at_seconds: u64,
    /// Whether the cluster required a password. The password itself is never stored.
    pub requires_password: bool,
    /// The size of the file, in bytes.
    pub bytes: u64,
}

/// Writes a backup to a temporary file, which gets its name only once it is complete and durable.
#[derive(Debug)]
pub(super) struct BackupWriter {
    path: PathBuf,
    draft: NamedTempFile,
    checksum: Hasher,
    pub(super) summary: BackupSummary,
}

impl BackupWriter {
    pub(super) fn create(
        path: &Path,
        shards: usize,
        keys: u64,
        requires_password: bool,
    ) -> Result<Self> {
        let draft = tempfile::Builder::new()
            .prefix(".kvorum-backup-")
            .tempfile_in(parent_folder(path));
        let now = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH);
        let taken_at_seconds = now.unwrap_or_default().as_secs();
        let mut writer = Self {
            path: path.to_owned(),
            draft: draft.map_err(|why| write_error(path, &why.kind().into()))?,
            checksum: Hasher::new(),
            summary: BackupSummary {
                shards,
                keys,
                taken_at_seconds,
                requires_password,
                bytes: 0,
            },
        };
        let (version, shards) = (VERSION.to_le_bytes(), (shards as u32).to_le_bytes());
        writer.write_with_checksum(&[
            &MAGIC,
            &version,
            &shards,
            &keys.to_le_bytes(),
            &taken_at_seconds.to_le_bytes(),
            &[u8::from(requires_password)],
        ])?;
        Ok(writer)
    }

    pub(super) fn write_chunk(&mut self, shard: u32, chunk: &[u8]) -> Result<()> {
        self.write_with_checksum(&[
            &shard.to_le_bytes(),
            &(chunk.len() as u32).to_le_bytes(),
            chunk,
        ])
    }

    pub(super) fn finish(mut self) -> Result<BackupSummary> {
        self.write_chunk(END, &[])?;
        let persist = || {
            kvorum::vfs::sync_all(self.draft.as_file())?;
            self.draft.persist_noclobber(&self.path)?;
            sync_folder(parent_folder(&self.path))
        };
        persist().map_err(|why| write_error(&self.path, &why))?;
        Ok(self.summary)
    }

    /// Writes the parts and then a checksum.
    fn write_with_checksum(&mut self, parts: &[&[u8]]) -> Result<()> {
        parts.iter().for_each(|part| self.checksum.update(part));
        let checksum = self.checksum.clone().finalize().to_le_bytes();
        for part in parts.iter().copied().chain([&checksum[..]]) {
            let written = self.draft.as_file_mut().write_all(part);
            written.map_err(|why| write_error(&self.path, &why))?;
            self.summary.bytes += part.len() as u64;
        }
        Ok(())
    }
}

/// Reads a backup, and returns only data whose checksum is correct.
#[derive(Debug)]
pub(super) struct BackupReader {
    path: PathBuf,
    file: BufReader<File>,
    checksum: Hasher,
    /// Its size is the number of bytes read so far.
    pub(super) summary: BackupSummary,
}

impl BackupReader {
    pub(super) fn open(path: &Path) -> Result<Self> {
        let file = File::open(path).map_err(|why| read_error(path, &why))?;
        let mut reader = Self {
            path: path.to_owned(),
            file: BufReader::new(file),
            checksum: Hasher::new(),
            summary: BackupSummary {
                shards: 0,
                keys: 0,
                taken_at_seconds: 0,
                requires_password: false,
                bytes: 0,
            },
        };
        match reader.read_array() {
            Ok(MAGIC) => {}
            Err(error @ Error::Io { .. }) => return Err(error),
            _ => {
                let path = path.display();
                return Err(Error::invalid(format!(
                    "{path} is not a backup; create one with `kvorum backup`"
                )));
            }
        }
        let version = u32::from_le_bytes(reader.read_array()?);
        if version == 0 {
            return Err(reader.corruption_error("its format version is invalid"));
        }
        if version > VERSION {
            return Err(Error::invalid(format!(
                "{} has format version {version}, but this Kvorum supports versions up to {VERSION}. Nothing was \
                 restored. Use the newer Kvorum that wrote it. If there is none, the file is damaged",
                path.display()
            )));
        }
        reader.summary.shards = u32::from_le_bytes(reader.read_array()?) as usize;
        reader.summary.keys = u64::from_le_bytes(reader.read_array()?);
        reader.summary.taken_at_seconds = u64::from_le_bytes(reader.read_array()?);
        reader.summary.requires_password = version >= 3 && reader.read_array()? != [0];
        reader.verify_checksum()?;
        match (1..=SHARDS_MAX).contains(&reader.summary.shards) {
            true => Ok(reader),
            false => Err(reader.corruption_error("its number of shards is invalid")),
        }
    }

    /// Reads a whole file, and calls `visit` with each chunk and its shard.
    pub(super) fn for_each_chunk(
        mut self,
        progress: &dyn Fn(u64),
        mut visit: impl FnMut(usize, &[u8]) -> Result<()>,
    ) -> Result<BackupSummary> {
        while let Some((shard, chunk)) = self.next_chunk()? {
            visit(shard, &chunk)?;
            progress(self.summary.bytes);
        }
        Ok(self.summary)
    }

    /// Returns the next chunk with its shard, or `None` at the end of a complete file.
    fn next_chunk(&mut self) -> Result<Option<(usize, Vec<u8>)>> {
        let shard = u32::from_le_bytes(self.read_array()?);
        let length = u32::from_le_bytes(self.read_array()?) as usize;
        if length > REPLY_BYTES_MAX || (shard != END && shard as usize >= self.summary.shards) {
            return Err(self.corruption_error("a chunk has an invalid header"));
        }
        let mut chunk = vec![0; length];
        self.read(&mut chunk)?;
        self.checksum.update(&chunk);
        self.verify_checksum()?;
        match shard {
            END if self.read(&mut [0]).is_ok() => {
                Err(self.corruption_error("it has data after its end"))
            }
            END => Ok(None),
            _ => Ok(Some((shard as usize, chunk))),
        }
    }

    fn read_array<const BYTES: usize>(&mut self) -> Result<[u8; BYTES]> {
        let mut bytes = [0; BYTES];
        self.read(&mut bytes)?;
        self.checksum.update(&bytes);
        Ok(bytes)
    }

    fn verify_checksum(&mut self) -> Result<()> {
        let mut stored = [0; 4];
        self.read(&mut stored)?;
        match u32::from_le_bytes(stored) == self.checksum.clone().finalize() {
            true => Ok(()),
            false => Err(self.corruption_error("a checksum doesn't match")),
        }
    }

    fn read(&mut self, bytes: &mut [u8]) -> Result<()> {
        self.file
            .read_exact(bytes)
            .map_err(|why| match why.kind() {
                io::ErrorKind::UnexpectedEof => self.corruption_error("it ends too early"),
                _ => read_error(&self.path, &why),
            })?;
        self.summary.bytes += bytes.len() as u64;
        Ok(())
    }

    fn corruption_error(&self, why: &str) -> Error {
        let (path, offset) = (self.path.display(), self.summary.bytes);
        Error::invalid(format!(
            "{path} is damaged: {why} (near byte {offset}); use another backup"
        ))
    }
}

pub(super) fn parent_folder(path: &Path) -> &Path {
    let folder = path
        .parent()
        .filter(|folder| !folder.as_os_str().is_empty());
    folder.unwrap_or(Path::new("."))
}

pub(super) fn write_error(path: &Path, why: &io::Error) -> Error {
    Error::io(format!("cannot write {}: {why}", path.display()))
}

fn read_error(path: &Path, why: &io::Error) -> Error {
    Error::io(format!("cannot read {}: {why}", path.display()))
}
