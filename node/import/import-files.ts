import { stringify } from 'yaml';
import { UsageError } from '../../engine/errors.js';
import { formatLongDuration, US_PER_SECOND } from '../../engine/time.js';
import { recordScreen, latencyScreen } from '../../report/text/record-screen.js';
import { generateRecord } from '../../scenarios/import/generate.js';
import { linksAt, readLatencies, summariseLatencies, isLatencyMatrix } from '../../scenarios/import/latencies.js';
import type { ReadOptions } from '../../scenarios/import/read-record.js';
import type { FailureRecord } from '../../scenarios/import/record.js';
import { summariseRecord } from '../../scenarios/import/summary.js';
import {
  MEANINGS,
  PARTIAL_MEANINGS,
  relive,
  type Meaning,
  type PartialMeaning,
  type Relived,
} from '../../scenarios/import/trace-scenario.js';
import { unitNamed } from '../../scenarios/import/units.js';
import { scenarioNamed, type ScenarioInput } from '../../scenarios/index.js';
import { withTargetKey } from '../../scenarios/schema/fault-target.js';
import { shown, withLineEnds, writeAtomically } from '../files/files.js';
import { readRecordStream } from '../files/record-file.js';
import { linesOf } from '../files/text-pieces.js';
import { textStream } from '../files/text-stream.js';
import { importHistory, isHistory } from './import-history.js';
import type { Imported, ImportedScenario, ImportOptions } from './imported.js';

/**
 * Detects whether the input is a failure log, a Jepsen history or a latency matrix, and reads it.
 *
 * @throws UsageError if the input cannot be parsed
 */
export async function importFiles(files: readonly string[], flags: ImportOptions): Promise<Imported> {
  const text = textStream(files[0]!);
  const head = await beginningOf(text);
  const beginning = linesAtMost(linesOf(head), BEGINNING_LINES);
  const isMatrix = flags.as === undefined && isLatencyMatrix(beginning);
  const readOne = isHistory(beginning, flags) ? importHistory : isMatrix ? latenciesOf : null;
  if (readOne !== null && files.length > 1)
    throw new UsageError(
      'record',
      'only failure logs can be split across several files; pass a single history or latency matrix',
    );
  const whole = wholeText(head, text);
  return readOne === null ? failuresOf(whole, files, flags) : readOne(whole, files[0]!, flags);
}

/**
 * Writes and returns a scenario that replays the input. If `generate` is set, writes a synthetic log instead and
 * returns null.
 */
export async function writeImported(
  imported: Imported,
  out: string,
  flags: ImportOptions,
): Promise<ImportedScenario | null> {
  if (flags.generate !== undefined) {
    if (imported.generate === undefined)
      throw new UsageError('option', '--generate needs a failure log to fit distributions to');
    writeAtomically(out, withLineEnds(imported.generate(flags.generate)));
    return null;
  }
  const scenario = imported.toScenario();
  writeAtomically(out, [scenarioText(flags.scenario, scenario.comment, scenario.changes)]);
  return scenario;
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
  const head: string[] = [];
  while (linesAtMost(linesOf(head), BEGINNING_LINES + 1).length <= BEGINNING_LINES) {
    const { value } = await text.next();
    if (value === undefined) break;
    head.push(value);
  }
  return head;
}

async function* wholeText(head: readonly string[], rest: AsyncIterable<string>): AsyncGenerator<string, void> {
  yield* head;
  yield* rest;
}

async function failuresOf(
  text: AsyncIterable<string>,
  [file = '', ...more]: readonly string[],
  flags: ImportOptions,
): Promise<Imported> {
  const record = await readRecordStream(text, file, more, readOptions(flags));
  const name = more.length === 0 ? shown(file) : `${shown(file)} and ${more.length} more`;
  const summary = summariseRecord(record);
  return {
    summary,
    screen: (terminal) => recordScreen(name, record, summary, terminal),
    generate(nodes) {
      const [up, down] = [summary.upSeconds?.law, summary.downSeconds?.law];
      if (!up || !down) throw new UsageError('record', 'too few outages to fit distributions: at least 10 are needed');
      const seconds = flags.for === undefined ? record.to - record.from : flags.for / US_PER_SECOND;
      return generateRecord({ up, down }, nodes, seconds, '1');
    },
    toScenario() {
      const { faults, until, nodes, remarks } = reliveRecord(record, flags);
      const summary = `Replays the failures in ${name}.`;
      return {
        comment: nodes.map(([simulated, recorded]) => {
          const zone = record.zones.get(recorded);
          return `${simulated} is ${recorded}${zone === undefined ? '' : `, in ${zone}`}`;
        }),
        changes: { summary, nodes: nodes.length, until: `${until / 1_000} ms`, faults },
        description: `${faults.length} fault${faults.length === 1 ? '' : 's'} in ${formatLongDuration(until)}`,
        notes: remarks,
      };
    },
  };
}

async function latenciesOf(
  text: AsyncIterable<string>,
  file: string,
  { nodes, roundTrip }: ImportOptions,
): Promise<Imported> {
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
    screen: () => latencyScreen(shown(file), summary),
    toScenario: () => ({
      comment: chosen.map((place, index) => `n${index + 1} is in ${place}`),
      changes: {
        summary: `Nodes with the latencies in ${shown(file)}.`,
        nodes: chosen.length,
        network: { links: linksAt(latencies, chosen) },
      },
      description: `${chosen.length} nodes, ${chosen.length * (chosen.length - 1)} links`,
      notes: [],
    }),
  };
}

function readOptions({
  as,
  every,
  unit,
  dayFirst,
  timeZone,
  lasts,
  zone,
  from = 0,
  for: length,
}: ImportOptions): ReadOptions {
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

function reliveRecord(record: FailureRecord, flags: ImportOptions): Relived {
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

/** Raises the number of clients if necessary, so that each group of nodes has its own client. */
function clientForEachGroup({ groupSize, clients }: Partial<ScenarioInput>, nodes: unknown): Partial<ScenarioInput> {
  if (groupSize === undefined || clients === undefined || typeof nodes !== 'number') return {};
  return { clients: { ...clients, count: Math.max(clients.count, Math.ceil(nodes / groupSize)) } };
}

/** Returns a catalogue scenario with these changes applied, as standalone YAML. */
function scenarioText(name: string, comment: readonly string[], changes: Partial<ScenarioInput>): string {
  const scenario = scenarioNamed(name);
  if (scenario.kind === 'experiment')
    throw new UsageError('option', `${name} is an experiment, so its faults cannot be replaced`);
  const { faults: _, expects: __, name: ___, teaches: ____, published: _____, ...given } = scenario.input;
  const input = { ...given, ...clientForEachGroup(given, changes.nodes) };
  const text = {
    name: 'imported',
    protocol: scenario.protocol.name,
    ...input,
    ...changes,
    ...(changes.faults && { faults: changes.faults.map(withTargetKey) }),
  };
  return comment.map((line) => `# ${line}\n`).join('') + stringify(text);
}
