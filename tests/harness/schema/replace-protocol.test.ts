import { expect, it } from 'vitest';
import { defineProtocol, type AnyProtocol } from '../../../engine/index.js';
import { partsOf } from '../../../engine/layout/parts-of.js';
import { withSettings, type Scenario } from '../../../harness/index.js';
import { quorum } from '../../../protocols/quorum/protocol.js';
import { raft } from '../../../protocols/raft/protocol.js';
import { catalogue, scenarioNamed } from '../../../scenarios/index.js';

function forkOf(original: AnyProtocol): AnyProtocol {
  const options = { ...(original.options as object), extra: 1 };
  return defineProtocol<object>({ ...original, name: 'mine', forkOf: original.name, options } as never);
}

const named = (name: string): Scenario => scenarioNamed(name) as Scenario;
const system = catalogue.find(
  (entry): entry is Scenario => entry.kind === 'scenario' && entry.parts?.['db']?.protocol === 'raft',
)!;
const protocolsByPart = (scenario: Scenario): object =>
  Object.fromEntries(partsOf(scenario).map(({ name, protocol }) => [name, protocol.name]));

it("accepts an option of the new protocol, before or after that protocol's setting", () => {
  const scenario = named('raft/happy-path');
  expect(() => withSettings(scenario, { 'options.extra': '2' })).toThrow('unknown option "extra"');
  const forked = withSettings(scenario, { 'options.extra': '2', protocol: forkOf(raft) });
  expect([forked.protocol.name, forked.options?.['extra']]).toEqual(['mine', 2]);
  expect(withSettings(forked, { 'options.extra': '3' }).protocol.name).toBe('mine');
});

it.each(['protocol', 'parts.db.protocol'])(
  '%s replaces only the original in a system, also after more settings',
  (path) => {
    const forked = withSettings(system, { 'parts.db.options.extra': '2', [path]: forkOf(raft) });
    const expected = { ...protocolsByPart(system), db: 'mine' };
    expect(protocolsByPart(forked)).toEqual(expected);
    expect(protocolsByPart(withSettings(forked, { 'network.loss': '0.1' }))).toEqual(expected);
  },
);

it('leaves out the invariant that the scenario has left out of the original', () => {
  const scenario = named('cap/intro');
  const names = ({ invariants = [] }: AnyProtocol): string[] => invariants.map(({ name }) => name);
  expect(names(scenario.protocol)).not.toEqual(names(quorum));
  expect(names(withSettings(scenario, { protocol: forkOf(quorum) }).protocol)).toEqual(names(scenario.protocol));
});

it.each([
  ['raft/happy-path', { protocol: './mine.ts' }, 'protocol: expected a protocol object, got "./mine.ts"'],
  ['raft/happy-path', { 'parts.db.protocol': raft }, 'parts.db.protocol: raft/happy-path has no parts'],
  [system.name, { protocol: forkOf(quorum) }, `protocol: no part of ${system.name} runs quorum`],
])('refuses a mistake in %s', (name, settings, message) => {
  expect(() => withSettings(named(name), settings)).toThrow(message);
});
