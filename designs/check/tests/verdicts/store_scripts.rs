//! The player's script for a store has to show the same run as the story.

use kvorum::script::RunOptions;
use kvorum_design_check::CheckResult;

/// Runs each store's script, expecting every read and write to end as its caption says. Returns how many there were.
pub(crate) fn check_store_scripts(run: &CheckResult) -> usize {
    let places = || {
        run.steps
            .iter()
            .filter_map(|it| Some((it.inside.as_ref()?, &it.caption)))
    };
    let mut checked = 0;
    for (store, script) in places().filter_map(|(it, _)| Some((&it.store, it.script.as_ref()?))) {
        let mut lines: Vec<String> = script.lines().map(str::to_owned).collect();
        for (place, caption) in
            places().filter(|it| it.0.store == *store && it.1.starts_with(store))
        {
            let (caption, evidence) = caption.split_once(". ").unwrap_or((caption, ""));
            let action = caption.split(" on behalf of ").next().unwrap_or_default();
            let value = action
                .trim_end_matches('.')
                .rsplit(' ')
                .next()
                .unwrap_or_default();
            let line = lines[place.line - 1].clone();
            let expected = match caption {
                _ if caption.contains(" returns v") && line.contains(": get key ") => value,
                _ if caption.contains(" acknowledges v")
                    && line.contains(&format!("put key {value} ")) =>
                {
                    "ok"
                }
                _ => continue,
            };
            // The narrator's evidence must be about this very request.
            let is_about_read = evidence.contains(" R = ") || evidence.starts_with("It comes from");
            let is_about_write = evidence.contains(" W = ") || evidence.contains(" logged it");
            assert!(
                if expected == "ok" {
                    !is_about_read
                } else {
                    !is_about_write
                },
                "{caption}. {evidence}"
            );
            if let Some((_, held)) = evidence
                .split_once(" R = ")
                .filter(|_| !line.contains("incr"))
            {
                assert!(held.contains(value), "{caption}. {evidence}");
            }
            let wait = line
                .split(':')
                .next()
                .unwrap_or_default()
                .replace("start", "wait");
            if let Some(line) = lines[place.line..].iter_mut().find(|it| **it == wait) {
                *line += &format!(" -> {expected}");
                checked += 1;
            }
        }
        let text = lines.join("\n");
        let report = kvorum::script::run(store, &text, &RunOptions::default()).expect(&text);
        assert!(report.passed(), "{text}");
    }
    if let Some(example) = &run.example {
        let report = kvorum::script::run("example.kv", &example.script, &RunOptions::default())
            .expect(&example.script);
        assert_eq!(
            report.steps.iter().find(|it| !it.ok).map(|it| it.line),
            example.step,
            "{}",
            example.script
        );
    }
    checked
}
