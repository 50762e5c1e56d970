import { readFileSync } from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import { Workplace } from './workplace.js';

const place = new Workplace();
afterAll(() => place.remove());

const ACTIONS = 'protocol: raft\nactions:\n  Stand: tick n1 until candidate\n';

it("is undecided, with a reason, if none of the model's servers maps to a node", async () => {
  place.write('tlc.out', 'State 1: <Initial predicate>\nterm = [s1 |-> 0]\n\nState 2: <Stand>\nterm = [s1 |-> 9]\n');
  place.write('map.yaml', `${ACTIONS}state:\n  term: currentTerm\n`);
  const { status, stdout } = await place.run(['follow', 'tlc.out', '--map', 'map.yaml']);
  expect(status).toBe(3);
  expect(stdout).toContain(
    '? tlc.out   undecided: these variables were never compared: term\n  checked      nothing\n  not checked  term: its keys are s1',
  );
});

it('does not claim agreement with a model for a list of actions', async () => {
  place.write('list.txt', 'Stand\n');
  place.write('actions.yaml', ACTIONS);
  expect(await place.run(['follow', 'list.txt', '--map', 'actions.yaml'])).toMatchObject({
    status: 0,
    stdout: '✓ list.txt   1 step, all executed; the trace has no variables to compare\n',
  });
});

it('leads with the answer, and takes a built-in mapping by name', async () => {
  place.write(
    'paxos.out',
    readFileSync(new URL('../../../examples/models/paxos-ignores-votes.out', import.meta.url), 'utf8'),
  );
  const asked = ['follow', 'paxos.out', '--map', 'paxos'];
  expect(await place.run([...asked, '--bug', 'keeps-own-value'])).toMatchObject({
    status: 1,
    stdout: expect.stringMatching(/^✗ paxos.out {3}the counterexample is reproduced at step/) as string,
  });
  const { status, stdout } = await place.run([...asked, '--json']);
  expect({ status, ...JSON.parse(stdout) }).toMatchObject({ status: 1, verdict: 'violation', answer: 'diverges' });
  expect(await place.refusal(['follow', 'paxos.out', '--map', 'Paxos.tla'])).toContain(
    'or one of raft, paxos, two-phase, zookeeper',
  );
});

it('says in its first lines that a match rests on an inferred fault', async () => {
  const roles = ['follower', 'candidate', 'follower'];
  place.write('roles.json', JSON.stringify({ states: roles.map((role) => ({ role: [role] })) }));
  place.write('reboot.yaml', `${ACTIONS}  Reboot: "crash n1\\nrestart n1"\nstate:\n  role: role\n`);
  const { stdout } = await place.run(['follow', 'roles.json', '--map', 'reboot.yaml']);
  expect(stdout.split('\n').slice(0, 2)).toEqual([
    '✓ roles.json   the protocol conforms: 2 steps, matching the model',
    '  assumes  1 fault that the trace does not name, inferred at step 2',
  ]);
});

const TERMS = `${ACTIONS}nodes: 3\nstate:\n  term: n1.currentTerm\n`;

function quintTrace(status: string, variables: readonly string[], lastTerm = 1): string {
  const state = (action, term) => ({
    'mbt::actionTaken': action,
    ...Object.fromEntries(variables.map((name) => [name, term])),
  });
  return JSON.stringify({ '#meta': { status }, states: [state('init', 0), state('Stand', lastTerm)] });
}

async function followQuint(trace: string) {
  place.write('quint.json', trace);
  place.write('terms.yaml', TERMS);
  return place.run(['follow', 'quint.json', '--map', 'terms.yaml']);
}

it('gives no tick to a protocol that follows a counterexample to its end', async () => {
  const { status, stdout } = await followQuint(quintTrace('violation', ['term']));
  expect(status).toBe(3);
  expect(stdout).toMatch(
    /^\? quint.json {3}undecided: the protocol conforms to a counterexample, .*is not reproduced\n/,
  );
});

it('says that a counterexample from which the protocol diverges is not reproduced', async () => {
  const note = 'the counterexample is not reproduced';
  expect((await followQuint(quintTrace('violation', ['term'], 2))).stdout).toContain(note);
  expect((await followQuint(quintTrace('ok', ['term'], 2))).stdout).not.toContain(note);
});

it("finds a variable of Quint's instances by its last name, unless several have it", async () => {
  expect((await followQuint(quintTrace('ok', ['main::raft::term']))).stdout).toContain('✓ quint.json');
  const { status, stderr } = await followQuint(quintTrace('ok', ['a::term', 'b::term']));
  expect(status).toBe(2);
  expect(stderr).toContain('a::term, b::term');
});
