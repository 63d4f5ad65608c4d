//! Tests of the scenario language: accepted syntax, error messages with their locations, and printed output.

mod agreement;
mod every_check;
mod faulty_nodes;
mod lines;
mod moves;
mod registers;
mod results;
mod scans;
mod verdicts;

use crate::script::*;
use crate::seeded::cases;
use crate::{command, nodes, syntax, verbs};

/// Parses a table with one test case per row, in the form `first line; second line !! expected message`.
fn cases_of(table: &str) -> impl Iterator<Item = (String, &str)> {
    let rows = table.trim_matches('\n').lines();
    let cases = rows.map(|row| row.split_once(" !! ").unwrap());
    cases.map(|(script, said)| (script.replace("; ", "\n"), said))
}

fn error(text: &str) -> String {
    run("cart.kv", text, &RunOptions::default())
        .unwrap_err()
        .to_string()
}

fn last(text: &str) -> Step {
    let report = run("cart.kv", text, &RunOptions::default()).unwrap();
    report.steps.last().unwrap().clone()
}

#[test]
fn an_error_names_line_column_and_the_nearest_word() {
    const WRONG: &str = r#"
; ; puut cart milk !! cart.kv:3:1: unknown verb 'puut'; did you mean 'put'?
put cart milk va=1 !! cart.kv:1:15: unknown 'put' setting 'va'; use one of: write, context, timeout
put cart milk wriet=1 !! cart.kv:1:15: unknown 'put' setting 'wriet'; did you mean 'write'?
put cart !! cart.kv:1:9: a value is missing; usage: put K V [via n1] [as $c]
put cart milk eggs !! cart.kv:1:15: unexpected 'eggs'
get cart via x1 !! cart.kv:1:14: 'x1' is not a node
kill n0 !! cart.kv:1:6: 'n0' is not a node
run 10 !! cart.kv:1:5: '10' is not a duration
put "cart milk !! cart.kv:1:5: this quote is never closed
put cart "a\q" !! cart.kv:1:12: invalid escape: use one of
get cart -> !! cart.kv:1:12: the expected result is missing after '->'
get cart -> # milk !! cart.kv:1:13: the expected result is missing after '->'
expect convergd !! cart.kv:1:8: unknown choice 'convergd'; did you mean 'converged'?
cluster nodes=3 replication=5 !! cart.kv:1:1: invalid argument: replication=5
cluster nodes=5 read=4 !! cart.kv:1:1: invalid argument: read=4 must be between 1 and the replication factor, 3
cluster nodes=0 !! cart.kv:1:1: invalid argument: nodes=0
cluster nodes=99999999999 !! cart.kv:1:15: nodes: '99999999999' is not a whole number
cluster loss=nan !! cart.kv:1:14: loss: 'nan' is not a valid percentage
wait w1 !! cart.kv:1:8: no request was started as 'w1'
put cart milk context=$c !! cart.kv:1:23: no context $c
start put cart milk !! cart.kv:1:10: 'start' needs a name
start w1: kill n1 !! cart.kv:1:11: 'start' works only with a single-key request
partition n1 n2 | !! cart.kv:1:18: a group of nodes is missing
get cart -> error unavailabel !! cart.kv:1:13: unknown error 'unavailabel'; did you mean 'unavailable'?
here: !! cart.kv:1:6: label 'here:' has no command
heal now !! cart.kv:1:6: unexpected 'now'
=3 !! cart.kv:1:1: a name is missing before '='
| put !! cart.kv:1:1: a line must begin with a verb
put cart “oat milk” !! cart.kv:1:10: found a curly quote “
put cart ttl=”1s” !! cart.kv:1:14: found a curly quote ”
get cart -> “oat milk” !! cart.kv:1:13: found a curly quote “
put k v; run 11d !! cart.kv:2:1: invalid argument: run: at most
put k v; load 0 !! cart.kv:2:1: invalid argument: load: use from 1
"#;
    for (text, expected) in cases_of(WRONG) {
        let found = error(&text);
        assert!(
            found.starts_with(expected),
            "{text:?}\n  found    {found}\n  expected {expected}"
        );
    }
}

#[test]
fn line_endings_and_a_bom_do_not_change_how_a_script_runs() {
    let text = "# Ein Test\ncluster nodes=3 seed=7\nput cart milk\nget cart -> eggs";
    let ran = |text: &str| run("cart.kv", text, &RunOptions::default()).unwrap();
    let plain = ran(text);
    for end in ["\r\n", "\r"] {
        let saved = ran(&format!("\u{feff}{}", text.replace('\n', end)));
        assert_eq!(saved.steps, plain.steps);
        assert_eq!(saved.trace_hash(), plain.trace_hash());
    }
    assert!(!plain.steps[2].ok);
}

#[test]
fn expectations_match_quoted_and_unquoted_values_correctly() {
    let oat = "put k \"oat milk\"\nget k";
    let two = "put k eggs via n1\nput k \"oat milk\" via n2\nget k read=all";
    for (text, expected, holds) in [
        ("put k milk\nget k", "milk", true),
        ("put k milk\nget k", "\"milk\"", true),
        ("put k milk\nget k", "\"mil\\x6b\"", true),
        ("put k milk\nget k", "milk, eggs", false),
        (oat, "oat milk", true),
        (oat, "\"oat milk\" # as printed", true),
        (oat, "oatmilk", false),
        (two, "eggs, oat milk", true),
        (two, "\"eggs, oat milk\"", false),
        ("put k \"a, b\"\nget k", "a, b", false),
        ("put k \"(nothing)\"\nget k", "(nothing)", false),
        ("get k", "\"(nothing)\"", false),
        ("put k \"error closed\"\nget k", "error closed", false),
        ("put k \"oat milk\"\nscan", "k=oat milk", true),
        ("put k \"a=b\"\nget k", "a=b", true),
    ] {
        for arrow in [" -> ", "->"] {
            let step = last(&format!("{text}{arrow}{expected}"));
            assert_eq!(step.ok, holds, "{text}{arrow}{expected}: {}", step.printed);
        }
    }
}

#[test]
fn nothing_runs_when_a_later_line_is_wrong() {
    assert!(error("cluster nodes=3\nput cart milk\nfrobnicate").starts_with("cart.kv:3:1"));
}

#[test]
fn printed_values_are_valid_expectations() {
    for value in [
        "milk",
        "\"two words\"",
        "\"a, b\"",
        "\"# no comment\"",
        "\"\\x00\\\\\\\"\\n\"",
        "\"->\"",
        "\"(nothing)\"",
    ] {
        let text = format!("put k {value}\nget k -> {value} # and a comment");
        let step = last(&text);
        assert!(
            step.ok,
            "{value}: {} against {:?}",
            step.printed, step.expected
        );
    }
}

#[test]
fn a_changed_expectation_fails_its_line_and_no_other() {
    let report = run(
        "cart.kv",
        "put cart milk\nget cart -> eggs\nget cart -> milk",
        &RunOptions::default(),
    )
    .unwrap();
    let oks: Vec<bool> = report.steps.iter().map(|step| step.ok).collect();
    assert_eq!(oks, [true, false, true]);
    assert!(!report.passed());
}

#[test]
fn an_unavailable_error_passes_a_step_but_an_invalid_argument_fails_it() {
    let step = last("cluster nodes=3\nkill n1\nget cart via n1");
    assert_eq!(
        (step.printed.as_str(), step.ok),
        ("error unavailable", true)
    );
    let step = last("cluster nodes=3\nget cart via n8");
    assert_eq!(
        (step.printed.as_str(), step.ok),
        ("error invalid-argument", false)
    );
    assert!(step.detail.unwrap().contains("n1 to n3"));
}

#[test]
fn requests_that_overlap_are_waited_for_by_name() {
    let step = last(
        "cluster nodes=3\nstart w1: put cart milk via n1\nstart w2: put cart eggs via n2\nwait w1\nwait w2\nget cart read=all",
    );
    assert_eq!(step.printed, "eggs, milk");
}

#[test]
fn a_put_with_a_context_replaces_the_siblings_it_read() {
    let text = "cluster nodes=3\nput cart milk\nput cart eggs\nget cart as $c -> eggs, milk\nput cart both context=$c\nget cart read=all -> both";
    assert!(
        run("cart.kv", text, &RunOptions::default())
            .unwrap()
            .passed()
    );
}

#[test]
fn expect_not_inverts_a_check() {
    let apart = "cluster nodes=3 repair=off hints=off\nkill n3\nput cart milk\n";
    for (line, printed, ok) in [
        ("expect converged", None, false),
        ("expect not converged", Some("ok"), true),
        ("expect linearizable cart", Some("ok"), true),
        (
            "expect not linearizable cart",
            Some("failed: it holds"),
            false,
        ),
        (
            "expect not linearizable cart -> failed: it holds",
            Some("failed: it holds"),
            true,
        ),
    ] {
        let step = last(&format!("{apart}{line}"));
        assert_eq!(step.ok, ok, "{line}: {}", step.printed);
        if let Some(printed) = printed {
            assert_eq!(step.printed, printed, "{line}");
        }
    }
    assert!(error("expect not").starts_with("cart.kv:1:11: a check is missing"));
    assert!(
        error("expect not not converged").starts_with("cart.kv:1:12: 'not' can appear only once")
    );
}

#[test]
fn expect_took_checks_the_latency_of_the_last_awaited_request() {
    let cluster = "cluster nodes=3 delay=1ms detector=off repair=off\nlink n1 n3 delay=50ms\n";
    let waits = "start slow: put a 1 write=3 via n1\nstart quick: put b 1 write=2 via n1\n";
    for (lines, ok) in [
        ("wait slow\nwait quick\nexpect took < 3ms", true),
        ("wait quick\nwait slow\nexpect took > 100ms", true),
        ("wait quick\nwait slow\nexpect took < 3ms", false),
        (
            "wait slow\nkill n2 n3\nget a via n1\nexpect took is 500ms",
            true,
        ),
    ] {
        let step = last(&format!("{cluster}{waits}{lines}"));
        assert_eq!(step.ok, ok, "{lines}: {}", step.printed);
    }
    assert_eq!(
        last("cluster nodes=3\nexpect took < 3ms").printed,
        "error invalid-argument"
    );
    assert!(error("expect took < 3").starts_with("cart.kv:1:15: '3' is not a duration"));
}

#[test]
fn stat_behind_counts_stale_replicas_per_key() {
    let cluster = "cluster nodes=3 repair=off hints=off readrepair=off\nput a 1 write=3\n";
    let steps = [
        ("expect stat behind is 0", true),
        ("kill n3\nput a 2\nput b 1\nexpect stat behind is 2", true),
        ("kill n2 n3\nput a 2 write=1\nexpect stat behind is 2", true),
        (
            "kill n3\nput a 2\nrestart n3\nrepair\nrun 2s\nexpect stat behind is 0",
            true,
        ),
        ("expect stat behind > 0", false),
    ];
    for (lines, ok) in steps {
        let step = last(&format!("{cluster}{lines}"));
        assert_eq!(step.ok, ok, "{lines}: {}", step.printed);
    }
}

#[test]
fn expect_stat_and_expect_member_check_one_node_or_all_nodes() {
    let cluster = "cluster nodes=3 repair=off\nput a 1 via n1\nput b 1 via n2\n";
    for (lines, ok) in [
        ("expect stat writes is 2", true),
        ("expect stat writes is 1 via n1", true),
        ("expect stat writes is 0 via n3", true),
        ("expect stat writes is 2 via n1", false),
        ("expect member n3 alive", true),
        ("kill n3\nrun 30s\nexpect member n3 dead", true),
        ("kill n3\nrun 30s\nexpect member n3 dead via n1", true),
        ("isolate n3\nrun 90s\nexpect member n1 dead via n3", true),
        ("isolate n3\nrun 30s\nexpect member n1 dead", false),
    ] {
        let step = last(&format!("{cluster}{lines}"));
        assert_eq!(step.ok, ok, "{lines}: {}", step.printed);
    }
    let down = last("cluster nodes=3\nkill n3\nexpect stat writes is 0 via n3");
    assert_eq!(
        down.printed,
        "unknown: unavailable: n3 is down, so it has no statistics"
    );
}

#[test]
fn the_seed_option_overrides_the_seed_in_the_script() {
    let hash = |seed| {
        run(
            "cart.kv",
            "cluster seed=1\nput cart milk",
            &RunOptions {
                seed,
                ..RunOptions::default()
            },
        )
        .unwrap()
        .trace_hash()
    };
    assert_eq!(hash(None), hash(Some(1)));
    assert_ne!(hash(None), hash(Some(2)));
}

#[test]
fn labels_name_steps() {
    let step = last("after-heal: get cart -> (nothing)");
    assert_eq!(
        (step.label.as_deref(), step.source.as_str(), step.ok),
        (Some("after-heal"), "get cart", true)
    );
}

#[test]
fn every_verb_is_listed_with_a_usage_that_starts_with_it() {
    for verb in VERBS {
        assert!(verb.usage.starts_with(verb.name), "{}", verb.name);
    }
}

#[test]
fn each_verb_accepts_exactly_its_listed_subcommands() {
    let listed = VERBS.iter().filter(|verb| !verb.words.is_empty());
    let mut names = Vec::new();
    for verb in listed {
        let refused = error(&format!("{} xyzzy-xyzzy", verb.name));
        let taken = refused.split_once("one of: ").unwrap().1;
        assert_eq!(taken, verb.words.join(", "), "{}", verb.name);
        names.push(verb.name);
    }
    assert_eq!(
        names,
        [
            "lease",
            "transact",
            "consumer",
            "index",
            "blob",
            "migration",
            "target",
            "plan",
            "expect",
            "show"
        ]
    );
}

#[test]
fn each_verb_accepts_its_listed_clauses_after_its_required_arguments() {
    for verb in VERBS {
        let words = verb
            .usage
            .split(' ')
            .take(1 + verb.required_argument_count());
        let words = words.collect::<Vec<_>>().join(" ");
        for link in verb.links {
            let line = format!("{words} {link} n1").replace("as n1", "as $c");
            let report = run("cart.kv", &line, &RunOptions::default());
            assert!(report.is_ok(), "{line}: {report:?}");
        }
    }
    let needs = |name| verbs::find_verb(name).unwrap().required_argument_count();
    assert_eq!(["put", "get", "cluster", "plan"].map(needs), [2, 1, 0, 2]);
}

proptest::proptest! {
    #![proptest_config(cases(2_000))]

    #[test]
    fn no_text_makes_the_parser_panic(text in "(put|get|cluster|start|expect|partition|kill |leader\\(|other\\(|\\)|,|-> |n1|\\||\"|\\\\|=|#|:|\\$c| |\\n|[a-z0-9.%]){0,40}") {
        // Parse the script without running it, because a random script may ask for days of virtual time.
        for (number, line) in (1..).zip(text.lines()) {
            let place = syntax::SourceLocation { file: "fuzz.kv", line: number };
            if let Ok(Some(line)) = syntax::parse_line(place, line) {
                let _ = command::parse_instruction(place, &line, &nodes::LineNodes::default());
            }
        }
    }
}

#[test]
fn a_script_is_checked_without_being_run() {
    assert_eq!(
        check("cart.kv", "\u{feff}put cart milk\nrun 10d"),
        Ok("put cart milk\nrun 10d".into())
    );
    let wrong = check("cart.kv", "put cart milk\n\n# a note\n->").unwrap_err();
    assert_eq!((wrong.line, wrong.column), (4, 1));
}
