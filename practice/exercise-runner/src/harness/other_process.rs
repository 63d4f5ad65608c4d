//! Runs calls as another process would, where Python's string hashes and Java's identity hashes are different.

use super::{Harness, HarnessTransport, Reply};
use crate::error::ExerciseError;
use crate::form::Step;
use crate::language::Language;

/// Python's hash seed in the other process. The checks otherwise use 0.
const OTHER_HASH_SEED: u32 = 1;

/// An embedded interpreter can't restart, so this gives the learner's file a `hash` with another salt. As in a real
/// process, the hashes of numbers, and of tuples of numbers, stay the same.
const SALTED_HASH: &str = "
def _kvorum_salted(value):
    from builtins import bytes, frozenset, isinstance, map, str, tuple, type
    if isinstance(value, (str, bytes)):
        return (value, 'salt')
    return type(value)(map(_kvorum_salted, value)) if type(value) in (tuple, frozenset) else value
globals().setdefault('hash', lambda value: __import__('builtins').hash(_kvorum_salted(value)))
";

impl Harness {
    /// Runs `steps` on a fresh copy of the loaded file. Returns `None` in the learner's own test, which has only one
    /// copy. The objects from earlier calls may be gone afterward.
    pub(crate) fn calls_in_other_process(
        &mut self,
        steps: &[Step],
    ) -> Result<Option<Vec<Reply>>, ExerciseError> {
        let replies = match &mut self.transport {
            HarnessTransport::Attached { .. } => return Ok(None),
            HarnessTransport::Child { runtime, .. } if runtime.language == Language::Python => {
                let mut other = runtime.clone();
                other.hash_seed = OTHER_HASH_SEED;
                let other = HarnessTransport::Child {
                    runtime: other,
                    process: None,
                };
                let usual = std::mem::replace(&mut self.transport, other);
                let replies = self.calls(steps);
                self.transport = usual;
                replies?
            }
            // Two new JVMs often hand out the same identity hashes, but a class that is loaded again gets new ones.
            HarnessTransport::Child { .. } => {
                self.reload()?;
                self.calls(steps)?
            }
            HarnessTransport::Embedded(_) => {
                let usual = self.source.clone();
                if let Some(text) = self.source.as_mut().and_then(|it| it.text.as_mut()) {
                    text.push_str(SALTED_HASH);
                }
                let replies = self.reload().and_then(|_| self.calls(steps));
                self.source = usual;
                self.reload()?;
                replies?
            }
        };
        Ok(Some(replies))
    }
}
