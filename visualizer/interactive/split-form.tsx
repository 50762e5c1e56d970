import type { JSX } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { useSignal } from '@preact/signals';
import { isTwin } from '../../engine/layout/twin-names.js';
import { useRun } from '../view/view-context.js';
import { HEAL, intervene, isPartitioned, nodeOfKey } from './manual-actions.js';

/** The keyboard's way to split the network: the checked nodes and clients form one group, and the rest the other. */
export function SplitForm(): JSX.Element {
  const view = useRun();
  const { model, player, pinnedNode, openTool } = view;
  const nodes = model.nodes.filter((node) => !isTwin(node) || player.image.value.get(node)?.status !== 'unstarted');
  const names = [...nodes, ...model.clients];
  const checked = useSignal<readonly string[]>(pinnedNode.value === null ? [] : [pinnedNode.value]);
  const isChecked = (name: string): boolean => checked.value.includes(name);
  const toggle = (name: string): void =>
    void (checked.value = isChecked(name) ? checked.value.filter((other) => other !== name) : [...checked.value, name]);
  const groups = [names.filter(isChecked), names.filter((name) => !isChecked(name))];
  const form = useRef<HTMLFormElement>(null);
  useLayoutEffect(() => form.current!.querySelector('input')!.focus({ preventScroll: true }), []);
  return (
    <form
      class="split-form"
      aria-label="Split the network"
      ref={form}
      onKeyDown={(event) => {
        const node = nodeOfKey(nodes, event.key);
        if (node === undefined) return;
        event.preventDefault();
        toggle(node);
      }}
      onSubmit={(event) => {
        event.preventDefault();
        // The new partition replaces any other, so that there are exactly two groups.
        intervene(view, ...(isPartitioned(view) ? [HEAL] : []), { do: 'partition', shape: { groups } });
        openTool.value = null;
      }}
    >
      <p class="quiet">Choose one group, with the digits or with Tab and Space.</p>
      {names.map((name) => (
        <label key={name}>
          <input type="checkbox" checked={isChecked(name)} onChange={() => toggle(name)} /> {name}
        </label>
      ))}
      <button type="submit" class="primary" disabled={groups.some((group) => group.length === 0)}>
        split (Enter)
      </button>
    </form>
  );
}
