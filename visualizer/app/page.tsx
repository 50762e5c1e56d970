import type { JSX } from 'preact';
import { useEffect, useLayoutEffect } from 'preact/hooks';
import { App } from './app.js';
import type { Content } from './content.js';
import type { PageState } from './page-state.js';
import type { Screen } from './screen.js';
import { Playground } from '../playground/playground.js';
import { Problem } from '../widgets/problem.js';
import { lazy } from '../widgets/lazy.js';
import { PRERENDERED_ID } from '../first-page/element-ids.js';

const Catalogue = lazy(async () => (await import('../first-page/catalogue.js')).Catalogue);
const HistoryVerdict = lazy(async () => (await import('../history/history-verdict.js')).HistoryVerdict);
const ErrorOverPage = lazy(async () => (await import('./error-over-page.js')).ErrorOverPage);

export function Page({ state }: { readonly state: PageState }): JSX.Element {
  const { screen } = state;
  useLayoutEffect(() => listenForDroppedFiles((file) => void state.read(file)), [state]);
  useEffect(() => void import('./keep-focus.js').then(({ keepFocus }) => keepFocus()), []);
  const shown = screen.shown.value;
  useLayoutEffect(() => {
    // The catalogue removes it only when its own code has loaded.
    if (shown !== null && !('groups' in shown.content)) document.getElementById(PRERENDERED_ID)?.remove();
  }, [shown]);
  return (
    <>
      {screen.isBusy.value ? (
        <p role="status" class="running">
          running …
        </p>
      ) : null}
      {screen.error.value === null ? null : <ErrorOverPage error={screen.error} />}
      {shown === null ? null : <ContentView key={shown.number} content={shown.content} screen={screen} />}
    </>
  );
}

function ContentView({ content, screen }: { readonly content: Content; readonly screen: Screen }): JSX.Element {
  if ('problem' in content) return <Problem {...content.problem} />;
  if ('playground' in content) return <Playground {...content.playground} />;
  if ('history' in content) return <HistoryVerdict {...content.history} />;
  if ('groups' in content) return <Catalogue {...content} />;
  return <App {...content} viewMode={screen.viewMode} />;
}

function listenForDroppedFiles(take: (file: File) => void): () => void {
  const listening = new AbortController();
  const { signal } = listening;
  addEventListener('dragover', (event) => event.preventDefault(), { signal });
  addEventListener(
    'drop',
    (event) => {
      event.preventDefault();
      const file = event.dataTransfer?.files[0];
      if (file !== undefined) take(file);
    },
    { signal },
  );
  return () => listening.abort();
}
