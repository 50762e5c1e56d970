import type { Command } from 'commander';
import { UsageError } from '../../engine/errors.js';
import { formatLongDuration, US_PER_SECOND } from '../../engine/time.js';
import type { ReadOptions } from '../../scenarios/import/read-record.js';
import type { FailureRecord } from '../../scenarios/import/record.js';
import type { Meaning, PartialMeaning, Relived } from '../../scenarios/import/trace-scenario.js';
import type { ScenarioInput } from '../../scenarios/index.js';
import type { CommandContext } from '../../node/context.js';
import { EXIT, type ExitCode } from '../exit.js';
import { checkOutputs, shown, withLineEnds, writeWhole } from '../../node/files/files.js';
import { countOption, instantOption } from '../options.js';
import type { Terminal } from '../../report/text/terminal.js';
import { linesOf } from '../../node/files/text-pieces.js';
import { textStream } from '../../node/files/text-stream.js';

interface ImportFlags {
  readonly as?: string;
  readonly every?: number;
  readonly unit?: string;
  readonly dayFirst?: boolean;
  readonly timeZone?: string;
  readonly lasts?: number;
  readonly zone?: string;
  readonly out?: string;
  readonly scenario: string;
  readonly nodes: string;
  readonly from?: number;
  readonly for?: number;
  readonly speed?: number;
  readonly means: string;
  readonly partial: string;
  readonly slowness: number;
  readonly roundTrip?: boolean;
  readonly generate?: number;
  readonly json?: boolean;
}

export function addImport(program: Command, { terminal }: CommandContext, done: (code: ExitCode) => void): void {
  program
    .command('import')
    .summary('turn a real failure log into a scenario')
    .description(
      'Reads a log of real failures and summarises it. With --out, also writes a scenario that replays part of the log.',
    )
    .argument(
      '<record...>',
      'Los Alamos or Failure Trace Archive data, availability samples, an outage list, a latency matrix, a Jepsen history, …',
    )
    .option('--as <format>', 'lanl, fta, avt, changes, outages, disks, profile, matrix or history (default: detected)')
    .option('--every <time>', 'sampling interval of an availability matrix (default: 10min)', instantOption)
    .option('--unit <unit>', 'unit of numeric times: ms, s, min, h, or days for spreadsheet dates (default: s)')
    .option('--day-first', 'read dates with slashes as day/month (default: month/day)')
    .option('--time-zone <name>', 'time zone of the dates, e.g. Europe/Berlin')
    .option('--lasts <time>', 'duration of failures that have no end time (default: 1h)', instantOption)
    .option('--zone <columns>', "columns that give a node's location, e.g. rack or rack,enclosure")
    .option('-o, --out <file>', 'write a scenario (.yaml)')
    .option('--scenario <name>', 'catalogue scenario whose faults are replaced', 'raft/happy-path')
    .option(
      '--nodes <nodes>',
      'a number, to take the nodes that failed most often; or their names, starting with n1: web1,web7',
      '5',
    )
    .option('--from <time>', 'skip this much of the log, e.g. 30d', instantOption)
    .option('--for <time>', 'use only this much of the log, e.g. 7d', instantOption)
    .option('--speed <times>', 'seconds of the log per simulated second (default: fit into one minute)', countOption)
    .option(
      '--means <fault>',
      'fault to inject for an outage: crash, wipe (also erases the disk), pause, slow, partition, or zone (isolates the zone)',
      'crash',
    )
    .option('--partial <fault>', 'fault to inject for a partial outage: loss (drops that fraction of messages) or slow', 'loss')
    .option('--slowness <time>', 'delay per message at a slow node', instantOption, US_PER_SECOND / 10)
    .option('--round-trip', 'the latency matrix holds round-trip times')
    .option('--generate <nodes>', 'with --out: write a synthetic log for this many nodes, using the fitted distributions', countOption)
    .option('--json', 'print the summary as JSON')
    .addHelpText(
      'after',
      `
Examples:
  splitbrain import failures.csv
  splitbrain import failures.csv --from 30d --for 7d --speed 10000 --out week.yaml && splitbrain run week.yaml
  splitbrain import latencies.csv --nodes dublin,tokyo,oregon --out far.yaml`,
    )
    .action(async (files: string[], flags: ImportFlags) => {
      await importFiles(files, flags, terminal);
      done(EXIT.ok);
    });
}

async function importFiles(files: readonly string[], flags: ImportFlags, terminal: Terminal): Promise<void> {
  const { isLatencyMatrix } = await import('../../scenarios/import/latencies.js');
  checkOutputs([flags.out], files);
  const text = textStream(files[0]!);
  const begun = await beginningOf(text);
  const beginning = linesAtMost(linesOf(begun), BEGINNING_LINES);
  const isMatrix = flags.as === undefined && isLatencyMatrix(beginning);
  const { historyImport, isHistory } = await import('./history-import.js');
  const ofOneFile = isHistory(beginning, flags) ? historyImport : isMatrix ? latenciesOf : null;
  if (ofOneFile !== null && files.length > 1)
    throw new UsageError('record', 'only failure logs can be split across several files; pass a single history or latency matrix');
  const whole = wholeText(begun, text);
  const imported: Imported =
    ofOneFile === null ? await failuresOf(whole, files, flags, terminal) : await ofOneFile(whole, files[0]!, flags);
  terminal.out(flags.json === true ? JSON.stringify(imported.summary, null, 2) : imported.screen);
  if (flags.out !== undefined && flags.generate !== undefined) {
    if (imported.generate === undefined) throw new UsageError('option', '--generate needs a failure log to fit distributions to');
    writeWhole(flags.out, withLineEnds(await imported.generate(flags.generate)));
    if (flags.json !== true) terminal.out(`  wrote        ${flags.out}`);
  } else if (flags.out !== undefined) {
    const { comment, changes, says, notes } = await imported.again();
    writeWhole(flags.out, [await scenarioText(flags.scenario, comment, changes)]);
    if (flags.json !== true)
      terminal.out(
        [
          `  wrote        ${flags.out}: ${says}`,
          ...notes.map((note) => `  note         ${note}`),
          `  run it       npx splitbrain run ${flags.out}`,
        ].join('\n'),
      );
  }
}

/** The number of lines needed to detect a file's format. */
const BEGINNING_LINES = 20;

function linesAtMost(lines: Iterable<string>, most: number): string[] {
  const taken: string[] = [];
  for (const line of lines) {
    if (line.trim() !== '') taken.push(line);
    if (taken.length === most) break;
  }
  return taken;
}

/** Reads just enough chunks to detect the format. */
async function beginningOf(text: AsyncGenerator<string, void>): Promise<string[]> {
  const begun: string[] = [];
  while (linesAtMost(linesOf(begun), BEGINNING_LINES + 1).length <= BEGINNING_LINES) {
    const { value } = await text.next();
    if (value === undefined) break;
    begun.push(value);
  }
  return begun;
}

async function* wholeText(begun: readonly string[], rest: AsyncIterable<string>): AsyncGenerator<string, void> {
  yield* begun;
  yield* rest;
}

/** The result of reading a log, a history or a latency matrix. */
interface Imported {
  readonly summary: object;
  readonly screen: string;
  again(): Promise<Again>;
  /** Generates a synthetic log for this many nodes. */
  generate?(nodes: number): Promise<Iterable<string>>;
}

interface Again {
  /** Comment lines for the top of the scenario file. */
  readonly comment: readonly string[];
  readonly changes: Partial<ScenarioInput>;
  readonly says: string;
  /** Anything in the input that the scenario omits or alters. */
  readonly notes: readonly string[];
}

async function failuresOf(
  text: AsyncIterable<string>,
  [file = '', ...more]: readonly string[],
  flags: ImportFlags,
  terminal: Terminal,
): Promise<Imported> {
  const { readRecordStream } = await import('../../node/files/record-file.js');
  const { summariseRecord } = await import('../../scenarios/import/summary.js');
  const { recordScreen } = await import('../../report/text/record-screen.js');
  const record = await readRecordStream(text, file, more, await readOptions(flags));
  const name = more.length === 0 ? shown(file) : `${shown(file)} and ${more.length} more`;
  const summary = summariseRecord(record);
  return {
    summary,
    screen: recordScreen(name, record, summary, terminal),
    async generate(nodes) {
      const { generateRecord } = await import('../../scenarios/import/generate.js');
      const [up, down] = [summary.upSeconds?.law, summary.downSeconds?.law];
      if (!up || !down)
        throw new UsageError('record', 'too few outages to fit distributions: at least 10 are needed');
      const seconds = flags.for === undefined ? record.to - record.from : flags.for / US_PER_SECOND;
      return generateRecord({ up, down }, nodes, seconds, '1');
    },
    async again() {
      const { faults, until, nodes, remarks } = await reliveRecord(record, flags);
      const summary = `Replays the failures in ${name}.`;
      return {
        comment: nodes.map(([simulated, recorded]) => {
          const zone = record.zones.get(recorded);
          return `${simulated} is ${recorded}${zone === undefined ? '' : `, in ${zone}`}`;
        }),
        changes: { summary, nodes: nodes.length, until: `${until / 1_000} ms`, faults },
        says: `${faults.length} fault${faults.length === 1 ? '' : 's'} in ${formatLongDuration(until)}`,
        notes: remarks,
      };
    },
  };
}

async function latenciesOf(
  text: AsyncIterable<string>,
  file: string,
  { nodes, roundTrip }: ImportFlags,
): Promise<Imported> {
  const { linksAt, readLatencies, summariseLatencies } = await import('../../scenarios/import/latencies.js');
  const { latencyScreen } = await import('../../report/text/record-screen.js');
  const pieces: string[] = [];
  for await (const piece of text) pieces.push(piece);
  const lines = [...linesOf(pieces)].filter((line) => line.trim() !== '');
  const measured = readLatencies(lines, shown(file));
  const half = roundTrip === true ? 0.5 : 1;
  const latencies = { ...measured, ms: measured.ms.map((row) => row.map((time) => time * half)) };
  const summary = summariseLatencies(latencies);
  const chosen = /^\d+$/.test(nodes) ? latencies.places.slice(0, Number(nodes)) : nodes.split(',');
  return {
    summary,
    screen: latencyScreen(shown(file), summary),
    again: () =>
      Promise.resolve({
        comment: chosen.map((place, index) => `n${index + 1} is in ${place}`),
        changes: {
          summary: `Nodes with the latencies in ${shown(file)}.`,
          nodes: chosen.length,
          network: { links: linksAt(latencies, chosen) },
        },
        says: `${chosen.length} nodes, ${chosen.length * (chosen.length - 1)} links`,
        notes: [],
      }),
  };
}

async function readOptions({
  as,
  every,
  unit,
  dayFirst,
  timeZone,
  lasts,
  zone,
  from = 0,
  for: length,
}: ImportFlags): Promise<ReadOptions> {
  const { unitNamed } = await import('../../scenarios/import/units.js');
  return {
    ...(as !== undefined && { format: as }),
    ...(every !== undefined && { everySeconds: every / US_PER_SECOND }),
    ...(unit !== undefined && { unit: unitNamed(unit) }),
    ...(dayFirst !== undefined && { dayFirst }),
    ...(timeZone !== undefined && { timeZone }),
    ...(lasts !== undefined && { lastsSeconds: lasts / US_PER_SECOND }),
    ...(zone !== undefined && { zone: zone.split(',') }),
    ...(length !== undefined && { untilSeconds: (from + length) / US_PER_SECOND }),
  };
}

async function reliveRecord(record: FailureRecord, flags: ImportFlags): Promise<Relived> {
  const { MEANINGS, PARTIAL_MEANINGS, relive } = await import('../../scenarios/import/trace-scenario.js');
  const { nodes, from = 0, for: length, speed, slowness } = flags;
  return relive(record, {
    ...(/^\d+$/.test(nodes) ? { count: Number(nodes) } : { nodes: nodes.split(',').filter((name) => name !== '') }),
    from: from / US_PER_SECOND,
    ...(length !== undefined && { length: length / US_PER_SECOND }),
    ...(speed !== undefined && { speed }),
    means: oneOf<Meaning>(MEANINGS, flags.means, '--means'),
    partial: oneOf<PartialMeaning>(PARTIAL_MEANINGS, flags.partial, '--partial'),
    slowness,
  });
}

function oneOf<T extends string>(known: readonly T[], given: string, option: string): T {
  if (known.includes(given as T)) return given as T;
  throw new UsageError('option', `${option}: expected one of ${known.join(', ')}, got ${JSON.stringify(given)}`);
}

/** Each group of nodes needs its own client. */
function clientForEachGroup({ groupSize, clients }: Partial<ScenarioInput>, nodes: unknown): Partial<ScenarioInput> {
  if (groupSize === undefined || clients === undefined || typeof nodes !== 'number') return {};
  return { clients: { ...clients, count: Math.max(clients.count, Math.ceil(nodes / groupSize)) } };
}

/** Returns a catalogue scenario with these changes applied, as standalone YAML. */
async function scenarioText(
  name: string,
  comment: readonly string[],
  changes: Partial<ScenarioInput>,
): Promise<string> {
  const { scenarioNamed } = await import('../../scenarios/index.js');
  const { stringify } = await import('yaml');
  const scenario = scenarioNamed(name);
  if (scenario.kind === 'experiment')
    throw new UsageError('option', `${name} is an experiment, so its faults cannot be replaced`);
  const { faults: _, expects: __, name: ___, teaches: ____, published: _____, ...given } = scenario.input;
  const input = { ...given, ...clientForEachGroup(given, changes.nodes) };
  const text = { name: 'imported', protocol: scenario.protocol.name, ...input, ...changes };
  return comment.map((line) => `# ${line}\n`).join('') + stringify(text);
}
