//! Checks a design that the candidate is about to submit. A journal's designs skip this, because they must always open.

use kvorum_estimator::Catalog;

use crate::design::{Design, Problem};

const HARDWARE_SETTING: &str = "hardware";

/// Reads a design for a new submission.
///
/// # Errors
/// Returns the problems of the file, including those that would keep the load model from running it.
pub fn read_submission(text: &str) -> Result<Design, Vec<Problem>> {
    check_hardware(Design::read(text)?, text)
}

/// Rejects hardware that the catalog lacks, which would otherwise leave every check of the load untested.
pub(crate) fn check_hardware(design: Design, text: &str) -> Result<Design, Vec<Problem>> {
    let boxes = design.written_drawing().boxes.iter();
    let problems = Vec::from_iter(boxes.filter_map(|drawn| {
        let name: &str = drawn.settings.get(HARDWARE_SETTING)?;
        let is_default = name.eq_ignore_ascii_case("default");
        let message = Catalog::built_in()
            .find_hardware(name)
            .err()
            .filter(|_| !is_default)?;
        let line = text
            .lines()
            .position(|it| it.contains(HARDWARE_SETTING) && it.contains(name));
        Some(Problem {
            line: line.unwrap_or_default() + 1,
            message: format!(
                "{}: {message}. To change only a store's disk, use a setting such as disk = \"4TB\".",
                drawn.name()
            ),
        })
    }));
    match problems.is_empty() {
        true => Ok(design),
        false => Err(problems),
    }
}
