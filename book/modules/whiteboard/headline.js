// Chooses the headline, which states the worst thing that the design's users experience.
import { capitalized, count, latency, percent, sentence } from "./format.js";

/** A window in which more of the requests fail counts as an outage, as it does in the load model. */
const ERROR_RATIO_MAX = 0.001;
const [SLOW_MS, HIGH_UTILIZATION, LASTING_WINDOWS] = [500, 0.8, 4];
/** An outage has eased if its last error ratio is below this fraction of its worst. */
const EASED_FRACTION = 0.5;

/** @typedef {{ nameOf(id: string): string, describe(action: string): string, tables?: TableReview[] }} HeadlineWords */

/**
 * Returns the highest error ratio that lasts, with its window. Timeouts end in bursts, so one window can overstate it.
 * @param {LoadMetrics[]} timeline @param {(window: LoadMetrics) => number} ratioOf @returns {[number, LoadMetrics]}
 */
export function worstErrors(timeline, ratioOf) {
  const ratios = timeline.map(ratioOf);
  const lasting = ratios.map((_, at) => Math.min(...ratios.slice(Math.max(0, at - LASTING_WINDOWS + 1), at + 1)));
  const values = Math.max(...lasting) > Math.max(ERROR_RATIO_MAX, Math.max(...ratios) / 2) ? lasting : ratios;
  const worst = Math.max(...values);
  return [worst, timeline[values.indexOf(worst)]];
}

/** Returns a clause such as " while Redis is down" for a moment of the run. @param {LoadResult} load @param {number} seconds @param {HeadlineWords} words */
function circumstanceAt({ events }, seconds, { describe }) {
  const begun = events.filter((it) => it.start_seconds < seconds);
  // A request that started during an event can time out just after it.
  const active = begun.filter((it) => seconds <= it.end_seconds + 2);
  if (active.length > 0) return ` while ${active.map((it) => describe(it.text)).join(" and ")}`;
  const last = begun.at(-1);
  return last ? ` after ${describe(last.text).replace(/ is /, " was ")}` : "";
}

/** Lists what the load run found, worst first. @param {LoadResult} load @param {HeadlineWords} words @returns {BoardHeadline[]} */
function loadFindings(load, words) {
  const { timeline, backlogs, bottleneck, events, recovery_seconds: recovery } = load;
  const { nameOf, tables = [] } = words;
  /** @type {BoardHeadline[]} */
  const found = [];
  /** @param {BoardTone} tone @param {string} text */
  const add = (tone, text, detail = "") => found.push({ tone, text, detail });
  const trouble = { space: "is full", key: "has a hot key" }[bottleneck.resource] ?? "is overloaded";
  const isOverloaded = bottleneck.utilization >= 1;
  // A scan either overloads its store, or times out.
  const suspects = tables.filter((it) => (isOverloaded ? it.store === bottleneck.id : events.length === 0));
  const scanned = suspects.find((it) => it.problems.some(({ kind }) => kind === "scan"));
  const strain = isOverloaded ? `${nameOf(bottleneck.id)} ${trouble}` : "";
  const overload = scanned ? `reads scan the table ${scanned.name}` : strain;

  /** @param {LoadMetrics} window */
  const errorRatio = (window) => window.error_ratio - window.limited_ratio;
  const [failed, failing] = worstErrors(timeline, errorRatio);
  if (failed > ERROR_RATIO_MAX) {
    const when = circumstanceAt(load, failing.end_seconds, words);
    const [lasting] = worstErrors(timeline.slice(-LASTING_WINDOWS), errorRatio);
    // For example, reads fail until a failover ends, and writes keep failing after it.
    const hasEased = recovery === null && lasting > ERROR_RATIO_MAX && lasting < failed * EASED_FRACTION;
    const end =
      recovery === null
        ? `${hasEased ? `About ${percent(lasting)}` : "Requests"} are still failing when the run ends.`
        : `The errors stop ${Math.ceil((events[0]?.start_seconds ?? 0) + recovery)} s into the run.`;
    const cause = when && overload ? `${sentence(overload)} ` : "";
    const hasFailedOver =
      recovery !== null && events.some((it) => it.end_seconds >= (timeline.at(-1)?.end_seconds ?? 0));
    const share = `${hasEased ? "Up to " : hasFailedOver ? "At first, " : ""}${percent(failed)}`;
    add("bad", `${share} of requests fail${when || (overload && `, because ${overload}`)}`, cause + end);
  }
  const lost = backlogs.reduce((sum, it) => sum + it.lost, 0);
  if (lost >= 1) add("bad", `About ${count(lost)} acknowledged messages are lost`);
  if ((load.unreplicated_writes ?? 0) >= 1)
    add("bad", `About ${count(load.unreplicated_writes ?? 0)} acknowledged writes are only in the failed region`);
  for (const { id, consumer } of backlogs.filter((it) => it.is_growing))
    add(
      "bad",
      `Writes take effect later and later, because ${nameOf(consumer)} can't keep up`,
      `The backlog in ${nameOf(id)} is still growing when the run ends.`,
    );

  const [rejected, limited] = worstErrors(timeline, (it) => it.limited_ratio);
  if (rejected > ERROR_RATIO_MAX)
    add(
      "warning",
      `The rate limiter rejects ${percent(rejected)} of requests${circumstanceAt(load, limited.end_seconds, words)}`,
    );
  const slowest = timeline.reduce((worst, it) => ((it.p99_ms ?? 0) > (worst.p99_ms ?? 0) ? it : worst));
  if ((slowest.p99_ms ?? 0) >= SLOW_MS) {
    const when = circumstanceAt(load, slowest.end_seconds, words);
    add(
      "warning",
      `Requests are slow${when}: p99 reaches ${latency(slowest.p99_ms ?? 0)}`,
      overload && sentence(overload),
    );
  }
  const during = events.length > 0 ? ` while ${events.map((it) => words.describe(it.text)).join(" and ")}` : "";
  const noErrors = `${failed > ERROR_RATIO_MAX / 100 ? "Almost no" : "No"} requests fail`;
  const success = noErrors + during;
  const [backlog] = backlogs.filter((it) => it.peak >= 1).sort((a, b) => b.peak - a.peak);
  if (backlog)
    add(
      "warning",
      `Writes are delayed${during}`,
      `${noErrors}, but up to ${count(backlog.peak)} messages wait in ${nameOf(backlog.id)}.`,
    );
  // The run is too short to show a partition's growth, or the time that a split takes.
  for (const { name, problems } of tables)
    for (const { kind, text } of problems.filter((it) => ["large", "split"].includes(it.kind)))
      add("warning", `${success}, but ${name} has a ${kind === "large" ? "large partition" : "busy key"}`, text);
  const busiest = bottleneck.id
    ? `${nameOf(bottleneck.id)} is the busiest box, at ${percent(bottleneck.utilization)} of its capacity.`
    : "";
  if (bottleneck.utilization >= HIGH_UTILIZATION)
    add("warning", `${success}, but there is little headroom`, capitalized(busiest));
  add("good", success, capitalized(busiest));
  return found;
}

/** @param {BoardResult} result @param {HeadlineWords} words @returns {BoardHeadline & { check?: BoardCheck }} */
export function headlineOf({ load, checks, overview, status, error }, words) {
  const failed = overview?.headline ? checks[overview.order[0]] : undefined;
  if (error) return { tone: "bad", text: "The run didn't finish", detail: sentence(error) };
  if (!load && status === "canceled") return { tone: "neutral", text: "You canceled the run" };
  if (!load)
    return { tone: "neutral", text: "Running your design…", detail: "First under load, and then with failures." };
  const [worst] = loadFindings(load, words);
  if (worst.tone === "bad")
    return failed ? { ...worst, detail: `${worst.detail} “${capitalized(failed.label)}” also fails.` } : worst;
  if (failed) {
    // A counterexample has its own faults, so the effect of the user's failures is a separate finding.
    const detail =
      load.events.length > 0 && failed.example
        ? `Separately, ${sentence(worst.text).replace(/^./, (it) => it.toLowerCase())}`
        : (failed.brief?.cause ?? failed.brief?.text);
    // A lone requirement's name says more than "1 of 1" does.
    const text = checks.length > 1 ? overview?.headline?.replace(/\.$/, "") : undefined;
    return { tone: "bad", text: text ?? `“${capitalized(failed.label)}” fails`, detail, check: failed };
  }
  const open = checks.filter((it) => it.status !== "passed");
  if (worst.tone === "warning" || checks.length === 0) return worst;
  if (open.length === 0)
    return {
      ...worst,
      text: `${worst.text}, and ${checks.length === 1 ? "the requirement holds" : "all requirements hold"}`,
    };
  // The headline is never green while a requirement has no final result.
  const isProvisional = open.every((it) => it.status === "provisional");
  const progress = isProvisional ? "No counterexample so far. Still searching…" : "Checking the requirements…";
  if (status === "running") return { ...worst, tone: "neutral", detail: progress };
  const gap = open[0].status === "provisional" ? "isn't fully tested" : "isn't tested";
  return { tone: "warning", text: `${worst.text}, but “${open[0].label}” ${gap}`, detail: open[0].detail };
}
