//! Writes the short programs that run the learner's parts in a cluster: one for each part, and one for all six. A program
//! that the learner has changed is theirs from then on.
//!
//! The Java programs are in the Maven project, so they are written only if that project can find Kvorum's JAR.

use std::path::{Path, PathBuf};

use super::Workshop;
use super::packages::find_file_below;
use super::test_files::write_if_changed;
use crate::catalogue::Exercise;
use crate::cluster::{PLUGGABLE_EXERCISES, PluggableExercise};
use crate::error::ExerciseError;
use crate::language::Language;

const PYTHON_HEADER: &str = include_str!("../project/in-cluster/python.txt");
const JAVA_HEADER: &str = include_str!("../project/in-cluster/java.txt");
const WHOLE_STORE_PROGRAMS: [&str; 2] = [
    include_str!("../project/in-cluster/store-python.txt"),
    include_str!("../project/in-cluster/store-java.txt"),
];
/// Replaces the program's `import kvorum`.
const PYTHON_IMPORT: &str = r#"try:
    import kvorum
except ModuleNotFoundError:
    raise SystemExit(
        "This program needs the Kvorum package. Install its wheel with pip, or run\n"
        "`pip install ./bindings/python` in a clone of Kvorum's repository."
    ) from None
"#;
/// The lines of `pom.xml` that put the copy of the JAR on the class path.
const JAR_PROFILES: &str = include_str!("../project/in-cluster/profiles.xml");
const JAR_COPY: &str = "kvorum.jar";

/// A program, as Kvorum would write it now.
struct ClusterProgram {
    path: PathBuf,
    /// The comment and the imports that depend on the learner's folder.
    header: String,
    body: String,
    /// The exercises whose solutions it uses.
    parts: Vec<&'static Exercise>,
}

impl ClusterProgram {
    /// Ignores the Java imports in the header, which follow the learner's classes from package to package.
    fn is_unchanged(&self) -> bool {
        let text = std::fs::read_to_string(&self.path).unwrap_or_default();
        let is_comment = |line: &&str| !(line.starts_with("import ") && line.ends_with(';'));
        let header = text.strip_suffix(&self.body);
        header.is_some_and(|it| {
            it.lines()
                .filter(is_comment)
                .eq(self.header.lines().filter(is_comment))
        })
    }
}

/// Returns `pom` with the JAR among its dependencies, or `None` if the learner's own profiles are in the way.
pub(super) fn pom_with_jar(pom: &str) -> Option<String> {
    if pom.contains(JAR_COPY) {
        return Some(pom.to_owned());
    }
    let (start, end) = pom
        .rsplit_once("</project>")
        .filter(|_| !pom.contains("<profiles"))?;
    Some(format!("{start}\n{JAR_PROFILES}</project>{end}"))
}

impl Workshop {
    /// Describes the program of one part or, without a part, the program of the whole store.
    fn describe_program(
        &self,
        part: Option<&PluggableExercise>,
        language: Language,
    ) -> ClusterProgram {
        let only = part.map(PluggableExercise::exercise);
        let all = || {
            PLUGGABLE_EXERCISES
                .iter()
                .map(PluggableExercise::exercise)
                .collect()
        };
        let parts = only.map_or_else(all, |it| vec![it]);
        let [python, java] = part.map_or(WHOLE_STORE_PROGRAMS, |it| it.programs);
        if language == Language::Python {
            return ClusterProgram {
                path: only
                    .map_or_else(|| self.root.clone(), |it| self.exercise_folder(it))
                    .join("in_cluster.py"),
                header: PYTHON_HEADER.to_owned(),
                body: python.replacen("import kvorum\n", PYTHON_IMPORT, 1),
                parts,
            };
        }
        let class = format!(
            "{}InCluster",
            only.map_or("Store", |it| it.card.file_stem(language))
        );
        let (folder, name) = (self.java_tests_folder(), format!("{class}.java"));
        let mut header = JAVA_HEADER
            .replace("{class}", &class)
            .replace("{separator}", if cfg!(windows) { ";" } else { ":" });
        for exercise in &parts {
            header.extend(
                self.read_java_file(exercise)
                    .import_line(exercise.card.file_stem(language)),
            );
        }
        ClusterProgram {
            path: find_file_below(&folder, &name).unwrap_or_else(|| folder.join(name)),
            header,
            body: java.replacen("class InCluster", &format!("class {class}"), 1),
            parts,
        }
    }

    fn describe_programs(&self, language: Language) -> impl Iterator<Item = ClusterProgram> {
        let parts = PLUGGABLE_EXERCISES.iter().map(Some).chain([None]);
        parts.map(move |part| self.describe_program(part, language))
    }

    /// Returns the path of the exercise's program, if it exists.
    pub(crate) fn cluster_program(
        &self,
        exercise: &Exercise,
        language: Language,
    ) -> Option<PathBuf> {
        let part = PluggableExercise::for_exercise(exercise)?;
        Some(self.describe_program(Some(part), language).path).filter(|it| it.is_file())
    }

    /// Returns the path of the program that runs all six parts, if it exists.
    pub(crate) fn whole_store_program(&self, language: Language) -> Option<PathBuf> {
        Some(self.describe_program(None, language).path).filter(|it| it.is_file())
    }

    /// Writes each program whose parts the learner has started, unless they have changed it.
    pub(crate) fn write_cluster_programs(&self, language: Language) -> Result<(), ExerciseError> {
        let is_started =
            |it: &&Exercise| self.file(it, language).is_file() && self.supports_tests(it, language);
        let programs = Vec::from_iter(
            self.describe_programs(language)
                .filter(|it| it.parts.iter().all(is_started)),
        );
        if programs.is_empty() || language == Language::Java && !self.add_jar_to_project()? {
            return Ok(());
        }
        for program in programs
            .into_iter()
            .filter(|it| !it.path.exists() || it.is_unchanged())
        {
            write_if_changed(&program.path, &(program.header + &program.body))?;
        }
        Ok(())
    }

    /// Returns the paths of the programs that the learner hasn't changed.
    pub(super) fn unchanged_cluster_programs(&self) -> impl Iterator<Item = PathBuf> {
        let programs = Language::ALL
            .into_iter()
            .flat_map(|it| self.describe_programs(it));
        programs
            .filter(ClusterProgram::is_unchanged)
            .map(|it| it.path)
    }

    /// Makes the Maven project use a copy of the JAR, which keeps working if the original moves. Returns whether it does.
    fn add_jar_to_project(&self) -> Result<bool, ExerciseError> {
        let (copy, path) = (
            self.internal_dir().join(JAR_COPY),
            self.maven_project().join("pom.xml"),
        );
        if let Some(jar) = self.bindings_jar() {
            update_copy(&jar, &copy).map_err(ExerciseError::map_io_error(&copy))?;
        }
        let pom = std::fs::read_to_string(&path).unwrap_or_default();
        let Some(pom) = pom_with_jar(&pom).filter(|_| copy.is_file()) else {
            return Ok(false);
        };
        write_if_changed(&path, &pom).map(|()| true)
    }
}

/// Copies `original` unless `copy` has its size and is at least as new. A running program keeps the old copy.
fn update_copy(original: &Path, copy: &Path) -> std::io::Result<()> {
    let source = original.metadata()?;
    if let Ok(old) = copy.metadata()
        && old.len() == source.len()
        && old.modified()? >= source.modified()?
    {
        return Ok(());
    }
    let staged = tempfile::NamedTempFile::new_in(copy.parent().unwrap_or(copy))?;
    std::io::copy(&mut std::fs::File::open(original)?, &mut staged.as_file())?;
    staged.persist(copy).map(drop).map_err(|it| it.error)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_java_program_follows_its_solutions_package_until_the_learner_changes_it() {
        let folder = tempfile::tempdir().unwrap();
        let mut workshop = Workshop::discover(folder.path(), 0).unwrap();
        let (ring, java) = (PLUGGABLE_EXERCISES[0].exercise(), Language::Java);
        let (source, _) = workshop.start(ring, java).unwrap();
        // Without the JAR, the program would keep Maven from compiling the tests.
        assert_eq!(workshop.cluster_program(ring, java), None);

        std::fs::write(workshop.internal_dir().join(JAR_COPY), "").unwrap();
        let text_in_package = |package: &str| {
            std::fs::write(&source, format!("package {package};")).unwrap();
            workshop.update_test_helpers(ring, java).unwrap();
            std::fs::read_to_string(workshop.cluster_program(ring, java).unwrap()).unwrap()
        };
        assert!(text_in_package("a").contains("import a.Ring;"));
        let text = text_in_package("b");
        assert!(text.contains("import b.Ring;") && !text.contains("import a.Ring;"));
        assert_eq!(workshop.whole_store_program(java), None);
        assert_eq!(workshop.own_files().unwrap(), std::slice::from_ref(&source));

        let edited = format!("// Mine.\n{text}");
        std::fs::write(workshop.cluster_program(ring, java).unwrap(), &edited).unwrap();
        assert_eq!(text_in_package("c"), edited);
    }
}
