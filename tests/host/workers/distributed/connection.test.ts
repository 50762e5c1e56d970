import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { UsageError } from '../../../../engine/index.js';
import { ended, Workplace } from '../../cli/workplace.js';
import { node } from '../../built.js';
import { NIGHTLY } from '../../../optional.js';
import { freePort, LACKS_REDIS, TestRedis, until } from './test-redis.js';

const PASSWORD = 'correct-horse';

afterEach(() => void vi.unstubAllEnvs());

async function refusal(url: string): Promise<string> {
  const log: string[] = [];
  const connecting = node.RedisPool.connect(url, { onLog: (text) => log.push(text) });
  const { message, hint } = (await connecting
    .then((pool) => pool.close())
    .catch((error: unknown) => error)) as UsageError;
  expect(log).toEqual([]);
  expect(`${message} ${hint}`).not.toContain(PASSWORD);
  return `${message}; ${hint}`;
}

async function started(...flags: string[]): Promise<TestRedis> {
  const redis = await TestRedis.start(...flags);
  onTestFinished(() => redis.remove());
  return redis;
}

it.each([
  [`redis://:${PASSWORD}@127.0.0.1:PORT`, 'remove it from the URL, and set SPLITBRAIN_REDIS_PASSWORD'],
  [`redis://127.0.0.1:PORT?password=${PASSWORD}`, 'the Redis URL contains a password'],
  [`${PASSWORD}@127.0.0.1:PORT`, 'the Redis URL is invalid'],
  ['http://127.0.0.1:PORT', 'expected redis://'],
  ['redis://127.0.0.1:PORT', 'ECONNREFUSED'],
])('refuses %s', async (url, problem) => {
  expect(await refusal(url.replace('PORT', `${await freePort()}`))).toContain(problem);
});

it('gives up on a server that does not answer', NIGHTLY, async () => {
  const server = createServer((socket) => socket.resume()).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  expect(await refusal(`redis://127.0.0.1:${(server.address() as AddressInfo).port}`)).toContain(
    'no answer within 4 s',
  );
});

describe.skipIf(LACKS_REDIS)('a real Redis', () => {
  it('needs the right password', async () => {
    const { url } = await started(
      '--requirepass',
      'another',
      '--user',
      'ann',
      'on',
      `>${PASSWORD}`,
      '~splitbrain:*',
      '+@all',
    );
    expect(await refusal(url)).toContain(`${url} needs a password`);
    vi.stubEnv('SPLITBRAIN_REDIS_PASSWORD', PASSWORD);
    expect(await refusal(url)).toContain(`${url} rejected the user name or password`);
    await (await node.RedisPool.connect(`${url.replace('//', '//ann@')}/2`)).close();
  });

  it('does not get the password into a message by quoting it', async () => {
    const { url } = await started('--rename-command', 'AUTH', '');
    vi.stubEnv('SPLITBRAIN_REDIS_PASSWORD', PASSWORD);
    expect(await refusal(url)).toContain('unknown command');
  });

  it('must not evict keys', async () => {
    const { url } = await started('--maxmemory-policy', 'allkeys-lru');
    expect(await refusal(url)).toContain('has maxmemory-policy allkeys-lru');
  });

  it('is checked again after the connection was lost', async () => {
    const { url, client } = await started();
    const log: string[] = [];
    const pool = await node.RedisPool.connect(url, { onLog: (text) => log.push(text) });
    onTestFinished(() => pool.close());
    await client.config('SET', 'maxmemory-policy', 'allkeys-lru');
    await client.client('KILL', 'TYPE', 'normal');
    await until(() => log.length === 3);
    expect(log[2]).toContain(`warning: ${url} has maxmemory-policy allkeys-lru`);
  });

  it('is reached with TLS, if its certificate is trusted', async () => {
    const place = new Workplace();
    onTestFinished(() => place.remove());
    const [key, cert] = [place.path('key.pem'), place.path('cert.pem')];
    const request =
      'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=test -addext subjectAltName=IP:127.0.0.1';
    expect(spawnSync('openssl', [...request.split(' '), '-keyout', key, '-out', cert]).status).toBe(0);
    const port = await freePort();
    const tls = ['--tls-port', `${port}`, '--tls-cert-file', cert, '--tls-key-file', key, '--tls-auth-clients', 'no'];
    await started(...tls, '--requirepass', PASSWORD);
    const url = `rediss://127.0.0.1:${port}`;
    expect(await refusal(url)).toContain('set NODE_EXTRA_CA_CERTS');

    const worker = place.start(['worker', url], { NODE_EXTRA_CA_CERTS: cert, SPLITBRAIN_REDIS_PASSWORD: PASSWORD });
    worker.stderr!.once('data', () => worker.kill('SIGTERM'));
    const { status, stderr } = await ended(worker);
    expect([status, stderr]).toEqual([0, expect.stringContaining(`is connected to ${url}`)]);
    expect(stderr).not.toContain(PASSWORD);
  });
});
