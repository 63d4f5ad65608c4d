//! Tests of wrong solutions that `exercise.toml` can't hold: mistakes that Java's types prevent, and mistakes whose
//! failure report matters.

use std::sync::{Arc, Mutex};

use kvorum_course::call;
use kvorum_course::exercise::{Done, Harness, JudgeScope, Language, Step, Value, find, judge};

/// Changes the Python solution of an exercise, and returns the report of its first failure.
fn report(exercise: &str, from: &str, to: &str) -> String {
    let exercise = find(exercise).unwrap();
    let solution = exercise.solution(Language::Python);
    assert_eq!(solution.matches(from).count(), 1, "{from}");
    let cache = tempfile::tempdir().unwrap();
    let harness = Harness::start(Language::Python, cache.path()).unwrap();
    let harness = Arc::new(Mutex::new(harness));
    let failure = judge(
        exercise,
        &harness,
        &solution.replace(from, to),
        JudgeScope::Directed,
        1,
    );
    let failure = failure.unwrap().unwrap();
    [vec![failure.headline()], failure.details()]
        .concat()
        .join("\n")
}

#[test]
fn a_malformed_call_to_the_environment_is_not_taken_for_a_crash() {
    for (from, to, method) in [
        ("env.reply(request, ", "env.reply(", "`env.reply`"),
        ("env.fail(request)", "env.fail(None)", "`env.fail`"),
        ("env.save(cart, ", "env.save((cart, 1), ", "`env.save`"),
    ] {
        let report = report("tiny-dynamo", from, to);
        assert!(report.contains(method), "{report}");
        assert!(report.contains("wrong first argument"), "{report}");
    }
}

/// Judges the last of `calls` with the exercise's property whose name contains `property`, and returns its message.
fn explanation(exercise: &str, property: &str, calls: Vec<(Step, Value)>) -> String {
    let checks = find(exercise).unwrap().checks;
    let steps = Vec::from_iter(calls.iter().map(|(step, _)| step.clone()));
    assert!((checks.fits)(&steps));
    let mut properties = checks.properties.iter();
    let property = properties.find(|one| one.name.contains(property)).unwrap();
    let done = calls
        .into_iter()
        .map(|(step, answer)| Done { step, answer });
    (property.judge)(&Vec::from_iter(done)).unwrap_err().why
}

#[test]
fn a_shrunk_race_names_the_delete_that_won() {
    let calls = vec![
        (call!("new"), Value::Nothing),
        (call!("put", b"a", b"milk"), 1.into()),
        (call!("delete", b"a"), true.into()),
        (call!("put", b"a", b"phone", 1), 2.into()),
    ];
    let why = explanation("versioned-map", "only one succeeds", calls);
    assert!(why.contains("because it was deleted"), "{why}");
}

#[test]
fn a_missing_value_is_not_blamed_on_a_tombstone_that_never_existed() {
    let calls = vec![
        (call!("new", "a", 10).on(1), Value::Nothing),
        (call!("new", "b", 10).on(2), Value::Nothing),
        (call!("put", "ann", "milk", 0).on(1), Value::Nothing),
        (call!("repair", Value::Object(2), 0).on(1), 1.into()),
        (call!("put", "ann", "tea", 0).on(1), Value::Nothing),
        (call!("get", "ann").on(2), Value::List(vec![])),
    ];
    let why = explanation("repair-pair", "same values", calls);
    assert!(why.contains("milk was replaced on replica a"), "{why}");
    assert!(!why.contains("tombstone"), "{why}");
}

#[test]
fn a_key_that_moves_for_no_reason_is_explained() {
    let lookup = || call!("preference_list", b"cart", 1);
    let calls = vec![
        (call!("new"), Value::Nothing),
        (call!("add", "n1"), Value::Nothing),
        (call!("add", "n2"), Value::Nothing),
        (lookup(), vec!["n1"].into()),
        (lookup(), vec!["n2"].into()),
    ];
    let why = explanation("ring", "only its own keys move", calls);
    assert!(why.starts_with("No node joined or left"), "{why}");
}

/// Returns the report for a rate limiter that copies all buckets on every request, and also runs `extra`.
fn report_of_linear_limiter(extra: &str) -> String {
    let linear = "        self._buckets = dict(self._buckets)\n        allowed = level";
    let to = format!("        import time\n{extra}\n{linear}");
    report("rate-limiter", "        allowed = level", &to)
}

#[test]
fn one_stall_while_filling_does_not_hide_linear_work() {
    let stall = "        if len(self._buckets) == 200 and not hasattr(time, 'cpu_ns'):
            time.cpu_ns, time.wall_ns = time.process_time_ns, time.perf_counter_ns
            time.process_time_ns = lambda: time.cpu_ns() + 2 * 10**9
            time.perf_counter_ns = lambda: time.wall_ns() + 2 * 10**9";
    let report = report_of_linear_limiter(stall);
    assert!(report.contains("O(1) time with many clients"), "{report}");
}

/// Simulates a browser on a busy machine. Its clock ticks every 1 ms and runs fast, and it jumps at random.
const BAD_CLOCK: &str = "import random, time
if not hasattr(time, 'real_ns'):
    time.real_ns, time.stalled_ns, stalls = time.process_time_ns, 0, random.Random(1)
    def clock():
        time.stalled_ns += 50_000_000 * (stalls.random() < 0.01)
        return (3 * time.real_ns() + time.stalled_ns) // 10**6 * 10**6
    time.process_time_ns = time.perf_counter_ns = clock
";

#[test]
fn a_coarse_clock_with_stalls_changes_no_verdict() {
    let exercise = find("lru-cache").unwrap();
    let right = exercise.solution(Language::Python).to_owned() + BAD_CLOCK;
    let linear = right.replace("return len(self._nodes)", "return len(list(self._nodes))");
    let cache = tempfile::tempdir().unwrap();
    let harness = Harness::start(Language::Python, cache.path()).unwrap();
    let harness = Arc::new(Mutex::new(harness));
    let failure = |code| judge(exercise, &harness, code, JudgeScope::Directed, 1).unwrap();
    assert_eq!(failure(&right), None);
    assert!(failure(&linear).unwrap().headline().contains("too slow"));
}
