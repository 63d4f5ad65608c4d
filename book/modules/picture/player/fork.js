// A changed past: the script that has it, and how its end differs.

import { call } from "../../core/call.js";
import { element } from "../../core/elements.js";
import { words } from "../narrator/words.js";
import { createFilm } from "./film.js";
import { replicas } from "./replicas.js";

// How long a changed run continues after a node or a link fails, in election timeouts, so that a failover can finish.
const FAILOVER_TIMEOUTS = 6;

/** The roundest time from `at` on before anything else happens. @param {Scene} scene */
const rounded = (scene, at) => {
  const next = scene.frames.find((frame) => frame.at > at)?.at ?? (at < scene.end ? scene.end : Infinity);
  return [1e5, 1e4, 1e3].map((unit) => Math.ceil(at / unit) * unit).find((it) => it < next) ?? Math.floor(at);
};

/** @param {Scene} scene @param {Change[]} changes */
const scriptOf = (script, scene, changes) => {
  const numbers = scene.frames.filter((frame) => frame.kind === "line").map((frame) => frame.line);
  const [first, last] = [numbers[0], numbers[numbers.length - 1]];
  const lines = script.split("\n");
  const added = changes.map((_, at) => first + at);
  // What is done at the very end needs time to show.
  const failover = (scene.leaders?.election ?? 0) * FAILOVER_TIMEOUTS;
  const settled = changes.map(({ at, line }) => at + (/^(kill|isolate|oneway) /.test(line) ? failover : 0));
  const lateMs = (Math.max(...settled) - scene.end) / 1e6;
  if (lateMs >= 0) {
    lines.splice(last, 0, `run ${Math.ceil(lateMs / 1000) + 1}s`);
    added.push(last + changes.length + 1);
  }
  lines.splice(first - 1, 0, ...changes.map(({ at, line }) => `at ${at / 1e6}ms ${line}`));
  return { script: lines.join("\n"), added };
};

/** What stands at the end of a scene, by name. @param {Ran} ran */
const outcome = (ran, number, added) => {
  const whole = createFilm(ran.scenes[number], ran.steps, false);
  const { sights, at } = whole.momentAt(whole.length);
  const facts = new Map();
  for (const [index, step] of ran.steps.filter((it) => !added.includes(it.line)).entries()) {
    const answers = whole.frames.filter((it) => it.kind === "answer" && it.start.step === step);
    const own =
      step.result?.kind !== "Started" &&
      answers.find(
        ({ start: { event } }) =>
          event?.kind.toLowerCase() === step.verb && "key" in event && event.key === step.subject,
      );
    const took = own ? `, after ${words.time(own.at - own.start.at)}` : "";
    const why = words.errorOf(step.result) === "invalid-argument" ? `: ${step.detail}` : "";
    if (!step.printed.includes("\n")) facts.set(index, [step.source, step.printed + took + why]);
  }
  const { leaders } = whole.scene;
  for (const [key, named] of leaders ? whole.scene.keys.entries() : []) {
    const view = createFilm(whole.scene, ran.steps, false, { key }).momentAt(Infinity).view;
    const node = replicas.leaderOf(view);
    const [leader, mode] = [node && view?.replicas.get(node), leaders?.mode];
    const name = `${words.role({ role: "leader", term: 0 }, mode)} of ${words.key(named)}`;
    facts.set(name, [name, leader ? `n${node}, ${words.term(leader, mode)}` : "none"]);
  }
  for (const [node, sight] of sights) {
    for (const [key, held] of sight.holds.entries()) {
      const name = `${words.key(whole.scene.keys[key])} on n${node}`;
      facts.set(name, [name, words.values(held, at)]);
    }
    facts.set(`n${node}`, [`n${node}`, words.beliefs(sight).join(", ") || "nothing"]);
  }
  return facts;
};

const differences = (was, is) => {
  const row = (cell, texts) => element("tr", {}, ...texts.map((text) => element(cell, {}, text)));
  const rows = [...new Map([...was, ...is])]
    .map(([id, [name]]) => [name, ...[was, is].map((facts) => facts.get(id)?.[1] ?? "nothing")])
    .filter(([, before, after]) => before !== after);
  if (rows.length === 0)
    return element(
      "p",
      { className: "differences" },
      "Both runs end with the same responses and the same data on every node.",
    );
  const head = element("thead", {}, row("th", ["Difference", "Original run", "Changed run"]));
  return element(
    "table",
    { className: "differences" },
    head,
    element("tbody", {}, ...rows.map((texts) => row("td", texts))),
  );
};

/** A script without the results that it states: they are those of another run. @param {Step[]} steps */
const unstated = (script, steps) => {
  const lines = script.split("\n");
  for (const { line, label, source } of steps) {
    if (lines[line - 1].includes("->")) lines[line - 1] = label ? `${label}: ${source}` : source;
  }
  return lines.join("\n");
};

const run = async (original, was, number, changes, focus) => {
  const { script, added } = scriptOf(unstated(original, was.steps), was.scenes[number], changes);
  const ran = await call("run", { script, edited: true, still: false, focus });
  return { script, ran, changes, table: differences(outcome(was, number, []), outcome(ran, number, added)) };
};

export const fork = { rounded, unstated, run };
