//! The native baseline of `bindings/benches/sweep.py`. It runs the same 100 variants of a design, with no JSON or text in
//! between, and prints the sum of the p99 latencies.

use kvorum_lessons as _;

use std::error::Error;

use kvorum_design::DesignDrawing;
use kvorum_estimator::Catalog;
use kvorum_load_model::run_graph;

fn main() -> Result<(), Box<dyn Error>> {
    let mut drawing =
        DesignDrawing::parse(include_str!("../../../lessons/gallery/cache-aside.toml"))?;
    let store = drawing.box_index("db").ok_or("the design has no store")?;
    let mut p99_sum = 0.0;
    for nodes in (3..=30).step_by(3) {
        drawing.boxes[store]
            .settings
            .insert("nodes".to_owned(), nodes.to_string());
        for rate in (10_000..=100_000).step_by(10_000) {
            drawing.workload.insert("rate".to_owned(), rate.to_string());
            let run = run_graph(&drawing.read()?, Catalog::built_in())?;
            p99_sum += run.overall.p99_ms.unwrap_or_default();
        }
    }
    println!("{p99_sum}");
    Ok(())
}
