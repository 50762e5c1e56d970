import { z } from 'zod';
import { decodePlain, encodePlain } from '../../../checkers/history/plain-values.js';
import type { RequestFate, RunFates } from '../../../engine/clients/request-fates.js';
import type { History, HistoryEvent, RunResult } from '../../../engine/index.js';
import { hasData } from './as-served.js';
import { checkedPart, type HistoryCheck } from './history-check.js';
import { judgeWhenSettled } from './run-history.js';

const time = z.union([z.number(), z.literal(Infinity)]).optional();
const names = z.array(z.string()).optional();

/** Everything beyond its events that the check of a run has used. Indices are those of invocations. */
const noteSchema = z.object({
  /** Marks the field as ours, because another tool's history may have one with its name. */
  by: z.literal('splitbrain'),
  model: z.string().optional(),
  consistency: z.string().optional(),
  isTransactional: z.boolean().optional(),
  staleness: z.object({ versions: z.number().optional(), us: z.number().optional() }).optional(),
  given: names,
  leaveOut: names,
  ignoreArgs: names,
  settle: time,
  settledAt: time,
  quietSince: time,
  neverArrived: z.array(z.int()).optional(),
  lostReplies: z.array(z.tuple([z.int(), z.unknown()])).optional(),
});

/** The field `run` of a history file's first event, with which the command `check` gives the verdict of the run. */
export type RunNote = z.output<typeof noteSchema>;

/** The run that a history file comes from. */
interface NotedRun {
  readonly check: HistoryCheck | undefined;
  readonly result: RunResult;
  readonly needsQuietPeriod: boolean;
}

/** @param events the run's history, renumbered and with the events of the nemesis */
export function withRunNote(events: History, { check, result, needsQuietPeriod }: NotedRun): History {
  const [first] = events;
  if (first === undefined) return events;
  const settings = check && {
    ...check.repetition,
    leaveOut: check.leaveOut,
    ignoreArgs: check.ignoreArgs,
    settle: check.settle,
  };
  const whole = result.history;
  const ofRun = check?.divergence !== undefined && {
    whole,
    history: checkedPart(check, whole),
    result,
    needsQuietPeriod,
  };
  const settling = ofRun && judgeWhenSettled(check, ofRun, { evidence: false }).settling;
  const note = { by: 'splitbrain', ...settings, ...settling, ...unknownOutcomes(events, result) };
  return events.with(0, { ...first, run: encodePlain(note) });
}

/** Returns what the nodes know about the operations with an unknown outcome. */
function unknownOutcomes(events: History, { history, activity }: RunResult): Partial<RunNote> {
  if (activity?.fates === undefined) return {};
  const indices = events.filter(({ process }) => process !== 'nemesis').map(({ index }) => index);
  const unanswered = new Map<HistoryEvent['process'], number>();
  for (const { type, process, index } of history) {
    if (type === 'invoke') unanswered.set(process, index);
    else if (type !== 'info') unanswered.delete(process);
  }
  const note = { neverArrived: [] as number[], lostReplies: [] as [number, unknown][] };
  for (const index of unanswered.values()) {
    const { accepted, replies } = activity.fates.byInvocation.get(index)!;
    const reply = replies.findLast(hasData);
    if (accepted <= 0) note.neverArrived.push(indices[index]!);
    else if (reply !== undefined) note.lostReplies.push([indices[index]!, reply.value]);
  }
  return note;
}

/** Returns undefined unless a run has written the history. */
export function runNoteOf(history: History): RunNote | undefined {
  const run = history[0]?.run;
  return run === undefined ? undefined : noteSchema.safeParse(run).data;
}

/** A file has no times for the lost replies, so they are taken to be sent last. */
export function fatesOf({ neverArrived = [], lostReplies = [] }: RunNote, history: History): RunFates | undefined {
  const { index: position = 0, time: end = 0 } = history.at(-1) ?? {};
  const byInvocation = new Map<number, RequestFate>(neverArrived.map((index) => [index, { accepted: 0, replies: [] }]));
  for (const [index, value] of lostReplies)
    byInvocation.set(index, {
      accepted: 1,
      replies: [{ value: decodePlain(value), time: end, position: position + 1, isHeld: false }],
    });
  return byInvocation.size === 0 ? undefined : { byInvocation, positions: [] };
}
