import type { Micros, Plain } from '../../../../engine/index.js';
import { listed } from '../../../../protocols/parts/narration.js';
import { showValue } from '../../../../protocols/parts/values.js';
import type { Caption } from '../captions/captions.js';
import { faultCaption, lifecycleCaption } from '../captions/fault-captions.js';
import { Glossary } from '../captions/glossary.js';
import type { OperationSpan } from '../operations.js';
import type { RunModel } from '../run-model.js';
import { partitionsOf, requestState, requestText, sideScores, verdictAt, writeFates } from './store-score.js';
import { originalInTrace } from '../../../../engine/protocol/original-name.js';

export interface TitledRun {
  readonly title: string;
  readonly model: RunModel;
}

/** A caption for two runs, which share a clock but no event numbers. */
export interface TimedCaption extends Pick<Caption, 'text' | 'kind' | 'note'> {
  readonly time: Micros;
}

type StoreCaption = Pick<Caption, 'at' | 'text' | 'kind'>;

/** The conclusion follows the last other caption after this many message latencies. */
const CONCLUSION_FLIGHTS = 2;

const LIFECYCLE_KINDS: ReadonlySet<string> = new Set(['start', 'crash', 'halt', 'pause', 'resume']);

const PROBLEM =
  'The problem: when the network splits, can a store answer every request, and correctly? Two stores face the same split.';

const DEFINITIONS = {
  majority: 'A majority is more than half of the nodes. Raft needs one for every read and write',
  sloppy:
    'A sloppy quorum writes to W of N replicas and reads from R, but any node may stand in for one that is out of reach',
  strict: 'A strict quorum writes to W of a key’s N replicas and reads from R, and no other node may stand in',
  splits: 'This is a partition: the nodes keep running, but no message gets from one side to the other',
  crashes:
    'A crash is not a partition: a crashed node answers nobody, so it cannot return an old value. ' +
    'But the others cannot tell the two apart',
  ca: 'CA would be consistent and available, which is possible only while no partition happens, as on a single node',
  stale: 'A store is linearizable if it acts like a single copy of the data, so that no read is stale',
  linearizable: 'Linearizable: a read returns the latest write that was acknowledged before it began, or a newer one',
  consistency: 'Consistent means linearizable',
  availability: 'Available means that every request to a running node is served',
};

/** Narrates two stores in one sequence. A sentence names its store, unless it holds for both. */
export function pairCaptions(stores: readonly TitledRun[]): TimedCaption[] {
  const all = stores.flatMap(({ title, model }) =>
    storeCaptions(model).map((caption) => ({ ...caption, title, time: model.timeOf(caption.at) })),
  );
  const captions = [...Map.groupBy(all, ({ time }) => time)].map(([time, simultaneous]): TimedCaption => {
    const sentences = [...Map.groupBy(simultaneous, ({ text }) => text)].map(([text, sources]) =>
      sources.length > 1 ? text : `${sources[0]!.title}: ${text}`,
    );
    const { kind } = simultaneous.find((caption) => caption.kind === 'violation') ?? simultaneous[0]!;
    return { time, kind, text: sentences.join(' ') };
  });
  captions.sort((a, b) => a.time - b.time);
  const opening = { time: 0, kind: 'opening', text: PROBLEM } as const;
  const titles = stores.map(({ title }) => title).join(' ');
  const glossary = new Glossary(DEFINITIONS);
  return [opening, ...captions, ...conclusion(stores, captions.at(-1)?.time ?? 0)].map((caption) => ({
    ...caption,
    note: glossary.define(caption === opening ? titles : caption.text),
  }));
}

function storeCaptions(model: RunModel): StoreCaption[] {
  const elections = model.marksAt
    .filter((at) => model.events[at]!.name === 'became-leader')
    .map((at): StoreCaption => ({
      at,
      kind: 'protocol',
      text: `a majority elects ${model.events[at]!.node} as the leader.`,
    }));
  const requests = model.operations.flatMap((operation) => requestCaptions(model, operation));
  return [
    ...faultCaptions(model),
    ...elections,
    ...requests,
    ...partitionsOf(model).flatMap(({ endsAt }) => fateCaption(model, endsAt)),
  ].sort((a, b) => a.at - b.at);
}

/** The first picture waits for these, so they are not picked from all captions, which would narrate every step. */
function faultCaptions(model: RunModel): StoreCaption[] {
  return model.events.flatMap(({ kind }, at): StoreCaption[] => {
    const describe = kind === 'fault' ? faultCaption : LIFECYCLE_KINDS.has(kind) ? lifecycleCaption : undefined;
    const draft = describe?.(model, at);
    return draft ? [{ at, kind: 'fault', text: `${draft.text}.` }] : [];
  });
}

function requestCaptions(model: RunModel, operation: OperationSpan): StoreCaption[] {
  const { client, f, beginsAt, endsAt, abandonedAt = endsAt } = operation;
  const request = requestText(operation);
  const start = { at: beginsAt, kind: 'client', text: invocationText(model, operation) } as const;
  const state = requestState(model, operation, model.events.length - 1);
  if (state === 'waiting') return [start];
  const read = `${client} reads ${showValue(operation.key as Plain)}=${showValue(operation.answered as Plain)}`;
  const results = {
    ok: f === 'read' ? `${read}.` : `${client} gets ok for its ${request}.`,
    stale: `${read}, although a newer write was acknowledged. The read is stale.`,
    failed: `${client}’s ${request} fails.`,
    unanswered: `${client} gets no answer to its ${request}, and gives up.${lacksMajority(model, operation) ? ' Its side has no majority.' : ''}`,
  };
  return [start, { at: abandonedAt, kind: state === 'stale' ? 'violation' : 'protocol', text: results[state] }];
}

/** True if a request to Raft has spent its whole time on the minority side of a partition. */
function lacksMajority(model: RunModel, operation: OperationSpan): boolean {
  const { beginsAt, abandonedAt = Infinity } = operation;
  const isCutOff = partitionsOf(model).some((band) => band.beginsAt < beginsAt && abandonedAt < band.endsAt);
  const side = sideScores(model, beginsAt).find(({ requests }) => requests.includes(operation));
  return originalInTrace(model.record.header) === 'raft' && isCutOff && side?.name === 'minority';
}

/** A client asks the node with its own index first, so any other node needs an explanation. */
function invocationText(model: RunModel, operation: OperationSpan): string {
  const { client, beginsAt } = operation;
  const home = model.nodes[model.clients.indexOf(client ?? '')];
  const asked = model.messages.begunBy.get(beginsAt + 1)?.to ?? home;
  const request = requestText(operation);
  if (asked === home) return `${client} asks to ${request}.`;
  return `${client} cannot reach ${home}, so it asks ${asked} to ${request}.`;
}

/** Reports the writes of a partition once the replicas have settled, which is before any further write or partition. */
function fateCaption(model: RunModel, healedAt: number): StoreCaption[] {
  const disturbances = [...model.operations.filter(({ f }) => f === 'write'), ...partitionsOf(model)];
  const end = Math.min(
    model.events.length,
    ...disturbances.map(({ beginsAt }) => beginsAt).filter((at) => at > healedAt),
  );
  let settled = { at: healedAt, text: '' };
  for (let at = healedAt; at < end; at++) {
    const { changes, kind } = model.events[at]!;
    // Most events are heartbeats, and only a change of state or the end of a request can change a write's fate.
    if (at > healedAt && changes === undefined && ['send', 'deliver', 'timer'].includes(kind)) continue;
    const text = writeFates(model, at)
      .map((fate) => `${fate.text}.`)
      .join(' ');
    if (text !== settled.text) settled = { at, text };
  }
  return settled.text === '' ? [] : [{ ...settled, kind: 'protocol' }];
}

/** Sums up the latest partition, if it has healed and clients made requests during it. */
function conclusion(stores: readonly TitledRun[], lastTime: Micros): TimedCaption[] {
  const results = stores.flatMap(({ title, model }) => {
    const end = model.events.length - 1;
    const sides = sideScores(model, end);
    const asked = sides.flatMap(({ requests }) => requests).length;
    const answered = sides.reduce((sum, side) => sum + side.answered, 0);
    const hasHealed = (partitionsOf(model).at(-1)?.endsAt ?? Infinity) <= end;
    if (!hasHealed || asked === 0) return [];
    const { text, isViolated } = verdictAt(model, end);
    const lost = [...(isViolated ? ['consistency'] : []), ...(answered < asked ? ['availability'] : [])];
    return {
      score: `${title} answered ${answered} of ${asked} (${text})`,
      choice: lost.length === 0 ? `${title} was not forced to choose` : `${title} gave up ${listed(lost)}`,
    };
  });
  if (results.length === 0) return [];
  const choices = results.map(({ choice }) => choice).join(', and ');
  const gapUs = CONCLUSION_FLIGHTS * stores[0]!.model.flightUs;
  return [
    `During the partition, ${listed(results.map(({ score }) => score))}.`,
    `CAP: in a partition, a store must choose between consistency and availability. Here ${choices}.`,
    'Why not “two of three”? A store cannot opt out of partitions, so CA is not a third choice.',
  ].map((text, i) => ({ time: lastTime + (i + 1) * gapUs, kind: 'conclusion', text }));
}
