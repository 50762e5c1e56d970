import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { hasFields } from '../../engine/content/plain.js';
import type { Plain } from '../../engine/index.js';
import { firstAbove } from '../../analysis/report/model/interval-index.js';
import { hasLostCommit } from '../../analysis/report/model/lost-commits.js';
import { valuesOf } from '../../analysis/report/model/message-label.js';
import { repliedResult } from '../../analysis/report/model/captions/operation-captions.js';
import { describeOperation, knownAt, type OperationSpan } from '../../analysis/report/model/operations.js';
import type { RunModel } from '../../analysis/report/model/run-model.js';
import { useRun } from '../view/view-context.js';
import { translate } from './layout/geometry.js';
import { clip, legibleSize, sceneTextWidth, type StagePosition } from './layout/places.js';
import type { SceneLayout } from './layout/scene-layout.js';
import { selectable, selectNode } from './selectable.js';

const TEXT_LENGTH_MAX = 17;

/** Draws each client with its latest request and the result. */
export function Clients({ layout }: { readonly layout: SceneLayout }): JSX.Element {
  const { model, player, sideBySide } = useRun();
  const histories = useMemo(() => {
    const byClient = Map.groupBy(model.operations, ({ client }) => client);
    return new Map([...byClient].map(([client, all]) => [client, { all, starts: all.map((one) => one.beginsAt) }]));
  }, [model]);
  // An operation with an unknown outcome has no end, but its client stops waiting at an `info` event.
  const givenUp = useMemo(() => {
    const all = model.operations.some(({ outcome }) => outcome === 'unknown') ? [...model.events.keys()] : [];
    return Map.groupBy(
      all.filter((at) => model.events[at]!.kind === 'info'),
      (at) => model.events[at]!.node,
    );
  }, [model]);
  const cursor = player.cursor.value;
  return (
    <>
      {model.clients.map((name) => {
        const [place, history, infos = []] = [layout.places.get(name), histories.get(name), givenUp.get(name)];
        const operation = history?.all[firstAbove(history.starts, cursor) - 1];
        const hasGivenUp = (infos[firstAbove(infos, cursor) - 1] ?? -1) > (operation?.beginsAt ?? Infinity);
        const isLost = operation !== undefined && hasLostCommit(model, operation, cursor);
        const state = isLost ? 'lost' : stateOf(operation, cursor, hasGivenUp);
        const [request = '', result] = operation === undefined ? [] : textsOf(model, knownAt(operation, cursor));
        const isStale = result !== undefined && sideBySide?.staleReads.has(operation!) === true;
        const answer = isStale
          ? ({ state: 'stale', result: `→ ${result} stale` } as const)
          : ({ state: 'answered', result: `→ ${result}` } as const);
        return place === undefined ? null : (
          <Client
            key={name}
            {...{ name, place, request }}
            scale={layout.scale}
            {...(result === undefined || isLost ? { state, result: RESULTS[state] } : answer)}
          />
        );
      })}
    </>
  );
}

/** Returns the request and its result. A mere “ok” would mislead if `propose B` returns A, or a transaction aborts. */
function textsOf(model: RunModel, operation: OperationSpan): readonly (string | undefined)[] {
  const [request, result] = describeOperation(operation).split(' → ');
  const asked = operation.asked as Plain;
  return [
    hasFields(asked) && operation.key === undefined ? `${operation.f} ${valuesOf(asked)}`.trim() : request,
    (operation.outcome === 'ok' ? repliedResult(model, operation) : undefined) ?? result,
  ];
}

const RESULTS = {
  idle: '',
  waiting: 'waiting …',
  ok: '✓ ok',
  fail: '✕ failed',
  unknown: '? no result',
  lost: '✕ ok, but lost',
};
type ClientState = keyof typeof RESULTS;

function stateOf(operation: OperationSpan | undefined, cursor: number, hasGivenUp: boolean): ClientState {
  if (operation === undefined) return 'idle';
  return operation.endsAt <= cursor ? operation.outcome : hasGivenUp ? 'unknown' : 'waiting';
}

interface ClientProps extends Readonly<Record<'name' | 'request' | 'result', string>> {
  readonly place: StagePosition;
  readonly scale: number;
  /** A result may be bad news, such as `abort`, so `answered` does not have the colour of success. */
  readonly state: ClientState | 'answered' | 'stale';
}

function Client({ name, place, scale, state, request, result }: ClientProps): JSX.Element {
  const view = useRun();
  const { radius, box } = place;
  const width = Math.min(box.width - 4, Math.max(3 * radius, sceneTextWidth(name, radius) + radius));
  const label = `Client ${name}${request === '' ? '' : `, ${request} ${result}`}`;
  const nameSize = legibleSize(radius, scale);
  const line = 1.2 * legibleSize(14, scale);
  const firstY = place.textSide > 0 ? radius + line : -radius - 8 - line;
  // Only the Stage has actions for a client.
  const hasActions = view.viewMode.value === 'stage' && view.live !== null;
  return (
    <g class={`client is-${state} ${view.pinnedNode.value === name ? 'is-pinned' : ''}`} transform={translate(place)}>
      <rect
        x={-width / 2}
        y={-radius}
        width={width}
        height={2 * radius}
        rx={0.45 * radius}
        {...(hasActions
          ? selectable<SVGRectElement>(label, () => selectNode(view, name))
          : { role: 'img', 'aria-label': label })}
      />
      <text class="client-name" y={0.35 * nameSize} font-size={nameSize} aria-hidden="true">
        {clip(name, Math.floor(width / sceneTextWidth('x', radius)))}
      </text>
      {place.textSide === 0 ? null : (
        <g aria-hidden="true">
          <text y={firstY}>{clip(request, TEXT_LENGTH_MAX)}</text>
          <text y={firstY + line} class="client-result">
            {clip(result, TEXT_LENGTH_MAX)}
          </text>
        </g>
      )}
    </g>
  );
}
