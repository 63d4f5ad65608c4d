//! Keeps a challenge's replies to the parts that the course has reached. The notes on parts and ideas also serve the
//! whiteboard, where they name any part and quote the settings of a design file.

use kvorum_design::{PartSpec, mentioned_parts};

use super::course::CourseStage;

/// Returns whether a part is from this lesson or an earlier one.
pub(super) fn is_taught_by(part: &PartSpec, lesson: u8) -> bool {
    let number = part.lesson.split('-').next().map(str::parse::<u8>);
    number.is_some_and(|it| it.is_ok_and(|it| it <= lesson))
}

impl CourseStage {
    /// Returns a note without the sentences that quote a setting or name a later part. The `known` parts are the
    /// store's own and those that the learner has named.
    pub(super) fn keep_taught(&self, note: &str, known: &[&PartSpec]) -> String {
        let is_plain = |sentence: &&str| {
            let mut parts = mentioned_parts(sentence).into_iter();
            !quotes_setting(sentence)
                && parts.all(|it| is_taught_by(it.part, self.lesson) || known.contains(&it.part))
        };
        let kept = note.split_inclusive(". ").filter(is_plain);
        String::from_iter(kept).trim_end().to_owned()
    }
}

/// A setting's name is in lowercase, unlike N, W and R.
fn quotes_setting(sentence: &str) -> bool {
    let mut signs = sentence.match_indices(" = ");
    signs.any(|(at, _)| sentence[..at].ends_with(|it: char| it.is_ascii_lowercase()))
}
