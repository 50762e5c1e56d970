import type { EventEmitter } from 'node:events';
import { constants } from 'node:os';
import type { SimulatedProcess } from '../process/simulated-process.js';
import { nodeError } from './node-error.js';

/** The signals that do not end a Node process that has no listener for them. */
const IGNORED_SIGNALS = ['SIGCHLD', 'SIGCONT', 'SIGPIPE', 'SIGURG', 'SIGUSR1', 'SIGWINCH'];
/** A shell reports a process that a signal has ended with this status plus the signal's number. */
const SIGNAL_STATUS = 128;

type ProcessEmitter = EventEmitter & { exitCode?: number | string | undefined; _exiting?: boolean; pid: number };

/** Returns the members of `process` that end it, and routes its uncaught errors to the program's listeners. */
export function exitMembers(process: SimulatedProcess, self: ProcessEmitter): object {
  let capture: ((error: unknown) => void) | null = null;
  const announce = (code: number | string | undefined): void => {
    self.exitCode = code ?? self.exitCode;
    if (self._exiting === true) return;
    self._exiting = true;
    self.emit('exit', Number(self.exitCode ?? 0));
  };
  process.offerError = (error, origin) => {
    if (origin === 'unhandledRejection' && self.emit(origin, error, handledRejection(error))) return true;
    self.emit('uncaughtExceptionMonitor', error, origin);
    if (capture !== null) return (capture(error), true);
    if (self.emit('uncaughtException', error, origin)) return true;
    announce(1);
    return false;
  };
  return {
    exitCode: undefined,
    _exiting: false,
    exit(code?: number | string): never {
      if (process.end === null) announce(code);
      return terminate(process, Number(self.exitCode ?? 0));
    },
    reallyExit: (code = 0) => terminate(process, code),
    abort: () => terminate(process, SIGNAL_STATUS + constants.signals.SIGABRT),
    kill: (pid: number, signal: string | number = 'SIGTERM') => kill(process, self, pid, signal),
    setUncaughtExceptionCaptureCallback: (callback: typeof capture) => void (capture = callback),
    hasUncaughtExceptionCaptureCallback: () => capture !== null,
  };
}

/** The second argument of an `unhandledRejection` listener. */
function handledRejection(reason: unknown): Promise<never> {
  const promise = Promise.reject(reason as Error);
  promise.catch(() => {});
  return promise;
}

/** JavaScript cannot stop in the middle of a function, so an exception unwinds the stack. It is never reported. */
function terminate(process: SimulatedProcess, code: number): never {
  process.end ??= { kind: 'exit', code: code & 255 };
  throw new Error(`the process has exited with status ${code}`);
}

function kill(process: SimulatedProcess, self: ProcessEmitter, pid: number, signal: string | number): true {
  const [name, number] = Object.entries(constants.signals).find((entry) => entry.includes(signal)) ?? [];
  if (name === undefined && signal !== 0) throw nodeError(TypeError, 'ERR_UNKNOWN_SIGNAL', `Unknown signal: ${signal}`);
  if (Number(pid) !== self.pid && pid !== 0) {
    throw Object.assign(nodeError(Error, 'ESRCH', 'kill ESRCH'), { errno: -3, syscall: 'kill' });
  }
  if (name === undefined) return true;
  if (name === 'SIGSTOP') throw process.refuse('process.kill with SIGSTOP', 'add a pause fault to the scenario');
  if (name !== 'SIGKILL' && self.listenerCount(name) > 0) process.soon(() => self.emit(name, name, number));
  else if (!IGNORED_SIGNALS.includes(name)) terminate(process, SIGNAL_STATUS + number!);
  return true;
}
