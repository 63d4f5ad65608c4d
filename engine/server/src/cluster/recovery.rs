//! The files that reveal a lost, rolled-back or foreign store, and that track its refill.
//!
//! ```text
//! n1/IDENTITY            the cluster and the node that the store belongs to
//! n1.old-1/              a damaged, repaired or outdated store that n1 has set aside
//! recovery/n1.mark       the high-water mark: the incarnation and sequence number of n1's latest write
//! recovery/n1.refilling  exists until n1 is refilled, and lists the stores that n1 has set aside
//! recovery/n1.salvage    tells n1 to merge those stores, because they may hold the only copy of a write
//! recovery/n1.diverged   n1's Raft log contradicts the leader's, so n1 must discard its store
//! recovery/n1.damaged    describes the damage for which n1 must discard its store
//! recovery/n1.released   the Raft groups removed n1 before it discarded its store, so its refill costs them no vote
//! recovery/n1.replaced   the folder of the last damaged store that n1 has set aside, and the damage
//! recovery/n1.notice     what was wrong with the store when n1 last started
//! data-loss/n1           n1 was one of too many nodes that lost data at once; the operator removes this folder
//! ```

use std::fs::{self, File};
use std::io::{self, Seek as _, Write as _};
use std::path::{Path, PathBuf};

use kvorum::blocking::owners_needed;
use kvorum::{Error, NodeId, Result};

use super::folder::{io_error, replace_atomically, sync_folder};
use super::{ClusterFolder, LivePlan, format_nodes};

const IDENTITY: &str = "IDENTITY";
const DATA_LOSS: &str = "data-loss";
/// The extensions of a store's manifests, WAL segments and SSTables.
const STORE_EXTENSIONS: [&str; 3] = ["kvm", "kvl", "kvt"];

/// A position in the history of one node's store. Later positions compare greater.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct HighWaterMark {
    pub(crate) incarnation: u32,
    pub(crate) sequence: u64,
}

impl HighWaterMark {
    /// The text has a fixed length, so that it can be overwritten in place, even on a full disk.
    fn to_text(self) -> String {
        format!("{:010} {:020}\n", self.incarnation, self.sequence)
    }

    fn parse(text: &str) -> Option<Self> {
        let (incarnation, sequence) = text.trim().split_once(' ')?;
        Some(Self {
            incarnation: incarnation.parse().ok()?,
            sequence: sequence.parse().ok()?,
        })
    }
}

/// The open file that holds a node's [`HighWaterMark`].
#[derive(Debug)]
pub(crate) struct HighWaterFile {
    file: File,
    incarnation: u32,
}

impl HighWaterFile {
    /// Records a write without an fsync. The page cache survives `kill -9`, and a mark that a power failure leaves
    /// too low never causes a refill.
    pub(crate) fn record_sequence(&mut self, sequence: u64) -> io::Result<()> {
        let mark = HighWaterMark {
            incarnation: self.incarnation,
            sequence,
        };
        self.file.rewind()?;
        self.file.write_all(mark.to_text().as_bytes())
    }

    pub(crate) fn sync(&self) -> io::Result<()> {
        kvorum::vfs::sync_all(&self.file)
    }
}

/// One node's recovery files.
#[derive(Clone, Debug)]
pub(crate) struct RecoveryFiles {
    folder: ClusterFolder,
    node: NodeId,
}

impl RecoveryFiles {
    fn path(&self, extension: &str) -> PathBuf {
        let name = format!("{}.{extension}", self.node);
        self.folder.0.join("recovery").join(name)
    }

    fn write(&self, extension: &str, text: &str) -> Result<()> {
        make_folder(&self.folder.0.join("recovery"))?;
        replace_atomically(&self.path(extension), text)
    }

    fn remove(&self, extension: &str) -> Result<()> {
        let path = self.path(extension);
        if path.exists() {
            fs::remove_file(&path).map_err(io_error(&path))?;
            sync_folder(&self.folder.0.join("recovery")).map_err(io_error(&path))?;
        }
        Ok(())
    }

    /// The mark, or none if the node has never run with a release that writes one.
    pub(crate) fn read_high_water_mark(&self) -> Result<Option<HighWaterMark>> {
        let path = self.path("mark");
        let parse = |text: String| {
            HighWaterMark::parse(&text).ok_or_else(|| {
                Error::io(format!(
                    "{} is damaged; remove it if the store of {} is up to date, and otherwise remove both",
                    path.display(),
                    self.node
                ))
            })
        };
        read_if_present(&path)?.map(parse).transpose()
    }

    /// Records the start of an incarnation durably.
    pub(crate) fn create_high_water_file(&self, mark: HighWaterMark) -> Result<HighWaterFile> {
        self.write("mark", &mark.to_text())?;
        let path = self.path("mark");
        let file = File::options().write(true).open(&path);
        Ok(HighWaterFile {
            file: file.map_err(io_error(&path))?,
            incarnation: mark.incarnation,
        })
    }

    /// Rejects a store that belongs to another cluster or node, without opening it. A new store gets its identity.
    pub(crate) fn check_identity(&self, plan: &LivePlan) -> Result<()> {
        let (store, node) = (self.folder.store(self.node), self.node);
        let problem = match read_if_present(&store.join(IDENTITY))? {
            Some(found) if found == self.identity_text(plan) => return Ok(()),
            Some(found) => match found.trim().split_once("\nnode=") {
                Some((cluster, owner)) if cluster == format!("cluster={}", plan.id) => {
                    format!("it belongs to {owner}, not to {node}")
                }
                Some(_) => "it belongs to another cluster".to_owned(),
                None => format!("its {IDENTITY} file is damaged"),
            },
            None if !contains_store(&store) => return self.write_identity(plan),
            // An earlier release wrote this store, which gets its identity once it has opened.
            None if !plan.is_raft() && self.read_high_water_mark()?.is_none() => return Ok(()),
            None => format!("it has no {IDENTITY} file, so it may belong to another cluster"),
        };
        Err(Error::invalid(problem))
    }

    /// Gives the store its identity, unless it already has one.
    pub(crate) fn write_identity(&self, plan: &LivePlan) -> Result<()> {
        let store = self.folder.store(self.node);
        if store.join(IDENTITY).exists() {
            return Ok(());
        }
        make_folder(&store)?;
        replace_atomically(&store.join(IDENTITY), &self.identity_text(plan))
    }

    fn identity_text(&self, plan: &LivePlan) -> String {
        format!("cluster={}\nnode={}\n", plan.id, self.node)
    }

    pub(crate) fn is_refilling(&self) -> bool {
        self.path("refilling").exists()
    }

    /// Records that this node lacks data, and returns whether acknowledged writes may now be lost.
    ///
    /// Each node records itself before it counts the others, so the last of them sees all of them. No refill can
    /// finish earlier, because a refill needs an answer from every node.
    pub(crate) fn start_refill(&self, plan: &LivePlan) -> Result<bool> {
        self.set_refilling()?;
        let all = plan.nodes().map(|node| self.folder.recovery_files(node));
        let lost: Vec<Self> = all.filter(Self::is_refilling).collect();
        if lost.len() >= copies_of_acknowledged_write(plan) {
            let record = self.folder.0.join(DATA_LOSS);
            make_folder(&record)?;
            for files in &lost {
                touch(&record.join(files.node.to_string()))?;
                touch(&files.path("salvage"))?;
            }
        }
        Ok(self.must_salvage())
    }

    pub(crate) fn set_refilling(&self) -> Result<()> {
        if !self.is_refilling() {
            self.remove("salvage")?;
            self.write("refilling", "")?;
        }
        Ok(())
    }

    pub(crate) fn has_diverged(&self) -> bool {
        self.path("diverged").exists()
    }

    pub(crate) fn set_diverged(&self, has_diverged: bool) -> Result<()> {
        match has_diverged {
            true => self.write("diverged", ""),
            false => self.remove("diverged"),
        }
    }

    /// Records that the Raft groups no longer need this node's damaged store.
    pub(crate) fn mark_damaged_store_released(&self, damage: &str) -> Result<()> {
        self.write("damaged", damage)?;
        self.write("released", "")
    }

    /// The damage for which the store must be set aside, if any.
    pub(crate) fn pending_damage(&self) -> Result<Option<String>> {
        read_if_present(&self.path("damaged"))
    }

    /// Sets a damaged store aside. After a crash, the call can be repeated.
    pub(crate) fn set_damaged_store_aside(&self, damage: &str) -> Result<()> {
        self.set_refilling()?;
        if contains_store(&self.folder.store(self.node)) {
            let aside = self.set_store_aside()?;
            let name = aside.file_name().unwrap_or_default().display();
            self.write("replaced", &format!("{name}\n{damage}"))?;
        }
        self.remove("damaged")
    }

    /// Describes the last damaged store that was set aside, until the operator removes it.
    pub(crate) fn damage_notice(&self) -> Option<String> {
        let text = fs::read_to_string(self.path("replaced")).ok()?;
        let (name, damage) = text.split_once('\n')?;
        let (node, aside) = (self.node, self.folder.0.join(name));
        let state = match self.is_refilling() {
            true => "The node doesn't vote until the leader has refilled it.",
            false => "The node has been refilled, so you can remove that folder.",
        };
        aside.exists().then(|| {
            format!(
                "{node} moved its store to {} after this error: {damage}. {state}",
                aside.display()
            )
        })
    }

    /// Returns whether the node has ever started since it was added to the cluster.
    pub(crate) fn has_started(&self) -> bool {
        self.path("mark").exists()
    }

    /// Deletes the store and the recovery files of a node that isn't in the cluster.
    pub(super) fn delete_node_files(&self) -> Result<()> {
        let store = self.folder.store(self.node);
        if store.exists() {
            fs::remove_dir_all(&store).map_err(io_error(&store))?;
        }
        let files = [
            "refilling",
            "diverged",
            "damaged",
            "released",
            "replaced",
            "notice",
            "mark",
        ];
        files.into_iter().try_for_each(|name| self.remove(name))
    }

    /// Returns whether the store in `path` belongs to this node.
    pub(crate) fn owns_store(&self, path: &Path, plan: &LivePlan) -> bool {
        let found = fs::read_to_string(path.join(IDENTITY));
        contains_store(path) && found.is_ok_and(|found| found == self.identity_text(plan))
    }

    pub(crate) fn must_salvage(&self) -> bool {
        self.path("salvage").exists()
    }

    pub(crate) fn finish_refill(&self) -> Result<()> {
        self.remove("released")?;
        self.remove("refilling")?;
        self.remove("salvage")
    }

    /// Moves the closed store to a new folder, and returns that folder.
    pub(crate) fn set_store_aside(&self) -> Result<PathBuf> {
        let mut listed = read_if_present(&self.path("refilling"))?.unwrap_or_default();
        let mut number = 1;
        let name = loop {
            let name = format!("{}.old-{number}", self.node);
            if !self.folder.0.join(&name).exists() {
                break name;
            }
            number += 1;
        };
        // List the folder first, so that a crash can't leave it unlisted.
        listed.push_str(&name);
        self.write("refilling", &(listed + "\n"))?;
        let (store, aside) = (self.folder.store(self.node), self.folder.0.join(name));
        fs::rename(&store, &aside).map_err(|why| {
            Error::io(format!(
                "cannot move {} to {}: {why}; move its files there yourself",
                store.display(),
                aside.display()
            ))
        })?;
        sync_folder(&self.folder.0).map_err(io_error(&aside))?;
        Ok(aside)
    }

    /// The stores that were set aside during the current refill and that still exist.
    pub(crate) fn quarantined_stores(&self) -> Result<Vec<PathBuf>> {
        let listed = read_if_present(&self.path("refilling"))?.unwrap_or_default();
        let paths = listed.lines().map(|name| self.folder.0.join(name));
        Ok(paths.filter(|path| contains_store(path)).collect())
    }

    pub(crate) fn set_notice(&self, notice: Option<&str>) -> Result<()> {
        match notice {
            Some(text) => self.write("notice", text),
            None => self.remove("notice"),
        }
    }
}

impl ClusterFolder {
    pub(crate) fn recovery_files(&self, node: NodeId) -> RecoveryFiles {
        RecoveryFiles {
            folder: self.clone(),
            node,
        }
    }

    /// What was wrong with a node's store when the node last started, and what the node did about it.
    #[must_use]
    pub fn recovery_notice(&self, node: NodeId) -> Option<String> {
        fs::read_to_string(self.recovery_files(node).path("notice")).ok()
    }

    /// A warning if so many nodes lost data at once that acknowledged writes may be gone. It applies until the
    /// operator dismisses it, or in a Raft cluster for as long as no majority is left.
    #[must_use]
    pub fn data_loss_warning(&self, plan: &LivePlan) -> Option<String> {
        if plan.is_raft() {
            let lost = self.describe_lost_majority(plan)?;
            return Some(format!("Warning: {lost}."));
        }
        let record = self.0.join(DATA_LOSS);
        let names = plan.nodes().map(|node| node.to_string());
        let lost: Vec<String> = names.filter(|name| record.join(name).exists()).collect();
        (!lost.is_empty()).then(|| {
            format!(
                "Warning: acknowledged writes may be lost. {} of {} nodes lost data ({}), and a write may have been \
                 stored only there. Keys may be missing or have older values, and deleted keys may reappear. Check \
                 your data or restore a backup of {}. To dismiss this warning, remove {}.",
                lost.len(),
                plan.config.nodes,
                lost.join(", "),
                self.0.display(),
                record.display()
            )
        })
    }

    /// Explains the way out if so many nodes of a Raft cluster have lost their stores that the rest can't elect a leader.
    pub(crate) fn describe_lost_majority(&self, plan: &LivePlan) -> Option<String> {
        let lost = plan
            .nodes()
            .filter(|node| self.recovery_files(*node).is_refilling());
        let (lost, nodes) = (Vec::from_iter(lost), plan.nodes().count());
        // A released node had already stopped being a voter.
        let released = lost
            .iter()
            .filter(|node| self.recovery_files(**node).path("released").exists())
            .count();
        (plan.is_raft() && 2 * (lost.len() - released) >= nodes - released).then(|| {
            format!(
                "{} of {nodes} nodes lost their data ({}). No majority is left, so the cluster can't elect a leader, \
                 and acknowledged writes may be lost. With the cluster stopped, run `kvorum backup FILE --data {}` to \
                 save what the remaining stores hold. Then run `kvorum restore FILE --data NEW_FOLDER` with that \
                 file or an earlier backup",
                lost.len(),
                format_nodes(lost),
                self.0.display(),
            )
        })
    }
}

/// How many nodes are certain to hold an acknowledged write. This is at most a majority of the replicas, because an
/// earlier run may have used a lower `write` setting than the current one.
fn copies_of_acknowledged_write(plan: &LivePlan) -> usize {
    let config = &plan.config;
    let majority = config.replication / 2 + 1;
    match plan.has_registers() {
        true => majority,
        false => majority.min(owners_needed(config.write, config.replication)),
    }
}

fn contains_store(folder: &Path) -> bool {
    let mut files = fs::read_dir(folder).into_iter().flatten().flatten();
    files.any(|file| {
        let path = file.path();
        let extension = path.extension().unwrap_or_default();
        STORE_EXTENSIONS.iter().any(|known| extension == *known)
    })
}

fn read_if_present(path: &Path) -> Result<Option<String>> {
    match fs::read(path) {
        Ok(bytes) => Ok(Some(String::from_utf8_lossy(&bytes).into_owned())),
        Err(why) if why.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(why) => Err(io_error(path)(why)),
    }
}

fn make_folder(path: &Path) -> Result<()> {
    fs::create_dir_all(path).map_err(io_error(path))?;
    sync_folder(&path.join("..")).map_err(io_error(path))
}

/// Creates an empty file durably. Several nodes may do so at the same time.
fn touch(path: &Path) -> Result<()> {
    File::create(path).map_err(io_error(path))?;
    path.parent()
        .map_or(Ok(()), sync_folder)
        .map_err(io_error(path))
}
