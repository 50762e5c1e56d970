import type { ComponentChildren, JSX } from 'preact';
import { useEffect, useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import { useSignal } from '@preact/signals';
import type {
  CatalogueOverview,
  ListedLesson,
  ListedScenario,
  ScenarioGroup,
} from '../../teaching/catalogue/overview.js';
import { givenStateName } from '../../scenarios/introductions.js';
import { SearchIndex, type SearchEntry } from '../../teaching/catalogue/ranking.js';
import { searchEntries } from '../../teaching/catalogue/search-entries.js';
import { PICTURES_ID, PRERENDERED_ID } from './element-ids.js';
import { IntroPicture, type IntroPictureData } from './intro-picture.js';
import { ALL_LESSONS, Brand } from '../widgets/brand.js';
import { Thumbnail, ThumbnailQueue, Thumbnails, type LoadExcerpt } from './thumbnail.js';
import { QUESTIONS } from '../../teaching/catalogue/questions.js';
import { groupTitle } from '../../teaching/catalogue/titles.js';
import { writeAddress } from '../source/address.js';

const QUESTION_ENTRIES = QUESTIONS.map(({ title, repro }): SearchEntry => ({
  kind: 'question',
  title,
  summary: groupTitle(repro.scenario.split('/')[0]!),
  text: repro.scenario,
  href: writeAddress({ repro: JSON.stringify(repro), view: { view: 'stage' } }),
}));

const GIVEN_STATE_LINK = `#scenario=${givenStateName('raft')}`;

export interface CatalogueProps extends CatalogueOverview {
  readonly loadExcerpt: LoadExcerpt;
}

interface ViewProps extends CatalogueOverview {
  readonly pictures: readonly IntroPictureData[];
  /** True if the link asks for the list of lessons. */
  readonly showsLessons?: boolean;
}

/** The start page: the introductions, and a search box. The lessons, exercises and other scenarios are folded away. */
export function Catalogue({ loadExcerpt, ...overview }: CatalogueProps): JSX.Element {
  const thumbnails = useMemo(() => new ThumbnailQueue(loadExcerpt), [loadExcerpt]);
  const pictures = useMemo(
    () => JSON.parse(document.getElementById(PICTURES_ID)!.textContent) as IntroPictureData[],
    [],
  );
  return (
    <Thumbnails.Provider value={thumbnails}>
      <CatalogueView {...overview} pictures={pictures} showsLessons={location.hash === ALL_LESSONS} />
    </Thumbnails.Provider>
  );
}

/** The build renders this component too. In the browser, it replaces that copy, and keeps what was typed there. */
export function CatalogueView(overview: ViewProps): JSX.Element {
  const query = useSignal('');
  const input = useRef<HTMLInputElement>(null);
  const index = useMemo(() => new SearchIndex([...QUESTION_ENTRIES, ...searchEntries(overview)]), [overview.groups]);
  useLayoutEffect(() => {
    const prerendered = document.getElementById(PRERENDERED_ID);
    const earlierInput = prerendered?.querySelector('input');
    if (earlierInput === document.activeElement) input.current!.focus({ preventScroll: true });
    query.value = earlierInput?.value ?? '';
    prerendered?.remove();
  }, []);
  return (
    <main class="catalogue">
      <header>
        <Brand />
        <h1>splitbrain</h1>
        <input
          ref={input}
          type="search"
          aria-label="Search"
          placeholder="Search all scenarios and lessons: 2pc, cap, raft partition"
          value={query.value}
          onInput={(event) => (query.value = event.currentTarget.value)}
        />
      </header>
      <p class="catalogue-lead">
        splitbrain simulates distributed systems: watch a protocol run, crash its nodes or cut its network, and see what
        breaks. Or <a href={GIVEN_STATE_LINK}>start from your own state</a>, such as the logs of an exam question.
      </p>
      {query.value.trim() === '' ? <Sections {...overview} /> : <Results found={index.find(query.value)} />}
      <p class="quiet">
        Every scenario runs in your browser. You can also drop a trace, repro, history, scenario or lesson file here.
      </p>
    </main>
  );
}

function Sections({ groups, lessons, exercises, pictures, showsLessons = false }: ViewProps): JSX.Element {
  const intros = pictures.flatMap((picture) =>
    groups.flatMap(({ title, scenarios }) =>
      scenarios.filter(({ name }) => name === picture.scenario).map((intro) => ({ ...intro, title, picture })),
    ),
  );
  return (
    <>
      <h2 class="visually-hidden">Introductions</h2>
      <div class="catalogue-cards introductions">
        {intros.map((intro) => (
          <ScenarioCard key={intro.name} {...intro} />
        ))}
      </div>
      <Fold
        title="Questions from the class"
        detail={`${QUESTIONS.length}, each with the run that answers it`}
        startsOpen
      >
        <ul>
          {QUESTION_ENTRIES.map(({ title, href }) => (
            <li key={href}>
              <a href={href}>{title}</a>
            </li>
          ))}
        </ul>
      </Fold>
      <Fold title="Lessons" detail={`${lessons.length}, of five to ten minutes each`} isTarget={showsLessons}>
        <Titles kind="lesson" listed={lessons} />
      </Fold>
      <Fold title="Exercises" detail={`${exercises.length} protocols to write`}>
        <Titles kind="exercise" listed={exercises} />
      </Fold>
      <Fold title="All scenarios" detail={`${groups.flatMap(({ scenarios }) => scenarios).length}, by protocol`}>
        <div class="catalogue-cards">
          {groups.map((group) => (
            <GroupCard key={group.name} {...group} />
          ))}
        </div>
      </Fold>
    </>
  );
}

/** A closed section renders nothing, because each thumbnail takes a simulation. */
function Fold(props: {
  readonly title: string;
  readonly detail: string;
  readonly startsOpen?: boolean;
  /** True if a link leads to this section, which then opens at the top of the window. */
  readonly isTarget?: boolean;
  readonly children: ComponentChildren;
}): JSX.Element {
  const isOpen = useSignal(props.startsOpen === true || props.isTarget === true);
  const fold = useRef<HTMLDetailsElement>(null);
  useEffect(() => {
    if (props.isTarget === true) fold.current!.scrollIntoView();
  }, []);
  return (
    <details
      ref={fold}
      class="catalogue-fold"
      open={isOpen.value}
      onToggle={(event) => (isOpen.value = event.currentTarget.open)}
    >
      <summary>
        {props.title} <small>{props.detail}</small>
      </summary>
      {isOpen.value ? props.children : null}
    </details>
  );
}

function Titles(props: { readonly kind: string; readonly listed: readonly ListedLesson[] }): JSX.Element {
  return (
    <ol>
      {props.listed.map(({ name, title }) => (
        <li key={name}>
          <a href={`#${props.kind}=${name}`}>{title}</a>
        </li>
      ))}
    </ol>
  );
}

/** The tooltip has the name that commands need. */
function ScenarioCard(props: Omit<ListedScenario, 'teaches'> & { readonly picture?: IntroPictureData }): JSX.Element {
  const { name, title, summary, href, picture } = props;
  return (
    <a href={href} title={name}>
      {picture === undefined ? <Thumbnail scenario={name} /> : <IntroPicture {...picture} />}
      {title}
      <span>{summary}</span>
    </a>
  );
}

function GroupCard({ title, summary, scenarios }: ScenarioGroup): JSX.Element {
  const isOpen = useSignal(false);
  return (
    <details onToggle={(event) => (isOpen.value = event.currentTarget.open)}>
      <summary>
        {scenarios[0] && !isOpen.value ? <Thumbnail scenario={scenarios[0].name} /> : null}
        {title} <small>{scenarios.length} scenarios</small>
        <span>{summary}</span>
      </summary>
      <div class="catalogue-cards">
        {isOpen.value ? scenarios.map((scenario) => <ScenarioCard key={scenario.name} {...scenario} />) : null}
      </div>
    </details>
  );
}

function Results({ found }: { readonly found: readonly SearchEntry[] }): JSX.Element {
  return (
    <>
      <h2 aria-live="polite">{found.length === 1 ? '1 result' : `${found.length} results`}</h2>
      <div class="catalogue-cards">
        {found.map(({ kind, title, summary, href, scenario }) =>
          scenario === undefined ? (
            <a key={href} href={href}>
              {title} <small>{kind}</small>
              <span>{summary}</span>
            </a>
          ) : (
            <ScenarioCard key={href} name={scenario} title={title} summary={summary} href={href} />
          ),
        )}
      </div>
    </>
  );
}
