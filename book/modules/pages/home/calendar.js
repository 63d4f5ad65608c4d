// Downloads the plan as a calendar file.
import { kvorum } from "../../kvorum.js";

export async function downloadCalendar() {
  // The address of `kvorum learn` works only while it runs, so the events don't link to it.
  const home = kvorum.live ? null : new URL("index.html", location.href).href;
  /** @type {{ text: string }} */
  const { text } = await kvorum.study("export", { calendar: true, home });
  kvorum.saveFile("kvorum-plan.ics", "text/calendar", text);
}
