import type { PartySilence, UnknownOutcome } from '../../engine/clients/operation-ledger.js';
import type { Trouble } from '../../engine/control/aftermath.js';
import type { Micros } from '../../engine/index.js';
import { errorKey } from '../wording/warning-text.js';

/** A redirect or Misdirected Request, with which a node sends clients elsewhere. */
const REFERRAL_STATUS = /\bstatus (code )?(30[1278]|421)\b/;
/** A follower may refuse with one of these and any text, but so may a server in trouble. */
const AMBIGUOUS_STATUS = /\bstatus (code )?(40[0359]|503)\b/;

/** Recognizes the HTTP statuses with which followers refuse clients. A client declares any other refusal as `definite`. */
export class FollowerRefusals {
  /** The errors that nodes give although they have never served the request, so that no fault has changed them. */
  private readonly usual: ReadonlySet<string>;

  constructor(private readonly trouble: Pick<Trouble, 'silences' | 'unknown'>) {
    const neverServing = trouble.silences.filter(({ isClient, hasAnswered }) => !isClient && !hasAnswered);
    const errors = neverServing.map((silence) => this.lastOutcomeOf(silence)?.error ?? '');
    this.usual = new Set(errors.filter((error) => AMBIGUOUS_STATUS.test(error)).map(errorKey));
  }

  includes({ error }: UnknownOutcome): boolean {
    return REFERRAL_STATUS.test(error) || (this.usual.size > 0 && this.usual.has(errorKey(error)));
  }

  /** True if a node only refuses, or a client has only met such nodes, while another one has served since a time. */
  explains(silence: PartySilence, quietSince: Micros): boolean {
    if ((silence.answeredElsewhereAt ?? -1) < quietSince) return false;
    const last = this.lastOutcomeOf(silence);
    return last !== undefined && this.includes(last);
  }

  private lastOutcomeOf({ request, party }: PartySilence): UnknownOutcome | undefined {
    return this.trouble.unknown.findLast(
      (outcome) => outcome.request === request && (outcome.node === party || outcome.client === party),
    );
  }
}
