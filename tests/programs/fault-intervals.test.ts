import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { inMacrotask } from '../../host/api/runtime.js';
import { FAULT_KIND_NAMES } from '../../engine/faults/fault.js';
import { Simulation } from '../../engine/index.js';
import { simulationConfig } from '../../harness/index.js';
import { isModelled, LATENCY, mismatches, PERIOD, PERIODS, plans, UNTIL } from '../engine/faults/laws/interval-law.js';
import { NIGHTLY } from '../optional.js';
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

it('a fault of a program is in effect exactly from its start to its end', NIGHTLY, async () => {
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
    const property = fc.property(
      kinds.filter(isModelled).chain((chosen) => plans(chosen, CAST)),
      obeysLaw,
    );
    await fc.assert(property, { seed, numRuns: 6 });
  }
});

/** n1 writes a number every 10 ms. The latency is longer, so some bytes are always in flight. */
const STREAM = `
const net = require('node:net');
if (require('node:os').hostname() === 'n2')
  net.createServer((socket) => socket.on('data', (data) => console.log(String(data)))).listen(9000);
else
  setTimeout(() => {
    const socket = net.connect(9000, 'n2').setNoDelay();
    let number = 0;
    setInterval(() => socket.write(++number + '_'), 10);
  }, 10);
`;

it('a withheld connection delivers nothing while a fault lasts, and then everything in order', async () => {
  const scenario = scenarioOf({ 'main.js': STREAM }, { nodes: 2, until: UNTIL, network: { latency: '25ms' } });
  const leaveItOpen = fc.constantFrom('withhold', 'withhold', 'disk', 'fsync', 'heal', 'hold-syncs', 'resume');
  const obeysLaw = async (faults) => {
    const config = simulationConfig(scenario, { seed: '1', trace: 'events', faults });
    const { trace } = await inMacrotask(() => new Simulation(config).run());
    const reads = [...trace.events()].filter(({ node, output }) => node === 'n2' && output !== undefined);
    const middles = Array.from({ length: PERIODS }, (_, period) => period * PERIOD + PERIOD / 2);
    const isHeld = (time) =>
      faults.some((one) => one.do === 'withhold' && one.at <= time && !(one.at + one.for <= time));
    const isSilent = (from) => !reads.some(({ time }) => time >= from && time < from + PERIOD / 2);
    expect(middles.map(isSilent)).toEqual(middles.map(isHeld));
    const numbers = reads
      .map(({ output }) => output.replaceAll(/\s/g, ''))
      .join('')
      .split('_')
      .slice(0, -1)
      .map(Number);
    expect(numbers).toEqual(numbers.map((_, i) => i + 1));
  };
  const chosen = fc.array(leaveItOpen, { maxLength: 2 }).chain((others) => plans(['withhold', ...others], CAST));
  await fc.assert(fc.property(chosen, obeysLaw), { seed: 1, numRuns: 40 });
});
