import type { ProgramTrouble } from '../../engine/programs/wait.js';
import { formatDuration } from '../../engine/time.js';
import { forbids, type Warning } from '../wording/warning.js';
import type { Scenario } from '../schema/scenario.js';

const SHOWN_MAX = 3;

const ACCEPTED = 'lost commits';
const ANSWERS =
  '. If no commit may be lost, add strict: [lost-commit]; ' +
  `if the loss is accepted, add notChecked: { ${ACCEPTED}: "the standby is asynchronous" }`;

/**
 * Returns a warning for each server that has acknowledged commits which the current primary does not have. Asynchronous
 * replication loses commits by design, so the scenario must say whether that is accepted.
 */
export function lostCommits({ lostCommits: all = [] }: ProgramTrouble, scenario: Scenario): Warning[] {
  const isAnswered = forbids(scenario, 'lost-commit') || scenario.notChecked?.[ACCEPTED] !== undefined;
  return Array.from(
    Map.groupBy(all, ({ node }) => node),
    ([node, lost]): Warning => {
      const { lostAt: time, primary } = lost[0]!;
      const commits = lost.map((one) => ({ time: one.time, lsn: one.lsn, statement: one.statement }));
      const shown = commits.slice(0, SHOWN_MAX).map((one) => `${one.statement} at ${formatDuration(one.time)}`);
      const list = shown.join(', ') + (lost.length > SHOWN_MAX ? `, and ${lost.length - SHOWN_MAX} more` : '');
      const count = lost.length === 1 ? 'a commit' : `${lost.length} commits`;
      const lack = node === primary ? 'it no longer has' : `the current primary, ${primary}, does not have`;
      const message = `${node} acknowledged ${count} that ${lack}: ${list}`;
      const warning: Warning = { kind: 'lost-commit', message, cause: 'failover', node, time, commits };
      return isAnswered ? warning : { ...warning, message: message + ANSWERS, isQuestion: true };
    },
  );
}
