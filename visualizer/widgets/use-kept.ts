import { useMemo } from 'preact/hooks';
import type { Signal } from '@preact/signals';
import { currentVisit } from '../source/visit.js';

/** Like `useSignal`, but the value survives a reload and Back. It must be JSON, and its name unique in the page. */
export function useKept<T>(name: string, initial: T): Signal<T> {
  return useMemo(() => currentVisit().signal(name, initial), [name]);
}

/** The entries that the user has made in a form, and has not yet submitted. */
export interface Draft {
  readonly isEmpty: boolean;
  /** Returns the attributes of a text field or a `select`. */
  field(name: string, initial: string): DraftField;
  set(name: string, value: string): void;
  clear(): void;
}

export interface DraftField {
  readonly value: string;
  readonly onInput: (event: { readonly currentTarget: { readonly value: string } }) => void;
}

export function useDraft(form: string): Draft {
  const entries = useKept<Readonly<Record<string, string>>>(`form ${form}`, {});
  const set: Draft['set'] = (name, value) => void (entries.value = { ...entries.value, [name]: value });
  return {
    isEmpty: Object.keys(entries.value).length === 0,
    field: (name, initial) => ({
      value: Object.hasOwn(entries.value, name) ? entries.value[name]! : initial,
      onInput: ({ currentTarget }) => set(name, currentTarget.value),
    }),
    set,
    clear: () => void (entries.value = {}),
  };
}
