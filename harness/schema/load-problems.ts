import type { AnyProtocol, ClientsConfig, LoadShape } from '../../engine/index.js';
import { partNamed } from '../../engine/layout/parts-of.js';
import { formatDuration } from '../../engine/time.js';
import { unknownName } from '../fields/unknown-name.js';
import type { Problem } from '../fields/problems.js';
import type { ScenarioData } from './schema.js';
import { hasWorkload } from '../../engine/operations/has-workload.js';

export const SERIES_PATH = ['clients', 'load', 'series'] as const;

/** Validates what `load-schema.ts` cannot express. */
export function loadProblems({ clients, parts = {}, until }: ScenarioData, protocol: AnyProtocol): Problem[] {
  const ofParts = Object.entries(parts).flatMap(([name, { cpu }]): Problem[] => {
    if (cpu === undefined) return [];
    const path = ['parts', name, 'cpu'];
    const known = Object.keys(partNamed(protocol, name)!.protocol.onRequest);
    if (known.length === 0) return [{ path, message: `only requests use the CPU, and ${name} declares none` }];
    if ((cpu.cost ?? cpu.costs) === undefined) return [{ path, message: 'expected cost or costs, such as cost: 5ms' }];
    return (cpu.costs ?? []).flatMap(({ request }, i) =>
      request ? unknownName(request, [...path, 'costs', i, 'request'], { what: 'request', owner: name, known }) : [],
    );
  });
  if (clients === undefined) return ofParts;
  return [...ofParts, ...warmUpProblems(clients, until), ...shapeProblems(clients)];
}

function warmUpProblems(clients: ClientsConfig, until: number): Problem[] {
  const { warmUp, start = 0 } = clients;
  if (warmUp === undefined) return [];
  const path = ['clients', 'warmUp'];
  if (!hasWorkload(clients)) return [{ path, message: 'a warm-up precedes clients.operations, but there are none' }];
  if (start > 0 && start < until) return [];
  const expected = `expected a time after 0 and before the end of the run, got ${formatDuration(start)}`;
  return [{ path, message: `the warm-up lasts until clients.start; ${expected}` }];
}

function shapeProblems({ load, rate }: ClientsConfig): Problem[] {
  if (load === undefined) return [];
  const path = ['clients', 'load'];
  if (rate === undefined) return [{ path, message: 'load multiplies clients.rate, which is not set' }];
  const { ramp = [], series } = load;
  const early = ramp.findIndex(({ at }, i) => i > 0 && at < ramp[i - 1]!.at);
  if (early < 0) return series === undefined ? [] : seriesProblems(series);
  const [before, got] = [early - 1, early].map((i) => formatDuration(ramp[i]!.at));
  return [{ path: [...path, 'ramp', early, 'at'], message: `expected a time of at least ${before}, got ${got}` }];
}

/** The loader of a YAML file has already replaced `file` and `column` with `samples`. */
function seriesProblems(series: Partial<NonNullable<LoadShape['series']>>): Problem[] {
  const { samples } = series;
  if (samples === undefined || 'file' in series || 'column' in series)
    return [{ path: SERIES_PATH, message: 'expected either samples, or a file that is named in a YAML scenario file' }];
  const path = [...SERIES_PATH, 'samples'];
  if (samples.every(([, value]) => value === 0)) return [{ path, message: 'expected a value above 0, got only zeros' }];
  const early = samples.findIndex(([time], i) => i > 0 && time <= samples[i - 1]![0]);
  if (early < 0) return [];
  const message = `expected a time after ${samples[early - 1]![0]}, got ${samples[early]![0]}`;
  return [{ path: [...path, early], message }];
}
