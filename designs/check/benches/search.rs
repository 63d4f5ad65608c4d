//! Times the provisional and the full check of two sound designs: `cargo bench -p kvorum-design-check`.
#![expect(clippy::disallowed_methods, reason = "a benchmark reads the clock")]

use kvorum_lessons as _;

use std::time::Instant;

use kvorum_design::{DesignDrawing, SystemClaim};
use kvorum_design_check::{CheckContext, CheckEffort, ClaimVerdict, check};

fn main() -> Result<(), Box<dyn core::error::Error>> {
    for text in [include_str!("six-boxes.toml"), include_str!("design.toml")] {
        let (start, graph) = (Instant::now(), DesignDrawing::parse(text)?.read()?);
        // The full check reuses the sweep, so its time counts from the same start.
        for effort in [CheckEffort::WithoutRandomRuns, CheckEffort::default()] {
            let (mut runs, context) = (
                0,
                CheckContext {
                    effort,
                    ..CheckContext::default()
                },
            );
            for claim in &graph.drawing.claims {
                let result = check(
                    &graph,
                    &SystemClaim::parse(claim, &graph)?,
                    &context,
                    &mut || runs += 1,
                );
                // A claim that fails ends its search early, which would flatter the result.
                assert_eq!(result.status, ClaimVerdict::Holds, "{claim}");
            }
            let (boxes, seconds) = (graph.boxes.len(), start.elapsed().as_secs_f64());
            println!(
                "{boxes} boxes, {:?}: {runs} runs, {seconds:.2} s",
                context.effort
            );
        }
    }
    Ok(())
}
