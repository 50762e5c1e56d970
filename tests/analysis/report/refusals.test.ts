import { describe, expect, it } from 'vitest';
import { figures } from '../../../protocols/figures.js';
import type { Figure, PicturedNode } from '../../../protocols/parts/figure.js';
import { runScenario, type Scenario } from '../../../harness/index.js';
import { scenarioNamed } from '../../../scenarios/index.js';
import { NodeStates } from '../../../analysis/report/model/node-states.js';
import { refusalBehind } from '../../../analysis/report/model/refusals.js';

function recorded(name: string, seed: string) {
  const run = runScenario(scenarioNamed(name) as Scenario, { seed, trace: 'states', executionMode: 'recorded' });
  const events = [...run.result.trace!.events()];
  const places = new Map(events.map(({ id }, at) => [id, at]));
  return { events, positionOf: (id: number) => places.get(id) };
}

describe('reasons for rejection', () => {
  const { events, positionOf } = recorded('raft/leader-crash', '3');

  it('are given for a rejected vote, but not for a granted one', () => {
    const replies = events.filter(({ kind, name }) => kind === 'deliver' && name === 'RequestVoteReply');
    const shown = new Map([true, false].map((granted) => [granted, [] as (string | null)[]]));
    for (const reply of replies) {
      const { body } = events[positionOf(reply.cause)!]!;
      const { voteGranted } = body as { voteGranted: boolean };
      shown.get(voteGranted)!.push(refusalBehind(events, reply, positionOf));
    }
    expect(shown.get(true)!.length).toBeGreaterThan(0);
    expect(new Set(shown.get(true))).toEqual(new Set([null]));
    expect(shown.get(false)!.length).toBeGreaterThan(0);
    for (const why of shown.get(false)!) expect(why).toMatch(/rejected-vote .*: (it voted for|the log|the request)/);
  });

  it.each([
    ['two-phase-commit/stormy-small', '2', 'Abort', /: (n\d voted No|it voted No|timed out waiting for votes from )/],
    ['transactions/deadlocks', '1', 'reply:fail', /aborted .*(victim of a deadlock|not enough in)/],
    ['sagas/sold-out', '1', 'reply:ok', /refused .*: the (payment|stock) service refused the order/],
    ['leases/paused-holder', '1', 'Refused', /fenced .*: the storage has already seen token \d/],
    ['split-brain/quorum-and-fencing', '1', 'Fenced', /fenced .*: the storage has already seen epoch \d/],
  ])('%s: a rejection names the rule that caused it', (name, seed, type, rule) => {
    const run = recorded(name, seed);
    const answers = run.events.filter((event) => event.kind === 'deliver' && event.name === type);
    const shown = answers.map((answer) => refusalBehind(run.events, answer, run.positionOf));
    expect(shown.filter((why) => why !== null && rule.test(why)).length).toBeGreaterThan(0);
    expect(shown.filter((why) => why !== null && !rule.test(why))).toEqual([]);
  });

  it('the explanation for an uncommitted entry lists the servers that store it', () => {
    const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
    const states = new NodeStates(events, nodes);
    const said = new Set<string>();
    for (let at = 0; at < events.length; at += 7) {
      for (const [id, { state, status }] of states.at(at)) {
        if (status !== 'up') continue;
        const { waits = [] } = (figures.get('raft') as (node: PicturedNode<never>) => Figure)({
          id,
          ...(state as object),
        } as PicturedNode<never>);
        for (const wait of waits) said.add(wait.replaceAll(/\d+/g, '#'));
      }
    }
    expect([...said]).toContain('not yet leader: needs votes from a majority, received from n# so far');
    expect([...said]).toContain(
      'entry # is not known to be committed: needs to be stored on a majority, confirmed on n# so far',
    );
  });
});
