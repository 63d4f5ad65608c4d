// A dial with all of its positions, from `book/src/dial/`.

interface Dial {
  control: string;
  goal: string;
  insight: string;
  positions: DialPosition[];
  /** The index of the first position that meets the goal. */
  goal_index: number;
  /** `site` is what to call a node's zone, and `notes` has the word in a card's corner, by names such as "n1". */
  scene: { lens: SceneLens; is_cropped: boolean; site: string | null; notes: Record<string, string> } | null;
}

interface DialPosition {
  label: string;
  meets_goal: boolean;
  caption: string;
  gauges: Gauge[];
  /** Rows of cards, each with arrows to the next row. */
  cards: DialCard[][];
  scene: { names: string[]; frame: SceneFrame } | null;
}

interface Gauge {
  kind: "bar" | "cells" | "columns";
  title: string;
  /** The value with its unit. */
  text: string;
  value: number;
  /** The end of the scale, which is the same at every position. */
  max: number;
  /** The highest good value, and the text beside its line. */
  limit: [value: number, text: string] | null;
  per_node: number[];
}

interface DialCard {
  title: string;
  items: [text: string, state: "plain" | "right" | "wrong" | "lost"][];
}
