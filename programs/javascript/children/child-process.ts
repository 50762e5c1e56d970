import { Buffer } from 'node:buffer';
import { EventEmitter } from 'node:events';
import realProcess from 'node:process';
import { Readable, Writable } from 'node:stream';
import { runCommand } from '../commands/run-command.js';
import { abortError } from '../globals/node-error.js';
import { sendSignal, signalName } from '../globals/process-exit.js';
import { processObject } from '../globals/process-globals.js';
import { startTimer } from '../globals/scheduling.js';
import { outputOf } from '../globals/standard-streams.js';
import { errnoOf, systemError } from '../net/system-errors.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import { createChannel, openChannel } from './ipc-channel.js';
import { processTable } from './process-table.js';
import type { SpawnRequest } from './spawn-request.js';
import { connectStdio, Pipe } from './stdio.js';

/** A missing executable is a limit of the simulation, which the result lists. */
const NOT_FOUND_STATUS = 127;
/** The listener that ends the time limit. */
const OWN_LISTENERS = 1;

/** A parent's view of its child, with the interface of Node's class. */
export class ChildProcess extends EventEmitter {
  pid: number | undefined;
  connected = false;
  killed = false;
  exitCode: number | null = null;
  signalCode: string | null = null;
  spawnfile: string;
  spawnargs: string[];
  stdin: Writable | null;
  stdout: Readable | null;
  stderr: Readable | null;
  stdio: unknown[];
  readonly #parent: SimulatedProcess;
  #child: SimulatedProcess | undefined;
  #isReferenced = true;
  /** The exit and the open output streams, all of which precede `close`. */
  #pendingCount = 1;
  readonly #handle = { isLocal: true, keepsAlive: () => this.#isReferenced };

  /** @param prepare runs in the child, before its program */
  constructor(request: SpawnRequest, prepare?: (child: SimulatedProcess) => void) {
    super();
    const { parent, argv, streams, options } = request;
    const missing = request.whyMissing('spawn');
    const pipes: [Pipe, Pipe, Pipe] = [new Pipe(), new Pipe(), new Pipe()];
    const stdio = missing === undefined ? request.stdio(pipes) : pipes;
    this.#parent = parent;
    this.spawnfile = argv[0];
    this.spawnargs = [...argv];
    this.stdin = streams[0] === 'pipe' ? this.#writerOf(pipes[0]) : null;
    this.stdout = streams[1] === 'pipe' ? this.#readerOf(pipes[1]) : null;
    this.stderr = streams[2] === 'pipe' ? this.#readerOf(pipes[2]) : null;
    this.stdio = streams.map((_, fd) => [this.stdin, this.stdout, this.stderr][fd] ?? null);
    if (missing !== undefined) {
      for (const pipe of pipes) pipe.close();
      realProcess.nextTick(() => this.#exited(errnoOf('ENOENT'), null, missing));
      return;
    }
    const channel = streams.includes('ipc') ? createChannel(options.serialization === 'advanced') : undefined;
    const start = (): void => {
      if (channel) openChannel(child, child.local(processObject), channel[1], 'child');
      prepare?.(child);
      runCommand(
        child,
        request.execute(child, (fd, text) => void (fd && outputOf(child, fd).write(text))),
      );
    };
    const child = processTable(parent).spawn(parent, start, ({ code, signal = null }) => {
      // The status of a command may be its result, but not that of a worker, or one that nobody reads.
      const isRead = channel === undefined && this.listenerCount('exit') + this.listenerCount('close') > OWN_LISTENERS;
      if (
        (signal === null || signal === 'SIGABRT') &&
        code !== 0 &&
        code !== NOT_FOUND_STATUS &&
        !this.killed &&
        !isRead
      )
        parent.host.trouble.noteFailingStatus(`${child.title} exited with status ${code}`);
      this.#exited(signal === null ? code : null, signal);
    });
    connectStdio(child, stdio);
    if (channel) {
      openChannel(parent, this, channel[0], 'parent');
      // A signal can end the child before it has opened its end.
      child.onDispose(() => child.end && channel[1].outbox.close());
    }
    this.#child = child;
    this.pid = child.pid;
    parent.handles.add(this.#handle);
    realProcess.nextTick(() => this.emit('spawn'));
    this.#limitTime(request);
  }

  kill(signal: string | number = 'SIGTERM'): boolean {
    const name = signalName(signal);
    if (this.#child === undefined) return false;
    sendSignal(this.#parent, this.#child, name);
    return (this.killed = true);
  }

  ref(): void {
    this.#isReferenced = true;
  }

  unref(): void {
    this.#isReferenced = false;
  }

  [Symbol.dispose](): void {
    if (!this.killed) this.kill();
  }

  #limitTime({ options: { timeout, signal, killSignal } }: SpawnRequest): void {
    const timer = timeout ? startTimer(this.#parent, 'setTimeout', () => this.kill(killSignal), timeout) : undefined;
    const abort = (): void => void (this.kill(killSignal) && this.emit('error', abortError(signal!)));
    if (signal?.aborted === true) realProcess.nextTick(abort);
    else signal?.addEventListener('abort', abort);
    this.once('exit', () => {
      timer?.close();
      signal?.removeEventListener('abort', abort);
    });
  }

  #writerOf(pipe: Pipe): Writable {
    const parent = this.#parent;
    const handle = { isLocal: true, keepsAlive: () => false, close: () => pipe.close() };
    parent.handles.add(handle);
    const stream = new Writable({
      write: (bytes: Buffer, _, done) => {
        if (parent.end === null) pipe.write(Buffer.from(bytes));
        done(this.#child?.end ? systemError('EPIPE', 'write') : null);
      },
      destroy(error, done) {
        parent.handles.delete(handle);
        pipe.close();
        done(error);
      },
    });
    return Object.assign(stream, { ref: () => stream, unref: () => stream });
  }

  #readerOf(pipe: Pipe): Readable {
    let isReferenced = true;
    const { handles } = this.#parent;
    const stream = new Readable({ read() {} });
    const handle = { isLocal: true, keepsAlive: () => isReferenced && !pipe.isExhausted };
    handles.add(handle);
    pipe.feed(this.#parent, stream);
    this.#pendingCount++;
    stream.once('close', () => {
      handles.delete(handle);
      this.#countDown();
    });
    return Object.assign(stream, {
      ref: () => ((isReferenced = true), stream),
      unref: () => ((isReferenced = false), stream),
    });
  }

  #exited(code: number | null, signal: string | null, error?: Error): void {
    this.#child = undefined;
    this.#parent.handles.delete(this.#handle);
    this.exitCode = code;
    this.signalCode = signal;
    this.stdin?.destroy();
    if (error === undefined) this.emit('exit', code, signal);
    else this.emit('error', error);
    realProcess.nextTick(() => [this.stdout, this.stderr].forEach((stream) => stream?.resume()));
    this.#countDown();
  }

  #countDown(): void {
    if (--this.#pendingCount === 0) this.emit('close', this.exitCode, this.signalCode);
  }
}
