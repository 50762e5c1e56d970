import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { LatencyHistogram } from '../../../engine/operations/latency-histogram.js';
import { defaultWindow } from '../../../engine/operations/latencies.js';
import { ms, seconds, Simulation, type SimulationConfig } from '../../../engine/index.js';
import { register, usual } from '../register-probe.js';
import { quiet } from '../probe.js';

const SHARES = [0, 0.5, 0.9, 0.999, 1];

function histogramOf(latencies: readonly number[]): LatencyHistogram {
  const histogram = new LatencyHistogram();
  for (const latency of latencies) histogram.add(latency);
  return histogram;
}

describe('a latency histogram', () => {
  // Latencies range from microseconds to a month.
  const latency = fc.tuple(fc.nat(41), fc.double({ min: 1, max: 2, noNaN: true })).map(([octave, share]) => {
    let value = share;
    for (let i = 0; i < octave; i++) value *= 2;
    return Math.floor(value);
  });

  it('reports percentiles within its stated precision', async () => {
    const property = fc.property(fc.array(latency, { minLength: 1 }), (latencies) => {
      const sorted = latencies.toSorted((a, b) => a - b);
      histogramOf(latencies)
        .quantiles(SHARES)
        .forEach((told, i) => {
          const exact = sorted[Math.max(1, Math.ceil(SHARES[i]! * sorted.length)) - 1]!;
          expect(Math.abs(told! - exact)).toBeLessThanOrEqual(exact / 256);
        });
    });
    await fc.assert(property, { seed: 1 });
  });

  it('gives the same result when merged from two parts', async () => {
    const property = fc.property(fc.array(latency), fc.array(latency), (a, b) => {
      const both = histogramOf(a);
      both.addAll(histogramOf(b));
      expect(both.quantiles(SHARES)).toEqual(histogramOf([...a, ...b]).quantiles(SHARES));
    });
    await fc.assert(property, { seed: 1 });
  });
});

describe('the latencies of a run', () => {
  const config: SimulationConfig = quiet({
    protocol: register,
    nodes: 3,
    until: seconds(3),
    clients: { ...usual, stop: seconds(1) },
    network: { latency: { uniform: [ms(1), ms(9)] }, loss: 0.05 },
  });
  const kept = new Simulation(config).run();

  it('match the history, by request and by completion window', () => {
    const { window, windows, requests } = kept.latencies;
    expect(window).toBe(ms(100));
    const ended = kept.history.filter(({ type }) => type !== 'invoke');
    for (const { request, from, to, ok, failed, unknown } of windows) {
      const here = ended.filter(({ f, time }) => f === request && time > from && time <= to);
      const count = (type: string): number => here.filter((event) => event.type === type).length;
      expect([ok, failed, unknown]).toEqual([count('ok'), count('fail'), count('info')]);
    }
    const reads = windows.filter(({ request }) => request === 'read');
    expect(reads.map(({ from }) => from / window)).toEqual([...reads.keys()]);
    expect(reads.at(-1)!.to).toBe(kept.virtualTime);
    const asked = requests.reduce((sum, { ok, failed, unknown }) => sum + ok + failed + unknown, 0);
    expect(asked).toBe(kept.history.filter(({ type }) => type === 'invoke').length);
    expect(windows.at(-1)).toMatchObject({ ok: 0, p50: null, max: null });
  });

  it("are unchanged by history: 'measured' in both execution modes, and so is the digest", () => {
    for (const executionMode of ['direct', 'recorded'] as const) {
      const measured = new Simulation({ ...config, executionMode, trace: 'off', history: 'measured' }).run();
      expect([measured.history, measured.operations]).toEqual([[], []]);
      expect([measured.digest, measured.latencies]).toEqual([kept.digest, kept.latencies]);
    }
  });

  it('are the same after a rewind', () => {
    const simulation = new Simulation({ ...config, live: true });
    simulation.goTo({ time: seconds(2) });
    simulation.goTo({ time: ms(450) });
    expect(simulation.run().latencies).toEqual(kept.latencies);
    simulation.goTo({ time: ms(250) });
    expect(simulation.run().latencies).toEqual(kept.latencies);
  });

  it('use at most 30 windows of a round length', () => {
    expect([ms(4), seconds(4), seconds(60), seconds(365 * 86_400)].map(defaultWindow)).toEqual([
      ms(1),
      ms(200),
      seconds(2),
      seconds(14 * 86_400),
    ]);
    expect(() => new Simulation({ ...config, latencyWindow: 10 })).toThrow('expected at least 300 µs');
  });
});
