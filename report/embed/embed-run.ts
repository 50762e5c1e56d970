import type { RunRecord, TraceEvent } from '../../engine/index.js';
import { packedEvents, type Pack } from './packed-events.js';
import { toSafeJson } from './safe-json.js';

/** A run with what its page shows beside it. */
export interface PageRecord extends RunRecord {
  /** The command line that gives the same run again. It is known where the run was made: from a scenario, or from a file. */
  readonly reproduce?: string;
  readonly about?: AboutRun;
  /** The text of a repro, by which the page itself can run it again. */
  readonly repro?: string;
  /** The program that makes a scenario of one's own known to the page's engine. Without it, such a run can only be looked at. */
  readonly own?: string;
  /** What had no effect, and other remarks on the run. */
  readonly notes?: readonly string[];
}

/** What the scenario and its protocol say, and whether the run shows what the scenario expects. */
export interface AboutRun {
  readonly summary: string;
  readonly teaches?: string;
  readonly published?: Published | undefined;
  readonly expected: boolean;
  /** What the protocol calls the number of a role, where it is no term. */
  readonly termName?: string;
}

/** What was published about the failure that the run relives. */
export interface Published {
  readonly source: string;
  readonly url: string;
  /** Without `at`: after the run. */
  readonly events: readonly { readonly at?: number | undefined; readonly says: string }[];
  readonly assumed?: string | undefined;
}

/** The same where the events are made one by one. */
export interface LongRecord extends Omit<PageRecord, 'events' | 'history'> {
  readonly events: Iterable<TraceEvent>;
  /** Without it, the page takes the history from the events. */
  readonly history?: PageRecord['history'];
}

/** The `id` of the element that holds the run in a page. */
export const RUN_ELEMENT_ID = 'run';

// Attributes are matched in any order, so that an HTML minifier may sort them.
const RUN_ELEMENT =
  /(<script\b(?=[^>]*\btype="?application\/json"?)(?=[^>]*\bid="?run"?[\s>])[^>]*>)([\s\S]*?)(<\/script>)/;

/**
 * Puts a run into the page, in place of what the page held before.
 *
 * Maps and sets are written as `{"#map": [[key, value], …]}` and `{"#set": […]}`, integers beyond a double as
 * `{"#bigint": "…"}`. Whatever a name or a message contains stays data: nothing of it can end the element or begin
 * another.
 *
 * @param pageHtml the built page, `dist/visualizer/page.html`, or a page that already holds a run.
 * @throws Error when `pageHtml` has no place for a run.
 * @example
 * const html = embedRun(await readFile('dist/visualizer/page.html', 'utf8'), record);
 */
export function embedRun(pageHtml: string, record: PageRecord): string {
  return [...embedLongRun(pageHtml, record)].join('');
}

/**
 * `embedRun` for runs of any length: gives the page in pieces, and takes the events one by one.
 *
 * @param pack makes the events a tenth as long. Without it they are written as they are.
 */
export function* embedLongRun(pageHtml: string, record: LongRecord, pack?: Pack): Generator<string> {
  const place = RUN_ELEMENT.exec(pageHtml);
  if (place === null) {
    throw new Error('this page has no <script type="application/json" id="run"> to hold a run');
  }
  const [element, open = '', , close = ''] = place;
  yield pageHtml.slice(0, place.index) + open;
  yield* runInPieces(record, pack);
  yield close + pageHtml.slice(place.index + element.length);
}

/** A lesson that is in no page yet. */
export interface OwnLesson {
  readonly file: string;
  readonly text: string;
}

/** The `id` of the element that holds it. */
export const LESSON_ELEMENT_ID = 'lesson';

/** Puts a lesson into the page without a run. */
export function embedLesson(pageHtml: string, lesson: OwnLesson): string {
  return pageHtml.replace(/(<script\b[^>]*\bid="?lesson"?[^>]*>)(?=<\/script>)/, (open) => open + toSafeJson(lesson));
}

/** The run as JSON that is safe inside a `<script>` element of an HTML page. */
export function runToJson(record: PageRecord): string {
  return [...runInPieces(record)].join('');
}

function* runInPieces({ events, ...rest }: LongRecord, pack?: Pack): Generator<string> {
  yield toSafeJson(rest).slice(0, -1);
  yield ',"events":[';
  let separator = '';
  for (const item of pack === undefined ? events : packedEvents(events, pack)) {
    yield separator + toSafeJson(item);
    separator = ',';
  }
  yield ']}';
}
