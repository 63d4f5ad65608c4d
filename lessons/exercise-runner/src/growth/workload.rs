//! Describes the calls of a growth test as loops, which the timer expands and a failure report shows as code.

use crate::card::Card;
use crate::form::Step;
use crate::language::Language;
use crate::value::Value;

/// A test that some calls don't get much slower as the object grows. The round number `i` counts from 0 to `n - 1`
/// while the object is filled, and continues from `n` in the timed loop.
#[derive(Clone, Debug)]
pub(crate) struct GrowthTest {
    /// The required complexity, as a sentence without a final period.
    pub name: &'static str,
    /// The constructor's arguments.
    pub new: Vec<LoopArgument>,
    /// The calls to make once, before the object is filled.
    pub first: Vec<LoopCall>,
    /// The calls in each round that fills the object.
    pub fill: Vec<LoopCall>,
    /// The calls in each timed round.
    pub timed: Vec<LoopCall>,
    /// The usual cause of a failure.
    pub advice: &'static str,
}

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
    pub(super) fn encoded(self, size: u64) -> Value {
        let (kind, value) = match self {
            Self::Text(text) => ("fixed", text.into()),
            Self::Int(number) => ("fixed", number.into()),
            Self::Size => ("fixed", size.into()),
            Self::Round => ("round", Value::Nothing),
            Self::NewKey => ("new key", Value::Nothing),
            Self::OldRound => ("old round", Value::Nothing),
            Self::OldKey => ("old key", Value::Nothing),
        };
        Value::List(vec![kind.into(), value])
    }

    fn shown(self, language: Language) -> Value {
        let code = match (self, language) {
            (Self::Text(text), _) => return text.into(),
            (Self::Int(number), _) => return number.into(),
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
    pub(super) fn encoded(&self, size: u64, language: Language) -> Value {
        let with = self.with.iter().map(|argument| argument.encoded(size));
        let method = language.named(self.method);
        Value::List(vec![method.into(), Value::List(with.collect())])
    }
}

impl GrowthTest {
    /// Returns the names of the timed methods, such as `put or get`.
    pub(super) fn methods(&self, language: Language) -> String {
        let mut names = Vec::new();
        for name in self.timed.iter().map(|call| language.named(call.method)) {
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

    /// Formats the workload as a program that the learner can run and profile.
    pub(super) fn program(&self, card: &Card, language: Language) -> Vec<String> {
        let lines = |calls: &[LoopCall]| {
            let step = |call: &LoopCall| {
                let with = call.with.iter().map(|argument| argument.shown(language));
                Step::new(call.method, with.collect())
            };
            card.calls(&Vec::from_iter(calls.iter().map(step)), language)
        };
        let size = super::LARGE_ROUNDS;
        let (size, heads, end) = match language {
            Language::Python => (
                format!("n = {size}"),
                [
                    "for i in range(n):",
                    "for i in range(n, n + 1000):  # The timed loop",
                ],
                None,
            ),
            Language::Java => (
                format!("int n = {size};"),
                [
                    "for (int i = 0; i < n; i++) {",
                    "for (int i = n; i < n + 1000; i++) {  // The timed loop",
                ],
                Some("}"),
            ),
        };
        let mut program = vec![size];
        program.extend(lines(&[loop_call("new", &self.new)]));
        program.extend(lines(&self.first));
        for (head, calls) in heads.into_iter().zip([&self.fill, &self.timed]) {
            program.push(head.to_owned());
            program.extend(lines(calls).iter().map(|line| format!("    {line}")));
            program.extend(end.map(str::to_owned));
        }
        program
    }
}
