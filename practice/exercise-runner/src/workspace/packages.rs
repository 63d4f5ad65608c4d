//! Finds a Java exercise's file in the Maven project, where the learner may have moved it to any package.

use std::path::{Path, PathBuf};

use super::{JAVA, Workshop, rename_to_backup};
use crate::catalogue::Exercise;
use crate::error::ExerciseError;
use crate::language::Language;

/// The maximum number of nested package folders to search.
const PACKAGE_DEPTH_MAX: usize = 12;

impl Workshop {
    /// Returns the path of the learner's file, or the path at which to create the starter.
    pub(super) fn java_source_path(&self, exercise: &Exercise) -> PathBuf {
        let root = self.root.join(JAVA).join("src/main/java");
        let name = &exercise.card.java;
        find_file_below(&root, name).unwrap_or_else(|| {
            root.join(exercise.parse_java_starter().package_folder())
                .join(name)
        })
    }

    /// Backs up the test file for the learner's `source` if the starter declares a different package or different
    /// enums. The old test might not compile with the starter, and Maven would then run no tests at all.
    pub(super) fn back_up_outdated_test(
        &self,
        exercise: &Exercise,
        source: &str,
    ) -> Result<(), ExerciseError> {
        let name = format!("{}Test.java", exercise.card.file_stem(Language::Java));
        if exercise.parse_java_file(source) != exercise.parse_java_starter()
            && let Some(test) = find_file_below(&self.root.join(JAVA).join("src/test/java"), &name)
        {
            rename_to_backup(&test)?;
        }
        Ok(())
    }
}

/// Finds the file called `name` that is closest to `root`.
pub(super) fn find_file_below(root: &Path, name: &str) -> Option<PathBuf> {
    let mut folders = vec![root.to_owned()];
    for _ in 0..=PACKAGE_DEPTH_MAX {
        let mut files = folders.iter().map(|folder| folder.join(name));
        if let Some(file) = files.find(|file| file.is_file()) {
            return Some(file);
        }
        let entries = folders.iter().flat_map(std::fs::read_dir).flatten();
        let below = entries.flatten().map(|entry| entry.path());
        folders = below.filter(|it| it.is_dir() && !it.is_symlink()).collect();
        folders.sort();
    }
    None
}
