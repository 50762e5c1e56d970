import { Buffer } from 'node:buffer';

/**
 * What `process` does for protocol code, in the thread of its runs. It has no process of its own: it cannot end one, and standard output
 * belongs to the command's results.
 *
 * @param isRunning does protocol code run? Otherwise it is Node that ends the thread
 * @param print takes what is printed, at once, so that it is not lost with a handler that never returns
 */
export function keepFromTheProcess(isRunning: () => boolean, print: (text: string) => void): void {
  for (const name of ['exit', 'abort', 'kill'] as const) {
    const own = process[name] as (...given: unknown[]) => unknown;
    Object.defineProperty(process, name, {
      configurable: true,
      value: (...given: unknown[]) => {
        if (!isRunning()) return own.apply(process, given);
        throw new Error(`process.${name} was called, which is not for protocol code: node.halt stops a node`);
      },
    });
  }
  for (const stream of [process.stdout, process.stderr]) {
    stream.write = (chunk: string | Uint8Array, ...more: unknown[]): boolean => {
      print(typeof chunk === 'string' ? chunk : Buffer.from(chunk).toString());
      const done = more.find((one) => typeof one === 'function') as (() => void) | undefined;
      if (done !== undefined) queueMicrotask(done);
      return true;
    };
  }
}
