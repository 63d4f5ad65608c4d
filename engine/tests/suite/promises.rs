//! Tests the guarantees that a cluster gives its clients. Every expectation in every script in `promises/` must hold.
//! You can also run the scripts with `kvorum run`.

use std::fs;
use std::path::Path;

use kvorum::script::{RunOptions, run};

#[test]
fn every_guarantee_script_produces_its_expected_results() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/promises");
    let (mut expectations, mut wrong) = (0, String::new());
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        let name = path.file_name().unwrap().to_str().unwrap();
        let text = fs::read_to_string(&path).unwrap();
        for step in run(name, &text, &RunOptions::default()).unwrap().steps {
            expectations += usize::from(step.expected.is_some());
            if !step.ok {
                let (line, source, printed) = (step.line, step.source, step.printed);
                let more = step.detail.or(step.expected).unwrap_or_default();
                wrong += &format!("{name}:{line}: {source} -> {printed}: {more}\n");
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong}");
    assert!(expectations > 100, "the scripts are there");
}
