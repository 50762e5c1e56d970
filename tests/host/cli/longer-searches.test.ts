import { readdirSync, readFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { NIGHTLY } from '../../optional.js';
import { Workplace } from './workplace.js';

it.each([
  { command: 'fuzz abd/happy-path --runs', sizes: [2, 6], extension: '.campaign' },
  { command: 'explore raft/happy-path --bound requests=1 --states', sizes: [200, 4000], extension: '.checkpoint' },
])(
  'only a longer search replaces the $extension file',
  NIGHTLY,
  async ({ command, sizes: [short, long], extension }) => {
    const place = new Workplace();
    onTestFinished(() => place.remove());
    const savedBy = async (size: number): Promise<Buffer> => {
      await place.run(`${command} ${size} --workers 1`.split(' '));
      const file = readdirSync(place.path('.splitbrain')).find((name) => name.endsWith(extension));
      return readFileSync(place.path(`.splitbrain/${file}`));
    };
    const [first, second, third] = [await savedBy(short), await savedBy(long), await savedBy(short)];
    expect([second.equals(first), third.equals(second)]).toEqual([false, true]);
  },
);

it.each([
  {
    // Both scenarios give the same file name.
    long: 'fuzz a/b.yaml --runs 6',
    short: 'fuzz a-b.yaml --runs 2',
    extension: '.campaign',
  },
  {
    long: 'explore raft/happy-path --bound requests=1 --states 2000',
    short: 'explore raft/happy-path --bound requests=2 --states 200',
    extension: '.checkpoint',
  },
])('another search keeps a longer $extension file under another name', NIGHTLY, async ({ long, short, extension }) => {
  const place = new Workplace();
  onTestFinished(() => place.remove());
  for (const file of ['a/b.yaml', 'a-b.yaml'])
    place.write(file, `{ name: a, summary: ${file}, protocol: abd, nodes: 3, until: 10ms }`);
  await place.run(long.split(' '));
  const name = `.splitbrain/${readdirSync(place.path('.splitbrain')).find((one) => one.endsWith(extension))}`;
  const saved = readFileSync(place.path(name));
  const kept = name.replace(extension, `.earlier${extension}`);
  expect((await place.run(short.split(' '))).stderr).toContain(`which is kept in ${kept}`);
  expect(readFileSync(place.path(kept)).equals(saved)).toBe(true);
});

it('a longer campaign of edited code is kept aside, because the edit may be undone', async () => {
  const place = new Workplace();
  onTestFinished(() => place.remove());
  for (const runs of ['4', '2']) {
    place.write('a.yaml', `{ name: a, summary: ${runs} runs, protocol: abd, nodes: 3, until: 10ms }`);
    await place.run(['fuzz', 'a.yaml', '--runs', runs]);
  }
  expect(readdirSync(place.path('.splitbrain')).filter((name) => name.endsWith('.campaign'))).toEqual([
    'a-yaml.campaign',
    'a-yaml.earlier.campaign',
  ]);
});
