// Files are written deep inside tasks and jobs, so the notice of a renamed file finds its own way to the user.

import { shown } from '../input/files/files.js';

type Log = (text: string) => void;

/** The logs of the command and the tasks that are running on this thread, the innermost last. */
const logs: Log[] = [];

/** Sends the notices to `log` while `work` runs. Otherwise they go to standard error, which a job's worker forwards. */
export async function loggingKeptFiles<Result>(log: Log, work: () => Promise<Result>): Promise<Result> {
  logs.push(log);
  try {
    return await work();
  } finally {
    logs.splice(logs.lastIndexOf(log), 1);
  }
}

export function reportKeptFile(file: string, kept: string): void {
  const text = `splitbrain: ${shown(file)} had other content, which is kept in ${shown(kept)}`;
  const log = logs.at(-1);
  if (log === undefined) process.stderr.write(`${text}\n`);
  else log(text);
}
