import { getOrInsert } from '../../../base/maps.js';
import type { Cells } from '../table/cells.js';
import { headingOf } from '../table/table.js';
import { unitOfWord } from '../time/units.js';

/**
 * The headings that suggest a role. A heading is compared after its filler words have been removed, so the name `start`
 * also matches `Outage Start Time (UTC)`, and the empty name matches `timestamp`.
 */
export interface Vocabulary {
  /** In order of preference. */
  readonly names: readonly string[];
  readonly isFiller: (word: string) => boolean;
}

const HEADING_CHARS_MAX = 100;

const TIME_FILLER =
  /^(time|timestamp|stamp|date|datetime|dt|ts|at|on|in|of|utc|gmt|local|iso|unix|epoch|outage|incident|event|failure|fault|problem|prob|impact|downtime|total|dd|hh|mm|ss)$/;
const NODE_FILLER = /^(id|name|number|no|num|label|affected|failed|friendly)$/;
const OTHER_FILLER = /^(%|percent|pct|node|host|machine|service|new|current|probe|incident|outage|check)$/;

export function vocabulary(filler: RegExp, ...lists: readonly string[]): Vocabulary {
  const isFiller = (word: string): boolean =>
    filler.test(word) || (filler === TIME_FILLER && unitOfWord(word) !== undefined);
  return { names: lists.flatMap((list) => list.split(', ')), isFiller };
}

export const STARTS = vocabulary(TIME_FILLER, 'start, started, starts, begin, began, begins, from, since');
/** These headings mean a start only if the column holds times. */
export const WEAK_STARTS = vocabulary(
  TIME_FILLER,
  'failed, down, went down, opened, open, detected, triggered, occurred, reported, created',
);
export const ENDS = vocabulary(TIME_FILLER, 'end, ended, ends, stop, stopped, finish, finished, to, until');
export const WEAK_ENDS = vocabulary(
  TIME_FILLER,
  'recovered, recovery, restored, restoration, repaired, repair, fixed, up, back up',
  'resolved, resolution, closed, close, cleared',
);
export const DURATIONS = vocabulary(
  TIME_FILLER,
  'duration, length, lasted, elapsed, down, ttr, to repair, repair, recovery, resolution, span',
  '',
);
export const TIMES = vocabulary(
  TIME_FILLER,
  '',
  'checked, check, observed, sample, sampled, recorded, changed, clock, when, t',
);
export const NODES = vocabulary(
  NODE_FILLER,
  'node, host, machine, server, instance, device, vm, pod, target, serial, asset, cmdb ci, configuration item',
  'component, service, monitor, endpoint, url, ip, address, addr, system, site, resource, app, application, key',
  '',
);
export const STATES = vocabulary(
  OTHER_FILLER,
  'up, is up, available, is available, availability, online, healthy, alive, reachable, ok, success',
  'down, is down, failed, failure, offline',
  'state, status, health, event, event type, type, action, result, value, status code',
);
export const SEVERITIES = vocabulary(
  OTHER_FILLER,
  'share, fraction, severity, impact, status, impact level, severity level',
);
export const CAUSES = vocabulary(
  OTHER_FILLER,
  'cause, root cause, reason, cause category, failure type, fault type, category',
);

/** The headings of a latency, in order of preference. A table with several statistics is read by its typical value. */
export const LATENCIES: readonly RegExp[] = [
  /^(one way )?(latency|rtt|round trip( time)?|ping( time)?|delay|ms)( (in )?\S{1,12}s| s)?$/,
  /^(?=.*\b(latency|rtt|round trip|ping|delay|ms)\b).*\b(avg|average|mean|median|p50)\b|^(avg|average|mean|median|p50)$/,
];

/** True if a heading or the name of a metric says that its times are those of round trips. */
export function namesRoundTrip(heading: string): boolean {
  const words = headingOf(heading);
  return /\b(s?rtts?|round ?trip|pings?|icmp)\b/.test(words) && !/\b(one ?way|half)\b/.test(words);
}

/** Returns the columns whose heading is in the vocabulary, best first. */
export function matchingColumns(headings: Cells, words: Vocabulary): number[] {
  const ranked = headings.flatMap((heading, column) => {
    // A JSON path can also match, less well, by its last keys.
    const keys = heading.split('.').slice(-4);
    const ranks = keys.map((_, first) => {
      const stem = stemOf(first === 0 ? heading : keys.slice(first).join('.'), words);
      const index = stem === null || (stem === '' && first > 0) ? -1 : words.names.indexOf(stem);
      return index < 0 ? Infinity : index + first / 10;
    });
    const rank = Math.min(...ranks);
    return rank === Infinity ? [] : [{ column, rank }];
  });
  return ranked.sort((a, b) => a.rank - b.rank).map(({ column }) => column);
}

/** Removes the words that join a unit to the rest, as in `minutes and seconds` or `per day`. */
function withoutUnitLinks(heading: string): string {
  return heading.replaceAll(/ (?:and|or|per) (?=(\p{L}+))/giu, (link, word: string) =>
    unitOfWord(word.toLowerCase()) === undefined ? link : ' ',
  );
}

/** Each format looks for each of its roles in each possible header, so the words of a heading are cached. */
const knownWords = new Map<string, readonly string[]>();
const KNOWN_HEADINGS_MAX = 10_000;

/** Removes the filler words from a heading. Returns null for a heading that has no words. */
export function stemOf(heading: string, { isFiller }: Vocabulary): string | null {
  if (heading.length > HEADING_CHARS_MAX) return null;
  if (knownWords.size >= KNOWN_HEADINGS_MAX) knownWords.clear();
  const words = getOrInsert(knownWords, heading, () => wordsOf(heading));
  return words[0] === '' ? null : words.filter((word) => !isFiller(word)).join(' ');
}

function wordsOf(heading: string): string[] {
  return headingOf(withoutUnitLinks(heading))
    .replace(/^(start|end|stop|begin|recovery|repair|host|node|server|machine)(time|date|name|id)\b/, '$1 $2')
    .replace(/\b(?:ip(?: ?v[46])?|mac|network)(?: ?addr(?:ess)?)\b/, 'ip')
    .replace(/^(node|host|machine|server|device|instance|target) (?:ip|address|addr|url)$/, 'ip')
    .replace(/^(node|host|component|service|machine|server|system)s\b/, '$1')
    .split(' ');
}

/** Returns the columns whose headings suggest that they name nodes, most specific first. */
export function nodeColumns(headings: Cells): number[] {
  // A heading such as "id" identifies the row.
  return matchingColumns(headings, NODES).filter(
    (column) => stemOf(headings[column]!, NODES) !== '' || /name/i.test(headings[column]!),
  );
}
