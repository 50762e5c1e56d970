import { namesRoundTrip } from '../columns/headings.js';
import { stateOfWord, StateColumn } from '../columns/states.js';
import { directionText, latencyIn } from '../latency/latency-builder.js';
import { SecondPass } from '../second-pass.js';
import { isMissing, numberIn, quoted } from '../table/cells.js';
import type { Row } from '../table/row.js';
import { columnText, headingOf, valuesIn, type Table } from '../table/table.js';
import { lengthInSeconds, unitInHeading, unitText, type Unit } from '../time/units.js';
import type { TraceBuilder } from '../trace-builder.js';
import { hasLoss, type LinkRoles } from './link-roles.js';

/** The result of one probe. NaN stands for a value that the log does not give. */
export interface ProbeResult {
  /** The fraction of the packets that were lost. */
  readonly loss: number;
  readonly latencyMs: number;
  /** The number of packets that were sent. */
  readonly packets: number;
}

export const LATENCY_MS_MAX = 3_600_000;

/** The ways in which probers write the latency of a lost probe, apart from an empty cell and a negative number. */
const NO_REPLY = /^(\*|x|u|inf(inity)?|lost|loss|no (reply|response)|(request )?timed? ?out\.?)$/i;

/** Reads the state, the loss and the latency in the rows of a log of links. */
export class ProbeCells {
  private readonly state: StateColumn | undefined;
  /** The value of the loss or delivery column that means all packets. */
  private readonly whole: 1 | 100;
  private readonly isWholeGuessed: boolean;
  private readonly unit: Unit;
  /** True if the columns show that the results are those of round trips. */
  readonly isRoundTrip: boolean;
  /** Describes the latencies, if there are any. */
  readonly description: string;

  /** @param givenUnit the unit of the latencies, if the user has stated it */
  constructor(
    private readonly table: Table,
    private readonly roles: LinkRoles,
    private readonly into: TraceBuilder,
    givenUnit: Unit | undefined,
  ) {
    const { log, options } = into;
    const [state] = roles.state;
    if (state !== undefined) this.state = new StateColumn(table, state, options.down, log);
    const [share] = roles.sent.length > 0 ? [] : [...roles.loss, ...roles.delivery];
    const isPercent = /%|percent|pct/.test(headingOf(table.headings[share ?? -1] ?? ''));
    const exceedsOne = valuesIn(table.sample, share).some((cell) => (numberIn(cell) ?? 0) > 1);
    this.whole = (options.lossUnit ?? (isPercent || exceedsOne ? 'percent' : 'fraction')) === 'percent' ? 100 : 1;
    this.isWholeGuessed = options.lossUnit === undefined && this.whole === 1;
    if (share !== undefined) log.applicable.add('lossUnit');
    const [latency] = roles.latency;
    const heading = table.headings[latency ?? -1] ?? '';
    const stated = givenUnit ?? unitInHeading(heading.replace(/\bmin\b|_min|min_/i, ''));
    this.unit = stated ?? 'ms';
    if (latency !== undefined) log.applicable.add('latencyUnit');
    const source = stated === undefined ? ' (assumed; see --latency-unit)' : '';
    this.isRoundTrip = namesRoundTrip(heading) || averagesReplies(roles, heading);
    const direction = directionText(options.roundTrip ?? this.isRoundTrip);
    this.description = latency === undefined ? '' : `; latencies in ${unitText(this.unit)}${source}; ${direction}`;
  }

  /** @throws BadRow if a cell is malformed */
  at(row: Row, line: number): ProbeResult {
    const { loss, latencyMs } = this.outcomeAt(row, line);
    const [sent] = this.roles.sent;
    const packets = sent === undefined ? NaN : (row.number(sent) ?? NaN);
    return { loss, latencyMs, packets: hasLoss(this.roles) ? packets : 1 };
  }

  private outcomeAt(row: Row, line: number): Omit<ProbeResult, 'packets'> {
    const isUp = this.state?.at(row, line) ?? null;
    const measured = this.lossAt(row, line);
    const latencyMs = this.latencyAt(row, line);
    // Some probers call a link down as soon as it loses a few packets.
    if (isUp === false && !(measured > 0)) return { loss: 1, latencyMs: NaN };
    if (!Number.isNaN(measured)) return { loss: measured, latencyMs: measured === 1 ? NaN : latencyMs };
    if (isUp === true) return { loss: 0, latencyMs };
    const isOnlyEvidence = this.state === undefined && !hasLoss(this.roles) && this.roles.time.length > 0;
    // The link's other probes decide whether a latency of 0 is a reply.
    return { loss: isOnlyEvidence && latencyMs !== 0 ? Number(Number.isNaN(latencyMs)) : NaN, latencyMs };
  }

  private lossAt(row: Row, line: number): number {
    const { loss, delivery, sent, received } = this.roles;
    const [column] = [...loss, ...delivery, ...received];
    if (column === undefined || (row.length > column && isMissing(row.cell(column)))) return NaN;
    const fraction = sent.length > 0 ? this.countAt(row, column, line) : this.fractionAt(row, column, line);
    return loss.length > 0 ? fraction : 1 - fraction;
  }

  /** Returns a number of packets as a fraction of those that were sent. Duplicates may make it larger than that. */
  private countAt(row: Row, column: number, line: number): number {
    const [count, sent] = [column, this.roles.sent[0]!].map((index) => {
      const number = row.number(index);
      if (number !== null && number >= 0) return number;
      return this.into.log.badRow(
        line,
        `a number of packets in ${columnText(this.table, index)}`,
        quoted(row.cell(index)),
      );
    });
    return sent === 0 ? NaN : Math.min(1, count! / sent!);
  }

  private fractionAt(row: Row, column: number, line: number): number {
    const { log } = this.into;
    const plain = row.number(column);
    const whole = plain === null ? 100 : this.whole;
    const number = plain ?? numberIn(/^(.*?)\s*%$/.exec(row.cell(column))?.[1]) ?? NaN;
    if (number >= 0 && number <= whole) {
      if (number > 0 && whole === 1 && this.isWholeGuessed)
        log.note(`${columnText(this.table, column)} was read as a fraction, with 1 as all packets (see --loss-unit)`);
      return number / whole;
    }
    const where = columnText(this.table, column);
    if (this.isWholeGuessed && number > 1 && number <= 100) {
      const message = `${log.locate(line)}: ${where} was taken for a fraction, but is ${number} here`;
      throw new SecondPass(message, 'pass --loss-unit percent', { lossUnit: 'percent' });
    }
    const expected = `${whole === 1 ? 'a fraction from 0 to 1' : 'a percentage from 0 to 100'} in ${where}`;
    return log.badRow(line, expected, quoted(row.cell(column)));
  }

  private latencyAt(row: Row, line: number): number {
    const [column] = this.roles.latency;
    if (column === undefined) return NaN;
    const number = row.number(column);
    const cell = number === null ? row.cell(column) : '';
    if (number === null ? isMissing(cell) || NO_REPLY.test(cell) || stateOfWord(cell) === false : number < 0)
      return NaN;
    // Windows prints a fast reply as `<1ms`.
    const latencyMs = number === null ? latencyIn(cell.replace(/^</, '')) : inMilliseconds(number, this.unit);
    if (latencyMs !== null && latencyMs <= LATENCY_MS_MAX) return latencyMs;
    const expected = `a latency of up to an hour in ${columnText(this.table, column)}`;
    const hint = latencyMs === null ? undefined : 'if its unit is wrong, pass --latency-unit';
    return this.into.log.badRow(line, expected, quoted(row.cell(column)), hint);
  }
}

/** A prober that counts its replies can time only whole round trips. */
function averagesReplies({ received }: LinkRoles, heading: string): boolean {
  return received.length > 0 && /^(avg|average|mean|median)$/i.test(heading);
}

export function inMilliseconds(number: number, unit: Unit): number {
  return unit === 'ms' ? number : 1_000 * lengthInSeconds(number, unit);
}
