//! Renders the worked interview. `kvorum_course` turns its beats into Markdown, whose labs the build then runs.

use std::path::Path;

use kvorum_course::estimate::{Catalog, HardwareRole, Worksheet, estimate_on_hardware};
use kvorum_course::interview::scenario;
use kvorum_course::interview::{Beat, WorkedInterview, scenario_workload};
use kvorum_course::{WORKED_PATH, expand_worked};

use super::directive::Directive;
use super::lesson_files::read_lesson;

/// The scenario whose load the candidate estimates.
const SCENARIO: &str = "kv";
/// How far a spoken number may be from the computed one, as a fraction. A number of nodes must be exact.
const ROUNDING_MAX: f64 = 0.025;
const BYTES_PER_TB: f64 = 1e12;

/// Returns the Markdown for a `beat`, `short-answer` or `narration` directive, after checking the interview's figures.
pub(super) fn to_markdown(lessons: &Path, directive: &Directive<'_>) -> Result<String, String> {
    let located = |problem: String| format!("lessons/{WORKED_PATH}: {problem}");
    let worked = WorkedInterview::parse(&read_lesson(lessons, WORKED_PATH)?).map_err(located)?;
    check_figures(&worked).map_err(located)?;
    let line = format!("{{{{#{} {}}}}}", directive.name, directive.rest.trim());
    expand_worked(&line, &worked)
}

fn check_figures(worked: &WorkedInterview) -> Result<(), String> {
    let scenario = scenario::find(SCENARIO).ok_or("its scenario doesn't exist")?;
    let inputs = scenario_workload(scenario);
    let hardware = Catalog::built_in().default_hardware(HardwareRole::Store);
    let sheet = estimate_on_hardware(&inputs, hardware)?;
    let mut beats = worked.beats.iter();
    beats.try_for_each(|beat| {
        check_beat(beat, &sheet).map_err(|it| format!("beat '{}': {it}", beat.id))
    })
}

fn check_beat(beat: &Beat, sheet: &Worksheet) -> Result<(), String> {
    for (name, phrase) in &beat.figures {
        let step = sheet.steps.iter().find(|it| it.name == name);
        let step = step.ok_or_else(|| format!("`kvorum estimate` has no step '{name}'"))?;
        if !beat.strong.contains(&format!(" {phrase}")) {
            return Err(format!("its answer doesn't say '{phrase}'"));
        }
        let (number, unit) = phrase.split_once(' ').unwrap_or((phrase, ""));
        let stated = number.replace(',', "").parse::<f64>().ok();
        let stated = stated.map(|it| if unit == "TB" { it * BYTES_PER_TB } else { it });
        let rounding = if step.unit == "nodes" {
            0.0
        } else {
            ROUNDING_MAX
        };
        if !stated.is_some_and(|it| (it - step.value).abs() <= rounding * step.value) {
            return Err(format!(
                "it says '{phrase}', but '{name}' is {:.0}",
                step.value
            ));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_that_differs_from_the_estimate_is_rejected() {
        let source = kvorum_course::files()
            .find(|it| it.0 == WORKED_PATH)
            .unwrap()
            .1;
        let check = |text: &str| check_figures(&WorkedInterview::parse(text).unwrap());
        assert_eq!(check(source), Ok(()));
        for (right, wrong, message) in [
            ("57 nodes", "58 nodes", "'nodes by space' is 57"),
            ("34 TB", "30 TB", "it says '30 TB'"),
            (
                "it's 156,000",
                "it's 165,000",
                "doesn't say '156,000 reads'",
            ),
            ("14 nodes", "15 nodes", "'nodes by requests' is 14"),
        ] {
            let error = check(&source.replace(right, wrong)).unwrap_err();
            assert!(error.contains(message), "{error}");
        }
    }
}
