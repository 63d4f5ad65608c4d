//! The two kinds of cluster test: with the learner's code inside the nodes, or in front of them.

use kvorum::Result;
use kvorum::base::rng::Rng;
use kvorum::base::stop::Stop;
use kvorum::script::RunOptions;
use kvorum::script::torture::{Ran, run_lines};
use kvorum::sim::trace::TraceKeep;

use super::{Part, Stage};

/// A cluster test, which generates scenarios and runs them with the learner's code.
pub(crate) trait ClusterTest {
    /// Returns the property being tested, as a sentence without a final period.
    fn name(&self) -> &'static str;

    /// Returns the number of random scenarios to run.
    fn case_count(&self) -> u32;

    /// Generates the script for `seed`. Its first line is the `cluster` line.
    fn generate_script(&self, seed: u64) -> Vec<String>;

    /// Runs a script with the learner's code, until the script ends or `stop` is set.
    fn run(&self, lines: &[String], stage: &Stage, stop: Stop) -> Result<Ran>;

    /// Returns whether the script passes with the engine's built-in component.
    fn passes_with_engine(&self, lines: &[String]) -> Result<bool>;

    /// Returns whether a line is unlikely to matter, so that shrinking should try to remove it first.
    fn is_likely_irrelevant(&self, line: &str) -> bool;
}

impl ClusterTest for Part {
    fn name(&self) -> &'static str {
        self.name
    }

    fn case_count(&self) -> u32 {
        self.cases
    }

    fn generate_script(&self, seed: u64) -> Vec<String> {
        let mut lines = self.ordeal.scenario(seed);
        lines.extend(self.then.iter().map(|line| (*line).to_owned()));
        lines
    }

    fn run(&self, lines: &[String], stage: &Stage, stop: Stop) -> Result<Ran> {
        let options = RunOptions {
            stop,
            parts: Some((self.made)(stage)),
            ..RunOptions::default()
        };
        run_lines(lines, &options)
    }

    fn passes_with_engine(&self, lines: &[String]) -> Result<bool> {
        let built_in = RunOptions {
            keep: TraceKeep::Nothing,
            ..RunOptions::default()
        };
        Ok(run_lines(lines, &built_in)?.broken.is_none())
    }

    /// Treats `expect` lines as removable, because all of them passed except the one that ended the run.
    fn is_likely_irrelevant(&self, line: &str) -> bool {
        line.starts_with("expect")
    }
}

/// A cluster test in which the learner's code, such as a cache, runs in front of the cluster.
#[derive(Clone, Copy, Debug)]
pub struct Front {
    /// The property being tested, as a sentence without a final period.
    pub name: &'static str,
    /// The number of random scenarios to run.
    pub cases: u32,
    /// Generates a scenario's script, without the `cluster` line.
    pub lines: fn(&mut Rng) -> Vec<String>,
    /// Runs a scenario through the learner's code and compares the results with the engine's implementation.
    pub run: fn(&[String], &Stage, Stop) -> Result<Ran>,
}

impl ClusterTest for Front {
    fn name(&self) -> &'static str {
        self.name
    }

    fn case_count(&self) -> u32 {
        self.cases
    }

    fn generate_script(&self, seed: u64) -> Vec<String> {
        let cluster = format!("cluster nodes=5 conflict=lww seed={seed}");
        let lines = (self.lines)(&mut Rng::from_seed(seed));
        [cluster].into_iter().chain(lines).collect()
    }

    fn run(&self, lines: &[String], stage: &Stage, stop: Stop) -> Result<Ran> {
        (self.run)(lines, stage, stop)
    }

    fn passes_with_engine(&self, _lines: &[String]) -> Result<bool> {
        Ok(true)
    }

    /// Treats every line as removable except reads and the `cluster` line.
    fn is_likely_irrelevant(&self, line: &str) -> bool {
        !line.starts_with("get ") && !line.starts_with("cluster ")
    }
}
