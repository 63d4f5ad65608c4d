//! Verifies measurements quoted in the text. The build reruns the lab that produced each number and compares the
//! results.

use std::path::Path;

use kvorum_labs::html::escape;
use kvorum_quiz::number_in;

use super::directive::Arguments;
use super::lab::{ScriptRunCache, find_labeled_step};
use super::lesson_files::read_lesson;

/// Renders a quoted measurement as HTML, or returns an error if it differs from the lab's output by more than the
/// tolerance.
pub(crate) fn render_measurement(
    runs: &mut ScriptRunCache,
    lessons: &Path,
    arguments: &Arguments,
) -> Result<String, String> {
    arguments.reject_unknown_settings(&["lab", "step", "tolerance"])?;
    let setting = |name: &str| {
        arguments.setting(name).ok_or_else(|| {
                format!("expected '{name}=', as in {{{{#measured 16.4% lab=02-x/move.kv step=moved tolerance=0.5}}}}")
            })
    };
    let told = arguments.words.join(" ");
    let (lab, label) = (setting("lab")?, setting("step")?);
    let tolerance: f64 = setting("tolerance")?
        .parse()
        .map_err(|_| "'tolerance=' must be a number")?;
    let (number, unit) = split_number_and_unit(&told)
        .ok_or_else(|| format!("expected a figure such as 16.4% or 9 ms, but found '{told}'"))?;
    let printed = lab_step_output(runs, lessons, lab, label)?;
    let came = number_in(&printed, unit).ok_or_else(|| {
        format!("line '{label}' of {lab} prints '{printed}', which has no number in {unit}")
    })?;
    if (came - number).abs() > tolerance {
        return Err(format!(
            "the text says {told}, but line '{label}' of {lab} prints '{printed}'; they differ by more than {tolerance}"
        ));
    }
    let title = format!("Measured in lab {lab}, where line '{label}' prints: {printed}");
    Ok(format!(
        "<span class=\"measured\" title=\"{}\">{}</span>",
        escape(&title),
        escape(&told)
    ))
}

fn lab_step_output(
    runs: &mut ScriptRunCache,
    lessons: &Path,
    lab: &str,
    label: &str,
) -> Result<String, String> {
    let script = read_lesson(lessons, lab)?;
    let run = runs
        .run_cached(lab, &script)
        .map_err(|wrong| format!("{lab}:{}: {}", wrong.line, wrong.message))?;
    find_labeled_step(&run.steps, label)
        .map(|step| step.printed.trim().to_owned())
        .ok_or_else(|| format!("no line of {lab} is labeled '{label}:'"))
}

/// Splits text such as `16.4%`, `9 ms` or `1,000 keys` into a number and a unit.
fn split_number_and_unit(text: &str) -> Option<(f64, &str)> {
    let end = text.find(|c: char| !(c.is_ascii_digit() || matches!(c, '.' | ',' | '-')));
    let (digits, unit) = text.split_at(end.unwrap_or(text.len()));
    let number = digits.replace(',', "").parse().ok()?;
    Some((number, unit.trim()))
}

#[cfg(test)]
mod tests {
    use super::split_number_and_unit;

    #[test]
    fn a_measurement_parses_into_a_number_and_a_unit() {
        assert_eq!(split_number_and_unit("16.4%"), Some((16.4, "%")));
        assert_eq!(split_number_and_unit("9 ms"), Some((9.0, "ms")));
        assert_eq!(split_number_and_unit("1,000 keys"), Some((1000.0, "keys")));
        assert_eq!(split_number_and_unit("31"), Some((31.0, "")));
        assert_eq!(split_number_and_unit("many"), None);
    }
}
