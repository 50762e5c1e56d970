import { cpSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';
import { newProgramFiles } from '../../host/cli/templates/new-program.js';
import { protocols } from '../../harness/index.js';
import { catalogue } from '../../scenarios/index.js';
import { Workplace } from '../host/cli/workplace.js';
import { NIGHTLY } from '../optional.js';
import { fencesOf } from '../tidy/repository.js';
import {
  commandsOf,
  fileNameOf,
  itMatchesShownOutput,
  linesOf,
  missing,
  splitbrain,
  writeFilesOf,
} from './shown-output.js';

const root = fileURLToPath(new URL('../../', import.meta.url));
const readme = readFileSync(`${root}README.md`, 'utf8');
const place = new Workplace();
afterAll(() => place.remove());

async function itRuns(line: string): Promise<string> {
  const { output, status } = await splitbrain(line.slice('npx splitbrain '.length), place);
  expect(status, output).toBe(line.includes('--bug') ? 1 : 0);
  return output;
}

function expectToFit(output: string, linesMax: number): void {
  const lines = output.trimEnd().split('\n');
  expect(lines.length, output).toBeLessThanOrEqual(linesMax);
  expect(lines.filter(({ length }) => length > 120)).toEqual([]);
}

describe('README.md', () => {
  const fences = fencesOf('README.md', readme);
  cpSync(`${root}examples/trace-study`, place.path('examples/trace-study'), { recursive: true });
  writeFilesOf(fences, place);
  const outputs = new Map<string, string>();
  for (const fence of fences) itMatchesShownOutput(fence, place, outputs);

  it('shows commands', () => expect(fences.flatMap(commandsOf)).not.toEqual([]));
  it('gives the test command', () => expect(readme).toMatch(/^npm ci && npm test\b/m));

  const lines = linesOf(fences);
  it('shows the command that starts it', () => expect(lines).not.toHaveLength(0));
  it.each(lines)('%s fits on one screen', { timeout: 300_000 }, async (line) => {
    expectToFit(outputs.get(line) ?? (await itRuns(line)), 30);
  });
  it('has a study that fits on one screen', () => {
    const study = [...outputs.keys()].find((line) => line.includes(' study '));
    expectToFit(outputs.get(study!)!, 24);
  });
});

const capOutputs = new Map<string, string>();

describe('docs/guides/cap.md', () => {
  for (const fence of fencesOf('docs/guides/cap.md', readFileSync(`${root}docs/guides/cap.md`, 'utf8')))
    itMatchesShownOutput(fence, place, capOutputs);
  it('has a report that fits on one screen', () => expectToFit(capOutputs.get('npx splitbrain cap abd')!, 24));
});

describe('docs/guides/programs.md', () => {
  const text = readFileSync(`${root}docs/guides/programs.md`, 'utf8');
  const fences = fencesOf('docs/guides/programs.md', text);
  // The page fixes a file after it has found the bug, so the blocks take effect in order.
  for (const fence of fences) {
    if (fileNameOf(fence) !== undefined) it(`line ${fence.line}: writes`, () => writeFilesOf([fence], place));
    itMatchesShownOutput(fence, place);
    for (const line of linesOf([fence])) it(line, { timeout: 300_000 }, async () => void (await itRuns(line)));
  }

  it('shows commands', () => expect(fences.flatMap(commandsOf)).not.toEqual([]));

  it('shows the files that `new program` creates', () => {
    const files = newProgramFiles('likes');
    for (const name of ['server.js', 'client.js', 'scenario.yaml']) expect(text).toContain(files[name]);
  });
});

describe('docs/guides/clusters.md', () => {
  const page = 'docs/guides/clusters.md';
  const fences = fencesOf(page, readFileSync(root + page, 'utf8'));
  for (const fence of fences) {
    if (fileNameOf(fence) !== undefined) it(`line ${fence.line}: writes`, () => writeFilesOf([fence], place));
    itMatchesShownOutput(fence, place);
  }
});

describe('docs/concepts.md', () => {
  const page = 'docs/concepts.md';
  const lines = linesOf(fencesOf(page, readFileSync(root + page, 'utf8')));
  it('shows commands', () => expect(lines).not.toHaveLength(0));
  for (const line of lines) {
    // docs/reference/exploration.md has a shorter search of Raft.
    const tier = line.includes(' explore ') ? NIGHTLY : {};
    it(line, { ...tier, timeout: 300_000 }, async () => {
      if (!capOutputs.has(line)) await itRuns(line);
    });
  }
});

describe.each(
  ['guides/failures', 'reference/systems', 'reference/load', 'reference/exploration'].map((name) => `docs/${name}.md`),
)('%s', (guide) => {
  const fences = fencesOf(guide, readFileSync(root + guide, 'utf8'));
  writeFilesOf(fences, place);
  for (const fence of fences) itMatchesShownOutput(fence, place);
});

describe('docs/reference/scenarios.md', () => {
  const fences = fencesOf('docs/reference/scenarios.md', readFileSync(`${root}docs/reference/scenarios.md`, 'utf8'));
  writeFilesOf(fences, place);
  // The other commands run experiments that take minutes.
  const lines = linesOf(fences).filter((line) => line.includes('my-scenario.yaml'));
  it('shows commands', () => expect(lines).not.toHaveLength(0));
  it.each(lines)('%s', { timeout: 300_000 }, itRuns);
});

describe('docs/reference/command.md', () => {
  const fences = fencesOf('docs/reference/command.md', readFileSync(`${root}docs/reference/command.md`, 'utf8'));
  const [example] = fences.filter((fence) => commandsOf(fence).some((command) => command.includes(' mutate ')));
  it('creates the protocol that the example uses', () => itRuns('npx splitbrain new my-register'));
  itMatchesShownOutput(example!, place);
});

describe('protocols/README.md', () => {
  const text = readFileSync(`${root}protocols/README.md`, 'utf8');
  it.each(protocols.map(({ name }) => name))('has a row for %s', (name) =>
    expect(text).toContain(`\n| [${name}](${name}/README.md) |`),
  );
  const limits = [...text.matchAll(/^\| [^|`]* \| ([^|`]+) \| `([^`]+)` \| (?:`([^`]+)`|–)/gm)].map((row) =>
    row.slice(1),
  );
  const expected = (name: string) => {
    const scenario = catalogue.find((one) => one.name === name);
    return scenario?.kind === 'scenario' ? (scenario.expects ?? 'ok') : 'no scenario';
  };
  it('lists the published limitations', () => expect(limits).not.toHaveLength(0));
  it.each(limits)('%s: %s', (property, broken, fixed) => {
    expect(expected(broken!)).toEqual({ violation: property });
    if (fixed !== undefined) expect(expected(fixed)).toBe('ok');
  });
  it('every protocol has a scenario', () => {
    for (const { name } of protocols) expect(catalogue.some(({ protocol }) => protocol.name === name)).toBe(true);
  });
});

describe('comparing output', () => {
  const output = 'a 1\nb\nc\n';
  it.each([[['a 1', 'b', 'c']], [['a …', '…', 'c']], [['a 1', '…']], [['…']]])('%j matches', (shown) => {
    expect(missing(shown, output)).toEqual([]);
  });
  it.each([[['a', 'b', 'c']], [['a 1', 'c']], [['a 1', 'b']], [['b', '…']], [['…', 'x …']]])(
    '%j does not match',
    (shown) => {
      expect(missing(shown, output)).toHaveLength(1);
    },
  );
});
