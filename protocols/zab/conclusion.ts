import type { PicturedNode } from '../../engine/index.js';
import { includesMajority, sentences, type Conclusion } from '../parts/narration.js';
import { zxidAt } from './history.js';
import type { Zab } from './shape.js';
import { compareZxids, showZxid } from './zxid.js';

/** States who can commit new transactions, and how many nodes store the last delivered one. */
export const zabConclusion: Conclusion<Zab> = (nodes, _, { reachedBy, beforeCrashes }) => {
  const ids = nodes.map(({ id }) => id);
  const stored = storageText(nodes, [...nodes, ...beforeCrashes().flat()]);
  if (!ids.some((id) => includesMajority(reachedBy(id), ids)))
    return sentences('No majority can communicate, so no new write can be committed', stored);
  const leader = nodes.find(({ id, volatile }) => {
    if (volatile?.state !== 'leading' || volatile.phase !== 'broadcast') return false;
    const promised = nodes.filter(
      (one) => reachedBy(id).includes(one.id) && one.durable.acceptedEpoch === volatile.epoch,
    );
    return 2 * promised.length > nodes.length;
  });
  return sentences(
    leader
      ? `${leader.id} is the established leader of epoch ${leader.volatile!.epoch}`
      : 'No established leader has a majority, so new writes must wait',
    stored,
  );
};

/** @param witnesses states of the nodes, now or earlier, because `delivered` does not survive a crash */
function storageText(nodes: readonly PicturedNode<Zab>[], witnesses: readonly PicturedNode<Zab>[]): string | null {
  const index = Math.max(...witnesses.map(({ volatile }) => volatile?.delivered ?? 0));
  if (index === 0) return null;
  const zxid = zxidAt(witnesses.find(({ volatile }) => volatile?.delivered === index)!.durable.history, index);
  if (zxid === undefined) return null;
  const holders = nodes.filter(({ durable: { history } }) => {
    const own = zxidAt(history, index);
    return own ? compareZxids(own, zxid) === 0 : index < history.first;
  });
  const count = `${holders.length} of ${nodes.length} disks`;
  return 2 * holders.length > nodes.length
    ? `The history is delivered up to transaction ${showZxid(zxid)}, which a majority stores (${count})`
    : `Transaction ${showZxid(zxid)} was delivered, but is now on only ${count}`;
}
