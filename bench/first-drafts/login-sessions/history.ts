// The rules for tokens. A model would say more, but a reset ties all sessions of a user together, which makes the
// search for a linearization too slow.
import type { HistoryFunction } from 'splitbrain/scenarios';
import type { Token } from './shape.js';

type Operation = Parameters<HistoryFunction>[0][number];
type Violation = { message: string; operations: Operation[] } | null;

/** Each request has only some of these arguments. */
function argsOf({ args }: Operation): { key: string; password: string; device: number; token: Token } {
  return args as unknown as ReturnType<typeof argsOf>;
}

function isAccepted({ outcome, output }: Operation): boolean {
  return outcome === 'ok' && output !== false;
}

/**
 * Returns the completed resets that must have taken effect after the login. A reset to "blue" follows a login with "red"
 * even if the two overlap, unless a reset back to "red" can have come between them.
 */
function resetsAfter(login: Operation, resets: readonly Operation[]): Operation[] {
  const { key, password } = argsOf(login);
  const own = resets.filter((reset) => argsOf(reset).key === key);
  const enabling = own.filter((reset) => argsOf(reset).password === password && reset.call < login.return);
  return own.filter((reset) => isAccepted(reset) && enabling.every((other) => other.return < reset.call));
}

/** @param served The accepted operations of one session, in the order of their invocations */
function checkSession(session: number, served: readonly Operation[], resets: readonly Operation[]): Violation {
  const login = served.find(({ f }) => f === 'login');
  const uses = served.filter(({ f }) => f === 'validate' || f === 'refresh');
  if (login === undefined) {
    return uses.length === 0 ? null : { message: `session ${session} is in use without a login`, operations: uses };
  }
  for (const end of [...served.filter(({ f }) => f === 'logout'), ...resetsAfter(login, resets)]) {
    const late = [login, ...uses].find(({ call }) => call > end.return);
    if (late) return { message: `session ${session} is accepted after ${end.f}`, operations: [end, late] };
  }
  const refreshes = new Map<number, Operation>();
  for (const refresh of uses.filter(({ f }) => f === 'refresh')) {
    const { serial } = argsOf(refresh).token;
    const earlier = refreshes.get(serial);
    if (earlier) return { message: `a token of session ${session} is refreshed twice`, operations: [earlier, refresh] };
    refreshes.set(serial, refresh);
  }
  return null;
}

/** A session is accepted only from its login to a logout or a reset, and each token is refreshed at most once. */
export const spentTokensStaySpent: HistoryFunction = (operations) => {
  const resets = operations.filter(({ f, outcome }) => f === 'resetPassword' && outcome !== 'failed');
  const sessions = new Map<number, Operation[]>();
  for (const operation of operations) {
    if (operation.f === 'resetPassword' || !isAccepted(operation)) continue;
    const { device, token } = argsOf(operation);
    const session = operation.f === 'login' ? device : token.session;
    sessions.set(session, [...(sessions.get(session) ?? []), operation]);
  }
  for (const [session, served] of sessions) {
    const violation = checkSession(session, served, resets);
    if (violation) return violation;
  }
  return null;
};
