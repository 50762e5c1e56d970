import { defineProtocol, invariant, ms, type DeepReadonly, type Invariant, type Node } from '../../engine/index.js';

/** A message of the chat. */
export interface Post {
  readonly author: string;
  readonly text: string;
  /** The number of posts that the author had broadcast before this one. */
  readonly seq: number;
  /** A vector clock: for each node, how many of its posts the author had delivered. */
  readonly seen: Readonly<Record<string, number>>;
}

/** The types of the options, state and events of the broadcast protocols. */
export interface Broadcast {
  options: {
    /** The guarantee. Each includes those before it. With `total`, the first node is the sequencer. */
    order: 'best-effort' | 'reliable' | 'fifo' | 'causal' | 'total';
    /** The posts, which must have different texts. A reply is skipped unless its author has delivered `replyTo`. */
    chat: readonly { author: string; atMs: number; text: string; replyTo?: string }[];
  };
  durable: {
    sent: number;
    /** The posts that the application has seen, in order. */
    delivered: Post[];
    /** The hold-back queue: posts that have been received but not delivered. */
    held: Post[];
    /** The text of the post that the sequencer has assigned to each position, starting from 1. */
    positions: Map<number, string>;
  };
  messages: { Post: { post: Post }; Order: { position: number; post: Post } };
  timers: { post: { index: number } };
}

type Member = Node<Broadcast>;

const noDuplication: Invariant<Broadcast> = invariant({
  name: 'No Duplication',
  says: 'No node delivers a post twice.',
  source: 'Hadzilacos, Toueg 1994',
  memory: () => ({ hasDelivered: false }),
  vacuous: ({ hasDelivered }) => (hasDelivered ? null : 'no post was delivered'),
  afterStep(memory, { id, durable: { delivered } }) {
    memory.hasDelivered ||= delivered.length > 0;
    const again = delivered.find((post, i) => delivered.findIndex(({ text }) => text === post.text) < i);
    return again === undefined ? null : `${id} delivered “${again.text}” twice`;
  },
});

/** Best-effort, reliable, FIFO, causal and total-order broadcast, which differ in when they deliver a message. */
export const broadcast = defineProtocol<Broadcast>({
  name: 'broadcast',
  source: 'Hadzilacos, Toueg 1994; Birman, Schiper, Stephenson 1991',
  summary: 'A group chat over reliable, FIFO, causal or total-order broadcast.',
  // Nothing is retransmitted, so links must not lose messages.
  faultModel: { families: ['crash', 'pause'], disk: false },
  options: {
    order: 'causal',
    chat: [
      { author: 'n1', atMs: 10, text: 'Lunch?' },
      { author: 'n1', atMs: 40, text: 'You pay' },
      { author: 'n2', atMs: 50, text: 'Yes', replyTo: 'Lunch?' },
    ],
  },
  validOptions: {
    order: ['best-effort', 'reliable', 'fifo', 'causal', 'total'],
    chat: {
      expected: 'a list of posts, each with an author, atMs and a text of its own',
      accepts: isChat,
      nodesIn: (chat) => (chat as readonly { author: string }[]).map(({ author }) => author),
    },
  },
  durable: () => ({ sent: 0, delivered: [], held: [], positions: new Map() }),
  onStart(node, { reason }) {
    if (reason !== 'first') return;
    for (const [index, { author, atMs }] of node.options.chat.entries())
      if (author === node.id) node.setTimer('post', ms(atMs), { index }, String(index));
  },
  onTimer: {
    post(node, { index }) {
      const { text, replyTo } = node.options.chat[index]!;
      if (replyTo !== undefined && !node.durable.delivered.some((post) => post.text === replyTo)) return;
      const seen = Object.fromEntries(node.members.map((id) => [id, deliveredFrom(node, id)]));
      node.mark('broadcast', { text });
      receive(node, { author: node.id, text, seq: node.durable.sent++, seen }, node.id);
      deliverReady(node);
    },
  },
  onMessage: {
    Post(node, { post }, from) {
      receive(node, post, from);
      deliverReady(node);
    },
    Order(node, { position, post }, from) {
      if (node.durable.positions.has(position)) return;
      receive(node, post, from);
      announce(node, position, post, from);
      deliverReady(node);
    },
  },
  roles: ['sequencer', 'member'],
  role: ({ id, members, options }) => ({
    name: options.order === 'total' && id === members[0] ? 'sequencer' : 'member',
  }),
  marks: ['broadcast', 'delivered'],
  invariants: [noDuplication],
});

/** Nodes recognize a post by its text, so a repeated text would never be delivered. */
function isChat(chat: unknown): boolean {
  if (!Array.isArray(chat)) return false;
  const arePosts = chat.every(
    (post) =>
      typeof post?.author === 'string' && typeof post.text === 'string' && Number.isFinite(post.atMs) && post.atMs >= 0,
  );
  return arePosts && new Set(chat.map(({ text }) => text)).size === chat.length;
}

/** Reliable broadcast: a node relays each new post, in case its author crashed before it had sent every copy. */
function receive(node: Member, post: DeepReadonly<Post>, from: string): void {
  const { delivered, held } = node.durable;
  if ([...delivered, ...held].some(({ text }) => text === post.text)) return;
  held.push({ ...post, seen: { ...post.seen } });
  if (node.options.order === 'best-effort' && from !== node.id) return;
  for (const peer of node.peers) if (peer !== from && peer !== post.author) node.send(peer, { type: 'Post', post });
}

/** Records the position of a post. Positions are relayed like posts, because the sequencer may crash too. */
function announce(node: Member, position: number, post: DeepReadonly<Post>, from: string): void {
  node.durable.positions.set(position, post.text);
  for (const peer of node.peers)
    if (peer !== from && peer !== node.members[0]) node.send(peer, { type: 'Order', position, post });
}

function deliverReady(node: Member): void {
  const { delivered, held } = node.durable;
  for (let next; (next = held.findIndex((post) => isReady(node, post))) >= 0;) {
    const post = held.splice(next, 1)[0]!;
    delivered.push(post);
    node.mark('delivered', { text: post.text });
    if (node.options.order === 'total' && node.id === node.members[0]) announce(node, delivered.length, post, node.id);
  }
}

function isReady(node: Member, { author, text, seq, seen }: Post): boolean {
  const { order } = node.options;
  if (order === 'best-effort' || order === 'reliable') return true;
  // The sequencer delivers in causal order, and the other nodes follow it.
  if (order === 'total' && node.id !== node.members[0])
    return node.durable.positions.get(node.durable.delivered.length + 1) === text;
  if (deliveredFrom(node, author) !== seq) return false;
  return order === 'fifo' || node.members.every((id) => deliveredFrom(node, id) >= (seen[id] ?? 0));
}

function deliveredFrom({ durable }: Member, id: string): number {
  return durable.delivered.filter(({ author }) => author === id).length;
}
