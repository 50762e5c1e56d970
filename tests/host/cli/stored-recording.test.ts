import { cpSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { Workplace } from './workplace.js';

/** The server accepts only its tests' token, and only in 2001. Its file with one seat exists only in the recording. */
function application() {
  const place = new Workplace();
  onTestFinished(() => place.remove());
  cpSync(new URL('../../golden/recording-1', import.meta.url), place.folder, { recursive: true });
  return place;
}

test('a stored recording of version 1 gives its repro the same run, and init the same requests', async () => {
  const place = application();
  const { stdout } = await place.run(['replay', 'repro.json']);
  expect(stdout).toMatch(/wrong reply in postBookings \+ postBookings[^]*76dd055a384a2395/);
  const report = JSON.parse((await place.run(['init', '--json'])).stdout);
  expect(report).toMatchObject({ served: ['postBookings'], written: [], obstacles: [] });
});

test('the matrix has a row for every request, even if no recorded state has them all', async () => {
  const place = application();
  const edit = (file, change) => place.write(file, change(readFileSync(place.path(file), 'utf8')));
  edit('splitbrain/recording/recording.json', (text) => {
    const recording = JSON.parse(text);
    recording.states.push({ ...recording.states[0], name: 'postAgain', requests: ['postAgain'] });
    return JSON.stringify(recording);
  });
  edit('splitbrain/recording/client.mjs', (text) => `${text}export const postAgain = postBookings;\n`);
  edit('splitbrain/scenario.yaml', (text) => text.replace('until:', '    - { request: postAgain }\nuntil:'));
  const { stdout } = await place.run(['fuzz', 'splitbrain/scenario.yaml', '--runs', '1', '--no-shrink', '--json']);
  expect(JSON.parse(stdout).matrix.requests).toEqual(['postBookings', 'postAgain']);
});

test('a damaged recording, an unknown state and real processes are refused without quoting a value', async () => {
  const place = application();
  const withState = ['run', 'splitbrain/scenario.yaml', '--set', 'options.SPLITBRAIN_STATE=postSeats'];
  expect(await place.refusal(withState)).toMatch(/no state called postSeats[^]*its states: postBookings/);
  expect(await place.refusal(['replay', 'repro.json', '--real'])).toContain('--real cannot restore');
  const damaged = application();
  damaged.write('splitbrain/recording/recording.json', '{"version":1,"pathValues":[],"states":[{"clockMs":"hush"}]}');
  const message = await damaged.refusal(['run', 'splitbrain/scenario.yaml']);
  expect(message).toMatch(/invalid at states\.0\.clockMs[^]*init --record 'node test\.js'/);
  expect(message).not.toContain('hush');
});

test('a request that fails as a duplicate is no stall, but one that a crash keeps failing is a finding', async () => {
  const findingsWith = async (booking) => {
    const place = application();
    const scenario = readFileSync(place.path('splitbrain/scenario.yaml'), 'utf8');
    place.write('splitbrain/scenario.yaml', `${scenario}swarm: { families: [crash] }\n`);
    place.write(
      'server.js',
      `import fs from 'node:fs';
      import { createServer } from 'node:http';
      createServer((_, response) => {
        try { ${booking}; response.writeHead(201).end(); } catch { response.writeHead(500).end(); }
      }).listen(3000);`,
    );
    const flags = ['--seed', '3', '--runs', '5', '--keep-going', '--no-shrink'];
    return (await place.run(['fuzz', 'splitbrain/scenario.yaml', ...flags])).stdout;
  };
  const duplicate = await findingsWith("fs.unlinkSync('seats.json')");
  expect([duplicate.includes('crash ×'), duplicate.includes('stall')]).toEqual([true, false]);
  const lock = "fs.mkdirSync('lock'); fs.appendFileSync('bookings', 'x'); fs.rmdirSync('lock')";
  expect(await findingsWith(lock)).toContain('no recovery in postBookings');
});

test('the files of a recorded run, and those derived from them, are private to their owner', () => {
  const place = application();
  const modeOf = (file) => (statSync(place.path(file)).mode & 0o777).toString(8);
  place.write('out/page.html', 'an earlier page');
  const ordinaryMode = modeOf('out/page.html');
  // Each command needs a process of its own, because a process stays private.
  const commands = [
    'run splitbrain/scenario.yaml --html out/page.html --trace out/run.jsonl',
    'fuzz splitbrain/scenario.yaml --runs 1 --no-shrink --out out --junit out/junit.xml',
    'export out/run.jsonl --to svg --out out/run.svg',
    'run raft/intro --trace ordinary.jsonl',
  ];
  for (const command of commands) place.spawn(command.split(' '));
  const files = readdirSync(place.path('out'));
  const expected = ['page.html', 'run.jsonl', 'run.svg', 'junit.xml', expect.stringMatching(/\.campaign$/)];
  expect(files).toEqual(expect.arrayContaining(expected));
  // The user's page is kept, and has nothing of the recording.
  expect(files.filter((file) => modeOf(`out/${file}`) !== '600')).toEqual(['page.earlier.html']);
  expect(readFileSync(place.path('out/page.earlier.html'), 'utf8')).toBe('an earlier page');
  expect(modeOf('ordinary.jsonl')).toBe(ordinaryMode);
});
