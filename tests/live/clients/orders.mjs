// Orders through ioredis; test_clients.py says what for.
import Redis from "ioredis";

const [host, port, mode, turn] = process.argv.slice(2);
const node = { host, port: Number(port) };
const client = mode === "cluster" ? new Redis.Cluster([node]) : new Redis(node);
const orders = [...Array(100 * Number(turn)).keys()];
await Promise.all(orders.slice(-100).map((order) => client.set(`order:${order}`, `milk ${order}`)));
const found = await Promise.all(orders.map((order) => client.get(`order:${order}`)));
console.log(String(found.filter((value, order) => value === `milk ${order}`).length));
await client.quit();
