//! An interview scenario, which is a folder of data files. `book/text/writing-scenarios.md` describes them.

mod catalog;
pub mod edition;
mod validate;

use std::cell::RefCell;
use std::collections::BTreeMap;

use kvorum_design::DesignDrawing;
pub use kvorum_design_check::Data;
use kvorum_design_check::{InterviewFault, parse_fault};
use serde::Deserialize;

pub use catalog::{
    PerScenario, SCENARIOS_FOLDER, all, built_in_scenario_files, find, set_user_scenarios,
};
pub use validate::{check_identifier, validate_problem};

use super::requirements::RequirementFile;

/// A system design problem for the mock interview.
#[derive(Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Scenario {
    /// The scenario's name on the command line, which is also its folder name.
    #[serde(default)]
    pub id: String,
    /// The scenario's place in the menus. Those without one come last.
    order: Option<u32>,
    /// The title shown to the learner.
    pub title: String,
    /// The interviewer's opening question.
    pub prompt: String,
    /// The interviewer's answers to clarifying questions.
    #[serde(default)]
    pub answers: Vec<Answer>,
    /// The key requirement that drives the design, as a strong candidate would state it.
    pub deciding: String,
    /// The claims that the prompt requires a design to make.
    pub must: Vec<String>,
    /// The operations that clients perform.
    pub operations: Vec<ClientOperation>,
    /// The test data used when simulating a design.
    pub data: Data,
    /// The workload, with the same names and value formats as in `kvorum estimate`.
    pub load: BTreeMap<String, String>,
    /// The optional settings to include in this scenario's design template.
    #[serde(default)]
    pub settings: Vec<String>,
    /// Settings whose values are fixed by the prompt, so that a design can't change them.
    #[serde(default)]
    pub given: BTreeMap<String, String>,
    /// The complications that the interviewer introduces late in the interview.
    pub twists: [Twist; 2],
    /// Common wrong answers, with their rebuttals.
    pub traps: Vec<Trap>,
    /// The deep dive questions for each seniority level.
    pub probes: Probes,
    /// Sample designs, both correct and flawed.
    #[serde(default)]
    pub designs: Vec<Sample>,
    /// The names of the faults to inject, which can be shared or defined in this scenario's folder.
    #[serde(rename = "faults")]
    strikes: Vec<String>,
    /// The parsed faults. The first is always the no-fault baseline, `quiet`.
    #[serde(skip)]
    pub faults: Vec<InterviewFault>,
    /// The contents of `requirements.toml`, which is optional.
    #[serde(skip)]
    pub(crate) requirements: RequirementFile,
    /// The attributes and access patterns in `data.toml`, which is optional.
    #[serde(skip)]
    pub(crate) patterns: DesignDrawing,
    /// The text of each file, by its name. Most are parsed only when an interview needs them.
    #[serde(skip)]
    files: BTreeMap<&'static str, &'static str>,
    /// Every file that was read, by its path, from which the editions are derived.
    #[serde(skip)]
    sources: BTreeMap<String, &'static str>,
    /// The contents of `attempts.toml`, which is optional.
    #[serde(skip)]
    pub(crate) attempts: edition::AttemptsFile,
    #[serde(skip)]
    pub(crate) edition: edition::Edition,
}

/// A question and its answer, used for both clarifying questions and deep dive questions.
#[derive(Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Answer {
    /// The text of the question.
    pub asked: String,
    /// The text of the answer.
    pub said: String,
}

/// An operation that the scenario's clients perform.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ClientOperation {
    /// The name by which claims refer to the operation, such as `add`.
    pub name: String,
    /// The operation's effect on the data.
    pub kind: OperationKind,
    /// A short description of the operation's purpose.
    pub about: String,
}

/// The effect of a client operation on the stored data.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum OperationKind {
    /// Reads the current value.
    Read,
    /// Overwrites the current value.
    Put,
    /// Adds an item to a collection.
    Add,
    /// Removes an item from a collection, or deletes the whole value if the scenario has no `Add` operation.
    Delete,
    /// Increments a counter.
    Count,
    /// Acquires a resource that only one client may hold, such as a lock.
    Take,
}

/// A complication that the interviewer introduces late in the interview.
#[derive(Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Twist {
    /// The interviewer's description of the complication.
    pub says: String,
    /// The id of the scenario's fault that simulates this complication.
    pub fault: Option<String>,
    /// The additional claim that this complication requires.
    pub claim: Option<String>,
    /// The points that a strong answer covers.
    pub strong: String,
}

/// A common wrong answer and its rebuttal.
#[derive(Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Trap {
    /// The wrong answer, as a candidate would say it.
    pub says: String,
    /// The reason that the answer is wrong.
    pub but: String,
}

/// The deep dive questions for each seniority level, each with a model answer.
#[derive(Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Probes {
    /// Questions for a candidate who has built services on top of such a store.
    pub junior: Vec<Answer>,
    /// Questions for a candidate who has operated such a store.
    pub senior: Vec<Answer>,
    /// Questions for a candidate who makes design decisions for other engineers.
    pub staff: Vec<Answer>,
}

/// A sample design with its expected results.
#[derive(Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Sample {
    /// The design's file name, without the extension.
    pub id: String,
    /// A short description of the design.
    pub title: String,
    /// An explanation of why the design works, or of what it overlooks.
    pub why: String,
    /// The claims that are expected to fail. This is empty for a correct design.
    #[serde(default)]
    pub falls: Vec<ExpectedFall>,
    /// The contents of the design file.
    #[serde(skip)]
    pub text: &'static str,
}

/// A claim that a sample design is expected to fail.
#[derive(Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ExpectedFall {
    /// The text of the claim.
    pub claim: String,
    /// The id of the first fault under which the claim fails.
    pub under: String,
}

impl Scenario {
    /// Finds an operation by name.
    #[must_use]
    pub fn operation(&self, name: &str) -> Option<&ClientOperation> {
        self.operations
            .iter()
            .find(|operation| operation.name == name)
    }

    /// Returns the first operation of the given kind.
    #[must_use]
    pub fn operation_of_kind(&self, kind: OperationKind) -> Option<&ClientOperation> {
        self.operations
            .iter()
            .find(|operation| operation.kind == kind)
    }

    /// Returns an operation's position, which is also its index in a design's graph.
    pub(crate) fn operation_index(&self, name: &str) -> Option<usize> {
        self.operations.iter().position(|it| it.name == name)
    }

    /// Finds a fault by id.
    #[must_use]
    pub fn fault(&self, id: &str) -> Option<&InterviewFault> {
        self.faults.iter().find(|fault| fault.id == id)
    }
}

impl Scenario {
    /// Loads a scenario with its sample designs and faults. `text` returns the contents of a file, either embedded or
    /// from disk, given a path such as `cart/scenario.toml`.
    ///
    /// # Errors
    /// Returns a message that names the missing or invalid file.
    pub fn read(id: &str, text: &dyn Fn(&str) -> Option<&'static str>) -> Result<Self, String> {
        let sources = RefCell::new(BTreeMap::new());
        let text = |path: &str| {
            text(path).inspect(|it| _ = sources.borrow_mut().insert(path.to_owned(), *it))
        };
        let file = |path: String| text(&path).ok_or_else(|| format!("{path} does not exist"));
        let path = format!("{id}/scenario.toml");
        let mut scenario: Self =
            toml::from_str(file(path.clone())?).map_err(|wrong| format!("{path}: {wrong}"))?;
        if scenario.id.is_empty() {
            id.clone_into(&mut scenario.id);
        }
        for name in [
            "scenario.toml",
            "requirements.toml",
            "facts.toml",
            "answers.toml",
            "follow-ups.toml",
            "worked.toml",
        ] {
            let built_in = || catalog::built_in_file(&format!("{}/{name}", scenario.id));
            let found = text(&format!("{id}/{name}")).or_else(built_in);
            scenario.files.extend(found.map(|it| (name, it)));
        }
        for sample in &mut scenario.designs {
            sample.text = file(format!("{id}/designs/{}.toml", sample.id))?;
        }
        let names = ["quiet"]
            .into_iter()
            .chain(scenario.strikes.iter().map(String::as_str));
        let fault = |name: &str| {
            let own = text(&format!("{id}/{name}.kv"));
            let text = own.or_else(|| text(&format!("faults/{name}.kv"))).ok_or_else(|| {
 format!("{path}: faults: neither {id}/{name}.kv nor the shared faults/{name}.kv exists")})?;
            Ok(parse_fault(name, text))
        };
        scenario.faults = names.map(fault).collect::<Result<_, String>>()?;
        let path = format!("{id}/data.toml");
        if let Some(text) = text(&path) {
            scenario
                .read_patterns(text)
                .map_err(|it| format!("{path}: {it}"))?;
        }
        let path = format!("{id}/requirements.toml");
        let located = |problem: &dyn core::fmt::Display| format!("{path}: {problem}");
        scenario.requirements =
            toml::from_str(text(&path).unwrap_or_default()).map_err(|it| located(&it))?;
        scenario
            .requirements
            .validate(&scenario)
            .map_err(|it| located(&it))?;
        let path = format!("{id}/attempts.toml");
        scenario.attempts = edition::AttemptsFile::parse(text(&path).unwrap_or_default())
            .map_err(|it| format!("{path}: {it}"))?;
        scenario.sources = sources.into_inner();
        Ok(scenario)
    }

    fn read_patterns(&mut self, text: &str) -> Result<(), String> {
        let mut file = DesignDrawing::parse(text).map_err(|it| it.message)?;
        self.patterns.attributes = core::mem::take(&mut file.attributes);
        self.patterns.operations = core::mem::take(&mut file.operations);
        if file != DesignDrawing::default() {
            return Err(
                "only [attributes] and [operations] belong here; remove the rest".to_owned(),
            );
        }
        for (name, settings) in &self.patterns.operations {
            if self.operation(name).is_none() {
                return Err(format!(
                    "scenario.toml has no operation '{name}'; rename or remove it"
                ));
            }
            if let Some(setting) = ["kind", "weight", "rate"]
                .iter()
                .find(|it| settings.contains_key(**it))
            {
                return Err(format!(
                    "{name}: its {setting} follows from scenario.toml; remove it"
                ));
            }
        }
        crate::design::add_operations(&mut file, self);
        match file
            .read_operations()?
            .iter()
            .find(|it| it.pattern.data.is_none())
        {
            Some(it) => Err(format!("say which data '{}' reads or writes", it.name)),
            None => Ok(()),
        }
    }

    /// Returns the first operation that stores data.
    pub fn first_write_operation(&self) -> Option<&ClientOperation> {
        let mut operations = self.operations.iter();
        operations.find(|it| !matches!(it.kind, OperationKind::Read | OperationKind::Delete))
    }

    /// Returns the text of one of the scenario's files, which is empty if the file doesn't exist.
    pub fn file(&self, name: &str) -> &'static str {
        self.files.get(name).copied().unwrap_or_default()
    }
}
