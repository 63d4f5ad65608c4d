//! Records the results that clients saw for one register, and checks that they are linearizable.
//!
//! Every result has a version, and the register's state says which update created each version. The history is
//! linearizable if each version is created by one update, each update creates one version, and no result has a lower
//! version than a result that was returned before its operation began.

use super::ballot::Log;

/// The maximum number of clients.
pub const CLIENTS: usize = 3;
/// The exclusive upper bound on update IDs.
const IDS: usize = 16;

#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct History {
    /// The version that each update created, indexed by update ID, or 0 if no result has revealed it yet.
    made: [u8; IDS],
    /// The highest version returned to any client so far.
    top: u8,
    /// For each client, the highest version that had been returned when its current operation began. Its result must
    /// not be lower.
    version_min: [u8; CLIENTS],
    /// A description of the linearizability violation, if one was found.
    pub wrong: Option<&'static str>,
}

impl History {
    pub fn begin(&mut self, client: usize) {
        self.version_min[client] = self.top;
    }

    /// Records the result of a client's operation and checks it. `version` is the version that the update created or
    /// the read found, and `log` is the register's state.
    pub fn answer(&mut self, client: usize, version: u8, log: Log) {
        if version < self.version_min[client] {
            self.wrong = Some("an answer is older than one before its operation began");
        }
        self.saw(log);
        self.top = self.top.max(version);
        self.version_min[client] = 0;
    }

    /// Records that `log` was observed as a chosen state, and checks its versions against earlier observations. `log`
    /// may be older than results that clients have already received.
    pub fn saw(&mut self, log: Log) {
        for (place, id) in log.ids().enumerate() {
            let version = log.base + 1 + place as u8;
            if self
                .made
                .iter()
                .enumerate()
                .any(|(other, made)| *made == version && other != usize::from(id))
            {
                self.wrong = Some("one version was made by two changes");
            }
            let made = &mut self.made[usize::from(id)];
            if *made != 0 && *made != version {
                self.wrong = Some("a change was applied twice");
            }
            *made = version;
        }
    }
}
