//! Tests that one learner object can be passed as an argument to another, in both languages.
#![expect(clippy::disallowed_methods, reason = "a learner's file is a real file")]

use kvorum_course::call;
use kvorum_course::exercise::{Harness, Language, Value};

const PYTHON: &str = "
class Counts:
    def __init__(self, name: str) -> None:
        self.counts = {name: 1}

    def merge(self, other: 'Counts') -> dict[str, int]:
        return {**other.counts, **self.counts}
";

const JAVA: &str = "
import java.util.*;

class Counts {
    final Map<String, Integer> counts = new HashMap<>();

    Counts(String name) {
        counts.put(name, 1);
    }

    Map<String, Integer> merge(Counts other) {
        Map<String, Integer> merged = new LinkedHashMap<>(other.counts);
        merged.putAll(counts);
        return merged;
    }
}
";

#[test]
fn an_object_can_be_passed_to_another_and_a_returned_map_is_ordered() {
    let folder = tempfile::tempdir().unwrap();
    for (language, name, text) in [
        (Language::Python, "counts.py", PYTHON),
        (Language::Java, "Counts.java", JAVA),
    ] {
        let mut harness = Harness::start(language, folder.path()).unwrap();
        let file = folder.path().join(name);
        std::fs::write(&file, text).unwrap();
        harness.load(&file, Some("Counts"), None).unwrap();
        let steps = [
            call!("new", "n1").on(1),
            call!("new", "n2").on(2),
            call!("merge", Value::Object(2)).on(1),
        ];
        let answers = steps.map(|step| harness.call(&step, step.on).unwrap().answer);
        let counts = ["n1", "n2"].map(|name| (name.into(), 1.into()));
        assert_eq!(answers[2], Ok(Value::Map(counts.into())), "{language:?}");
    }
}
