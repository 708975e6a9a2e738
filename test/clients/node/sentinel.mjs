// Finds the primary through Sentinel with the library that CLIENT names, and counts up a key of that name
// until it is killed. The Go test looks where the key grows.
import { readFileSync } from 'node:fs'
import { setTimeout as pause } from 'node:timers/promises'
import Redis from 'ioredis'
import { createSentinel } from 'redis'

const { CLIENT, SENTINELS, SENTINEL_PORT, PASSWORD: password, CA } = process.env
const sentinels = SENTINELS.split(',').map((host) => ({ host, port: Number(SENTINEL_PORT) }))
const tls = CA ? { ca: readFileSync(CA), servername: 'localhost' } : undefined

const connect = {
  ioredis: () =>
    new Redis({
      name: 'mymaster', sentinels, password,
      ...(tls && { sentinelPassword: password, tls, sentinelTLS: tls, enableTLSForSentinelMode: true }),
    }).on('error', console.log),
  'node-redis': () => {
    const login = { password, ...(tls && { socket: { tls: true, ...tls } }) }
    return createSentinel({ name: 'mymaster', sentinelRootNodes: sentinels, nodeClientOptions: login, sentinelClientOptions: tls ? login : {} })
      .on('error', console.log)
      .connect()
  },
}

const client = await connect[CLIENT]()
for (let i = 0; i < 3000; i++) {
  await client.incr(CLIENT).catch(console.log)
  await pause(20)
}
