// One RPUSH with the defaults of ioredis, to a primary that waits for growth. The end-to-end tests of sizing run it.
import { Redis } from 'ioredis';

const redis = new Redis(process.env.REDIS_URL);
console.log(`length ${await redis.rpush('ioredis', 'one')}`);
await redis.quit();
