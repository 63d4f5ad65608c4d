//! Reads the declarations of a learner's Java file that generated code must match: its package and its enums.
//!
//! The checks are the same for both languages, so they use words such as `"ping-req"` where a Java starter has an enum
//! constant such as `Kind.PING_REQ`. `Harness.java` converts between the two at run time, and this module does it in
//! text. A file that began as a starter of version 0.1 has no enums, and keeps the words.

use std::path::PathBuf;

/// The package and the starter's enums, as one Java file declares them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct JavaFile {
    package: Option<String>,
    /// Each constant's word in quotes, and its name, such as `"ping-req"` and `Kind.PING_REQ`.
    constants: Vec<(String, String)>,
}

impl JavaFile {
    /// Reads the declarations in `source`. Enums that aren't in `starter` are the learner's own, and are ignored.
    pub(crate) fn parse(starter: &str, source: &str) -> Self {
        let kept: Vec<&str> = find_enums(source).map(|(name, _)| name).collect();
        let mut constants = Vec::new();
        for (name, body) in find_enums(starter).filter(|(name, _)| kept.contains(name)) {
            for constant in body.split(',').map(str::trim).filter(|it| !it.is_empty()) {
                let word = constant.to_ascii_lowercase().replace('_', "-");
                constants.push((format!("\"{word}\""), format!("{name}.{constant}")));
            }
        }
        Self {
            package: split_package(source).0,
            constants,
        }
    }

    /// Returns the package's folder below a source root, which is empty for the default package.
    pub(crate) fn package_folder(&self) -> PathBuf {
        self.package.iter().flat_map(|it| it.split('.')).collect()
    }

    /// Returns the line that imports this file's `class`, unless the class is in the default package.
    pub(crate) fn import_line(&self, class: &str) -> Option<String> {
        Some(format!("import {}.{class};\n", self.package.as_ref()?))
    }

    /// Moves the Java source `text` to this file's package, by adding, replacing or removing its `package` line.
    pub(crate) fn rewrite_package_line(&self, text: &str) -> String {
        let (_, rest) = split_package(text);
        match &self.package {
            Some(package) => format!("package {package};\n\n{rest}"),
            None => rest,
        }
    }

    /// Replaces each quoted word in `text` with its enum constant, as code inside the learner's class would write it.
    pub(crate) fn substitute_enum_constants(&self, text: &str) -> String {
        let replaced = |text: String, (word, name): &(String, String)| text.replace(word, name);
        self.constants.iter().fold(text.to_owned(), replaced)
    }
}

/// Finds each `enum Name { A, B }`, and returns its name and the text of its constants.
fn find_enums(source: &str) -> impl Iterator<Item = (&str, &str)> {
    source.split("enum ").skip(1).filter_map(|rest| {
        let (name, rest) = rest.split_once('{')?;
        let (body, _) = rest.split_once(['}', ';'])?;
        is_identifier(name.trim()).then_some((name.trim(), body))
    })
}

fn is_identifier(text: &str) -> bool {
    !text.is_empty()
        && text
            .chars()
            .all(|c| c.is_alphanumeric() || "_$".contains(c))
}

/// Returns the package that `source` declares, and the source without that declaration.
fn split_package(source: &str) -> (Option<String>, String) {
    let source = source.trim_start_matches('\u{feff}');
    let mut code = source.trim_start();
    while let Some((_, rest)) = (code.strip_prefix("//").and_then(|it| it.split_once('\n')))
        .or_else(|| code.strip_prefix("/*")?.split_once("*/"))
    {
        code = rest.trim_start();
    }
    let declaration = code
        .strip_prefix("package")
        .and_then(|it| it.split_once(';'));
    match declaration {
        Some((name, rest)) if name.trim().split('.').all(is_identifier) => {
            let comments = &source[..source.len() - code.len()];
            let rest = format!("{comments}{}", rest.trim_start());
            (Some(name.trim().to_owned()), rest)
        }
        _ => (None, source.to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const STARTER: &str = "class Node {\n    /** Keep this enum as it is. */\n    enum Kind {\n        PING,\n        PING_REQ\n    }\n}";

    #[test]
    fn words_become_constants_only_of_enums_that_the_starter_and_the_file_share() {
        let code = r#"send("ping-req", "ping", "n1", "red")"#;
        let own = format!("{STARTER} enum Color {{ RED }}");
        let file = JavaFile::parse(STARTER, &own);
        assert_eq!(
            file.substitute_enum_constants(code),
            r#"send(Kind.PING_REQ, Kind.PING, "n1", "red")"#
        );
        let released = JavaFile::parse(STARTER, "class Node {}");
        assert_eq!(released.substitute_enum_constants(code), code);
    }

    #[test]
    fn the_package_is_the_first_thing_after_the_comments() {
        let folder = |source| JavaFile::parse("", source).package_folder();
        for source in [
            "package a.b;",
            "\u{feff}/* package x; */ // package y;\r\n\n package  a.b ;class A {}",
        ] {
            assert_eq!(folder(source), PathBuf::from("a/b"), "{source}");
        }
        for source in ["", "/*", "// package a;", "import a.B;", "package ../a;"] {
            assert_eq!(folder(source), PathBuf::new(), "{source}");
        }
    }

    #[test]
    fn a_test_moves_between_packages() {
        let moved = |source, text| JavaFile::parse("", source).rewrite_package_line(text);
        let (plain, packaged) = ("class T {}", "package a;\n\nclass T {}");
        assert_eq!(moved("package a;", plain), packaged);
        assert_eq!(moved("package a;", "package b.c;\nclass T {}"), packaged);
        assert_eq!(moved("", packaged), plain);
    }
}
