import type { Wait } from '../../../engine/programs/wait.js';
import type { StackFrame } from '../../../base/stack-frames.js';
import type { Micros } from '../../../engine/time.js';
import { AwaitTracker } from './await-tracker.js';
import type { SimulatedProcess } from './simulated-process.js';

const SWEEP_SIZE_MIN = 64;

/** A piece of work that a program must finish: a call of one of its functions, or a request to one of its servers. */
export interface Task {
  subject(): string;
  /** Nobody wants the result of an `abandoned` task, so it hangs only if its code still awaits something. */
  state(age: Micros): 'open' | 'streaming' | 'abandoned' | 'finished';
  /** Called when the task's asynchronous code runs, but only in a run that locates it. */
  noteActivity?(): void;
  /** The code to name if the task has created no promise. */
  origin?(): readonly StackFrame[] | undefined;
}

interface StartedTask {
  readonly id: string;
  readonly since: Micros;
  readonly task: Task;
  readonly tracker: AwaitTracker | undefined;
}

/** The unfinished tasks of one thread. */
class OpenTasks {
  private started: StartedTask[] = [];
  private count = 0;
  private sweepSize = SWEEP_SIZE_MIN;

  constructor(private readonly process: SimulatedProcess) {
    process.main.waitSources.add(() => (process.end === null ? this.sweep().flatMap((one) => this.waitOf(one)) : []));
  }

  /** Runs the synchronous beginning of a task. */
  start<T>(task: Task, begin: () => T): T {
    const { process } = this;
    const { cluster } = process.host;
    if (this.started.length >= this.sweepSize) this.sweepSize = SWEEP_SIZE_MIN + 2 * this.sweep().length;
    const id = `task ${process.threadId}.${++this.count}`;
    const tracker =
      cluster.locatedWaits?.has(process.waitId(id)) === true
        ? new AwaitTracker(() => task.noteActivity?.())
        : undefined;
    this.started.push({ id, since: cluster.now(), task, tracker });
    return cluster.locatedWaits === undefined ? begin() : AwaitTracker.run(tracker, begin);
  }

  private stateOf({ task, since }: StartedTask): ReturnType<Task['state']> {
    return task.state(this.process.host.cluster.now() - since);
  }

  private sweep(): readonly StartedTask[] {
    return (this.started = this.started.filter((one) => this.stateOf(one) !== 'finished'));
  }

  private waitOf(started: StartedTask): Omit<Wait, 'node'> | [] {
    const { id, since, task, tracker } = started;
    const wait = {
      id,
      kind: 'hang',
      subject: task.subject(),
      since,
      isRequest: true,
      isDormant: this.stateOf(started) === 'streaming',
      isTentative: this.stateOf(started) === 'abandoned',
    } as const;
    if (tracker === undefined) return wait;
    const awaiting = tracker.waitingAt();
    if (awaiting === undefined && this.stateOf(started) === 'abandoned') return [];
    const hasTimers = this.process.timers.some(({ adopted }) => !adopted);
    const what = awaiting === undefined ? 'its code has returned without finishing it' : 'nothing settles its promise';
    const reason = hasTimers ? what : `${what}, and no timer is set`;
    return { ...wait, reason, stack: awaiting ?? tracker.lastFrames ?? task.origin?.() ?? [] };
  }
}

export function openTasks(process: SimulatedProcess): OpenTasks {
  return new OpenTasks(process);
}
