import type { TraceEvent } from '../../../engine/index.js';
import type { ProbedLine } from '../../../engine/stack-frames.js';
import type { CodePositions } from '../programs/code-positions.js';
import { occasionOf } from '../suspects/program-suspects.js';
import { SUSPECTS_MAX, type Suspect } from '../suspects/suspect.js';
import type { LibraryLines } from './library-lines.js';
import type { LibrarySteps } from './library-steps.js';
import { invalidVote, type Misstep } from './missteps.js';

interface Evidence {
  readonly steps: LibrarySteps;
  readonly lines: LibraryLines;
  readonly code: CodePositions;
  /** The steps that committed the commands in question, with the most important first. */
  readonly commits: readonly TraceEvent[];
  /** The key steps, in order of time. */
  readonly selected: readonly TraceEvent[];
  readonly missteps: readonly Misstep[];
}

/**
 * Returns the writes that a crash has lost, then the lines of the steps that went against a rule, and then the most
 * distinctive line of each decision behind the failure.
 */
export function librarySuspects(evidence: Evidence): Suspect[] {
  const { lines, missteps } = evidence;
  const suspects = lostWrites(evidence);
  const isNew = ({ file, line }: ProbedLine): boolean =>
    !suspects.some((known) => known.file === file && known.line === line);
  const add = ({ step, evidence: clause, isSelection }: Pick<Misstep, 'step'> & Partial<Misstep>): void => {
    const found = lines.of(step.id, isSelection).find(isNew);
    if (found === undefined) return;
    const { file, line, outcome } = found;
    const what = `${outcome === 'write' ? 'changes state' : `is ${outcome}`} when ${step.node} ${occasionOf(step)}`;
    suspects.push({
      file,
      line,
      says: clause === undefined ? what : `${what}, ${clause}`,
      event: step.id,
      isWeak: true,
    });
  };
  missteps.forEach(add);
  // The best line of a step is often only the neighbour of the mistake, so the first misstep gets another.
  const steps = [...missteps.slice(0, 1).map(({ step }) => step), ...decisions(evidence)];
  for (const step of steps) add({ step });
  return suspects.slice(0, SUSPECTS_MAX);
}

/** A crash may lose a pending write without harm, so only a write whose step has already sent something counts. */
function lostWrites({ steps, code }: Evidence): Suspect[] {
  const crashes = [...steps.trace.events(['crash'])].filter(({ id }) => id <= steps.last);
  const losses = crashes.map(({ id, node }) => {
    const write = steps.all.findLast((step) => step.id < id && step.node === node && step.statements !== undefined);
    const [sent] = write === undefined ? [] : steps.sentBy(write);
    if (sent === undefined) return [];
    const says = `begins a write that ${node} loses in a crash, after it has sent ${sent.name}`;
    return (code.uses.get(id) ?? [])
      .slice(-2)
      .map(({ use: _, ...position }) => ({ ...position, says, event: sent.cause }));
  });
  return losses.findLast((lines) => lines.length > 0) ?? [];
}

function decisions({ steps, commits, selected, missteps }: Evidence): TraceEvent[] {
  const failing = steps.ownerOf(steps.last);
  const [latest, previous] = steps.elections.toReversed();
  if (latest?.won === failing) {
    const miscounted = [latest, previous].find((election) => election && invalidVote(election, steps).length > 0)?.won;
    if (miscounted !== undefined) return [miscounted, miscounted, miscounted];
    // Two majorities share a voter. If these two do not, the winner has miscounted.
    const earlierVoters = new Set([previous?.won.node, ...(previous?.votes ?? []).map(({ peer }) => peer)]);
    const repeated = latest.votes.findLast((vote) => earlierVoters.has(vote.peer) && steps.agreesWith(vote, failing));
    const vote = repeated && steps.senderOf(repeated);
    return vote === undefined ? [failing, failing, failing] : [vote, vote, failing, failing];
  }
  const lastStep = selected.findLast(({ kind }) => kind === 'deliver' || kind === 'timer');
  // The log is sound, and a reply is not.
  if (failing.kind === 'ok') return steps.withCauses(steps.trace.event(failing.cause), 3).reverse();
  const vote = latest && previous && steps.senderOf(latest.won);
  const votes = missteps.length > 0 ? [] : [vote, vote];
  return [...votes, commits[0], lastStep, ...selected.toReversed()].filter((step) => step !== undefined);
}
