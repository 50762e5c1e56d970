import type { Judgement } from '../../../../checkers/index.js';
import { HeldRun, type WaitingMessage } from '../../../../engine/control/held-run.js';
import type { HandAction, History, Micros, RecordedViolation } from '../../../../engine/index.js';
import {
  areCheckedOnline,
  checkedPart,
  historyCheckOf,
  missingInput,
  watched,
  whyHistoryUnchecked,
  whyUnreadable,
  type CheckCoverage,
  type HistoryCheck,
  type RunOptions,
  type Watch,
} from '../../../../harness/search-entry.js';
import type { PlannedRun } from '../strategy.js';
import type { Stage } from './stage.js';

/** A step of a schedule. It has no time and no message number, so it keeps its meaning when others are removed. */
export type Step =
  /** Waits until a node's timer has fired. */
  | { readonly kind: 'timer'; readonly node: number; readonly name: string; readonly key: string | undefined }
  | { readonly kind: 'act'; readonly action: HandAction }
  /** Delivers a message. `newer` counts the later ones of its type on its link. */
  | (Pick<WaitingMessage, 'from' | 'to' | 'type'> & {
      readonly kind: 'deliver';
      readonly newer: number;
      readonly keepsCopy: boolean;
    });

/** A history with many unknown outcomes can take longer to check than thousands of schedules take to run. */
const CHECK_STEPS_MAX = 20_000;
/** A disk that is still busy after this many events is left to finish during later steps. */
const SYNC_EVENTS_MAX = 8;
const TICKS_MAX = 40;
const TOO_SHORT = 'the runs in which the fuzzer orders each event were too short to decide it';

/**
 * One run on a stage, and the steps that it has taken. Time passes on all nodes alike, and every timer fires when it is
 * due, so a protocol may rely on leases and on bounds for its clocks.
 */
export class Schedule {
  readonly run: HeldRun;
  readonly steps: Step[] = [];
  private readonly watch: Watch;
  private judgement: Judgement | undefined;

  constructor(
    readonly stage: Stage,
    readonly options: Pick<RunOptions, 'seed' | 'bug' | 'host'>,
    readonly announce?: (run: PlannedRun) => void,
  ) {
    const { check: _, ...scenario } = stage.scenario;
    const start = stage.script?.plan.until ?? 0;
    // A script has its own seed, and the seed of the search takes over at its end.
    const prefix = stage.script && {
      seed: stage.script.seed,
      interventions: [...stage.script.interventions, { do: 'reseed', seed: options.seed, afterTime: start } as const],
    };
    const { watch, config } = watched(scenario, { ...options, explored: 'safety', online: true, ...prefix });
    this.watch = watch;
    const planned = { seed: config.seed, plan: scenario.plan!, explored: 'safety' } as const;
    this.run = new HeldRun(config, start, announce && ((interventions) => announce({ ...planned, interventions })));
  }

  /** The time that may still pass. The run must not reach its end, where final checks would expect a recovery. */
  get timeLeft(): Micros {
    return this.run.isOver ? 0 : this.stage.scenario.until - this.run.now - 1;
  }

  /** Takes a step, unless it is impossible in this run. */
  take(step: Step): void {
    const { run, stage } = this;
    if (step.kind === 'deliver') {
      const message = run.sent.filter((one) => isAlike(one, step)).at(-1 - step.newer);
      if (message !== undefined) this.deliver(message, step.keepsCopy);
      return;
    }
    if (step.kind === 'act') {
      if (!this.pass(stage.gap)) return;
      run.act(step.action);
      if ('for' in step.action) this.pass(step.action.for!);
      if (step.action.do === 'request')
        this.awaitProgram(run.system.nodes.index(step.action.target ?? ''), isCompletion);
    } else {
      const timers = run.system.timers.runningOn(step.node).filter(({ name }) => name === step.name);
      // The keys of a program's timers are serial numbers, which change when earlier steps are removed.
      const timer = timers.find(({ key }) => key === step.key) ?? (run.system.os === null ? undefined : timers[0]);
      if (timer === undefined || !this.pass(Math.max(0, timer.left))) return;
      if (stage.script !== undefined)
        for (const node of run.system.nodes.ids) run.act({ do: 'tick', node, by: Math.max(0, timer.left) });
      else this.awaitProgram(step.node, () => true);
    }
    this.finish(step);
  }

  isDeliverable(message: WaitingMessage): boolean {
    const { run, stage } = this;
    return run.isWaiting(message) && (!stage.isDatagram || run.now - message.sentAt <= stage.delayMax);
  }

  /** Delivers a message. On a connection, those before it arrive first. */
  deliver(message: WaitingMessage, keepsCopy = false): void {
    const { run, stage } = this;
    const { from, to, type } = message;
    if (!this.isDeliverable(message)) return;
    let [index, newer] = [run.sent.length - 1, 0];
    for (; run.sent[index] !== message; index--) if (isAlike(run.sent[index]!, message)) newer++;
    const due = stage.isDatagram
      ? [message]
      : run.sent.filter((one, i) => i <= index && one.from === from && one.to === to && run.isWaiting(one));
    for (const one of due) if (this.pass(stage.gap)) run.deliver(one, keepsCopy);
    this.awaitProgram(to, isCompletion);
    this.finish({ kind: 'deliver', from, to, type, newer, keepsCopy });
  }

  /** Lists the safety checks, after `violation` has made them. */
  coverage(): CheckCoverage[] {
    const { protocol, properties = [] } = this.stage.scenario;
    const check = historyCheckOf(this.stage.scenario);
    const idle = this.run.system.invariants.notChecked(false);
    const entry = (name: string, reason: string | null): CheckCoverage => ({ check: name, reason, isRequired: false });
    return [
      ...(protocol.invariants ?? []).map(({ name }) =>
        entry(name, idle.find((one) => one.check === name)?.reason ?? null),
      ),
      ...(check === undefined
        ? []
        : [
            entry(
              check.name,
              this.judgement?.verdict === 'ok'
                ? whyHistoryUnchecked(this.judgement, this.run.system.clients.history)
                : TOO_SHORT,
            ),
          ]),
      ...properties.map((one) =>
        entry(
          one.name ?? one.property,
          areCheckedOnline([one])
            ? (whyUnreadable(one, this.watch.events) ?? missingInput(one, this.watch.events, protocol.marks))
            : TOO_SHORT,
        ),
      ),
    ];
  }

  /** Returns the run's violation of safety, if any. */
  violation(): RecordedViolation | undefined {
    const { kernel, clients } = this.run.system;
    const check = historyCheckOf(this.stage.scenario);
    if (this.run.isOver) {
      const { violations } = kernel.recorder;
      const { refuted } = this.watch.findings(violations, [])!;
      return refuted === null ? undefined : (violations[0] ?? { ...refuted, message: `at event ${refuted.event}` });
    }
    this.judgement = check && checkSafety(check, clients.history);
    return this.judgement?.breaches[0];
  }

  /** Makes another run on the same stage. */
  replay(steps: readonly Step[] = this.steps): Schedule {
    const again = new Schedule(this.stage, this.options, this.announce);
    again.run.complete(() => steps.forEach((step) => again.take(step)));
    return again;
  }

  /**
   * Lets a program's timers fire until it sends something, unless it just has. A library may store its vote before it
   * answers, or count ten ticks before it starts an election. A write that follows the message stays pending.
   */
  private awaitProgram(node: number, isAwaited: (timer: { readonly name: string }) => boolean): void {
    const { run } = this;
    if (run.system.os === null || node < 0) return;
    const since = run.now;
    const hasSent = (): boolean => (run.sent.findLast(({ from }) => from === node)?.sentAt ?? -1) >= since;
    for (let count = 0; count < TICKS_MAX && !hasSent(); count++) {
      const timer = run.system.timers.runningOn(node).find(isAwaited);
      if (timer === undefined || !this.pass(Math.max(this.stage.gap, timer.left))) return;
    }
  }

  /** A step's messages leave only when its writes have been synced. */
  private finish(step: Step): void {
    const { kernel, nodes, config } = this.run.system;
    this.steps.push(step);
    for (let i = 0; config.disk && i < SYNC_EVENTS_MAX && nodes.disks.some((one) => one?.disk.syncing); i++)
      this.pass(kernel.queue.peekTime() - this.run.now);
  }

  private pass(time: Micros): boolean {
    if (time >= this.timeLeft) return false;
    this.run.wait(time);
    return true;
  }
}

function isCompletion({ name }: { readonly name: string }): boolean {
  return name === 'io' || name === 'setImmediate';
}

function isAlike(a: WaitingMessage, b: Pick<WaitingMessage, 'from' | 'to' | 'type'>): boolean {
  return a.from === b.from && a.to === b.to && a.type === b.type;
}

/** Checks a history that was cut short, so convergence is not required. */
function checkSafety(check: HistoryCheck, whole: History): Judgement | undefined {
  const history = checkedPart(check, whole);
  if (check.divergence !== undefined || !history.some(({ type }) => type === 'ok')) return undefined;
  return check.judge(history, { evidence: false, stepsMax: CHECK_STEPS_MAX, settledAt: Infinity })!;
}
