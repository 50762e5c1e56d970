import type { JSX, TargetedSubmitEvent } from 'preact';
import { falsifiableValues } from '../../engine/byzantine/falsify.js';
import type { Plain } from '../../engine/index.js';
import type { MessageLeg } from '../../analysis/report/model/messages.js';
import { contentOf } from '../../analysis/report/model/protocol-views.js';
import { useRun } from '../view/view-context.js';
import { intervene, senderOf } from './manual-actions.js';
import { Options } from './request-form.js';
import { useDraft, useKept } from '../widgets/use-kept.js';

/** A button that opens a form, in which the sender of a message changes one of its values. */
export function LieForm({ leg }: { readonly leg: MessageLeg }): JSX.Element | null {
  const view = useRun();
  const { model } = view;
  const chosen = useKept<string | null>(`lie ${leg.msg} ${leg.type}`, null);
  const draft = useDraft(`lie ${leg.msg} ${leg.type}`);
  const values = new Map(falsifiableValues(contentOf(model, leg)));
  const [paths, path] = [[...values.keys()], chosen.value];
  if (values.size === 0 || model.clients.includes(leg.from)) return null;
  if (path === null || !values.has(path)) {
    const open = (): void => void (chosen.value = paths.find((one) => !one.includes('.')) ?? paths.at(-1)!);
    return (
      <button type="button" class="wide" title={`make ${leg.from} lie in this message`} onClick={open}>
        lie …
      </button>
    );
  }
  const truth = values.get(path);
  const submit = (event: TargetedSubmitEvent<HTMLFormElement>): void => {
    event.preventDefault();
    const text = new FormData(event.currentTarget).get('value') as string;
    const set = { [path]: typeof truth === 'string' ? text : parsed(text) };
    intervene(view, { do: 'lie', sentBy: senderOf(model, leg).id, set });
  };
  return (
    <form class="request-form" onSubmit={submit}>
      <label>
        field
        <select value={path} onChange={(event) => (chosen.value = event.currentTarget.value)}>
          <Options among={paths} />
        </select>
      </label>
      <label key={path}>
        false value
        <input name="value" {...draft.field(path, String(truth as string))} autocomplete="off" spellcheck={false} />
      </label>
      <button type="submit" class="primary">
        lie
      </button>
    </form>
  );
}

function parsed(text: string): Plain {
  try {
    return JSON.parse(text) as Plain;
  } catch {
    return text;
  }
}
