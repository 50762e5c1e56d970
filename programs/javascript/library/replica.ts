import { formatValue } from '../../../engine/content/format-plain.js';
import { APPLIED_MARK, SNAPSHOT_MARK, type AppliedCommand } from '../../../engine/programs/applied-commands.js';
import { hookMistake, serializedArgument } from '../process/hook-mistake.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import { asConstant } from '../process/to-plain.js';
import { noteUnseen } from '../process/unseen-values.js';
import { replicatedLogOf, type ReplicatedLog } from './replicated-log.js';
import { lostStateIn, possibleDifference, unseenParts } from './unseen-parts.js';

const RECENT_MAX = 8;

/** Pass this function to `process.local`. */
export function replicaOf(process: SimulatedProcess): Replica {
  return new Replica(process);
}

/** The progress of one incarnation's state machine, as its adapter reports it. */
class Replica {
  readonly log: ReplicatedLog;
  private latest: AppliedCommand[] = [];
  private shown: readonly AppliedCommand[] | undefined;
  /** After a restart, a node may replay its log, load a snapshot, or continue with a durable state machine. */
  private reached: number | undefined;

  constructor(private readonly process: SimulatedProcess) {
    this.log = replicatedLogOf(process.host);
    this.reached = process.host.starts === 1 ? -1 : undefined;
  }

  /** The last few commands. The list is replaced and never changed, so that it need not be copied after each step. */
  get recent(): readonly AppliedCommand[] {
    return (this.shown ??= asConstant([...this.latest]));
  }

  applied(givenIndex: unknown, givenCommand: unknown): void {
    const { process } = this;
    const index = this.checkedIndex('applied', givenIndex);
    const applied = { index, command: serializedArgument(process, 'the command', givenCommand ?? null) };
    if (process.end !== null) return;
    if (process.host.checkedInputs.commands) this.noteUnseenParts(index, givenCommand);
    process.host.machine.mark(APPLIED_MARK, applied);
    this.log.apply(process.host.name, applied, this.reached);
    process.host.machine.reportPosition(index);
    this.reached = index;
    if (this.latest.push(applied) > RECENT_MAX) this.latest.shift();
    this.shown = undefined;
  }

  installedSnapshot(givenIndex: unknown): void {
    const index = this.checkedIndex('installedSnapshot', givenIndex);
    if (this.process.end !== null) return;
    this.process.host.machine.mark(SNAPSHOT_MARK, { index });
    this.process.host.machine.reportPosition(this.log.lastCommandUpTo(index));
    this.reached = index;
    this.latest = [];
    this.shown = undefined;
  }

  private noteUnseenParts(index: number, command: unknown): void {
    const parts = unseenParts(command);
    if (parts.length === 0) return;
    const others = this.log.unseenParts.get(index);
    if (others === undefined) this.log.unseenParts.set(index, parts);
    const unseen = lostStateIn(parts) ?? possibleDifference(parts, others ?? []);
    noteUnseen(this.process, { use: 'command', name: 'splitbrain.applied' }, unseen);
  }

  private checkedIndex(hook: string, given: unknown): number {
    const index = typeof given === 'bigint' ? Number(given) : (given as number);
    if (Number.isSafeInteger(index) && index >= 0) return index;
    throw hookMistake(
      this.process,
      `splitbrain.${hook}: expected an integer ≥ 0 as the index, got ${formatValue(given)}`,
    );
  }
}
