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

fn add_awkward_strings(s: &mut ScenarioWriter) {
    for text in AWKWARD {
        let requests = [
            put(text, text),
            get(text),
            cas(text, None, "x"),
            cas(text, Some(text), text),
        ];
        s.add(requests.map(|request| Call(0, request)));
    }
}

fn add_random_calls(s: &mut ScenarioWriter, count: usize) {
    for _ in 0..count {
        let request = s.random_request(&["a", "b", "c"]);
        s.add([Call(0, request)]);
    }
}

pub(super) fn store(s: &mut ScenarioWriter) {
    s.begin("Put, get and delete", 1);
    s.add(
        [
            put("a", "x"),
            get("a"),
            get("b"),
            put("a", "x"),
            put("b", "y"),
        ]
        .map(|it| Call(0, it)),
    );
    s.add(
        [
            delete("a"),
            get("a"),
            delete("a"),
            delete("c"),
            put("a", "z"),
        ]
        .map(|it| Call(0, it)),
    );

    s.begin("Compare-and-set", 1);
    for from in [Some("x"), Some(""), None, None, Some("y"), Some("x")] {
        s.add([Call(0, cas("a", from, "x")), Call(0, get("a"))]);
    }
    s.add([delete("a"), cas("a", Some("x"), "y"), cas("a", None, "z")].map(|it| Call(0, it)));

    s.begin("Unusual keys and values", 1);
    add_awkward_strings(s);

    s.begin("Random requests from several clients", 1);
    add_random_calls(s, 30);
    for _ in 0..5 {
        let requests = [(); 4].map(|()| Start(0, s.random_request(&["a", "b"])));
        s.add(requests);
        s.add([Run(20)]);
    }
}

pub(super) fn write_ahead_log(s: &mut ScenarioWriter) {
    s.begin("Restarts between requests", 1);
    for request in [
        put("a", "x"),
        cas("a", Some("x"), "y"),
        cas("a", Some("x"), "z"),
        delete("a"),
        put("a", "w"),
    ] {
        s.add([Call(0, request), Crash(0..1), Verify]);
    }
    add_awkward_strings(s);
    s.add([Crash(0..1), Restart(0..1), Crash(0..1)]);

    s.begin("A crash right after a reply", 1);
    for request in [put("a", "x"), cas("a", Some("x"), "y"), delete("a")] {
        s.add([
            Call(0, get("a")),
            Arm(0..1, MissingFsync),
            Call(0, request),
            Crash(0..1),
            Verify,
        ]);
    }
    s.add([Start(0, put("a", "z")), Call(0, get("a")), Crash(0..1)]);

    // Several short runs are cheaper than a long one, because every restart replays the log.
    for _ in 0..8 {
        s.begin("Torn writes", 1);
        for _ in 0..6 {
            let value = random_text(&mut s.rng, 400);
            s.add_puts(0, "b", 1);
            s.add([Arm(0..1, TornWrite), Call(0, put("a", &value)), Verify]);
        }
    }

    s.begin("Crashes at any point, including recovery", 1);
    for _ in 0..10 {
        add_random_calls(s, 2);
        s.add([Arm(0..1, AnyWrite)]);
        s.add_traffic(1, &["a", "b", "c"], 2);
        s.add([Arm(0..1, TornWrite), Call(0, put("d", "x")), Crash(0..1)]);
        s.add([Arm(0..1, AnyWrite), Restart(0..1), Verify]);
    }

    s.begin("Many keys", 1);
    s.add([ExpectSmallAppends, Crash(0..1)]);
}
