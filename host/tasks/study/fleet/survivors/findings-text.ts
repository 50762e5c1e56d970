import { many } from '../../../../../analysis/report/text/layout.js';
import type { QuorumCounterexample, QuorumFindings } from './test-quorums.js';

/** Returns the note that says what the count of a protocol relies on. */
export function findingsNote(name: string, findings: QuorumFindings): string {
  const { members, isDeclared, tried, sampledFrom, shortfalls, excesses, unclear } = findings;
  if (tried === 0) return `the quorums of ${name} with ${many(members, 'replica')} could not be tested`;
  const sets = sampledFrom === undefined ? many(tried, 'set') : `a sample of ${tried} of ${many(sampledFrom, 'set')}`;
  const test = `${sets} of survivors among ${many(members, 'replica')}`;
  const agrees = shortfalls.length + excesses.length + unclear.length === 0;
  if (isDeclared && agrees) return `the quorums that ${name} declares held in a test of ${test}`;
  if (isDeclared)
    return `the quorums that ${name} declares did not hold, so the calculated uptime uses the service seen with ${test}`;
  return `${name} declares no quorum, so the calculated uptime uses the service seen with ${test}${agrees ? ': that of a majority' : ''}`;
}

export function shortfallText({ isDeclared, shortfalls, tried }: QuorumFindings): string | null {
  const [first] = shortfalls;
  if (!isDeclared || first === undefined) return null;
  return `a declared quorum was not enough in ${shortfalls.length} of ${triedText(tried)}; ${exampleText(first, 'went unserved')}`;
}

export function excessText({ isDeclared, excesses, tried }: QuorumFindings): string | null {
  const first = excesses.at(-1);
  if (!isDeclared || first === undefined) return null;
  return `requests were served without the declared quorum in ${excesses.length} of ${triedText(tried)}; ${exampleText(first, 'succeeded')}`;
}

export function doubtText({ unclear, tried }: QuorumFindings): string | null {
  const [first] = unclear;
  if (tried === 0) return 'a run without faults served nothing, so it is unknown which sets of survivors can serve';
  if (first === undefined) return null;
  return `two test runs disagreed, or one ended early, in ${unclear.length} of ${triedText(tried)}, such as with ${first.join(', ')} down`;
}

export function startText({ neededToStart }: QuorumFindings): string | null {
  if (neededToStart === undefined) return null;
  return `service continues without ${neededToStart.join(', ')}, but does not start, and some machines are down when the trace begins`;
}

function triedText(tried: number): string {
  return `${many(tried, 'set')} of survivors`;
}

function exampleText({ down, requests }: QuorumCounterexample, outcome: string): string {
  return `with ${down.join(', ') || 'no node'} down, ${requests.join(' and ')} ${outcome}`;
}
