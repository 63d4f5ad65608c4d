//! Writes the learner's tests, and the helpers and fakes that they use.
//!
//! The tests of the examples belong to the learner once they change them. Until then, Java's follow the signatures in the
//! solution. The other files are generated, and are replaced whenever they differ.

use std::path::{Path, PathBuf};

use super::packages::find_file_below;
use super::{JAVA, Workshop, rename_to_backup, write_if_missing};
use crate::catalogue::Exercise;
use crate::check::FailingCase;
use crate::cluster::PluggableExercise;
use crate::error::ExerciseError;
use crate::failure::Failure;
use crate::growth::TIMERS;
use crate::java_file::JavaFile;
use crate::language::Language;
use crate::levels::ExerciseLevels;

/// The file name of the latest failing script, which is in the exercise's folder.
pub(super) const SCRIPT: &str = "failure.kv";
const PYTHON_HELPERS: [(&str, &str); 3] = [
    ("__init__.py", include_str!("../project/kvorum_testing.py")),
    ("harness.py", include_str!("../harness/harness.py")),
    ("timer.py", TIMERS.python),
];
/// Turns off JUnit's time limits while a debugger is attached.
pub(super) const JUNIT_SETTINGS: &str =
    "junit.jupiter.execution.timeout.mode = disabled_on_debug\n";
pub(super) const JUNIT_SETTINGS_FILE: &str = "resources/junit-platform.properties";

impl Workshop {
    /// Returns whether the learner's file can have tests. A Java file outside the Maven project can't.
    pub(super) fn supports_tests(&self, exercise: &Exercise, language: Language) -> bool {
        let file = self.file(exercise, language);
        language == Language::Python || !file.starts_with(self.exercise_folder(exercise))
    }

    /// Returns the path of the test for the latest failure, if there is one.
    #[must_use]
    pub fn failure_test(&self, exercise: &Exercise, language: Language) -> Option<PathBuf> {
        match language {
            Language::Python => {
                Some(self.python_failure_test_path(exercise)).filter(|it| it.is_file())
            }
            Language::Java => self.find_java_test_class(exercise, "FailureTest"),
        }
    }

    /// Returns the path at which the latest failing script is saved.
    #[must_use]
    pub fn failure_script(&self, exercise: &Exercise) -> PathBuf {
        self.exercise_folder(exercise).join(SCRIPT)
    }

    /// Returns the folder of the Maven project.
    #[must_use]
    pub fn maven_project(&self) -> PathBuf {
        self.root.join(JAVA)
    }

    pub(super) fn java_tests_folder(&self) -> PathBuf {
        self.maven_project().join("src/test/java")
    }

    fn python_failure_test_path(&self, exercise: &Exercise) -> PathBuf {
        // pytest requires test file names to be unique across folders.
        let number = exercise.card.number.replace('.', "_");
        let name = format!("test_failure_{number}.py");
        self.exercise_folder(exercise).join(name)
    }

    fn read_source(&self, exercise: &Exercise, language: Language) -> String {
        let source = std::fs::read(self.file(exercise, language)).unwrap_or_default();
        String::from_utf8_lossy(&source).into_owned()
    }

    pub(super) fn read_java_file(&self, exercise: &Exercise) -> JavaFile {
        exercise.parse_java_file(&self.read_source(exercise, Language::Java))
    }

    /// Writes the tests of the examples unless they exist.
    pub(super) fn write_example_tests(
        &self,
        exercise: &Exercise,
        language: Language,
    ) -> Result<(), ExerciseError> {
        if self.example_tests_path(exercise, language).is_some() {
            return Ok(());
        }
        let path = match language {
            Language::Python => self.python_tests_path(exercise),
            Language::Java => {
                let package = self.read_java_file(exercise).package_folder();
                let folder = self.java_tests_folder().join(package);
                folder.join(java_file_name(exercise, "Test"))
            }
        };
        write_if_missing(&path, &self.example_tests(exercise, language)).map(drop)
    }

    /// Returns the text that the tests of the examples start with.
    pub(super) fn example_tests(&self, exercise: &Exercise, language: Language) -> String {
        self.example_tests_for_source(exercise, language, &self.read_source(exercise, language))
    }

    fn example_tests_for_source(
        &self,
        exercise: &Exercise,
        language: Language,
        source: &str,
    ) -> String {
        let tests = exercise.tests_for_source(language, source);
        match language {
            Language::Python => tests,
            Language::Java => self.read_java_file(exercise).rewrite_package_line(&tests),
        }
    }

    /// Returns each level's tests that the learner hasn't changed, with the text that fits their solution now.
    pub(super) fn unchanged_example_tests(
        &self,
        exercise: &Exercise,
        language: Language,
    ) -> Vec<(PathBuf, String)> {
        let Some(first) = self.example_tests_path(exercise, language) else {
            return Vec::new();
        };
        let mut files = vec![(first, 1, exercise.clone())];
        if let Some(levels) = ExerciseLevels::for_exercise(exercise) {
            files.extend((2..=levels.count()).map(|level| {
                let path = self.level_tests_path(exercise, level, language);
                (path, level, levels.as_exercise(level))
            }));
        }
        let source = self.read_source(exercise, language);
        let unchanged = files.into_iter().filter_map(|(path, level, part)| {
            let text = std::fs::read_to_string(&path).ok()?;
            let tests = |source| {
                let tests = self.example_tests_for_source(&part, language, source);
                name_tests_for_level(exercise, level, language, tests)
            };
            let is_unchanged = text == tests(exercise.solution(language)) || text == tests("");
            is_unchanged.then(|| (path, tests(&source)))
        });
        unchanged.collect()
    }

    /// Returns the path of the tests of the examples, if they exist.
    pub(super) fn example_tests_path(
        &self,
        exercise: &Exercise,
        language: Language,
    ) -> Option<PathBuf> {
        match language {
            Language::Python => Some(self.python_tests_path(exercise)).filter(|it| it.is_file()),
            Language::Java => self.find_java_test_class(exercise, "Test"),
        }
    }

    /// Returns the paths of the exercise's fakes, its timer and the test for its latest failure.
    pub(super) fn generated_test_paths(
        &self,
        exercise: &Exercise,
        language: Language,
    ) -> Vec<PathBuf> {
        let mut paths = Vec::from_iter(self.failure_test(exercise, language));
        match language {
            Language::Python => paths.push(self.python_fakes_folder(exercise)),
            Language::Java => {
                let classes = ["Fakes", "Timer"].into_iter();
                paths.extend(classes.filter_map(|it| self.find_java_test_class(exercise, it)));
            }
        }
        paths
    }

    fn python_tests_path(&self, exercise: &Exercise) -> PathBuf {
        let name = format!("test_{}", exercise.card.python);
        self.exercise_folder(exercise).join(name)
    }

    fn python_fakes_folder(&self, exercise: &Exercise) -> PathBuf {
        let name = exercise.fakes_module_name(Language::Python);
        self.exercise_folder(exercise).join(name)
    }

    fn find_java_test_class(&self, exercise: &Exercise, suffix: &str) -> Option<PathBuf> {
        find_file_below(&self.java_tests_folder(), &java_file_name(exercise, suffix))
    }

    /// Brings the helpers, the exercise's fakes and the cluster programs up to date, and moves Java tests to the solution's package.
    pub(crate) fn update_test_helpers(
        &self,
        exercise: &Exercise,
        language: Language,
    ) -> Result<(), ExerciseError> {
        if PluggableExercise::for_exercise(exercise).is_some() {
            self.write_cluster_programs(language)?;
        }
        match language {
            _ if !self.supports_tests(exercise, language) => Ok(()),
            Language::Python => self.update_python_helpers(exercise),
            Language::Java => self.update_java_helpers(exercise),
        }
    }

    fn update_python_helpers(&self, exercise: &Exercise) -> Result<(), ExerciseError> {
        for (name, text) in PYTHON_HELPERS {
            write_if_changed(&self.root.join("kvorum_testing").join(name), text)?;
        }
        let Some(adapters) = exercise.test_adapters() else {
            return Ok(());
        };
        let fakes = self.python_fakes_folder(exercise);
        write_if_changed(&fakes.join("__init__.py"), &exercise.fakes_package_source())?;
        write_if_changed(&fakes.join("adapter.py"), adapters.python)
    }

    fn update_java_helpers(&self, exercise: &Exercise) -> Result<(), ExerciseError> {
        let (tests, java) = (self.java_tests_folder(), self.read_java_file(exercise));
        let harness = concat!(
            "package kvorum;\n\n",
            include_str!("../harness/Harness.java")
        );
        write_if_changed(&tests.join("kvorum/Harness.java"), harness)?;
        let solution = include_str!("../project/Solution.java");
        write_if_changed(&tests.join("kvorum/Solution.java"), solution)?;
        let settings = tests.with_file_name(JUNIT_SETTINGS_FILE);
        write_if_missing(&settings, JUNIT_SETTINGS)?;
        let timer = (!(exercise.growth)().is_empty()).then_some(TIMERS);
        for (suffix, adapters) in [("Fakes", exercise.test_adapters()), ("Timer", timer)] {
            let Some(adapters) = adapters else { continue };
            let class = format!("{}{suffix}", exercise.card.file_stem(Language::Java));
            let text = adapters.java.replace("Adapter", &class);
            self.write_java_test_class(&java, &java_file_name(exercise, suffix), &text)?;
        }
        let levels = (2..exercise.later_levels.len() + 2).map(|level| format!("Level{level}Test"));
        for suffix in levels.chain(["Test", "FailureTest"].map(str::to_owned)) {
            let name = java_file_name(exercise, &suffix);
            let found = find_file_below(&tests, &name);
            let Some((text, path)) =
                found.and_then(|path| Some((std::fs::read_to_string(&path).ok()?, path)))
            else {
                continue;
            };
            if exercise.parse_java_file(&text).package_folder() == java.package_folder() {
                continue;
            }
            if text.contains("Kvorum.") {
                // A test from version 0.1 uses a helper in the default package, which other packages can't see.
                rename_to_backup(&path)?;
                self.write_example_tests(exercise, Language::Java)?;
            } else {
                self.write_java_test_class(&java, &name, &text)?;
            }
        }
        for (path, text) in self.unchanged_example_tests(exercise, Language::Java) {
            write_if_changed(&path, &text)?;
        }
        Ok(())
    }

    /// Writes a test class in the solution's package, and removes the class from its earlier package.
    fn write_java_test_class(
        &self,
        java: &JavaFile,
        name: &str,
        text: &str,
    ) -> Result<(), ExerciseError> {
        let earlier = find_file_below(&self.java_tests_folder(), name);
        let path = self
            .java_tests_folder()
            .join(java.package_folder())
            .join(name);
        write_if_changed(&path, &java.rewrite_package_line(text))?;
        match earlier.filter(|earlier| *earlier != path) {
            Some(earlier) => {
                std::fs::remove_file(&earlier).map_err(ExerciseError::map_io_error(earlier))
            }
            None => Ok(()),
        }
    }

    /// Writes the test that reproduces `failure`, and its script if it has one.
    pub(crate) fn write_failure_test(
        &self,
        exercise: &Exercise,
        language: Language,
        failure: &Failure,
        case: &FailingCase,
    ) -> Result<(), ExerciseError> {
        // If the learner's code ran inside the engine's nodes, save the recorded script. It notes which requests failed
        // because of a fault, which `kvorum run` needs for a replay.
        let lines = match (case, &failure.run) {
            (_, Some(run)) if exercise.part.is_some() => Some(&run.script),
            (FailingCase::Script(lines), _) => Some(lines),
            (_, run) => run.as_ref().map(|run| &run.script),
        };
        if let Some(lines) = lines
            .cloned()
            .or_else(|| exercise.named_test_script(failure))
        {
            write_if_changed(&self.failure_script(exercise), &(lines.join("\n") + "\n"))?;
        }
        let source = self.read_source(exercise, language);
        let text = exercise.render_failure_test(language, &source, failure, case);
        match language {
            _ if !self.supports_tests(exercise, language) => Ok(()),
            Language::Python => write_if_changed(&self.python_failure_test_path(exercise), &text),
            Language::Java => {
                let name = java_file_name(exercise, "FailureTest");
                self.write_java_test_class(&self.read_java_file(exercise), &name, &text)
            }
        }
    }
}

/// Gives the Java tests of a later level a class of their own.
pub(super) fn name_tests_for_level(
    exercise: &Exercise,
    level: usize,
    language: Language,
    tests: String,
) -> String {
    let stem = exercise.card.file_stem(language);
    match language {
        Language::Java if level > 1 => tests.replace(
            &format!("class {stem}Test"),
            &format!("class {stem}Level{level}Test"),
        ),
        _ => tests,
    }
}

fn java_file_name(exercise: &Exercise, suffix: &str) -> String {
    format!("{}{suffix}.java", exercise.card.file_stem(Language::Java))
}

/// Writes a generated file unless it already has this text, so that editors and build tools see no change.
pub(super) fn write_if_changed(path: &Path, text: &str) -> Result<(), ExerciseError> {
    if write_if_missing(path, text)? || std::fs::read(path).is_ok_and(|old| old == text.as_bytes())
    {
        return Ok(());
    }
    std::fs::write(path, text).map_err(ExerciseError::map_io_error(path))
}
