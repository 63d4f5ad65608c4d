// The whiteboard's headline about a load run. These tests run its script in Node.js.
import assert from "node:assert/strict";
import { test } from "node:test";
import { headlineOf } from "../../book/modules/whiteboard/headline.js";

/** Returns the headline of a run in which a zone is down. @param {number[]} ratios @param {number | null} recovery */
const headlineFor = (ratios, recovery = null) => {
  /** The headline reads only these fields. @type {any} */
  const load = {
    timeline: ratios.map((error_ratio, at) => ({ error_ratio, limited_ratio: 0, end_seconds: at + 1 })),
    events: [{ text: "zone 1 is down", start_seconds: 0, end_seconds: ratios.length }],
    backlogs: [],
    bottleneck: { utilization: 0.1 },
    recovery_seconds: recovery,
  };
  const { text, detail } = headlineOf(/** @type {any} */ ({ load, checks: [] }), { nameOf: String, describe: String });
  return [text, detail];
};

test("an outage that eases after a failover has both of its error rates", () => {
  assert.deepEqual(headlineFor([...Array(6).fill(0.7), ...Array(6).fill(0.1)]), [
    "Up to 70% of requests fail while zone 1 is down",
    "About 10% are still failing when the run ends.",
  ]);
});

test("a steady outage has one error rate", () => {
  assert.deepEqual(headlineFor(Array(12).fill(0.7)), [
    "70% of requests fail while zone 1 is down",
    "Requests are still failing when the run ends.",
  ]);
});

test("errors that a failover ends don't seem to last", () => {
  assert.deepEqual(headlineFor([...Array(6).fill(0.2), ...Array(6).fill(0)], 6), [
    "At first, 20% of requests fail while zone 1 is down",
    "The errors stop 6 s into the run.",
  ]);
});
