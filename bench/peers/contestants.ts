import { spawnSync } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { timedCommand, timedProgram, type TimedCommand } from '../timing/timed-command.js';
import type { Contestant, Sample } from './compare.js';
import { MessageCounter, scenarioFileOf } from './message-counter.js';

/** The folders that a contestant uses. */
export interface Folders {
  /** A built checkout. */
  readonly root: string;
  /** A temporary folder, which the caller removes. */
  readonly scratch: string;
}

/** `splitbrain fuzz`, with one worker. */
export function splitbrain({ root, scratch }: Folders): Contestant {
  const counter = new MessageCounter(root);
  return {
    name: 'splitbrain',
    async run(campaign) {
      const file = scenarioFileOf(root, campaign.workload);
      const words = ['fuzz', file, '--runs', `${campaign.seeds}`, '--workers', '1', '--json'];
      // In an empty folder, a campaign can reuse no result of an earlier one.
      const { seconds, stdout } = timedCommand(root, mkdtempSync(join(scratch, 'campaign-')), words);
      const report = JSON.parse(stdout) as { verdict: string; events: number };
      if (report.verdict !== 'ok') throw new Error(`${file}: expected the verdict ok, got ${report.verdict}`);
      // A campaign reports only its events. Equal totals show that the counter has repeated the campaign's runs.
      const { events, delivered } = await counter.count(campaign);
      if (events !== report.events)
        throw new Error(`${file}: the campaign had ${report.events} events, but the counted runs had ${events}`);
      return { seconds, delivered };
    },
  };
}

/**
 * A compiled Go test, on one thread of Go's scheduler.
 * @throws Error if Go is missing or cannot compile the test.
 */
export function synctest({ root, scratch }: Folders): Contestant {
  const binary = join(scratch, 'synctest');
  const cwd = join(root, 'bench/peers/synctest');
  const { status, error, stderr } = spawnSync('go', ['test', '-c', '-o', binary], { cwd, encoding: 'utf8' });
  if (status !== 0)
    throw new Error(`cannot compile ${cwd}, which needs Go 1.26 on the PATH: ${error?.message ?? stderr}`);
  return {
    name: 'synctest',
    async run({ workload, seeds }) {
      const args = [`-test.run=TestWorkload/${workload}`, '-test.cpu=1', `-seeds=${seeds}`];
      return sampleOf(timedProgram(binary, scratch, args));
    },
  };
}

/** A Node script on @sinonjs/fake-timers. It needs the bundled benchmarks. */
export function fakeTimers({ root, scratch }: Folders): Contestant {
  const script = join(root, 'dist/bench/peers/fake-timers/main.js');
  return {
    name: 'fake timers',
    run: async ({ workload, seeds }) =>
      sampleOf(timedProgram(process.execPath, scratch, [script, workload, `${seeds}`])),
  };
}

function sampleOf({ seconds, stdout }: TimedCommand): Sample {
  const delivered = /^delivered (\d+)$/m.exec(stdout)?.[1];
  if (delivered === undefined) throw new Error(`expected a line "delivered N", got ${JSON.stringify(stdout)}`);
  return { seconds, delivered: Number(delivered) };
}
