import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { Plain } from '../../engine/index.js';
import { bytesText, isBytes } from '../../engine/content/bytes.js';
import { formatPlain } from '../../engine/content/format-plain.js';

/** Values up to this many characters are shown on one line. */
const INLINE_MAX = 44;
/** The maximum number of list items shown. A longer list shows its last items, because logs grow at the end. */
export const ITEMS_MAX = 24;
/** The most bytes of a byte array that its tooltip shows. */
const TITLE_BYTES_MAX = 256;

export interface PlainTreeProps {
  readonly value: Plain;
  readonly name: string;
  readonly open?: boolean;
}

interface Child {
  readonly name: string;
  readonly part: string | number;
  readonly value: Plain;
}

export function childrenOf(value: Plain): readonly Child[] | null {
  if (typeof value !== 'object' || value === null || isBytes(value)) return null;
  if (value instanceof Map) {
    return [...(value as ReadonlyMap<string | number, Plain>)].map(([key, item]) => ({
      name: String(key),
      part: key,
      value: item,
    }));
  }
  if (value instanceof Set)
    return [...(value as ReadonlySet<string | number>)].map((item) => ({ name: '·', part: item, value: item }));
  if (Array.isArray(value))
    return (value as readonly Plain[]).map((item, at) => ({ name: String(at), part: at, value: item }));
  return Object.entries(value).map(([key, item]) => ({ name: key, part: key, value: item }));
}

/** Returns the text that stands beside a value's name. */
export function lineOf(value: Plain): string {
  return typeof value === 'string' ? JSON.stringify(value) : formatPlain(value, INLINE_MAX + 2);
}

/** Renders plain data as a collapsible tree, with small values inline. */
export function PlainTree(props: PlainTreeProps): JSX.Element {
  const { value, name, open } = props;
  const [chosen, setChosen] = useState<boolean | null>(null);
  const children = childrenOf(value);
  const line = lineOf(value);
  const inline = children === null || children.length === 0 || (line.length <= INLINE_MAX && open !== true);
  if (inline) {
    return (
      <div class="leaf">
        <span class="key">{name}</span>
        <span class={`value ${kindOf(value)}`} title={bytesTitle(value)}>
          {line}
        </span>
      </div>
    );
  }
  const isOpen = chosen ?? open === true;
  const hidden = Math.max(0, children.length - ITEMS_MAX);
  return (
    <div>
      <button type="button" class="branch-head" aria-expanded={isOpen} onClick={() => setChosen(!isOpen)}>
        <span class="twist" aria-hidden="true">
          {isOpen ? '▾' : '▸'}
        </span>
        <span class="key">{name}</span>
        <span class="value quiet">{isOpen ? describeSize(value, children.length) : line}</span>
      </button>
      {isOpen ? (
        <div class="children">
          {hidden > 0 ? <div class="quiet leaf">… {hidden} earlier</div> : null}
          {children.slice(hidden).map((child) => (
            <PlainTree key={String(child.part)} value={child.value} name={child.name} />
          ))}
        </div>
      ) : null}
    </div>
  );
}

export function bytesTitle(value: Plain): string | undefined {
  return isBytes(value) ? bytesText(value.subarray(0, TITLE_BYTES_MAX)) : undefined;
}

function describeSize(value: Plain, count: number): string {
  if (Array.isArray(value)) return `${count} ${count === 1 ? 'element' : 'elements'}`;
  if (value instanceof Map || value instanceof Set) return `${count} ${count === 1 ? 'entry' : 'entries'}`;
  return '';
}

function kindOf(value: Plain): string {
  if (value === null || value === undefined) return 'nothing';
  return typeof value === 'bigint' ? 'number' : typeof value;
}
