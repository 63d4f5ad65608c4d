//! Tests that a call that spins or sleeps forever times out and reports its function, and that the next call still
//! works.
#![expect(clippy::disallowed_methods, reason = "a learner's file is a real file")]

use kvorum_course::call;
use kvorum_course::exercise::{Harness, Language, Raised, Value};

const PYTHON: &str = "
import time

def works() -> None:
    while True:
        pass

def waits() -> None:
    time.sleep(60)

def answers() -> int:
    return 1
";

const JAVA: &str = "
class Hangs {
    static void works() {
        while (true) {
        }
    }

    static void waits() throws InterruptedException {
        Thread.sleep(60_000);
    }

    static int answers() {
        return 1;
    }
}
";

fn ends_in(language: Language, name: &str, text: &str) {
    let folder = tempfile::tempdir().unwrap();
    let mut harness = Harness::start(language, folder.path()).unwrap();
    let file = folder.path().join(name);
    std::fs::write(&file, text).unwrap();
    harness.load(&file, None, None).unwrap().answer.unwrap();
    for step in [call!("works"), call!("waits")] {
        let reply = harness.call(&step, 0).unwrap();
        let Err(Raised::Stuck { frames }) = &reply.answer else {
            panic!("{reply:?}");
        };
        assert_eq!(frames.last().unwrap().function, step.method);
        let next = harness.call(&call!("answers"), 0).unwrap();
        assert_eq!(next.answer, Ok(Value::from(1)));
    }
}

#[test]
fn a_hung_python_call_times_out_and_the_next_call_works() {
    ends_in(Language::Python, "hangs.py", PYTHON);
}

#[test]
fn a_hung_java_call_times_out_and_the_next_call_works() {
    ends_in(Language::Java, "Hangs.java", JAVA);
}
