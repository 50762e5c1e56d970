import { getOrInsert } from '../../base/maps.js';
import type { Reply } from '../../engine/clients/clients.js';
import { isServed } from '../../engine/operations/is-served.js';
import { plainEquals } from '../../engine/content/plain.js';
import { isEndless, kindOf } from '../../engine/faults/fault.js';
import type { Fault, History, HistoryEvent, Micros, Plain, RunResult, ScriptedOperation } from '../../engine/index.js';
import { entryOf } from '../../engine/layout/parts-of.js';
import type { WrittenDisk } from '../../engine/programs/operating-system.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import { checkReachOf } from '../check/checks.js';
import type { RemovalResult } from '../check/coverage.js';
import { historyCheckOf } from '../history/history-checks.js';
import type { ScenarioRun } from '../check/scenario-run.js';
import type { Scenario } from '../schema/scenario.js';
import { isSuccess } from './reply-status.js';
import { claimsOf, isClaimed, type Claim } from '../description/claims.js';
import { serversOf } from '../description/peers.js';
import { assumptionsTriedIn, assumptionsTriedOn, OF_PROGRAMS_WITH_FILES } from './assumptions-reach.js';
import { hasTakenEffect, type Injected } from './claims-reach.js';
import { faultName, possibleReach, unitOf } from './possible-reach.js';
import { reachSets, type Reach, type ReachDimension, type ReachSets, type ScaleMetric } from './reach.js';
import { addTransactionPatterns } from './transaction-patterns.js';

/** The parts of a result from which its reach follows. */
export type RunFacts = Pick<RunResult, 'history' | 'operations' | 'struckFaults' | 'virtualTime' | 'activity'>;

interface ScenarioFacts {
  readonly possible: ReachSets;
  readonly servers: readonly string[];
}

const known = new WeakMap<Scenario, ScenarioFacts>();

function factsOf(scenario: Scenario): ScenarioFacts {
  return getOrInsert(known, scenario, () => ({ possible: possibleReach(scenario), servers: serversOf(scenario) }));
}

/** Collects the reach of the runs of one seed. */
export class ReachRecord {
  private readonly done = new Map<ReachDimension, Set<string>>();
  /** The possibilities that only the runs show: the requests that update, and the servers that write files. */
  private readonly observed = new Map<ReachDimension, Set<string>>();
  /** True if a check has examined the calls to the part that the clients use. */
  private isEntryChecked = false;
  private readonly offered = new Set<string>();
  private readonly scale: Partial<Record<ScaleMetric, number>> = {};

  /** @param ruledOutClaims the settings of the claims that `--set` has ruled out */
  constructor(
    private readonly scenario: Scenario,
    ruledOutClaims: readonly string[] = [],
  ) {
    if (ruledOutClaims.length === 0) return;
    const { claims = [] } = factsOf(scenario).possible;
    this.observed.set('claims', new Set(claims).difference(new Set(ruledOutClaims)));
    this.observed.set('ruledOutClaims', new Set(ruledOutClaims));
  }

  takeRun({
    result,
    added,
    boundaries,
    coverage,
    verdict,
  }: Pick<ScenarioRun, 'result' | 'added' | 'boundaries' | 'coverage' | 'verdict'>): this {
    this.isEntryChecked ||= boundaries?.some(({ part }) => part === entryOf(this.scenario).name) === true;
    this.takeFacts(result);
    this.takeInjected({ result, added, verdict });
    for (const mark of nodeKindOf(this.scenario.protocol).logMarks ?? [])
      if (result.marks.has(mark)) this.set('logMarks').add(mark);
    for (const mark of factsOf(this.scenario).possible.recoveryMarks ?? [])
      if (result.marks.has(mark)) this.set('recoveryMarks').add(mark);
    for (const { removals = [] } of coverage) this.takeRemovals(removals);
    if (historyCheckOf(this.scenario)?.isTransactional === true)
      addTransactionPatterns(result.history, this.set('transactions'));
    this.takeRepeats([...(this.scenario.script ?? []), ...(added.script ?? [])], result);
    if (this.scenario.history === 'measured')
      for (const { request, served } of result.latencies.requests) {
        this.set('sent').add(request);
        if (served > 0) this.set('succeeded').add(request);
      }
    return this;
  }

  /** Adds a run that a strategy has decided step by step. */
  take(facts: RunFacts): void {
    this.takeFacts(facts);
    const assumptions = assumptionsTriedIn(this.scenario, facts);
    this.takeAssumptions(assumptions);
    this.takeClaims({ faults: facts.struckFaults, assumptions });
  }

  /** Records that a strategy has made runs of its own, and has not left the seed to another one. */
  takeStrategy(name: string): void {
    for (const claim of claimsOf(this.scenario))
      if (claim.kind === 'strategy' && claim.name === name) this.set('claims').add(claim.setting);
  }

  hasTried({ setting }: Claim): boolean {
    return this.done.get('claims')?.has(setting) === true;
  }

  private takeFacts({ history, operations, struckFaults, virtualTime, activity }: RunFacts): void {
    this.takeHistory(history, operations, this.takeFaults(struckFaults, virtualTime));
    for (const node of activity?.restartedNodes ?? []) this.set('restarted').add(unitOf(this.scenario.protocol, node));
    for (const request of activity?.retriedRequests ?? []) this.set('retried').add(request);
    for (const request of activity?.offeredRequests ?? []) this.offered.add(request);
    this.takeDisks(this.disksOfServers(activity?.writtenDisks ?? []));
  }

  /**
   * Adds operations that a strategy has tried without a run of their own.
   * @param replies the replies that the requests got when they ran one at a time
   */
  takeScreened(script: readonly ScriptedOperation[], replies: readonly Reply[]): void {
    for (const reply of replies) {
      this.set('sent').add(reply.operation.request);
      this.set(isSuccess(reply) ? 'succeeded' : 'failed').add(reply.operation.request);
    }
    const clients = new Set(script.map(({ client }) => client)).size;
    this.raise('clients', clients);
    this.raise('overlappingRequests', clients);
    this.raise('answeringServers', new Set(script.map(({ target }) => target)).size);
  }

  reach(): Reach {
    const { scenario, offered, observed } = this;
    const { possible, servers } = factsOf(scenario);
    if (this.isEntryChecked || (scenario.check ?? checkReachOf(scenario)) !== undefined)
      this.done.set('compared', this.set('sent'));
    const declared = offered.size === 0 ? possible : possibleReach(scenario, offered);
    return {
      runs: 1,
      possible:
        observed.size === 0 ? declared : reachSets((dimension) => observed.get(dimension) ?? declared[dimension] ?? []),
      done: reachSets((dimension) => this.done.get(dimension) ?? []),
      scale: { servers: servers.length, ...this.scale },
      ...(scenario.isBuiltIn === true && { isBuiltIn: true }),
    };
  }

  private set(dimension: ReachDimension): Set<string> {
    return getOrInsert(this.done, dimension, () => new Set());
  }

  private raise(metric: ScaleMetric, value: number): void {
    if (value > (this.scale[metric] ?? 0)) this.scale[metric] = value;
  }

  private takeInjected({ result, added, verdict }: Pick<ScenarioRun, 'result' | 'added' | 'verdict'>): void {
    const { scenario } = this;
    const disks = this.disksOfServers(result.activity?.writtenDisks ?? []);
    const assumptions = [...assumptionsTriedIn(scenario, result), ...assumptionsTriedOn(disks, { scenario, added })];
    this.takeAssumptions(assumptions);
    // An undecided run has not shown that the system tolerates its faults.
    if (verdict !== 'undecided') this.takeClaims({ faults: result.struckFaults, assumptions, added });
  }

  private takeAssumptions(names: readonly string[]): void {
    for (const name of names) this.set('assumptions').add(name);
  }

  private takeClaims(injected: Injected): void {
    for (const claim of claimsOf(this.scenario))
      if (!this.hasTried(claim) && hasTakenEffect(claim, this.scenario, injected))
        this.set('claims').add(claim.setting);
  }

  private disksOfServers(disks: readonly WrittenDisk[]): WrittenDisk[] {
    return disks.filter(({ node }) => factsOf(this.scenario).servers.includes(node));
  }

  private takeDisks(disks: readonly WrittenDisk[]): void {
    const { scenario } = this;
    const { assumptions = [] } = factsOf(scenario).possible;
    if (disks.length > 0) {
      const unclaimed = OF_PROGRAMS_WITH_FILES.filter((name) => !isClaimed(scenario, name));
      this.observed.set('assumptions', new Set([...assumptions, ...unclaimed]));
    }
    for (const { node, hasLostPower } of disks) {
      const unit = unitOf(scenario.protocol, node);
      getOrInsert(this.observed, 'powerFailures', () => new Set()).add(unit);
      if (hasLostPower) this.set('powerFailures').add(unit);
    }
  }

  private takeRemovals(removals: readonly RemovalResult[]): void {
    for (const { request, isOfRepeats, isNoticed } of removals) {
      const dimension = isOfRepeats ? 'repeatedEffects' : 'effects';
      getOrInsert(this.observed, dimension, () => new Set()).add(request);
      if (isNoticed) this.set(dimension).add(request);
    }
  }

  /** Returns the time from which a request counts as sent after a fault: the first end, or a permanent fault's start. */
  private takeFaults(faults: readonly Fault[], end: Micros): Micros {
    const [injected, temporary] = [this.set('faults'), this.set('temporaryFaults')];
    let first = Infinity;
    for (const fault of faults) {
      const isInterleaving = checkReachOf(this.scenario)?.isInterleaving(fault) === true;
      if (isInterleaving) this.set('interleavings').add(kindOf(fault).family);
      if (kindOf(fault).repairs === true || isInterleaving) continue;
      const name = faultName(fault);
      const start = fault.at ?? 0;
      const stop = isEndless(fault) ? undoneAt(fault, faults) : start + (fault.for ?? 0);
      injected.add(name);
      if (stop === undefined) this.set('permanentFaults').add(name);
      else if (stop <= end) temporary.add(name);
      first = Math.min(first, stop ?? start);
    }
    return first;
  }

  private takeHistory(history: History, operations: readonly ScriptedOperation[], faultsFrom: Micros): void {
    const [sent, succeeded, failed] = [this.set('sent'), this.set('succeeded'), this.set('failed')];
    const recovered = this.set('succeededAfterFault');
    const keys = new Set<unknown>();
    const answering = new Set<unknown>();
    const startedAt = new Map<HistoryEvent['process'], Micros>();
    let [open, overlapping] = [0, 0];
    for (const event of history) {
      const { type, f: request, process, key, node } = event;
      if (type === 'invoke') {
        sent.add(request);
        if (key !== undefined) keys.add(typeof key === 'object' ? JSON.stringify(key) : key);
        if (!recovered.has(request)) startedAt.set(process, event.time);
        overlapping = Math.max(overlapping, ++open);
        continue;
      }
      open--;
      if (type === 'ok' && node !== undefined) answering.add(node);
      const isGood = hasSucceeded(event);
      if (type !== 'ok' || !isGood) failed.add(request);
      if (!isGood || recovered.has(request)) continue;
      succeeded.add(request);
      if (startedAt.get(process)! >= faultsFrom) recovered.add(request);
    }
    // The history of programs does not name the server, because a client's function could call any of them.
    if (answering.size === 0) for (const { target } of operations) if (target !== undefined) answering.add(target);
    const clients = new Set<string>();
    for (const { client } of operations) clients.add(client);
    this.raise('answeringServers', answering.size);
    this.raise('clients', clients.size);
    this.raise('overlappingRequests', overlapping);
    this.raise('keys', keys.size);
  }

  /** A script retries a request by sending it again after a fault, with arguments that identify it. */
  private takeRepeats(script: readonly ScriptedOperation[], { struckFaults }: RunFacts): void {
    const idempotent = checkReachOf(this.scenario)?.idempotent;
    const isIdentified = ({ request, args }: ScriptedOperation): boolean =>
      idempotent?.includes(request) ?? isLiteral(args);
    for (const { at: faultAt = 0 } of struckFaults) {
      const interrupted = script.findLast(({ at }) => at <= faultAt);
      if (interrupted === undefined || !isIdentified(interrupted)) continue;
      if (script.some((later) => later.at > faultAt && isSameRequest(later, interrupted)))
        this.set('retried').add(interrupted.request);
    }
  }
}

/** A client program may return an HTTP error as its result. */
function hasSucceeded(event: HistoryEvent): boolean {
  const { type, value, error } = event;
  const mayHaveStatus = type === 'ok' && typeof value === 'object';
  return mayHaveStatus ? isSuccess({ type, result: value, error } as Reply) : isServed(event);
}

/** Returns the time of the later fault that ends an endless one, as a restart ends a crash. */
function undoneAt(fault: Fault, faults: readonly Fault[]): Micros | undefined {
  const targetsOf = (one: Fault): unknown[] => ('target' in one ? [one.target].flat() : []);
  const sharesTarget = (other: Fault): boolean =>
    !('target' in other) || targetsOf(fault).every((node) => targetsOf(other).includes(node));
  const later = faults.slice(faults.indexOf(fault) + 1);
  return later.find((other) => kindOf(other).undoes?.(other, fault) === true && sharesTarget(other))?.at;
}

/** False for arguments that are absent or have a variable such as `$unique`, which gets a new value each time. */
function isLiteral(args: Plain): boolean {
  return args !== undefined && !JSON.stringify(args).includes('"$');
}

function isSameRequest(one: ScriptedOperation, other: ScriptedOperation): boolean {
  return one.client === other.client && one.request === other.request && plainEquals(one.args, other.args);
}
