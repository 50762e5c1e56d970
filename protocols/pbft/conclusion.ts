import { sentences, subject, type Conclusion } from '../parts/narration.js';
import { faultyMax, quorumOf } from './certificates.js';
import type { Pbft } from './shape.js';

/** States how far the honest replicas have come, and which assumption of PBFT no longer holds. */
export const pbftConclusion: Conclusion<Pbft> = (nodes, _, { byzantine, wiped, reachedBy, beforeCrashes }) => {
  const honest = nodes.filter(({ id }) => !byzantine.includes(id));
  const last = Math.max(0, ...honest.map(({ durable }) => durable.lastExecuted));
  const ahead = honest.filter(({ durable }) => durable.lastExecuted === last).map(({ id }) => id);
  // A replica that has forgotten its votes can contradict them, just like a Byzantine one.
  const faulty = new Set([...byzantine, ...wiped]).size;
  const [f, quorum] = [faultyMax(nodes.length), quorumOf(nodes.length)];
  const hasQuorum = honest.some((hub) => honest.filter(({ id }) => reachedBy(hub.id).includes(id)).length >= quorum);
  const earlier = beforeCrashes()
    .flat()
    .filter(({ id }) => !byzantine.includes(id));
  const highest = Math.max(last, ...earlier.map(({ durable }) => durable.lastExecuted));
  const executed =
    highest > last
      ? `Number ${highest} was executed, but every honest replica that executed it has been wiped`
      : last === 0
        ? 'No honest replica has a record of an executed request'
        : `The honest ${subject(ahead, 'has', 'have')} executed the log up to number ${last}`;
  if (faulty > f)
    return sentences(
      executed,
      `PBFT is safe with at most ${f} of ${nodes.length} replicas Byzantine or wiped, not ${faulty}`,
    );
  return sentences(
    executed,
    hasQuorum ? null : `Progress is guaranteed only once ${quorum} honest replicas can communicate`,
  );
};
