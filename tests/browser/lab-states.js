// Compares a lab's pictures with a second run of its script, in which `lab_states.py` reads the nodes themselves.
import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";

const pathOf = (/** @type {string} */ path) => fileURLToPath(new URL(path, import.meta.url));

/** Returns the engine's state after each line, and at each of the `moments`. */
const statesOf = (script, keys, moments) =>
  JSON.parse(
    execFileSync(process.env.PYTHON ?? pathOf("../../.venv/bin/python"), [pathOf("lab_states.py")], {
      input: JSON.stringify({ script, keys, moments }),
      encoding: "utf8",
      maxBuffer: Infinity,
    }),
  );

/** Reads what a scene draws. It runs in the page. @param {Element} scene */
export function readScene(scene) {
  /** A chip's tag, such as "(old)", isn't a part of its value. @param {Element} it */
  const textOf = (it) => it.querySelector("text")?.firstChild?.textContent ?? "";
  const chips = [...scene.querySelectorAll(".scene-bands .scene-chip:not(.is-struck)")];
  const cards = [...scene.querySelectorAll("[data-seat]")];
  const rowTop = Math.max(...cards.map((it) => it.getBoundingClientRect().top)) - 20;
  const seats = cards.map((seat) => {
    const { left, right } = seat.getBoundingClientRect();
    const isBelow = (/** @type {Element} */ it) =>
      left < it.getBoundingClientRect().x + 9 && it.getBoundingClientRect().x + 9 < right;
    return {
      name: seat.getAttribute("data-seat"),
      isDown: !!seat.querySelector(".is-down"),
      isAbsent: !!seat.querySelector(".is-absent"),
      header: [...seat.querySelectorAll(":scope > text")].map((it) => it.textContent).join(" "),
      chips: [...seat.querySelectorAll(".scene-chip:not(.is-gone)")].map(textOf),
      isInLog: !!seat.textContent?.includes("(in log)"),
      log: seat.getBoundingClientRect().top < rowTop ? [] : chips.filter(isBelow).map(textOf),
    };
  });
  return {
    seats,
    client: [...scene.querySelectorAll(".scene-client text")].map((it) => it.textContent).join(" → "),
    lens: [...scene.querySelectorAll(".scene-lens text, .scene-bands text")].map((it) => it.textContent),
  };
}

/** A text that is too long for its place ends with an ellipsis. @param {string} drawn @param {string} real */
const isShownAs = (drawn, real) => (drawn.endsWith("…") ? real.startsWith(drawn.slice(0, -1)) : drawn === real);

/** Returns the claims of one card. Each has its words, a test of the engine's state, and whether it waits for an fsync. */
function claimsOfSeat({ name, isDown, header, chips, isInLog, log }, key) {
  const claims = [[isDown ? "is down" : "is up", (state) => isDown === !state.nodes[name]]];
  if (isDown) return claims;
  const held = (state) => state.nodes[name]?.[key];
  // While a partition moves, its report leaves out the replica that is joining or has just left.
  const isMoving = (state) => !state.source && state.nodes[name] && !held(state).role;
  const term = header.match(/ t(\d+)/)?.[1];
  if (key && term)
    claims.push([`is in term ${term}`, (state) => isMoving(state) || held(state)?.term === Number(term)]);
  if (key && /leader|primary/.test(header)) claims.push(["leads", (state) => /leader|primary/.test(held(state)?.role)]);
  for (const entry of log.filter((it) => key && /^#\d+ t\d+$/.test(it)))
    claims.push([`logs ${entry}`, (state) => isMoving(state) || held(state)?.log?.[entry]]);
  const values = [];
  for (const chip of chips) {
    const [hinted, belief] = [
      chip.match(/^for (.*)/)?.[1],
      chip.match(/^(?:(\S+)(?: is)? dead|suspects (\S+)|thinks (\S+) is up)$/),
    ];
    if (hinted)
      for (const it of hinted.split(","))
        claims.push([chip, (state) => new RegExp(`${name} keeps \\d+ for ${it}`).test(state.hints)]);
    else if (belief) {
      const opinion = belief[1] ? "dead" : belief[2] ? "suspect" : "alive";
      for (const it of (belief[1] ?? belief[2] ?? belief[3]).split(","))
        claims.push([chip, (state) => new RegExp(`^${it} +${opinion}`, "m").test(state.members[name])]);
    } else if (!/vote|^refused by /.test(chip)) values.push(chip);
  }
  if (values.length === 0) return claims;
  const drawn = values.filter((it) => !["nothing", "deleted"].includes(it));
  const matches = (state) => {
    const { values: real, log: entries = {} } = held(state) ?? {};
    if (isInLog) return Object.values(entries).some((it) => it.includes(drawn[0] ?? "delete"));
    if (!real) return false;
    if (drawn.length === real.length) return drawn.every((one) => real.some((it) => isShownAs(one, it)));
    // Siblings can share a chip, and a set's members do.
    const [joined, count] = [drawn.join(", ").replaceAll(" | ", ", "), drawn[0]?.match(/ ×(\d+)$/)?.[1]];
    if (count) return real.length === Number(count) && real.every((it) => joined === `${it} ×${count}`);
    return [real, real.toReversed(), real.toSorted()].some((it) => isShownAs(joined, it.join(", ")));
  };
  return [...claims, [`has ${values.join(", ")}${isInLog ? " in its log" : ""}`, matches, true]];
}

/** Returns the claims of a picture. `ended` is the state after the line that it shows the end of. */
function claimsOf({ seats, client, lens }, key, ended) {
  const nodes = seats.filter((it) => /^n\d+$/.test(it.name) && !it.isAbsent);
  const claims = nodes.flatMap((seat) =>
    claimsOfSeat(seat, key).map(([text, ...rest]) => [`${seat.name} ${text}`, ...rest]),
  );
  const files = lens.join().match(/(\d+) SSTables?,/)?.[1];
  if (files && !nodes[0].isDown)
    claims.push([`${files} SSTables`, (state) => state.storage.includes(` sstables ${files} `)]);
  const [, read, result] = client.match(/(?:^|: )get (\S+) → (.*)/) ?? [];
  if (result && `${ended?.source} `.startsWith(`get ${read} `)) {
    const real = ended?.printed.startsWith("error")
      ? ["error", "timeout"]
      : [ended?.printed, ended?.printed.replace(/[()]/g, "")];
    claims.push([`the client gets ${result}`, () => real.some((it) => isShownAs(result, it))]);
  }
  return claims;
}

/** Several events can have the same time, and a frame can be between them. So it may match the state just before or after. */
const SLACK_NS = 1;
/** A picture shows a value once it is durable, but the engine's memtable has it one fsync earlier. */
const FSYNC_NS = 300_000;

/**
 * Returns the number of claims in a lab's frames that the engine's states can decide, and the false ones.
 * @param {string} script
 * @param {{ at: number, line: number, next?: number, isEnd: boolean, key?: string, picture: any }[]} frames
 */
export function compareFrames(script, frames) {
  const keys = [...new Set(frames.flatMap((it) => it.key ?? []))];
  const moments = frames.flatMap(({ at }) => [at - FSYNC_NS, at - SLACK_NS, at + SLACK_NS]);
  const [states, wrong] = [statesOf(script, keys, moments), new Set()];
  let count = 0;
  for (const { at, line, next, isEnd, key, picture } of frames) {
    const earliest = isEnd ? line : states.findLast((it) => it.line < line)?.line;
    const near = states.filter(
      (it) => it.line >= earliest && it.line < (next ?? Infinity) && Math.abs(it.at - at) <= SLACK_NS,
    );
    if (!near.some((it) => it.line >= line)) continue;
    const unsynced = states.filter((it) => at - FSYNC_NS <= it.at && it.at <= at);
    const ended = isEnd ? near.find((it) => it.line === line && it.source) : undefined;
    for (const [text, holds, isSynced] of claimsOf(picture, key, ended)) {
      count += 1;
      if (![...near, ...(isSynced ? unsynced : [])].some(holds))
        wrong.add(`${isEnd ? "after" : "in"} line ${line}, ${key}: ${text}`);
    }
  }
  return { count, wrong: [...wrong] };
}

/** Compares the last picture of a lab about placement with the result of its line. Its dots are a sample of the keys. */
export function comparePlacement(script, { line }, [first, last]) {
  const { source, printed, nodes } = statesOf(script, [], []).find((it) => it.line === line);
  const percent = Number(printed.match(/moved ([\d.]+)%/)[1]);
  const [, moved, sampled] = last.lens
    .join()
    .match(/◆ (\d+) of (\d+)/)
    .map(Number);
  const present = (/** @type {any} */ it) => `${it.seats.filter((it) => !it.isAbsent).map((it) => it.name)}`;
  const deviation = Math.sqrt((percent * (100 - percent)) / sampled);
  const claims = {
    "the nodes are the cluster's": present(last) === `${[...Object.keys(nodes), source.split(" ")[2]]}`,
    "no key has moved at first": !first.lens.join().includes("◆"),
    "the caption has the result": last.caption.includes(`${percent}%`),
    "the sample moves as the keys do": Math.abs((100 * moved) / sampled - percent) < 2 * deviation,
  };
  return { count: Object.keys(claims).length, wrong: Object.keys(claims).filter((it) => !claims[it]) };
}
