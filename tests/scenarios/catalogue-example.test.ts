import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { FAULT_FAMILIES } from '../../engine/protocol/fault-model.js';
import { protocols, readYamlScenario, runScenario } from '../../harness/index.js';
import { catalogue } from '../../scenarios/index.js';
import { fault } from '../../harness/schema/fault-schema.js';
import { scenarioSchema } from '../../harness/schema/schema.js';
import { drawSwarm } from '../../analysis/search/strategies/draw-swarm.js';

const NAME = 'examples/raft-leader-in-the-minority.yaml';
const root = new URL('../../', import.meta.url);
const text = readFileSync(new URL(NAME, root), 'utf8');

describe(NAME, () => {
  const scenario = readYamlScenario(text, NAME);

  it('runs and injects the faults that it describes', () => {
    for (const seed of ['1', '2', '3', '4', '5']) {
      const { verdict, violations, result } = runScenario(scenario, { seed, trace: 'events' });
      expect(verdict, `seed ${seed}: ${JSON.stringify(violations)}`).toBe('ok');
      expect(result.marks.get('became-leader')).toBeGreaterThan(1);
      const begun = [...result.trace!.events()].filter(({ kind, name }) => kind === 'fault' && name === 'begin');
      expect(begun.map(({ why }) => why).join()).toMatch(/^partition .*clock of/);
    }
  });

  it('can be fuzzed with its fault families', () => {
    const drawn = new Set(Array.from({ length: 30 }, (_, seed) => drawSwarm(scenario, `${seed}`).drawn).flat());
    expect([...drawn].sort()).toEqual(['crash', 'link', 'partition', 'pause']);
  });

  it('points editors to an existing JSON Schema', () => {
    const [, path] = /^# yaml-language-server: \$schema=(.*)$/m.exec(text)!;
    const schema = JSON.parse(readFileSync(new URL(path!, new URL(NAME, root)), 'utf8')) as { title: string };
    expect(schema.title).toContain('scenario');
  });
});

describe('docs/reference/scenarios.md', () => {
  const docs = readFileSync(new URL('docs/reference/scenarios.md', root), 'utf8');

  it('mentions every field, fault and fault family', () => {
    const faults = fault.options.map(({ shape }) => [...shape.do.values][0]!);
    for (const word of [...Object.keys(scenarioSchema.shape), ...faults, ...FAULT_FAMILIES]) {
      expect(docs, word).toContain(`\`${word}\``);
    }
  });
});

const page = (name: string): string => readFileSync(new URL(`docs/reference/${name}`, root), 'utf8');

it('docs/reference/experiments.md lists every experiment', () => {
  const experiments = catalogue.filter(({ kind }) => kind === 'experiment').map(({ name }) => `\`${name}\``);
  expect(experiments.length).toBeGreaterThan(0);
  expect(experiments.filter((name) => !page('experiments.md').includes(name))).toEqual([]);
});

// tests/host/cli/list-command.test.ts checks that `list bug` lists every bug.
it('docs/reference/planted-bugs.md names only bugs that exist', () => {
  const [, examples = ''] = page('planted-bugs.md').split('Bugs are hardest to find');
  const named = [...examples.matchAll(/`([\w-]+)`/g)].map(([, bug]) => bug!);
  const bugs = protocols.flatMap((protocol) => Object.keys(protocol.bugs));
  expect(named.length).toBeGreaterThan(0);
  expect(bugs).toEqual(expect.arrayContaining(named));
});
