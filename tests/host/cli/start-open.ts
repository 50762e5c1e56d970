import { onTestFinished } from 'vitest';
import { ended, type Workplace } from './workplace.js';

export interface OpenCommand {
  readonly url: string;
  /** Presses Ctrl-C. */
  stop(): ReturnType<typeof ended>;
}

/** Starts `splitbrain open`, and waits until it prints its address. */
export async function startOpen(place: Workplace, ...args: string[]): Promise<OpenCommand> {
  const child = place.start(['open', ...args]);
  const over = ended(child);
  const stop = (): typeof over => {
    child.kill('SIGINT');
    return over;
  };
  onTestFinished(async () => void (await stop()));
  const url = await new Promise<string>((resolve, reject) => {
    let said = '';
    child.stdout?.on('data', (piece: Buffer) => {
      said += piece.toString();
      const found = /http:\/\/127\.0\.0\.1:\d+\//.exec(said);
      if (found !== null) resolve(found[0]);
    });
    void over.then(({ stderr }) => reject(new Error(stderr)));
  });
  return { url, stop };
}
