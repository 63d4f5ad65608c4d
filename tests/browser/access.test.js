// Who can use `kvorum learn` when the server cannot verify the caller's account, as on macOS and Windows.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer as createWebServer } from "node:http";
import { connect, createServer } from "node:net";
import { test } from "node:test";
import { learn, open } from "./served.js";

const UNVERIFIED = { KVORUM_REQUIRE_TOKEN: "1" };
const PAGE = "/exercises.html";

const start = async (context, port = "0") => {
  const started = await learn(UNVERIFIED, port);
  context.after(() => started.child.kill("SIGINT"));
  return started;
};

const listen = async (context, server) => {
  await once(server.listen(0, "127.0.0.1"), "listening");
  context.after(() => server.close());
  return server.address().port;
};

const runsCode = async (page) => {
  await page.getByRole("link", { name: "playground" }).click();
  await page.locator(".workspace").getByRole("textbox").click();
  await page.keyboard.press("Control+a");
  await page.keyboard.insertText("print(6 * 7)");
  await page.locator(".workspace").getByRole("button", { name: "Run", exact: true }).click();
  await page.locator(".workspace .outcome", { hasText: "42" }).waitFor();
};

const isRefused = async (page) => {
  await page.getByRole("link", { name: "playground" }).click();
  await page.locator(".refused", { hasText: /Could not open.*open the link that kvorum learn printed/ }).waitFor();
};

test("only the link of the current run lets a browser run code, in all of its tabs", async (context) => {
  const { child, link } = await start(context);
  assert.match(link, /\/\?token=[0-9a-f]{48}$/);
  const { page, close } = await open(new URL(PAGE, link).href);
  context.after(close);
  await isRefused(page);

  const tab = await page.context().newPage();
  await tab.goto(link);
  assert.equal(tab.url(), new URL("/", link).href, "the token is removed from the address bar");
  await runsCode(page);
  assert.deepEqual(await page.context().cookies(), [], "a cookie would be sent to every other local port");

  child.kill("SIGINT");
  await once(child, "exit");
  const next = await start(context, new URL(link).port);
  await page.reload();
  await isRefused(page);
  await tab.goto(next.link);
  await runsCode(page);
});

test("a forwarded port works, and another local website cannot use it even with the token", async (context) => {
  const link = new URL((await start(context)).link);
  const forwarder = createServer((near) => {
    const far = connect(Number(link.port), "127.0.0.1");
    near.on("error", () => far.destroy()).pipe(far);
    far.on("error", () => near.destroy()).pipe(near);
  });
  const forwarded = `http://127.0.0.1:${await listen(context, forwarder)}`;
  const { page, wrong, close } = await open(forwarded + PAGE + link.search);
  context.after(close);
  await runsCode(page);
  assert.deepEqual(wrong, []);

  const other = createWebServer((_, response) => response.end("Another site"));
  await page.goto(`http://127.0.0.1:${await listen(context, other)}/`);
  const outcome = await page.evaluate(
    ([address, token]) =>
      fetch(address, {
        method: "POST",
        headers: { "Content-Type": "application/json", Authorization: `Bearer ${token}` },
        body: "{}",
      }).then(
        () => "answered",
        () => "blocked",
      ),
    [`${forwarded}/api/exercise/passed`, link.searchParams.get("token")],
  );
  assert.equal(outcome, "blocked");
});
