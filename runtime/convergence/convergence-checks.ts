import { invariant, type Invariant, type World } from '../../engine/index.js';
import { US_PER_MS } from '../../engine/time.js';
import type { SimulatedProcess } from '../javascript/process/simulated-process.js';
import { ProgramSystem } from '../program-system.js';
import type { ProgramsDefinition, ProgramsShape } from '../programs-definition.js';
import { checkEdits } from './acknowledged-edits.js';
import { compareReplicas, type Comparison } from './replicas.js';

type Check = Invariant<ProgramsShape>;

interface Memory {
  /** The latest comparison. `Convergence` makes it, and `Acknowledged Edits`, which is called next, uses it too. */
  comparison?: Comparison;
  /** Null once the edits have been checked. */
  whyEditsUnchecked: string | null;
}

const NOT_COMPARED = 'the run had no recovery period';

/** The two checks share their memory, because they have the same `note`. */
const SHARED = {
  isCheckedByRuntime: true,
  whileDown: false,
  memory: (): Memory => ({ whyEditsUnchecked: NOT_COMPARED }),
  note: (): void => undefined,
  afterStep: (): null => null,
};

/** Returns the invariants that a definition's `convergence` selects. */
export function convergenceChecks(selected: ProgramsDefinition['convergence'] = false): Check[] {
  if (selected === false) return [];
  const { withinMs, keeps } = selected === true ? {} : selected;
  const limit = withinMs === undefined ? {} : { recoveryMax: Math.ceil(withinMs * US_PER_MS) };
  const convergence: Check = invariant({
    ...SHARED,
    ...limit,
    name: 'Convergence',
    says: 'After the faults and a quiet period, all running replicas have equal documents.',
    isRequired: true,
    afterRecovery(memory: Memory, world) {
      const comparison = (memory.comparison = compareReplicas(processesIn(world)));
      return comparison.kind === 'different' ? comparison.message : null;
    },
    vacuous({ comparison }) {
      if (comparison === undefined) return NOT_COMPARED;
      return comparison.kind === 'impossible' ? comparison.reason : null;
    },
  });
  const edits: Check = invariant({
    ...SHARED,
    ...limit,
    name: 'Acknowledged Edits',
    says: 'The document on which the replicas agree has the value of every acknowledged edit.',
    afterRecovery(memory: Memory, world, operations) {
      const { comparison } = memory;
      memory.whyEditsUnchecked = 'the replicas did not agree on a document';
      if (comparison?.kind !== 'equal') return null;
      // Another group of nodes has another document.
      const own = operations.filter(({ node }) => world.nodes.some(({ id }) => id === node));
      const result = checkEdits(own, comparison.documents, keeps);
      memory.whyEditsUnchecked = result.kind === 'impossible' ? result.reason : null;
      if (result.kind !== 'lost') return null;
      processesIn(world)[0]!.host.cluster.documentObserver?.onFinding({ kind: 'lost', value: result.value });
      return result.message;
    },
    vacuous: ({ whyEditsUnchecked }) => whyEditsUnchecked,
  });
  return [convergence, edits];
}

function processesIn({ nodes }: World<ProgramsShape>): SimulatedProcess[] {
  return nodes.flatMap(({ id }) => ProgramSystem.entered.runningProcess(id) ?? []);
}
