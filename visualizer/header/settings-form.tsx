import type { JSX } from 'preact';
import { useSignal } from '@preact/signals';
import { Alert } from '../widgets/controls.js';
import { openRun } from '../view/view-address.js';
import { useRun } from '../view/view-context.js';
import { changedRepro, NO_FAULTS, OWN_FAULTS } from '../interactive/changed-repro.js';
import { Options } from '../interactive/request-form.js';
import type { RunSetup, SettingField } from '../live/run-setup.js';
import { useDraft, type Draft } from '../widgets/use-kept.js';

const STATE_ROWS_MAX = 10;

interface FieldProps extends SettingField {
  readonly draft: Draft;
}

export function SettingsForm({ setup, close }: { readonly setup: RunSetup; readonly close: () => void }): JSX.Element {
  const { model, live, viewMode } = useRun();
  const { header, repro } = model.record;
  const problem = useSignal<string | null>(null);
  const draft = useDraft('settings');
  const bug = draft.field('bug', header.bug ?? 'none');
  const seed = { path: 'seed', label: 'Seed', value: header.seed, expected: 'any text' };
  const areFaultsOff = header.settings['faults'] === NO_FAULTS;
  const wantsFaults = draft.field('faults', String(!areFaultsOff)).value === 'true';
  const apply = async (form: HTMLFormElement): Promise<void> => {
    const changes = changesIn(
      new FormData(form),
      [seed, ...setup.environment, ...setup.options, setup.state ?? []].flat(),
    );
    if (bug.value !== (header.bug ?? 'none')) changes.push(['bug', bug.value]);
    if (wantsFaults === areFaultsOff) changes.push(['faults', areFaultsOff ? OWN_FAULTS : NO_FAULTS]);
    try {
      const changed = Object.fromEntries(changes);
      const restarted = await live!.restart(changedRepro(repro!, changed), Object.keys(changed));
      draft.clear();
      openRun(restarted, { view: viewMode.value });
      close();
    } catch (error) {
      problem.value = (error as Error).message;
    }
  };
  return (
    <form
      class="settings-form"
      aria-label="Settings"
      onSubmit={(event) => {
        event.preventDefault();
        void apply(event.currentTarget);
      }}
    >
      <div class="settings-fields">
        {setup.state && <StateInput {...setup.state} draft={draft} />}
        {setup.bugs.length === 0 ? null : (
          <label>
            Planted bug
            <select {...bug}>
              <Options among={['none', ...setup.bugs.map(({ name }) => name)]} />
            </select>
          </label>
        )}
        <p class="footnote">{setup.bugs.find(({ name }) => name === bug.value)?.summary}</p>
        {setup.hasFaults || areFaultsOff ? (
          <label>
            Scripted faults
            <input
              type="checkbox"
              checked={wantsFaults}
              onChange={(event) => draft.set('faults', String(event.currentTarget.checked))}
            />
          </label>
        ) : null}
        {[...setup.environment, seed].map((field) => (
          <FieldInput key={field.path} {...field} draft={draft} />
        ))}
        <OptionInputs options={setup.options} draft={draft} />
      </div>
      <Alert text={problem.value} />
      <DraftNote draft={draft} />
      <button type="submit" class="primary">
        restart with these settings
      </button>
    </form>
  );
}

function OptionInputs({ options, draft }: Pick<RunSetup, 'options'> & Pick<FieldProps, 'draft'>): JSX.Element | null {
  if (options.length === 0) return null;
  return (
    <details>
      <summary>Protocol options</summary>
      {options.map((field) => (
        <FieldInput key={field.path} {...field} draft={draft} />
      ))}
    </details>
  );
}

/** The form keeps its entries when it is closed, so they may differ from the run. */
function DraftNote({ draft }: Pick<FieldProps, 'draft'>): JSX.Element | null {
  if (draft.isEmpty) return null;
  return (
    <p class="footnote">
      The run does not have these changes yet.{' '}
      <button type="button" onClick={() => draft.clear()}>
        discard
      </button>
    </p>
  );
}

function changesIn(data: FormData, fields: readonly SettingField[]): (readonly [path: string, text: string])[] {
  return fields.flatMap(({ path, value }) => {
    const text = (data.get(path) as string).replaceAll('\r', '').trim();
    return text === value ? [] : [[path, text] as const];
  });
}

/** An empty state shows the example as its placeholder, and any other has it below. */
function StateInput({ path, label, value, expected, draft }: FieldProps): JSX.Element {
  const text = draft.field(path, value);
  const rows = Math.min(STATE_ROWS_MAX, (text.value || expected).split('\n').length + 1);
  return (
    <div class="state-input">
      <label>
        {label}, one line for each node
        <textarea name={path} rows={rows} {...text} placeholder={expected} wrap="off" spellcheck={false} />
      </label>
      {text.value === '' ? null : <pre class="footnote">{`For example:\n${expected}`}</pre>}
    </div>
  );
}

function FieldInput({ path, label, value, expected, choices, draft }: FieldProps): JSX.Element {
  return (
    <label title={expected}>
      {label}
      {choices?.includes(value) === true ? (
        <select name={path} {...draft.field(path, value)}>
          <Options among={choices} />
        </select>
      ) : (
        <input name={path} {...draft.field(path, value)} placeholder={expected} autocomplete="off" spellcheck={false} />
      )}
    </label>
  );
}
