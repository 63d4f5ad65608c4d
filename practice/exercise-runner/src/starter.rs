//! Splits a marked solution file into the reference solution and the starter's template. `lessons/README.md` describes
//! the markers.

use super::language::Language;

/// The reference solution and the starter's template that one marked file contains.
pub(super) struct SplitSource {
    pub(super) solution: String,
    pub(super) starter: String,
}

/// Separates the lines of the solution from those of the starter. Neither result contains a marker.
///
/// # Errors
/// Returns a message with the line number if a marker is out of place.
pub(super) fn split_solution_and_starter(
    marked: &str,
    language: Language,
) -> Result<SplitSource, String> {
    let comment = match language {
        Language::Python => "# ",
        Language::Java => "// ",
    };
    let (mut solution, mut starter) = (String::new(), Vec::new());
    let mut open_block = None;
    for (line, number) in marked.split_inclusive('\n').zip(1..) {
        let text = line.trim_start();
        let indent = &line[..line.len() - text.len()];
        let marker = text.trim_end().strip_prefix(comment).unwrap_or_default();
        match (marker, marker.strip_prefix("starter:"), open_block) {
            ("begin solution", _, None) => open_block = Some(number),
            ("end solution", _, Some(_)) => open_block = None,
            (_, Some(stub), None) => starter.push(format!("{indent}{}", stub.trim_start())),
            ("begin solution" | "end solution", ..) | (_, Some(_), _) => {
                return Err(format!("line {number}: unexpected `{marker}`"));
            }
            (.., Some(_)) => solution.push_str(line),
            (.., None) => {
                solution.push_str(line);
                starter.push(line.to_owned());
            }
        }
    }
    if let Some(number) = open_block {
        return Err(format!("line {number}: `end solution` is missing"));
    }
    let lines: Vec<&str> = starter.iter().map(|line| line.trim_end()).collect();
    let mut starter = String::new();
    for line in remove_unused_imports(&lines) {
        // Removing a block can leave more than two blank lines in a row.
        if line.is_empty() && starter.ends_with("\n\n\n") {
            continue;
        }
        // An empty Java block takes one line, as the formatter would write it.
        if line.trim_start() == "}" && starter.ends_with("{\n") {
            starter.pop();
            starter.push('}');
        } else {
            starter.push_str(&expand_title_comment(&line).unwrap_or(line));
        }
        starter.push('\n');
    }
    Ok(SplitSource { solution, starter })
}

/// Expands the title comment, such as `"""Exercise 2.1: the hash ring."""`, to one with the task and an example.
fn expand_title_comment(line: &str) -> Option<String> {
    let title = |open: &str, close: &str| {
        let title = line.strip_prefix(open)?.strip_suffix(close)?;
        title.starts_with("Exercise ").then_some(title)
    };
    let python = "\n\n{{task}}\n\nAn example:\n\n    {{example}}\n\"\"\"";
    let java = "\n *\n * {{task}}\n *\n * An example:\n *\n *     {{example}}\n */";
    let docstring = title("\"\"\"", "\"\"\"").map(|title| format!("\"\"\"{title}{python}"));
    docstring.or_else(|| title("/** ", " */").map(|title| format!("/*\n * {title}{java}")))
}

/// Removes the imports that only the solution needs, because they would give away its data structures.
fn remove_unused_imports(lines: &[&str]) -> Vec<String> {
    let is_comment = |line: &str| line.trim_start().starts_with(['#', '/']);
    let code = lines
        .iter()
        .filter(|line| !is_comment(line) && split_import(line).is_none());
    let words = code.flat_map(|line| line.split(|c: char| !c.is_alphanumeric() && c != '_'));
    let words: Vec<&str> = words.collect();
    let is_used = |name: &&str| {
        let last_part = name.trim_end_matches(';').rsplit('.').next();
        last_part.is_some_and(|word| words.contains(&word))
    };
    let mut kept: Vec<String> = Vec::new();
    let mut follows_removal = false;
    for line in lines {
        let line = match split_import(line) {
            Some((prefix, names)) => {
                let names: Vec<&str> = names.split(", ").filter(is_used).collect();
                (!names.is_empty()).then(|| format!("{prefix}{}", names.join(", ")))
            }
            // A group of imports that is now empty doesn't need its blank line.
            None if follows_removal && line.is_empty() => {
                follows_removal = false;
                if kept.last().is_none_or(String::is_empty) {
                    continue;
                }
                Some(String::new())
            }
            None => Some((*line).to_owned()),
        };
        follows_removal = line.is_none();
        kept.extend(line);
    }
    kept
}

/// Splits a one-line import into its keywords and its list of names.
fn split_import(line: &str) -> Option<(&str, &str)> {
    let is_import = line.starts_with("import ") || line.starts_with("from ");
    let names_start = line.find("import ")? + "import ".len();
    (is_import && !line.contains("__future__")).then(|| line.split_at(names_start))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_python_starter_has_the_stubs_and_only_the_imports_that_it_uses() {
        let marked = "\"\"\"Exercise 1.1: a title.\"\"\"\n\nimport heapq\nfrom a import B, c\n\n\ndef f(b: B):\n    \
                      # begin solution\n    return heapq.merge(c)\n    # end solution\n    # starter: # Try heapq.\n    \
                      # starter: pass\n";
        let split = split_solution_and_starter(marked, Language::Python).unwrap();
        assert_eq!(
            split.solution,
            "\"\"\"Exercise 1.1: a title.\"\"\"\n\nimport heapq\nfrom a import B, c\n\n\ndef f(b: B):\n    \
             return heapq.merge(c)\n"
        );
        assert_eq!(
            split.starter,
            "\"\"\"Exercise 1.1: a title.\n\n{{task}}\n\nAn example:\n\n    {{example}}\n\"\"\"\n\n\
             from a import B\n\n\ndef f(b: B):\n    # Try heapq.\n    pass\n"
        );
    }

    #[test]
    fn a_java_starter_closes_an_empty_method_on_the_same_line() {
        let marked = "import a.B;\n\nvoid f() {\n    // begin solution\n    B.g();\n    // end solution\n}\n";
        let split = split_solution_and_starter(marked, Language::Java).unwrap();
        assert_eq!(split.solution, "import a.B;\n\nvoid f() {\n    B.g();\n}\n");
        assert_eq!(split.starter, "void f() {}\n");
    }

    #[test]
    fn a_misplaced_marker_is_reported_with_its_line() {
        for (marked, expected) in [
            ("x\n# begin solution\n", "line 2: `end solution` is missing"),
            ("# end solution\n", "line 1: unexpected `end solution`"),
            (
                "# begin solution\n# begin solution\n",
                "line 2: unexpected `begin solution`",
            ),
            (
                "# begin solution\n# starter: x\n",
                "line 2: unexpected `starter: x`",
            ),
        ] {
            let error = split_solution_and_starter(marked, Language::Python).err();
            assert_eq!(error.as_deref(), Some(expected));
        }
    }
}
