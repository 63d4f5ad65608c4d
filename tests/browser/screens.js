// node tests/browser/screens.js SITE FOLDER: every page of the built book at three widths, light and dark, to be looked at.
// Each is photographed at its first toy or lab, unfolded.
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { launch, pagesOf } from "./programs.js";

const [site, folder] = process.argv.slice(2);
const browser = await launch();
for (const width of [360, 768, 1440]) {
  for (const colorScheme of /** @type {const} */ (["light", "dark"])) {
    const page = await browser.newPage({ viewport: { width, height: 1100 }, colorScheme, reducedMotion: "reduce" });
    for (const name of pagesOf(site)) {
      await page.goto(pathToFileURL(join(site, name)).href);
      await page.evaluate(async () => {
        const part = document.querySelector(".toy") ?? document.querySelector(".lab-run, .sandbox");
        if (!part) return;
        part.setAttribute("open", "");
        await new Promise((later) => setTimeout(later, 50));
        // Calls are answered in turn.
        await window.kvorum.modules["core/call.js"].call("run", { script: "" });
        scrollBy(0, part.getBoundingClientRect().top - 120);
      });
      await page.screenshot({ path: join(folder, `${width}-${colorScheme}-${name.replace(".html", ".png")}`) });
    }
    await page.close();
  }
}
await browser.close();
