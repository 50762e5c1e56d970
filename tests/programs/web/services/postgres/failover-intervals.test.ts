import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { postgres } from '../../../../../host/api/runtime.js';
import { expectedAt, isModelled, PERIOD, PERIODS, plans, UNTIL } from '../../../../engine/faults/laws/interval-law.js';
import { lacksPostgres, linesOf } from './script.js';

/** A server needs time to start, so the periods of the plans are stretched. */
const STRETCH = 10;
const CAST = { victim: 'db', peer: 'db2' };
const MIDDLES = Array.from({ length: PERIODS }, (_, period) => period * PERIOD + PERIOD / 2);

/** Asks both servers for their roles in the middle of each period. */
const PROBE = `
const roleOf = async (host) => {
  const client = await connect({ host });
  const { rows } = await client.query('select pg_is_in_recovery() as follows');
  await client.end();
  return rows[0].follows === 't' ? 'standby' : 'primary';
};
const answerOf = (host) => Promise.race([roleOf(host).catch(() => 'down'), sleep(300).then(() => 'down')]);
for (const time of ${JSON.stringify(MIDDLES.map((time) => (time * STRETCH) / 1000))}) {
  await sleep(time - performance.now());
  console.log(...(await Promise.all(['db', 'db2'].map(answerOf))));
}`;

function observe(plan): Promise<string[]> {
  const faults = plan.map((fault) => ({
    ...fault,
    at: fault.at * STRETCH,
    ...(fault.for && { for: fault.for * STRETCH }),
  }));
  const programs = { app: 'app.mjs', db: postgres({}), db2: postgres({ standbyOf: 'db' }) };
  return linesOf(PROBE, { nodes: ['app', 'db', 'db2'], until: UNTIL * STRETCH, define: { programs }, faults });
}

/** Outages of the first primary. A wiped disk would leave nothing to follow. */
const outages = fc
  .array(fc.constantFrom('crash', 'pause', 'stop', 'start', 'restart', 'resume'), { minLength: 1, maxLength: 2 })
  .filter(isModelled)
  .chain((kinds) => plans(kinds, CAST))
  .filter((plan) => plan.every(({ disk }) => disk === undefined));

test.skipIf(lacksPostgres)('a failover keeps the old primary down exactly as long as a crash would', async () => {
  const obeysLaw = async ([failover], others) => {
    const asCrash = [{ ...failover, do: 'crash' }, ...others];
    const expected = MIDDLES.map((time) => {
      const [old, next] = time < failover.at ? ['primary', 'standby'] : ['standby', 'primary'];
      return `${expectedAt(asCrash, time, CAST).runs ? old : 'down'} ${next}`;
    });
    expect(await observe([failover, ...others])).toEqual(expected);
  };
  await fc.assert(fc.property(plans(['failover'], CAST), outages, obeysLaw), { seed: 1, numRuns: 8 });
});

test.skipIf(lacksPostgres)('a promotion and a rejoin last, whatever happens to the old primary', async () => {
  const roleChanges = [
    { do: 'promote', target: 'db2', at: PERIOD },
    { do: 'rejoin', target: 'db', at: 3 * PERIOD },
  ];
  const obeysLaw = async (others) => {
    const expected = MIDDLES.map((time) => {
      const old = time < 3 * PERIOD ? 'primary' : 'standby';
      return `${expectedAt(others, time, CAST).runs ? old : 'down'} ${time < PERIOD ? 'standby' : 'primary'}`;
    });
    expect(await observe([...roleChanges, ...others])).toEqual(expected);
  };
  await fc.assert(fc.property(outages, obeysLaw), { seed: 1, numRuns: 8 });
});
