//! Times 60-second load runs on 100 nodes, and on 20 and 200 boxes: `cargo bench -p kvorum-load-model`.
#![expect(
    clippy::disallowed_methods,
    reason = "a benchmark reads the clock and its own memory use"
)]

use kvorum_lessons as _;

use std::error::Error;
use std::hint::black_box;
use std::time::{Duration, Instant};

use kvorum_design::DesignDrawing;
use kvorum_estimator::Catalog;
use kvorum_load_model::run_graph;

const RUNS: usize = 7;
/// The boxes of one cell, each with its machines at a million requests per second.
const CELL: [(&str, usize); 6] = [
    ("service", 180),
    ("cache", 9),
    ("raft", 90),
    ("queue", 9),
    ("worker", 36),
    ("search", 36),
];

/// Draws a client and a load balancer in front of as many cells as `boxes` allows. One store fails for a while.
fn draw_cells(boxes: usize) -> DesignDrawing {
    let (mut drawing, cells) = (DesignDrawing::default(), (boxes - 2) / CELL.len());
    drawing.workload.insert("rate".to_owned(), "1M".to_owned());
    drawing.events.push("20s..30s: fail search0".to_owned());
    drawing.add_box("users", "client", &[]);
    drawing.add_box("balancer", "balancer", &[]);
    drawing.add_arrow("users", "balancer", &[]);
    for cell in 0..cells {
        let ids = CELL.map(|(kind, _)| format!("{kind}{cell}"));
        for (id, (kind, nodes)) in ids.iter().zip(CELL) {
            drawing.add_box(
                id,
                kind,
                &[(
                    "nodes",
                    &nodes.div_ceil(cells).next_multiple_of(3).to_string(),
                )],
            );
        }
        drawing.add_arrow("balancer", &ids[0], &[]);
        for (from, to) in [(0, 1), (0, 2), (0, 3), (3, 4), (4, 5)] {
            drawing.add_arrow(&ids[from], &ids[to], &[]);
        }
    }
    drawing
}

fn median_time(drawing: &DesignDrawing) -> Result<Duration, Box<dyn Error>> {
    let mut times = Vec::new();
    for _ in 0..RUNS {
        let start = Instant::now();
        black_box(run_graph(&drawing.read()?, Catalog::built_in())?);
        times.push(start.elapsed());
    }
    times.sort();
    Ok(times[RUNS / 2])
}

fn main() -> Result<(), Box<dyn Error>> {
    println!("Each time is the median of {RUNS} runs.");
    let mut design = DesignDrawing::parse(include_str!("design.toml"))?;
    for rate in ["1M", "10M"] {
        design.workload.insert("rate".to_owned(), rate.to_owned());
        println!(
            "100 nodes, {rate} requests per second: {:.0?}",
            median_time(&design)?
        );
    }
    let (small, large) = (
        median_time(&draw_cells(20))?,
        median_time(&draw_cells(200))?,
    );
    println!("20 boxes, 1M requests per second: {small:.0?} (target: 500ms)");
    println!(
        "200 boxes: {large:.0?}, or {:.1} times as long (target: 15)",
        large.div_duration_f64(small)
    );
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    if let Some(peak) = status.lines().find_map(|line| line.strip_prefix("VmHWM:")) {
        println!("peak memory: {} (target: 200 MB)", peak.trim());
    }
    Ok(())
}
