// What a page can do in this deployment.
import { isHosted, live, plain } from "./deployment.js";

/** Whether calls are answered. They aren't in a plain mdBook build, or in the player of a recorded run. */
export const hasEngine = live || plain;
export const canRunJava = live;
export const canRunThreads = live;
export const canGoOffline = isHosted && "serviceWorker" in navigator;
/** Whether a link to this site works later and on other computers. That of `kvorum learn` works only while it runs. */
export const canShareLinks = !live;
/** A notebook's frame has no address, so it can't link to another page. */
export const canLinkToPages = location.protocol !== "about:";
/** Whether the `kvorum` command sees the same progress and interviews. */
export const sharesWithTerminal = live;
