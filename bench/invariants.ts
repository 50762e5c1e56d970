// Prints the slips in invariants that a campaign notices, and the invariants that it doubts without any slip:
// `npm run bench -- invariants`.
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import type { AnyProtocol } from '../engine/index.js';
import { isComposed } from '../engine/parts/parts-of.js';
import { runScenario, type Scenario } from '../harness/index.js';
import { PlanRandom } from '../harness/swarm/plan-random.js';
import { catalogue } from '../scenarios/index.js';
import { doubtInvariants } from '../search/invariants/doubt-invariants.js';
import { asNotChecked } from '../search/invariants/doubted-invariant.js';
import { SLIP_KINDS, slipsIn, type Slip } from './invariants/slips.js';
import { positiveOption, print, settingsOrUsage } from './terminal/command-line.js';

const USAGE = 'usage: npm run bench -- invariants [--seed 1] [--slips 5] [--unchanged]';
const PROTOCOLS = new URL('../protocols/', import.meta.url);
const CAMPAIGN = { runs: 1_000 };

type Invariants = NonNullable<AnyProtocol['invariants']>;

interface InvariantFile {
  readonly path: string;
  readonly storm: Scenario;
}

const options = settingsOrUsage(USAGE, () => {
  const { values } = parseArgs({
    options: {
      seed: { type: 'string', default: '1' },
      slips: { type: 'string', default: '5' },
      unchanged: { type: 'boolean', default: false },
    },
  });
  return { ...values, slips: positiveOption('slips', values.slips) };
});

const storms = catalogue.filter((entry): entry is Scenario => entry.kind === 'scenario' && entry.name.endsWith('/stormy'));

function invariantFiles(): InvariantFile[] {
  return storms.flatMap((storm) => {
    const { name } = storm.protocol;
    if (isComposed(storm.protocol) || storm.name !== `${name}/stormy`) return [];
    const files = readdirSync(new URL(name, PROTOCOLS)).filter((file) => file.endsWith('invariants.ts'));
    return files.map((file) => ({ path: `${name}/${file}`, storm }));
  });
}

/** Returns the storm with only the invariants that a version of the file exports. */
async function withSource({ path, storm }: InvariantFile, source: string): Promise<Scenario> {
  const folder = mkdtempSync(join(tmpdir(), 'splitbrain-slip-'));
  try {
    const file = join(folder, 'invariants.mts');
    const absolute = (relative: string): string => new URL(`${relative}.ts`, new URL(path, PROTOCOLS)).href;
    writeFileSync(file, source.replaceAll(/(?<=from ')(\..*)\.js(?=')/g, (_, relative: string) => absolute(relative)));
    const exported = Object.values((await import(pathToFileURL(file).href)) as object).flat() as Invariants;
    const invariants = storm.protocol.invariants!.flatMap(({ name }) => exported.find((own) => own?.name === name) ?? []);
    return { ...storm, protocol: { ...storm.protocol, invariants } };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

const doubtsOf = (scenario: Scenario): string[] =>
  doubtInvariants(scenario, CAMPAIGN)
    .map(asNotChecked)
    .map(({ check, reason }) => `${check}: ${reason}`);

/** Returns the doubts that a slip adds, or null if the slip makes an ordinary run fail, and so needs no doubt. */
async function newDoubts(file: InvariantFile, { source }: Slip): Promise<string[] | null> {
  const scenario = await withSource(file, source);
  const isSilent = (seed: string): boolean => runScenario(scenario, { seed, warnings: false }).violations.length === 0;
  if (scenario.protocol.invariants!.length === 0 || !['1', '2'].every(isSilent)) return null;
  const doubts = doubtsOf(scenario);
  const usual = doubts.length === 0 ? [] : doubtsOf(await withSource(file, sourceOf(file)));
  return doubts.filter((doubt) => !usual.includes(doubt));
}

function sourceOf({ path }: InvariantFile): string {
  return readFileSync(new URL(path, PROTOCOLS), 'utf8');
}

async function countNoticed(kind: string): Promise<string> {
  const random = new PlanRandom(`${options.seed} ${kind}`);
  const all = invariantFiles().flatMap((file) => slipsIn(sourceOf(file), kind, random).map((slip) => ({ file, slip })));
  const noticed: boolean[] = [];
  for (const { file, slip } of random.shuffled(all)) {
    if (noticed.length >= options.slips) break;
    const doubts = await newDoubts(file, slip);
    if (doubts === null) continue;
    noticed.push(doubts.length > 0);
    print(`${doubts.length > 0 ? 'noticed' : 'missed '}  ${file.path}:${slip.line}  ${slip.text}`);
  }
  return `${kind}: ${noticed.filter(Boolean).length} of ${noticed.length}`;
}

if (options.unchanged) for (const storm of storms) for (const doubt of doubtsOf(storm)) print(`${storm.name}  ${doubt}`);
else for (const kind of Object.keys(SLIP_KINDS)) print(await countNoticed(kind));
