//! Any drawing survives being saved, and gets either an error or flows that only lead forward, apart from write-backs.

use kvorum_design::{DesignDrawing, arrows_of_steps, presets};
use proptest::collection::vec;
use proptest::prelude::*;

const ARROW_SETTINGS: [&[(&str, &str)]; 6] = [
    &[],
    &[],
    &[],
    &[("async", "on")],
    &[("label", "reads")],
    &[("label", "writes")],
];

proptest! {
    #![proptest_config(crate::seeded::cases(500))]

    #[test]
    fn any_drawing_is_saved_and_read_without_a_panic(
        kinds in vec(0..presets().len(), 1..8),
        arrows in vec((0..8_usize, 0..8_usize, 0..ARROW_SETTINGS.len()), 0..12),
        name in "[ -~é]{0,4}",
    ) {
        let (mut drawing, id) = (DesignDrawing::default(), |index: usize| format!("b{}{name}", index % (kinds.len() + 1)));
        drawing.add_box(&id(0), "client", &[]);
        for (index, kind) in kinds.iter().enumerate() {
            drawing.add_box(&id(index + 1), &presets()[*kind].name, &[]);
        }
        for (from, to, settings) in [(0, 1, 0)].into_iter().chain(arrows) {
            drawing.add_arrow(&id(from), &id(to), ARROW_SETTINGS[settings]);
        }
        prop_assert_eq!(DesignDrawing::parse(&drawing.to_toml()), Ok(drawing.clone()));
        if let Ok(graph) = drawing.read() {
            prop_assert!(!graph.reading().operations.is_empty());
            prop_assert!((graph.operations.iter().map(|it| it.fraction).sum::<f64>() - 1.0).abs() < 1e-9);
            for (position, &index) in graph.order.iter().enumerate() {
                for arrow in graph.operations.iter().flat_map(|it| arrows_of_steps(&it.flows[index])) {
                    prop_assert_eq!(graph.arrows[arrow].from, index);
                    prop_assert!(graph.arrows[arrow].is_write_back || graph.order[position + 1..].contains(&graph.arrows[arrow].to));
                }
            }
        }
    }
}
