import { afterAll, describe, expect, it } from 'vitest';
import { Workplace } from './workplace.js';
import { lacksGo } from '../../programs/wasm/probes.js';
import { NIGHTLY } from '../../optional.js';

const place = new Workplace();
afterAll(() => place.remove());

const WITH_CRASHES = 'swarm: { families: [crash] }';

const AS_WRITTEN = 'swarm: { strategies: as-written }';

function scenario(name, program, fields = AS_WRITTEN) {
  place.write(`${name}.cjs`, `const [fs, net] = [require('fs'), require('net')];\n${program}`);
  place.write(
    `${name}.yaml`,
    `name: ${name}\nsummary: A test.\nnodes: 2\nprograms: ./${name}.cjs\nuntil: 1s\n${fields}\n`,
  );
  return `${name}.yaml`;
}

const oneLine = (text) => text.replaceAll(/\s+/g, ' ');
const fuzz = async (...words) => (await place.run(['fuzz', ...words, '--runs', '30'])).stdout;

/** Runs the command that a report prints, and returns its output. */
function paste(report) {
  const [, command] = /^ {2}look past +npx splitbrain fuzz (.*)$/m.exec(report);
  return fuzz(...command.split(' '));
}

/** n2 keeps a connection to n1, and sends it a line every 20 ms. */
const talking = (onData) => `
  const ignore = () => {};
  function connect() {
    const socket = net.connect(80, 'n1').on('error', ignore);
    const timer = setInterval(() => socket.write('{"vote":"yes"}\\n'), 20);
    socket.on('close', () => (clearInterval(timer), setTimeout(connect, 50)));
  }
  let rest = '';
  let votes = 0;
  if (process.env.HOSTNAME === 'n2') connect();
  else net.createServer((socket) => socket.on('error', ignore).on('data', (data) => { ${onData} })).listen(80);`;

describe('a split write', () => {
  const parsing = talking('JSON.parse(data);');

  it('is named, and the command passes without adding faults, and states its assumption', async () => {
    const report = await fuzz(scenario('unframed', parsing));
    expect(oneLine(report)).toContain('One write of 15 bytes from n2 arrived at n1 in 2 pieces');
    const past = await paste(report);
    expect(past).toContain('0 failures');
    expect(past).toContain('none injected in any run');
    expect(oneLine(past)).toContain('TCP neither splits nor joins writes (swarm.tolerates.splitWrites)');
  });

  it('stays away under faults that join writes, and the command keeps earlier settings', async () => {
    const file = scenario('paused', parsing, 'swarm: { families: [pause, link] }');
    const report = await fuzz(file, '--set', 'until=800ms', '--no-shrink');
    expect(report).toContain('fuzz paused.yaml --set until=800ms --set swarm.tolerates.splitWrites=false\n');
    expect(await paste(report)).toContain('0 failures');
  });

  it('is named if the program fails only later', async () => {
    const swallowing = talking(`try { JSON.parse(data); } catch { setTimeout(() => process.exit(3), 5); }`);
    const { stdout } = await place.run([
      'run',
      scenario('swallowed', swallowing, 'network: { latency: 1ms }'),
      '--set',
      'until=5s',
    ]);
    expect(await paste(stdout)).toContain('0 failures');
  });

  it('is not blamed for another bug of a program that frames its messages', async () => {
    const framing = talking(`const lines = (rest + data).split('\\n');
      rest = lines.pop();
      if ((votes += lines.length) > 40) throw new Error('too many votes');`);
    for (const seed of ['1', '2', '3']) {
      const report = await fuzz(scenario('framed', framing), '--seed', seed, '--no-shrink');
      expect(report).toContain('too many votes');
      expect(report).not.toContain('look past');
    }
  });

  it('is not blamed for a rare failure that whole writes avoid by accident', async () => {
    // Each read takes a random number, so the last number changes with the number of reads.
    const gambling = `${talking('Math.random();')}
      if (process.env.HOSTNAME === 'n1') setTimeout(() => Math.random() < 0.2 && process.exit(4), 900);`;
    const file = scenario('gambling', gambling);
    const reports = [];
    for (let seed = 1; seed <= 20; seed++) reports.push((await place.run(['run', file, '--seed', `${seed}`])).stdout);
    expect(reports.join()).toContain('exited with status 4');
    expect(reports.join()).not.toContain('look past');
  });

  it('is no assumption by default', async () =>
    expect(await fuzz(scenario('deaf', talking('')))).not.toContain('splitWrites'));
});

describe('a socket error', () => {
  const calling = (onError) => `
    net.createServer((socket) => socket.on('error', () => {}).end()).listen(80);
    setInterval(() => net.connect(80, 'n1').resume()${onError}, 100);`;

  it.each([
    ['is not handled', ''],
    ['is logged before an exit', `.on('error', (error) => { console.error(error.message); process.exit(1); })`],
  ])('that %s is named, and the command passes', async (_, onError) => {
    const report = await fuzz(scenario('careless', calling(onError), WITH_CRASHES));
    expect(report).toMatch(/A socket error \(ECONN\w+\) ends the process of n2/);
    expect(await paste(report)).toContain('0 failures');
  });

  it('in a part gets the setting of that part', async () => {
    place.write('part.cjs', `setTimeout(() => require('net').connect(81), 100);`);
    const parts = 'parts: { app: { programs: part.cjs, nodes: 1 } }';
    const report = await fuzz(place.write('part.yaml', `name: part\nsummary: A test.\n${parts}\nuntil: 1s`));
    expect(report).toContain('--set parts.app.onFailure=restart');
    expect(await paste(report)).toContain('0 failures');
  });

  it('is not blamed if it was handled', async () => {
    const onError = `.on('error', (error) => { console.error(error.message); throw new Error('two leaders'); })`;
    const report = await fuzz(scenario('careful', calling(onError), WITH_CRASHES));
    expect(report).toContain('two leaders');
    expect(report).not.toContain('look past');
  });

  it('gets no command if restarts would not help', async () => {
    const report = await fuzz(scenario('hopeless', `throw new Error('connect ECONNREFUSED');`));
    expect(report).toContain('ECONNREFUSED');
    expect(report).not.toContain('look past');
  });
});

describe('a torn file', () => {
  const saving = (check) => `
    const state = fs.existsSync('/data/state.json') ? ${check} : { term: 0 };
    setInterval(() => fs.writeFileSync('/data/state.json', JSON.stringify({ term: ++state.term })), 50);`;

  it('is named, and the command passes and states its assumption', async () => {
    const report = await fuzz(
      scenario('saving', saving(`JSON.parse(fs.readFileSync('/data/state.json'))`), WITH_CRASHES),
    );
    expect(oneLine(report)).toMatch(/A crash left \/data\/state\.json of n\d (empty|incomplete)/);
    const past = await paste(report);
    expect(past).toContain('0 failures');
    expect(oneLine(past)).toContain('no write is torn (swarm.tolerates.tornWrites)');
  });

  it('is not blamed for a failure that any restart causes', async () => {
    const faults =
      'faults: [{ do: crash, scope: process, target: n1, when: { systemCall: write, nth: 3 }, for: 10ms }]';
    const { stdout } = await place.run(['run', scenario('fragile', saving('process.exit(2)'), faults)]);
    expect(stdout).toContain('exited with status 2');
    expect(stdout).not.toContain('look past');
  });
});

describe.skipIf(lacksGo)('a program in Go', NIGHTLY, () => {
  const MAIN = `package main

import ("encoding/json"; "log"; "net"; "os"; "time")

func main() {
	switch os.Args[1] {
	case "save":
		if state, err := os.ReadFile("state.json"); err == nil && !json.Valid(state) { log.Fatal("cannot parse the state") }
		for range time.Tick(50 * time.Millisecond) { os.WriteFile("state.json", []byte("{}"), 0o644) }
	case "send":
		time.Sleep(100 * time.Millisecond)
		conn, err := net.Dial("tcp", "n1:7300")
		for err == nil {
			time.Sleep(20 * time.Millisecond)
			_, err = conn.Write([]byte("[1, 2, 3, 4, 5]"))
		}
		log.Fatal(err)
	case "receive":
		listener, _ := net.Listen("tcp", ":7300")
		conn, _ := listener.Accept()
		for buffer := make([]byte, 1024); ; {
			if n, _ := conn.Read(buffer); !json.Valid(buffer[:n]) { log.Fatal("cannot parse the message") }
		}
	}
}`;

  it.each([
    ['One write of 15 bytes from n2 arrived at n1 in 2 pieces', 'receive', 'send', AS_WRITTEN],
    ['A socket error (connection refused) ends the process of n2', 'save', 'send', AS_WRITTEN],
    ['state.json of n', 'save', 'save', WITH_CRASHES],
  ])('gets the advice "%s", whose command passes', async (advice, first, second, fields) => {
    place.write('go.mod', 'module shallow\n\ngo 1.21\n');
    place.write('main.go', MAIN);
    const programs = `programs: { n1: go run . ${first}, n2: go run . ${second} }`;
    const text = `name: go\nsummary: A test.\nnodes: 2\n${programs}\nuntil: 1s\n${fields}`;
    const report = await fuzz(place.write(`${first}-${second}.yaml`, text));
    expect(oneLine(report)).toContain(advice);
    expect(await paste(report)).toContain('0 failures');
  });
});
