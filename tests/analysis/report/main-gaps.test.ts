import { describe, expect, it } from 'vitest';
import { DEFECTS, namesLimitOf, type Defect, type Limit } from '../../../bench/matrix/defects.js';
import { reachGaps, runGaps, scaleGaps } from '../../../harness/reach/gaps.js';
import { possibleReach } from '../../../harness/reach/possible-reach.js';
import type { Reach } from '../../../harness/reach/reach.js';
import { defineScenario } from '../../../harness/schema/scenario.js';
import type { ScenarioInput } from '../../../harness/schema/schema.js';
import { abd } from '../../../protocols/abd/protocol.js';
import { mainCheckedLines, mainUncheckedLines } from '../../../analysis/report/text/coverage-lines.js';
import { silentTerminal } from '../../../analysis/report/text/terminal.js';
import { checkedRunsOf } from '../../../harness/verdict/check-totals.js';
import type { NotChecked } from '../../../engine/index.js';
import { notCheckedIn } from '../../../harness/check/coverage.js';
import { requestEntry } from '../../../harness/check/request-coverage.js';

const TERMINAL = silentTerminal(400);
const REQUESTS = ['add', 'read'];
const FAULTS = ['crash', 'link', 'partition', 'pause'];
const EVERYTHING = { compared: REQUESTS, sent: REQUESTS, succeeded: REQUESTS, faults: FAULTS, restarted: ['web'] };
const SCALE = { servers: 3, answeringServers: 3, clients: 3, overlappingRequests: 3 };

function reachWith(done: Reach['done'], scale: Reach['scale'] = {}): Reach {
  const possible = { ...EVERYTHING, retried: REQUESTS, permanentFaults: ['crash'] };
  return { runs: 1, possible, done: { ...EVERYTHING, ...done }, scale: { ...SCALE, ...scale } };
}

/** Ten checks without input, which compete with the other gaps for the lines of a report. */
const CROWD = Array.from({ length: 10 }, (_, i) => ({ check: `invariant ${i}`, reason: `reason ${i}` }));

function shownFor(reach: Reach, subject: 'run' | 'campaign', listed = CROWD): string[] {
  const gaps = subject === 'run' ? runGaps(reach, listed) : [...reachGaps(reach, listed), ...scaleGaps(reach)];
  return textOf(mainUncheckedLines({ notChecked: [...listed, ...gaps], reach }, subject, TERMINAL)).slice(0, -1);
}

/** Returns each entry of a label on one line, without the label. */
function textOf(lines: readonly string[]): string[] {
  return lines.map((line) => line.slice('  not checked  '.length).replaceAll(/\s+/g, ' '));
}

describe.each(['run', 'campaign'] as const)('the short report of a %s', (subject) => {
  const defects = Object.keys(DEFECTS) as Defect[];
  const hiddenBy = (limit: Limit): Defect[] =>
    defects.filter((defect) => limit === 'requests' || (DEFECTS[defect] as Limit[]).includes(limit));

  it.each<[Limit, Reach]>([
    ['requests', reachWith({ sent: undefined })],
    ['writes', reachWith({ succeeded: ['read'] })],
    ['replies', reachWith({ compared: undefined })],
    ['crashes', reachWith({ faults: ['link', 'partition', 'pause'] })],
    ['crashes', reachWith({ restarted: undefined })],
    ['lostMessages', reachWith({ faults: ['crash', 'partition', 'pause'] })],
    ['lostMessages', reachWith({ faults: ['crash', 'link', 'pause'] })],
    ['secondServer', reachWith({}, { servers: 1 })],
    ['secondServer', reachWith({}, { answeringServers: 1 })],
    ['overlap', reachWith({}, { overlappingRequests: 1 })],
  ])('shows the limit "%s" of the benchmark matrix', (limit, reach) => {
    const shown = shownFor(reach, subject);
    expect(hiddenBy(limit).length).toBeGreaterThan(0);
    expect(hiddenBy(limit).filter((defect) => !namesLimitOf(defect, shown))).toEqual([]);
  });

  it.each<[Defect, NotChecked]>([
    ['refuses-writes', notCheckedIn([requestEntry('add', 'never succeeded (status 500)')])[0]!],
    ['serves-stale-reads', { check: 'agreement between servers', reason: 'serial runs use the same servers' }],
  ])('shows the check without input that can hide %s', (defect, entry) => {
    expect(namesLimitOf(defect, shownFor(reachWith({}), subject, [...CROWD, entry]))).toBe(true);
  });

  it('shows nothing for the gaps that most results have', () => {
    const standing = [{ check: 'data races', reason: 'goroutines run on one thread' }];
    expect(shownFor(reachWith({}), subject, standing)).toEqual([]);
  });
});

it('a short report counts the entries that it omits', () => {
  expect(textOf(mainUncheckedLines({ notChecked: CROWD }, 'campaign', TERMINAL))).toEqual([
    'invariant 0: reason 0',
    'invariant 1: reason 1',
    'and 8 more; --full lists all',
  ]);
});

it('a short report has two gaps: the worst of the reach, and a check without input', () => {
  const reach = reachWith({ compared: undefined, faults: ['pause'] }, { servers: 1, overlappingRequests: 1 });
  expect(shownFor(reach, 'campaign')).toEqual([expect.stringMatching(/^replies: /), 'invariant 0: reason 0']);
  expect(shownFor(reach, 'campaign', []).map((line) => line.split(':')[0])).toEqual(['replies', 'faults']);
});

it('a long timer does not take the place of a major gap', () => {
  const listed = [{ check: 'long outages', reason: 'none outlasts a timer of 300 s; raise "until"' }];
  const checksFor = (reach: Reach): string[] => shownFor(reach, 'campaign', listed).map((line) => line.split(':')[0]!);
  expect(checksFor(reachWith({ faults: ['link'] }, { servers: 1 }))).toEqual(['faults', 'replication']);
  expect(checksFor(reachWith({}))).toEqual(['long outages']);
});

it('a short report omits the disk of a node that stayed down', () => {
  const listed = [{ check: 'the disk of a node that stayed down', reason: 'n1 did not restart' }];
  expect(shownFor(reachWith({}), 'campaign', listed)).toEqual([]);
});

it("a short report omits a lesser gap that only a built-in scenario's author could close", () => {
  const listed = [{ check: 'handlers', reason: 'no run called onTimer.batch' }];
  expect(shownFor(reachWith({}), 'campaign', listed)).toHaveLength(1);
  expect(shownFor({ ...reachWith({}), isBuiltIn: true }, 'campaign', listed)).toEqual([]);
});

describe('the advice for a gap', () => {
  const adviceFor = (fields: Partial<ScenarioInput>, reached: Partial<Reach>, subject: 'run' | 'campaign'): string => {
    const { excludedFaults, targetPolicy } = possibleReach(
      defineScenario({ name: 'any', summary: 'Any.', protocol: abd, nodes: 3, until: '1s', ...fields }),
    );
    const reach = { ...reachWith({}), ...reached };
    const possible = {
      ...reach.possible,
      ...(excludedFaults && { excludedFaults }),
      ...(targetPolicy && { targetPolicy }),
    };
    return /\((.*)\)$/.exec(shownFor({ ...reach, possible }, subject, [])[0]!)?.[1] ?? 'none';
  };
  const onlyLinks = reachWith({ faults: ['link', 'pause'] });

  it.each<[ScenarioInput['swarm'], 'run' | 'campaign', string]>([
    [{}, 'campaign', 'run more seeds'],
    [{ families: ['link', 'pause'] }, 'campaign', 'allow them in "swarm"'],
    [{ families: ['link', 'pause', 'crash'] }, 'campaign', 'allow partition in "swarm", and run more seeds'],
    [{ strategies: 'as-written' }, 'campaign', 'allow them in "swarm"'],
    [{}, 'run', 'use fuzz'],
    [{ strategies: 'as-written' }, 'run', 'allow them in "swarm", and use fuzz'],
  ])('of crashes and partitions, with the swarm %j in a %s, is: %s', (swarm, subject, advice) => {
    expect(adviceFor({ swarm }, onlyLinks, subject)).toBe(advice);
  });

  it('does not ask for random targets if the clients have them', () => {
    const reach = reachWith({}, { answeringServers: 1 });
    const clients = { count: 2, operations: [{ request: 'read' }] };
    expect(adviceFor({ clients }, reach, 'run')).toContain('clients.target');
    expect(adviceFor({ clients: { ...clients, target: 'random' } }, reach, 'run')).toBe('none');
  });

  it('leaves it to a campaign to ask the other servers, if the clients follow a leader', () => {
    const reach = reachWith({}, { answeringServers: 1 });
    const clients = { count: 2, operations: [{ request: 'read' }], target: 'leader' as const };
    expect(adviceFor({ clients }, reach, 'run')).toBe('use fuzz');
    expect(adviceFor({ clients }, reach, 'campaign')).toContain('clients.target');
  });
});

describe('the checks of a short report', () => {
  const invariants = Array.from({ length: 20 }, (_, i) => `invariant ${i}`);
  const lineOf = (checked: readonly string[], guarantees: readonly string[]): string =>
    textOf(mainCheckedLines(checked, { reach: { ...reachWith({}), possible: { guarantees } } }, TERMINAL))[0]!;

  it("begin with the history's check and the main invariant, and end with the scenario's own", () => {
    const checked = ['helper', 'Safety', ...invariants, 'linearizable (kv, 5 operations)', 'progress'];
    expect(lineOf(checked, ['Safety', 'linearizable'])).toMatch(
      /^linearizable \(kv, 5 operations\), Safety, .*progress, and \d+ more$/,
    );
  });

  it('begin with the first invariant if none is declared to be the main one', () => {
    expect(lineOf(invariants, [])).toMatch(/^invariant 0, .*invariant 19, and \d+ more$/);
  });
});

it('a stale cache that no run can find is shown, beside missing faults and a check without input', () => {
  const notChecked = [
    { check: 'reply to read', reason: 'depends on memory' },
    { check: 'agreement between servers', reason: 'serial runs use the same servers' },
  ];
  const lines = mainUncheckedLines(
    { notChecked, reach: { ...reachWith({ faults: ['crash'] }), runs: 20 } },
    'sweep',
    TERMINAL,
  );
  expect(lines.join(' ')).toMatch(/agreement between servers.*faults: no link/);
});

it('a gap does not contradict the count of its family of faults', () => {
  expect(reachGaps(reachWith({ faults: ['crash', 'link', 'partition', 'slow'] }), [])).toContainEqual({
    check: 'faults',
    reason: 'no pause fault was injected, apart from the pause variant slow',
  });
});

it('a gap does not contradict the count of the delays that choose an interleaving', () => {
  const reach = reachWith({ faults: ['crash', 'partition', 'pause'], interleavings: ['link'] });
  expect(reachGaps(reach, [])).toContainEqual({
    check: 'faults',
    reason: 'no link fault was injected, apart from short delays that order the requests',
  });
});

it('a failure rate counts the runs of the required check that had data least often', () => {
  const total = (check: string, runs: number, isRequired: boolean) => ({ check, runs, isRequired, reason: null });
  const invariants = [total('Log Matching', 5, false), total('Election Safety', 90, false)];
  expect(checkedRunsOf([...invariants, total('linearizable', 100, true), total('progress', 40, true)])).toBe(40);
  expect(checkedRunsOf(invariants)).toBe(90);
  expect(checkedRunsOf([])).toBe(0);
});

it('does not claim that options or operations would reach a handler, which may need a fault', () => {
  const handlers = [{ check: 'handlers', reason: 'no run called onTimer.resync' }];
  const reach = reachWith({ temporaryFaults: FAULTS });
  expect(shownFor(reach, 'campaign', handlers)).toEqual([
    'handlers: no run called onTimer.resync (that may need another fault, option or operation)',
  ]);
});
