import { readYamlScenario, type Scenario } from '../../../harness/index.js';
import { yamlText } from '../yaml-text.js';

/** A system whose capacity follows from the utilization law: `width` workers that need `serviceMs` for each request. */
export interface QueueingSystem {
  readonly bottleneck: (typeof BOTTLENECKS)[number];
  readonly width: number;
  readonly serviceMs: number;
  readonly isExponential: boolean;
  /** The number of fast servers in front of the bottleneck. */
  readonly depth: number;
  /** The number of requests that bypass the bottleneck, for each that does not. */
  readonly bypass: number;
  readonly disturbance: (typeof DISTURBANCES)[number];
}

export const BOTTLENECKS = ['cores', 'threads', 'nodes', 'consumer'] as const;
export const DISTURBANCES = ['none', 'spike', 'pause'] as const;

const UNLIMITED = 100_000;
const timeoutMs = 3_600_000;
const fast = { serviceMs: 0, threads: UNLIMITED, timeoutMs };

/** Builds a scenario without retries or effective limits, which lasts until the part `slow` has had `arrivals` calls. */
export function loadedTo(system: QueueingSystem, utilization: number, arrivals: number): Scenario {
  const { bottleneck, width, serviceMs, isExponential, depth, bypass, disturbance } = system;
  const cost = isExponential ? { exponential: { mean: 1_000 * serviceMs } } : 1_000 * serviceMs;
  const cpu = { cost, queueMax: UNLIMITED };
  const serviceTimes = isExponential ? 'exponential' : 'constant';
  const slow = {
    cores: { options: fast, cpu: { ...cpu, cores: width } },
    threads: { options: { serviceMs, serviceTimes, threads: width, queueMax: UNLIMITED } },
    nodes: { options: fast, cpu, nodes: width },
    consumer: { options: fast, cpu: { ...cpu, cores: width } },
  }[bottleneck];
  const parts: Record<string, object> = { slow: { protocol: 'app-server', ...slow } };
  const front = (): string => Object.keys(parts).at(-1)!;
  const request = bottleneck === 'consumer' ? 'publish' : 'work';
  if (bottleneck === 'consumer') {
    const options = { exchange: 'fanout', prefetch: width, lengthMax: UNLIMITED, timeoutMs };
    parts['broker'] = { protocol: 'pub-sub', uses: { subscribers: 'slow' }, options };
  }
  for (let i = 0; i < depth; i++)
    parts['ab'[i]!] = { protocol: 'app-server', uses: { backend: front() }, options: fast };
  const routes = [
    { request, to: front() },
    { request: 'read', to: 'store' },
  ];
  parts['api'] = { protocol: 'gateway', uses: { services: [front(), 'store'] }, options: { routes, timeoutMs } };
  parts['store'] = { protocol: 'b-tree' };
  const rate = (utilization * width * 1_000) / serviceMs;
  const fraction = (of: number): number => Math.round((of * arrivals * 1_000_000) / rate);
  const when = { at: fraction(0.02), for: fraction(0.03) };
  const scenario = {
    name: 'queueing',
    summary: 'A generated system.',
    parts,
    network: { latency: '10us' },
    clients: {
      count: 3,
      rate: rate * (1 + bypass),
      timeout: '1h',
      operations: [{ request }, ...(bypass > 0 ? [{ request: 'read', weight: bypass }] : [])],
      ...(disturbance === 'spike' && { load: { spikes: [{ ...when, factor: 3 }] } }),
    },
    faults: disturbance === 'pause' ? [{ do: 'pause', target: 'slow', ...when }] : [],
    recovery: { within: fraction(0.05) },
    until: fraction(1),
  };
  return readYamlScenario(yamlText(scenario), 'queueing.yaml');
}
