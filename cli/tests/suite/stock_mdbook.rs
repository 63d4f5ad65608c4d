//! Tests that `kvorum book build` produces the same content as an unmodified `mdbook build` with `kvorum` as its
//! preprocessor.

#![allow(clippy::disallowed_methods, reason = "the test reads real files")]
#![cfg(unix)]

use std::collections::BTreeMap;
use std::path::Path;

use mdbook_driver::MDBook;

use crate::command::Place;

/// Returns a page's `<main>` element without its scripts. Only `kvorum book build` bundles the scripts and style sheets,
/// and replaces the preprocessor's marker with the grader's data.
fn content(page: &str) -> String {
    let main = match (page.find("<main>"), page.rfind("</main>")) {
        (Some(start), Some(end)) => &page[start..end],
        _ => &page[page.find("<body").unwrap()..],
    };
    let main = main.replace("<div id=\"kvorum-static\" hidden=\"\"></div>", "");
    let parts = main.split("</script>");
    parts
        .map(|part| part.split_once("<script").map_or(part, |(text, _)| text))
        .collect()
}

fn pages(folder: &Path) -> BTreeMap<String, String> {
    let files = std::fs::read_dir(folder)
        .unwrap()
        .map(|entry| entry.unwrap().path());
    files
        .filter(|path| path.extension().is_some_and(|kind| kind == "html"))
        .map(|path| {
            let name = path.file_name().unwrap().to_str().unwrap().to_owned();
            (name, content(&std::fs::read_to_string(&path).unwrap()))
        })
        // Only `kvorum book build` adds the redirects for former deep dives.
        .filter(|(_, page)| !page.contains("This deep dive is now part of"))
        .collect()
}

#[test]
fn mdbook_build_and_kvorum_book_build_give_the_same_pages() {
    let place = Place::new();
    place
        .run(&["book", "build", "--out", "ours", "--pyodide", "nowhere"])
        .ends_with(2)
        .complains("nowhere is not Pyodide");
    place
        .run(&["book", "build", "--out", "ours"])
        .ends_with(0)
        .says("pages in")
        .says("labs ran")
        .says("This site can't run Python exercises");
    let book = Path::new(env!("CARGO_MANIFEST_DIR")).join("../book");
    let mut stock = MDBook::load(&book).unwrap();
    // This is equivalent to `mdbook build --dest-dir`.
    stock.config.build.build_dir = place.path("stock");
    let command = format!("{} mdbook-preprocess", env!("CARGO_BIN_EXE_kvorum"));
    stock
        .config
        .set("preprocessor.kvorum.command", command)
        .unwrap();
    let book = MDBook::load_with_config(&book, stock.config).unwrap();
    book.build().unwrap();
    let (ours, theirs) = (pages(&place.path("ours")), pages(&place.path("stock")));
    assert!(ours.len() >= 28, "{:?}", ours.keys());
    assert_eq!(
        ours.keys().collect::<Vec<_>>(),
        theirs.keys().collect::<Vec<_>>()
    );
    for (name, page) in ours {
        assert!(theirs[&name] == page, "{name} differs");
    }
}

#[test]
fn cheat_sheets_and_the_estimation_worksheet_are_printed() {
    let place = Place::new();
    place
        .run(&["cheatsheet"])
        .ends_with(0)
        .says("The whole course: cheat sheet");
    for lesson in 1..=10 {
        let ran = place.run(&["cheatsheet", &lesson.to_string()]).ends_with(0);
        assert!(ran.out.contains("cheat sheet"), "{ran:#?}");
        assert!(!ran.out.contains("{{#"), "{ran:#?}");
        for line in ran.out.lines() {
            assert!(line.chars().count() <= 80, "lesson {lesson}: {line}");
        }
    }
    place.run(&["cheatsheet", "12"]).ends_with(2);
    place
        .run(&["estimate"])
        .ends_with(0)
        .says("34.7k/s")
        .says("You need 6 nodes. The deciding factor is: nodes by disk I/O.");
    place
        .run(&["estimate", "--users", "10M", "--write-amp", "6"])
        .ends_with(0)
        .says("This assumes 10 million users")
        .says("The deciding factor is: ");
    for (args, part) in [
        (["estimate", "--users", "many"], "'many' is not a number"),
        (
            ["estimate", "--writes", "2"],
            "write a percentage or a fraction",
        ),
    ] {
        place.run(&args).ends_with(2).complains(part);
    }
}

#[test]
fn an_estimate_uses_the_chosen_hardware_and_catalog() {
    let place = Place::new();
    let catalog = place.run(&["estimate", "--print-catalog"]).out;
    place.write("own.toml", catalog.replace("3.75e12", "7.5e12"));
    place.write("bad.toml", catalog.replace("3.75e12", "0"));
    let run = |options: &str| {
        let line = format!("estimate --items 10b --item 1k {options}");
        place.run(&line.split_whitespace().collect::<Vec<_>>())
    };
    for (options, nodes) in [
        ("", 57),
        ("--hardware nvme", 18),
        ("--hardware nvme --disk 1TB", 57),
        ("--hardware nvme --catalog own.toml", 9),
    ] {
        run(options)
            .ends_with(0)
            .says(&format!("You need {nodes} nodes."));
    }
    for (options, part) in [
        ("--hardware tape", "nvme"),
        ("--hardware app", "stores no data"),
        ("--hardware cache --miss 1%", "no disk I/O"),
        ("--catalog bad.toml", "disk_bytes"),
        ("--catalog missing.toml", "missing.toml"),
        ("--print-catalog", "cannot be used"),
    ] {
        run(options).ends_with(2).complains(part);
    }
}

/// Returns the path and contents of every Markdown file in the course, plus the README.
fn texts() -> Vec<(String, String)> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let mut folders = vec![root.join("book/text"), root.join("lessons")];
    let mut texts = Vec::new();
    while let Some(folder) = folders.pop() {
        for entry in std::fs::read_dir(folder).unwrap() {
            let path = entry.unwrap().path();
            if path.is_dir() {
                folders.push(path);
            } else if path.extension().is_some_and(|kind| kind == "md") {
                texts.push((
                    path.display().to_string(),
                    std::fs::read_to_string(&path).unwrap(),
                ));
            }
        }
    }
    texts.push((
        "README.md".to_owned(),
        std::fs::read_to_string(root.join("README.md")).unwrap(),
    ));
    texts.sort();
    texts
}

/// Extracts the `kvorum` commands from the shell blocks and inline code of a Markdown text.
fn commands(text: &str) -> Vec<String> {
    let mut found = Vec::new();
    let mut in_shell = false;
    for line in text.lines() {
        if let Some(info) = line.trim_start().strip_prefix("```") {
            in_shell = !in_shell && matches!(info.trim(), "sh" | "console");
        } else if in_shell {
            found.push(line.split('#').next().unwrap_or_default().trim().to_owned());
        } else {
            found.extend(line.split('`').skip(1).step_by(2).map(str::to_owned));
        }
    }
    found.retain(|command| command.starts_with("kvorum ") && !command.contains('|'));
    found
}

#[test]
fn every_command_mentioned_in_the_course_parses() {
    let place = Place::new();
    let mut told: Vec<(String, String)> = Vec::new();
    for (name, text) in texts() {
        told.extend(
            commands(&text)
                .into_iter()
                .map(|command| (command, name.clone())),
        );
    }
    told.sort();
    told.dedup_by(|later, earlier| later.0 == earlier.0);
    assert!(told.len() >= 15, "{told:?}");
    for (command, name) in told {
        let redirected = command.split('>').next().unwrap_or_default();
        // Drop the placeholders for optional arguments, such as `[N]` and `...`, and substitute real values for the
        // others.
        let words = shlex::split(redirected)
            .unwrap_or_else(|| panic!("{name}: `{command}` has an open quote"));
        let mut args: Vec<&str> = words[1..]
            .iter()
            .map(String::as_str)
            .filter(|word| !word.starts_with('[') && *word != "...")
            .map(|word| match word {
                "N" | "SEED" => "2",
                "NAME" => "skip-fsync",
                other => other,
            })
            .collect();
        // Adding `--help` makes clap parse the arguments without running the command.
        args.push("--help");
        let ran = place.run(&args);
        assert_eq!(ran.code, 0, "{name}: `{command}`: {}", ran.err);
    }
}

/// Every fenced block in the course is run or compiled, or is marked as a text sketch. The previous test checks the shell
/// commands.
#[test]
fn every_code_block_in_the_course_is_runnable_or_marked_as_text_or_shell() {
    for (name, text) in texts() {
        // A README is for contributors, and isn't part of the course.
        if name.ends_with("README.md") {
            continue;
        }
        let lines: Vec<&str> = text.lines().collect();
        let mut at = 0;
        while at < lines.len() {
            let Some(info) = lines[at].strip_prefix("```") else {
                at += 1;
                continue;
            };
            let end = (at + 1..lines.len())
                .find(|&end| lines[end].starts_with("```"))
                .unwrap();
            let body = lines[at + 1..end].join("\n");
            let is_from_file = body.trim().starts_with("{{#include ");
            match info.split_whitespace().next() {
                Some("kv") if info.contains("lab=") => {}
                Some("rust" | "python" | "java") if is_from_file => {}
                Some("poll" | "text" | "sh") => {}
                Some("toml") => {
                    Place::new()
                        .feed(&["design", "-"], &body)
                        .says("Monthly cost");
                }
                // A test in `practice/project/src/protocol.rs` parses this example.
                Some("json") if name.ends_with("project-protocol.md") => {}
                _ => panic!("{name}: a fence that nothing runs: ```{info}"),
            }
            at = end + 1;
        }
    }
}
