import { inspect } from 'node:util';
import * as fc from 'fast-check';
import { enableMapSet, Immer } from 'immer';
import { describe, expect, it } from 'vitest';
import { OutlivedDraft } from '../../../base/errors.js';
import { createDraft, finishDraft } from '../../../engine/drafts/draft.js';
import { isContainer, randomProgram, randomState, run, text, type Data } from '../random-changes.js';

/** Lists the path of each object in `after`, and whether that object is shared with `before`. */
function sharing(before: Data, after: Data, path = ''): string[] {
  if (!isContainer(after)) return [];
  if (before === after) return [`${path} shared`];
  const inner = (whole: Data): [Data, Data][] =>
    whole instanceof Map ? [...whole] : isContainer(whole) && !(whole instanceof Set) ? Object.entries(whole) : [];
  const old = new Map(inner(before));
  return [`${path} new`, ...inner(after).flatMap(([key, member]) => sharing(old.get(key), member, `${path}.${key}`))];
}

describe('a draft', () => {
  it('finds scalars and its own elements in a list, also after a change', () => {
    const { list } = createDraft({ list: ['a', { id: 1 }, 'a'] });
    expect(list.indexOf('a', 1)).toBe(2);
    expect(list.indexOf(list[1])).toBe(1);
    expect(list.includes('b')).toBe(false);
    list.push('b');
    expect(list.includes('b')).toBe(true);
  });

  it('behaves like plain data and leaves the original unchanged', async () => {
    await fc.assert(
      fc.property(randomState, randomProgram, (before, program) => {
        const clone = structuredClone(before);
        const was = text(before);
        const draft = createDraft(before);
        expect(run(draft, program)).toEqual(run(clone, program));
        expect(text(draft)).toBe(text(clone));
        expect(text(finishDraft(draft))).toBe(text(clone));
        expect(text(before)).toBe(was);
      }),
      { seed: 7, numRuns: 700 },
    );
  });

  it('shares the same objects with the previous state as immer does', async () => {
    enableMapSet();
    const immer = new Immer({ autoFreeze: false });
    await fc.assert(
      fc.property(randomState, randomProgram, (before, program) => {
        const ours = createDraft(before);
        const theirs = immer.createDraft(before);
        run(ours, program);
        run(theirs as never, program);
        expect(sharing(before, finishDraft(ours))).toEqual(sharing(before, immer.finishDraft(theirs)));
      }),
      { seed: 7, numRuns: 700 },
    );
  });

  it('copies only the path to a change', () => {
    const before = { log: [{ n: 1 }, { n: 2 }], votes: new Map([['n1', { term: 1 }]]) };
    const draft = createDraft(before);
    draft.log[1]!.n = 3;
    const after = finishDraft(draft);
    expect(after).toEqual({ ...before, log: [{ n: 1 }, { n: 3 }] });
    expect(after.log[0]).toBe(before.log[0]);
    expect(after.votes).toBe(before.votes);
  });

  it('returns the original state if nothing changed', () => {
    const before = { term: 1, log: [{ n: 1 }], votes: new Map([['n1', 1]]), seen: new Set(['n1']) };
    const draft = createDraft(before);
    draft.term = 1;
    draft.log[0] = draft.log[0]!;
    draft.log.length = 1;
    draft.votes.set('n1', 1).delete('n2');
    draft.seen.add('n1');
    expect(finishDraft(draft)).toBe(before);
  });

  it('keeps a removed element usable', () => {
    const before = { log: [{ n: 1 }, { n: 2 }], last: null as { n: number } | null };
    const draft = createDraft(before);
    const last = draft.log.pop()!;
    last.n += 1;
    draft.last = last;
    last.n += 1;
    expect(finishDraft(draft)).toEqual({ log: [{ n: 1 }], last: { n: 4 } });
    expect(before.log[1]).toEqual({ n: 2 });
  });

  it('unwraps drafts inside new objects that refer to each other', () => {
    const draft = createDraft({ log: [{ n: 1 }], made: null as unknown });
    const ring: Record<string, unknown> = { entries: new Map([['first', draft.log[0]]]) };
    ring['self'] = ring;
    draft.made = ring;
    const { log, made } = finishDraft(draft) as {
      log: unknown[];
      made: { self: unknown; entries: Map<string, unknown> };
    };
    expect(made.self).toBe(made);
    expect(made.entries.get('first')).toBe(log[0]);
  });

  it('has the same type as its data', () => {
    const bare = Object.assign(Object.create(null) as object, { n: 1 });
    const draft = createDraft({ list: [1], map: new Map([[1, 1]]), set: new Set([1]), bare });
    expect(Array.isArray(draft.list)).toBe(true);
    expect(draft.map).toBeInstanceOf(Map);
    expect(draft.set).toBeInstanceOf(Set);
    expect(Object.getPrototypeOf(draft.bare)).toBeNull();
    draft.bare.n = 2;
    expect(Object.getPrototypeOf(finishDraft(draft).bare)).toBeNull();
  });

  it.each([
    ['Map', new Map(), Map.prototype],
    ['Set', new Set(), Set.prototype],
  ])('has its own version of every method that a %s has in this release of Node', (_, collection, builtIn) => {
    const own = Reflect.ownKeys(Object.getPrototypeOf(createDraft({ collection }).collection) as object);
    expect(Reflect.ownKeys(builtIn).filter((key) => !own.includes(key))).toEqual([Symbol.toStringTag]);
  });

  it('may be stored in a frozen object', () => {
    const before = { config: { voters: ['n1'] }, history: [] as readonly object[] };
    const draft = createDraft(before);
    draft.history = Object.freeze([Object.freeze({ ...draft.config })]);
    expect(structuredClone(finishDraft(draft).history)).toEqual([{ voters: ['n1'] }]);
  });

  it('prints like its data', () => {
    const draft = createDraft({ log: [{ n: 1 }], votes: new Map([['n1', { term: 1 }]]) });
    draft.log[0]!.n = 2;
    expect(inspect(draft)).toBe("{ log: [ { n: 2 } ], votes: Map(1) { 'n1' => { term: 1 } } }");
  });

  it.each([
    ['reading a field', ({ log }) => log.length],
    ['a write', ({ log }) => log.push(1)],
    ['the in operator', ({ log }) => 0 in log],
    ['listing keys', ({ log }) => Object.keys(log)],
    ['an entry of a Map', ({ votes }) => votes.get('n1')],
    ['the size of a Map', ({ votes }) => votes.size],
    ['iterating over a Map', ({ votes }) => [...votes]],
    ['a member of a Set', ({ seen }) => seen.has('n1')],
    ['a write to a Set', ({ seen }) => seen.delete('n1')],
  ] as [string, (kept: { log: number[]; votes: Map<string, number>; seen: Set<string> }) => unknown][])(
    'throws when used after its step: %s',
    (_, use) => {
      const draft = createDraft({ log: [1], votes: new Map([['n1', 1]]), seen: new Set(['n1']) });
      const kept = { log: draft.log, votes: draft.votes, seen: draft.seen };
      use(kept);
      finishDraft(draft);
      expect(() => use(kept)).toThrow(OutlivedDraft);
    },
  );
});

it('resolves drafts at any depth of a new value, even if the value has a cycle', () => {
  interface Link {
    readonly item: object;
    readonly next: Link[];
  }
  const before: { item: object; chain?: Link } = { item: { x: 1 } };
  const draft = createDraft(before);
  const links = Array.from({ length: 20 }, (): Link => ({ item: draft.item, next: [] }));
  links.forEach((link, i) => link.next.push(links[(i + 1) % links.length]!, links[0]!));
  draft.chain = links[0]!;
  expect(finishDraft(draft).chain).toBe(links[0]);
  expect(links.filter(({ item }) => item !== before.item)).toHaveLength(0);
});
