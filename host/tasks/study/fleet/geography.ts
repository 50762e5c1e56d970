import type { LinkException } from '../../../../engine/config.js';
import { UsageError, type Micros } from '../../../../engine/index.js';
import type { FleetMachine } from '../../../../analysis/failure-logs/fleet/fleet.js';
import type { Member } from '../../../../analysis/failure-logs/fleet/membership.js';
import { siteLatency, type Latencies } from '../../../../analysis/failure-logs/latency/latencies.js';
import { WITHIN_REGION } from '../../../../harness/schema/regions.js';
import type { LatencyTablePlan } from './trace-plan.js';

/** A node or a client of a scenario, with its site. */
export interface Located {
  readonly name: string;
  readonly site: string;
}

/** The sites of a study's nodes and clients, and the latencies between them. */
export class Geography {
  readonly clientSites: readonly string[];
  /** The longest one-way latency to or from a node. */
  readonly latencyMax: Micros;

  /**
   * @param candidates the machines that may become members
   * @throws UsageError if a site is unknown, or a needed pair of sites was not measured
   */
  constructor(
    private readonly plan: LatencyTablePlan,
    private readonly latencies: Latencies,
    candidates: readonly FleetMachine[],
  ) {
    const nodeSites = [...new Set(plan.nodes ?? candidates.map((machine) => this.siteOfMachine(machine)))];
    this.clientSites = plan.clients ?? nodeSites;
    const pairs = [...nodeSites, ...this.clientSites].flatMap((from) => nodeSites.map((to) => this.latency(from, to)));
    this.latencyMax = pairs.reduce((most, { uniform }) => Math.max(most, uniform[1]), 0);
  }

  siteOf({ machine, position }: Member): string {
    const { nodes } = this.plan;
    return nodes?.[position % nodes.length] ?? this.siteOfMachine(machine);
  }

  /** Returns one rule for each pair of sites between which messages travel. */
  links(nodes: readonly Located[], clients: readonly Located[]): LinkException[] {
    const sites = [...Map.groupBy([...nodes, ...clients], ({ site }) => site)];
    const names = (located: readonly Located[]): string[] => located.map(({ name }) => name);
    return sites.flatMap(([from, senders]) =>
      sites.flatMap(([to, receivers]) => {
        if (!nodes.some(({ site }) => site === from || site === to)) return [];
        const latency = this.latency(from, to);
        // Most tables have zeros on the diagonal. Unless latencies are to be exact, no message is instantaneous.
        return {
          from: names(senders),
          to: names(receivers),
          latency: latency.uniform[1] === 0 && this.plan.jitter > 0 ? WITHIN_REGION : latency,
        };
      }),
    );
  }

  /** Describes the latencies of the links. */
  get note(): string {
    const { jitter } = this.plan;
    if (jitter === 0) return "jitter: none, so each message takes exactly the table's latency";
    const most = Number((100 * (1 + jitter)).toPrecision(6));
    return `jitter: each message takes 100 to ${most} % of the table's latency, or 0.25 to 1 ms if that is 0; geography.jitter: 0 turns this off`;
  }

  private latency(from: string, to: string): { readonly uniform: readonly [Micros, Micros] } {
    const [least] = siteLatency(this.latencies, from, to).uniform;
    return { uniform: [least, Math.round(least * (1 + this.plan.jitter))] };
  }

  private siteOfMachine({ name, zone }: FleetMachine): string {
    const site = zone ?? name;
    if (this.latencies.places.includes(site)) return site;
    throw new UsageError(
      'study',
      `geography: ${this.plan.file} has no site ${JSON.stringify(site)} for the machine ${name}`,
      "list the nodes' sites in geography.nodes, or name the trace's column of sites in trace.zone",
    );
  }
}
