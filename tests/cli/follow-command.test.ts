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
