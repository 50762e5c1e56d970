import { familyOf } from '../../../../engine/faults/fault.js';
import { DISK_FAULTS } from '../../../../engine/faults/kinds/disk.js';
import type {
  DiskConfig,
  Fault,
  FaultFamily,
  Micros,
  NetworkConfig,
  PartitionShape,
  NodeSelector,
} from '../../../../engine/index.js';
import { US_PER_MS } from '../../../../engine/time.js';
import {
  addedBy,
  allowedFaults,
  drawEnvironment,
  SeededDraws,
  type Scenario,
  type SwarmPlan,
} from '../../../../harness/search-entry.js';
import { optionalAdditions } from '../additions/optional-additions.js';

const FAULTS_MAX = 12;
/**
 * The fraction of the run, measured from its start, during which faults are injected. The rest of the run is left for
 * recovery.
 */
const FAULT_PERIOD = 0.6;
const LONGEST_OUTAGE = 0.2;

/** Adds up to twelve independent faults, at uniformly random times, to a run of full length. */
export function uniformPlan(scenario: Scenario, seed: string): SwarmPlan {
  const profile = scenario.swarm ?? {};
  const { until } = scenario;
  const seeded = new SeededDraws(seed);
  const { families: allowed, duplicates, disk } = allowedFaults(scenario);
  const families = allowed.filter((family) => seeded.chance(`family ${family}`, 0.5));
  const planner = new Planner(seeded, until);
  const count = families.length === 0 ? 0 : seeded.integer('faults', 1, profile.faultsMax ?? FAULTS_MAX);
  const drawn = Array.from({ length: count }, (_, i) => seeded.pick(`fault ${i}`, families));
  const faults = drawn.map((family, i) => planner.fault(family, i));
  const optional = optionalAdditions(seeded, scenario, allowed, faults);
  return {
    allowed,
    families,
    drawn: [...drawn, ...optional.faults.map(familyOf)],
    added: addedBy({
      ...drawEnvironment(seeded, scenario),
      faults: [...faults, ...optional.faults],
      network: planner.network(families.includes('link'), duplicates),
      disk: optional.disk ?? planner.disk(disk),
      script: optional.script,
    }),
  };
}

class Planner {
  constructor(
    private readonly seeded: SeededDraws,
    private readonly until: Micros,
  ) {}

  fault(family: FaultFamily, number: number): Fault {
    const at = (label: string): string => `${label} ${number}`;
    const times = this.times(number);
    const target = this.target(number);
    switch (family) {
      case 'crash':
      case 'shutdown':
      case 'fsync':
        return { do: family, target, ...times };
      case 'failover':
        return { do: family, target: 'primary', ...times };
      case 'pause':
        return this.seeded.chance(at('slow'), 0.3)
          ? {
              do: 'slow',
              target,
              processing: { exponential: { mean: this.seeded.integer(at('processing'), 1, 20) * US_PER_MS } },
              ...times,
            }
          : { do: 'pause', target, ...times };
      case 'partition':
        return { do: 'partition', shape: this.shape(number), ...times };
      case 'link':
        return { do: 'link', ...this.linkScope(number), rule: this.linkRule(number), ...times };
      case 'clock':
        return this.seeded.chance(at('jump'), 0.4)
          ? { do: 'clock', target, jump: this.seeded.integer(at('by'), -5_000, 5_000) * US_PER_MS, ...times }
          : { do: 'clock', target, driftPpm: this.seeded.integer(at('drift'), -200_000, 200_000), ...times };
      case 'disk':
        return this.diskFault(number, target, times);
      default:
        return { do: 'restart', target, ...withoutFor(times) };
    }
  }

  network(links: boolean, duplicates: boolean): NetworkConfig {
    if (!links) return {};
    return {
      ...(this.seeded.chance('loss on', 0.5) ? { loss: this.seeded.integer('loss', 1, 20) / 100 } : {}),
      ...(duplicates && this.seeded.chance('duplicate on', 0.5)
        ? { duplicate: this.seeded.integer('duplicate', 1, 20) / 100 }
        : {}),
    };
  }

  /** Delays disk syncs, so that a crash can lose or tear unsynced writes. */
  disk(draws: boolean): DiskConfig {
    const { seeded } = this;
    if (!draws || !seeded.chance('disk on', 0.4)) return {};
    const longest = seeded.pick('sync latency', [200, 2 * US_PER_MS, 10 * US_PER_MS]);
    return { syncLatency: { uniform: [0, longest] }, torn: seeded.pick('torn', [0, 0.3, 1]) };
  }

  private times(number: number): Pick<Fault, 'at' | 'when' | 'after' | 'for'> {
    const { seeded, until } = this;
    const at = Math.floor(seeded.unit(`at ${number}`) * FAULT_PERIOD * until);
    // Vary the order of magnitude: an outage of milliseconds finds bugs that an outage of seconds does not.
    const scale = seeded.pick(`scale ${number}`, [0.01, 0.1, 1]);
    const lasts = Math.max(1, Math.floor(seeded.unit(`for ${number}`) * LONGEST_OUTAGE * scale * until));
    return { at, for: lasts };
  }

  private target(number: number): NodeSelector {
    return this.seeded.chance(`leader ${number}`, 0.4)
      ? 'leader'
      : { random: this.seeded.chance(`two ${number}`, 0.25) ? 2 : 1 };
  }

  private shape(number: number): PartitionShape {
    const shapes: readonly PartitionShape[] = [
      { halves: true },
      { isolate: 'leader' },
      { isolate: { random: 1 } },
      { isolate: { random: 2 } },
      { from: 'leader', to: { not: 'leader' } },
      { from: { not: 'leader' }, to: 'leader' },
      { ring: 'majorities' },
      { bridge: { random: 1 } },
      { hub: { random: 1 } },
      { pendant: { leader: 'leader', hub: { random: 1 } } },
      { chain: true },
    ];
    return this.seeded.pick(`shape ${number}`, shapes);
  }

  private linkScope(number: number): { from?: NodeSelector; bothWays?: boolean } {
    return this.seeded.chance(`everywhere ${number}`, 0.4)
      ? {}
      : { from: { random: 1 }, bothWays: this.seeded.chance(`both ${number}`, 0.5) };
  }

  private linkRule(number: number): Extract<Fault, { do: 'link' }>['rule'] {
    const { seeded } = this;
    switch (seeded.integer(`rule ${number}`, 0, 3)) {
      case 0:
        return { loss: seeded.integer(`bad loss ${number}`, 5, 60) / 100 };
      case 1:
        return { latency: { exponential: { mean: seeded.integer(`slow ${number}`, 10, 300) * US_PER_MS } } };
      case 2:
        return { hold: true };
      default:
        return { corrupt: seeded.integer(`corrupt ${number}`, 1, 20) / 100 };
    }
  }

  private diskFault(number: number, target: NodeSelector, times: Pick<Fault, 'at' | 'for'>): Fault {
    const how = this.seeded.pick(`disk ${number}`, DISK_FAULTS);
    return { do: 'disk', target, how, ...times };
  }
}

function withoutFor(times: Pick<Fault, 'at' | 'for'>): Pick<Fault, 'at'> {
  return times.at === undefined ? {} : { at: times.at };
}
