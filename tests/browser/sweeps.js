// Chooses the cases of a check that repeats over the whole book. EXHAUSTIVE=1 checks all of them.
import { readFileSync } from "node:fs";
import { join } from "node:path";

export const EXHAUSTIVE = Boolean(process.env.EXHAUSTIVE || process.env.FULL);

/**
 * Returns the ways to serve a page that a file's tests repeat over, as values of `isStatic`. The two differ only inside
 * `book/modules/core`, so only an exhaustive run or BOTH_DEPLOYMENTS=1 tries both.
 * @param {"static" | "served"} usual
 */
export const deployments = (usual) =>
  EXHAUSTIVE || process.env.BOTH_DEPLOYMENTS ? [false, true] : [usual === "static"];

/**
 * Returns a few of the items, in their order, that together have every kind. An exhaustive run gets all of them.
 * @template T @param {T[]} items @param {(item: T) => string[]} kindsOf @returns {T[]}
 */
export const everyKind = (items, kindsOf) => {
  if (EXHAUSTIVE) return items;
  const chosen = new Set();
  let missing = items.map((item) => [...new Set(kindsOf(item))]);
  while (missing.some((kinds) => kinds.length > 0)) {
    const most = missing.reduce((one, other) => (other.length > one.length ? other : one));
    chosen.add(missing.indexOf(most));
    missing = missing.map((kinds) => kinds.filter((kind) => !most.includes(kind)));
  }
  return items.filter((_, at) => chosen.has(at));
};

/** Returns a page's role in the course. @param {string} name */
export const roleOf = (name) =>
  name.match(/^\d\d-(dive|cheatsheet|code|sources)\b/)?.[1] ?? (/^\d\d-/.test(name) ? "lesson" : "other");

/**
 * Returns pages that together have every role, every app and every class of block.
 * @param {string} site @param {string[]} names
 */
export const everyKindOfPage = (site, names) =>
  everyKind(names, (name) => [
    roleOf(name),
    ...(readFileSync(join(site, name), "utf8").match(/data-app="\w+|<(div|figure|pre|svg|ul) class="[^"]+/g) ?? []),
  ]);
