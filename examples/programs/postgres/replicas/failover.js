import { setTimeout as sleep } from 'node:timers/promises';
import { poolOf } from './pool.js';

const [primary, standby] = [poolOf('db1'), poolOf('db2')];
const succeeds = (promise) =>
  promise.then(
    () => true,
    () => false,
  );

/** Stops all writes at the old primary, and throws unless the standby has the last of them. */
async function fence() {
  await primary.query('ALTER SYSTEM SET default_transaction_read_only = on');
  await primary.query('SELECT pg_reload_conf()');
  await primary.query(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity
    WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()`);
  const [{ position }] = (await primary.query('SELECT pg_current_wal_lsn() AS position')).rows;
  const [{ behind }] = (await standby.query('SELECT pg_last_wal_replay_lsn() < $1 AS behind', [position])).rows;
  if (behind) throw new Error('the standby is behind');
}

do await sleep(200);
while (await succeeds(primary.query('SELECT 1')));

if (process.env.FENCE === 'true') while (!(await succeeds(fence()))) await sleep(200);
while (!(await succeeds(standby.query('SELECT pg_promote() WHERE pg_is_in_recovery()')))) await sleep(200);
