import { expect, it } from 'vitest';
import { defineProtocol, type AnyProtocol } from '../../../../engine/index.js';
import { readSettings } from '../../../../harness/experiment/read-settings.js';
import { defineExperiment, type Experiment, type ExperimentContext } from '../../../../harness/index.js';
import { runWithProtocol } from '../../../../host/workers/jobs/experiment-protocol.js';
import { lcr } from '../../../../protocols/lcr/protocol.js';
import { raft } from '../../../../protocols/raft/protocol.js';
import { catalogue, scenarioNamed } from '../../../../scenarios/index.js';
import { readTree } from '../../../tidy/repository.js';

const experiments = catalogue.filter((entry): entry is Experiment => entry.kind === 'experiment');

function contextOf(experiment: Experiment, settings = {}): ExperimentContext {
  return { seed: '1', ...readSettings(experiment, settings), progress: () => undefined };
}

function forkOf(original: AnyProtocol, changes: Partial<AnyProtocol> = {}): AnyProtocol {
  return defineProtocol<object>({ ...original, name: 'mine', forkOf: original.name, ...changes } as never);
}

it.each(experiments.map((one) => [one.name, one] as const))('%s runs the fork of its protocol', (name, experiment) => {
  let hasStarted = false;
  const volatile = (): never => {
    hasStarted = true;
    throw new Error('the fork has started');
  };
  const sizes = Object.entries(experiment.settings).filter(([, { valid }]) => valid?.min === 1);
  const context = contextOf(experiment, Object.fromEntries(sizes.map(([setting]) => [setting, '1'])));
  // Nothing after the fork's first run is of interest.
  const progress = (): void => void (hasStarted && volatile());
  const run = (): unknown =>
    runWithProtocol(experiment, { ...context, progress }, forkOf(experiment.protocol, { volatile }));
  expect(run).toThrow(`${name} cannot measure mine`);
  expect(hasStarted).toBe(true);
});

it('experiments create their runs with a Bench, which replaces the protocol', () => {
  const direct = [...readTree()]
    .filter(([path]) => /^scenarios\/([^/]+\/experiments|shared)\//.test(path))
    .filter(([, text]) => /\b(new Simulation|simulationConfig|runScenario)\(/.test(text));
  // This trial is given its protocol.
  expect(direct.map(([path]) => path)).toEqual(['scenarios/raft/experiments/election-trial.ts']);
});

it('an unedited fork gives the digest of the original, and an edited one does not', () => {
  const experiment = scenarioNamed('raft/election-times') as Experiment;
  const context = contextOf(experiment, { runs: '3', splitRuns: '3' });
  const { digest } = experiment.run(context);
  expect(runWithProtocol(experiment, context, forkOf(raft)).digest).toBe(digest);
  const polite = forkOf(raft, { options: { ...raft.options, preVote: true } });
  expect(runWithProtocol(experiment, context, polite).digest).not.toBe(digest);
});

it('an experiment that never runs the protocol is refused', () => {
  const report = { tables: [], comparisons: [], notes: [], digest: '', runs: 0, events: 0 };
  const about = { name: 'own', summary: '', source: '', protocol: raft, settings: {} };
  const unaware = defineExperiment({ ...about, run: () => report });
  expect(() => runWithProtocol(unaware, contextOf(unaware), forkOf(raft))).toThrow('own never ran mine');
  const aware = defineExperiment({
    ...about,
    run: ({ protocolFor }) => ({ ...report, notes: [protocolFor!(raft).name] }),
  });
  expect(runWithProtocol(aware, contextOf(aware), forkOf(raft)).notes).toEqual(['mine']);
  expect(() => runWithProtocol(aware, contextOf(aware), forkOf(lcr))).toThrow('never ran mine, which replaces lcr');
});
