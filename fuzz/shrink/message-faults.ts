import type { Fault, Micros } from '../../engine/index.js';
import { US_PER_SECOND } from '../../engine/time.js';
import type { SentMessage } from './written-out.js';

/** So long a fault lasts that is meant for one message. */
const INSTANT: Micros = 1;
const MESSAGE = /^net\.(latency|loss|duplicate) ((\S+)>(\S+) (.+)#\d+)$/;

/** The failure came before the message arrived. */
const TOO_LATE: Micros = 10 * US_PER_SECOND;

/**
 * What chance did to one message, as a fault at the moment at which it was sent. A choice is known by its number on its link, which changes
 * with each operation that is left out; a time stays.
 *
 * @param key of a choice, e.g. `net.latency n1>n2 AppendEntries#3`
 * @returns null for a choice about something else
 */
export function messageFault(key: string, messages: Readonly<Record<string, SentMessage>>): Fault | null {
  const [, label, name = '', from = '', to = '', type = ''] = MESSAGE.exec(key) ?? [];
  const sent = messages[name];
  if (sent === undefined) return null;
  const rule = label === 'latency' ? { latency: { constant: sent.took ?? TOO_LATE } } : { [label!]: 1 };
  return { do: 'link', from, to, types: [type], rule, at: sent.at, for: INSTANT };
}

/**
 * The way back: the choice that loses or doubles the one message which a fault of an instant has struck. A message that is late stays a fault,
 * which says how late.
 *
 * @returns null for any other fault
 */
export function messageChoice(
  fault: Fault,
  messages: Readonly<Record<string, SentMessage>>,
): { readonly label: 'loss' | 'duplicate'; readonly key: string } | null {
  if (fault.do !== 'link' || fault.for !== INSTANT) return null;
  const { from, to, types, rule, at } = fault;
  const label = rule.loss === 1 ? 'loss' : rule.duplicate === 1 ? 'duplicate' : null;
  if (label === null) return null;
  const struck = Object.entries(messages).flatMap(([name, sent]) => {
    const key = `net.${label} ${name}`;
    const [, , , sender, receiver, type = ''] = MESSAGE.exec(key) ?? [];
    return sent.at === at && sender === from && receiver === to && (types?.includes(type) ?? true) ? [key] : [];
  });
  return struck.length === 1 ? { label, key: struck[0]! } : null;
}
