// The player for a run of a learner's own code, which `kvorum exercise run --html` and `kvorum project play` write.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { folder, KVORUM, open, record, violations } from "./served.js";

/** @param {string} path */
const solutionOf = (path) => readFileSync(new URL(`../../lessons/${path}/python/solution.py`, import.meta.url), "utf8");

/** Runs a script on `code`, and opens the player. @param {string} file @param {string} code @param {string} script */
const play = (file, code, script) => {
  const [number] = file.split("-");
  /** @param {string[]} words */
  const exercise = (...words) =>
    spawnSync(KVORUM, ["--db", record, "exercise", ...words], { cwd: folder, input: script, encoding: "utf8" });
  exercise("start", number, "--lang", "python");
  writeFileSync(join(folder, "kvorum-exercises", file), code);
  const { stdout, stderr } = exercise("run", number, "-", "--html", `${number}.html`);
  assert.match(stdout, /^player/m, stderr);
  return open(pathToFileURL(join(folder, `${number}.html`)).href, { offline: true });
};

test("a failure of the learner's node opens at the failed line, and its messages can be read", async () => {
  const code = solutionOf("10-mock-interview/exercises/tiny-dynamo")
    .replace("if 2 * len(pending.answers) <= len(self.env.owners(pending.cart)):", "if False:")
    .replace("class Read:", 'class Read:\n    def __repr__(self): return "Read(note=</script><b>x)"\n');
  const script = "partition n1 | n2 n3 n4 n5\nadd cart1 tea via n1\nget cart1 via n2";
  const { page, wrong, close } = await play("10.3-tiny-dynamo/tiny_dynamo.py", code, script);
  try {
    const inspector = page.locator(".inspector");
    assert.match(await inspector.innerText(), /Line 3: get cart1 via n2.*n2 has no tea in cart1/s);
    await page.locator(".diagram .flight:has(.grip)").first().dispatchEvent("click");
    assert.match(await inspector.innerText(), /Read\(note=<\/script><b>x\)/);
    assert.equal(await inspector.getByRole("button").count(), 0);
    assert.equal(await page.getByRole("button", { name: "Share" }).count(), 0);
    assert.deepEqual([...(await violations(page)), ...wrong], []);
  } finally {
    await close();
  }
});

const stateOf = (page, role) =>
  page.locator(`[data-seat][aria-description*="${role}, "]`).first().getAttribute("aria-description");

test("a run with the learner's ring shows what each node stores", async () => {
  const code = solutionOf("02-consistent-hashing/exercises/ring");
  const { page, wrong, close } = await play("2.1-ring/ring.py", code, "cluster nodes=5\nput cart milk\nrun 1s");
  try {
    assert.equal(await page.locator("[data-seat]", { hasText: "milk" }).count(), 3);
    assert.deepEqual(wrong, []);
  } finally {
    await close();
  }
});

test("the learner's Raft nodes show their roles, terms, logs and commit indexes", async () => {
  const code = solutionOf("03-replication/exercises/raft-replication");
  const { page, wrong, close } = await play("3.5-raft-replication/raft_replication.py", code, "settle");
  try {
    assert.match(await stateOf(page, "leader"), /leader, term \d.*log 1, commit 1/s);
    assert.equal(
      await page.locator(".scene-bands .scene-chip.is-work").count(),
      await page.locator("[data-seat]").count(),
    );
    assert.equal(await page.getByRole("button", { name: "Kill the leader" }).count(), 0);
    assert.deepEqual([...(await violations(page)), ...wrong], []);
  } finally {
    await close();
  }
});

test("a failed Raft test opens at the failure, and a log line leads to its step", async () => {
  const code = `${solutionOf("03-replication/exercises/raft-replication")}
handle = RaftReplication.on_message
def forgetful(self, sender, message):
    print(self.env.name, "<b>got</b> a message from", sender)
    if getattr(message, "prev_log_index", 0) != 2:
        handle(self, sender, message)
RaftReplication.on_message = forgetful
`;
  const file = "3.5-raft-replication/raft_replication.py";
  const alone = await play(file, code, "test A follower saves new entries and acknowledges them");
  const cluster = await play(file, code, "run 3s");
  try {
    const { page } = alone;
    const [lines, fields] = [page.locator(".node-output button"), page.locator(".message-fields")];
    assert.match(await page.locator(".caption").innerText(), /The check fails here/);
    assert.match(await stateOf(page, "follower"), /term 1.*log 2, commit 0/s);
    assert.match(await fields.innerText(), /from n2 to n1\s+AppendEntries\(term=1, prev_log_index=2,/);
    assert.equal(await lines.count(), 2);
    await lines.first().click();
    assert.match(await page.locator(".caption").innerText(), /n1 logs “n1 <b>got<\/b> a message from n2”/);
    assert.equal(await lines.last().getAttribute("class"), "future");
    assert.deepEqual([...(await violations(page)), ...alone.wrong], []);

    await cluster.page.getByLabel("Filter the log lines").fill("n2");
    const texts = await cluster.page.locator(".node-output button span").allInnerTexts();
    assert.deepEqual([...new Set(texts.map((text) => text.split(" ")[0]))], ["n2"]);
  } finally {
    await Promise.all([alone.close(), cluster.close()]);
  }
});

test("a failed stage of the project shows the reported roles, message fields and disk operations", async () => {
  /** @param {string[]} words */
  const project = (...words) =>
    spawnSync(KVORUM, ["--db", record, "project", ...words], { cwd: folder, encoding: "utf8" });
  project("start");
  const store = join(folder, "kvorum-project");
  cpSync(new URL("../../practice/project/languages/python/reference", import.meta.url), store, { recursive: true });
  // The library drops every fsync, and logs a line in its place.
  const library = join(store, "kvorum_node.py");
  writeFileSync(
    library,
    readFileSync(library, "utf8").replace(/( +)def fsync\(.*\n/, '$&$1$1return self.log("no fsync")\n'),
  );
  assert.equal(project("check", "4", "--only").status, 1);
  project("play", "--html", "project.html");
  const { page, wrong, close } = await open(pathToFileURL(join(folder, "project.html")).href, { offline: true });
  try {
    assert.match(await page.locator(".caption").innerText(), /The check fails here/);
    await page.locator(".mark.elected").first().click();
    assert.match(await stateOf(page, "leader"), /leader, term \d.*log \d+, commit/s);
    assert.match(await page.locator(".message-fields").innerText(), /^term: \d/m);
    assert.match(await page.locator(".node-output").innerText(), /appends \d+ bytes.*no fsync/s);
    assert.doesNotMatch(await page.locator("#recorded").innerText(), /undefined/);
    assert.deepEqual([...(await violations(page)), ...wrong], []);
  } finally {
    await close();
  }
});
