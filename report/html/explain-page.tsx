import type { JSX } from 'preact';
import { formatDuration } from '../../engine/time.js';
import { mistakeTexts, neededText, sufficientText, type Explanation } from '../../search/explain/explanation.js';
import { intervalOf, type FailingShare, type TurningPoint } from '../../search/explain/turning-point.js';
import type { Repro } from '../../search/index.js';
import { reproText } from '../../search/repro/repro-text.js';
import { ChainDiagram } from './chain-diagram.js';
import style from './explain-page.css?raw';
import { pageText } from './page.js';
import { Plot } from './plot.js';

/** A page that explains a failure. */
export function explainPage(explanation: Explanation, repro: Repro): string {
  const { file, property, message, needed, sufficient, turning, turned, chain, mistake } = explanation;
  const title = `✗ ${property ?? 'a failure'}: ${repro.scenario}`;
  const about = [`seed ${repro.seed}`, repro.bug === undefined ? '' : `planted bug ${repro.bug}`, file];
  const [which, ...sets] = sufficient === undefined ? [] : sufficientText(sufficient);
  const body = (
    <main>
      <h1>{title}</h1>
      <p class="bad-text">{message}</p>
      <p class="quiet">{about.filter(Boolean).join(' · ')}</p>
      {which === undefined ? null : (
        <>
          <h2>Which of its faults suffice</h2>
          <p>{which}</p>
          <Texts texts={sets} />
        </>
      )}
      <h2>What it needs</h2>
      <p>{neededText(needed)}</p>
      <Texts texts={[...[...needed.faults, ...needed.operations].map(({ says }) => says), ...needed.settings]} />
      {turning === null ? null : <Turning turning={turning} says={turned?.says ?? ''} />}
      {mistake === null ? null : (
        <>
          <h2>Where the planted bug struck</h2>
          <p>{mistake.summary}</p>
          <p>
            At {formatDuration(mistake.step.time)}: {mistake.step.says}
          </p>
          <Texts texts={mistakeTexts(mistake)} />
        </>
      )}
      <h2>How it came about</h2>
      <ChainDiagram chain={chain} message={message} />
      <h2>The repro</h2>
      <p>
        Save it as a file, and run <code>npx splitbrain replay FILE</code>. One click selects it.
      </p>
      <pre class="repro">{reproText(repro)}</pre>
    </main>
  );
  return pageText({ title, style, body });
}

function Texts({ texts }: { readonly texts: readonly string[] }): JSX.Element | null {
  return texts.length === 0 ? null : (
    <ul>
      {texts.map((text) => (
        <li>{text}</li>
      ))}
    </ul>
  );
}

const SHARES = [0, 0.5, 1].map((at) => ({ at, says: `${at * 100} %` }));

/** The share of runs that fail, over the events from which on chance went afresh. */
function Turning({ turning, says }: { readonly turning: TurningPoint; readonly says: string }): JSX.Element {
  const { before, after, curve } = turning;
  const percent = ({ failed, runs }: FailingShare): string => `${Math.round((failed / runs) * 100)} %`;
  const sentence = `If chance goes on afresh before this event, ${percent(before)} of the runs fail; after it, ${percent(after)}.`;
  const points = curve.map((share) => ({ x: share.event, y: share.failed / share.runs, range: intervalOf(share) }));
  return (
    <>
      <h2>Where it turned</h2>
      <p>
        Event {after.event}: {says}
      </p>
      <p>{sentence}</p>
      <Plot
        says={sentence}
        x={{ from: 1, to: curve.at(-1)!.event, says: 'event from which on chance goes afresh' }}
        y={{ from: 0, to: 1, says: 'runs that fail, with an interval of 95 %', ticks: SHARES }}
        series={[{ name: 'runs that fail', points }]}
        marks={[{ x: after.event, says: `event ${after.event}` }]}
      />
    </>
  );
}
