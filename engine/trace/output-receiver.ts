/** Takes the console output of protocol code. */
export interface OutputReceiver {
  /** Undefined if the output is discarded, so that it need not be formatted. */
  readonly print: ((text: string) => void) | undefined;
}

let receiver: OutputReceiver | undefined;

/** Returns the receiver to which a host passes `console.log`, or undefined if no run is advancing. */
export function outputReceiver(): OutputReceiver | undefined {
  return receiver;
}

export function withOutputTo<T>(print: OutputReceiver['print'], body: () => T): T {
  const before = receiver;
  receiver = { print };
  try {
    return body();
  } finally {
    receiver = before;
  }
}
