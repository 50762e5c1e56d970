import { US_PER_MS, type Micros } from '../../../../../engine/time.js';
import { SUPERUSER } from '../real/catalog.js';
import type { Member } from './member.js';
import { lsnOf, segmentStart } from './messages.js';
import type { Standby } from './standby.js';
import { STAGES, type WalSenders } from './wal-senders.js';

/** The process ids of WAL senders follow that of the WAL receiver, far above the numbers of sessions. */
const RECEIVER_PID = 1_000_000;
const SUPERUSER_OID = 10;

/**
 * Returns the values that the functions and views of `real/replication-catalog.ts` show.
 * @param standby stays defined after a promotion, when the real functions also keep their last values
 * @param bootTime the wall time at which the monotonic clock was 0
 */
export function replicationStatus(
  member: Member,
  senders: WalSenders,
  standby: Standby | undefined,
  bootTime: Micros,
): object {
  const { log, flushed, settings } = member;
  const committedAt = standby && lastCommitTime(member);
  return {
    settings,
    inserted: lsnOf(log.length),
    flushed: lsnOf(flushed),
    pg_stat_replication: senderRows(senders, bootTime),
    ...(standby && {
      received: receivedLsn(member),
      replayed: lsnOf(member.volatile.replayed),
      replayedCommit: committedAt && timestamp(committedAt),
      isPaused: standby.replayer.isPaused,
      pg_stat_wal_receiver: receiverRows(member, standby, bootTime),
    }),
  };
}

/** Returns the exposed state. It changes only in the node's own steps, so the primary shows the lag too. */
export function exposedStatus(member: Member): object {
  const { role, timeline: term, peers } = member;
  if (role === 'standby') return { role, term, lag: lagOf(member), position: lsnOf(member.volatile.replayed) };
  const lags = member === peers.primary ? peers.members.filter((one) => one.role === 'standby').map(lagOf) : [];
  return { role, term, ...(lags.length > 0 && { standbyLag: Math.max(...lags) }), position: lsnOf(member.flushed) };
}

/** The WAL receiver does not look at the disk. It asks for the last segment again, and reports only new entries. */
function receivedLsn({ role, flushed, volatile }: Member): string | null {
  const position = role === 'standby' ? flushed : volatile.replayed;
  if (volatile.receiver === 'has synced') return lsnOf(position);
  return volatile.receiver === 'started' ? lsnOf(segmentStart(position)) : null;
}

/** Returns the number of the current primary's commits that a standby does not show. */
function lagOf(standby: Member): number {
  const { log, flushed } = standby.peers.primary;
  let lag = 0;
  for (let entry = log[flushed - 1]; entry !== undefined; entry = entry.previous) {
    if (entry.position <= standby.volatile.replayed && standby.has(entry)) break;
    if (entry.committedAt !== undefined) lag++;
  }
  return lag;
}

function lastCommitTime({ log, volatile }: Member): Micros | undefined {
  let entry = log[volatile.replayed - 1];
  while (entry !== undefined && entry.committedAt === undefined) entry = entry.previous;
  return entry?.committedAt;
}

function senderRows(senders: WalSenders, bootTime: Micros): object[] {
  const synchronous = senders.synchronous();
  return Array.from(senders.all, (sender, i) => {
    const { socket, progress, lag } = sender;
    const priority = senders.priorityOf(sender);
    const byPriority = synchronous.includes(sender) ? 'sync' : 'potential';
    const state = senders.standbyNames.method === 'any' ? 'quorum' : byPriority;
    const stages = STAGES.flatMap((stage): [string, unknown][] => [
      [`${stage}_lsn`, lsnOf(progress[stage])],
      [`${stage}_lag`, lag[stage] === undefined ? null : `${lag[stage] / US_PER_MS} ms`],
    ]);
    return {
      pid: RECEIVER_PID + 1 + i,
      usesysid: SUPERUSER_OID,
      usename: SUPERUSER,
      application_name: sender.name,
      client_addr: socket.remoteAddress?.replace('::ffff:', ''),
      client_port: socket.remotePort,
      backend_start: timestamp(bootTime + sender.startedAt),
      backend_xmin: sender.xmin,
      state: 'streaming',
      sent_lsn: lsnOf(sender.sent),
      ...Object.fromEntries(stages),
      sync_priority: priority,
      sync_state: priority === 0 ? 'async' : state,
      reply_time: timestamp(bootTime + sender.heardAt),
    };
  });
}

function receiverRows(member: Member, { upstream, start }: Standby, bootTime: Micros): object[] {
  if (upstream.connected === undefined) return [];
  const [heardAt, written] = [timestamp(bootTime + upstream.heardAt), lsnOf(member.log.length)];
  const row = {
    pid: RECEIVER_PID,
    status: 'streaming',
    receive_start_lsn: lsnOf(start.position),
    receive_start_tli: start.timeline,
    written_lsn: written,
    flushed_lsn: receivedLsn(member),
    received_tli: member.timeline,
    last_msg_send_time: heardAt,
    last_msg_receipt_time: heardAt,
    latest_end_lsn: written,
    latest_end_time: heardAt,
    sender_host: upstream.connected.host,
    sender_port: upstream.connected.port,
    conninfo: member.settings.primary_conninfo,
  };
  return [row];
}

function timestamp(time: Micros): string {
  const micros = String(Math.floor(time) % US_PER_MS).padStart(3, '0');
  return new Date(Math.floor(time / US_PER_MS)).toISOString().replace('Z', `${micros}Z`);
}
