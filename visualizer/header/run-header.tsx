import type { JSX } from 'preact';
import type { TraceFooter, RecordedViolation } from '../../engine/index.js';
import { formatFrame } from '../../base/stack-frames.js';
import type { Published } from '../../analysis/report/embed/embed-run.js';
import { describeViolation } from '../../analysis/report/model/sentences.js';
import { isOriginalRun } from '../../analysis/report/model/original-run.js';
import { violationsText } from '../../analysis/report/model/shown-verdict.js';
import { BrandLink } from '../widgets/brand.js';
import { ExportMenu } from './export-menu.js';
import { SettingsMenu } from './settings-menu.js';
import { ViewButtons } from './view-buttons.js';
import { goTo } from '../playback/go-to.js';
import { SeedGrid } from '../interactive/seed-grid.js';
import { useRun } from '../view/view-context.js';
import { outcomeIn } from '../view/view-outcome.js';
import { MARKS } from '../../analysis/report/html/verdict-marks.js';
import { counted } from '../../checkers/values.js';

/** The header of Inspect: scenario, seed, verdict and menus. */
export function RunHeader({ hasSettings }: { readonly hasSettings: boolean }): JSX.Element {
  const { model } = useRun();
  const { header } = model.record;
  return (
    <header class="run-header">
      <BrandLink />
      <div class="run-name">
        <h1>{header.scenario}</h1>
        <dl>
          {model.parts.length === 0 ? (
            <Fact name="protocol" value={header.protocol} />
          ) : (
            <Fact name="parts" value={String(model.parts.length)} />
          )}
          <Fact name="seed" value={header.seed} />
          {header.bug === undefined ? null : <Fact name="bug" value={header.bug} />}
          {Object.entries(header.settings).map(([key, value]) => (
            <Fact key={key} name={key} value={value} />
          ))}
        </dl>
      </div>
      <VerdictBadge />
      <NotCheckedList />
      <SeedGrid />
      <ExportMenu />
      {hasSettings ? <SettingsMenu /> : null}
      <ViewButtons />
    </header>
  );
}

export function RunSummary({ isExplained }: { readonly isExplained: boolean }): JSX.Element {
  return (
    <section class={isExplained ? 'shows explained' : 'shows'} aria-label="About this run">
      {isExplained ? null : <About />}
      {isExplained ? null : <WhyReadOnly />}
      <Violations />
    </section>
  );
}

/** Shows the scenario's summary and the point that it illustrates. */
function About(): JSX.Element | null {
  const { model } = useRun();
  const { about } = model.record;
  if (about === undefined) return null;
  return (
    <p class="about" tabIndex={0}>
      {isOriginalRun(model.record) ? null : <em>Without this run’s changes: </em>}
      {about.summary} {about.teaches === undefined ? null : <strong>{about.teaches}</strong>}
      {about.published === undefined ? null : <Source published={about.published} />}
    </p>
  );
}

function WhyReadOnly(): JSX.Element | null {
  const { readOnly } = useRun().model.record;
  return readOnly === undefined ? null : (
    <p class="about quiet" tabIndex={0} data-testid="read-only">
      {readOnly}
    </p>
  );
}

/** Links to the published incident that the scenario reproduces, and lists the scenario's assumptions. */
function Source({ published: { source, url, assumed } }: { readonly published: Published }): JSX.Element {
  return (
    <>
      {' '}
      Source:{' '}
      <a href={url} target="_blank" rel="noreferrer">
        {source}
      </a>
      . {assumed === undefined ? null : `Assumptions: ${assumed}`}
    </>
  );
}

function Fact(props: { readonly name: string; readonly value: string }): JSX.Element {
  return (
    <div class="fact">
      <dt>{props.name}</dt>
      <dd>{props.value}</dd>
    </div>
  );
}

function VerdictBadge(): JSX.Element {
  const view = useRun();
  const { footer, about } = view.model.record;
  const { verdict, reason } = outcomeIn(view);
  const isExpected = footer.verdict === 'violation' && about?.expected === true;
  const isViolated = footer.violations.length > 0;
  return (
    <p class={`verdict ${isExpected ? 'expected' : verdict}`} title={reason} data-testid="verdict">
      <span class="verdict-sign" aria-hidden="true">
        {isExpected ? '✓' : MARKS[verdict]}
      </span>
      <span>
        <strong>{isViolated ? violationsText(footer.violations) : verdict === 'violation' ? 'failed' : verdict}</strong>
        {isViolated ? null : reason === undefined ? verdictSuffix(footer) : `: ${reason}`}
        {isExpected ? ', as expected' : null}
      </span>
    </p>
  );
}

function verdictSuffix(footer: TraceFooter): string {
  const { verdict, ending, notChecked = [], stalls, warnings = stalls } = footer;
  if (warnings !== undefined) return `, but ${counted(warnings.length, 'warning')}`;
  if (ending !== 'finished' && ending !== 'violation') return ` (${ending.replaceAll('-', ' ')})`;
  return verdict === 'ok' && notChecked.length === 0 ? ': no violation found' : '';
}

/** Lists the checks that had no input in this run. The list is hidden if the run has a violation. */
function NotCheckedList(): JSX.Element | null {
  const { verdict, notChecked = [] } = useRun().model.record.footer;
  if (verdict === 'violation' || notChecked.length === 0) return null;
  return (
    <details class="not-checked" data-testid="not-checked">
      <summary>{notChecked.length} not checked</summary>
      <ul>
        {notChecked.map(({ check, reason }) => (
          <li key={check}>
            <strong>{check}</strong>: {reason}
          </li>
        ))}
      </ul>
    </details>
  );
}

/** Lists the violations, each with a button that jumps to the event where it was detected. */
function Violations(): JSX.Element | null {
  const { model } = useRun();
  const { violations } = model.record.footer;
  if (violations.length === 0) return null;
  return (
    <ul class="violations" aria-label="Violations">
      {violations.slice(0, 3).map((violation, index) => (
        <ViolationLine key={index} violation={violation} />
      ))}
      {violations.length > 3 ? <li>and {violations.length - 3} more in the Story panel</li> : null}
    </ul>
  );
}

function ViolationLine(props: { readonly violation: RecordedViolation }): JSX.Element {
  const view = useRun();
  const { violation } = props;
  const place = view.model.placeOf(violation);
  const text = describeViolation(violation);
  const name = text.startsWith(violation.property) ? violation.property : `not ${violation.property}`;
  return (
    <li>
      <span aria-hidden="true" class="sign">
        ✗
      </span>
      <span>
        <strong>{name}</strong>
        {text.slice(name.length)}
        {violation.stack === undefined ? null : (
          <code class="stack">{violation.stack.map(formatFrame).join('\n')}</code>
        )}
      </span>
      <button type="button" onClick={() => goTo(view, place)}>
        go to event
      </button>
    </li>
  );
}
