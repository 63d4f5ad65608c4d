//! Faults in which a node loses state that it has acknowledged.

use std::fs;
use std::path::Path;
use std::process::Command;
use std::thread::sleep;
use std::time::Duration;

use kvorum::NodeId;
use kvorum::base::rng::Rng;
use nix::sys::signal::Signal;

use crate::{TortureRun, wait_until};

#[derive(Clone, Copy, Debug)]
pub enum StoreLoss {
    /// The store is deleted.
    Wiped,
    /// One bit is flipped, and `kvorum store repair` keeps what is still readable.
    Repaired,
    /// The store is replaced with a copy from the node's current incarnation.
    RestoredRecent,
    /// The store is replaced with a copy from before the node's last restart.
    RestoredOld,
}

impl StoreLoss {
    pub const ALL: [Self; 4] = [
        Self::Wiped,
        Self::Repaired,
        Self::RestoredRecent,
        Self::RestoredOld,
    ];
}

impl TortureRun {
    /// Makes one node lose state. The function can return during the refill, so that other faults interrupt it.
    pub fn lose_store(&self, loss: StoreLoss, rng: &mut Rng) {
        // Only one store at a time is incomplete, because two could be a majority of a key's replicas.
        self.wait_for_refill();
        let first = rng.below(self.nodes);
        let [victim, stale, witness] =
            [0, 1, 2].map(|step| NodeId(((first + step) % self.nodes) as u32 + 1));
        eprintln!("{:.1?} store of {victim}: {loss:?}", self.began.elapsed());
        let (store, backup) = (self.folder().store(victim), self.place.path("backup"));
        match loss {
            StoreLoss::Wiped | StoreLoss::Repaired => {}
            StoreLoss::RestoredRecent => self.copy_running_store(victim, &backup),
            StoreLoss::RestoredOld => {
                self.copy_running_store(victim, &backup);
                self.fault(&format!("kill {victim}"));
                self.fault(&format!("restart {victim}"));
            }
        }

        // One replica misses some writes. After the loss, it forms a quorum with the victim and without the witness.
        self.fault(&format!("isolate {stale}"));
        sleep(Duration::from_millis(rng.between(400, 900)));
        self.fault(&format!("kill {victim}"));
        match loss {
            StoreLoss::Wiped => fs::remove_dir_all(&store).unwrap(),
            StoreLoss::Repaired => {
                flip_bit(&store, rng.fork());
                let repair = self.kvorum(&["store", "repair", store.to_str().unwrap()]);
                if repair.out.contains("not recovered") {
                    self.count("repairs that lost data");
                }
            }
            StoreLoss::RestoredRecent | StoreLoss::RestoredOld => {
                fs::remove_dir_all(&store).unwrap();
                fs::rename(backup, &store).unwrap();
            }
        }
        self.restart_without(victim, witness);
        sleep(Duration::from_millis(rng.between(400, 900)));
        self.fault("heal");
        self.count(&format!("stores {loss:?}"));
    }

    /// Heals the network, and waits until every node is up and has all of its data.
    pub fn wait_for_refill(&self) {
        self.fault("heal");
        for node in (1..=self.nodes).map(|number| NodeId(number as u32)) {
            wait_until(&format!("{node} is refilled"), || {
                self.info(node)
                    .is_some_and(|info| info["rebuilding"] == "0")
            });
        }
    }

    /// Restarts a node while only `isolated` is partitioned from the others.
    ///
    /// A node may reject an outdated store and ask the operator to remove it, which the test then does.
    fn restart_without(&self, node: NodeId, isolated: NodeId) {
        let log = || fs::read_to_string(self.folder().log(node)).unwrap();
        let start = log().len();
        let is_rejected = || {
            let asks = |line: &str| line.starts_with("error: ") && line.contains("remove");
            log()[start..].lines().any(asks)
        };
        // `kvorum fault restart` would wait for a node that may never start, and `heal` on its own would let the
        // stale replica catch up. The test therefore writes all three changes at once.
        let (plan, isolate) = (self.folder().plan().unwrap(), format!("isolate {isolated}"));
        let mut faults = self.folder().faults(&plan).unwrap();
        for line in ["heal", &isolate, &format!("restart {node}")] {
            faults.apply_command(line, &plan).unwrap();
        }
        self.folder().set_faults(&faults).unwrap();
        // Repeating a fault makes the running nodes read the file.
        self.fault(&isolate);
        wait_until("the node starts or rejects its store", || {
            self.info(node).is_some() || is_rejected()
        });
        if is_rejected() {
            // The supervisor waits for a second before it tries again.
            fs::remove_dir_all(self.folder().store(node)).unwrap();
            self.count("stores rejected");
            wait_until("the node starts without a store", || {
                self.info(node).is_some()
            });
        }
    }

    /// Copies a store while its process is paused, as a file system snapshot would.
    fn copy_running_store(&self, node: NodeId, to: &Path) {
        let threads = format!("/proc/{}/task", self.folder().pid(node).unwrap());
        self.signal(node, Signal::SIGSTOP);
        wait_until("the node is paused", || {
            fs::read_dir(&threads).unwrap().all(|thread| {
                fs::read_to_string(thread.unwrap().path().join("status"))
                    .is_ok_and(|status| status.contains("(stopped)"))
            })
        });
        assert!(copy_folder(&self.folder().store(node), to));
        self.signal(node, Signal::SIGCONT);
    }
}

/// Returns whether the copy succeeded.
pub fn copy_folder(from: &Path, to: &Path) -> bool {
    let status = Command::new("cp").arg("-aT").args([from, to]).status();
    status.is_ok_and(|status| status.success())
}

/// Damages a WAL segment or an SSTable. The probability of choosing a file is proportional to the data in it.
fn flip_bit(store: &Path, mut rng: Rng) {
    let mut files = Vec::new();
    for entry in fs::read_dir(store).unwrap() {
        let path = entry.unwrap().path();
        if path
            .extension()
            .is_some_and(|kind| kind == "kvl" || kind == "kvt")
        {
            let bytes = fs::read(&path).unwrap();
            // A WAL segment is preallocated with zeros.
            let used = bytes.iter().rposition(|byte| *byte != 0).unwrap_or(0);
            files.push((path, bytes, used));
        }
    }
    let mut offset = rng.index(files.iter().map(|(_, _, used)| used).sum());
    for (path, mut bytes, used) in files {
        if offset < used {
            bytes[offset] ^= 1 << rng.below(8);
            return fs::write(path, bytes).unwrap();
        }
        offset -= used;
    }
}
