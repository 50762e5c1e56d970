import { readdirSync } from 'node:fs';
import { afterAll, afterEach, expect, it, vi } from 'vitest';
import { refusePasswordsIn } from '../../node/passwords.js';
import { Workplace } from './workplace.js';

const place = new Workplace();
afterAll(() => place.remove());
afterEach(() => void vi.unstubAllEnvs());

const PASSWORDS = ['hunter2', 'hunter@2/x#y?z:w', 'a b"hunter\\2$&', '%68hunter//(2', 'ü\nhunter'];
const REDIS_URLS = [
  ...['redis://ann:PW@127.0.0.1:1', 'rediss://:PW@[::1]:1/2', 'REDIS:/ann:PW@127.0.0.1', 'redis//ann:PW@127.0.0.1'],
  'redis://127.0.0.1:1?password=PW',
];
const OTHER_URLS = ['ann:PW@127.0.0.1:1', 'rdis://ann:PW@127.0.0.1:1', 'http://PW@127.0.0.1:1'];
/** Command lines that are invalid with any URL. */
const MISTAKES = [
  ...['URL', 'worker --pool=URL', 'worker redis://127.0.0.1:1 URL', 'zoo --pools=URL', 'zoo --workers URL'],
  ...['fuzz abd/happy-path --runs=URL', 'list a URL', 'study URL', 'merge URL', 'fuzz abd/happy-path --shard URL'],
];
/** Command lines that would store the URL, or print it in the command that reproduces a run. */
const STORING = ['run abd/happy-path --json --seed URL', 'fuzz abd/happy-path -o URL', 'run a.yaml --set env.A=URL'];

async function expectRefusals(lines: readonly string[], form: string, passwords = PASSWORDS): Promise<void> {
  for (const line of lines) {
    for (const password of passwords) {
      const argv = line.split(' ').map((word) => word.replace('URL', form).replace('PW', () => password));
      expect(await place.refusal(argv), argv.join(' ')).not.toContain('hunter');
    }
  }
}

it.each(REDIS_URLS)('refuses %s anywhere, before it writes anything', async (form) => {
  await expectRefusals([...MISTAKES, ...STORING], form);
  expect(readdirSync(place.folder)).toEqual([]);
});

it.each(OTHER_URLS)('masks the password of %s in errors', (form) => expectRefusals(MISTAKES, form));

it('masks the password of a URL without a host, and of an option that does not exist', async () => {
  await expectRefusals(MISTAKES, 'redis://ann:PW', ['hunter2']);
  expect(await place.refusal(['worker', 'redis://127.0.0.1:1', '--password=hunter2'])).toContain("'--password=***'");
  expect(await place.refusal(['run', 'rdis://ann:hunter2@host'])).toContain('***@host');
});

it('masks passwords from the environment', async () => {
  vi.stubEnv('SPLITBRAIN_LEASE_MS', 'redis://ann:hunter2@127.0.0.1:1');
  expect(await place.refusal(['zoo', '--pool', 'redis://127.0.0.1:1'])).toContain('got "redis://***@127.0.0.1:1"');
  vi.stubEnv('SPLITBRAIN_REDIS_PASSWORD', 'hunter3');
  expect(await place.refusal(['worker', 'redis://127.0.0.1:1', 'hunter3'])).toContain('cannot read ***:');
});

it('does not pass the password on to the code that it runs', () => {
  place.write('nosy.mjs', 'throw new Error(`sees ${process.env.SPLITBRAIN_REDIS_PASSWORD}`);');
  const { stderr } = place.spawn(['run', 'nosy.mjs'], { env: { SPLITBRAIN_REDIS_PASSWORD: 'hunter2' } });
  expect(stderr).toContain('sees undefined');
});

it('accepts arguments that only resemble a Redis URL with a password', () => {
  const words = ['redis://ann@host:6379/2', 'env.A=redis://a:1,redis://b:2', 'redis/10:00@host.edn', 'pg://a:b@db'];
  expect(() => refusePasswordsIn(words)).not.toThrow();
});
