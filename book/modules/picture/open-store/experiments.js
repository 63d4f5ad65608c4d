// The user's own requests and faults, as a list of moves. Rust turns the list into a script and explains each move, and the
// script runs again from its start. So the list can be undone, kept, and replayed on an edited store.

import { call } from "../../core/call.js";
import { element } from "../../core/elements.js";
import { queue } from "../../core/turns.js";
import { aside, div, openDialog, textButton, whenChanged } from "../../whiteboard/controls.js";
import { words } from "../narrator/words.js";
import { record } from "./calls.js";
import { summarizeLines } from "./chapters.js";
import { CLIENT, readRecording } from "./recording.js";
import { storyOf } from "./story.js";

const WORD_CHARACTERS_MAX = 16;

const OTHER_NODE = "To choose another node, select it in the picture first";
/** Each put suggests another value, so that a replica that misses one looks different. */
const VALUES = ["eggs", "tea", "rice", "jam", "soup"];

/**
 * @param {HTMLElement} root @param {ReturnType<typeof import("./picture.js").createStorePicture>} picture
 * @param {OpenStoreOptions & { play(recording: StoreRecording, steps: StoreStep[]): void, fail(error: Error): void, invitation: string }} host
 */
export function createExperiments(root, picture, { id, experiment: kept, play, fail, invitation }) {
  const inTurn = queue();
  /** The store that the moves run on. @type {{ store: StoreDescription, text: string, end?: StoreSight } | undefined} */
  let session;
  const saved = kept?.get();
  let moves = saved?.store === id ? saved.moves : [];
  /** The latest run of the moves, and its design. @type {{ text?: string, moves: PlayedMove[] }} */
  let played = { moves: [] };
  const { nameOf } = picture;

  /** Describes where the key is when a run ends. @param {StoreRecording} recording @param {StoreSight} sight */
  const describeEnd = ({ keyName }, { nodes }) => {
    const values = [...new Set(nodes.map((it) => it.value).filter(Boolean))];
    const clauses = values.map((value) => {
      const holders = nodes.filter((it) => it.value === value).map((it) => it.node);
      const held = value === "tombstone" ? `a tombstone for ${keyName}` : `${keyName} = ${value}`;
      return `${words.nodes(holders)} ${holders.length > 1 ? "have" : "has"} ${held}.`;
    });
    return clauses.join(" ") || `No running node has ${keyName}.`;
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
      const ran = await record(script, true);
      if (own !== session) return;
      const recording = readRecording(script, ran, last?.key ?? store.key);
      const { scene, length } = recording.film;
      if (isAdded && (scene.is_cut || scene.keys.every((it) => it.name !== last?.key)))
        throw new Error("This run has no room for more keys or steps. Choose “More”, and then “Start over”.");
      [moves, played, own.end] = [wanted, { text, moves: results }, recording.sightAt(length)];
      kept?.set({ store: id, moves });

      /** @param {PlayedMove} move @returns {StoreStep} */
      const stepOf = ({ first_line, last_line, caption, reply }) => ({
        place: recording.placeAfter(last_line),
        caption,
        ...(reply ? summarizeLines(recording, first_line, last_line) : { trips: [] }),
      });
      const where = describeEnd(recording, own.end);
      if (last && isAdded) {
        // A day has too many background messages to play one by one.
        const steps = wanted.at(-1)?.kind === "day" ? [] : storyOf(recording, last.first_line);
        // The summary takes the place of the response's own step.
        if (steps.at(-1)?.trips[0]?.to === CLIENT) steps.pop();
        return play(recording, [...steps, stepOf(last)]);
      }
      const changed = results[reply?.changed ?? -1];
      const history = `Your ${words.counted(moves.length, "move")} ran again.`;
      const caption = last ? `${history} ${reply?.difference || where}` : `${where} ${invitation}`;
      play(recording, [...(changed ? [stepOf(changed)] : []), { place: length, caption, trips: [] }]);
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
  const isDown = () => nodes().some((it) => it.node === picture.chosen() && it.state === "down");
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
      [
        `All links out of the zone of ${nameOf(from)}`,
        new Set(session?.end?.layout.members.map((it) => it[1])).size > 1,
        () => cause("zone"),
      ],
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
      picture.forgetChoice();
      return run((moves) => moves);
    },
    stop() {
      session = undefined;
    },
    show() {
      /** @type {Element} */ (crash.lastElementChild).textContent =
        `${isDown() ? "Restart" : "Crash"} ${nameOf(picture.chosen())}`;
      cut.hidden = via.hidden = nodes().length < 2;
      heal.hidden = !session?.end?.moment.faults.some((it) => it.groups);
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
