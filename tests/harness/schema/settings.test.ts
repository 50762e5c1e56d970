import { expect, it } from 'vitest';
import { withSettings, type Scenario } from '../../../harness/index.js';
import { drawSwarm } from '../../../analysis/search/strategies/draw-swarm.js';
import { scenarioNamed } from '../../../scenarios/index.js';

const feed = scenarioNamed('live-updates/stormy') as Scenario;

function variedIn(scenario: Scenario): string[] {
  return Array.from({ length: 20 }, (_, seed) =>
    Object.keys(drawSwarm(scenario, `${seed}`).added.options ?? {}),
  ).flat();
}

it.each([
  ['feed/transport', { 'parts.feed.options.transport': 'sse' }, feed],
  ['style', { 'options.style': 'push' }, scenarioNamed('gossip/stormy') as Scenario],
  ['db/preVote', { 'parts.db.options.preVote': 'false' }, withSettings(feed, { 'swarm.options': 'true' })],
])('the swarm varies %s, but not with %j', (option, settings, scenario) => {
  expect(variedIn(scenario)).toContain(option);
  expect(variedIn(withSettings(withSettings(scenario, settings), { until: '8s' }))).not.toContain(option);
});

it.each([{ 'parts.feed.options.readOnly': '[a, b]' }, { network: '{ loss: 0.1 }' }])('%j asks for JSON', (settings) => {
  expect(() => withSettings(feed, settings)).toThrow(
    expect.objectContaining({ hint: expect.stringContaining('in JSON') }),
  );
});

it('a string may look like a list', () => {
  expect(withSettings(feed, { summary: '[a, b]' }).summary).toBe('[a, b]');
});

it('a list of one may be written as its element', () => {
  const raft = scenarioNamed('raft/happy-path') as Scenario;
  const { input } = withSettings(raft, { 'swarm.families': 'partition', 'check.leaveOut': 'changeMembers' });
  expect(input).toMatchObject({ swarm: { families: ['partition'] }, check: { leaveOut: ['changeMembers'] } });
  expect(() => withSettings(raft, { 'swarm.families': 'partiton' })).toThrow(/did you mean "?partition/);
  expect(() => withSettings(raft, { nodes: 'three' })).toThrow(/nodes: expected/);
});
