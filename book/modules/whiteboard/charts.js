// Draws a load run over time with uPlot. The charts share one cursor, and shade the periods of faults and spikes.
import { element } from "../core/elements.js";

import { aside } from "./controls.js";
import { count, latency, percent } from "./format.js";

const HEIGHT_PIXELS = 124;
/** Returns the function with which uPlot labels an axis. @param {(value: number) => string} format */
const labels = (format) => (/** @type {unknown} */ _plot, /** @type {number[]} */ ticks) => ticks.map(format);
/** The colors of the boxes in the utilization chart, which shows only this many of the busiest ones. */
const BOX_COLORS = ["--kv-disk", "--kv-held", "--kv-mended"];

/** Lists the charts. `top` is the lowest value at which a chart's axis may end. @param {LoadResult} load @param {(id: string) => string} nameOf */
const describe = ({ timeline, boxes }, nameOf) => {
  /** @param {string} label @param {string} color @param {keyof LoadMetrics} key @param {number[]} [dash] */
  const line = (label, color, key, dash) => ({ label, color, dash, values: timeline.map((it) => it[key]) });
  const served = boxes.filter((it) => it.tier !== "balancer");
  const utilizationOf = (/** @type {string} */ id) => {
    const own = served.filter((it) => it.id === id);
    return { label: nameOf(id), values: timeline.map((_, at) => Math.max(...own.map((it) => it.utilization[at]))) };
  };
  const tiers = [...new Set(served.map((it) => it.id))]
    .map(utilizationOf)
    .sort((a, b) => Math.max(...b.values) - Math.max(...a.values))
    .slice(0, BOX_COLORS.length)
    .map((it, rank) => ({ ...it, color: BOX_COLORS[rank], dash: undefined }));
  const retries = timeline.some((it) => it.retries > 0) ? [line("retries", "--kv-wrong", "retries")] : [];
  const hits = boxes.some((it) => it.tier === "cache") ? [line("cache hits", "--kv-held", "hit_ratio")] : [];
  const traffic = [
    line("sent", "--kv-soft", "offered", [5, 4]),
    line("served", "--kv-accent", "throughput"),
    ...retries,
  ];
  return [
    {
      title: "Latency",
      format: latency,
      top: 1,
      lines: [line("p50", "--kv-accent", "p50_ms"), line("p99", "--kv-mended", "p99_ms")],
    },
    { title: "Requests per second", format: count, top: 4, lines: traffic },
    {
      title: hits.length > 0 ? "Errors and cache hits" : "Errors",
      format: percent,
      top: 1,
      lines: [line("errors", "--kv-wrong", "error_ratio"), ...hits],
    },
    { title: "Utilization of the busiest node", format: percent, top: 1, lines: tiers },
  ];
};

/** The caller must have loaded uPlot. @param {(id: string) => string} nameOf @param {(moment?: number) => void} onCursor */
export function createCharts(nameOf, onCursor) {
  const box = element("div", { className: "wb-charts", role: "group", ariaLabel: "The run over time" });
  /** @type {any[]} */
  let plots = [];
  // A canvas can't use the theme's variables, so an element resolves them.
  const resolve = (/** @type {string} */ variable) => {
    box.style.outlineColor = `var(${variable})`;
    return getComputedStyle(box).outlineColor;
  };

  /** @param {LoadResult} load @param {ReturnType<typeof describe>[number]} chart @param {number} index */
  const draw = (load, { title, format, top, lines }, index) => {
    const highest = lines.map(({ values }) => Math.max(...values.map(Number)));
    const ariaLabel = lines
      .map(({ label }, at) => `The highest value of ${label} is ${format(highest[at])}.`)
      .join(" ");
    const paper = element("div", { role: "img", ariaLabel });
    const keys = lines.map(({ label, color }) => {
      const key = element("span", {}, label);
      key.style.setProperty("--tone", `var(${color})`);
      return key;
    });
    box.append(element("figure", {}, element("figcaption", {}, element("b", {}, title), ...keys), paper));
    const axis = { stroke: () => resolve("--kv-soft"), font: '12px "Open Sans", sans-serif', ticks: { show: false } };
    const shadeEvents = (/** @type {any} */ plot) => {
      const { ctx, bbox } = plot;
      ctx.save();
      [ctx.fillStyle, ctx.globalAlpha] = [resolve("--kv-wrong"), 0.12];
      for (const event of load.events) {
        const [from, to] = [event.start_seconds, event.end_seconds].map((it) => plot.valToPos(it, "x", true));
        ctx.fillRect(from, bbox.top, to - from, bbox.height);
      }
      ctx.restore();
    };
    const showCursor = (/** @type {any} */ { cursor: { idx } }) => {
      for (const [at, { label, values }] of lines.entries())
        keys[at].textContent = typeof values[idx] === "number" ? `${label} ${format(values[idx])}` : label;
      if (index === 0) onCursor(idx ?? undefined);
    };
    const options = {
      width: paper.clientWidth,
      height: HEIGHT_PIXELS,
      padding: [8, 16, 0, 0],
      legend: { show: false },
      cursor: { y: false, drag: { x: false }, sync: { key: "load" } },
      scales: {
        x: { time: false, range: [0, load.overall.end_seconds] },
        y: { range: [0, Math.max(top, ...highest) * 1.08] },
      },
      axes: [
        { ...axis, size: 22, space: 44, grid: { show: false }, values: labels((it) => `${it} s`) },
        {
          ...axis,
          size: 52,
          space: 22,
          grid: { stroke: () => resolve("--kv-hair"), width: 0.5 },
          values: labels(format),
        },
      ],
      series: [
        {},
        ...lines.map(({ color, dash }) => ({
          stroke: () => resolve(color),
          dash,
          width: 1.75,
          points: { show: false },
        })),
      ],
      hooks: { drawAxes: [shadeEvents], setCursor: [showCursor] },
    };
    return new window.kvorum.Plot(
      options,
      [load.timeline.map((it) => it.end_seconds), ...lines.map((it) => it.values)],
      paper,
    );
  };

  const redraw = () => {
    for (const plot of plots) plot.setSize({ width: plot.root.parentElement.clientWidth, height: HEIGHT_PIXELS });
  };
  new ResizeObserver(redraw).observe(box);
  // The theme is a class of the root element.
  new MutationObserver(redraw).observe(document.documentElement, { attributeFilter: ["class"] });

  return {
    box,
    /** @param {LoadResult | undefined} load */
    show(load) {
      for (const plot of plots) plot.destroy();
      box.replaceChildren(load ? "" : aside("The charts appear when the design can run."));
      plots = load ? describe(load, nameOf).map((chart, index) => draw(load, chart, index)) : [];
    },
  };
}
