// Downloads the plan as a calendar file.
import { element, kvorum } from "../kvorum.js";

/** A browser may still be reading the file when the click returns. */
const FILE_LIFETIME_MS = 60_000;

export async function downloadCalendar() {
  // The address of `kvorum learn` works only while it runs, so the events don't link to it.
  const home = kvorum.live ? null : new URL("index.html", location.href).href;
  /** @type {{ text: string }} */
  const { text } = await kvorum.study("export", { calendar: true, home });
  const href = URL.createObjectURL(new Blob([text], { type: "text/calendar" }));
  element("a", { href, download: "kvorum-plan.ics" }).click();
  setTimeout(() => URL.revokeObjectURL(href), FILE_LIFETIME_MS);
}
