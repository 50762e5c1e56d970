import { expect, it } from 'vitest';
import { measureStores } from '../../../host/tasks/catalogue/cap.js';
import type { Executor } from '../../../host/workers/pool/executor.js';
import type { Job } from '../../../host/workers/pool/jobs.js';
import { capStores } from '../../../scenarios/cap/store.js';

const answered = { asked: 1, ok: 0, failed: 0 };
const AVAILABILITY = { reads: answered, writes: answered };

/** Measures a store with an executor that runs nothing. Returns the jobs and the answers in the order of their arrival. */
async function stepsOf(name: string, isControlRefuted = true): Promise<string[]> {
  const steps: string[] = [];
  const submit = (job: Extract<Job, { kind: 'cap-cut' | 'cap-costs' }>): Promise<unknown> => {
    const { protocol, configuration } = capStores[job.store]!;
    const isControl = protocol.name === 'control';
    steps.push(`${job.kind}: ${isControl ? 'control' : configuration}`);
    if (job.kind === 'cap-costs') return Promise.resolve({ pacelc: { class: 'C' }, losses: null });
    const verdict = isControl && isControlRefuted ? 'refuted' : 'not refuted';
    const report = { cut: job.cut, verdict, evidence: null, all: [AVAILABILITY], bySide: [AVAILABILITY, AVAILABILITY] };
    return Promise.resolve({ report, noFault: AVAILABILITY });
  };
  const options = { executor: { submit, concurrency: 1 } as unknown as Executor, workers: 1 };
  await measureStores([name], ['1'], {}, options, ([answer]) =>
    steps.push(`${answer!.class}: ${answer!.configuration}`),
  );
  return steps;
}

it.each([
  ['raft', 'reads by ReadIndex'],
  ['quorum', 'R and W majorities'],
])('cap answers for the default configuration of %s before it does any other work', async (name, configuration) => {
  const steps = await stepsOf(name);
  const partitions = Array.from({ length: 5 }, () => `cap-cut: ${configuration}`);
  expect(steps.slice(0, 7)).toEqual(['cap-cut: control', ...partitions, `CP: ${configuration}`]);
  expect(steps.filter((step) => step.startsWith('CP'))).toHaveLength(1);
});

it('cap gives no early answer if its workload cannot refute the control store', async () => {
  expect((await stepsOf('raft', false)).filter((step) => step.startsWith('CP'))).toEqual([]);
});
