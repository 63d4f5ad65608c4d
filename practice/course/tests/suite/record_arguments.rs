//! Tests that the harness converts record arguments to the learner's own classes and to seeded random number
//! generators, in both languages.
#![expect(clippy::disallowed_methods, reason = "a learner's file is a real file")]

use kvorum_course::exercise::{Harness, Language, Value};
use kvorum_course::{call, record};

const PYTHON: &str = "
from dataclasses import dataclass

@dataclass(frozen=True)
class Reply:
    node: str
    version: int
    values: list[str]

def oldest(replies: list[Reply]) -> Reply:
    return min(replies, key=lambda reply: reply.version)

def draw(rng) -> int:
    return rng.randint(3, 3)
";

const JAVA: &str = "
import java.util.*;

class Replies {
    record Reply(String node, int version, List<String> values) {}

    static Reply oldest(List<Reply> replies) {
        return Collections.min(replies, Comparator.comparing(Reply::version));
    }

    static int draw(Random rng) {
        return rng.nextInt(1) + 3;
    }
}
";

#[test]
fn a_record_is_passed_as_an_object_and_returned_as_its_fields() {
    let folder = tempfile::tempdir().unwrap();
    for (language, name, text) in [
        (Language::Python, "replies.py", PYTHON),
        (Language::Java, "Replies.java", JAVA),
    ] {
        let mut harness = Harness::start(language, folder.path()).unwrap();
        let file = folder.path().join(name);
        std::fs::write(&file, text).unwrap();
        assert_eq!(
            harness.load(&file, None, None).unwrap().answer,
            Ok(Value::Nothing)
        );
        let old = record!("Reply", "n2", 3, vec!["milk"]);
        let replies = vec![record!("Reply", "n1", 4, Vec::<&str>::new()), old.clone()];
        let reply = harness.call(&call!("oldest", replies), 0).unwrap();
        assert_eq!(reply.answer, Ok(old.with_records_as_lists()));
        let drawn = harness.call(&call!("draw", record!("Random", 7)), 0);
        assert_eq!(drawn.unwrap().answer, Ok(3.into()));
    }
}
