import { expect, it, onTestFinished, vi } from 'vitest';
import { RedisConnection } from '../../../../host/workers/distributed/redis-connection.js';
import { LACKS_REDIS, TestRedis, until } from './test-redis.js';

it.skipIf(LACKS_REDIS)('an outage has not ended if the new connection is dropped during its check', async () => {
  const server = await TestRedis.start();
  const log = [];
  const connection = await RedisConnection.open(server.url, 'coordinator', (text) => log.push(text));
  onTestFinished(() => connection.close(Promise.resolve()).then(() => server.remove()));
  const { redis } = connection;
  const info = redis.info.bind(redis);
  let isDropped = false;
  // ioredis drops a connection in this way when a replica refuses some other command.
  vi.spyOn(redis, 'info').mockImplementation(async (...given) => {
    const isOurs = redis.status === 'ready';
    const answer = await info(...given);
    if (isOurs && !isDropped) {
      isDropped = true;
      redis.disconnect(true);
    }
    return answer;
  });

  redis.disconnect(true);
  await until(() => connection.outages === 2 && log.at(-1).startsWith('reconnected'));
  expect(log.map((line) => line.split(' to ')[0])).toEqual(['lost the connection', 'reconnected']);
});
