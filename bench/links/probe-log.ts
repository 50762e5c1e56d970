// Probes a known network as monitoring tools do.
import { affects, Draws, type KnownNetwork } from './known-network.js';

/** A tool's columns after the time and the two ends, and the number of packets in each of its probes. */
interface Tool {
  readonly columns: string;
  readonly packets: number;
  readonly cells: (received: number, latencyMs: string) => string;
}

export const TOOLS = {
  ping: { columns: 'rtt_ms', packets: 1, cells: (_, latencyMs) => latencyMs },
  blackbox: { columns: 'success', packets: 1, cells: (received) => String(received) },
  atlas: { columns: 'sent,rcvd,avg', packets: 3, cells: (received, latencyMs) => `3,${received},${latencyMs || -1}` },
  smokeping: {
    columns: 'loss_pct,rtt_ms',
    packets: 20,
    cells: (received, latencyMs) => `${5 * (20 - received)},${latencyMs}`,
  },
} as const satisfies Record<string, Tool>;

export interface Prober {
  readonly tool: keyof typeof TOOLS;
  readonly intervalSeconds: number;
  /** If true, each link has its own phase, and its times have some jitter. Otherwise, all are probed at once. */
  readonly isStaggered: boolean;
}

export interface ProbeRow {
  readonly time: number;
  readonly source: string;
  readonly target: string;
  readonly cells: string;
}

const LATENCY_MS = 4;
const JITTER = 0.02;
export const UNIX_START = 1_772_323_200;

/** Returns the probes of a full mesh, in the order of their rounds. A host that is down sends none. */
export function probeRows(
  network: KnownNetwork,
  { tool, intervalSeconds, isStaggered }: Prober,
  seed: number,
): ProbeRow[] {
  const { sites, seconds, usualLoss, events } = network;
  const { packets, cells }: Tool = TOOLS[tool];
  const { fraction } = new Draws(seed, 'probes');
  const links = sites.flatMap((source) =>
    sites.filter((target) => target !== source).map((target) => ({ source, target, phase: 0.9 * fraction() })),
  );
  const rows: ProbeRow[] = [];
  for (let round = 0; (round + 1) * intervalSeconds <= seconds; round++) {
    for (const { source, target, phase } of links) {
      const time = intervalSeconds * (round + (isStaggered ? phase + JITTER * fraction() : 0));
      const current = events.filter((one) => one.from <= time && time < one.to && affects(one, source, target));
      if (current.some(({ kind, site }) => kind === 'reboot' && site === source)) continue;
      const [event] = current;
      let received = 0;
      for (let packet = 0; packet < packets; packet++) if (fraction() >= (event?.loss ?? usualLoss)) received++;
      const latencyMs = received === 0 ? '' : (LATENCY_MS * (1 + JITTER * fraction())).toFixed(2);
      rows.push({ time: Math.round(1_000 * time) / 1_000, source, target, cells: cells(received, latencyMs) });
    }
  }
  return rows;
}

export function probeLog(rows: readonly ProbeRow[], { tool }: Pick<Prober, 'tool'>): string {
  const lines = rows.map(
    ({ time, source, target, cells }) => `${(UNIX_START + time).toFixed(3)},${source},${target},${cells}`,
  );
  return [`time,source,target,${TOOLS[tool].columns}`, ...lines, ''].join('\n');
}
