import type { ComponentChildren, JSX } from 'preact';
import { percentAnswered, type Answered, type Availability } from '../../scenarios/experiments/cap/availability.js';
import type { CapReport, CutReport } from '../../scenarios/experiments/cap/cap.js';
import type { Pacelc } from '../../scenarios/experiments/cap/pacelc.js';
import { BOUNDS, CUT_AT, HEAL_AT, SETTLING } from '../../scenarios/experiments/cap/probe.js';
import style from './cap-page.css?raw';
import { pageText } from './page.js';
import { Plot, PlotLegend } from './plot.js';

const TITLE = 'What stores do when the network is cut';

const CLASSES: Readonly<Record<CapReport['class'], string>> = {
  AP: 'always answers, and may be wrong',
  CP: 'never seen to be wrong, and does not always answer',
  'read-only': 'always answers reads, not writes',
  neither: 'does not always answer, and was wrong all the same',
  inadequate: 'always answered and was not seen to be wrong: the workload was too weak',
  'depends on the bound': 'another one with more time to answer',
};

const ELSE: Readonly<Record<Pacelc['class'], string>> = {
  L: 'nothing waits (EL)',
  C: 'waits, never refuted (EC)',
  neither: 'waits, and was refuted',
};

const MARKS: Readonly<Record<CutReport['verdict'], string>> = { refuted: '✗', 'not refuted': '✓', undecided: '?' };

/** All that `cap` measured: a row a store, a picture a cut. */
export function capPage(reports: readonly CapReport[]): string {
  const cuts = (reports[0]?.cuts ?? []).map(({ cut }) => cut);
  const body = (
    <main>
      <h1>{TITLE}</h1>
      <Introduction seeds={reports[0]?.seeds.length ?? 0} />
      <table class="stores">
        <Heads titles={['store', 'class', ...cuts, 'lost writes', 'without faults']} />
        {reports.map((report) => (
          <Store report={report} />
        ))}
      </table>
      <dl>
        {Object.entries(CLASSES).map(([name, says]) => (
          <div>
            <dt>{name}</dt>
            <dd>{says}</dd>
          </div>
        ))}
      </dl>
    </main>
  );
  return pageText({ title: TITLE, style, body });
}

function Introduction({ seeds }: { readonly seeds: number }): JSX.Element {
  return (
    <p>
      Each picture is one cut, the worst of {seeds === 1 ? 'one run' : `${seeds} runs`}. Two bars a side, <i>r</i>eads
      and <i>w</i>rites: how much of what the nodes of that side were asked was answered within {seconds(BOUNDS[0])}, of
      what was asked {seconds(SETTLING)} after the cut or later; the cut lasts {seconds(HEAL_AT - CUT_AT)}. The first
      side is the one with the majority, where there is one. A <Verdict verdict="refuted" /> says that the clients’
      history was refuted: no single order explains it. A <Verdict verdict="not refuted" /> says that nothing was found
      against it.
    </p>
  );
}

function Verdict({ verdict }: Pick<CutReport, 'verdict'>): JSX.Element {
  return <b class={verdict === 'refuted' ? 'refuted' : 'unrefuted'}>{MARKS[verdict]}</b>;
}

function Store({ report }: { readonly report: CapReport }): JSX.Element {
  const { store, configuration, pacelc, losses, lossesBy, cuts } = report;
  return (
    <tbody>
      <tr>
        <th scope="row">
          {store} <small>{configuration}</small>
        </th>
        <td class="class">{report.class}</td>
        {cuts.map((cut) => (
          <td data-title={cut.cut}>
            <CutPicture cut={cut} />
          </td>
        ))}
        <td data-title="lost writes" title={lossesBy}>
          {losses === null ? 'not counted' : `${losses.lost} of ${losses.acknowledged}`}
        </td>
        <td data-title="without faults">
          {ELSE[pacelc.class]}{' '}
          <small>
            reads +{pacelc.readSlope.toFixed(1)}, writes +{pacelc.writeSlope.toFixed(1)} ms a ms
          </small>
        </td>
      </tr>
      <tr>
        <td class="figures" colSpan={cuts.length + 4}>
          <Figures report={report} />
        </td>
      </tr>
    </tbody>
  );
}

const PLACES = ['r', 'w', 'r', 'w'].map((says, i) => ({ from: i * 10 + (i > 1 ? 4 : 0), says }));

/** What was answered on either side, and whether that was right. */
function CutPicture({ cut: { sides, bySide, verdict } }: { readonly cut: CutReport }): JSX.Element {
  const answered = bySide.map(
    ({ reads, writes }, side) =>
      `side ${side + 1} answered ${percentAnswered(reads)} % of reads and ${percentAnswered(writes)} % of writes`,
  );
  const shares = bySide.flatMap(({ reads, writes }) => [reads.ok, writes.ok]);
  const says = `${sides}: ${answered.join(', ')}; ${verdict}`;
  return (
    <span class="cut" title={says}>
      <Plot
        says={says}
        x={{ from: 0, to: 42, ticks: PLACES.map(({ from, says: name }) => ({ at: from + 4, says: name })) }}
        y={{ from: 0, to: 1, ticks: [] }}
        series={[
          { name: 'answered', bars: PLACES.map(({ from }, i) => ({ from, to: from + 8, y: shares[i] ?? 0, of: 1 })) },
        ]}
        marks={[{ x: 21 }]}
        width={78}
        height={52}
      />
      <Verdict verdict={verdict} />
    </span>
  );
}

/** What the pictures leave out: who was parted, every node, errors, longer bounds, how much was judged, and why. */
function Figures({ report: { cuts, seeds, pacelc } }: { readonly report: CapReport }): JSX.Element {
  const found = cuts.filter(({ evidence }) => evidence !== null);
  return (
    <details>
      <summary>{found.length === 0 ? 'every figure' : 'every figure, and why it was refuted'}</summary>
      <p>
        Percent of reads/writes answered. Parted and by node: in the run of seed {seeds[0] ?? ''}; the rest: the worst
        of all. Contended: asked during the cut about keys that were written on the other side, too.
      </p>
      <div class="wide">
        <table>
          <Heads
            titles={[
              'cut',
              'parted',
              'by node',
              ...BOUNDS.map(seconds),
              'no answer',
              'converged',
              'operations',
              'contended',
            ]}
          />
          <tbody>
            {cuts.map((cut) => (
              <tr>
                <th scope="row">{cut.cut}</th>
                {figuresOf(cut).map((figure) => (
                  <td>{figure}</td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <Latencies pacelc={pacelc} />
      {found.map(({ cut, evidence }) => (
        <>
          <h2>
            {cut}, seed {evidence!.seed}
          </h2>
          <pre>{evidence!.text}</pre>
        </>
      ))}
    </details>
  );
}

function figuresOf({ sides, byNode, all, converged, operations, contended }: CutReport): ComponentChildren[] {
  const { reads, writes } = all.at(-1)!;
  return [
    sides,
    byNode.map((node, i) => `n${i + 1} ${both(node)}`).join(', '),
    ...all.map(both),
    `reads ${unanswered(reads)}, writes ${unanswered(writes)}`,
    converged === null ? 'never' : `after ${seconds(converged)}`,
    operations,
    contended,
  ];
}

/** What a delay between nodes costs the clients when all is well. */
function Latencies({ pacelc: { medians = [] } }: Pick<CapReport, 'pacelc'>): JSX.Element | null {
  const last = medians.at(-1);
  if (last === undefined) return null;
  const ms = (us: number): number => us / 1_000;
  const series = (['reads', 'writes'] as const).map((name) => ({
    name,
    points: medians.map((median) => ({ x: ms(median.delay), y: ms(median[name]) })),
  }));
  const highest = Math.max(...medians.flatMap(({ reads, writes }) => [reads, writes]));
  return (
    <figure>
      <figcaption>
        <h2>What a delay between nodes costs, without faults</h2>
        <PlotLegend series={series} />
      </figcaption>
      <Plot
        says={`With ${ms(last.delay)} ms from node to node, a median read takes ${ms(last.reads)} ms, and a write ${ms(last.writes)} ms.`}
        x={{ from: 0, to: ms(last.delay), says: 'from node to node, in ms' }}
        y={{ from: 0, to: Math.max(10, ms(highest)), says: 'median latency of clients, in ms' }}
        series={series}
      />
    </figure>
  );
}

function Heads({ titles }: { readonly titles: readonly string[] }): JSX.Element {
  return (
    <thead>
      <tr>
        {titles.map((title) => (
          <th scope="col">{title}</th>
        ))}
      </tr>
    </thead>
  );
}

function both({ reads, writes }: Availability): string {
  return `${percentAnswered(reads)}/${percentAnswered(writes)}`;
}

/** Within the longest bound: errors and time-outs apart. */
function unanswered({ ok, failed, asked }: Answered): string {
  return `${Math.round(failed * asked)} errors, ${Math.round((1 - ok - failed) * asked)} silent of ${asked}`;
}

function seconds(time: number): string {
  return `${Math.round(time / 10_000) / 100} s`;
}
