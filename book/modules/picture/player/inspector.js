// What the reader has clicked on, looked into; and what can be done to it at this moment.

import { button, div, element, listItems } from "../../core/elements.js";
import { narrator } from "../narrator/narrator.js";
import { words } from "../narrator/words.js";
import { describeStore } from "./stores.js";

const HELD_FOR = "100ms";
const bar = (...children) => div("kv-controls kv-bar", ...children);
const list = (lines) => element("ul", {}, ...listItems(lines));
const title = (text) => element("strong", {}, text);
const word = (text) => (/^[\w:.]+$/.test(text) ? text : JSON.stringify(text));

/** @param {Key | undefined} key */
const putForm = (node, key, hasLeaders, change) => {
  const field = element("input", { type: "text", value: "jam", size: 6, ariaLabel: "Value to write" });
  const terms = `${key?.table ? ` table=${word(key.table)}` : ""}${key?.is_register && !hasLeaders ? " if=any" : ""}`;
  const put = () => change([`put ${word(key?.name ?? "cart")} ${word(field.value)}${terms} via n${node}`]);
  return element("span", {}, button("Put", put), " ", field);
};

/** @param {Scene} scene @param {PartitionView} view */
const ofReplica = (node, scene, view) => {
  const [replica, mode] = [view.replicas.get(node), scene.leaders?.mode];
  if (!replica && scene.leaders?.is_exercise) return [`reports no state for ${view.partition}`];
  if (!replica) return [`has no replica of ${view.partition}, so it forwards that partition's requests`];
  const { votes, last, commit, base } = replica;
  const vote = words.vote(replica, scene) + (votes.length > 0 ? ` (${votes.map((it) => `n${it}`).join(", ")})` : "");
  const log = [
    `last log index ${last}`,
    mode === "raft" && `commit index ${commit}`,
    base > 1 && `snapshot through ${base}`,
  ];
  const standing = [`${view.partition}: ${words.role(replica, mode, view)}`, words.term(replica, mode), vote];
  /** @param {string} title @param {LogCell[]} entries */
  const listed = (title, entries) =>
    entries.length > 0
      ? `${title}: ${entries.map((it) => `#${it.index} ${it.text} (${words.term(it, mode)})`).join(", ")}`
      : [];
  const refused = replica.refusals.length > 0 ? `refused by ${words.nodes(replica.refusals)}` : [];
  const state = [standing, log].map((parts) => parts.filter(Boolean).join(", "));
  return state.concat(refused, listed("log", replica.entries), listed("discarded", replica.discarded));
};

/** @param {Film} film @param {Moment} moment */
const ofNode = (node, film, moment, key, change) => {
  const { scene } = film;
  const sight = moment.sights.get(node);
  const faults = moment.faults.filter((fault) => fault.node === node);
  const isDown = faults.some((fault) => fault.kind === "kill");
  const states = film.stores.get(node) ?? [];
  const store = states.findLast((it) => it.place <= moment.place);
  const facts = [
    ...faults.map((fault) => `${narrator.describe(fault)}, at ${words.time(fault.at)}`),
    ...(moment.view ? ofReplica(node, scene, moment.view) : []),
    ...(sight?.holds.map((held, at) => `${words.key(scene.keys[at])}: ${words.versions(held, moment.at)}`) ?? []),
    ...(sight ? words.beliefs(sight) : []),
    ...(store ? describeStore(store, scene.are_stores_cut && store === states.at(-1)) : []),
  ];
  const others = scene.nodes.filter((other) => other !== node).sort((a, b) => a - b);
  const peer = element(
    "select",
    { ariaLabel: "Node to disconnect from" },
    new Option("all"),
    ...others.map((it) => new Option(`n${it}`)),
  );
  const cut = () =>
    change(
      peer.value === "all" ? [`isolate n${node}`] : [`oneway n${node} ${peer.value}`, `oneway ${peer.value} n${node}`],
    );
  const deeds = isDown
    ? [button("Restart", () => change([`restart n${node}`]))]
    : [button("Kill", () => change([`kill n${node}`])), putForm(node, scene.keys[key], scene.leaders, change)];
  if (others.length > 0) deeds.push(element("span", {}, button("Disconnect from", cut), " ", peer));
  if (moment.faults.some((fault) => fault.groups)) deeds.push(button("Heal the network", () => change(["heal"])));
  return [
    title(`n${node} at ${words.time(moment.at)}${isDown ? " (last state before it went down)" : ""}`),
    list(facts),
    bar(...deeds),
  ];
};

/** @param {Frame} message */
const ofMessage = (message, change) => {
  const { id, label, node, to, text, versions, at, end, phrase } = message;
  const after = end && `after ${words.time(end.at - at)}`;
  const fate = end
    ? { arrive: `arrives ${after}`, lose: `is lost ${after}: ${end.text}` }[end.kind]
    : "is still in flight when the script ends";
  return [
    title(`m${id}: “${label}” from n${node} to n${to}`),
    list([
      ...(phrase ? [`${narrator.describe(message)}.`] : []),
      versions.length > 0 ? `${text}: ${words.versions(versions, at)}` : text,
      `The message is sent at ${words.time(at)} and ${fate}.`,
    ]),
    // As it leaves: later it may wait on a held link, or before a paused node.
    bar(
      button("Drop message", () => change([`drop m${id}`], at)),
      button(`Delay by ${HELD_FOR}`, () => change([`delay m${id} ${HELD_FOR}`], at)),
    ),
  ];
};

/** @param {Frame} mark */
const ofMark = (mark) => {
  if (mark.fields) return [title(narrator.describe(mark)), list(mark.fields.split("\n").slice(1))];
  const { line, source, printed, expected, ok, detail } = (mark.start ?? mark).step;
  if (line === 0) return [`${narrator.describe(mark)}.`];
  if (mark.kind === "replica" || mark.kind === "store")
    return [title(`Line ${line}: `), element("code", {}, source), list([mark.text])];
  const facts = [printed && `result: ${printed}`, !ok && expected && `expected: ${expected}`, detail];
  return [title(`Line ${line}: `), element("code", {}, source), list(facts.filter(Boolean))];
};

/** @type {(chosen: Chosen | undefined, film: Film, moment: Moment, key: number, change: ChangePast) => Children} */
export const inspect = (chosen, film, moment, key, change) => {
  const { is_read_only } = film.scene;
  // The last part of each view has the buttons that change the run.
  const allowed = (parts) => (is_read_only ? parts.slice(0, -1) : parts);
  if (chosen?.node) return allowed(ofNode(chosen.node, film, moment, key, change));
  if (chosen?.message) return allowed(ofMessage(chosen.message, change));
  if (chosen?.mark) return ofMark(chosen.mark);
  return [
    element(
      "span",
      { className: "kv-aside" },
      is_read_only
        ? "Click a message to see its contents."
        : "Click a node to look inside it, or click a node or a message to inject a failure.",
    ),
  ];
};
