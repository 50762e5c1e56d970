import { toJson } from '../../../../engine/content/plain.js';
import type { ClientRequest } from './client-text.js';
import { callCode, type Call } from './code.js';
import { isAboutAccess, isLogout, takeName } from './names.js';
import { isSentToLogin, type Attempt, type Rehearsal } from './rehearsal.js';

/** A request that may become a function of the client. */
export interface Proposal {
  readonly name: string;
  readonly method: string;
  /** The path, with `{…}` for each parameter. */
  readonly path: string;
  readonly hasPassword: boolean;
  /** The ways to send it, with the best first. */
  readonly variants: readonly Call[];
  /** Returns further variants that avoid an error. */
  repair?(failure: Attempt): Call[];
  /** Sequences of other requests, one of which may have to precede it. */
  readonly preludes: Proposal[][];
}

/** The requests that a document or a recording gives, once their set-up has run. */
export interface Proposals {
  readonly proposals: readonly Proposal[];
  readonly isLoggedIn: boolean;
  readonly notes: readonly string[];
}

/** The number of pairs grows with the square of these. */
const LISTED_MAX = { writes: 30, deletions: 10, reads: 10 };

/** Tries each request on the stored data that the set-up has left. */
export function tryRequests(
  rehearsal: Rehearsal,
  proposals: readonly Proposal[],
  isLoggedIn: boolean,
): { requests: ClientRequest[]; isLockedOut: boolean } {
  const { run } = rehearsal;
  const restore = run.failure === null ? run.state.save() : undefined;
  const stored = (): string | undefined =>
    run.failure === null ? JSON.stringify(toJson(run.state.read().tables as never)) : undefined;
  const initial = stored();
  const attempt = (proposal: Proposal, prelude: readonly Proposal[]): Attempt => {
    if (run.failure === null) restore!();
    rehearsal.unique++;
    for (const { variants } of prelude) rehearsal.attempt(...variants);
    const first = rehearsal.attempt(...proposal.variants);
    const repaired = first.error === null ? [] : (proposal.repair?.(first) ?? []);
    return repaired.length > 0 ? rehearsal.attempt(...repaired) : first;
  };
  const taken = new Set<string>();
  const names = new Map(proposals.map((one) => [one, takeName(one.name, taken)]));
  const room = { ...LISTED_MAX };
  const served = new Set<Proposal>();
  const refusals = new Map<Proposal, number>();
  const tried = (proposal: Proposal): ClientRequest => {
    let [result, after]: [Attempt, Proposal[]] = [attempt(proposal, []), []];
    for (const prelude of proposal.preludes) {
      if (result.error === null || !prelude.every((one) => served.has(one))) continue;
      const next = attempt(proposal, prelude);
      if (next.error === null) [result, after] = [next, prelude];
    }
    const { error, status, call } = result;
    const [code, isRead] = [callCode('request', call), proposal.method === 'GET'];
    if (error === null) served.add(proposal);
    else if (status === 401 || status === 403 || isSentToLogin(result)) refusals.set(proposal, status);
    return {
      name: names.get(proposal)!,
      code,
      isRead,
      changesData: !isRead && error === null && stored() !== initial,
      isUnique: /\bn\}/.test(code),
      after: after.map((one) => names.get(one)!),
      error,
      isListed:
        error === null &&
        !isLogout(proposal.method, proposal.path) &&
        room[isRead ? 'reads' : isDeletion(proposal) ? 'deletions' : 'writes']-- > 0,
    };
  };
  const requests = proposals.toSorted((a, b) => destructiveness(a) - destructiveness(b)).map(tried);
  // A login can succeed and still give no access. Status 403 then only means that the user lacks a role.
  const writes = proposals.filter((one) => one.method !== 'GET' && !one.hasPassword && !isAboutAccess(one.path));
  const unknown = writes.filter((one) => (refusals.get(one) ?? 403) !== 403);
  return {
    requests,
    isLockedOut: isLoggedIn ? unknown.length > writes.filter((one) => served.has(one)).length : refusals.size > 0,
  };
}

function isDeletion({ method, path }: Pick<Proposal, 'method' | 'path'>): boolean {
  return method === 'DELETE' || /delete|remove|revoke|leave/i.test(path);
}

/** Memory is not restored, and `run` sends all requests in order, so those that may spoil others come last. */
function destructiveness({ method, path, hasPassword }: Proposal): number {
  if (isLogout(method, path)) return 5;
  if (isDeletion({ method, path })) return path.includes('{') ? 2 + 1 / path.split('/').length : 4;
  return method === 'GET' ? 0 : hasPassword ? 3 : 1;
}
