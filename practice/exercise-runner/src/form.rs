//! The types and macros that an exercise's `check.rs` uses to define its tests.

use kvorum::base::rng::Rng;

use super::value::Value;

/// The tests of an exercise. Test steps are plain data, so that a failing case can be shrunk and shown as a few lines
/// of Python or Java.
#[derive(Clone, Copy, Debug)]
pub struct Checks {
    /// Returns the examples from the task.
    pub examples: fn() -> Vec<Example>,
    /// Returns whether the task allows this sequence of calls. The learner's code never receives any other sequence.
    pub fits: fn(&[Step]) -> bool,
    /// The property tests, ordered by [`Layer`].
    pub properties: &'static [Property],
    /// Glue code between the steps and the learner's code, for exercises whose arguments aren't plain values.
    pub adapters: Option<Adapters>,
}

/// The source of an exercise's adapter in each language. An adapter can define a function for any method in the steps.
/// The harness calls that function instead of the method, passing the learner's object and the arguments. `new` (`make`
/// in Java) creates the object.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Adapters {
    /// The contents of `python/adapter.py`, which can refer to the learner's module as `learner`.
    pub python: &'static str,
    /// The contents of `java/Adapter.java`, which defines a class `Adapter` with static methods.
    pub java: &'static str,
}

/// Embeds the [`Adapters`](crate::Adapters) from the folder of the calling `check.rs`.
#[macro_export]
macro_rules! adapters {
    () => {
        Some($crate::Adapters {
            python: include_str!("python/adapter.py"),
            java: include_str!("java/Adapter.java"),
        })
    };
}

/// The layers of tests, in the order in which they run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, serde::Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Layer {
    /// The examples from the task.
    Examples,
    /// Property tests, which check invariants on random cases.
    Properties,
    /// Differential tests, which compare the results with the engine's implementation.
    Engine,
    /// Tests that run the learner's code in a simulated cluster with injected faults.
    Cluster,
    /// Tests of the time complexity, which time the same calls at two sizes.
    Growth,
}

/// A single call to the learner's code.
#[derive(Clone, Debug, PartialEq)]
pub struct Step {
    /// The method's name in Python style (snake case). The name `new` calls the constructor.
    pub method: &'static str,
    /// The arguments of the call.
    pub with: Vec<Value>,
    /// Whether an exception is a valid outcome. If so, the result is the exception's type name.
    pub may_raise: bool,
    /// The number of the object that receives the call, or 0 if the test has only one object.
    pub on: u64,
}

impl Step {
    /// Creates a step. The [`call!`](crate::call) macro is a shorthand for this.
    #[must_use]
    pub fn new(method: &'static str, with: Vec<Value>) -> Self {
        Self {
            method,
            with,
            may_raise: false,
            on: 0,
        }
    }

    /// Directs the call to one of several objects. Object 1 is shown as `a`, object 2 as `b`, and so on. Use
    /// [`Value::Object`] to pass one object to another.
    #[must_use]
    pub fn on(mut self, object: u64) -> Self {
        self.on = object;
        self
    }

    /// Marks an exception as a valid outcome of this call.
    #[must_use]
    pub fn or_raise(mut self) -> Self {
        self.may_raise = true;
        self
    }
}

/// Creates a [`Step`](crate::Step), as in `call!("add", "n1", 2)`.
#[macro_export]
macro_rules! call {
    ($method:literal $(, $argument:expr)* $(,)?) => {
        $crate::Step::new($method, vec![$($crate::Value::from($argument)),*])
    };
}

/// Creates a [`Value::Record`], which the harness instantiates with the class of that name in the learner's file, as in
/// `record!("Reply", "n1", 3)`.
#[macro_export]
macro_rules! record {
    ($name:literal $(, $field:expr)* $(,)?) => {
        $crate::Value::Record($name, vec![$($crate::Value::from($field)),*])
    };
}

/// Defines a task's examples, as in `"A get gives the last value": new(), put("a", 1), get("a") => 1;`. With several
/// objects, `b.get("a")` calls the object whose number is in the variable `b`. To share setup steps among all examples,
/// start with `after vec![call!("new")];`.
#[macro_export]
macro_rules! examples {
    (after $first:expr; $($examples:tt)+) => {{
        let first: Vec<$crate::Step> = $first;
        let mut examples = $crate::examples!($($examples)+);
        for example in &mut examples {
            example.steps.splice(..0, first.iter().cloned());
        }
        examples
    }};
    ($($name:literal: $($call:ident $(.$method:ident)? ($($argument:expr),*)),+ => $expected:expr;)+) => {
        vec![$($crate::Example {
            name: $name,
            steps: vec![$($crate::examples!(@ $call $(.$method)? $($argument),*)),+],
            expected: $expected.into(),
        }),+]
    };
    (@ $object:ident.$method:ident $($argument:expr),*) => {
        $crate::examples!(@ $method $($argument),*).on($object)
    };
    (@ $method:ident $($argument:expr),*) => {
        $crate::Step::new(stringify!($method), vec![$($argument.into()),*])
    };
}

/// Defines property tests. For example, `rule "A merge changes no value": 100 of generate => judge;` makes 100 cases
/// with `generate` and validates each step with `judge`. Write `engine` instead of `rule` for a test that compares
/// results with the engine.
#[macro_export]
macro_rules! properties {
    ($($layer:ident $name:literal: $cases:literal of $draw:ident => $judge:ident;)+) => {
        &[$($crate::Property {
            name: $name,
            layer: $crate::properties!(@ $layer),
            cases: $cases,
            draw: $draw,
            judge: $judge,
        }),+]
    };
    (@ rule) => { $crate::Layer::Properties };
    (@ engine) => { $crate::Layer::Engine };
}

/// A completed call and its result.
#[derive(Clone, Debug, PartialEq)]
pub struct Done {
    /// The call that was made.
    pub step: Step,
    /// The value that the call returned.
    pub answer: Value,
}

/// An example from the task: a sequence of calls and the expected result of the last one.
#[derive(Clone, Debug, PartialEq)]
pub struct Example {
    /// The behavior that the example shows, as a sentence without a final period.
    pub name: &'static str,
    /// The calls to make, in order.
    pub steps: Vec<Step>,
    /// The expected result of the last call.
    pub expected: Value,
}

/// A property test, which checks an invariant on randomly generated call sequences.
#[derive(Clone, Copy, Debug)]
pub struct Property {
    /// The property being tested, as a sentence without a final period.
    pub name: &'static str,
    /// The test layer, either [`Layer::Properties`] or [`Layer::Engine`].
    pub layer: Layer,
    /// The number of random cases to generate.
    pub cases: u32,
    /// Generates the calls for one random case.
    pub draw: fn(&mut Rng) -> Vec<Step>,
    /// Validates the latest result, given all earlier calls. It is called after every step.
    pub judge: fn(&[Done]) -> Result<(), Wrong>,
}

/// A description of an incorrect result.
#[derive(Clone, Debug, PartialEq)]
pub struct Wrong {
    /// The expected result, if only one result is correct.
    pub expected: Option<Value>,
    /// One or two sentences that explain the violated rule, using the values from the failing case.
    pub why: String,
}

impl Wrong {
    /// Creates a failure for a rule that allows several correct results.
    #[must_use]
    pub fn rule(why: impl Into<String>) -> Self {
        Self {
            expected: None,
            why: why.into(),
        }
    }

    /// Creates a failure for a call whose only correct result is `expected`.
    #[must_use]
    pub fn answer(expected: impl Into<Value>, why: impl Into<String>) -> Self {
        Self {
            expected: Some(expected.into()),
            why: why.into(),
        }
    }
}
