//! Reads the elements of an Excalidraw file or clipboard. Every field is optional, because versions and generators differ.

use serde_json::Value;

use super::geometry::{Bounds, Point, rotate};
use super::too_large;
use crate::drawing::DrawingError;

/// The maximum number of elements in a scene, apart from deleted ones. A library icon has dozens.
const ELEMENTS_MAX: usize = 4000;
/// The maximum number of points that are kept of a path.
const PATH_POINTS_MAX: usize = 16;
/// The maximum number of nested groups that are read for one element.
const GROUPS_MAX: usize = 8;
/// The maximum distance from the origin along each axis. It keeps every computed distance finite.
const SCENE_PIXELS_MAX: f64 = 1e9;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ElementKind {
    /// A rectangle, an ellipse, a diamond, an image, a freehand stroke or a closed line.
    Shape,
    Frame,
    Text,
    Arrow,
    Line,
}

pub(super) struct SceneElement<'a> {
    pub(super) id: &'a str,
    pub(super) kind: ElementKind,
    pub(super) bounds: Bounds,
    /// Whether the file gives a position. Without one, the element is at the origin.
    pub(super) is_placed: bool,
    pub(super) text: &'a str,
    /// The ID of the shape or arrow that a text is bound to.
    pub(super) container: Option<&'a str>,
    /// The IDs of the element's groups, from the inside out.
    pub(super) groups: Vec<&'a str>,
    /// The points of an arrow or a line. There are at least two, and the only head is at the last.
    pub(super) path: Vec<Point>,
    /// The IDs of the elements that the two ends of the path are bound to.
    pub(super) bindings: [Option<&'a str>; 2],
    pub(super) is_directed: bool,
    pub(super) is_dashed: bool,
}

impl SceneElement<'_> {
    /// Returns the start of the path for side 0, and its end for side 1.
    pub(super) fn end(&self, side: usize) -> Point {
        self.path[side * (self.path.len() - 1)]
    }
}

pub(super) fn read_elements(scene: &Value) -> Result<Vec<SceneElement<'_>>, DrawingError> {
    let elements = scene["elements"].as_array().ok_or_else(|| {
        DrawingError::new("the JSON has no list of elements; in Excalidraw, save the scene to a file or copy its shapes")
    })?;
    let live = || elements.iter().filter(|it| it["isDeleted"] != true);
    if live().count() > ELEMENTS_MAX {
        return Err(too_large(ELEMENTS_MAX, "elements"));
    }
    Ok(live().map(read_element).collect())
}

fn parse_number(value: &Value) -> Option<f64> {
    let number = value
        .as_f64()
        .or_else(|| value.as_str()?.trim().parse().ok());
    number.filter(|it| it.is_finite())
}

fn read_element(json: &Value) -> SceneElement<'_> {
    let number = |value: &Value| {
        parse_number(value)
            .unwrap_or(0.0)
            .clamp(-SCENE_PIXELS_MAX, SCENE_PIXELS_MAX)
    };
    let list = |name: &str| json[name].as_array().map_or(&[][..], Vec::as_slice);
    let text = [
        &json["originalText"],
        &json["text"],
        &json["label"]["text"],
        &json["name"],
    ];
    let text = text
        .into_iter()
        .filter_map(Value::as_str)
        .find(|it| !it.trim().is_empty())
        .unwrap_or("");
    let (x, y) = (number(&json["x"]), number(&json["y"]));
    let mut path = Vec::from_iter(
        list("points")
            .iter()
            .map(|it| [x + number(&it[0]), y + number(&it[1])]),
    );
    if path.len() < 2 {
        path = vec![
            [x, y],
            [x + number(&json["width"]), y + number(&json["height"])],
        ];
    }
    let enclose = |points: &[Point]| {
        points
            .iter()
            .map(|it| Bounds::at(*it))
            .fold(Bounds::at(points[0]), Bounds::union)
    };
    let Bounds { min, max } = enclose(&path);
    let turn = |point: Point| rotate(point, Bounds { min, max }.center(), number(&json["angle"]));
    let bounds = enclose(&[min, max, [min[0], max[1]], [max[0], min[1]]].map(turn));
    let (step, last) = (path.len().div_ceil(PATH_POINTS_MAX), path[path.len() - 1]);
    let mut path = Vec::from_iter(
        path[..path.len() - 1]
            .iter()
            .step_by(step)
            .chain([&last])
            .map(|it| turn(*it)),
    );
    let is_closed = path.len() > 2 && Bounds::at(path[0]).gap(Bounds::at(turn(last))) < 8.0;
    let kind = match json["type"].as_str().unwrap_or("") {
        "text" => ElementKind::Text,
        "arrow" => ElementKind::Arrow,
        "line" if !is_closed => ElementKind::Line,
        "frame" | "magicframe" => ElementKind::Frame,
        _ => ElementKind::Shape,
    };
    let binding = |name: &str, short: &str| {
        json[name]["elementId"]
            .as_str()
            .or(json[short]["id"].as_str())
    };
    let mut bindings = [
        binding("startBinding", "start"),
        binding("endBinding", "end"),
    ];
    let has_tail = json["startArrowhead"].is_string();
    let has_head = json
        .get("endArrowhead")
        .map_or(kind == ElementKind::Arrow, Value::is_string);
    if has_tail && !has_head {
        path.reverse();
        bindings.reverse();
    }
    SceneElement {
        id: json["id"].as_str().unwrap_or(""),
        kind,
        bounds,
        is_placed: parse_number(&json["x"])
            .and(parse_number(&json["y"]))
            .is_some(),
        text,
        container: json["containerId"].as_str(),
        groups: list("groupIds")
            .iter()
            .filter_map(Value::as_str)
            .take(GROUPS_MAX)
            .collect(),
        path,
        bindings,
        is_directed: has_tail != has_head,
        is_dashed: matches!(json["strokeStyle"].as_str(), Some("dashed" | "dotted")),
    }
}
