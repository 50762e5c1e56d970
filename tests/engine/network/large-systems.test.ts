import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { ms, Simulation, type Fault, type SimulationConfig } from '../../../engine/index.js';
import { LinkNumbers } from '../../../engine/network/link-numbers.js';
import { probe } from '../probe.js';

/** Each node sends a message to its two neighbours every 10 ms. */
const neighbours = probe({
  onStart: (node) => node.setTimer('tick', ms(10)),
  onTimer: {
    tick(node) {
      const self = node.members.indexOf(node.id);
      for (const step of [1, node.members.length - 1]) {
        node.send(node.members[(self + step) % node.members.length]!, { type: 'Hello' });
      }
      node.setTimer('tick', ms(10));
    },
  },
  onMessage: { Hello() {} },
});

const disturbances: Record<string, Fault> = {
  'a partition': { do: 'partition', shape: { halves: true }, at: ms(25), for: ms(30) },
  'losses that begin after one message': { do: 'link', rule: { loss: 0.3 }, at: ms(15), for: ms(30) },
  'losses everywhere': { do: 'link', rule: { loss: 0.3 }, at: ms(25), for: ms(30) },
  'losses on some links': { do: 'link', from: ['n140', 'n141'], rule: { loss: 0.5 }, at: ms(25), for: ms(30) },
  'messages that are held': { do: 'link', from: 'n145', rule: { hold: true }, at: ms(25), for: ms(30) },
  'another latency': { do: 'link', rule: { latency: { constant: ms(3) } }, at: ms(25), for: ms(30) },
};

it.each(Object.entries(disturbances))(
  'links stored only as generator indices keep their choice streams after %s',
  (_, fault) => {
    const config: SimulationConfig = { protocol: neighbours, nodes: 150, seed: '7', until: ms(90), faults: [fault] };
    const usual = new Simulation(config).run();
    // Recording choices disables the compact representation, so every link has a `Link` object.
    expect(new Simulation({ ...config, choices: { record: true } }).run().digest).toBe(usual.digest);
    expect(new Simulation({ ...config, faults: [] }).run().digest).not.toBe(usual.digest);
  },
);

it('each of many message types keeps its own choice stream on such a link', () => {
  const types = Array.from({ length: 40 }, (_, i) => `Type${i}`);
  const protocol = probe({
    onStart(node) {
      if (node.id === 'n150') for (const type of [...types, ...types]) node.send(node.members[0]!, { type });
    },
  });
  const config: SimulationConfig = { protocol, nodes: 150, seed: '7', until: ms(20) };
  const recorded = new Simulation({ ...config, choices: { record: true } }).run();
  expect(recorded.statistics.sent).toBe(80);
  expect(new Simulation(config).run().digest).toBe(recorded.digest);
});

it('a fork reseeds links that are stored only as generator indices', () => {
  const interventions = [{ do: 'reseed', seed: 'another', afterTime: ms(45) }] as const;
  const config: SimulationConfig = { protocol: neighbours, nodes: 150, seed: '7', until: ms(90) };
  const forked = new Simulation({ ...config, interventions }).run();
  expect(new Simulation({ ...config, interventions, choices: { record: true } }).run().digest).toBe(forked.digest);
  expect(forked.digest).not.toBe(new Simulation(config).run().digest);
});

it('LinkNumbers returns the number stored for each link', async () => {
  const endpoint = fc.oneof(fc.nat(20), fc.nat(1_000_000));
  await fc.assert(
    fc.property(fc.array(fc.tuple(endpoint, endpoint, fc.nat()), { maxLength: 300 }), (links) => {
      const numbers = new LinkNumbers();
      const expected = new Map<string, number>();
      for (const [from, to, number] of links) {
        expect(numbers.get(from, to)).toBe(expected.get(`${from} ${to}`) ?? -1);
        numbers.set(from, to, number);
        expected.set(`${from} ${to}`, number);
      }
      for (const [from, to] of links) expect(numbers.get(from, to)).toBe(expected.get(`${from} ${to}`));
    }),
    { seed: 1 },
  );
});
