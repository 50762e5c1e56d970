import type { JSX } from 'preact';
import type { PageAction } from '../../../analysis/report/model/page-action.js';
import { HEAL, intervene, isPartitioned } from '../../interactive/manual-actions.js';
import { EngineStatus } from '../../interactive/manual-controls.js';
import { portableRepro } from '../../live/paired-run.js';
import { autoplay } from '../../playback/keep-playing.js';
import { quorumTitle, unusedValue, type PairView } from './pair-view.js';
import { RequestForm } from '../../interactive/lazy-request-form.js';

/** The buttons that act on both stores: each client's requests, and the partition between the sites. */
export function PairTools({ pair, main }: PairView): JSX.Element | null {
  const { live, openTool, pinnedNode } = main;
  if (live === null) return null;
  const { key, sites, homes } = pair;
  const act = (action: PageAction): void => {
    intervene(main, action);
    autoplay(main);
  };
  const value = unusedValue(main);
  const [first, ...others] = Object.keys(homes).map((client) => (
    <span key={client}>
      <button type="button" onClick={() => act({ do: 'request', client, request: 'write', args: { key, value } })}>
        {client} writes
      </button>{' '}
      <button type="button" onClick={() => act({ do: 'request', client, request: 'read', args: { key } })}>
        {client} reads
      </button>
    </span>
  ));
  const isCut = isPartitioned(main);
  const cut: PageAction = { do: 'partition', shape: { groups: Object.values(sites) } };
  return (
    <fieldset class="stage-tools pair-tools" aria-label="Actions for both stores" tabIndex={-1}>
      {openTool.value === 'request' && pinnedNode.value === null ? <RequestForm selected={null} /> : null}
      {first}
      <button type="button" class="primary" onClick={() => act(isCut ? HEAL : cut)}>
        {isCut ? 'heal network' : 'cut network'}
      </button>
      {others}
      <EngineStatus live={live} />
    </fieldset>
  );
}

/** The sizes of the quorums, and whether they are strict. A change runs the same faults and requests again. */
export function QuorumOptions({ main: { model, live }, options }: PairView): JSX.Element {
  const sizeOf = (name: string, values = options): number => values[name] as number;
  const sizes = Array.from({ length: sizeOf('n') }, (_, i) => i + 1);
  if (live === null)
    return (
      <p>
        N = {sizeOf('n')}, R = {sizeOf('r')}, W = {sizeOf('w')}
      </p>
    );
  const change = (name: string, value: number | boolean): void => {
    const repro = portableRepro(model.record);
    const settings = { ...repro.settings, [`options.${name}`]: String(value) };
    const next = { ...options, [name]: value };
    void live.vary(
      JSON.stringify({ ...repro, settings }),
      `${quorumTitle(next)}, R = ${sizeOf('r', next)}, W = ${sizeOf('w', next)}`,
    );
  };
  return (
    <div class="quorum-options">
      <span>N = {sizes.length}</span>
      {['r', 'w'].map((name) => (
        <label key={name}>
          {name.toUpperCase()}
          <select
            aria-label={name.toUpperCase()}
            value={sizeOf(name)}
            onChange={(event) => change(name, Number(event.currentTarget.value))}
          >
            {sizes.map((size) => (
              <option key={size}>{size}</option>
            ))}
          </select>
        </label>
      ))}
      <label>
        <input
          type="checkbox"
          checked={options['sloppy'] !== true}
          onChange={(event) => change('sloppy', !event.currentTarget.checked)}
        />
        strict
      </label>
    </div>
  );
}
