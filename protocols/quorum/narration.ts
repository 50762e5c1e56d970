import type { DeepReadonly } from '../../engine/index.js';
import { nodesFrom, positionOf } from '../parts/hash-ring.js';
import { listed, sentences, subject, type NarratedStep, type Narration, type StepCaption } from '../parts/narration.js';
import { sameValue, showValue } from '../parts/values.js';
import { quorumIdea } from './idea.js';
import { answeredIn, begunIn, respondents, storedText } from './quorum-sets.js';
import type { Quorum, Versions } from './shape.js';

type QuorumStep = NarratedStep<Quorum>;

export const quorumNarration: Narration<Quorum> = {
  problem: 'a read must find the latest write, even if some copies of the data have missed it',
  caption: (step) => answerCaption(step) ?? timeoutCaption(step) ?? coordinatorCaption(step) ?? replicaCaption(step),
  glossary: {
    w: 'Each key is stored on N nodes, its replicas. A write waits for W of them, the write quorum',
    r: 'A read waits for R of the N replicas, the read quorum',
    repair: 'Read repair sends the newest value that a read has found to the replicas that lack it',
  },
  // A node is a replica of some keys only, so one that stores none is not called that.
  shownRole: ({ id, durable: { store, membership } }) =>
    store.size === 0 && membership?.members.includes(id) !== false ? 'node' : undefined,
  consequences: {
    durability: 'Repair can copy values back from other replicas, but a write is lost if no other replica has it',
  },
  conclusion(nodes) {
    const keys = new Set(nodes.flatMap(({ durable }) => [...durable.store.keys()]));
    const [key] = keys;
    if (key === undefined) return 'No replica stores a value';
    if (keys.size > 1) {
      const copiesOf = (one: string): string[] =>
        nodes.flatMap(({ durable: { store } }) => (store.has(one) ? storedText(one, store.get(one)!) : []));
      const disputed = [...keys].filter((one) => new Set(copiesOf(one)).size > 1);
      return disputed.length > 0
        ? `The stored copies of ${listed(disputed)} still differ`
        : `The stored copies of ${keys.size === 2 ? 'both' : `all ${keys.size}`} keys agree`;
    }
    const holders = new Map<string, string[]>();
    for (const { id, durable } of nodes) {
      const text = storedText(key, durable.store.get(key) ?? []);
      holders.set(text, [...(holders.get(text) ?? []), id]);
    }
    return `At this point, ${[...holders].map(([text, ids]) => `${subject(ids, 'has', 'have')} ${text}`).join('; ')}`;
  },
  labels: {
    Replicate: ({ key, version, hintFor }) =>
      `${storedText(key, [version])}${hintFor === null ? '' : ` for ${hintFor}`}`,
    Replicated: () => 'stored',
    Fetch: ({ key }) => key,
    Fetched: ({ key, versions }) => storedText(key, versions),
    Repair: ({ key, versions }) => storedText(key, versions),
    Handoff: ({ entries }) => entries.map(({ key, versions }) => storedText(key, versions)).join(', '),
    HandedOff: () => 'stored',
    Compare: ({ level }) => `hashes, level ${level}`,
    Exchange: ({ entries }) => entries.map(({ key, versions }) => storedText(key, versions)).join(', '),
  },
  facts: ({ durable: { store, hints } }) => ({
    has: storeText(store),
    'hints for': [...hints.keys()].join(' '),
  }),
  mainFact: 'has',
  idea: quorumIdea,
  storedValue({ durable: { store, hints } }, key) {
    const copies = [store, ...hints.values()].flatMap((data) => data.get(key) ?? []);
    return copies.toSorted((a, b) => a.timestamp - b.timestamp).at(-1)?.value;
  },
  isStandIn: ({ id, volatile }, key, replicas) =>
    volatile !== null && !nodesFrom(volatile.ring, positionOf(key), replicas).includes(id),
  timeouts: { request: { name: 'request timeout' } },
  tally({ volatile: { operations } }) {
    const operation = [...operations.values()].at(-1);
    if (operation === undefined) return null;
    const { needed, owners } = operation;
    return {
      name: 'replies' in operation ? 'replies' : 'acks',
      granted: respondents(operation),
      refused: [],
      needed,
      total: owners.length,
    };
  },
};

/** A longer list of values would not fit under a node. */
const STORE_CHARS_MAX = 16;

function storeText(store: ReadonlyMap<string, DeepReadonly<Versions>>): string {
  const text = [...store].map(([key, versions]) => storedText(key, versions)).join(' ');
  return store.size > 2 || (store.size === 2 && text.length > STORE_CHARS_MAX) ? `${store.size} keys` : text;
}

/** Describes the step in which a coordinator has heard from enough replicas, and answers its client. */
function answerCaption(step: QuorumStep): StepCaption {
  const { id, before, after } = step;
  const answered = answeredIn(step);
  if (answered === null) return undefined;
  const { ref, key, needed, versions } = answered;
  const operation = before.volatile?.operations.get(ref);
  const from = listed(answered.quorum);
  const isRead = operation ? 'replies' in operation : after.volatile.begun?.version === null;
  const heard = new Set(answered.quorum).size;
  if (operation !== undefined && heard < needed)
    return { decisive: `${id} answers after hearing only from ${from}, although ${isRead ? 'R' : 'W'} = ${needed}` };
  if (!isRead)
    return `W = ${needed} is reached: ${storedText(key, versions)} is on ${from}, so ${id} confirms the write`;
  const result =
    versions.length === 0
      ? `finds no value for ${key}`
      : `answers with the newest that it saw, ${storedText(key, versions)}`;
  return { decisive: `R = ${needed} is reached: ${id} has heard from ${from}, and ${result}` };
}

/** Describes the step in which a coordinator stops waiting for a quorum. */
function timeoutCaption({ id, timer, before, after, nodes }: QuorumStep): StepCaption {
  if (timer !== 'request') return undefined;
  const operation = [...(before.volatile?.operations.values() ?? [])].find(
    ({ ref }) => !after.volatile.operations.has(ref),
  );
  if (operation === undefined || operation.answered) return undefined;
  const { key, needed } = operation;
  const timeout = `${id} times out with ${respondents(operation).length} of`;
  if ('replies' in operation) return { decisive: `${timeout} R = ${needed} replies, so the read fails` };
  const { version } = operation;
  const holders = nodes
    .filter(({ durable }) => durable.store.get(key)?.some(({ dot }) => sameValue(dot, version.dot)))
    .map((node) => node.id);
  return {
    decisive: sentences(
      `${timeout} W = ${needed} acknowledgements, and cannot confirm the write`,
      holders.length === 0
        ? null
        : `Nothing undoes the write: ${storedText(key, [version])} stays on ${listed(holders)}`,
    ),
  };
}

const ITSELF = 'itself';

/** Lists the receivers of the messages of one type. A coordinator is often one of the replicas that it asks. */
function replicasText({ id, sent }: QuorumStep, type: 'Fetch' | 'Replicate' | 'Repair'): string {
  const receivers = sent.filter((message) => message.type === type).map(({ receiver }) => receiver);
  const others = receivers.filter((receiver) => receiver !== id);
  return listed(receivers.includes(id) ? [...others, ITSELF] : others);
}

function coordinatorCaption(step: QuorumStep): StepCaption {
  const { id, marks } = step;
  const begun = begunIn(step);
  if (begun !== null) {
    const { key, needed, version } = begun;
    return version === null
      ? `${id} asks ${replicasText(step, 'Fetch')} for ${key}, and waits for R = ${needed} of them`
      : `${id} sends ${storedText(key, [version])} to ${replicasText(step, 'Replicate')}, and waits for W = ${needed} of them`;
  }
  if (marks.has('repaired')) {
    const replicas = replicasText(step, 'Repair');
    const finding = replicas === ITSELF ? 'that its own reply was outdated' : 'an outdated reply';
    return `${id} has seen ${finding}, and sends the newer value to ${replicas} without waiting for it to arrive (read repair)`;
  }
  const standIn = marks.get('asked-stand-in')?.detail;
  return (
    standIn &&
    `${showValue(standIn['owner'])} does not answer, so ${id} asks ${showValue(standIn['standIn'])} to stand in`
  );
}

function replicaCaption({ id, marks, message, after, sent: [reply] }: QuorumStep): StepCaption {
  const detail = (mark: string, field: string): string => showValue(marks.get(mark)?.detail[field]);
  if (marks.has('siblings')) {
    const key = detail('siblings', 'key');
    return {
      decisive: `${id} has seen concurrent writes, and keeps them all: ${storedText(key, after.durable.store.get(key) ?? [])}`,
    };
  }
  if (marks.has('kept-hint'))
    return `${id} keeps the write to ${detail('kept-hint', 'key')} as a hint for ${detail('kept-hint', 'to')}, which has not confirmed it`;
  if (marks.has('handed-off')) return `${id} has handed its hints over to ${detail('handed-off', 'to')}`;
  if (marks.has('found-difference'))
    return `${id} compares hashes with ${detail('found-difference', 'with')}, and finds that their data differs`;
  if (marks.size > 0) return undefined;
  if (message?.type === 'Replicate' || message?.type === 'Repair') {
    return { routine: `${id} now has ${storedText(message.key, after.durable.store.get(message.key) ?? [])}` };
  }
  return reply?.type === 'Fetched'
    ? { routine: `${id} replies that it has ${storedText(reply.key, reply.versions)}` }
    : null;
}
