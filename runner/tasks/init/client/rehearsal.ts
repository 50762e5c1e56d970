import { shorten } from '../../../../engine/content/format-plain.js';
import type { SteeredRun } from '../../../../engine/control/steered-run.js';
import { ms, type Micros } from '../../../../engine/time.js';
import { callCode, isObject, literal, member, SETUP, type Call, type Code, type Text } from './code.js';
import { takeName } from './names.js';
import type { HttpReply } from './reply-values.js';

export interface Attempt extends HttpReply {
  readonly call: Call;
  /** Null for a success. */
  readonly error: string | null;
}

interface Evaluation {
  readonly value?: unknown;
  readonly setup?: unknown;
  readonly error?: string;
  readonly status?: number;
}

/** A header that may overcome a refusal. */
interface Offer {
  readonly session: Code | undefined;
  readonly name: string;
  readonly value: Text;
  triesLeft: number;
}

const PAUSE: Micros = ms(1);
const AFTERMATH: Micros = ms(10);
const OFFER_TRIES_MAX = 4;
const ERROR_CHARS_MAX = 240;
const COMPLAINT = /invalid|error|fail|not found|denied|unauthori|required|missing/i;
const WRONG_ORIGIN = /origin|cross-site/i;

/** Sends requests to a simulated application, and collects the statements of a set-up that is known to work. */
export class Rehearsal {
  setupDuration: Micros = 0;
  /** The value of `n`. */
  unique = 111;
  private setup: unknown = { headers: {}, cookies: {} };
  /** Each statement, with the assignments that read its reply. */
  private readonly steps: { code: string; attempt?: Attempt; saved: Map<string, Code> }[] = [];
  private readonly names = new Set(['headers', 'cookies']);
  private readonly offers: Offer[] = [];

  /**
   * @param origins the origins that the application may trust
   * @param fatal the errors of the requests that have ended a rehearsal, which are not sent again
   */
  constructor(
    readonly run: SteeredRun,
    readonly variables: ReadonlyMap<string, string>,
    readonly origins: Set<string>,
    private readonly fatal: Map<string, string>,
  ) {}

  /** The requests of the set-up so far. */
  get prepared(): Attempt[] {
    return this.steps.flatMap(({ attempt }) => attempt ?? []);
  }

  get statements(): string[] {
    const lines = this.steps.flatMap(({ code, saved }) => [
      `${saved.size > 0 ? 'reply = ' : ''}${code};`,
      ...[...saved].map(([from, to]) => `${to.source} = ${from};`),
    ]);
    return this.steps.some(({ saved }) => saved.size > 0) ? ['let reply;', ...lines] : lines;
  }

  /** Sends the variants of a request until one succeeds. Returns that one, or else the first. */
  attempt(...variants: readonly Call[]): Attempt {
    return this.firstSuccess(variants, false);
  }

  /** Like `attempt`, and adds a success to the set-up. */
  prepare(...variants: readonly Call[]): Attempt {
    return this.firstSuccess(variants, true);
  }

  /** Adds an asynchronous expression to the set-up, and returns its error. */
  perform(code: string): string | undefined {
    this.steps.push({ code: `await ${code}`, saved: new Map() });
    return this.apply(code).error;
  }

  assign(to: Code, value: unknown): Code {
    const code = `${to.source} = ${literal(value)}`;
    if (this.steps.at(-1)?.code !== code && this.apply(code).error === undefined)
      this.steps.push({ code, saved: new Map() });
    return to;
  }

  setHeader(session: Code | undefined, name: string, value: unknown): void {
    this.assign(member(member(session ?? SETUP, 'headers'), name), value);
  }

  /** Returns a new field of `context.setup`. */
  field(name: string): Code {
    return member(SETUP, takeName(name, this.names));
  }

  /** Keeps a value of a prepared request's reply. Returns undefined if the reply does not have it. */
  save(attempt: Attempt, { source }: Code, name: string): Code | undefined {
    const saved = this.steps.find((step) => step.attempt === attempt)?.saved;
    if (saved?.has(source) === false && (this.evaluate(source, attempt).value ?? null) !== null) {
      saved.set(source, this.field(name));
      this.apply(`${saved.get(source)!.source} = ${source}`, attempt);
    }
    return saved?.get(source);
  }

  cookieNames(session = SETUP): string[] {
    return Object.keys(this.evaluate(member(session, 'cookies').source).value ?? {});
  }

  /** Proposes a header, which joins the set-up if it turns out to overcome a status 401 or 403. */
  offer(session: Code | undefined, name: string, value: Text): void {
    this.offers.push({ session, name, value, triesLeft: OFFER_TRIES_MAX });
  }

  private firstSuccess(variants: readonly Call[], isKept: boolean): Attempt {
    let first: Attempt | undefined;
    for (const call of new Map(variants.map((one) => [callCode('send', one), one])).values()) {
      const from = this.run.now;
      const [attempt, setup] = this.negotiate(call);
      first ??= attempt;
      if (this.fatal.has(callCode('send', call))) return attempt;
      if (attempt.error !== null) continue;
      if (isKept) {
        this.setup = setup;
        this.setupDuration += this.run.now - from;
        this.steps.push({ code: `await ${callCode('send', attempt.call)}`, attempt, saved: new Map() });
      }
      return attempt;
    }
    return first!;
  }

  /** Sends a request, and repeats it with other headers if it is refused. */
  private negotiate(call: Call): [Attempt, setup: unknown] {
    let result = this.send(call);
    const retry = (name: string, value: Text, isBetter: (attempt: Attempt) => boolean): boolean => {
      const [setup, length] = [this.setup, this.steps.length];
      const isShared = call.session?.source.startsWith(SETUP.source) ?? true;
      if (isShared) this.setHeader(call.session, name, value);
      const next = this.send(isShared ? call : { ...call, headers: { ...call.headers, [name]: value } });
      if (isBetter(next[0])) result = next;
      else [this.setup, this.steps.length] = [setup, length];
      return result === next;
    };
    const isTrusted = ({ status, error }: Attempt): boolean => status !== 403 || !WRONG_ORIGIN.test(error!);
    for (const origin of this.origins) if (!isTrusted(result[0])) retry('origin', origin, isTrusted);
    for (const offer of this.offers) {
      const { status } = result[0];
      if (![401, 403, 419].includes(status) || offer.session !== call.session || offer.triesLeft-- <= 0) continue;
      if (
        retry(
          offer.name,
          offer.value,
          (next) =>
            ![0, 401, 429, status].includes(next.status) &&
            next.status < 500 &&
            (next.status !== 403 || status !== 401),
        )
      )
        for (const other of this.offers)
          if (other.name === offer.name && other.session === offer.session) other.triesLeft = 0;
    }
    return result;
  }

  private send(call: Call): [Attempt, setup: unknown] {
    const { run, fatal } = this;
    const [code, wasRunning] = [callCode('send', call), run.failure === null];
    const {
      value,
      setup,
      error,
      status = 0,
    }: Evaluation = fatal.has(code) ? { error: fatal.get(code)! } : this.evaluate(code);
    // A crash can follow the reply.
    if (run.failure === null && call.method !== 'GET') run.advanceTo(run.now + AFTERMATH);
    if (wasRunning && run.failure !== null) fatal.set(code, run.failure);
    const reply = (value as HttpReply | undefined) ?? { status, headers: {}, body: '' };
    const problem = error ?? hiddenError(reply, call);
    return [{ ...reply, call, error: problem && shorten(problem.replace(/\s+/g, ' '), ERROR_CHARS_MAX) }, setup];
  }

  private apply(code: string, reply?: HttpReply): Evaluation {
    const from = this.run.now;
    const evaluation = this.evaluate(code, reply);
    this.setup = evaluation.setup ?? this.setup;
    this.setupDuration += this.run.now - from;
    return evaluation;
  }

  private evaluate(code: string, reply?: HttpReply): Evaluation {
    const { run, setup, unique } = this;
    if (run.failure !== null) return { error: 'not tried, because an earlier request has ended the run' };
    const at = run.now + PAUSE;
    const args = { json: JSON.stringify({ code, setup, reply, n: unique }) };
    run.schedule({ at, client: 'c1', request: 'evaluate', args, target: run.targets[0]! });
    const [answer] = run.awaitReplies(at);
    if (typeof answer?.result === 'string') return JSON.parse(answer.result) as Evaluation;
    return { error: run.failure ?? answer?.error ?? 'no answer' };
  }
}

export function isSentToLogin({ status, headers }: HttpReply): boolean {
  return status >= 300 && /\/(log|sign)[-_]?in\b/i.test(headers['location'] ?? '');
}

/** Counts the segments of the path to which a reply redirects. */
export function redirectDepth({ status, headers }: HttpReply): number | undefined {
  const path = status >= 300 ? headers['location']?.replace(/^\w+:\/\/[^/]*|[?#].*/g, '') : undefined;
  return path?.split('/').filter(Boolean).length;
}

/** Recognizes a failure with a status below 400: a redirect to the login page or back to a list, or an error in the body. */
function hiddenError(reply: HttpReply, call: Call): string | null {
  if ((isSentToLogin(reply) && !call.isSentToLogin) || (redirectDepth(reply) ?? Infinity) < (call.redirectDepth ?? 0))
    return `status ${reply.status}: redirected to ${reply.headers['location']}`;
  const { errors, error, ok, success, status, code, msg, message } = isObject(reply.body)
    ? reply.body
    : ({} as Record<string, unknown>);
  const hasFailed =
    (Array.isArray(errors) && errors.length > 0) ||
    Boolean(error) ||
    ok === false ||
    success === false ||
    status === 'error' ||
    (Boolean(code) && COMPLAINT.test(String(msg ?? message)));
  return hasFailed ? `status ${reply.status}: ${JSON.stringify(reply.body)}` : null;
}
