import { describe, expect, it } from 'vitest';
import { defineProtocol, Simulation } from '../../../engine/index.js';
import { defineScenario, protocols } from '../../../harness/index.js';
import { optionProblems } from '../../../harness/schema/option-problems.js';

const tuned = defineProtocol<{ options: { acks: 'leader' | 'all'; minMs: number; maxMs: number; peers: string[] } }>({
  name: 'tuned',
  options: { acks: 'all', minMs: 1, maxMs: 10, peers: [] },
  validOptions: {
    acks: ['leader', 'all'],
    minMs: { min: 1, integer: true },
    maxMs: { above: 0, below: 100 },
    peers: { expected: 'a list of names', accepts: Array.isArray },
  },
  optionConflict: ({ minMs, maxMs }) => (minMs > maxMs ? `minMs (${minMs}) is above maxMs (${maxMs})` : null),
});
const define = (more: object) => () =>
  defineScenario({ protocol: tuned, name: 'tuned', summary: 'Options.', nodes: 1, until: '1s', ...more });

describe('a scenario', () => {
  it.each([
    [{ options: { acks: 'ALL' } }, 'options.acks: expected leader or all, got "ALL"; did you mean all?'],
    [{ options: { minMs: 0 } }, 'options.minMs: expected an integer of at least 1, got 0'],
    [{ options: { minMs: 1.5 } }, 'options.minMs: expected an integer of at least 1, got 1.5'],
    [{ options: { maxMs: 100 } }, 'options.maxMs: expected a number greater than 0 and less than 100, got 100'],
    [{ options: { peers: 'n1' } }, 'options.peers: expected a list of names, got "n1"'],
    [{ options: { minMs: 20 } }, 'options: minMs (20) is above maxMs (10)'],
    [{ options: { minMs: 5 }, nodeOptions: { n1: { maxMs: 2 } } }, 'nodeOptions.n1: minMs (5) is above maxMs (2)'],
    [{ swarm: { options: { acks: ['all', 'one'] } } }, 'swarm.options.acks: expected leader or all'],
    [
      { faults: [{ do: 'upgrade', target: 'n1', at: 1, options: { acks: 1 } }] },
      'options.acks: expected leader or all',
    ],
  ])('rejects %j', (more, message) => expect(define(more)).toThrow(message));

  it('accepts boundary values, and options that would conflict if only one of them were overridden', () => {
    expect(define({ options: { minMs: 1 } })).not.toThrow();
    expect(define({ options: { maxMs: 50 }, nodeOptions: { n1: { minMs: 50 } } })).not.toThrow();
  });
});

it('a simulation without a scenario also rejects invalid options', () => {
  const start = (options: Record<string, unknown>) => () =>
    new Simulation({ protocol: tuned, nodes: 1, seed: '1', until: 1, options });
  expect(start({ acks: 'ALL' })).toThrow('option acks of tuned: expected leader or all, got "ALL"');
  expect(start({ minMs: 20 })).toThrow('minMs (20) is above maxMs (10)');
});

describe.each(protocols)('$name', (protocol) => {
  const defaults = protocol.options as Record<string, unknown>;
  it('declares the valid values of every option that is not a boolean', () => {
    const names = Object.keys(defaults).filter((name) => typeof defaults[name] !== 'boolean');
    expect(Object.keys(protocol.validOptions ?? {})).toEqual(expect.arrayContaining(names));
  });

  it('accepts its own defaults and the options that swarms try', () => {
    expect(optionProblems(defaults, [], protocol)).toEqual([]);
    for (const [name, values] of (protocol.optionsToTry ?? []).flatMap((together) => Object.entries(together)))
      for (const value of values as unknown[])
        expect(optionProblems({ [name]: value }, [], protocol, null)).toEqual([]);
  });
});
