import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { compare, type Contestant } from '../../bench/peers/compare.js';
import { startRegister } from '../../bench/peers/fake-timers/register.js';
import { runSeeds, TIMER_PROGRAMS, type TimerProgram } from '../../bench/peers/fake-timers/run-seeds.js';
import { MessageCounter } from '../../bench/peers/message-counter.js';
import { ROWS, type Campaign } from '../../bench/peers/rows.js';
import { NIGHTLY, sampled } from '../optional.js';

const ignore = (): void => {};
const rowsNamed = (...names: string[]) => ROWS.filter(({ name }) => names.includes(name));

/** Returns a contestant that starts in 2 s, and then takes 5 ms per seed. */
function mock(name: string, messagesPerSeed: number, calls: string[] = []): Contestant {
  return {
    name,
    async run({ seeds }) {
      calls.push(`${name} ${seeds}`);
      return { seconds: 2 + seeds / 200, delivered: seeds * messagesPerSeed };
    },
  };
}

describe('a comparison', () => {
  it('takes turns, and measures a campaign of two rows once in a round', async () => {
    const calls: string[] = [];
    await compare([mock('a', 100, calls), mock('b', 100, calls)], rowsNamed('thousand', 'further'), 2, ignore);
    expect(calls).toEqual(['a 1000', 'b 1000', 'a 2000', 'b 2000', 'b 1000', 'a 1000', 'b 2000', 'a 2000']);
  });

  it('leaves the start out of each further thousand seeds', async () => {
    const [thousand, further] = await compare([mock('a', 100)], rowsNamed('thousand', 'further'), 2, ignore);
    expect(thousand!.cells).toEqual([{ contestant: 'a', seconds: [7, 7], messagesPerSeed: 100 }]);
    expect(further!.cells).toEqual([{ contestant: 'a', seconds: [5, 5], messagesPerSeed: 100 }]);
  });

  it('takes the mean time of a command that is too short for the clock', async () => {
    let runs = 0;
    const short: Contestant = { name: 'a', run: async () => ({ seconds: ++runs % 2 === 0 ? 0.01 : 0, delivered: 1 }) };
    const [row] = await compare([short], rowsNamed('one'), 1, ignore);
    expect(row!.cells[0]!.seconds[0]).toBeCloseTo(0.005, 4);
  });

  it.each([
    { row: 'thousand', accepted: 1_019, rejected: 1_021 },
    { row: 'one', accepted: 1_249, rejected: 1_251 },
  ])(
    'accepts $accepted messages beside 1,000 in the row $row, but not $rejected',
    async ({ row, accepted, rejected }) => {
      const beside = (messages: number) => compare([mock('a', 1_000), mock('b', messages)], rowsNamed(row), 1, ignore);
      await expect(beside(accepted)).resolves.toHaveLength(1);
      await expect(beside(rejected)).rejects.toThrow(`got a 1000, b ${rejected}`);
    },
  );
});

describe('a program on fake timers', () => {
  const counter = new MessageCounter(fileURLToPath(new URL('../..', import.meta.url)));

  function compareWithOurs(program: TimerProgram, campaign: Campaign) {
    const contestants: Contestant[] = [
      { name: 'splitbrain', run: async () => ({ seconds: 1, ...(await counter.count(campaign)) }) },
      { name: 'fake timers', run: async () => ({ seconds: 1, delivered: runSeeds(program, campaign.seeds) }) },
    ];
    return compare(contestants, [{ name: 'test', title: 'Test', campaign }], 1, ignore);
  }

  it.each<Campaign>(
    sampled(
      [
        { workload: 'register', seeds: 100 },
        { workload: 'quiet', seeds: 2 },
      ],
      { every: 2, from: 1 },
    ),
  )('delivers as many messages as splitbrain in $seeds seeds of $workload', async (campaign) => {
    await expect(compareWithOurs(TIMER_PROGRAMS[campaign.workload], campaign)).resolves.toHaveLength(1);
  });

  it('delivers as many messages as splitbrain in 10 seeds of busy', NIGHTLY, async () => {
    await expect(compareWithOurs(TIMER_PROGRAMS.busy, { workload: 'busy', seeds: 10 })).resolves.toHaveLength(1);
  });

  it('is rejected if its clients pause for 55 ms in place of 50', NIGHTLY, async () => {
    const lazy: TimerProgram = { ...TIMER_PROGRAMS.register, start: (seed) => startRegister(seed, 3, 55) };
    await expect(compareWithOurs(lazy, { workload: 'register', seeds: 100 })).rejects.toThrow(
      'the tools did different work in 100 seeds of register',
    );
  });
});
