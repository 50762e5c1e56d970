import type { LinkException } from '../../../engine/config.js';
import { ms, seconds, type Micros } from '../../../engine/index.js';
import type { ScenarioInput } from '../../../harness/schema/schema.js';
import type { LinkLevel, LinkPeriod, RecordedLink } from './recorded-link.js';
import { sitePairs } from './site-pairs.js';

type Fault = NonNullable<ScenarioInput['faults']>[number];

/** The nodes and clients of a scenario at each site of a log. */
export type Endpoints = ReadonlyMap<string, readonly string[]>;

/** A fault without times, and its period in microseconds of the run. */
export interface LinkFault extends LinkPeriod {
  readonly action: Fault;
}

/** A message takes up to this much longer than the log's latency. */
const JITTER = 0.1;

/** Limits the periods of some links to a window of their log, and converts them to microseconds of a run. */
export function linksInRun(links: readonly RecordedLink[], window: LinkPeriod, speed: number): RecordedLink[] {
  const placed = (time: number): Micros =>
    seconds((Math.min(Math.max(time, window.from), window.to) - window.from) / speed);
  const inRun = <Period extends LinkPeriod>(periods: readonly Period[]): Period[] =>
    periods.map((one) => ({ ...one, from: placed(one.from), to: placed(one.to) })).filter(({ from, to }) => to > from);
  return links.map((link) => ({
    ...link,
    cuts: inRun(link.cuts),
    gaps: inRun(link.gaps),
    losses: inRun(link.losses),
    latencies: inRun(link.latencies),
  }));
}

/** Selects the links whose ends are both among these sites. */
export function linksAmong(links: readonly RecordedLink[], sites: Pick<Endpoints, 'has'>): RecordedLink[] {
  return links.filter(({ source, target }) => sites.has(source) && (target === null || sites.has(target)));
}

/** Converts the cuts to partitions, and the periods of unusual loss and latency to rules for links. */
export function linkFaults(all: readonly RecordedLink[], endpoints: Endpoints): LinkFault[] {
  const links = linksAmong(all, endpoints);
  const during = (periods: readonly LinkPeriod[], action: Fault): LinkFault[] =>
    periods.map(({ from, to }) => ({ from, to, action }));
  const cuts = sitePairs(links).flatMap(({ a, b, bothWays, forward, backward }) => {
    const { from, to } = endsOf({ source: a, target: b }, endpoints);
    if (to.length === 0) return [];
    return [
      ...during(bothWays, { do: 'partition', shape: { groups: [from, to] } }),
      ...during(forward, { do: 'partition', shape: { from, to } }),
      ...during(backward, { do: 'partition', shape: { from: to, to: from } }),
    ];
  });
  const rules = links.flatMap((link) => {
    const route = { do: 'link', ...endsOf(link, endpoints), ...(link.bothWays && { bothWays: true }) } as const;
    if (route.to.length === 0) return [];
    const ofLoss = (level: LinkLevel): LinkFault[] =>
      during([level], { ...route, rule: { loss: rounded(level.value) } });
    const ofLatency = (level: LinkLevel): LinkFault[] =>
      during([level], { ...route, rule: { latency: latencyOf(level.value) } });
    return [...link.losses.flatMap(ofLoss), ...link.latencies.flatMap(ofLatency)];
  });
  return [...cuts, ...rules];
}

/** Returns the network's rules for the usual loss and latency. Of two uplinks, the slower one applies. */
export function usualLinks(all: readonly RecordedLink[], endpoints: Endpoints): LinkException[] {
  const links = linksAmong(all, endpoints).sort((a, b) => (a.usualLatencyMs ?? 0) - (b.usualLatencyMs ?? 0));
  return links.flatMap((link) => {
    const { usualLoss, usualLatencyMs, bothWays } = link;
    const { from, to } = endsOf(link, endpoints);
    if (to.length === 0 || (usualLoss === 0 && usualLatencyMs === null)) return [];
    const ruleFor = (senders: string[], receivers: string[]): LinkException => ({
      from: [...senders],
      to: [...receivers],
      ...(usualLatencyMs !== null && { latency: latencyOf(usualLatencyMs) }),
      ...(usualLoss > 0 && { loss: rounded(usualLoss) }),
    });
    return bothWays ? [ruleFor(from, to), ruleFor(to, from)] : [ruleFor(from, to)];
  });
}

function endsOf(
  { source, target }: Pick<RecordedLink, 'source' | 'target'>,
  endpoints: Endpoints,
): { readonly from: string[]; readonly to: string[] } {
  const targets = target === null ? [...endpoints.keys()].filter((site) => site !== source) : [target];
  return { from: [...(endpoints.get(source) ?? [])], to: targets.flatMap((site) => endpoints.get(site) ?? []) };
}

export function latencyOf(latencyMs: number): { readonly uniform: [Micros, Micros] } {
  return { uniform: [ms(latencyMs), ms(latencyMs * (1 + JITTER))] };
}

function rounded(loss: number): number {
  return Number(loss.toPrecision(4));
}
