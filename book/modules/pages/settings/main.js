// The settings page: export and import, the other versions of drafts, and reset.

import { call } from "../../core/call.js";
import { element } from "../../core/elements.js";
import { parts } from "../../study/parts.js";
import { resetSection } from "./reset-section.js";
import { transferSection } from "./transfer-section.js";
import { versionsSection } from "./versions-section.js";

const root = /** @type {HTMLElement} */ (document.querySelector('[data-app="settings"]'));

export async function start() {
  const [versions, reset] = [element("div", {}, versionsSection()), element("div")];
  const refreshVersions = async () => versions.replaceChildren(versionsSection());
  // Exporting works even if the study module can't be loaded.
  root.replaceChildren(parts.heading("Export and import"), await transferSection(refreshVersions), versions, reset);
  await parts.screen(reset, async () => {
    const { lessons } = await call("study/progress", {});
    return [resetSection(lessons, refreshVersions)];
  });
  document.getElementById(location.hash.slice(1))?.scrollIntoView();
}
