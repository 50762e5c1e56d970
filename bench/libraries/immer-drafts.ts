// A replacement for `engine/drafts/draft.ts`. Automatic freezing is off, because the engine's drafts do not freeze.
import { enableMapSet, Immer } from 'immer';

enableMapSet();
const immer = new Immer({ autoFreeze: false });

export function createDraft(state: object): object {
  return immer.createDraft(state);
}

export function finishDraft(draft: object): object {
  return immer.finishDraft(draft, undefined) as object;
}
