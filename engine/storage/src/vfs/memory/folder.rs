//! A directory of a [`MemoryDisk`](super::MemoryDisk). It tracks both the current directory entries and the durable
//! ones.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, Weak};

use super::device::Device;
use super::inode::Inode;
use super::lock;
use crate::{Error, Result};

pub(super) type SharedInode = Arc<Mutex<Inode>>;
pub(super) type SharedFolder = Arc<Mutex<MemoryFolder>>;

#[derive(Default)]
pub(super) struct MemoryFolder {
    pub(super) now: NameTable,
    pub(super) durable: NameTable,
    /// The directory changes made since the last directory fsync, oldest first.
    pub(super) pending: Vec<NameChange>,
    /// A weak reference to the lock guard. The directory is locked as long as the guard is alive.
    pub(super) holder: Weak<()>,
}

/// The entries of a directory: its files and subdirectories, by name.
#[derive(Clone, Default)]
pub(super) struct NameTable {
    pub(super) files: BTreeMap<String, SharedInode>,
    pub(super) folders: BTreeMap<String, SharedFolder>,
}

#[derive(Clone)]
pub(super) enum NameChange {
    /// Adds a directory entry, either for a new file or as a hard link to an existing one.
    Create(String, SharedInode),
    CreateFolder(String, SharedFolder),
    Remove(String),
    Rename(String, String),
}

impl NameChange {
    pub(super) fn apply(self, table: &mut NameTable) {
        match self {
            Self::Create(name, file) => {
                table.files.insert(name, file);
            }
            Self::CreateFolder(name, folder) => {
                table.folders.insert(name, folder);
            }
            Self::Remove(name) => {
                table.files.remove(&name);
            }
            Self::Rename(from, to) => {
                if let Some(file) = table.files.remove(&from) {
                    table.files.insert(to, file);
                }
            }
        }
    }

    pub(super) fn affected_names(&self) -> Vec<&str> {
        match self {
            Self::Create(name, _) | Self::CreateFolder(name, _) | Self::Remove(name) => vec![name],
            Self::Rename(from, to) => vec![from, to],
        }
    }
}

pub(super) fn no_such_file_error(name: &str) -> Error {
    Error::invalid(format!("no file '{name}' on this disk"))
}

impl MemoryFolder {
    /// Creates a directory with the given entries, all of which are already durable.
    pub(super) fn with_durable_entries(names: NameTable) -> Self {
        Self {
            now: names.clone(),
            durable: names,
            ..Self::default()
        }
    }

    pub(super) fn file(&self, name: &str) -> Result<&SharedInode> {
        self.now
            .files
            .get(name)
            .ok_or_else(|| no_such_file_error(name))
    }

    pub(super) fn apply_change(&mut self, change: NameChange) {
        change.clone().apply(&mut self.now);
        self.pending.push(change);
    }

    /// Adds a directory entry `name` for `file`. Fails if the name is taken or the disk is full.
    pub(super) fn add_file_entry(
        &mut self,
        name: &str,
        file: &SharedInode,
        device: &Device,
    ) -> Result<()> {
        self.check_name_is_not_folder(name)?;
        if self.now.files.contains_key(name) {
            return Err(Error::invalid(format!("there is a file '{name}' already")));
        }
        device.check_space_for_entry(&format!("create '{name}'"))?;
        lock(file).add_hard_link();
        self.apply_change(NameChange::Create(name.to_owned(), Arc::clone(file)));
        Ok(())
    }

    pub(super) fn remove(&mut self, name: &str, device: &Device) -> Result<()> {
        let file = Arc::clone(self.file(name)?);
        self.apply_change(NameChange::Remove(name.to_owned()));
        unlink_file(&file, device);
        Ok(())
    }

    pub(super) fn rename(&mut self, from: &str, to: &str, device: &Device) -> Result<()> {
        let file = Arc::clone(self.file(from)?);
        self.check_name_is_not_folder(to)?;
        let replaced = self.now.files.get(to).cloned();
        if replaced.as_ref().is_some_and(|old| Arc::ptr_eq(old, &file)) {
            // Both names are hard links to the same file. POSIX defines this rename as a no-op that keeps both.
            return Ok(());
        }
        self.apply_change(NameChange::Rename(from.to_owned(), to.to_owned()));
        if let Some(replaced) = replaced {
            unlink_file(&replaced, device);
        }
        Ok(())
    }

    /// Returns the subdirectory `name`, creating it if it doesn't exist.
    pub(super) fn get_or_create_subfolder(
        &mut self,
        name: &str,
        device: &Device,
    ) -> Result<SharedFolder> {
        if let Some(folder) = self.now.folders.get(name) {
            return Ok(Arc::clone(folder));
        }
        if self.now.files.contains_key(name) {
            return Err(Error::invalid(format!("'{name}' is a file, not a folder")));
        }
        device.check_space_for_entry(&format!("create the folder '{name}'"))?;
        let folder = SharedFolder::default();
        let change = NameChange::CreateFolder(name.to_owned(), Arc::clone(&folder));
        self.apply_change(change);
        Ok(folder)
    }

    pub(super) fn sync(&mut self) {
        for change in core::mem::take(&mut self.pending) {
            change.apply(&mut self.durable);
        }
    }

    fn check_name_is_not_folder(&self, name: &str) -> Result<()> {
        if self.now.folders.contains_key(name) {
            return Err(Error::invalid(format!("'{name}' is a folder, not a file")));
        }
        Ok(())
    }

    /// Recursively adds every file with a durable directory entry to `files`. The map is keyed by inode address, so a
    /// hard-linked file appears once.
    pub(super) fn collect_durable_files(&self, files: &mut BTreeMap<usize, SharedInode>) {
        for file in self.durable.files.values() {
            files.insert(Arc::as_ptr(file).addr(), Arc::clone(file));
        }
        for folder in self.durable.folders.values() {
            lock(folder).collect_durable_files(files);
        }
    }
}

fn unlink_file(file: &SharedInode, device: &Device) {
    let mut file = lock(file);
    if file.remove_hard_link() {
        device.release_space(file.len());
    }
}
