// Times the frames while a box is dragged in a design of 50 boxes, and while that design's claims are being checked.
// Usage: node tests/browser/drag-time.js. It reads KVORUM, CHROMIUM and SITE as programs.js describes.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { linkTo, middleOfBox } from "./boards.js";
import { host, launch, staticSite } from "./programs.js";

const [CHAINS, MOVES, RADIUS_PIXELS] = [12, 60, 120];
const chains = Array.from({ length: CHAINS }, (_, at) =>
  ["service", "queue", "worker", "store"].map((it) => [`${it}-${at}`, it]),
);
const boxes = [["users", "client"], ["lb", "balancer"], ...chains.flat()];
const design = `claims = ["durable", "at least once", "highly available"]
arrows = ${JSON.stringify(["users -> lb", ...chains.map((chain) => ["lb", ...chain.map(([id]) => id)].join(" -> "))])}
[boxes]
${boxes.map(([id, kind]) => `${id} = "${kind}"`).join("\n")}
`;

const folder = mkdtempSync(join(tmpdir(), "kvorum-drag-time-"));
const [site, browser] = [await host(staticSite(folder)), await launch({ isTimed: true })];
try {
  const page = await browser.newPage({ viewport: { width: 1366, height: 650 } });
  await page.goto(site.home + linkTo(design));
  await page.locator(".wb-figure").first().waitFor({ timeout: 300_000 });
  // Frame times depend on what else the machine is doing, but the page's own processor time doesn't.
  const session = await page.context().newCDPSession(page);
  await session.send("Performance.enable", { timeDomain: "threadTicks" });
  const busyMs = async () => {
    const { metrics } = await session.send("Performance.getMetrics");
    return 1000 * Number(metrics.find((it) => it.name === "TaskDuration")?.value);
  };
  for (const id of ["worker-5", "lb"]) {
    const { x, y } = await middleOfBox(page, id);
    await page.mouse.move(x, y);
    await page.mouse.down();
    const recording = await page.evaluateHandle(() => {
      const times = [];
      const record = (time) => times.push(time) && requestAnimationFrame(record);
      requestAnimationFrame(record);
      return times;
    });
    const before = await busyMs();
    for (let move = 1; move <= MOVES; move += 1) {
      const angle = (move / MOVES) * 1.5 * Math.PI;
      await page.mouse.move(x + RADIUS_PIXELS * Math.sin(angle), y + RADIUS_PIXELS * (1 - Math.cos(angle)));
    }
    const [perMove, times] = [((await busyMs()) - before) / MOVES, await recording.jsonValue()];
    const isChecking = (await page.locator(".whiteboard").getAttribute("aria-busy")) === "true";
    await page.mouse.up();
    if ((await middleOfBox(page, id)).x > x - RADIUS_PIXELS / 2)
      throw new Error(`The box ${id} didn't follow the mouse.`);
    const gaps = times
      .slice(1)
      .map((time, at) => time - times[at])
      .sort((a, b) => a - b);
    const at = (part) => `${gaps[Math.floor(part * (gaps.length - 1))].toFixed(1)} ms`;
    const arrows = await page.locator(`[data-arrow~="${id}"]`).count();
    console.log(
      `${boxes.length} boxes, dragging one with ${arrows} arrows${isChecking ? " during a check" : ""}: ` +
        `${perMove.toFixed(1)} ms of the main thread per move, median frame ${at(0.5)}, 95th percentile ${at(0.95)}, slowest of ${gaps.length} ${at(1)}`,
    );
  }
} finally {
  await browser.close();
  site.close();
  rmSync(folder, { recursive: true, force: true });
}
