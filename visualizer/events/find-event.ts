import { messageLabel, messageText } from '../../analysis/report/model/message-label.js';
import type { MessageLeg } from '../../analysis/report/model/messages.js';
import { describeOperation } from '../../analysis/report/model/operations.js';
import { perRun } from '../../analysis/report/model/protocol-views.js';
import type { RunModel } from '../../analysis/report/model/run-model.js';
import { parseSearch } from '../../analysis/report/model/search.js';
import { describeEvent } from '../../analysis/diagnosis/event-in-words.js';
import { stateBefore, variableChanges } from '../../analysis/report/model/variable-changes.js';
import { formatSeconds } from '../../base/format-time.js';
import { getOrInsert } from '../../base/maps.js';
import { formatPlain } from '../../engine/content/format-plain.js';
import { formatDuration, formatPath, parseDuration, type Plain } from '../../engine/index.js';
import { valueAt } from '../../engine/trace/changes.js';
import { clockText } from '../canvas/clock-text.js';
import { childrenOf, lineOf } from '../state/plain-tree.js';

type EventTest = (at: number) => boolean;

/**
 * Returns the position of the next event that a text finds, wrapping around. The text is a query for `parseSearch`, or
 * anything that the page prints about an event. If neither finds one, each word may be either.
 *
 * @param by 1 to search forwards from the position `from`, or -1 backwards
 */
export function findEvent(model: RunModel, text: string, from: number, by: 1 | -1): number | undefined {
  const next = (test: EventTest): number | undefined => {
    const { length } = model.events;
    for (let distance = 1; distance <= length; distance++) {
      const at = (from + by * distance + length) % length;
      if (test(at)) return at;
    }
    return undefined;
  };
  if (timeIn(text) !== undefined) return next(timeTest(model, text));
  const words = text.trim().split(/\s+/);
  const tests = words.map((word) => textTest(model, word));
  return next(textTest(model, text)) ?? (words.length > 1 ? next((at) => tests.every((test) => test(at))) : undefined);
}

/** Returns the time that a text such as `1.5s` or `0.391 234 s` names. A number without a unit may be a value in a message. */
export function timeIn(text: string): number | undefined {
  return /^\d[\d. ]*[a-zµ]+$/.test(text) ? parseDuration(withoutSpaces(text)) : undefined;
}

/** The page rounds most times, so `0.391s` also finds an event at 0.390 6 s. */
function timeTest({ timeOf }: RunModel, text: string): EventTest {
  const sought = withoutSpaces(text);
  const formats = [formatSeconds, formatDuration, clockText];
  return (at) => formats.some((format) => withoutSpaces(format(timeOf(at))) === sought);
}

function textTest(model: RunModel, text: string): EventTest {
  const { events, messages } = model;
  const query = parseSearch(text);
  // `x=1` must not find `x=12`.
  const phrase = new RegExp(RegExp.escape(singleSpaced(text)) + (/\d$/.test(text) ? '(?!\\d)' : ''), 'i');
  return (at) => {
    const event = events[at]!;
    const content = event.body ?? events[messages.sends.get(event.msg ?? -1) ?? -1]?.body;
    if (query?.(event, content, variableChanges(model, at)) === true) return true;
    return [...labelsOf(model, at), ...contentLabels(content)].some((label) => phrase.test(singleSpaced(label)));
  };
}

function labelsOf(model: RunModel, at: number): string[] {
  const { events, messages } = model;
  const leg = messages.begunBy.get(at) ?? messages.endedBy.get(at);
  return [
    describeEvent(events[at]!),
    ...(listedTexts(model).get(at) ?? []),
    ...(leg === undefined ? [] : messageLabels(model, leg)),
    ...changeLabels(model, at),
  ];
}

function messageLabels(model: RunModel, leg: MessageLeg): string[] {
  const { type, from, to } = leg;
  const { name, values } = messageLabel(model, leg);
  const routes = [`${type} ${from} → ${to}`, `${from} → ${to} ${type}`, pendingNames(model).get(leg.msg) ?? ''];
  return [...routes, `${name} ${values}`, messageText(model, leg)];
}

/** The names of messages among the pending events, such as `n1>n2 Vote#3`, by their numbers. */
const pendingNames = perRun(({ messages }) => {
  const links = Map.groupBy(
    messages.legs.filter(({ duplicate }) => !duplicate),
    ({ from, to, type }) => `${from}>${to} ${type}`,
  );
  return new Map([...links].flatMap(([link, legs]) => legs.map(({ msg }, i) => [msg, `${link}#${i + 1}`] as const)));
});

/** The lines of an event's details, such as `ref "c1#1.1"`. */
function contentLabels(content: Plain): string[] {
  return (childrenOf(content) ?? []).map(({ name, value }) => `${name} ${lineOf(value)}`);
}

/** The lines of the state panel, such as `votedFor null → "n2"`. */
function changeLabels(model: RunModel, at: number): string[] {
  const changes = variableChanges(model, at);
  if (changes.length === 0) return [];
  const before = stateBefore(model, model.events[at]!.node!, at);
  return changes.map(({ path, to }) => {
    const old = valueAt(before, path);
    const now = to === undefined ? 'removed' : formatPlain(to, 48);
    return `${formatPath(path.slice(1))} ${old === undefined ? '=' : `${formatPlain(old, 36)} →`} ${now}`;
  });
}

/** The lines of the story, the client history and the key steps, by the position of their event. */
const listedTexts = perRun(({ story, operations, marked, record, positionOf }) => {
  const texts = new Map<number, string[]>();
  const add = (at: number | undefined, text: string): void => void getOrInsert(texts, at ?? -1, () => []).push(text);
  for (const { at, text } of story) add(at, text);
  for (const operation of operations) {
    const text = `${marked.has(operation.invoke) ? '✗ ' : ''}${describeOperation(operation)}`;
    add(operation.beginsAt, text);
    add(operation.endsAt, text);
  }
  for (const { event, says } of record.explanation?.keySteps ?? []) add(positionOf(event), says);
  return texts;
});

const singleSpaced = (text: string): string => text.trim().replaceAll(/\s+/g, ' ');
const withoutSpaces = (text: string): string => text.replaceAll(/\s/g, '');
