//! Remembers the text with which each part of the store last passed its checks, so that a replay needn't repeat them.
//!
//! This is only a cache. If it can't be read or written, the replay runs the checks.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use kvorum::base::hash::hash64;

use super::{CheckRunner, Checked, lock_harness};
use crate::error::ExerciseError;
use crate::form::Layer;
use crate::story::Story;

/// The digests of a process that has no disk, by file name.
static IN_MEMORY: Mutex<BTreeMap<String, String>> = Mutex::new(BTreeMap::new());

/// Where one file's digest is kept.
enum DigestPlace {
    File(PathBuf),
    Memory(String),
}

impl DigestPlace {
    fn read(&self) -> Option<String> {
        match self {
            Self::File(path) => std::fs::read_to_string(path).ok(),
            Self::Memory(name) => IN_MEMORY
                .lock()
                .unwrap_or_else(PoisonError::into_inner)
                .get(name)
                .cloned(),
        }
    }

    fn write(self, digest: String) {
        match self {
            Self::File(path) => drop(std::fs::write(path, digest)),
            Self::Memory(name) => drop(
                IN_MEMORY
                    .lock()
                    .unwrap_or_else(PoisonError::into_inner)
                    .insert(name, digest),
            ),
        }
    }
}

impl CheckRunner<'_> {
    fn digest_place(&self) -> DigestPlace {
        let name = self.learner_file_name();
        match &lock_harness(self.harness).cache {
            Some(cache) => DigestPlace::File(cache.join(format!("{name}.passed"))),
            None => DigestPlace::Memory(name),
        }
    }

    /// Another release may have other checks, so the digest includes the version.
    fn source_digest(&self) -> String {
        format!(
            "{} {:016x}",
            env!("CARGO_PKG_VERSION"),
            hash64(self.source.as_bytes())
        )
    }

    /// Returns whether the latest check of this file passed, and the file hasn't changed since.
    pub(crate) fn has_passed(&self) -> bool {
        self.digest_place().read() == Some(self.source_digest())
    }

    /// Runs all the checks, and remembers their verdict if the exercise has a replay.
    pub(super) fn check_and_remember(
        self,
        file: &Path,
        seed: u64,
    ) -> Result<Checked, ExerciseError> {
        let place = Story::for_exercise(self.exercise).map(|_| self.digest_place());
        let digest = self.source_digest();
        let checked = self.check_from_layer(Layer::Examples, file, seed)?;
        if let Some(place) = place {
            place.write(if checked.failure.is_none() {
                digest
            } else {
                String::new()
            });
        }
        Ok(checked)
    }
}
