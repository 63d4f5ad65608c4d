//! The scenarios of stages 1 and 2.

use super::{ScenarioWriter, cas, delete, get, put, random_text};
use crate::sim::actions::ScenarioAction::*;
use crate::sim::crash::CrashTrigger::{AnyWrite, MissingFsync, TornWrite};

/// Strings that break formats with separators, and code that confuses characters with bytes or empty with null.
const AWKWARD: [&str; 9] = [
    "",
    "a",
    "A",
    " a ",
    "two\nlines\r\t\0",
    "\"x\"=\\,:|",
    "café 鍵 🔑",
    "null",
    "__proto__",
];

fn add_edge_case_string_requests(s: &mut ScenarioWriter) {
    for text in AWKWARD {
        let requests = [
            put(text, text),
            get(text),
            cas(text, None, "x"),
            cas(text, Some(text), text),
        ];
        s.add_actions(requests.map(|request| Call(0, request)));
    }
}

fn add_random_requests(s: &mut ScenarioWriter, count: usize) {
    for _ in 0..count {
        let request = s.random_request(&["a", "b", "c"]);
        s.add_actions([Call(0, request)]);
    }
}

pub(super) fn add_basic_store_scenarios(s: &mut ScenarioWriter) {
    s.begin_scenario("Put, get and delete", 1);
    s.add_actions(
        [
            put("a", "x"),
            get("a"),
            get("b"),
            put("a", "x"),
            put("b", "y"),
        ]
        .map(|it| Call(0, it)),
    );
    s.add_actions(
        [
            delete("a"),
            get("a"),
            delete("a"),
            delete("c"),
            put("a", "z"),
        ]
        .map(|it| Call(0, it)),
    );

    s.begin_scenario("Compare-and-set", 1);
    for from in [Some("x"), Some(""), None, None, Some("y"), Some("x")] {
        s.add_actions([Call(0, cas("a", from, "x")), Call(0, get("a"))]);
    }
    s.add_actions(
        [delete("a"), cas("a", Some("x"), "y"), cas("a", None, "z")].map(|it| Call(0, it)),
    );

    s.begin_scenario("Unusual keys and values", 1);
    add_edge_case_string_requests(s);

    s.begin_scenario("Random requests from several clients", 1);
    add_random_requests(s, 30);
    for _ in 0..5 {
        let requests = [(); 4].map(|()| Start(0, s.random_request(&["a", "b"])));
        s.add_actions(requests);
        s.add_actions([Run(20)]);
    }
}

pub(super) fn add_write_ahead_log_scenarios(s: &mut ScenarioWriter) {
    s.begin_scenario("Restarts between requests", 1);
    for request in [
        put("a", "x"),
        cas("a", Some("x"), "y"),
        cas("a", Some("x"), "z"),
        delete("a"),
        put("a", "w"),
    ] {
        s.add_actions([Call(0, request), Crash(0..1), Verify]);
    }
    add_edge_case_string_requests(s);
    s.add_actions([Crash(0..1), Restart(0..1), Crash(0..1)]);

    s.begin_scenario("A crash right after a reply", 1);
    for request in [put("a", "x"), cas("a", Some("x"), "y"), delete("a")] {
        s.add_actions([
            Call(0, get("a")),
            Arm(0..1, MissingFsync),
            Call(0, request),
            Crash(0..1),
            Verify,
        ]);
    }
    s.add_actions([Start(0, put("a", "z")), Call(0, get("a")), Crash(0..1)]);

    // Several short runs are cheaper than a long one, because every restart replays the log.
    for _ in 0..8 {
        s.begin_scenario("Torn writes", 1);
        for _ in 0..6 {
            let value = random_text(&mut s.rng, 400);
            s.add_puts(0, "b", 1);
            s.add_actions([Arm(0..1, TornWrite), Call(0, put("a", &value)), Verify]);
        }
    }

    s.begin_scenario("Crashes at any point, including recovery", 1);
    for _ in 0..10 {
        add_random_requests(s, 2);
        s.add_actions([Arm(0..1, AnyWrite)]);
        s.add_traffic(1, &["a", "b", "c"], 2);
        s.add_actions([Arm(0..1, TornWrite), Call(0, put("d", "x")), Crash(0..1)]);
        s.add_actions([Arm(0..1, AnyWrite), Restart(0..1), Verify]);
    }

    s.begin_scenario("Many keys", 1);
    s.add_actions([ExpectSmallAppends, Crash(0..1)]);
}
