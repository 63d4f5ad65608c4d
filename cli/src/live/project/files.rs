//! Executes a node's disk effects on real files, with the durability that the protocol promises.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Seek as _, SeekFrom, Write as _};
use std::path::{Path, PathBuf};

use kvorum::vfs::sync_all;
use kvorum_project::protocol::Effect;
use serde::Serialize;
use serde::de::DeserializeOwned;

/// The folder with one node's files.
pub(super) struct NodeFiles(pub PathBuf);

impl NodeFiles {
    /// Returns the contents of every file. A killed process can leave unsynced bytes behind, so this fsyncs them first.
    pub(super) fn recover_contents(&self) -> io::Result<BTreeMap<String, Vec<u8>>> {
        let read = || {
            fs::create_dir_all(&self.0)?;
            sync_folder(&self.0.join(".."))?;
            sync_folder(&self.0)?;
            let mut files = BTreeMap::new();
            for entry in fs::read_dir(&self.0)? {
                let name = entry?.file_name().to_string_lossy().into_owned();
                // A node can't create a hidden file, but a file manager can.
                if !name.starts_with('.') {
                    sync_all(&self.open_or_create(&name)?)?;
                    let data = fs::read(self.0.join(&name))?;
                    files.insert(name, data);
                }
            }
            Ok(files)
        };
        read().map_err(add_path_to_error(&self.0))
    }

    pub(super) fn apply_disk_effect(&self, effect: &Effect) -> io::Result<()> {
        let path = self.0.join(effect.file().unwrap_or_default());
        let execute = || match effect {
            Effect::Append { file, data } => {
                let mut file = self.open_or_create(file)?;
                file.seek(SeekFrom::End(0))?;
                file.write_all(data)
            }
            Effect::Fsync { file } => sync_all(&self.open_or_create(file)?),
            Effect::Truncate { file, size } => {
                let file = self.open_or_create(file)?;
                file.set_len(file.metadata()?.len().min(*size))?;
                sync_all(&file)
            }
            Effect::Rename { to, .. } => {
                fs::rename(&path, self.0.join(to)).and_then(|()| sync_folder(&self.0))
            }
            Effect::Remove { .. } => match fs::remove_file(&path) {
                Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
                removed => removed.and_then(|()| sync_folder(&self.0)),
            },
            _ => Err(io::Error::other(format!(
                "a live node can't execute {effect:?}"
            ))),
        };
        execute().map_err(add_path_to_error(&path))
    }

    /// Opens a file for writing. If it's missing, this creates it and makes its name durable.
    fn open_or_create(&self, name: &str) -> io::Result<File> {
        let path = self.0.join(name);
        match File::options().write(true).open(&path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                let file = File::create_new(&path)?;
                sync_folder(&self.0).map(|()| file)
            }
            opened => opened,
        }
    }
}

/// Returns `None` if the file doesn't exist.
pub(super) fn read_json<T: DeserializeOwned>(path: &Path) -> io::Result<Option<T>> {
    match fs::read(path).and_then(|bytes| Ok(serde_json::from_slice(&bytes)?)) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        read => read.map(Some).map_err(add_path_to_error(path)),
    }
}

/// Replaces a file atomically and durably.
pub(super) fn write_json_atomically(path: &Path, value: &impl Serialize) -> io::Result<()> {
    let replace = || {
        let draft = path.with_extension("new");
        let mut file = File::create(&draft)?;
        writeln!(file, "{}", serde_json::to_string(value)?)?;
        sync_all(&file)?;
        fs::rename(&draft, path)?;
        path.parent().map_or(Ok(()), sync_folder)
    };
    replace().map_err(add_path_to_error(path))
}

fn sync_folder(folder: &Path) -> io::Result<()> {
    // Windows can't open a directory as a file.
    if cfg!(unix) {
        sync_all(&File::open(folder)?)?;
    }
    Ok(())
}

fn add_path_to_error(path: &Path) -> impl Fn(io::Error) -> io::Error {
    move |error| io::Error::other(format!("{}: {error}", path.display()))
}
