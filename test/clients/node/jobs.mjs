// The judge's application of BullMQ, with default settings: a worker with the argument "work", and otherwise a program that
// adds jobs. judge_queues_test.go describes the environment and the output.
import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Queue, Worker } from 'bullmq';

const { hostname, port } = new URL(process.env.REDIS_URL);
const connection = { host: hostname, port: Number(port) };
const finishing = () => existsSync(process.env.FINISH);

async function work(job) {
  if (!finishing()) await sleep(50);
  console.log(`ran ${job.data.number}`);
}

async function add(queue, number) {
  const began = performance.now();
  try {
    await queue.add('job', { number });
  } catch (error) {
    console.log(`failed ${number} ${error.message}`);
    return;
  }
  console.log(`added ${number} ${(performance.now() - began) / 1000}`);
}

if (process.argv[2] === 'work') {
  new Worker('jobs', work, { connection }).on('error', (error) => console.error(error.message));
} else {
  const queue = new Queue('jobs', { connection }).on('error', (error) => console.error(error.message));
  // As in a web server, no call waits for the one before.
  const calls = [];
  for (let number = 1; !finishing(); number++) {
    calls.push(add(queue, number));
    if (number >= Number(process.env.BACKLOG)) await sleep(100);
  }
  await Promise.all(calls);
  await queue.close();
}
