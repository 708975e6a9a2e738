// cluster_counter.mjs LIBRARY HOST PORT PASSWORD CA_FILE
// Increments the key of each input line with a cluster client, and prints the new value or the error.
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';

const [library, host, port, password, caFile] = process.argv.slice(2);
const seed = { host, port: Number(port) };
const ca = readFileSync(caFile);

let client;
if (library === 'ioredis') {
  const { Cluster } = await import('ioredis');
  client = new Cluster([seed], { redisOptions: { password, tls: { ca } } });
} else {
  const { createCluster } = await import('redis');
  client = createCluster({ rootNodes: [{ socket: seed }], defaults: { password, socket: { tls: true, ca } } });
  await client.connect();
}
client.on('error', (error) => console.error(error.message));

for await (const key of createInterface({ input: process.stdin })) {
  console.log(await client.incr(key).then(String, (error) => JSON.stringify(String(error))));
}
