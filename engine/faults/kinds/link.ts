import { definedFields } from '../../../base/maps.js';
import type { Endpoint } from '../../kernel/numbers.js';
import type { LinkRule, ScopedRule } from '../../network/links.js';
import type { NetworkFaultKind } from '../fault-kind.js';
import { ANY_NODE, selectorOf, type NodeSelector } from '../../selectors/node-selector.js';
import { rangeInWords } from '../../random/range-in-words.js';
import type { Distribution } from '../../random/distribution.js';

type LinkFault = {
  readonly from?: NodeSelector;
  readonly to?: NodeSelector;
  readonly types?: readonly string[];
  readonly rule: LinkRule;
  /** Also applies the rule from `to` to `from`. */
  readonly bothWays?: boolean;
};

/** Applies a rule, such as loss or another latency, to some links. */
export const link: NetworkFaultKind<LinkFault> = {
  family: 'link',
  fields: {
    from: { type: 'selector' },
    to: { type: 'selector' },
    types: { type: 'messageTypes', description: 'Applies only to messages of these types' },
    rule: {
      type: 'linkRule',
      required: true,
      description: 'The behaviour of the selected links while the fault is active',
    },
    bothWays: { type: 'boolean', description: 'Applies the rule in both directions' },
  },
  caption({ from, to, types, rule, bothWays }, { isEnd, listed }) {
    const named = (end: NodeSelector = 'any node'): string => listed([end].flat() as string[]);
    const route =
      bothWays === true
        ? ` between ${named(from)} and ${named(to)}`
        : `${from === undefined ? '' : ` from ${named(from)}`}${to === undefined ? '' : ` to ${named(to)}`}`;
    const effects = isEnd ? [] : effectsOf(rule).map(([, caption]) => caption);
    const messages = types === undefined ? 'Messages' : `${listed(types)} messages`;
    return `${messages}${route} ${effects.length === 0 ? 'travel normally again' : listed(effects)}`;
  },
  lasts: () => true,
  ignores: ({ rule }, { hasDatagrams }) => ({
    do: Object.keys(definedFields(rule)).length === 0 && 'its "rule" is empty',
    'rule.duplicate': !hasDatagrams && rule.duplicate !== 0 && 'a connection never duplicates a message',
  }),
  draw: ({ random, target, types }) => ({
    ...random.weighted<Omit<LinkFault, 'rule'>>([
      // This includes the clients' links. When held messages are released, a new request can overtake old news.
      [2, { from: target, bothWays: true }],
      [2, { from: target, to: 'all' }],
      [2, { to: target }],
      [1, { from: target, to: ANY_NODE }],
      [1, { from: ANY_NODE, to: target }],
      [1, { from: target, to: ANY_NODE, bothWays: true }],
    ]),
    ...(types.length > 0 && random.chance(0.2) && { types: [random.pick(types)] }),
    rule: random.chance(0.7) ? { hold: true } : { loss: 1 },
  }),
  simplify({ rule }, rounder) {
    const latency = rule.latency !== undefined && 'constant' in rule.latency ? rule.latency.constant : 0;
    return rounder(latency).map((constant) => ({ rule: { ...rule, latency: { constant } } }));
  },
  prepare(fault, { select, nameOf }) {
    const { types, rule, bothWays = false } = fault;
    const from = fault.from === undefined ? undefined : select(fault.from);
    const to = fault.to === undefined ? undefined : select(fault.to);
    const scoped = (senders?: readonly Endpoint[], receivers?: readonly Endpoint[]): ScopedRule => ({
      from: senders && new Set(senders),
      to: receivers && new Set(receivers),
      types: types && new Set(types),
      rule,
    });
    const rules = bothWays ? [scoped(from, to), scoped(to, from)] : [scoped(from, to)];
    const named = (end?: readonly Endpoint[]): string => (end === undefined ? 'all' : `{${end.map(nameOf).join(' ')}}`);
    const which = types === undefined ? '' : ` (${types.join(', ')})`;
    const effects = effectsOf(rule).map(([sentence]) => sentence);
    return {
      sentence: `links ${named(from)} ${bothWays ? '↔' : '→'} ${named(to)}${which}: ${effects.join(', ')}`,
      endpoints: [...(from ?? []), ...(to ?? [])],
      resolved: definedFields({ from: from && selectorOf(from.map(nameOf)), to: to && selectorOf(to.map(nameOf)) }),
      unmatched: (from?.length === 0 || to?.length === 0) && 'link: no node matches one of its ends',
      begin(_, { links, rulesChanged }) {
        for (const one of rules) links.addRule(one);
        // A new rule can also release held messages.
        rulesChanged();
        return () => {
          for (const one of rules) links.removeRule(one);
          rulesChanged();
        };
      },
    };
  },
};

type Effect = readonly [sentence: string, caption: string];

function effectsOf({ hold, loss, duplicate, corrupt, latency, bandwidth }: LinkRule): Effect[] {
  const effects: Effect[] = [];
  if (hold === true) effects.push(['held', 'are held back']);
  if (loss !== undefined) effects.push(randomEffect('loss', 'lost', loss));
  if (duplicate !== undefined) effects.push(randomEffect('duplication', 'duplicated', duplicate));
  if (corrupt !== undefined) effects.push(randomEffect('corruption', 'corrupted', corrupt));
  if (latency !== undefined) effects.push([latencyInWords(latency), 'now have a different latency']);
  if (bandwidth !== undefined) effects.push([`${bandwidth} B/s`, `are limited to ${bandwidth} B/s`]);
  return effects;
}

function latencyInWords(latency: Distribution): string {
  const range = rangeInWords(latency);
  return range === undefined ? 'other latency' : `latency ${range}`;
}

function randomEffect(noun: string, verb: string, probability: number): Effect {
  const percent = Math.round(probability * 1000) / 10;
  return [`${noun} ${percent} %`, `are now ${verb}${percent === 100 ? '' : ` ${percent}% of the time`}`];
}
