// Writes and reads keys of all shards with three cluster clients, which know only one node at first.
import assert from 'node:assert/strict';
import { createCluster } from 'redis';
import { Cluster } from 'ioredis';
import { GlideClusterClient } from '@valkey/valkey-glide';

const seed = { host: '127.0.0.1', port: Number(process.env.PORT) };
const nodeRedis = createCluster({ rootNodes: [{ socket: seed }] });
await nodeRedis.connect();
const ioredis = new Cluster([seed]);
const glide = await GlideClusterClient.createClient({ addresses: [seed], requestTimeout: 30000 });

for (let i = 0; i < 100; i++) {
  assert.equal(await nodeRedis.incr(`key${i}`), 1);
  assert.equal(await ioredis.incr(`key${i}`), 2);
  assert.equal(await glide.incr(`key${i}`), 3);
}
assert.equal(await glide.dbsize(), 100);

await nodeRedis.close();
ioredis.disconnect();
glide.close();
