//! An estimate may be a range, and an ambiguous one is asked again.

use kvorum_interviewer::cost::{check_estimate, estimate_questions};
use kvorum_interviewer::{estimates, scenario};

fn read(id: &str, text: &str) -> Result<f64, String> {
    let questions = estimate_questions(scenario::find("kv").unwrap());
    let question = questions.iter().find(|one| one.id == id).unwrap();
    estimates::read(question, text).map(Option::unwrap)
}

#[test]
fn a_range_is_read_as_a_number_between_its_ends() {
    for (id, text, low, high) in [
        ("peak_reads", "150k-200k", 150e3, 200e3),
        ("peak_reads", "150-200k", 150e3, 200e3),
        ("peak_reads", "about 150k – 200k per second", 150e3, 200e3),
        ("peak_reads", "between 150,000 and 200,000", 150e3, 200e3),
        ("peak_reads", "800-2k", 800.0, 2e3),
        ("data", "8 to 12 TB", 8e12, 12e12),
        ("data", "800GB-1.2TB", 8e11, 1.2e12),
        ("nodes", "50..60 nodes", 50.0, 60.0),
    ] {
        let value = read(id, text).unwrap();
        assert!(low < value && value < high, "{text}: {value}");
    }
}

#[test]
fn a_single_number_keeps_its_value() {
    for text in [
        "150k",
        "150,000",
        "1.5e5",
        "~150k/s",
        "0.15M",
        "150 thousand",
    ] {
        assert_eq!(read("peak_reads", text), Ok(150e3), "{text}");
    }
}

#[test]
fn an_ambiguous_number_is_rejected() {
    for text in [
        "150k 200k",
        "150k or 200k",
        "150k/200k",
        "150k, 200k",
        "1,5k",
        "150.000",
        "200k-150k",
        "1-1M",
        "1k-2k-3k",
        "150k-",
    ] {
        assert!(read("peak_reads", text).is_err(), "{text}");
    }
}

#[test]
fn a_node_count_gets_the_stated_factor_of_two() {
    let scenario = scenario::find("kv").unwrap();
    for (nodes, is_close) in [(24.0, false), (30.0, true), (110.0, true), (120.0, false)] {
        let check = check_estimate(scenario, None, "nodes", nodes).unwrap();
        assert_eq!(check.ok, is_close, "{check:?}");
    }
}
