//! The exercises whose solutions plug unchanged into a cluster of the Python and Java packages.

use std::sync::Arc;

use kvorum::base::stop::Stop;
use kvorum::parts::PartObject;
use kvorum::sim::OwnParts;
use kvorum::{Error, Result};

use super::Stage;
use super::in_process::InProcessSolution;
use crate::catalogue::{Exercise, find, lesson_02, lesson_03, lesson_05, lesson_07, lesson_08};
use crate::language::Language;

/// An exercise whose solution can replace a component of a cluster.
#[derive(Clone, Copy, Debug)]
pub struct PluggableExercise {
    /// The exercise's ID.
    pub id: &'static str,
    /// The cluster setting that accepts the solution.
    pub setting: &'static str,
    /// The name of the solution's class, or `None` if the solution consists of functions.
    pub class: Option<&'static str>,
    /// The methods or functions that the cluster calls, as spelled in Python.
    pub methods: &'static [&'static str],
    /// Creates the adapter, which a replay uses too.
    pub(crate) adapter: fn(&Stage) -> Arc<dyn OwnParts>,
    /// The short programs that run the solution in a cluster, in Python and in Java.
    pub(crate) programs: [&'static str; 2],
}

macro_rules! programs {
    ($folder:literal) => {
        [
            include_str!(concat!(
                "../../../../lessons/",
                $folder,
                "/python/in_cluster.py"
            )),
            include_str!(concat!(
                "../../../../lessons/",
                $folder,
                "/java/InCluster.java"
            )),
        ]
    };
}

/// The pluggable exercises, in lesson order.
pub const PLUGGABLE_EXERCISES: &[PluggableExercise] = &[
    PluggableExercise {
        id: "ring",
        setting: "placement",
        class: Some("Ring"),
        methods: &["preference_list", "add", "remove"],
        adapter: lesson_02::ring::part::PART.made,
        programs: programs!("02-consistent-hashing/exercises/ring"),
    },
    PluggableExercise {
        id: "resolve-read",
        setting: "resolver",
        class: None,
        methods: &["resolve_read"],
        adapter: lesson_03::resolve_read::part::create_adapter,
        programs: programs!("03-replication/exercises/resolve-read"),
    },
    PluggableExercise {
        id: "bloom",
        setting: "filter",
        class: Some("Bloom"),
        methods: &["may_contain", "add"],
        adapter: lesson_05::bloom::part::create_adapter,
        programs: programs!("05-lsm-tree/exercises/bloom"),
    },
    PluggableExercise {
        id: "version-vector",
        setting: "versions",
        class: None,
        methods: &["compare", "join"],
        adapter: lesson_07::version_vector::part::PART.made,
        programs: programs!("07-conflicts/exercises/version-vector"),
    },
    PluggableExercise {
        id: "hint-store",
        setting: "hints",
        class: Some("HintStore"),
        methods: &["add", "replay", "delivered"],
        adapter: lesson_08::hint_store::part::PART.made,
        programs: programs!("08-anti-entropy/exercises/hint-store"),
    },
    PluggableExercise {
        id: "merkle",
        setting: "difference",
        class: Some("Merkle"),
        methods: &["diff"],
        adapter: lesson_08::merkle::part::PART.made,
        programs: programs!("08-anti-entropy/exercises/merkle"),
    },
];

impl PluggableExercise {
    /// Returns the exercise whose solution the cluster setting `name` accepts.
    #[must_use]
    pub fn for_setting(name: &str) -> Option<&'static Self> {
        PLUGGABLE_EXERCISES.iter().find(|it| it.setting == name)
    }

    pub(crate) fn for_exercise(exercise: &Exercise) -> Option<&'static Self> {
        PLUGGABLE_EXERCISES
            .iter()
            .find(|it| it.id == exercise.card.id)
    }

    pub(crate) fn exercise(&self) -> &'static Exercise {
        find(self.id).expect("a pluggable exercise must be in the catalog")
    }

    /// Adapts the solution that `host` wraps to the cluster that `stop` interrupts.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if the solution lacks one of the [`methods`](Self::methods).
    pub fn adapt(
        &self,
        language: Language,
        host: Arc<dyn PartObject>,
        stop: &Stop,
    ) -> Result<Arc<dyn OwnParts>> {
        let solution = InProcessSolution::new(*self, language, host, stop.clone());
        if let Some(missing) = self.methods.iter().find(|it| !solution.has_method(it)) {
            let (card, method) = (&self.exercise().card, language.convert_identifier(missing));
            let wanted = match (self.class, language) {
                (None, Language::Python) => {
                    format!("the module {}, with the function", card.file_stem(language))
                }
                (class, _) => format!(
                    "the class {}, with the method",
                    class.unwrap_or(card.file_stem(language))
                ),
            };
            return Err(Error::invalid(format!(
                "{}: expected your solution to exercise {}, which is {wanted} {method}()",
                self.setting, card.number
            )));
        }
        Ok((self.adapter)(&Stage::in_process(solution, stop.clone())))
    }
}
