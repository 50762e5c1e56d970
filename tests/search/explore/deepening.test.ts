import { describe, expect, it } from 'vitest';
import { searchSeries } from '../../../search/explore/deepening.js';
import type { Bounds } from '../../../search/explore/model/bounds.js';

const DEFAULTS: Bounds = {
  ...{ nodes: 3, clients: 2, requests: 2, attempts: 1, faults: 1, faultKinds: ['crash'] },
  ...{ timeouts: 2, messages: 8, ticks: 0, choices: 8 },
};

const nameOf = ({ requests, faults, timeouts }: Bounds): string => `${requests}${faults}${timeouts}`;

/** Runs a series in which a search finishes if it has at most 1,000 states. */
async function series(statesOf: (bounds: Bounds) => number, isViolated = (_: Bounds): boolean => false) {
  const tried: string[] = [];
  const { main, smaller, unfinished } = await searchSeries({
    defaults: DEFAULTS,
    mayContinue: () => true,
    search(bounds) {
      tried.push(nameOf(bounds));
      const states = statesOf(bounds);
      const verdict = states > 1_000 ? 'undecided' : isViolated(bounds) ? 'violation' : 'ok';
      return Promise.resolve({ verdict, states, cutOff: { timeouts: 1 }, name: nameOf(bounds) } as const);
    },
  });
  const finished = smaller.map(({ name }) => name).sort();
  return { tried, main: `${main.verdict} ${main.name}`, finished, unfinished: unfinished?.name };
}

const costlyRequests = ({ requests, faults, timeouts }: Bounds): number => 20 ** requests * 3 ** (faults + timeouts);

describe('a series of searches', () => {
  it('finds a bug that needs few requests, although the defaults are too large', async () => {
    const { main, tried } = await series(costlyRequests, ({ faults, timeouts }) => faults > 0 && timeouts > 1);
    expect([main, tried.at(-1)]).toEqual(['violation 012', '012']);
    expect(tried).not.toContain('200');
  });

  it('is undecided if the defaults do not finish, and lists the largest searches that did', async () => {
    const { main, tried, finished } = await series(costlyRequests);
    expect([main, finished]).toEqual(['undecided 212', ['112', '200']]);
    // Each of these includes a search that did not finish.
    expect(tried.filter((name) => ['202', '211'].includes(name))).toEqual([]);
  });

  it('raises one bound at a time beyond the defaults, until a search does not finish', async () => {
    const { tried, ...result } = await series(({ requests, faults, timeouts }) => 2 ** (requests + faults + timeouts));
    expect(tried.slice(17)).toEqual(['212', '213', '313', '323', '324', '424']);
    expect(result).toEqual({ main: 'ok 324', finished: [], unfinished: '424' });
  });

  it('raises timeouts only while they cut steps off, and no requests if there are none', async () => {
    const raised: string[] = [];
    const search = ({ timeouts, faults }: Bounds) => {
      raised.push(`${timeouts}/${faults}`);
      const cutOff = { timeouts: timeouts < 4 ? 1 : 0 };
      return Promise.resolve({ verdict: 'ok', states: 10 * timeouts + Math.min(faults, 2), cutOff } as const);
    };
    await searchSeries({ defaults: { ...DEFAULTS, requests: 0 }, mayContinue: () => true, search }, true);
    expect(raised).toEqual(['2/1', '3/1', '3/2', '4/2', '4/3']);
  });

  it('ends when no bound adds a state', async () => {
    const { main, unfinished } = await series(
      ({ faults, timeouts }) => 10 * Math.min(timeouts, 3) + Math.min(faults, 1),
    );
    expect([main, unfinished]).toEqual(['ok 324', undefined]);
  });
});
