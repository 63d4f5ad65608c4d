//! Describes the calls of a growth test as loops, which the timer expands and a failure report shows as code.

use crate::card::Card;
use crate::form::Step;
use crate::language::Language;
use crate::value::Value;

/// A test that some calls don't get much slower as the object grows. The round number `i` counts from 0 to `n - 1`
/// while the object is filled, and continues from `n` in the timed loop.
#[derive(Clone, Debug, Default)]
pub(crate) struct GrowthTest {
    /// The required complexity, as a sentence without a final period.
    pub name: &'static str,
    /// The constructor's arguments.
    pub new: Vec<LoopArgument>,
    /// The calls to make once, before the object is filled.
    pub first: Vec<LoopCall>,
    /// The calls in each round that fills the object. The task must limit them to O(log n) time too.
    pub fill: Vec<LoopCall>,
    /// Calls on the filled large object, with their results. They catch a solution that drops data to stay fast.
    pub expected: Vec<(Step, Value)>,
    /// The calls in each timed round.
    pub timed: Vec<LoopCall>,
    /// The number of timed rounds to run before sampling, for costs that build up as entries are replaced.
    pub aging_rounds: u64,
    /// The calls to make once at the end. They may take O(n) time, so only the time limit for a call applies.
    pub last: Vec<LoopCall>,
    /// What the test measures.
    pub limit: GrowthLimit,
    /// The usual cause of a failure. Like a task, it can have `{{Python|Java}}` wording.
    pub advice: &'static str,
}

/// What a [`GrowthTest`] limits.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum GrowthLimit {
    /// The time of a round, on an object that outgrows the processor's caches.
    #[default]
    Time,
    /// The time of a round, on an object that has at most a thousand keys, so that the limit can be tighter.
    TimeWithFewKeys,
    /// The memory of an object that keeps its size while the first loop runs. There is no timed loop.
    Memory,
}

/// The number of calls with a [`LoopArgument::StairKey`] in each round. The timers have the same number.
pub(crate) const STAIR_CALLS: i64 = 5;

/// A call whose arguments can depend on the round.
#[derive(Clone, Debug)]
pub(crate) struct LoopCall {
    pub method: &'static str,
    pub with: Vec<LoopArgument>,
}

/// An argument of a [`LoopCall`].
#[derive(Clone, Copy, Debug)]
pub(crate) enum LoopArgument {
    /// A fixed string.
    Text(&'static str),
    /// A fixed integer.
    Int(i64),
    /// The size `n`.
    Size,
    /// The round number `i`.
    Round,
    /// A key that no earlier round has used.
    NewKey,
    /// The number of a round that filled the object. It starts in the middle, so a scan from either end is slow.
    OldRound,
    /// The key that `NewKey` had in the round `OldRound`.
    OldKey,
    /// A key for the call with this index in its round. The first key gets one call, the second gets two, and so on, so
    /// that a thousand keys end up with different numbers of uses.
    StairKey(i64),
}

/// Creates a [`LoopCall`].
pub(crate) fn loop_call(method: &'static str, with: &[LoopArgument]) -> LoopCall {
    LoopCall {
        method,
        with: with.to_vec(),
    }
}

impl LoopArgument {
    /// Encodes the argument for the timer, as its kind and its value if it is fixed.
    pub(super) fn encode(self, size: u64) -> Value {
        let (kind, value) = match self {
            Self::Text(text) => ("fixed", text.into()),
            Self::Int(number) => ("fixed", number.into()),
            Self::Size => ("fixed", size.into()),
            Self::Round => ("round", Value::Nothing),
            Self::NewKey => ("new key", Value::Nothing),
            Self::OldRound => ("old round", Value::Nothing),
            Self::OldKey => ("old key", Value::Nothing),
            Self::StairKey(call) => ("stair key", call.into()),
        };
        Value::List(vec![kind.into(), value])
    }

    fn display_value(self, language: Language) -> Value {
        let code = match (self, language) {
            (Self::Text(text), _) => return text.into(),
            (Self::Int(number), _) => return number.into(),
            (Self::StairKey(call), _) => {
                let (step, first) = (8 * STAIR_CALLS, 8 * call + 1);
                return Value::Other(match language {
                    Language::Python => {
                        format!("f\"s{{int((({step} * i + {first}) ** 0.5 - 1) / 2)}}\"")
                    }
                    Language::Java => {
                        format!("\"s\" + (int) ((Math.sqrt({step} * i + {first}) - 1) / 2)")
                    }
                });
            }
            (Self::Size, _) => "n",
            (Self::Round, _) => "i",
            (Self::NewKey, Language::Python) => "f\"k{i}\"",
            (Self::NewKey, Language::Java) => "\"k\" + i",
            (Self::OldRound, Language::Python) => "(i + n // 2) % n",
            (Self::OldRound, Language::Java) => "(i + n / 2) % n",
            (Self::OldKey, Language::Python) => "f\"k{(i + n // 2) % n}\"",
            (Self::OldKey, Language::Java) => "\"k\" + (i + n / 2) % n",
        };
        Value::Other(code.to_owned())
    }
}

impl LoopCall {
    pub(super) fn encode(&self, size: u64, language: Language) -> Value {
        let with = self.with.iter().map(|argument| argument.encode(size));
        let method = language.convert_identifier(self.method);
        Value::List(vec![method.into(), Value::List(with.collect())])
    }
}

/// Returns the names of the called methods, such as `put or get`.
pub(super) fn format_method_names(calls: &[LoopCall], language: Language) -> String {
    let mut names = Vec::new();
    for name in calls
        .iter()
        .map(|call| language.convert_identifier(call.method))
    {
        if !names.contains(&name) {
            names.push(name);
        }
    }
    let last = names.pop().unwrap_or_default();
    match names.is_empty() {
        true => last,
        false => format!("{} or {last}", names.join(", ")),
    }
}

impl GrowthTest {
    /// Adds a call that must return `result` once the large object is filled.
    pub(crate) fn with_expected_result(mut self, step: Step, result: impl Into<Value>) -> Self {
        self.expected.push((step, result.into()));
        self
    }

    /// Formats the workload as a program that the learner can run and profile. `wrong_call` replaces the timed loop.
    pub(super) fn format_program(
        &self,
        card: &Card,
        language: Language,
        wrong_call: Option<&Step>,
    ) -> Vec<String> {
        let lines = |calls: &[LoopCall]| {
            let step = |call: &LoopCall| {
                let with = call
                    .with
                    .iter()
                    .map(|argument| argument.display_value(language));
                Step::new(call.method, with.collect())
            };
            card.format_calls(&Vec::from_iter(calls.iter().map(step)), language)
        };
        let (size, rounds) = (super::LARGE_ROUNDS, self.aging_rounds + 1000);
        let (size, heads, end) = match language {
            Language::Python => (
                format!("n = {size}"),
                [
                    "for i in range(n):".to_owned(),
                    format!("for i in range(n, n + {rounds}):  # The timed loop"),
                ],
                None,
            ),
            Language::Java => (
                format!("int n = {size};"),
                [
                    "for (int i = 0; i < n; i++) {".to_owned(),
                    format!("for (int i = n; i < n + {rounds}; i++) {{  // The timed loop"),
                ],
                Some("}"),
            ),
        };
        let mut program = vec![size];
        program.extend(lines(&[loop_call("new", &self.new)]));
        program.extend(lines(&self.first));
        let loops = heads.into_iter().zip([&self.fill, &self.timed]);
        for (head, calls) in loops.filter(|(_, calls)| !calls.is_empty()) {
            program.push(head);
            program.extend(lines(calls).iter().map(|line| format!("    {line}")));
            program.extend(end.map(str::to_owned));
            if let Some(step) = wrong_call {
                program.extend(card.format_calls(std::slice::from_ref(step), language));
                return program;
            }
        }
        program.extend(lines(&self.last));
        program
    }
}
