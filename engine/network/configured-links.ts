import type { NetworkConfig } from '../config.js';
import { isSelectorList, type NodeSelector } from '../selectors/node-selector.js';
import { resolveTarget, type TargetContext } from '../selectors/resolve-target.js';
import type { Endpoint } from '../kernel/numbers.js';
import type { Links, ScopedRule } from './links.js';

type LinkEntry = NonNullable<NetworkConfig['links']>[number];

/** An entry of `network.links` whose ends only the run can tell. */
interface ChangingEntry {
  /** The entry's index in `network.links`, and its rule's index in `Links`. */
  readonly index: number;
  /** The random nodes that have been drawn are named here. */
  entry: LinkEntry;
  /** The ends that are in effect, as a string. */
  ends: string;
  hasMatched: boolean;
}

const NOBODY: ReadonlySet<Endpoint> = new Set();

/**
 * Resolves the selectors of `network.links`. An entry with a role applies to the nodes that have the role when a message
 * is sent. Random nodes are drawn once, as soon as there are candidates.
 */
export class ConfiguredLinks {
  /** The rules before any node has started. */
  readonly initial: readonly ScopedRule[];
  private readonly changing: ChangingEntry[] = [];

  constructor(entries: readonly LinkEntry[], context: Omit<TargetContext, 'choices'>) {
    this.initial = entries.map((entry, index) => {
      let hasRole = false;
      const isRandom = [entry.from, entry.to].some((end) => end !== undefined && drawsNodes(end));
      const nobody = (): void => void (hasRole = true);
      // Without a random selector, nothing is drawn.
      const rule = isRandom
        ? { rule: {}, from: NOBODY }
        : ruleOf(entry, { ...context, nobody, choices: null as never });
      if (isRandom || hasRole) this.changing.push({ index, entry, ends: '', hasMatched: false });
      return rule;
    });
  }

  get canChange(): boolean {
    return this.changing.length > 0;
  }

  /** Returns the indices of the entries that have never had a node at both ends. */
  unmatched(): number[] {
    return this.changing.flatMap(({ index, hasMatched }) => (hasMatched ? [] : index));
  }

  /** Gives the rules their present ends. Returns true if one of them has changed. */
  update(links: Links, context: TargetContext): boolean {
    let hasChanged = false;
    for (const changing of this.changing) {
      const { from, to } = changing.entry;
      const scoped = { ...context, scope: `links ${changing.index + 1}` };
      changing.entry = {
        ...changing.entry,
        ...(from && { from: drawn(from, scoped) }),
        ...(to && { to: drawn(to, scoped) }),
      };
      const rule = ruleOf(changing.entry, scoped);
      const ends = [rule.from, rule.to].map((end) => [...(end ?? [])].join()).join('>');
      if (ends === changing.ends) continue;
      changing.ends = ends;
      changing.hasMatched ||= rule.from?.size !== 0 && rule.to?.size !== 0;
      links.replaceRule(changing.index, rule);
      hasChanged = true;
    }
    return hasChanged;
  }
}

function ruleOf({ from, to, types, ...rule }: LinkEntry, context: TargetContext): ScopedRule {
  return {
    ...(from === undefined ? {} : { from: new Set(resolveTarget(from, context)) }),
    ...(to === undefined ? {} : { to: new Set(resolveTarget(to, context)) }),
    ...(types === undefined ? {} : { types: new Set(types) }),
    rule,
  };
}

function drawsNodes(selector: NodeSelector): boolean {
  if (typeof selector === 'string') return false;
  if (isSelectorList(selector)) return selector.some(drawsNodes);
  return 'random' in selector || ('not' in selector && drawsNodes(selector.not));
}

/** Replaces each random part of a selector by the nodes that it draws, unless it has no candidates. */
function drawn(selector: NodeSelector, context: TargetContext): NodeSelector {
  if (typeof selector === 'string' || !drawsNodes(selector)) return selector;
  if (isSelectorList(selector)) return selector.map((part) => drawn(part, context));
  if ('not' in selector) return { not: drawn(selector.not, context) };
  const { nodes, clients } = context;
  const names = resolveTarget(selector, context).map((index) => nodes.ids[index] ?? clients[index - nodes.count]!);
  return names.length === 0 ? selector : names;
}
