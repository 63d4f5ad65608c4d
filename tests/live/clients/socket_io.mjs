// Runs two Socket.IO servers with one user each, and checks that the first server reaches the second one's user.
// Arguments: the adapter, the Redis client, the host, a port for each server, and optionally a process to kill midway.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { createAdapter, createShardedAdapter } from "@socket.io/redis-adapter";
import { Cluster, Redis } from "ioredis";
import { createClient } from "redis";
import { Server } from "socket.io";
import { io } from "socket.io-client";

const MESSAGES = 200;
const [adapter, library, host, firstPort, secondPort, leaderPid] = process.argv.slice(2);

/** @param {number} port */
async function connect(port) {
  if (library === "node-redis") return createClient({ socket: { host, port } }).connect();
  const client =
    library === "ioredis"
      ? new Redis(port, host)
      : new Cluster([{ host, port }], { shardedSubscribers: adapter === "sharded" });
  await once(client, "ready");
  return client;
}

/** @param {number} port */
async function start(port) {
  const create = adapter === "sharded" ? createShardedAdapter : createAdapter;
  const http = createServer();
  const [publisher, subscriber] = [await connect(port), await connect(port)];
  const server = new Server(http, { adapter: create(publisher, subscriber) });
  await once(http.listen(0, "127.0.0.1"), "listening");
  const user = io(`http://127.0.0.1:${http.address().port}`, { transports: ["websocket"] });
  await new Promise((resolve) => user.once("connect", resolve));
  return { server, user, publisher };
}

const [first, second] = [await start(Number(firstPort)), await start(Number(secondPort))];

// The adapters subscribe in the background, so wait for the channel of responses as well as for both servers.
async function countResponseSubscribers() {
  const subcommand = adapter === "sharded" ? "SHARDNUMSUB" : "NUMSUB";
  const channel = adapter === "sharded" ? first.server.sockets.adapter.responseChannel : "socket.io-response#/#";
  if (library === "node-redis") return (await first.publisher.sendCommand(["PUBSUB", subcommand, channel]))[1];
  const nodes = library === "ioredis" ? [first.publisher] : first.publisher.nodes();
  const replies = await Promise.all(nodes.map((node) => node.call("PUBSUB", subcommand, channel)));
  return replies.reduce((sum, reply) => sum + reply[1], 0);
}
while ((await first.server.sockets.adapter.serverCount()) < 2 || (await countResponseSubscribers()) === 0) await sleep(20);

const sockets = await first.server.fetchSockets();
assert.deepEqual(sockets.map((socket) => socket.id).sort(), [first.user.id, second.user.id].sort());

/** @type {number[]} */
const received = [];
second.user.on("number", (number) => received.push(number));
const ended = new Promise((resolve) => second.user.once("end", resolve));
const sent = Array.from({ length: MESSAGES }, (_, number) => number);
for (const number of sent) {
  first.server.emit("number", number);
  // Pausing the leader first makes sure that a message is on its way when the leader dies.
  if (leaderPid && number === MESSAGES / 2) process.kill(Number(leaderPid), "SIGSTOP");
  if (leaderPid && number === MESSAGES / 2 + 10) process.kill(Number(leaderPid), "SIGKILL");
  await sleep(1);
}
while (received.length < MESSAGES) await sleep(20);
first.server.emit("end");
await ended;
// A cluster client of ioredis sends each PUBLISH to a random primary, so its messages have no defined order.
if (adapter === "classic" && library === "ioredis-cluster") received.sort((one, other) => one - other);
assert.deepEqual(received, sent);
process.exit(0);
