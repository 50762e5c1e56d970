import type { JSX } from 'preact';
import { nodeTally } from '../../../report/model/node-summary.js';
import { useRun } from '../../app/view-context.js';
import { translate } from './layout/geometry.js';
import { legibleSize, RING, textWidth, type StagePosition } from './layout/places.js';
import type { SceneLayout } from './layout/scene-layout.js';

/** A tally of more nodes than this is shown only as a number. */
const PIPS_MAX = 7;
/** A tally up to this width includes its name, even if it reaches a little beyond its node's box. */
const NAMED_WIDTH = 160;

/** Draws the votes that each node is collecting, between the node and its text. Most messages use the other side. */
export function Tallies({ layout }: { readonly layout: SceneLayout }): JSX.Element | null {
  const { model, player } = useRun();
  if (layout.detail === 'none') return null;
  return (
    <>
      {model.nodes.map((node) => {
        const tally =
          player.image.value.get(node)?.status === 'down' ? null : nodeTally(model, node, player.cursor.value);
        return tally === null ? null : <Tally key={node} {...tally} place={layout.places.get(node)!} layout={layout} />;
      })}
    </>
  );
}

type TallyProps = NonNullable<ReturnType<typeof nodeTally>> & {
  readonly place: StagePosition;
  readonly layout: SceneLayout;
};

/** One pip for each voter, with a line after the number that is needed. */
function Tally({ name, granted, refused, needed, total, place, layout }: TallyProps): JSX.Element {
  const pips = total <= PIPS_MAX ? total : 0;
  const count = `${granted.length}/${total}`;
  const widthWith = (text: string): number => 14 * pips + textWidth(text, 13) + 16;
  const text = widthWith(`${count} ${name}`) <= Math.max(NAMED_WIDTH, place.box.width) ? `${count} ${name}` : count;
  const width = widthWith(text);
  const zoom = legibleSize(13, layout.scale) / 13;
  const left = Math.max(1, Math.min(place.x - (zoom * width) / 2, layout.width - zoom * width - 1));
  return (
    <g
      class={`tally ${granted.length >= needed ? 'is-reached' : ''}`}
      transform={`${translate({ x: left, y: place.y + place.textSide * RING * place.radius })} scale(${zoom.toFixed(3)})`}
    >
      <rect y="-12" width={width} height="24" rx="12" />
      {Array.from({ length: pips }, (_, i) =>
        i >= granted.length && i >= total - refused.length ? (
          <path key={i} class="is-refused" d={`M${9 + 14 * i}-4l8 8m0-8l-8 8`} />
        ) : (
          <circle key={i} class={i < granted.length ? 'is-granted' : ''} cx={13 + 14 * i} r="4.8" />
        ),
      )}
      {needed < pips ? <path d={`M${6 + 14 * needed}-9v18`} /> : null}
      <text x={(width + 14 * pips + 2) / 2} y="4.5">
        {text}
      </text>
    </g>
  );
}
