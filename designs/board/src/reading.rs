//! Describes a design as it was understood, for the page and for `--json`.

use kvorum_design::{ArrowIndex, format_percent};
use kvorum_load_model::{TableReview, review_tables};
use serde::Serialize;

use crate::RunnableDesign;

#[derive(Serialize)]
pub(crate) struct BoardReading {
    workload: String,
    boxes: Vec<BoxReading>,
    operations: Vec<BoardOperation>,
    notes: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    tables: Option<Vec<TableReview>>,
}

#[derive(Serialize)]
struct BoxReading {
    id: String,
    text: String,
    /// The names of its parts, if it is an open store.
    #[serde(skip_serializing_if = "Option::is_none")]
    parts: Option<Vec<String>>,
}

/// The path of one operation.
#[derive(Serialize)]
struct BoardOperation {
    title: String,
    name: String,
    /// Its fraction of all requests, and that fraction as the title prints it.
    fraction: f64,
    percent: String,
    steps: Vec<OperationStep>,
}

#[derive(Serialize)]
struct OperationStep {
    text: String,
    /// The IDs of the boxes at the two ends of each arrow that the step follows.
    arrows: Vec<[String; 2]>,
}

impl BoardReading {
    pub(crate) fn new(runnable: &RunnableDesign<'_>) -> Self {
        let (graph, reading) = (&runnable.graph, runnable.graph.reading());
        let ends = |arrow| [graph.source(arrow), graph.target(arrow)].map(|it| it.id.clone());
        let step = |(text, arrows): (String, Vec<ArrowIndex>)| OperationStep {
            text,
            arrows: arrows.into_iter().map(ends).collect(),
        };
        let operations = reading.operations.into_iter().map(|it| BoardOperation {
            title: it.title,
            name: it.name,
            fraction: it.fraction,
            percent: format_percent(it.fraction),
            steps: it.steps.into_iter().map(step).collect(),
        });
        let describe_box = |(index, (id, text)): (usize, _)| {
            let parts = graph.boxes[index].is_open().then(|| {
                let parts = graph.store_parts(index).into_iter();
                parts.map(|it| it.part.name.clone()).collect()
            });
            BoxReading { id, text, parts }
        };
        Self {
            workload: reading.workload,
            boxes: Vec::from_iter(reading.boxes.into_iter().enumerate().map(describe_box)),
            operations: operations.collect(),
            notes: reading.notes,
            tables: (!graph.tables.is_empty()).then(|| review_tables(graph, runnable.catalog)),
        }
    }
}
