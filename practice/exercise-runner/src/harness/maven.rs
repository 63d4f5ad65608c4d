//! Finds the libraries that the learner has added to the exercise folder's `pom.xml`.
//!
//! Maven runs only if there is such a library, and only once for each version of `pom.xml`.
#![expect(
    clippy::disallowed_methods,
    reason = "this runs Maven and caches its result"
)]

use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use kvorum::base::hash::hash64;
use kvorum::base::stop::Stop;

use crate::error::ExerciseError;

/// The Maven goal that downloads the dependencies and lists their JAR files.
const GOAL: &str = "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:build-classpath";
/// The time limit for Maven, including its downloads, in seconds.
const MAVEN_SECONDS_MAX: u64 = 300;
/// How often to check whether Maven has exited.
const POLL_EVERY: Duration = Duration::from_millis(20);
/// The maximum number of lines of Maven's output to show in an error.
const SHOWN_LINES_MAX: usize = 6;
const MAVEN: &str = if cfg!(windows) { "mvn.cmd" } else { "mvn" };

/// Returns the JAR files that the Java file `source` may use. There are none if it isn't in a Maven project.
pub(super) fn resolve_library_jars(
    source: &Path,
    stop: &Stop,
) -> Result<Vec<PathBuf>, ExerciseError> {
    let root = source.ancestors().find(|it| it.ends_with("src/main/java"));
    let Some(project) = root.and_then(|root| root.ancestors().nth(3)) else {
        return Ok(Vec::new());
    };
    let pom = std::fs::read(project.join("pom.xml")).unwrap_or_default();
    if !has_non_test_dependencies(&String::from_utf8_lossy(&pom)) {
        return Ok(Vec::new());
    }
    let target = project.join("target");
    let cache = target.join(format!("kvorum-classpath-{:016x}", hash64(&pom)));
    let cached = || {
        let text = std::fs::read_to_string(&cache).ok()?;
        let paths = std::env::split_paths(text.trim()).filter(|it| !it.as_os_str().is_empty());
        Some(paths.collect::<Vec<_>>())
    };
    // The learner may have cleared Maven's local repository since the list was made.
    if let Some(jars) = cached().filter(|jars| jars.iter().all(|jar| jar.exists())) {
        return Ok(jars);
    }
    std::fs::create_dir_all(&target).map_err(ExerciseError::map_io_error(&target))?;
    let scratch = tempfile::tempdir_in(&target).map_err(ExerciseError::map_io_error(&target))?;
    let list = scratch.path().join("classpath");
    write_class_path_file(project, &list, stop)?;
    std::fs::rename(&list, &cache).map_err(ExerciseError::map_io_error(&cache))?;
    Ok(cached().unwrap_or_default())
}

/// Returns whether `pom` has a dependency that is not only for tests. Kvorum's JAR is only for the cluster programs.
fn has_non_test_dependencies(pom: &str) -> bool {
    let mut parts = pom.split("<!--");
    let first = parts.next().unwrap_or_default();
    let after_comments = parts.filter_map(|part| Some(part.split_once("-->")?.1));
    let code: String = [first].into_iter().chain(after_comments).collect();
    let code: String = code.split_whitespace().collect();
    let dependencies = code.split("<dependency>").skip(1);
    let mut dependencies = dependencies.filter_map(|it| it.split("</dependency>").next());
    dependencies.any(|it| !it.contains("<scope>test</scope>") && !it.contains("${kvorum.path}"))
}

/// Runs Maven in `project`, which writes the class path to the file `list`.
fn write_class_path_file(project: &Path, list: &Path, stop: &Stop) -> Result<(), ExerciseError> {
    let failed = |why: &str| {
        let pom = project.join("pom.xml");
        ExerciseError::NoLanguage(format!(
            "could not get the dependencies in {}: {why}",
            pom.display()
        ))
    };
    let log = list.with_extension("log");
    let output = File::create(&log).map_err(ExerciseError::map_io_error(&log))?;
    let errors = output
        .try_clone()
        .map_err(ExerciseError::map_io_error(&log))?;
    let home = std::env::var_os("MAVEN_HOME").map(|it| Path::new(&it).join("bin").join(MAVEN));
    let mut maven = Command::new(home.filter(|it| it.is_file()).unwrap_or(MAVEN.into()))
        .args([
            "-B",
            "-q",
            "-Dstyle.color=never",
            "-DoutputEncoding=UTF-8",
            GOAL,
        ])
        .arg(format!("-Dmdep.outputFile={}", list.display()))
        .current_dir(project)
        .stdin(Stdio::null())
        .stdout(output)
        .stderr(errors)
        .spawn()
        .map_err(|error| {
            failed(&format!(
                "Maven did not start ({error}); put `mvn` on your PATH, or set MAVEN_HOME"
            ))
        })?;
    let deadline = Instant::now() + Duration::from_secs(MAVEN_SECONDS_MAX);
    let status = loop {
        if let Some(status) = maven
            .try_wait()
            .map_err(ExerciseError::map_io_error(project))?
        {
            break status;
        }
        if stop.is_stopped() || Instant::now() > deadline {
            drop(maven.kill());
            drop(maven.wait());
            return Err(match stop.is_stopped() {
                true => ExerciseError::Stopped,
                false => failed(&format!(
                    "Maven did not finish within {MAVEN_SECONDS_MAX} seconds; run `mvn compile` in that folder first"
                )),
            });
        }
        std::thread::sleep(POLL_EVERY);
    };
    if status.success() {
        return Ok(());
    }
    let output = std::fs::read(&log).unwrap_or_default();
    let output = String::from_utf8_lossy(&output);
    // Maven's general advice begins after the line that ends with a link to its help.
    let (cause, _) = output.split_once("-> [Help").unwrap_or((&output, ""));
    let lines = cause
        .lines()
        .map(|line| line.rsplit("[ERROR]").next().unwrap_or(line).trim());
    let lines: Vec<&str> = lines
        .filter(|it| !it.is_empty())
        .take(SHOWN_LINES_MAX)
        .collect();
    Err(failed(&format!(
        "Maven failed. Correct the file or your network settings, and try again.\n{}",
        lines.join("\n")
    )))
}

#[cfg(test)]
mod tests {
    use super::has_non_test_dependencies;

    #[test]
    fn maven_is_needed_only_for_a_dependency_outside_comments_and_tests() {
        let pom = concat!(
            include_str!("../project/pom.xml"),
            include_str!("../project/in-cluster/profiles.xml")
        );
        let with = |text: &str| pom.replace("<dependencies>", &format!("<dependencies>{text}"));
        let guava = "<dependency><artifactId>guava</artifactId></dependency>";
        assert!(!has_non_test_dependencies(pom));
        assert!(has_non_test_dependencies(&with(guava)));
        assert!(!has_non_test_dependencies(&with(&format!(
            "<!-- {guava} -->"
        ))));
        assert!(!has_non_test_dependencies(&with(
            "<dependency><scope> test </scope></dependency>"
        )));
    }
}
