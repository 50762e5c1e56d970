import { request } from 'node:http';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { NIGHTLY } from '../../optional.js';
import { UNKNOWN_FILES } from './unknown-files.js';
import { startOpen } from './start-open.js';
import { Workplace } from './workplace.js';

let place: Workplace;
beforeAll(() => {
  place = new Workplace();
});
afterAll(() => place.remove());

describe('open', () => {
  const ask = (url: string, path: string, host?: string): Promise<number> =>
    new Promise((resolve, reject) => {
      const { hostname, port } = new URL(url);
      request({ hostname, port, path, ...(host === undefined ? {} : { headers: { host } }) }, (response) => {
        response.resume();
        resolve(response.statusCode ?? 0);
      })
        .on('error', reject)
        .end();
    });
  it('serves the visualizer to localhost only, and exits on Ctrl-C', async () => {
    const command = await startOpen(place, 'raft/bug-stale-read', '--port', '0');
    const { url } = command;
    expect(await Promise.all([ask(url, '/'), ask(url, '/', 'evil.example'), ask(url, '/x')])).toEqual([200, 403, 404]);
    expect(await ask(url, '/?lesson=why-majorities&step=3&embed=1')).toBe(200);
    expect((await command.stop()).status).toBe(0);
  });

  it('listens on the same port after a restart, and says so if another command has that port', NIGHTLY, async () => {
    const first = await startOpen(place, 'cap');
    const beside = await startOpen(place, 'cap');
    expect(beside.url).not.toBe(first.url);
    expect((await beside.stop()).stderr).toContain('port 7717 is in use');
    await first.stop();
    expect((await startOpen(place, 'cap')).url).toBe(first.url);
  });

  it.each(Object.entries(UNKNOWN_FILES))('says in one sentence that it cannot show %s', async (name, content) => {
    place.write(name, content);
    const { status, stderr } = await place.run(['open', name]);
    expect([status, stderr.trim().split('\n').at(-1)]).toEqual([
      2,
      `splitbrain: ${name} is not a trace, repro, scenario, lesson or history`,
    ]);
  });

  it.each([
    ['typo.yaml', 'name: a\nprotocol: rafft\n', 'unknown protocol "rafft"'],
    ['seen.edn', '{:type :invoke, :f :read, :process 0}', 'splitbrain check seen.edn'],
  ])('explains the mistake in %s', async (name, content, says) => {
    expect((await place.run(['open', place.write(name, content)])).stderr).toContain(says);
  });
});
