// The user's own requests and faults, as a list of moves. Rust turns the list into a script and explains each move, and the
// script runs again from its start. So the list can be undone, kept, and replayed on an edited store.

import { call } from "../../core/call.js";
import { element } from "../../core/elements.js";
import { queue } from "../../core/turns.js";
import { words } from "../../picture/narrator/words.js";
import { aside, div, openDialog, textButton, whenChanged } from "../controls.js";
import { runOfScenes } from "./runs.js";

const WORD_CHARACTERS_MAX = 16;

const OTHER_NODE = "To choose another node, select it in the picture first";
/** Each put suggests another value, so that a replica that misses one looks different. */
const VALUES = ["eggs", "tea", "rice", "jam", "soup"];

/** Returns the lens for a move. Without one, the store's architecture decides. @param {StoreMove[]} moves @param {SceneFrame | undefined} frame @returns {SceneLens | undefined} */
function lensFor(moves, frame) {
  const kinds = moves.map((it) => it.kind);
  if (kinds.at(-1) === "join") return "ring";
  if (kinds.at(-1) === "load" || frame?.nodes.length === 1) return "inside";
  const hasConflict =
    kinds.includes("skew") || kinds.includes("delete") || frame?.nodes.some((it) => it.values.length > 1);
  return hasConflict ? "versions" : undefined;
}

/**
 * @param {HTMLElement} root @param {ReturnType<typeof import("./picture.js").createStorePicture>} picture
 * @param {OpenStoreOptions & { play(run: StoreRun, labels: undefined, isAtRest: boolean): void, fail(error: Error): void, invitation: string }} host
 */
export function createExperiments(root, picture, { id, experiment: kept, play, fail, invitation }) {
  const inTurn = queue();
  /** The store that the moves run on. @type {{ store: StoreDescription, text: string, end?: SceneFrame } | undefined} */
  let session;
  const saved = kept?.get();
  let moves = saved?.store === id ? saved.moves : [];
  /** The latest run of the moves, and its design. @type {{ text?: string, moves: PlayedMove[] }} */
  let played = { moves: [] };
  const { nameOf } = picture;

  /** Describes where the key is when a run ends. @param {string} key @param {SceneFrame} frame */
  const describeEnd = (key, { nodes }) => {
    /** @param {SceneNode} node */
    const holding = ({ values, is_down }) =>
      values[0]?.is_tombstone
        ? `a tombstone for ${key}`
        : !is_down && values[0]?.text && `${key} = ${values.map((it) => it.text).join(" and ")}`;
    const clauses = [...new Set(nodes.map(holding).filter(Boolean))].map((held) => {
      const holders = nodes.filter((it) => holding(it) === held).map((it) => it.node);
      return `${words.nodes(holders)} ${holders.length > 1 ? "have" : "has"} ${held}.`;
    });
    return clauses.join(" ") || `No running node has ${key}.`;
  };

  /** Runs a changed list of moves. Only a move that was just added plays in detail. @param {(moves: StoreMove[]) => StoreMove[]} change */
  const run = (change) => {
    const own = session;
    return inTurn(async () => {
      if (!own || own !== session) return;
      const [wanted, { store, text }] = [change(moves), own];
      const earlier_text = played.text === text ? undefined : played.text;
      const reply =
        wanted.length > 0
          ? await call("board/experiment", { text, store: id, moves: wanted, earlier_text })
          : undefined;
      const { script, moves: results } = reply?.run ?? { script: store.script, moves: [] };
      const [last, isAdded] = [results.at(-1), wanted.length > moves.length];
      if (isAdded && last?.is_impossible) throw new Error(last.caption);
      const [key, changed] = [last?.key ?? store.key, isAdded ? last : results[reply?.changed ?? -1]];
      const ending = { first_line: changed ? changed.last_line + 1 : script.split("\n").length + 1, caption: "" };
      const steps = [
        ...(changed ? [{ first_line: changed.first_line, caption: changed.caption }] : []),
        ...(isAdded ? [] : [ending]),
      ];
      const scenes = await call("scenes", {
        script,
        key,
        lens: lensFor(wanted, last?.scene),
        steps,
        inside_node: picture.chosen(),
      });
      if (own !== session) return;
      const end = scenes.steps[scenes.steps.length - 1];
      [moves, played, own.end] = [wanted, { text, moves: results }, end.frame];
      kept?.set({ store: id, moves });
      if (!isAdded) {
        const [where, history] = [
          describeEnd(key, end.frame),
          `Your ${words.counted(moves.length, "move")} ran again.`,
        ];
        [end.claim, end.caption] = [null, last ? `${history} ${reply?.difference || where}` : `${where} ${invitation}`];
      }
      play(runOfScenes(scenes, steps, script), undefined, !last);
    }).catch((error) => {
      if (own !== session) return;
      fail(error);
      // Moves from a link may not fit the store at all, and the store must still open.
      if (!own?.end && moves.length > 0) run(() => []).then(() => fail(error));
    });
  };
  /** @param {MoveKind} kind @param {Omit<StoreMove, "kind">} [details] */
  const add = (kind, details) => run((moves) => [...moves, { kind, ...details }]);
  /** Causes a fault on the selected node. @param {MoveKind} kind @param {number} [other] */
  const cause = (kind, other) => add(kind, { node: picture.chosen(), other });

  /** @param {string} label @param {string} value */
  const field = (label, value) =>
    element("input", {
      type: "text",
      ariaLabel: label,
      title: label,
      placeholder: label,
      value,
      required: true,
      maxLength: WORD_CHARACTERS_MAX,
      autocapitalize: "off",
    });
  const [keyField, valueField, via] = [
    field("Key", "cart"),
    field("Value", VALUES[0]),
    element("select", { ariaLabel: "Coordinator" }),
  ];
  /** @param {"put" | "get" | "delete" | "edit"} verb */
  const send = (verb) => {
    const hasValue = verb === "put" || verb === "edit";
    if (!keyField.reportValidity() || (hasValue && !valueField.reportValidity())) return;
    const [key, value, through] = [keyField.value, valueField.value, via.value];
    if (hasValue && VALUES.includes(value)) valueField.value = VALUES[(VALUES.indexOf(value) + 1) % VALUES.length];
    return add(verb, { key, value: hasValue ? value : undefined, node: Number(through) || undefined });
  };

  const nodes = () => session?.end?.nodes ?? [];
  const isDown = () => nodes().some((it) => it.node === picture.chosen() && it.is_down);
  const crash = textButton("Crash", () => cause(isDown() ? "restart" : "crash"));
  crash.title = OTHER_NODE;
  /** @param {string} title @param {[label: string, isOffered: unknown, run: () => unknown][]} choices @param {Children} more */
  const choose = (title, choices, ...more) => {
    const buttons = choices
      .filter((it) => it[1])
      .map(([label, , work]) =>
        textButton(
          label,
          () => {
            dialog.close();
            work();
          },
          "is-outlined",
        ),
      );
    const dialog = openDialog(root, title, ...buttons, nodes().length > 1 ? aside(`${OTHER_NODE}.`) : "", ...more);
    dialog.classList.add("is-aside");
  };
  const cut = textButton("Cut a link", () => {
    const from = picture.chosen();
    /** @type {Parameters<typeof choose>[1]} */
    const links = nodes().map(({ node }) => [
      `Between ${nameOf(from)} and ${nameOf(node)}`,
      node !== from,
      () => cause("link", node),
    ]);
    choose("Cut a link", [
      ...links,
      [`All links of ${nameOf(from)}`, true, () => cause("cut")],
      [`All links out of the zone of ${nameOf(from)}`, session?.end?.has_zones, () => cause("zone")],
    ]);
  });
  const heal = textButton("Heal", () => {
    cut.focus();
    return add("heal");
  });
  const wait = textButton("Wait", () => add("wait"));
  wait.title = "Let failure detection, elections and hinted handoff finish. No other move passes much time";
  const more = textButton("More", () => {
    const name = nameOf(picture.chosen());
    const history = played.moves.map(({ label, reply, is_impossible }) =>
      element("li", {}, label, reply ? ` → ${reply}` : is_impossible ? " (impossible on this store)" : ""),
    );
    choose(
      "More to try",
      [
        ["Undo the last move", moves.length, () => run((moves) => moves.slice(0, -1))],
        ["Start over", moves.length, () => run(() => [])],
        [`Read ${keyField.value}, and then write ${valueField.value}`, true, () => send("edit")],
        [`Delete ${keyField.value}`, true, () => send("delete")],
        ["Write many other values", true, () => add("load")],
        [`Destroy the disk of ${name}`, true, () => cause("wipe")],
        [`Set the clock of ${name} ahead`, true, () => cause("skew")],
        ["Wait a day, so that hints expire", session?.store.architecture === "leaderless", () => add("day")],
      ],
      moves.length > 0 ? element("ol", { ariaLabel: "Moves so far" }, ...history) : "",
    );
  });
  const box = div(
    "os-experiments",
    div(
      "",
      keyField,
      "=",
      valueField,
      textButton("Put", () => send("put")),
      textButton("Get", () => send("get")),
      via,
    ),
    div(
      "",
      crash,
      cut,
      heal,
      wait,
      textButton("Add a node", () => add("join")),
      more,
    ),
  );
  Object.assign(box, { role: "group", ariaLabel: "Try the store" });
  valueField.onkeydown = ({ key }) => void (key === "Enter" && send("put"));
  const rebuild = whenChanged();

  return {
    box,
    /** Plays the moves so far on a new cluster. @param {StoreDescription} store @param {string} text Its design. */
    start(store, text) {
      session = { store, text };
      return run((moves) => moves);
    },
    stop() {
      session = undefined;
    },
    show() {
      /** @type {Element} */ (crash.lastElementChild).textContent =
        `${isDown() ? "Restart" : "Crash"} ${nameOf(picture.chosen())}`;
      cut.hidden = via.hidden = nodes().length < 2;
      heal.hidden = nodes().every((it) => it.side === nodes()[0].side && it.cut_from.length === 0);
      const names = nodes().map(({ node }) => [`via ${nameOf(node)}`, `${node}`]);
      // An edit or a new node keeps the chosen coordinator.
      if (names.length === 0) return;
      rebuild(names, () => {
        const options = names.map(([label, value]) => new Option(label, value, false, value === via.value));
        via.replaceChildren(new Option("via any", ""), ...options);
      });
    },
  };
}
