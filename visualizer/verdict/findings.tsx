import type { JSX } from 'preact';
import type { EvidenceFinding } from '../../checkers/report/evidence-data.js';
import type { EvidenceView } from './evidence-view.js';

const LISTED_MAX = 300;
const PREFIX_SHOWN_MAX = 8;

interface ViewProps {
  readonly view: EvidenceView;
}

/** Lists the violations or, if there are none, shows the valid order that the checker found. */
export function Findings({ view }: ViewProps): JSX.Element {
  const { data, findingAt, finding } = view;
  return (
    <aside class="panel" aria-label="Violations">
      <h2>Violations</h2>
      {data.findings.length === 0 ? <p>No violations found.</p> : null}
      <ul class="choices">
        {data.findings.map(({ title }, i) => (
          <li>
            <button type="button" aria-pressed={findingAt.value === i} onClick={() => view.showFinding(i)}>
              {title}
            </button>
          </li>
        ))}
      </ul>
      <div id="about">{finding === undefined ? null : <About view={view} finding={finding} />}</div>
      <Certificate view={view} />
    </aside>
  );
}

function About({ view, finding }: ViewProps & { readonly finding: EvidenceFinding }): JSX.Element {
  const { says, steps, orders } = finding;
  return (
    <>
      <p>{says}</p>
      {steps.length === 0 ? null : (
        <>
          <ol>
            {steps.map((step) => (
              <li>
                {step.says} ({step.label})
              </li>
            ))}
          </ol>
          <p>These dependencies form a cycle, so no valid order exists.</p>
        </>
      )}
      <ul class="choices">
        {orders.map((order, i) => (
          <li>
            <button type="button" aria-pressed={view.orderAt.value === i} onClick={() => (view.orderAt.value = i)}>
              Valid prefix: {textOf(view, order.operations)}; resulting state: {order.state}
            </button>
          </li>
        ))}
      </ul>
    </>
  );
}

function textOf({ byId }: EvidenceView, operations: readonly number[]): string {
  const texts = operations.slice(-PREFIX_SHOWN_MAX).map((id) => byId.get(id)?.text ?? '');
  return texts.length === 0
    ? 'no operations'
    : `${operations.length > PREFIX_SHOWN_MAX ? '…, ' : ''}${texts.join(', ')}`;
}

/**
 * Shows the evidence for an `ok` verdict: the checker's assumptions, and a valid order of the operations, either for
 * the whole history or for each key.
 */
function Certificate({ view }: ViewProps): JSX.Element {
  const { data, orders, byId } = view;
  const [order] = orders;
  return (
    <div id="proof">
      {(data.assumed ?? []).map((sentence) => (
        <p>{sentence}</p>
      ))}
      {order === undefined ? null : (
        <>
          <h2>A valid order of operations</h2>
          <p>
            {orders.some(({ moments }) => moments === null)
              ? 'Operations are numbered but have no linearization points, because the order does not follow real time.'
              : 'Each operation takes effect at its linearization point, between its invocation and its response.'}
          </p>
          {orders.length > 1 ? (
            <p>{orders.length} keys were checked, each with its own order. Choose a key to see its order.</p>
          ) : (
            <ol>
              {order.operations.slice(0, LISTED_MAX).map((id) => (
                <li>
                  <button type="button" onClick={() => view.select(byId.get(id)!)}>
                    {byId.get(id)!.text}
                  </button>
                </li>
              ))}
            </ol>
          )}
          {orders.length === 1 && order.operations.length > LISTED_MAX ? (
            <p>and {order.operations.length - LISTED_MAX} more, numbered in the diagram</p>
          ) : null}
        </>
      )}
    </div>
  );
}
