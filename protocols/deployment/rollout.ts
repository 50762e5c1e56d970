import { ms, type RequestOutcome } from '../../engine/index.js';
import { judge, updateBaseline } from './analysis.js';
import type { Controller, Instance } from './shape.js';
import { countIn, instancesOf, readyMin, replacesInPlace, stagesOf } from './strategies.js';
import { beginTermination } from './termination.js';

/** The timeout of a readiness probe, and the pause after one that failed. */
const PROBE_TIME = ms(250);

export function begin(node: Controller): void {
  node.durable.phase = 'rolling-out';
  node.mark('rollout-began');
  reconcile(node);
}

export function analyse(node: Controller): void {
  node.setTimer('analyse', ms(node.options.analysisMs));
  const { verdict, why } = judge(node);
  if (verdict === 'fail') return rollBack(node, why);
  if (verdict === 'inconclusive') return node.mark('inconclusive', null, why);
  if (!isSettled(node)) return;
  node.durable.passes += 1;
  node.mark('analysis-passed', null, why);
  reconcile(node);
}

/** Without `autoRollback`, the problem is only reported, as Kubernetes reports ProgressDeadlineExceeded. */
function rollBack(node: Controller, why: string): void {
  if (!node.options.autoRollback) return node.mark('inconclusive', null, `${why}, but autoRollback is off`);
  node.durable.phase = 'rolling-back';
  node.durable.stage = null;
  node.cancelTimer('analyse');
  node.mark('rollback-began', null, why);
  reconcile(node);
}

/**
 * Moves the instances towards the state that the phase requires. Like a Kubernetes controller, it looks only at the
 * current state, so it can be called after any change, and it resumes the rollout after a crash.
 */
export function reconcile(node: Controller): void {
  const { durable, options } = node;
  const [old, fresh] = [instancesOf(durable.instances, 'old'), instancesOf(durable.instances, 'new')];
  if (durable.phase === 'rolling-back') {
    replace(node, fresh, old);
    if (!isReplaced(fresh, old)) return;
    durable.phase = 'rolled-back';
    node.mark('rolled-back');
  } else if (durable.phase === 'rolling-out') {
    if (wantedStage(node) >= stagesOf(options).length) {
      durable.phase = 'complete';
      node.cancelTimer('analyse');
      node.mark('rollout-completed');
      for (const instance of old) stop(node, instance);
    } else if (replacesInPlace(options)) {
      replace(node, old, fresh);
      if (countIn(fresh, 'ready') > 0) enterStage(node);
    } else prepareStage(node, fresh);
  }
}

/** True if the current stage is fully in force, so that an analysis is evidence for leaving it. */
function isSettled(node: Controller): boolean {
  const { instances, stage } = node.durable;
  if (!replacesInPlace(node.options)) return stage === wantedStage(node);
  return isReplaced(instancesOf(instances, 'old'), instancesOf(instances, 'new'));
}

function wantedStage({ durable, options }: Controller): number {
  return Math.floor(durable.passes / options.passesPerStage);
}

function isReplaced(from: readonly Instance[], to: readonly Instance[]): boolean {
  return countIn(from, 'stopped') === from.length && countIn(to, 'ready') === to.length;
}

/** Stops instances of one version and starts those of the other, as far as the limits of the strategy allow. */
function replace(node: Controller, from: readonly Instance[], to: readonly Instance[]): void {
  const { options } = node;
  const all = node.durable.instances;
  const available = () => countIn(all, 'ready') + (node.bug('ignores-readiness') ? countIn(to, 'starting') : 0);
  for (const instance of from)
    if (instance.state === 'starting' || available() > readyMin(options, all)) stop(node, instance);
  // Recreate exists for versions that must never run together.
  if (options.strategy === 'recreate' && countIn(from, 'stopped') < from.length) return;
  const runningMax = Math.max(from.length, to.length) + options.maxSurge;
  const room = runningMax - (all.length - countIn(all, 'stopped'));
  const starting = to.filter(({ state }) => state === 'stopped').slice(0, Math.max(0, room));
  for (const instance of starting) start(node, instance);
  if (starting.length > 0) replace(node, from, to);
}

/** Starts as many instances as the next stage needs, and shifts the traffic once they are ready. */
function prepareStage(node: Controller, fresh: readonly Instance[]): void {
  const fraction = node.options.strategy === 'shadow' ? 1 : stagesOf(node.options)[wantedStage(node)]!;
  const needed = fresh.slice(0, Math.ceil(fraction * fresh.length));
  for (const instance of needed) if (instance.state === 'stopped') start(node, instance);
  if (countIn(needed, 'ready') === needed.length) enterStage(node);
}

function enterStage(node: Controller): void {
  const stage = wantedStage(node);
  if (node.durable.stage === stage) return;
  node.durable.stage = stage;
  node.mark('stage-began', { stage });
  updateBaseline(node);
  node.setTimer('analyse', ms(node.options.analysisMs));
}

export function start(node: Controller, instance: Instance): void {
  const index = indexOf(node, instance);
  instance.state = 'starting';
  node.setTimer('started', ms(node.options.startupMs), index, instance.id);
  if (instance.version === 'new')
    node.setTimer('overdue', ms(node.options.startupMs + node.options.readyTimeoutMs), index, instance.id);
}

/** Takes an instance out of service. It keeps its slot until it has answered its open calls. */
export function stop(node: Controller, instance: Instance): void {
  if (instance.state === 'starting') node.cancelTimer('started', instance.id);
  const index = indexOf(node, instance);
  if (instance.state === 'ready') beginTermination(node, instance.id, index);
  const { upstreams, inPreStop } = node.volatile;
  instance.state = upstreams[index]!.active > 0 || inPreStop?.has(instance.id) === true ? 'draining' : 'stopped';
}

/** The preStop hook has ended. The instance closes its listener, and exits once it has answered its open calls. */
export function onSigterm(node: Controller, index: number): void {
  const instance = node.durable.instances[index]!;
  if (instance.state !== 'draining') return;
  node.volatile.inPreStop?.delete(instance.id);
  stop(node, instance);
  reconcile(node);
}

/** The start-up time has passed. A version without the health request is assumed to be ready now. */
export function onStarted(node: Controller, index: number): void {
  const { id, version } = node.durable.instances[index]!;
  const { healthRequest } = node.options;
  if (node.backends(version)[0]!.requests.includes(healthRequest))
    node.call(version, healthRequest, {}, index, { to: id, timeout: PROBE_TIME, isHealthCheck: true });
  else onProbed(node, index, { outcome: 'ok', value: null });
}

export function onProbed(node: Controller, index: number, { outcome }: RequestOutcome): void {
  const instance = node.durable.instances[index]!;
  if (instance.state !== 'starting') return;
  if (outcome !== 'ok') return node.setTimer('started', PROBE_TIME, index, instance.id);
  instance.state = 'ready';
  node.mark('instance-ready', { instance: instance.id });
  reconcile(node);
}

export function onOverdue(node: Controller, index: number): void {
  const { id, state } = node.durable.instances[index]!;
  if (state === 'starting') rollBack(node, `${id} did not become ready in time`);
}

function indexOf({ durable }: Controller, { id }: Instance): number {
  return durable.instances.findIndex((instance) => instance.id === id);
}
