//! `kvorum store`: loads, inspects and repairs a key-value store on disk.

mod dump;
mod fill;
mod input;
mod maintenance;
mod stats;

use std::path::Path;
use std::sync::Arc;

use kvorum::Error;
use kvorum::live::SystemClock;
use kvorum::storage::{Options, Store, inspect};
use kvorum::vfs::{OsDisk, Vfs};

use crate::args::StoreOperation;
use crate::console::name::{name, quoted};
use crate::console::terminal::Terminal;
use crate::exit::{Exit, Stop};

/// Runs a subcommand of `kvorum store`.
///
/// # Errors
/// Returns [`Stop::Usage`] if the folder contains no store. Returns [`Stop::Environment`] if the store is corrupt or
/// open in another process, or if the disk fails.
pub(crate) fn run_store(operation: &StoreOperation, terminal: &mut Terminal) -> Result<Exit, Stop> {
    match operation {
        StoreOperation::Stats(args) => stats::print_stats(&args.folder.path, terminal),
        StoreOperation::Verify(args) => maintenance::verify_store(&args.folder.path, terminal),
        StoreOperation::Dump {
            folder,
            prefix,
            limit,
        } => dump::dump_store(&folder.path, prefix, *limit, terminal),
        StoreOperation::Put { folder, key, value } => {
            fill::put_value(&folder.path, key, value, terminal)
        }
        StoreOperation::Get { folder, key } => dump::print_value(&folder.path, key, terminal),
        StoreOperation::Load {
            folder,
            file,
            options,
        } => fill::load_file(&folder.path, file, *options, terminal),
        StoreOperation::Compact(args) => maintenance::compact_store(&args.folder.path, terminal),
        StoreOperation::Repair(args) => maintenance::repair_store(&args.folder.path, terminal),
    }
}

/// Checks that `path` is a folder, and opens it as a `Vfs` with `open`.
fn open_folder(
    path: &Path,
    open: fn(&Path) -> kvorum::Result<OsDisk>,
) -> Result<Arc<dyn Vfs>, Stop> {
    if !path.is_dir() {
        let what = if path.exists() {
            "not a folder"
        } else {
            "no such folder"
        };
        let shown = path.display();
        return Err(Stop::Usage(format!(
            "{shown}: {what}; give the folder of a store"
        )));
    }
    let disk = open(path).map_err(|why| storage_error(path, &why))?;
    Ok(Arc::new(disk))
}

/// Opens a store's folder read-only, so no write permission is needed.
fn open_read_only(path: &Path) -> Result<Arc<dyn Vfs>, Stop> {
    open_folder(path, |path| OsDisk::read_only(path))
}

/// Opens a store's folder for reading and writing.
fn open_writable(path: &Path) -> Result<Arc<dyn Vfs>, Stop> {
    open_folder(path, |path| OsDisk::open(path))
}

/// Opens an existing store. Fails instead of creating one if the folder has none.
fn open_existing_store(path: &Path, disk: Arc<dyn Vfs>) -> Result<Store, Stop> {
    inspect(&disk).map_err(|why| storage_error(path, &why))?;
    let options = Options {
        clock: Arc::new(SystemClock),
        ..Options::default()
    };
    Store::open(disk, options).map_err(|why| existing_store_error(path, why))
}

/// Converts a storage error to a command-line error. For corruption, the message suggests the repair command.
fn storage_error(path: &Path, why: &Error) -> Stop {
    let shown = path.display();
    match why {
        Error::InvalidArgument { detail } => Stop::Usage(format!("{shown}: {detail}")),
        Error::Corruption { .. } => {
            Stop::Environment(format!("{shown}: {why}\n{}", repair_hint(path)))
        }
        _ => Stop::Environment(format!("{shown}: {why}")),
    }
}

/// Like [`storage_error`], for a store that is known to exist. `InvalidArgument` then means that the store is already
/// open elsewhere or needs a later build, which are environment errors.
fn existing_store_error(path: &Path, why: Error) -> Stop {
    match why {
        Error::InvalidArgument { detail } => Stop::Environment(detail),
        why => storage_error(path, &why),
    }
}

fn repair_hint(path: &Path) -> String {
    format!(
        "To recover the intact data: {}",
        store_command_line("repair", path)
    )
}

/// Returns the shell command that runs `kvorum store <action>` on `path`.
fn store_command_line(action: &str, path: &Path) -> String {
    let path = path.display().to_string();
    format!("{} store {action} {}", name(), quoted(&path))
}
