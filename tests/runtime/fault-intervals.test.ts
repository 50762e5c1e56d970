import fc from 'fast-check';
import { expect, it } from 'vitest';
import { inMacrotask } from '../../api/runtime.js';
import { FAULT_KIND_NAMES } from '../../engine/faults/fault.js';
import { Simulation } from '../../engine/index.js';
import { simulationConfig } from '../../harness/index.js';
import { isModelled, LATENCY, mismatches, plans, UNTIL } from '../engine/faults/laws/interval-law.js';
import { scenarioOf } from './programs.js';

/** The program that corresponds to the protocol in `witness.ts`. */
const WITNESS = `
const socket = require('node:dgram').createSocket('udp4');
const report = (what, fields) => console.log(JSON.stringify({ what, ...fields }));
socket.on('message', (message) => report('ping', JSON.parse(message)));
socket.on('error', () => {});
socket.bind(9000);
let number = 0;
function tick() {
  const fields = { label: process.env.label, number: ++number };
  report('tick', { ...fields, wall: Date.now() * 1000 });
  socket.send(JSON.stringify(fields), 9000, 'n2');
  setTimeout(tick, 10);
}
if (require('node:os').hostname() === 'n1') setTimeout(tick, 10);
`;

const CAST = { victim: 'n1', peer: 'n2' };
const KINDS = FAULT_KIND_NAMES.filter((kind) => !['twin', 'replace', 'reconfigure'].includes(kind));

it('a fault of a program is in effect exactly from its start to its end', async () => {
  const setup = { nodes: 2, until: UNTIL, network: { latency: LATENCY }, define: { env: { label: 'first' } } };
  const scenario = scenarioOf({ 'main.js': WITNESS }, setup);
  async function observe(faults) {
    const config = simulationConfig(scenario, { seed: '1', trace: 'events', faults });
    const { trace } = await inMacrotask(() => new Simulation(config).run());
    const lines = [...trace.events()].flatMap(({ node, time, output = '' }) =>
      output.split('\n').flatMap((line) => (line.startsWith('{') ? { ...JSON.parse(line), node, time } : [])),
    );
    // The wall clock of a program begins at a date. No fault precedes its first tick.
    const epoch = lines[0].wall - lines[0].time;
    return lines.map((line) => ({ ...line, wall: line.wall - epoch }));
  }
  const outages = fc.constantFrom('crash', 'pause', 'shutdown', 'stop', 'start', 'restart', 'resume', 'upgrade');
  for (const [seed, kind] of KINDS.entries()) {
    const kinds = fc
      .oneof(fc.tuple(outages), fc.tuple(outages, fc.constantFrom(...KINDS)))
      .map((others) => [kind, ...others]);
    const obeysLaw = async (plan) => void expect(mismatches(plan, await observe(plan), CAST, false)).toEqual([]);
    const property = fc.asyncProperty(
      kinds.filter(isModelled).chain((chosen) => plans(chosen, CAST)),
      obeysLaw,
    );
    await fc.assert(property, { seed, numRuns: 6 });
  }
});
