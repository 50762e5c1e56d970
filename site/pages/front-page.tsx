import { markupOf } from '../../report/html/markup.js';
import type { CatalogueOverview } from '../../teaching/catalogue/overview.js';
import { LiveRun } from './live-run.js';
import { ScenarioCards } from './protocol-pages.js';

/** Sends links such as `/#scenario=…` and `/?lesson=…&embed=1` on to the visualizer. */
const FORWARD = `{
  const visualizer = new URL('visualizer.html', location.href).href;
  const forward = () => {
    const parameters = location.search + location.hash;
    if (/[?#&](scenario|lesson|exercise)=|#catalogue$/.test(parameters)) location.replace(visualizer + parameters);
  };
  forward();
  addEventListener('hashchange', forward);
}`;

const ENTRY_POINTS = [
  {
    title: 'Test my code',
    text: 'Fuzz an ordinary Node program or your own protocol, and get a small failure that you can replay.',
    href: 'docs/getting-started.html',
  },
  {
    title: 'Replay a failure trace',
    text: 'Turn a log of real outages into a scenario, and see how a protocol would have coped.',
    href: 'docs/guides/failure-traces.html',
  },
  {
    title: 'Teach a class',
    text: 'Project a lesson, let students predict what happens, and set exercises that grade themselves.',
    href: 'lessons.html',
  },
];

export function frontPage({ groups }: CatalogueOverview): string {
  const frontMatter = { layout: 'page', sidebar: false, head: [['script', {}, FORWARD]] };
  const intros = groups.flatMap(({ scenarios }) => scenarios).filter(({ name }) => name.endsWith('/intro'));
  const body = (
    <main class="front vp-doc">
      <div class="front-top">
        <header>
          <h1>Break a distributed system, then replay it</h1>
          <p>splitbrain runs a whole cluster in a deterministic simulator, injects faults and checks the results.</p>
        </header>
        <LiveRun page="index.md" fragment="#scenario=raft/intro">
          This Raft cluster is running in your browser. Try crashing its leader.
        </LiveRun>
        <nav class="cards" aria-label="Entry points">
          {ENTRY_POINTS.map(({ title, text, href }) => (
            <a href={href}>
              <strong>{title} →</strong>
              <span>{text}</span>
            </a>
          ))}
        </nav>
      </div>
      <h2>Watch the classic protocols</h2>
      <ScenarioCards page="index.md" scenarios={intros} />
      <p>
        <a href="protocols/index.html">Browse all protocols</a>, or{' '}
        <a href="docs/getting-started.html">install splitbrain</a> and find your first bug.
      </p>
    </main>
  );
  return `---\n${JSON.stringify(frontMatter)}\n---\n\n<div>${markupOf(body)}</div>\n`;
}
