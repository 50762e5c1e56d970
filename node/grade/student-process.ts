import { Pool } from '../pool/pool.js';
import { terminalOf } from '../terminal.js';
import { GIVE_UP_MS, MEMORY_MAX } from './limits.js';
import type { Assignment, Finding } from './assignment.js';
import { judgeStudent } from './grade-student.js';

/**
 * The process that judges one student's file, so that whatever the file does happens to no other. `grade` hears of each finding at
 * once, and ends the process after the last one.
 */

const LOOK_EVERY_MS = 250;
const silent = { write: () => {} };

function tell(finding: Finding): void {
  process.send!(finding);
}

/** Ends the work on a file that takes too much. */
function watch(): void {
  const { user, system } = process.cpuUsage();
  const seconds = GIVE_UP_MS / 1_000;
  if ((user + system) / 1_000 > GIVE_UP_MS) giveUp(`takes more than ${seconds} s of a processor's time`);
  else if (process.memoryUsage.rss() > MEMORY_MAX) giveUp(`needs more than ${MEMORY_MAX / 1e9} GB of memory`);
}

function giveUp(why: string): void {
  clearInterval(watching);
  tell({ kind: 'refused', why });
  tell({ kind: 'done' });
}

const watching = setInterval(watch, LOOK_EVERY_MS);
// Upon Ctrl-C, `grade` decides what ends.
process.on('SIGINT', () => {});
process.on('disconnect', () => process.kill(process.pid, 'SIGKILL'));
process.on('message', (assignment: Assignment) => {
  const terminal = terminalOf({ stdout: silent, stderr: silent, env: {} });
  const context = { terminal, pool: new Pool(() => {}), interrupted: () => false };
  judgeStudent(assignment, context, tell).then(
    () => tell({ kind: 'done' }),
    (error: unknown) => giveUp(`cannot be judged, by a bug of splitbrain: ${String((error as Error).stack)}`),
  );
});
