import { basename } from 'node:path';
import { definedFields } from '../../../base/maps.js';
import { UsageError } from '../../../base/errors.js';
import { formatLongDuration, US_PER_SECOND } from '../../../engine/time.js';
import { counted } from '../../../analysis/report/text/layout.js';
import { latencyScreen, recordScreen } from '../../../analysis/report/text/record-screen.js';
import { linksAt, summariseLatencies } from '../../../analysis/failure-logs/latency/latencies.js';
import { isLatencyTable, LatencyReader } from '../../../analysis/failure-logs/latency/read-latencies.js';
import type { FailureRecord } from '../../../analysis/failure-logs/record.js';
import { summariseRecord } from '../../../analysis/failure-logs/summary.js';
import {
  FILLS,
  MEANINGS,
  PARTIAL_MEANINGS,
  relive,
  unusedReplayOptions,
  type Relive,
  type Relived,
} from '../../../analysis/failure-logs/trace-scenario.js';
import type { Scenario, ScenarioInput } from '../../../harness/index.js';
import { shown } from '../../input/files/files.js';
import { sourceOutput } from '../../output/check-outputs.js';
import { writeOutput } from '../../output/write-output.js';
import { readRecordStreams } from '../../input/files/record-file.js';
import { adapted, DEFAULT_BASE, fixedNodes, scenarioText } from './base-scenario.js';
import { codeFields } from './code-fields.js';
import { writeGeneratedLog } from './generated-log.js';
import { importHistory, isHistory } from './import-history.js';
import { DEFAULT_NODES, type ImportOptions } from './import-options.js';
import type { Imported, ImportLine } from './imported.js';
import type { InputFiles } from './input-files.js';
import { describeLinks } from './link-log.js';
import { oneOf, readOptions } from './read-flags.js';
import { shellWord } from '../../../analysis/report/shell-words.js';

/**
 * Detects whether the input is a failure log, a Jepsen history or a latency table, and reads it.
 *
 * @throws UsageError if the input cannot be parsed
 */
export async function importFiles(files: InputFiles, flags: ImportOptions, base: Scenario): Promise<Imported> {
  const [file = '', ...more] = files.names;
  const start = await files.preview();
  const isLatencies = (): boolean =>
    flags.as === undefined ? isLatencyTable(start, shown(file), readOptions(flags)) : flags.as === 'latencies';
  const readOne = isHistory(start, flags) ? importHistory : isLatencies() ? latenciesOf : null;
  if (readOne === null) return failuresOf(files, flags, base);
  if (more.length === 0) return readOne(files.open(file), file, flags, base);
  throw new UsageError(
    'record',
    'only failure logs can be split across several files; pass a single history or latency table',
  );
}

/** Writes a scenario that replays the input, or with `generate` a synthetic log, and describes the result. */
export async function writeImported(
  imported: Imported,
  files: InputFiles,
  out: string,
  flags: ImportOptions,
  base: Scenario,
): Promise<readonly ImportLine[]> {
  if (flags.generate !== undefined) {
    if (imported.generate === undefined)
      throw new UsageError('option', '--generate needs a failure log to fit distributions to');
    return imported.generate(flags.generate, out);
  }
  const { comment, changes, description, notes } = imported.toScenario();
  const code = await codeFields(base, flags.scenario ?? DEFAULT_BASE, { ...base.input, ...changes }.check, out);
  const fields = { ...changes, ...code, importedFrom: files.sources(out) };
  writeOutput(out, [scenarioText(base, comment, fields)], sourceOutput(out, 'import'));
  return [
    ['wrote', `${out}: ${description}`],
    ...notes.map((note): ImportLine => ['note', note]),
    ['run it', `npx splitbrain run ${shellWord(out)}`],
  ];
}

async function failuresOf(files: InputFiles, flags: ImportOptions, base: Scenario): Promise<Imported> {
  const record = await readRecordStreams(files.names, (file) => files.open(file), readOptions(flags));
  const [file = '', ...more] = files.names;
  const others = more.length === 0 ? '' : ` and ${more.length} more`;
  return {
    ...(record.links === undefined ? describeOutages : describeLinks)(record, shown(file) + others, flags),
    toScenario() {
      const { faults, until, nodes, links, remarks, distortion } = scenarioOfRecord(record, flags, fixedNodes(base));
      const { changes, notes } = adapted(base, nodes.length, until);
      const summary = `Replays the failures in ${basename(file)}${others}.`;
      return {
        comment: nodes.map(([simulated, recorded]) => {
          const zone = record.zones.get(recorded);
          return `${simulated} is ${recorded}${zone === undefined ? '' : `, in ${zone}`}`;
        }),
        changes: { summary, ...changes, ...(links && { network: withLinks(base, links) }), faults },
        description: `${counted(faults.length, 'fault')} in ${formatLongDuration(until)}`,
        notes: [...remarks, ...notes, ...(distortion === undefined ? [] : [`warning: ${distortion}`])],
      };
    },
  };
}

function describeOutages(record: FailureRecord, name: string, flags: ImportOptions): Omit<Imported, 'toScenario'> {
  const summary = summariseRecord(record);
  return {
    kind: 'failure log',
    summary,
    screen: (terminal) => recordScreen(name, record, summary, terminal),
    generate(nodes, out) {
      const seconds = flags.for === undefined ? record.to - record.from : flags.for / US_PER_SECOND;
      return writeGeneratedLog(summary, nodes, seconds, out, flags);
    },
  };
}

/** The links of the log come last, so that they override those of the base scenario. */
function withLinks({ input: { network } }: Scenario, links: NonNullable<Relived['links']>): ScenarioInput['network'] {
  return { ...network, links: [...(network?.links ?? []), ...links] } as ScenarioInput['network'];
}

async function latenciesOf(text: AsyncIterable<string>, file: string, flags: ImportOptions): Promise<Imported> {
  const { nodes = DEFAULT_NODES } = flags;
  const reader = new LatencyReader(shown(file), readOptions(flags));
  for await (const piece of text) reader.take(piece);
  const latencies = reader.finish();
  const { places, readings = [], remarks = [] } = latencies;
  const summary = { ...summariseLatencies(latencies), readings, remarks };
  const isCount = /^\d+$/.test(nodes);
  const chosen = isCount ? places.slice(0, Number(nodes)) : nodes.split(',').filter((name) => name !== '');
  const isShort = flags.nodes !== undefined && isCount && chosen.length < Number(nodes);
  return {
    kind: 'latency table',
    summary,
    screen: (terminal) => latencyScreen(shown(file), latencies, summary, terminal),
    toScenario: () => ({
      comment: chosen.map((place, index) => `n${index + 1} is in ${place}`),
      changes: {
        summary: `Nodes with the latencies in ${basename(file)}.`,
        nodes: chosen.length,
        network: { links: linksAt(latencies, chosen) },
      },
      description: `${chosen.length} nodes, ${chosen.length * (chosen.length - 1)} links`,
      notes: isShort
        ? [
            `the table has only ${places.length} sites; to get ${nodes} nodes, list the sites with --nodes and repeat some`,
          ]
        : [],
    }),
  };
}

/** @param fixed the nodes of the base scenario, if the replay must keep them */
function scenarioOfRecord(record: FailureRecord, flags: ImportOptions, fixed: readonly string[] | undefined): Relived {
  const { nodes = fixed && String(fixed.length), fill, from = 0, for: length, speed, slowness, means, partial } = flags;
  const named = nodes === undefined || /^\d+$/.test(nodes) ? undefined : nodes.split(',').filter((name) => name !== '');
  const count = named?.length ?? Number(nodes);
  if (
    fixed !== undefined &&
    fixed.length > 1 &&
    Math.min(count, fill === undefined ? record.nodes.length : count) > fixed.length
  )
    throw new UsageError(
      'option',
      `--nodes: expected at most ${fixed.length} nodes, got ${count}`,
      `${flags.scenario} has the nodes ${fixed.join(', ')}`,
    );
  const options: Relive = {
    ...(named === undefined ? nodes !== undefined && { count } : { nodes: named }),
    ...(fixed !== undefined && { simulatedNames: fixed }),
    ...(fill !== undefined && { fill: oneOf(FILLS, fill, '--fill') }),
    from: from / US_PER_SECOND,
    ...(length !== undefined && { length: length / US_PER_SECOND }),
    ...definedFields({ speed, slowness }),
    ...(means !== undefined && { means: oneOf(MEANINGS, means, '--means') }),
    ...(partial !== undefined && { partial: oneOf(PARTIAL_MEANINGS, partial, '--partial') }),
  };
  const relived = relive(record, options);
  return { ...relived, remarks: [...relived.remarks, ...unusedReplayOptions(record, options)] };
}
