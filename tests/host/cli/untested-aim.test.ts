import { afterAll, describe, expect, it } from 'vitest';
import { RUNTIME_VERSION } from '../../../harness/stored/runtime-version.js';
import { Workplace } from './workplace.js';

const place = new Workplace();
afterAll(() => place.remove());

/** n1 keeps the list of voters. With `isFrozen`, it refuses every change. */
place.write(
  'registry.mjs',
  `import { defineProtocol } from 'splitbrain';
   const change = (edit) => (node, { ref, args }) => {
     if (node.id !== 'n1') return node.redirect(ref, 'n1');
     if (node.options.isFrozen || args.name === 'n1') return node.fail(ref, 'not now');
     node.durable.voters = edit(node.durable.voters.filter((name) => name !== args.name), args.name);
     node.reply(ref, ++node.durable.index);
     node.send('n2', { type: 'Voters', index: node.durable.index, voters: [...node.durable.voters] });
   };
   export const protocol = defineProtocol({
     name: 'registry',
     options: { isFrozen: false, hasCache: true, observer: 'n2' },
     validOptions: { observer: { expected: 'a name', accepts: () => true, nodesIn: (name) => [name] } },
     bugs: { harmless: { summary: 'x', property: 'progress', disabled: ({ hasCache }) => (hasCache ? null : 'there is no cache') } },
     durable: () => ({ index: 0, voters: ['n1'] }),
     position: ({ durable: { index, voters } }) => ({ index, voters }),
     onMessage: {
       Voters(node, { index, voters }) {
         if (index > node.durable.index) Object.assign(node.durable, { index, voters: [...voters] });
       },
     },
     onRequest: {
       ping: (node, { ref }) => node.reply(ref, 'pong'),
       join: change((others, name) => [...others, name]),
       leave: change((others) => others),
     },
   });`,
);

const SCENARIO = {
  summary: 'x',
  protocol: './registry.mjs',
  nodes: 2,
  until: '1s',
  progress: '500ms',
  clients: { count: 1, think: '100ms', timeout: '100ms', operations: [{ request: 'ping' }] },
  swarm: { families: ['pause'] },
};
const MEMBERSHIP = {
  membership: { add: { request: 'join', args: { name: '$node' } } },
  faults: [{ at: '100ms', do: 'reconfigure', change: 'add', nodes: 'n2' }],
};
const DISABLED = { bug: 'harmless', options: { hasCache: false } };

const RUNS = ['run FILE.yaml', 'run FILE.yaml --seeds 2', 'replay FILE.json --runs 1'];
const SEARCHES = ['fuzz FILE.yaml --runs 2', 'replay FILE.json --runs 60'];
const EXPLORE = 'explore FILE.yaml --bound requests=1';

function writeScenario(name: string, fields: { readonly bug?: string } & Record<string, unknown>): void {
  const file = `${name}.yaml`;
  place.write(file, JSON.stringify({ name, ...SCENARIO, ...fields }));
  const repro = {
    scenario: name,
    file,
    seed: '1',
    bug: fields.bug,
    property: 'progress',
    runtimeVersion: RUNTIME_VERSION,
    origin: { seed: '1', runs: 1 },
  };
  place.write(`${name}.json`, JSON.stringify({ format: 'splitbrain-repro', version: 1, ...repro }));
}

async function outputOf(command: string, name = '', expected = 0): Promise<string> {
  const { status, stdout, stderr } = await place.run(command.replace('FILE', name).split(' '));
  expect(status, stdout + stderr).toBe(expected);
  return stdout;
}

const headlineOf = (output: string): string => /^.*(\n {4}\S.*)?/.exec(output)![0].replaceAll(/\s+/g, ' ');

describe.each([
  {
    name: 'idle',
    fields: { faults: [{ do: 'crash', target: 'n1', when: { sent: 'Voters' }, for: '10ms' }] },
    says: 'the written fault 1 .crash. never took effect',
    gap: 'no Voters was sent',
    commands: [...RUNS, ...SEARCHES],
  },
  {
    name: 'late',
    fields: { faults: [{ do: 'crash', target: 'n1', at: '1h', for: '10ms' }] },
    says: 'the written fault 1 .crash. never took effect',
    gap: 'it was scheduled after the end of the run',
    commands: RUNS,
  },
  {
    name: 'disabled',
    fields: DISABLED,
    says: 'the planted bug is disabled',
    gap: 'there is no cache',
    commands: [...RUNS, ...SEARCHES, EXPLORE],
  },
  {
    name: 'frozen',
    fields: { ...MEMBERSHIP, options: { isFrozen: true } },
    says: 'the members never changed',
    gap: 'none took effect',
    commands: [...RUNS, ...SEARCHES],
  },
])('if $says', ({ name, fields, says, gap, commands }) => {
  writeScenario(name, fields);

  it.each(commands)('%s has the sign ?, and status 3', async (command) => {
    const output = await outputOf(command, name, 3);
    const reason = command.endsWith('--runs 1') ? 'a gap could hide the failure' : says;
    expect(headlineOf(output)).toMatch(new RegExp(`^\\? .*${reason}`));
    expect(output.replaceAll(/\s+/g, ' ')).toContain(gap);
  });
});

describe.each([
  { name: 'misspelled', fields: { options: { observer: 'N2' } }, says: 'there is no node "N2"' },
  { name: 'idle-field', fields: { clients: { ...SCENARIO.clients, rate: 10 } }, says: '"clients.think" has no effect' },
])('the setting in $name', ({ name, fields, says }) => {
  writeScenario(name, fields);

  it.each(['run', 'run --seeds 2', 'fuzz'])('is refused by %s', async (command) => {
    expect(await place.refusal([...command.split(' '), `${name}.yaml`])).toContain(says);
  });
});

it('a "to do" is a note under the ✓', async () => {
  writeScenario('to-do', { notChecked: { results: 'to do: write a client' } });
  for (const command of ['run FILE.yaml', 'fuzz FILE.yaml --runs 2'])
    expect(await outputOf(command, 'to-do')).toMatch(/^✓[^]*to do: write a client/);
});

describe('an ordinary gap keeps its ✓', () => {
  writeScenario('ordinary', { ...MEMBERSHIP, bug: 'harmless', notChecked: { results: 'every reply is the same' } });
  writeScenario('unasked', { membership: MEMBERSHIP.membership });

  // One replayed run never gets a ✓.
  const commands = [...RUNS, ...SEARCHES, EXPLORE].filter((command) => !command.endsWith('--runs 1'));

  it.each(commands)('in %s', async (command) => {
    expect(await outputOf(command, 'ordinary')).toMatch(/^✓/);
  });

  it('in a run that requests no change of membership', async () => {
    expect(await outputOf('run FILE.yaml', 'unasked')).toMatch(/^✓/);
  });

  it('in a run whose own options enable the bug', async () => {
    writeScenario('varied', DISABLED);
    const repro = { scenario: 'varied', file: 'varied.yaml', seed: '1', bug: 'harmless', options: { hasCache: true } };
    place.write('varied.json', JSON.stringify({ format: 'splitbrain-repro', version: 1, ...repro }));
    expect(await outputOf('replay varied.json')).toMatch(/^✓/);
  });
});

it('a script and a model trace get no ✓ with a disabled bug', async () => {
  const header = 'protocol: zab\nbug: keeps-uncommitted\n';
  place.write('zab.txt', `${header}\nshow n1.currentEpoch\n`);
  await outputOf('script zab.txt --update');
  place.write('map.yaml', `${header}actions: { Stop: crash n1 }\n`);
  place.write('steps.txt', 'Stop\n');
  for (const command of ['script zab.txt', 'follow steps.txt --map map.yaml'])
    expect(await outputOf(command, '', 3), command).toMatch(/^\? .*the planted bug is disabled\n/);
});

it('a script and a model trace get no ✓ if an option names an unknown node', async () => {
  const header = 'protocol: paxos\noptions: { acceptors: [n1, n2, N3] }\n';
  place.write('paxos.txt', `${header}\nshow n1.acceptor\n`);
  await outputOf('script paxos.txt --update');
  place.write('paxos-map.yaml', `${header}actions: { Stop: crash n1 }\n`);
  place.write('steps.txt', 'Stop\n');
  for (const command of ['script paxos.txt', 'follow steps.txt --map paxos-map.yaml'])
    expect(await outputOf(command, '', 3), command).toMatch(/^\? .*an option names an unknown node\n/);
});
