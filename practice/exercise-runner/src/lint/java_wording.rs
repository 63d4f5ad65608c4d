//! Finds Python's wording in the text that a Java learner reads.

use crate::catalogue::Exercise;
use crate::language::Language;

/// Python's words, each with what a Java programmer would say.
const PYTHON_WORDS: [(&str, &str); 16] = [
    ("None", "null or an empty Optional"),
    ("True", "true"),
    ("False", "false"),
    ("dict", "map"),
    ("dicts", "maps"),
    ("tuple", "record"),
    ("tuples", "records"),
    ("dataclass", "record"),
    ("str", "String"),
    ("asyncio", "CompletableFuture"),
    ("heapq", "PriorityQueue"),
    ("bisect", "TreeMap"),
    ("OrderedDict", "LinkedHashMap"),
    ("defaultdict", "computeIfAbsent"),
    ("ValueError", "IllegalArgumentException"),
    ("Python", "only the Java version"),
];
/// Python's phrases, each with what a Java programmer would say.
const PYTHON_PHRASES: [(&str, &str); 6] = [
    ("raise an exception", "throw"),
    ("raises an exception", "throws"),
    ("raise `", "throw"),
    ("raises `", "throws"),
    (" in Java", "only the Java version"),
    ("In Java,", "only the Java version"),
];
/// Ordinary English that begins with one of [`PYTHON_WORDS`].
const ENGLISH: [&str; 3] = ["None of ", "False positive", "False negative"];

/// Returns the Python wording in an exercise's Java starter (which contains the task), solution, hints, notes and test
/// names.
pub(super) fn lint_java_wording(exercise: &Exercise) -> Vec<String> {
    let java = Language::Java;
    let mut texts = vec![
        ("task or starter", exercise.starter(java)),
        ("solution", exercise.solution(java).to_owned()),
    ];
    let hints = exercise.card.hints.iter();
    texts.extend(hints.map(|hint| ("hint", java.adapt_text(hint))));
    let notes = exercise.card.completion_notes();
    texts.extend(notes.map(|(_, note)| ("note", note.to_owned())));
    texts.extend(
        exercise
            .follow_up_texts()
            .map(|text| ("note", text.clone())),
    );
    let examples = (exercise.checks.examples)().into_iter().map(|it| it.name);
    let names = examples.chain(exercise.checks.properties.iter().map(|it| it.name));
    texts.extend(names.map(|name| ("test name", name.to_owned())));

    let enums = exercise.parse_java_starter();
    // The example is generated. If it calls the fakes, its arguments and results really are strings.
    let example = exercise.starter_example_code(java).unwrap_or_default();
    let mut findings = Vec::new();
    for (place, text) in texts {
        for line in text.lines() {
            let mut found = find_python_wording(line);
            if ["task or starter", "hint"].contains(&place)
                && enums.substitute_enum_constants(line) != line
                && !example.iter().any(|code| line.ends_with(code.as_str()))
            {
                found.push(("a string".to_owned(), "the enum constant"));
            }
            let line = line.trim_start_matches([' ', '*']);
            findings.extend(found.into_iter().map(|(python, java)| {
                format!("the Java {place} has {python} in '{line}'; write {java}")
            }));
        }
    }
    findings
}

/// Returns each piece of Python in `line`, with its Java replacement.
fn find_python_wording(line: &str) -> Vec<(String, &'static str)> {
    let line = ENGLISH
        .iter()
        .fold(line.to_owned(), |line, it| line.replace(it, ""));
    let mut found = Vec::new();
    for word in line.split(|c: char| !c.is_alphanumeric() && c != '_') {
        if let Some((_, java)) = PYTHON_WORDS.iter().find(|(python, _)| *python == word) {
            found.push((format!("`{word}`"), *java));
        } else if Language::Java.convert_identifier(word) != word {
            found.push((format!("`{word}`"), "camel case"));
        }
    }
    let phrases = PYTHON_PHRASES.iter().filter(|(it, _)| line.contains(it));
    found.extend(phrases.map(|(python, java)| (format!("\"{}\"", python.trim()), *java)));
    let is_power = |(at, _): (usize, &str)| {
        let (before, after) = (&line[..at], &line[at + 2..]);
        // Markdown's bold text and Javadoc's comments have a space on only one side.
        before.ends_with(' ') == after.starts_with(' ')
            && before
                .trim_end()
                .ends_with(|c: char| c.is_alphanumeric() || c == ')')
            && after
                .trim_start()
                .starts_with(|c: char| c.is_alphanumeric() || "(-".contains(c))
    };
    if line.match_indices("**").any(is_power) {
        found.push(("`**`".to_owned(), "^"));
    }
    found
}

#[cfg(test)]
mod tests {
    use super::find_python_wording;

    #[test]
    fn python_is_found_and_java_and_english_are_not() {
        for line in [
            "up to 2**64 - 1",
            "10**-phi",
            "(a + b) ** 2",
            "Return None.",
            "a dict of counts",
            "returns a tuple",
            "call preference_list first",
            "null in Java",
            "both raise `Unavailable`",
        ] {
            assert_eq!(find_python_wording(line).len(), 1, "{line}");
        }
        for line in [
            "/** Up to 2^64. */",
            "a **bold** word",
            "None of them is a dictionary.",
            "False positives raise an alert.",
            "long AHEAD_MS_MAX = 60_000;",
        ] {
            assert_eq!(find_python_wording(line), [], "{line}");
        }
    }
}
