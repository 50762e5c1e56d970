import type { EarlierRules, ReplayOutcome } from '../../search/fuzz/page-parts.js';
import type { RunRecord, TraceEvent } from '../../../engine/index.js';
import type { Departure } from '../../diagnosis/explain/departures.js';
import type { ShownLostCommit } from '../../diagnosis/explain/lost-commits.js';
import type { UnrecoveredPart } from '../../diagnosis/explain/unrecovered.js';
import { packedEvents, type Pack } from './packed-events.js';
import type { PageExplanation } from './page-explanation.js';
import type { RecordedNarration } from './recorded-narration.js';
import { jsonText, toSafeJson } from './safe-json.js';

/** A run record, plus the extra information that the visualizer shows. */
export interface PageRecord extends RunRecord {
  /** The command that reproduces the run, either from its scenario or from a file. */
  readonly reproduce?: string;
  /** For the run of a student's code, the end of the sentence "For the source lines, …". */
  readonly sourceAdvice?: string;
  /** The command that replays the run's file. Absent if the run did not come from a repro or a trace. */
  readonly replay?: string;
  readonly about?: AboutRun;
  readonly narration?: RecordedNarration;
  /** The contents of a repro file, which the visualizer uses to re-run the scenario. */
  readonly repro?: string;
  /**
   * Bundled code that registers a user-defined scenario with the visualizer's engine. Without this code, a run of a
   * user-defined scenario can be viewed but not re-run.
   */
  readonly own?: string;
  /** If present, the run cannot be re-run in a browser, and the visualizer shows this explanation. */
  readonly readOnly?: string;
  /** The key steps of a failure. If absent, the visualizer finds them itself, but without their source lines. */
  readonly explanation?: PageExplanation;
  /** The view and the position at which the page opens, unless its address has any. They are those of a link. */
  readonly opensWith?: { readonly view?: string; readonly at?: number; readonly event?: number };
  /** If present, the run differs from the file from which it was opened, and this sentence says how. */
  readonly difference?: string | undefined;
  /** Remarks about the run, such as settings that had no effect. */
  readonly notes?: readonly string[];
}

/** Describes a run's scenario and protocol, and says whether the run had the expected outcome. */
export interface AboutRun {
  readonly summary: string;
  readonly teaches?: string;
  readonly published?: Published | undefined;
  readonly expected: boolean;
  /** The protocol's word for a period of leadership, such as "epoch" or "view". Omitted if the protocol uses "term". */
  readonly termName?: string;
  readonly earlierRules?: EarlierRules;
  readonly replayOutcome?: ReplayOutcome;
  /** The parts that did not recover, starting with the one from which the failure spread. */
  readonly unrecovered?: readonly UnrecoveredPart[];
  /** The events at which the run leaves its protocol's fault model. */
  readonly departures?: readonly Departure[];
  readonly lostCommits?: readonly ShownLostCommit[];
  /** The region or zone of each node and client that has one. */
  readonly sites?: Readonly<Record<string, string>>;
}

/** The published account of the real outage that a run reproduces. */
export interface Published {
  readonly source: string;
  readonly url: string;
  /** The published timeline. An event without `at` happened after the end of the run. */
  readonly events: readonly { readonly at?: number | undefined; readonly says: string }[];
  readonly assumed?: string | undefined;
}

/** A `PageRecord` whose events are produced lazily. */
export interface LongRecord extends Omit<PageRecord, 'events' | 'history'> {
  readonly events: Iterable<TraceEvent>;
  /** If omitted, the visualizer derives the history from the events. */
  readonly history?: PageRecord['history'];
}

// The pattern accepts the attributes in any order, because an HTML minifier may reorder them.
const RUN_ELEMENT =
  /(<script\b(?=[^>]*\btype="?application\/json"?)(?=[^>]*\bid="?run"?[\s>])[^>]*>)([\s\S]*?)(<\/script>)/;

/** The elements that hold the playground's code editor and compiler. */
const PLAYGROUND_ELEMENTS = /<script type="text\/plain" data-playground\b[^<]*(?:<(?!\/script>)[^<]*)*<\/script>/g;

/** Restores the playground, which `embedRun` leaves out, by copying it from the built page. */
export function withPlayground(pageWithRun: string, pageHtml: string): string {
  const end = pageWithRun.lastIndexOf('</body>');
  return pageWithRun.slice(0, end) + (pageHtml.match(PLAYGROUND_ELEMENTS) ?? []).join('') + pageWithRun.slice(end);
}

/**
 * Embeds a run in the visualizer's HTML page, replacing any run that is already there. The playground for exercises is
 * left out, to keep the file small.
 *
 * Maps, sets, bigints and byte arrays are encoded as by `toJson`. The
 * JSON is escaped, so names and messages cannot close the script element or open another one.
 *
 * @param pageHtml the built page, `dist/visualizer/page.html`, or a page that already contains a run
 * @throws Error if `pageHtml` has no element for a run
 */
export function embedRun(pageHtml: string, record: PageRecord): string {
  return [...embedLongRun(pageHtml, record)].join('');
}

/**
 * A streaming version of `embedRun` for runs of any length. It reads events one at a time and yields the page in
 * chunks.
 *
 * @param pack compresses the events to about a tenth of their size; if omitted, they are written as plain JSON
 */
export function* embedLongRun(pageHtml: string, record: LongRecord, pack?: Pack): Generator<string> {
  const page = pageHtml.replaceAll(PLAYGROUND_ELEMENTS, '');
  const place = RUN_ELEMENT.exec(page);
  if (place === null) {
    throw new Error('cannot embed the run: the page has no <script type="application/json" id="run"> element');
  }
  const [element, open = '', , close = ''] = place;
  yield page.slice(0, place.index) + open;
  yield* runJsonChunks(record, pack);
  yield close + page.slice(place.index + element.length);
}

/** The lesson or exercise with which a page opens: a user's file with its content, or the name of a built-in lesson. */
export interface OwnLesson {
  readonly file: string;
  readonly text?: string;
  /** The runs of the files that the steps name, as repros, by the name in the text. */
  readonly runs?: Readonly<Record<string, string>>;
  /** The code that registers the scenarios of those runs. See `PageRecord.own`. */
  readonly own?: string;
  /** An `Exercise`, which is plain data. */
  readonly exercise?: { readonly name: string };
  /** The images of the text as `data:` URLs, by the address that the text gives. */
  readonly images?: Readonly<Record<string, string>>;
}

/** Embeds a lesson or an exercise in a visualizer page that has no run. */
export function embedLesson(pageHtml: string, lesson: OwnLesson): string {
  return pageHtml.replace(/(<script\b[^>]*\bid="?lesson"?[^>]*>)(?=<\/script>)/, (open) => open + toSafeJson(lesson));
}

/** Serializes a run as JSON that is safe inside an HTML `<script>` element. */
export function runToJson(record: PageRecord): string {
  return [...runJsonChunks(record)].join('');
}

function* runJsonChunks({ events, explanation, ...rest }: LongRecord, pack?: Pack): Generator<string> {
  // An explanation may contain a second run.
  yield toSafeJson({ ...rest, explanation: explanation && (pack?.(jsonText(explanation)) ?? explanation) }).slice(
    0,
    -1,
  );
  yield ',"events":[';
  let separator = '';
  for (const item of pack === undefined ? events : packedEvents(events, pack)) {
    yield separator + toSafeJson(item);
    separator = ',';
  }
  yield ']}';
}
