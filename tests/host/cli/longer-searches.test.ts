import { readdirSync, readFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { Workplace } from './workplace.js';

it.each([
  { command: 'fuzz abd/happy-path --runs', sizes: [2, 6], extension: '.campaign' },
  { command: 'explore raft/happy-path --bound requests=1 --states', sizes: [200, 4000], extension: '.checkpoint' },
])('only a longer search replaces the $extension file', async ({ command, sizes: [short, long], extension }) => {
  const place = new Workplace();
  onTestFinished(() => place.remove());
  const savedBy = async (size: number): Promise<Buffer> => {
    await place.run(`${command} ${size} --workers 1`.split(' '));
    const file = readdirSync(place.path('.splitbrain')).find((name) => name.endsWith(extension));
    return readFileSync(place.path(`.splitbrain/${file}`));
  };
  const [first, second, third] = [await savedBy(short), await savedBy(long), await savedBy(short)];
  expect([second.equals(first), third.equals(second)]).toEqual([false, true]);
});
