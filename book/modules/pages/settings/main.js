// The settings page: export and import, the other versions of drafts, and reset.
import { element, kvorum } from "../../kvorum.js";
import { transferSection } from "./transfer-section.js";

const root = /** @type {HTMLElement} */ (document.querySelector('[data-app="settings"]'));

async function start() {
  await kvorum.load("modules/study/parts.js", "modules/core/work/main.js");
  const { parts, work } = kvorum;
  const [versions, reset] = [element("div", {}, work.versionsSection()), element("div")];
  const refreshVersions = async () => versions.replaceChildren(work.versionsSection());
  // Exporting works even if the study module can't be loaded.
  root.replaceChildren(parts.heading("Export and import"), await transferSection(refreshVersions), versions, reset);
  await parts.screen(reset, async () => {
    const { lessons } = await kvorum.study("progress");
    return [work.resetSection(lessons, refreshVersions)];
  });
  document.getElementById(location.hash.slice(1))?.scrollIntoView();
}

kvorum.appStarted = start();
