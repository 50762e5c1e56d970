import { expect, it } from 'vitest';
import { runScript } from '../../../harness/index.js';
import { raft } from '../../../protocols/raft/protocol.js';

const ELECTION = `# Two votes of three make a leader.
protocol: raft
leave-out: lastLogIndex, lastLogTerm

tick n1 until candidate   # its clock alone
    timer election of n1 fires
      n1 is candidate, term 1
      n1>n2 RequestVote#1 (term: 1)
      n1>n3 RequestVote#1 (term: 1)

deliver n1>n2
    n1>n2 RequestVote#1 arrives
      n2 is follower, term 1
      n2 vote-granted (term: 1, to: n1)
      n2>n1 RequestVoteReply#1 (term: 1, voteGranted: true)
quietly deliver all
    n1 is leader, term 1
lose RequestVote
    no such message is in flight: RequestVote
show n1.role log.*.term
    n1 role: leader, log.*.term: [1]
    n2 log.*.term: []
    n3 log.*.term: []
`;

it('passes if every action gives its expected output', () => {
  const { text, difference, steps } = runScript(ELECTION);
  expect(text).toBe(ELECTION);
  expect([difference, steps]).toEqual([null, 5]);
});

it('reports the first mismatch, and returns the script with the actual output', () => {
  const { text, difference } = runScript(ELECTION.replace('(term: 1, to: n1)', '(term: 2)').replace('[1]', '[2]'));
  expect(text).toBe(ELECTION);
  expect(difference).toMatchObject({ line: 11, action: 'deliver n1>n2' });
  expect(difference!.written[2]).toBe('      n2 vote-granted (term: 2)');
  expect(difference!.came[2]).toBe('      n2 vote-granted (term: 1, to: n1)');
});

it('adds output below actions that have none, and keeps comments', () => {
  const bare = ELECTION.split('\n').filter((line) => !line.startsWith(' '));
  expect(runScript(bare.join('\n')).text).toBe(ELECTION);
});

it.each([
  ['', 'the script has no actions', []],
  ['wait 5ms\nquietly tick 1ms', 'the script has no expected output', []],
  ['deliver n1>n2', 'none of the actions with expected output', ['it matched no message']],
  ['resume n1', 'the script has no expected output', []],
  ['show n1.log.lenght', 'none of the actions with expected output', ['no node has this field']],
])('is undecided if its output matches but tests nothing: %j', (actions, why, reasons) => {
  const { difference, undecided, notChecked } = runScript(runScript(`protocol: raft\n\n${actions}\n`).text);
  expect([difference, undecided]).toEqual([null, expect.stringContaining(why)]);
  expect(notChecked.map(({ reason }) => reason)).toEqual(reasons);
});

it('lists an action that matched nothing, but passes if the output of other actions was compared', () => {
  expect(runScript(ELECTION)).toMatchObject({
    undecided: null,
    notChecked: [{ check: 'line 18, lose RequestVote', reason: 'it matched no message' }],
  });
  const { notChecked } = runScript('protocol: raft\n\njudge\nshow role\n');
  expect(notChecked).toContainEqual({ check: 'line 4, show role', reason: 'the run had already ended' });
});

it('is undecided if a property was never checked or had no input, even if the script expects that output', () => {
  const property = 'properties: [{ property: one leader a term, leads: { mark: became-leader }, term: term }]';
  const { text } = runScript(`protocol: raft\n${property}\n\ntick n1 until candidate\njudge\n`);
  expect(runScript(text)).toMatchObject({
    difference: null,
    undecided: expect.stringContaining('one leader a term was not checked') as string,
  });
  expect(runScript(text.slice(0, text.indexOf('judge'))).undecided).toContain('add judge');
});

const refused = (line: string): string => {
  try {
    runScript(`protocol: raft\n${line}`, { file: 'x.txt' });
  } catch (error) {
    return (error as Error).message;
  }
  return 'nothing is wrong';
};

it.each([
  ['delivre all', 'x.txt:2:1: unknown action delivre; did you mean deliver?'],
  ['deliver', 'x.txt:2:8: expected a message selector such as n1>n2 or all, but the line ends here'],
  ['deliver n1>n9', 'x.txt:2:9: unknown node n9; did you mean n1?'],
  [
    'deliver n1>n2 RequestVot',
    'x.txt:2:15: unknown message RequestVot; did you mean one of RequestVote, RequestVoteReply?',
  ],
  ['deliver n1>n2 RequestVote#x', 'x.txt:2:15: expected a positive integer after #, got x'],
  ['tick n1 10', 'x.txt:2:9: expected a duration such as 100ms (units: us, µs, ms, s, m, min, h, d), got 10'],
  ['tick n1 until canidate', 'x.txt:2:15: unknown role or timer canidate; did you mean candidate?'],
  ['ask n1 wriet key: x', 'x.txt:2:8: unknown request wriet; did you mean write?'],
  ['ask n1 write kee: x, value: 1', 'x.txt:2:1: unknown argument "kee" (write has: key, value); did you mean key?'],
  ['ask n1 write {key: x', 'x.txt:2:'],
  ['show n1.comitIndex', 'x.txt:2:6: unknown field comitIndex; did you mean commitIndex?'],
  ['cut n1 | n2 3', 'x.txt:2:13: unknown node 3;'],
  ['crash n1 now', 'x.txt:2:10: unknown node now;'],
  ['judge all', 'x.txt:2:7: expected the end of the line, got all'],
  ['options: { preVot: true }', 'x.txt:2:12: options.preVot: unknown option "preVot"'],
  ['until: 5s', 'x.txt:2:1: until is not allowed in a script, where only actions cause events'],
  ['bug: reads-locall', 'x.txt:2:1: raft has no planted bug reads-locall; did you mean reads-local?'],
])('reports the position and cause of an error: %s', (line, message) => expect(refused(line)).toContain(message));

it('distinguishes a comment from a # inside a string', () => {
  const { text } = runScript('protocol: raft\n\nask n1 write key: "a #b", value: 1 # a "comment"\n');
  expect(text).toContain('c1 asks n1: write (key: "a #b", value: 1)');
});

const QUIET = 'properties: [{ name: quiet, property: always, holds: { not: { mark: became-candidate } } }]';

it.each([
  ['a mark', 'tick n1 until candidate\ntick n2 until candidate\ndeliver n1>n2', /(n2 rejected-vote \(.*?\)): .*/],
  ['a violation', `${QUIET}\ntick n1 until candidate\njudge`, /(BROKEN quiet): .*/],
  [
    'an action without effect',
    'network: { transport: connection }\nwait 1s\ntick n1 until candidate\nlose n1>n2',
    /(nothing happens): .*/,
  ],
])('ignores the explanation of %s, but not the rest of the line', (_, lines, pattern) => {
  const { text } = runScript(`protocol: raft\n${lines}\n`);
  expect(text).toMatch(pattern);
  expect(runScript(text.replace(pattern, '$1: older wording'))).toMatchObject({ difference: null, text });
  expect(runScript(text.replace(pattern, '$1x: older wording')).difference).not.toBeNull();
});

it('ticks until a role of a protocol that does not declare its roles', () => {
  const { roles: _, ...undeclared } = raft;
  const script = 'protocol: ./mine.ts\n\nquietly tick n1 until candidate\nquietly tick n2 until canidate\n';
  const { text } = runScript(script, { protocolNamed: () => undeclared });
  expect(text).toContain('n1 is candidate');
  expect(text).toContain('n2 never comes to canidate');
});
