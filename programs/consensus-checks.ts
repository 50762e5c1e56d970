import { invariant, type Invariant, type NodeView } from '../engine/index.js';
import { isElectionRule, type ElectionRule } from '../engine/programs/election-rules.js';
import { enforcedChecks } from './checked-inputs.js';
import { sampleIn, singleVote, termOrder } from './election-checks.js';
import type { ReplicatedLog } from './javascript/library/replicated-log.js';
import { ProgramSystem } from './program-system.js';
import {
  CONSENSUS_CHECKS,
  type ConsensusCheck,
  type ProgramsDefinition,
  type ProgramsShape,
} from './programs-definition.js';

type Check = Invariant<ProgramsShape>;

type State = NodeView<ProgramsShape>['volatile'];

/** @param claimsIn returns the parts of a node's state that may each have a role and a term */
function electionSafety(claimsIn: (state: State) => readonly State[]): Check {
  return invariant({
    name: 'Election Safety',
    says: 'A term has at most one leader.',
    isRequired: true,
    whileDown: false,
    memory: () => new Map<string, string>(),
    afterStep(leaders, { id, volatile }) {
      for (const { role, term } of claimsIn(volatile)) {
        if (typeof role !== 'string' || role.toLowerCase() !== 'leader' || (term ?? null) === null) continue;
        const key = typeof term === 'object' ? JSON.stringify(term) : String(term);
        const first = leaders.get(key) ?? id;
        leaders.set(key, first);
        if (first !== id) return `${first} and ${id} both led term ${key}`;
      }
      return null;
    },
    vacuous: (leaders) => (leaders.size === 0 ? 'no node exposed the role "leader" together with a term' : null),
  });
}

/** Election Safety is about terms and not about moments, so even an old sample is evidence. */
function withSample(state: State): State[] {
  return [sampleIn(state) ?? {}, ...(Object.hasOwn(state, 'role') ? [state] : [])];
}

interface LogRule extends Pick<Check, 'name' | 'says' | 'isRequired'> {
  violationIn(log: ReplicatedLog): string | undefined;
  isExercised(log: ReplicatedLog): boolean;
  /** The reason to report if the rule was not exercised. */
  readonly idleReason: string;
}

/** The log examines each command as it is reported, so the invariant only asks for the result. */
function logCheck({ violationIn, isExercised, idleReason, ...fields }: LogRule): Check {
  return invariant({
    ...fields,
    isCheckedByRuntime: true,
    whileDown: false,
    memory: (): { log?: ReplicatedLog } => ({}),
    afterStep: (memory, { id }) => violationIn((memory.log ??= ProgramSystem.entered.replicatedLog(id))),
    vacuous: ({ log }) => (log !== undefined && isExercised(log) ? null : idleReason),
  });
}

const CHECKS: Readonly<Record<ConsensusCheck, Check>> = {
  election: electionSafety((state) => [state]),
  agreement: logCheck({
    name: 'State Machine Safety',
    says: 'All nodes apply the same command at each index.',
    isRequired: true,
    violationIn: (log) => log.disagreement,
    isExercised: (log) => log.hasComparedCommands,
    idleReason: 'no two nodes passed the same index to splitbrain.applied',
  }),
  order: logCheck({
    name: 'Apply Order',
    says: 'Between restarts and snapshots, a node applies increasing indexes.',
    violationIn: (log) => log.disorder,
    isExercised: (log) => log.hasComparedIndexes,
    idleReason: 'no node called splitbrain.applied twice',
  }),
  durability: logCheck({
    name: 'Acknowledged Writes',
    says: 'An acknowledged write is applied before any write that arrives later.',
    violationIn: ({ writes }) => writes.loss,
    isExercised: ({ writes }) => writes.hasCompared,
    idleReason: 'no applied command had the field "value" of a request that followed an acknowledged one',
  }),
  term: termOrder,
  vote: singleVote,
};

/** Returns the invariants that a definition's `consensus` selects. */
export function consensusChecks(selected: ProgramsDefinition['consensus'] = false, isPolled = false): Check[] {
  const enforced = enforcedChecks(selected);
  return CONSENSUS_CHECKS.flatMap((name) => {
    if (enforced.includes(name)) return isPolled && name === 'election' ? electionSafety(withSample) : CHECKS[name];
    // A status route supplies no votes.
    if (isPolled && name === 'vote') return [];
    return isElectionRule(name) && enforced.includes('election') ? asWarning(name) : [];
  });
}

/** Under the same name, turning a violation into a warning would count as a fix of its repro. */
function asWarning(rule: ElectionRule): Check {
  return { ...CHECKS[rule], name: `${rule}s`, warnsAs: rule };
}
