import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { getOrInsert } from '../../base/maps.js';
import type { Repro } from '../../analysis/diagnosis/index.js';
import type { PartitionShape } from '../../engine/network/partition.js';
import { activeAt, blockedBy } from '../../analysis/report/model/faults.js';
import { buildRunModel, type RunModel } from '../../analysis/report/model/run-model.js';
import { partitionsOf } from '../../analysis/report/model/stores/store-score.js';
import { storePairOf } from '../../scenarios/cap/store-pair.js';
import { definitions } from '../../scenarios/generated/catalogue.js';
import { scenarioNamed } from '../../scenarios/index.js';
import { pageParts } from '../../analysis/search/fuzz/page-parts.js';
import { readLesson } from '../../teaching/reader/read-lesson.js';
import { connectivityOf } from '../../visualizer/scene/layout/connectivity.js';
import { between, boxBetween, isInside, overlaps, type Point } from '../../visualizer/scene/layout/geometry.js';
import { routeBetween } from '../../visualizer/scene/layout/routes.js';
import { layOutScene, type SceneLayout, type Topology } from '../../visualizer/scene/layout/scene-layout.js';
import { topologyOf } from '../../visualizer/scene/layout/topology.js';
import { sampled } from '../optional.js';
import { recordedSimulation } from './recorded-run.js';

const FOLDER = new URL('../../teaching/lessons/', import.meta.url);
const PROJECTOR = { width: 780, height: 480 };
const SIZES = [PROJECTOR, { width: 360, height: 340 }];
const FRACTIONS = Array.from({ length: 25 }, (_, i) => i / 24);

type Run = Pick<Repro, 'scenario' | 'settings'>;

const lessonRuns = readdirSync(FOLDER)
  .flatMap((file) => readLesson(readFileSync(new URL(file, FOLDER), 'utf8'), file).steps)
  .flatMap(({ run }) => (run === null ? [] : (JSON.parse(run) as Run)));
const intros = definitions.flatMap(({ name }): Run[] => (name.endsWith('/intro') ? [{ scenario: name }] : []));
const runs = new Map(
  [...intros, ...lessonRuns].map((run) => [`${run.scenario} ${run.settings?.['nodes'] ?? ''}`, run]),
);

/** Runs the beginning of a scenario, which decides its geometry. */
function modelOf({ scenario, settings }: Run, shape?: PartitionShape): RunModel {
  const interventions = shape === undefined ? [] : [{ do: 'partition', shape, afterTime: 0 } as const];
  const limited = { ...settings, 'budget.events': shape === undefined ? '300' : '60' };
  const { record, run } = recordedSimulation(scenarioNamed(scenario), { seed: '1', interventions }, limited);
  return buildRunModel({ ...record, ...pageParts(run, {}) });
}

function shapesFor({ nodes, clients }: RunModel): PartitionShape[] {
  const [first = '', second = first, ...rest] = nodes;
  const others = [second, ...rest];
  return [
    { isolate: first },
    { isolate: nodes.at(-1)! },
    { halves: true },
    { bridge: second },
    { hub: first },
    { constrained: { leader: first, hub: second } },
    { ring: 'majorities' },
    { chain: true },
    { from: first, to: others },
    { groups: nodes.map((node) => [node]) },
    { groups: [[first, ...clients.slice(0, 1)], others] },
    {
      groups: [
        [first, ...clients.slice(0, 1)],
        [...others, ...clients.slice(1)],
      ],
    },
    {
      groups: [
        [first, ...clients],
        [...others, ...clients],
      ],
    },
  ];
}

function crossesCrack({ cracks }: SceneLayout, points: readonly Point[]): boolean {
  return points.slice(1).some((next, i) => cracks.some((crack) => overlaps(crack, boxBetween(points[i]!, next))));
}

/** Checks every link during the run's first partition, whether or not a message happens to use it. */
function mistakesIn(model: RunModel, topology: Topology, seen: Set<string>): string[] {
  const { nodes, clients } = model;
  const partitions = activeAt(partitionsOf(model), partitionsOf(model)[0]?.beginsAt ?? -1);
  const blocks = blockedBy(partitions);
  const { sides } = connectivityOf(partitions, nodes, clients);
  const geometry = JSON.stringify([sides, topology, [...topology.sites]]);
  if (sides.length === 0 || seen.has(geometry)) return [];
  seen.add(geometry);
  const links = nodes.flatMap((node) => [
    ...[...nodes, ...clients].map((to) => [node, to] as const),
    ...clients.map((from) => [from, node] as const),
  ]);
  return SIZES.flatMap((size) => {
    const layout = layOutScene(topology, sides, size);
    const misplaced = clients.filter((client) => {
      const isOnSide = layout.islands.some((island) => isInside(island, layout.places.get(client)!));
      return isOnSide !== nodes.some((node) => blocks(client, node));
    });
    const misrouted = links.filter(([from, to]) => {
      const route = routeBetween(layout, from, to)!;
      return crossesCrack(layout, FRACTIONS.map(route.at)) || (route.isCut && !blocks(from, to));
    });
    return [...misplaced, ...misrouted].map(
      (wrong) => `${String(wrong)} in ${partitions[0]!.says} at ${size.width}×${size.height}`,
    );
  });
}

/** The sides of a partition depend only on the names of the nodes and clients, so scenarios share these runs. */
const partitionedRuns = new Map<string, RunModel[]>();
const seen = new Set<string>();

it.each(sampled([...runs], { every: 4 }))('no message crosses the line of a partition in %s', (_, run) => {
  const model = modelOf(run);
  const topology = { ...topologyOf(model), isCompact: storePairOf(run) !== undefined };
  // The nodes of a composed system stay in their tiers, and no line is drawn.
  if (model.parts.length > 0)
    return expect(
      layOutScene(
        topology,
        model.nodes.map((node) => [node]),
        PROJECTOR,
      ).cracks,
    ).toEqual([]);
  const partitioned = getOrInsert(partitionedRuns, [...model.nodes, ...model.clients].join(), () =>
    shapesFor(model).map((shape) => modelOf(run, shape)),
  );
  expect(partitionsOf(partitioned[0]!)).not.toEqual([]);
  expect([model, ...partitioned].flatMap((variant) => mistakesIn(variant, topology, seen))).toEqual([]);
});

it('notices a route that goes straight through the line', () => {
  const layout = layOutScene(topologyOf(modelOf({ scenario: 'quorum/intro' })), [['n1'], ['n2', 'n3']], PROJECTOR);
  const straight = FRACTIONS.map((fraction) => between(layout.places.get('n1')!, layout.places.get('n2')!, fraction));
  expect(crossesCrack(layout, straight)).toBe(true);
});
