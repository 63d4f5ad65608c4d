// Carries a call to `kvorum learn`.
import { CALLS } from "../table.js";
import { queue } from "../turns.js";
import { zone } from "../zone.js";
import { post } from "./post.js";

const PROGRESS_EVERY_MS = 400;
/** The server refuses a lab while too many others are running. */
const labsInTurn = queue();

/** @type {Transport} */
export async function callServer(name, request, signal, { onProgress, readResponse }) {
  const { route, envelope } = CALLS[name];
  if (!route) throw new Error(`Only the static site has the call ${name}.`);
  const send = () => post(route, envelope === "log" ? { ...request, ...zone() } : request, signal, readResponse);
  if (envelope === "told") return labsInTurn(send);
  if (envelope !== "check" || !onProgress) return send();
  const poll = async () => {
    const { hold, test } = await callServer("exercise/doing", {}, undefined, {});
    if (test) onProgress(`${hold} passed, now checking: ${test}`);
  };
  const polling = setInterval(() => poll().catch(() => {}), PROGRESS_EVERY_MS);
  return send().finally(() => clearInterval(polling));
}
