// Runs BullMQ jobs for test_libraries.py, and prints what happened to them as JSON.
import { FlowProducer, Queue, QueueEvents, Worker } from "bullmq";

const url = new URL(process.argv[2]);
const options = { connection: { host: url.hostname, port: Number(url.port) } };
const queue = new Queue("mail", options);
const flows = new FlowProducer(options);
const events = new QueueEvents("mail", { ...options, lastEventId: "0" });

const reported = [];
const allFinished = new Promise((resolve) => {
  const report = (line) => reported.push(line) === 8 && resolve();
  events.on("completed", ({ jobId, returnvalue }) => report(`${jobId} returned ${returnvalue}`));
  events.on("failed", ({ jobId, failedReason }) => report(`${jobId} failed: ${failedReason}`));
  events.on("removed", ({ jobId }) => report(`${jobId} removed`));
});

await queue.add("double", { number: 1 }, { jobId: "plain" });
await queue.add("double", { number: 0 }, { jobId: "canceled" });
await queue.add("double", { number: 2 }, { jobId: "deferred", delay: 200 });
await queue.add("double", { number: 3 }, { jobId: "ranked", priority: 1 });
await queue.add("double", { number: 4, failures: 1 }, { jobId: "retried", attempts: 2, backoff: 50 });
await queue.add("double", { number: 0, failures: 1 }, { jobId: "hopeless" });
await queue.remove("canceled");
const step = (jobId, number) => ({ name: "double", queueName: "mail", data: { number }, opts: { jobId } });
await flows.add({ ...step("parent", 6), children: [step("child", 5)] });

async function double(job) {
  if (job.attemptsMade < (job.data.failures ?? 0)) throw new Error("no such address");
  return Object.values(await job.getChildrenValues()).reduce((sum, value) => sum + value, 2 * job.data.number);
}

const worker = new Worker("mail", double, { ...options, concurrency: 3 });
const parts = [worker, events, flows, queue];
for (const part of parts) {
  part.on("error", (error) => {
    console.error(error);
    process.exit(1);
  });
}
await allFinished;
const counts = await queue.getJobCounts("waiting", "active", "completed", "failed");
console.log(JSON.stringify({ reported: reported.sort(), counts }));
await Promise.all(parts.map((part) => part.close()));
