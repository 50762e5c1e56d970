import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { readRepro } from '../../../analysis/diagnosis/repro/repro.js';
import { reproYaml } from '../../../analysis/diagnosis/repro/repro-yaml.js';
import { readSettings } from '../../../harness/experiment/read-settings.js';
import { defineScenario, readYamlScenario, withSettings } from '../../../harness/index.js';
import { requireUnits, scenarioFields } from '../../../harness/schema/duration-units.js';
import { readYamlWith } from '../../../harness/schema/yaml.js';
import { readScript } from '../../../harness/script/read-script.js';
import { scenarioText } from '../../../host/tasks/import/base-scenario.js';
import { readStudy } from '../../../host/tasks/study/plan.js';
import { raft } from '../../../protocols/raft/protocol.js';
import { scenarioNamed } from '../../../scenarios/index.js';
import { readLesson } from '../../../teaching/reader/read-lesson.js';
import { changedRepro } from '../../../visualizer/interactive/changed-repro.js';
import { LiveEngine } from '../../../visualizer/live/live-engine.js';
import { protocolNamed } from '../../../harness/built-in-protocols.js';

const NEEDS_UNIT = 'expected a duration with a unit, such as 2000ms or 2000us, got 2000';
const BASE = { name: 'mine', summary: 'Short.', protocol: 'raft', nodes: 3, until: '1s' };
const REPRO = { format: 'splitbrain-repro', version: 1, scenario: 'raft/happy-path', seed: '1' };

const schema = JSON.parse(readFileSync(new URL('../../../docs/schema/scenario.schema.json', import.meta.url), 'utf8'));

/** Lists the paths of the durations, or of the plain numbers, from the JSON Schema that editors get. */
function pathsOf(wanted: 'duration' | 'number', node = schema, path = [], references = []): (string | number)[][] {
  if (typeof node !== 'object' || references.filter((name) => name === node.$ref).length > 1) return [];
  if (node.anyOf?.[1]?.const === 0 && node.anyOf[0].type === 'string') return wanted === 'duration' ? [path] : [];
  if (['number', 'integer'].includes(node.type)) return wanted === 'number' ? [path] : [];
  const below = (child, key) => pathsOf(wanted, child, [...path, key], references);
  return [
    ...(node.$ref ? pathsOf(wanted, schema.$defs[node.$ref.split('/').at(-1)], path, [...references, node.$ref]) : []),
    ...[node.anyOf, node.oneOf, node.allOf].flat().flatMap((one) => pathsOf(wanted, one ?? false, path, references)),
    ...Object.entries(node.properties ?? {}).flatMap(([key, child]) => below(child, key)),
    ...(node.prefixItems ?? []).flatMap(below),
    ...below(node.items ?? false, 0),
    ...below(node.additionalProperties ?? false, 'a'),
  ];
}

function nested([key, ...rest]: (string | number)[], value: unknown): unknown {
  if (key === undefined) return value;
  return typeof key === 'number' ? [...Array(key).fill(0), nested(rest, value)] : { [key]: nested(rest, value) };
}

function errorOf(read: () => unknown): string {
  try {
    read();
    return '';
  } catch (error) {
    return (error as Error).message;
  }
}

describe('every duration of the schema', () => {
  const paths = [...new Map(pathsOf('duration').map((path) => [path.join('.'), path]))];
  const inYaml = (path, value) =>
    errorOf(() => readYamlScenario(stringify({ ...BASE, ...nested(path, value) }), 'a.yaml'));

  it('is found', () => {
    const some = ['until', 'faults.0.for', 'faults.0.jump', 'clients.timeout', 'network.latency.uniform.1'];
    expect(paths.map(([name]) => name)).toEqual(expect.arrayContaining(some));
  });

  it('needs a unit in YAML, unless it is 0', () => {
    for (const [name, path] of paths) {
      expect(inYaml(path, 2000), name).toMatch(/^a\.yaml:\d+:\d+: /);
      expect(inYaml(path, 2000), name).toContain(NEEDS_UNIT);
      for (const valid of [0, '2000ms']) expect(scenarioFields.bareDurations(nested(path, valid)), name).toEqual([]);
    }
  });

  it('needs a unit in a setting, also inside JSON', () => {
    for (const [name, [field, ...rest]] of paths) {
      expect(() => requireUnits([[name, '2000']]), name).toThrow(`${name}: ${NEEDS_UNIT}`);
      expect(() => requireUnits([[field, JSON.stringify(nested(rest, 2000))]]), name).toThrow(`${name}: ${NEEDS_UNIT}`);
      requireUnits([
        [name, '2000ms'],
        [name, '0'],
      ]);
    }
  });

  it('differs from every other number', () => {
    const numbers = pathsOf('number').map((path) => [path.join('.'), '2000'] as const);
    expect(numbers.length).toBeGreaterThan(50);
    requireUnits(numbers);
  });
});

it('a number in TypeScript is in microseconds', () => {
  const scenario = defineScenario({ ...BASE, protocol: raft, until: 2000 });
  expect([scenario.until, withSettings(scenario, { until: '3000' }).until]).toEqual([2000, 3000]);
});

it('a circular value is followed once', () => {
  const latency = { max: 2000, mixture: [] };
  latency.mixture.push({ weight: 1, of: latency });
  expect(scenarioFields.bareDurations({ network: { latency } })).toHaveLength(1);
});

describe('other inputs', () => {
  const traced = 'trace: t.csv\nprotocols: [raft]';
  const study = (fields: string) => readStudy(`name: s\n${fields}`, 's.yaml');
  const lesson = (fields: string) =>
    readLesson(`# A\n\nText.\n\n## B\n\n\`\`\`step\nscenario: raft/intro\n${fields}\n\`\`\`\n\nText.\n`, 'l.md');
  const form = (changes) =>
    new LiveEngine().restart(changedRepro(JSON.stringify(REPRO), changes), Object.keys(changes));
  const inputs: Record<string, (time: string) => unknown> = {
    "a study's own field": (time) => study(`scenarios: [raft]\noutageAfter: ${time}`),
    "a study's setting": (time) => study(`scenarios: [raft]\nset: { clients.timeout: [1s, ${time}] }`),
    "a study's trace": (time) => study(`trace: { file: t.csv, for: ${time} }\nprotocols: [raft]`),
    "a study's clients": (time) => study(`${traced}\nclients: { timeout: ${time} }`),
    "a setting of a study's fleet": (time) => study(`${traced}\nset: { replacement: ${time} }`),
    "an experiment's distribution": (time) => readSettings(scenarioNamed('quorum/pbs'), { latency: time }),
    "a script's fault": (time) =>
      readScript(`protocol: raft\n\nfault { do: pause, target: n1, for: ${time} }\n`, 's.txt', protocolNamed),
    "a lesson's setting": (time) => lesson(`set: { until: ${time} }`),
    'a repro in YAML': (time) => readRepro(`${stringify(REPRO)}until: ${time}`, 'r.yaml'),
    "the visualizer's form": (time) => form({ until: time }),
  };

  it.each(Object.entries(inputs))('%s needs a unit', (_, read) => {
    expect(() => read('2000')).toThrow(NEEDS_UNIT);
    read('2000ms');
  });

  it("a lesson's actions keep their microseconds", () => {
    const { steps } = lesson('try: Pause it.\ncheck: pause\nsolution: [{ do: pause, target: n1, for: 2000 }]');
    expect(steps[0].task.solution).toEqual([{ do: 'pause', target: 'n1', for: 2000 }]);
  });
});

describe('files that splitbrain wrote', () => {
  const clients = { count: 1, timeout: 2000, operations: [{ request: 'read' }] };

  it.each(['imported', 'trace/raft'])(
    'an earlier scenario %s opens with a warning, but an added fault needs a unit',
    (name) => {
      const warnings: string[] = [];
      const read = (fields) =>
        readYamlWith(stringify({ ...BASE, name, ...fields }), 'a.yaml', {
          protocolNamed,
          warn: (text) => warnings.push(text),
        });
      expect(read({ clients }).clients.timeout).toBe(2000);
      expect(warnings).toEqual([expect.stringContaining('reading clients.timeout as microseconds')]);
      expect(() => read({ faults: [{ do: 'heal', at: 2000 }] })).toThrow(NEEDS_UNIT);
    },
  );

  it('an earlier scenario of grade passes the check of units', () => {
    const text = 'name: "a/b"\nsummary: "B."\nprograms: "./a.js"\nclient: "./client.mjs"\nuntil: 2000\n';
    expect(() => readYamlScenario(text, 'a.yaml')).toThrow('programs run only in Node');
  });

  it('import gives a unit to the numbers of its base scenario', () => {
    const text = scenarioText(defineScenario({ ...BASE, protocol: raft, clients }), [], {});
    expect(text).toContain('timeout: 2ms');
  });

  it('an earlier repro in YAML keeps its microseconds', () => {
    expect(readRepro(stringify({ ...REPRO, runtimeVersion: 11, until: 2000 }), 'r.yaml').until).toBe(2000);
  });

  it('stored settings get units, so that printed commands are valid', () => {
    const settings = { until: '2500', nodes: '5', faults: '[{"do":"heal","at":2000}]' };
    const repro = readRepro(JSON.stringify({ ...REPRO, settings }), 'r.json');
    expect(repro.settings).toEqual({ until: '2500us', nodes: '5', faults: '[{"do":"heal","at":"2ms"}]' });
  });

  it('a repro in YAML has a unit on every duration', () => {
    const repro = {
      ...REPRO,
      network: {
        latency: {
          empirical: [
            [0, 10],
            [1, 2000],
          ],
        },
      },
    };
    expect(readRepro(reproYaml(repro), 'r.yaml')).toEqual(repro);
  });
});
