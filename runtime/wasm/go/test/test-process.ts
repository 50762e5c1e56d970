import { shorten } from '../../../../engine/content/format-plain.js';
import { ProtocolFault, UsageError } from '../../../../engine/errors.js';
import type { Invariant } from '../../../../engine/index.js';
import { FRAMES_MAX, type StackFrame } from '../../../../engine/stack-frames.js';
import { outputOf } from '../../../javascript/globals/standard-streams.js';
import type { SimulatedProcess } from '../../../javascript/process/simulated-process.js';
import type { GuestTask } from '../../guest.js';
import { STDOUT } from '../../wasi/stream-calls.js';
import type { LoadedProgram } from '../../wasm-program.js';
import { WasmProcess, type WasmEnding, type WasmLaunch } from '../../wasm-process.js';
import type { TestEvent } from './testing-overlay.js';

/** The property of a test that has failed or panicked, and the name of the invariant. */
const TESTS_PASS = 'go test';
/** A separate property, so that the shrinker resets the choices of the whole run, as for a failure of safety. */
const TESTS_END = 'tests-end';
const MESSAGE_CHARS_MAX = 500;
const NAMES_SHOWN_MAX = 5;
/** The errors with which a test binary rejects its arguments. */
const BAD_ARGUMENT =
  /^(invalid (boolean )?value|flag provided but not defined|testing: (invalid|-\w+ (can|should))).*/m;

/** The process that has started in the current step. The invariant takes it when the step has ended. */
let started: TestProcess | undefined;

/** Runs the test binary of a Go package, and ends it with a violation at the first failure. */
export class TestProcess {
  passed = 0;
  /** True once all tests have ended. */
  isFinished = false;
  /** With `onFailure: restart`, the end of a process is no violation, so the invariant reports this. */
  failure: ProtocolFault | undefined;
  private readonly instance: WasmProcess;
  /** The tests that are running and not waiting for their turn, in the order in which they began. */
  private readonly running = new Map<string, GuestTask>();
  /** The last message that each goroutine has logged, and for which test. */
  private readonly logs = new Map<number, { readonly test: string; readonly text: string }>();
  private readonly skipped = new Set<string>();
  private panicking: string | undefined;
  private hasBegun = false;
  private isGone = false;

  constructor(
    readonly process: SimulatedProcess,
    program: LoadedProgram,
    launch: Pick<WasmLaunch, 'args' | 'env'>,
  ) {
    const imports = { test_event: (address: number, size: number) => this.receive(address, size) };
    this.instance = new WasmProcess(process, program, {
      ...launch,
      imports,
      isStarting: () => false,
      hasSockets: true,
    });
    this.instance.onEnd = (ending) => this.end(ending);
    process.onDispose(() => (this.isGone = true));
  }

  start(): void {
    // oxlint-disable-next-line typescript/no-this-alias -- the invariant finds the process here
    started = this;
    this.instance.run();
  }

  /** After a crash, the tests may have lacked the time to finish. */
  get isOverdue(): boolean {
    return !this.isFinished && !this.isGone && this.process.end === null && this.process.host.starts === 1;
  }

  /** Describes the test that has not ended. A subtest begins after its parent, which only waits for it. */
  overdue(limit: string): ProtocolFault {
    const [name, task] = [...this.running].at(-1) ?? [];
    const position = task?.position();
    const state = position === undefined ? '' : `: it is ${position.description}`;
    return this.fault(TESTS_END, `${name ?? 'TestMain'} has not ended ${limit}${state}`, position?.frames);
  }

  private receive(address: number, size: number): number {
    const [event, name = '', ...text] = this.instance.memory.slice(address, size).toString().split('\0');
    // The root of all tests has no name, and neither has a `testing.T` that a test has made as a mock.
    if (name !== '' || event === 'timeout') this.handle(event as TestEvent, name, text.join('\0'));
    return 0;
  }

  private handle(event: TestEvent, name: string, text: string): void {
    const task = this.instance.guest.runningTask!();
    switch (event) {
      case 'start':
        this.hasBegun = true;
        this.instance.guest.onTestStart!();
        return void this.running.set(name, task);
      case 'log':
      case 'printed':
        if (event === 'log') outputOf(this.process, STDOUT).write(`${name}: ${text.trimEnd()}\n`);
        return void this.logs.set(task.id, { test: name, text });
      case 'panic':
        return void (this.panicking ??= name);
      case 'fail':
        // The runtime prints a panic only after the test has been marked as failed.
        return this.panicking === undefined ? this.failTest(name, task) : undefined;
      case 'timeout':
        throw this.stop(this.overdue('within -timeout'));
      case 'pass':
        this.passed++;
        return void this.running.delete(name);
      case 'skip':
        this.noteSkipped(name);
        return void this.running.delete(name);
      case 'pause':
      case 'group':
        return void this.running.delete(name);
    }
  }

  private failTest(name: string, { id }: GuestTask): never {
    const log = this.logs.get(id);
    const message = log?.test === name ? `${name} failed: ${log.text}` : `${name} failed`;
    throw this.stop(this.fault(TESTS_PASS, message, this.instance.guest.frames()));
  }

  private noteSkipped(name: string): void {
    const names = [...this.skipped.add(name)];
    const others = names.length > NAMES_SHOWN_MAX ? ` and ${names.length - NAMES_SHOWN_MAX} more` : '';
    this.process.host.machine.reportNotChecked('skipped tests', names.slice(0, NAMES_SHOWN_MAX).join(', ') + others);
  }

  private end({ status, panic, stderr }: WasmEnding): void {
    const name = this.panicking ?? [...this.running.keys()].at(-1);
    if (panic?.isOutOfMemory === false) {
      const subject = this.panicking ?? (name === undefined ? 'the test binary' : `a goroutine, during ${name},`);
      const message = `${subject} panicked: ${panic.message.replace(/ \[recovered.*\]$/, '')}`;
      return void this.stop(this.fault(TESTS_PASS, message, panic.frames));
    }
    if (status === undefined || panic !== undefined) return;
    const [badArgument] = (this.hasBegun || status === 0 ? null : BAD_ARGUMENT.exec(stderr)) ?? [];
    if (badArgument !== undefined)
      this.process.abort(new UsageError('programs', `${this.process.title}: ${badArgument}`));
    else if (status === 0 && name === undefined) this.isFinished = true;
    else {
      const when = name === undefined ? 'outside any test' : `during ${name}`;
      const lastLine = stderr.trimEnd().split('\n').at(-1);
      const message = `the test binary exited with status ${status} ${when}${lastLine ? `, after printing: ${lastLine}` : ''}`;
      this.stop(this.fault(TESTS_PASS, message, this.instance.guest.frames()));
    }
  }

  private fault(property: string, message: string, frames: readonly StackFrame[] = []): ProtocolFault {
    const line = shorten(message.trim().replaceAll(/\s+/g, ' '), MESSAGE_CHARS_MAX);
    return new ProtocolFault(property, line, { frames: frames.slice(0, FRAMES_MAX) });
  }

  /** Returns the error, which unwinds the program if an import throws it. */
  private stop(error: ProtocolFault): ProtocolFault {
    this.process.end ??= { kind: 'exception', error };
    return (this.failure ??= error);
  }
}

/** Requires of every node that runs `go test` that its tests end, and that at least one has passed. */
export const TESTS_INVARIANT: Invariant<object, TestProcess[]> = {
  name: TESTS_PASS,
  says: 'Every test of the Go package ends, and none fails.',
  isRequired: true,
  isCheckedByRuntime: true,
  needsFullRun: true,
  // Short tests end in the first step.
  whileDown: true,
  memory() {
    started = undefined;
    return [];
  },
  afterStep(processes) {
    if (started !== undefined) processes.push(started);
    started = undefined;
    return null;
  },
  atEnd(processes) {
    for (const one of processes) {
      if (one.failure !== undefined) throw one.failure;
      if (one.isOverdue) throw one.overdue('by the end of the run');
    }
    return null;
  },
  vacuous(processes) {
    if (processes.length === 0) return 'no node ran the tests';
    for (const { host, title } of processes.map(({ process }) => process)) {
      const finished = processes.find((one) => one.process.host === host && one.isFinished);
      if (finished === undefined) return `${host.name} did not finish its tests after a fault`;
      if (finished.passed === 0) return `${title} ran no test: none matched, or all were skipped`;
    }
    return null;
  },
};
