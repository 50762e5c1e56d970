import { directionText } from '../latency/latency-builder.js';
import { LinkLog } from '../links/link-log.js';
import { PingRun } from '../links/ping-run.js';
import { PingStamps, stampIn } from '../links/ping-stamps.js';
import { LATENCY_MS_MAX } from '../links/probe-cells.js';
import { copyOf, quoted, type Cells } from '../table/cells.js';
import type { Noun } from '../table/input-log.js';
import type { Row } from '../table/row.js';
import { REMAINING, userNamedColumns, type Interpretation, type RowParser } from '../table/table.js';
import type { TraceBuilder } from '../trace-builder.js';
import { hostOf, toolFormats } from './format.js';

const LINES: Noun = ['line', 'lines'];
/** The format is detected from this many lines. */
const PREVIEW_LINES = 50;

/** A date before a line has at most this many words, including a separator. */
const STAMP_WORDS_MAX = 8;

const HEADER = /^PING6? ?([^\s(]+)/;
/** A reply in English, as in `64 bytes from`, or in a language with the same order of words. */
const REPLY =
  /^\d+ \p{L}+ \p{L}+ (\S+?):? .*?\b(?:icmp_)?[sr]eq=(\d{1,5}) .*?\p{L}[=<](\d+(?:[.,]\d+)?) ?(?:ms|мс)(.*)/u;
/** The notice of `-O`, an error such as "Destination Host Unreachable", or the timeout of BSD's ping. */
const NO_REPLY = /^(?:no answer yet for|From .*?|Request timeout for) icmp_[sr]eq[= ](\d{1,5})\b/;
const SUMMARY = /^(\d+) packets transmitted/;
const STATISTICS = /^(--- .* ---$|rtt |round-trip |pipe \d)/;

/** The output of `ping`, preferably with a time before each line. A file may have several runs, one after another. */
export const [ping, ...STATED_PING] = toolFormats(
  { name: 'ping', description: 'the output of ping' },
  (preview, isUplink) => {
    if (preview.syntax !== 'whitespace' || userNamedColumns(preview)) return null;
    const stampWords = stampWordsIn(preview.rows.slice(0, PREVIEW_LINES));
    if (stampWords === undefined) return null;
    return {
      roles: { results: [REMAINING] },
      hasHeader: false,
      headings: [],
      open: ({ sample }, into) => new PingLines(sample, stampWords, into, isUplink),
    };
  },
);

/** Returns the number of words that precede the result of the first ping, or undefined if no line has one. */
function stampWordsIn(lines: readonly Cells[]): number | undefined {
  for (const words of lines.filter((line) => line.some((word) => /[sr]eq\b/.test(word)))) {
    for (let count = STAMP_WORDS_MAX; count >= 0; count--) {
      const text = words.slice(count).join(' ');
      const isResult = REPLY.test(text) || NO_REPLY.test(text);
      if (isResult && (count === 0 || stampIn(words.slice(0, count)) !== undefined)) return count;
    }
  }
  return undefined;
}

class PingLines implements RowParser {
  otherLines = 0;
  private run: PingRun | undefined;
  /** The target of the latest header or, without one, of the first reply. */
  private target: string | undefined;
  private hasTimestamps: boolean | undefined;
  /** The time at which a run without timestamps is taken to begin. */
  private nextStart = 0;
  private line = 0;
  private readonly stamps: PingStamps;

  /** @param stampWords the number of words in the time before each line */
  constructor(
    sample: readonly Cells[],
    private readonly stampWords: number,
    private readonly into: TraceBuilder,
    isUplink: boolean,
  ) {
    const links = into.shared(LinkLog);
    links.isUplink = isUplink;
    links.hasProbes = true;
    links.readsRoundTrips = true;
    this.stamps = new PingStamps(
      sample.flatMap((words) => this.stampOf(words) ?? []),
      into,
    );
  }

  /** The header and the statistics may lack the time. */
  private stampOf(words: Cells): string | undefined {
    return stampIn(words.slice(0, Math.max(1, this.stampWords)));
  }

  read(row: Row, line: number): void {
    this.line = line;
    const words = row.cells();
    const whole = words.join(' ');
    const stamp = this.stampOf(words);
    const text = stamp === undefined ? whole : words.slice(Math.max(1, this.stampWords)).join(' ');
    const time = stamp === undefined ? NaN : this.stamps.timeOf(stamp, line);
    const reply = REPLY.exec(text);
    if (reply !== null) return this.readReply(reply, time, whole);
    const [, unanswered] = NO_REPLY.exec(text) ?? [];
    if (unanswered !== undefined) return this.add(Number(unanswered), time, NaN, whole);
    this.readOther(text);
  }

  private readReply([, address, sequence, latency, rest]: RegExpExecArray, time: number, whole: string): void {
    const latencyMs = decimal(latency!);
    if (latencyMs > LATENCY_MS_MAX) this.into.log.badRow(this.line, 'a latency of up to an hour', quoted(latency!));
    this.target ??= copyOf(address!);
    if (!rest!.includes('DUP!')) this.add(Number(sequence), time - latencyMs / 1_000, latencyMs, whole);
  }

  private readOther(text: string): void {
    this.otherLines++;
    const [, target] = HEADER.exec(text) ?? [];
    const [, transmitted] = SUMMARY.exec(text) ?? [];
    if (target !== undefined) {
      this.endRun();
      this.target = copyOf(target);
      this.run = new PingRun(true);
    } else if (transmitted !== undefined) {
      if (this.run !== undefined) this.run.transmitted = Number(transmitted);
      this.endRun();
    } else if (!STATISTICS.test(text)) this.into.log.remark('not the result of a ping; omitted', this.line, LINES);
  }

  private add(sequence: number, time: number, latencyMs: number, whole: string): void {
    const hasTimestamp = !Number.isNaN(time);
    this.hasTimestamps ??= hasTimestamp;
    if (hasTimestamp !== this.hasTimestamps)
      this.into.log.badRow(
        this.line,
        `a line ${hasTimestamp ? 'without' : 'with'} a timestamp, like the first`,
        quoted(whole),
      );
    if (this.run?.continuesWith(sequence, time) === false) this.endRun();
    (this.run ??= new PingRun(false)).add(sequence, time, latencyMs);
  }

  private endRun(): void {
    const { run, into, line } = this;
    this.run = undefined;
    if (run === undefined) return;
    if (run.length === 0) return into.log.remark('no line gives the time of its pings; omitted', line, ['run', 'runs']);
    const interval = into.options.everySeconds ?? 1;
    const rows = into.shared(LinkLog).rowsOf(hostOf(into.log.file), this.target ?? 'target', line);
    into.shared(LinkLog).countAddedProbes(run.lostCount, 'check the sequence numbers and the summary');
    for (const { time, latencyMs } of run.pings({ start: this.nextStart, interval })) {
      into.seen(time);
      rows?.probes.add(time, { loss: Number(Number.isNaN(latencyMs)), latencyMs, packets: 1 });
      this.nextStart = time + interval;
    }
  }

  end(): Interpretation {
    const { everySeconds = 1, roundTrip = true } = this.into.options;
    this.endRun();
    const assumed = { timeUnit: `none, so one ping every ${everySeconds} s (see --every)`, timeZone: null };
    const times = this.hasTimestamps === true ? this.stamps.describe() : assumed;
    return { ...times, timeUnit: `${times.timeUnit}; ${directionText(roundTrip)}` };
  }
}

function decimal(text: string): number {
  return Number(text.replace(',', '.'));
}
