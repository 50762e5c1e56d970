import type { ServiceQuorums } from '../../../../../engine/membership/service-quorums.js';
import type { ReplicaSet } from '../../../../../harness/timeline/replica-sets.js';

/** A replica set with the numbers of its nodes that must be up. */
export interface QuorumRule extends ReplicaSet, ServiceQuorums {
  /** Present if the numbers do not describe the protocol. It takes their place. */
  readonly table?: QuorumTable;
}

/** A set of survivors of a replica set, with one character for each member: in `101`, the second of three is down. */
export type Survivors = string;

/** The service that a set of survivors gives. */
export interface SurvivorService {
  /** The kinds of request that are served. */
  readonly serves: readonly string[];
  /** False if they are served only while the leader is among the survivors. */
  readonly elects: boolean;
  /** The fraction of the time with these survivors for which this entry may be wrong. */
  readonly doubt: number;
}

/** A quorum system as data, since only workers can call a protocol's predicates. It has the sets that a count needs. */
export interface QuorumTable {
  readonly requests: readonly string[];
  readonly services: Readonly<Record<Survivors, SurvivorService>>;
  /** True if some set of survivors serves only some kinds of request. */
  readonly differsByRequest: boolean;
  /** True if some set of survivors needs its leader. */
  readonly hasElectionGaps: boolean;
  /** The largest number for which any that many failures are known to leave every quorum. */
  readonly tolerated: number;
  /** True if some survivors that keep the service running cannot start it. */
  readonly needsMoreToStart: boolean;
}

/** The quorum of some kind of request, of every kind, or of one kind. */
export type Need = 'smallest' | 'largest' | { readonly request: string };

type WorkingTest = (working: readonly number[]) => boolean;

export function survivorsOf(positions: readonly number[], working: readonly number[]): Survivors {
  return positions.map((position) => (working.includes(position) ? '1' : '0')).join('');
}

export function countDown(survivors: Survivors): number {
  return survivors.replaceAll('1', '').length;
}

export function tableOf(
  requests: readonly string[],
  services: ReadonlyMap<Survivors, SurvivorService>,
  needsMoreToStart: boolean,
): QuorumTable {
  const serving = [...services.values()].filter(({ serves }) => serves.length > 0);
  const isSafe = ({ serves, elects, doubt }: SurvivorService): boolean =>
    serves.length === requests.length && elects && doubt === 0;
  const safe = [...services].flatMap(([survivors, service]) => (isSafe(service) ? survivors : []));
  const byFailures = Map.groupBy(safe, countDown);
  const members = safe[0]?.length ?? 0;
  let tolerated = 0;
  let setsOfNextSize = members;
  while (byFailures.get(tolerated + 1)?.length === setsOfNextSize) {
    tolerated++;
    setsOfNextSize = (setsOfNextSize * (members - tolerated)) / (tolerated + 1);
  }
  return {
    requests,
    services: Object.fromEntries(services),
    differsByRequest: serving.some(({ serves }) => serves.length < requests.length),
    hasElectionGaps: serving.some(({ elects }) => !elects),
    tolerated,
    needsMoreToStart,
  };
}

function serviceOf({ table, positions }: QuorumRule, working: readonly number[]): SurvivorService | undefined {
  return table?.services[survivorsOf(positions, working)];
}

function sizeOf(rule: QuorumRule, need: Need): number {
  return typeof need === 'string' ? rule[need] : (rule.byRequest[need.request] ?? rule.largest);
}

export function quorumTest(rule: QuorumRule, need: Need): WorkingTest {
  const size = sizeOf(rule, need);
  return (working) => {
    const serves = serviceOf(rule, working)?.serves;
    if (serves === undefined) return working.length >= size;
    if (typeof need !== 'string') return serves.includes(need.request);
    return need === 'smallest' ? serves.length > 0 : serves.length === rule.table?.requests.length;
  };
}

/** Returns a test for a quorum that can also elect a leader, or undefined if every quorum can. */
export function electionTest(rule: QuorumRule, need: Need): WorkingTest | undefined {
  if (!(rule.table?.hasElectionGaps ?? rule.election > sizeOf(rule, need))) return undefined;
  const isQuorum = quorumTest(rule, need);
  return (working) => isQuorum(working) && (serviceOf(rule, working)?.elects ?? working.length >= rule.election);
}

/** @param isStarting true if the members have not yet all been up at once */
export function doubtOf(rule: QuorumRule, working: readonly number[], isStarting: boolean): number {
  return isStarting && rule.table?.needsMoreToStart === true ? 1 : (serviceOf(rule, working)?.doubt ?? 0);
}

/** Returns the kinds of request if their quorums differ, and otherwise none. */
export function distinctRequests({ table, byRequest }: QuorumRule): readonly string[] {
  if (table === undefined) return Object.keys(byRequest);
  return table.differsByRequest ? table.requests : [];
}

export function toleratedFailures({ table, positions, largest, election }: QuorumRule): number {
  return table?.tolerated ?? positions.length - Math.max(largest, election);
}

/** True if two sets with equally many survivors give different service. */
export function dependsOnPositions({ table }: QuorumRule): boolean {
  const bySize = Map.groupBy(Object.entries(table?.services ?? {}), ([survivors]) => countDown(survivors));
  return [...bySize.values()].some(
    (entries) => new Set(entries.map(([, { serves, elects }]) => `${serves.join()} ${elects}`)).size > 1,
  );
}

/** True if the rule's numbers say all that the table does. */
export function matchesNumbers({ requests, services, needsMoreToStart }: QuorumTable, rule: QuorumRule): boolean {
  if (needsMoreToStart) return false;
  return Object.entries(services).every(([survivors, { serves, elects, doubt }]) => {
    const running = survivors.length - countDown(survivors);
    const expected = requests.filter((request) => running >= sizeOf(rule, { request }));
    const electsAsExpected = serves.length === 0 || elects === running >= rule.election;
    return doubt === 0 && electsAsExpected && serves.join() === expected.join();
  });
}
