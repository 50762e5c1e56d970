import type { JSX } from 'preact';
import { useSignal } from '@preact/signals';
import type { ListedLesson, ListedScenario } from '../live/live-engine.js';
import { Brand } from '../header/run-header.js';

/** The start page: a searchable list of lessons, exercises and scenarios. */
export function Catalogue(props: {
  readonly scenarios: readonly ListedScenario[];
  readonly lessons: readonly ListedLesson[];
  readonly exercises: readonly ListedLesson[];
}): JSX.Element {
  const query = useSignal('');
  const words = query.value.toLowerCase().split(/\s+/);
  const found = props.scenarios.filter(({ name, summary }) => {
    const text = `${name} ${summary}`.toLowerCase();
    return words.every((word) => text.includes(word));
  });
  const folders = [...new Set(found.map(folderOf))];
  return (
    <main class="catalogue">
      <header>
        <Brand />
        <h1>Choose a scenario</h1>
        <input
          type="search"
          aria-label="Search"
          placeholder="raft partition"
          value={query.value}
          onInput={(event) => (query.value = event.currentTarget.value)}
        />
      </header>
      <p class="quiet">
        Every scenario runs in your browser. You can also drop a trace, repro, history, scenario or lesson file here.
      </p>
      {query.value === '' && props.lessons.length > 0 ? (
        <section class="lessons">
          <h2>Lessons: five to ten minutes each</h2>
          <ol>
            {props.lessons.map(({ name, title }) => (
              <li key={name}>
                <a href={`#lesson=${name}`}>{title}</a>
              </li>
            ))}
          </ol>
          <h2>Exercises: write a protocol</h2>
          <ol>
            {props.exercises.map(({ name, title }) => (
              <li key={name}>
                <a href={`#exercise=${name}`}>{title}</a>
              </li>
            ))}
          </ol>
        </section>
      ) : null}
      {folders.map((folder) => (
        <section key={folder}>
          <h2>{folder}</h2>
          <ul>
            {found
              .filter((one) => folderOf(one) === folder)
              .map(({ name, summary }) => (
                <li key={name}>
                  <a href={`#scenario=${encodeURIComponent(name).replaceAll('%2F', '/')}&seed=1`}>{name}</a>
                  <span>{summary}</span>
                </li>
              ))}
          </ul>
        </section>
      ))}
    </main>
  );
}

/** Returns the first segment of a scenario name: a protocol, or a cross-protocol topic such as `outages`. */
function folderOf({ name }: ListedScenario): string {
  return name.split('/', 1)[0]!;
}
