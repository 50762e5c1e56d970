import { basename } from 'node:path';
import { formatSeconds } from '../../../base/format-time.js';
import { formatValue } from '../../../engine/content/format-plain.js';
import type { Micros, Plain, StackFrame } from '../../../engine/index.js';
import { VOTED_MARK, voteText } from '../../../engine/programs/election-rules.js';
import type { Device, Host } from '../../system/host.js';
import { ownFrameAt } from '../process/call-site.js';
import { hookMistake, serializedArgument } from '../process/hook-mistake.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import type { ProgramHooks } from '../program-hooks.js';

interface Vote {
  readonly candidate: string;
  readonly time: Micros;
  readonly incarnation: number;
  /** The call of the hook. */
  readonly frame: StackFrame | undefined;
}

type Hook = ProgramHooks['voted'];

/** Implements `splitbrain.voted`, which is `hook`. */
export function reportVote(process: SimulatedProcess, givenTerm: unknown, givenCandidate: unknown, hook: Hook): void {
  if ((givenCandidate ?? '') === '') return;
  if ((givenTerm ?? '') === '')
    throw hookMistake(process, `splitbrain.voted: expected a term such as 3, got ${formatValue(givenTerm)}`);
  const term = serializedArgument(process, 'the term', givenTerm);
  const candidate = serializedArgument(process, 'the candidate', givenCandidate);
  if (process.end === null) process.host.device(Votes).add(term, candidate, hook);
}

/** The votes of one node. They outlive its processes, but not the data on its disk. */
export class Votes implements Device {
  /** The description of the first two votes that contradict each other. */
  conflict: string | undefined;
  private readonly byTerm = new Map<string, Vote>();

  constructor(private readonly host: Host) {}

  wiped(): void {
    this.byTerm.clear();
  }

  /** A store cannot tell a damaged last record from an interrupted write, so it may rightly drop a vote. */
  damaged(): void {
    this.byTerm.clear();
  }

  add(term: Plain, candidate: Plain, hook: Hook): void {
    const { name, machine, cluster, starts } = this.host;
    const earlier = this.byTerm.get(voteText(term));
    if (earlier?.candidate === voteText(candidate)) return;
    const vote = { candidate: voteText(candidate), time: cluster.now(), incarnation: starts, frame: ownFrameAt(hook) };
    this.byTerm.set(voteText(term), vote);
    machine.mark(VOTED_MARK, { term, candidate });
    if (earlier === undefined) return;
    const restart = earlier.incarnation === starts ? '' : ' after a restart';
    this.conflict ??= `${name} voted twice in term ${voteText(term)}: ${described(earlier)}, and${restart} ${described(vote)}`;
  }
}

function described({ candidate, time, frame }: Vote): string {
  const line = frame === undefined ? '' : ` (${basename(frame.file)}:${frame.line})`;
  return `for ${candidate} at ${formatSeconds(time)}${line}`;
}
