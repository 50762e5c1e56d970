import type { JSX, TargetedSubmitEvent } from 'preact';
import { useMemo } from 'preact/hooks';
import { isRecord } from '../../base/objects.js';
import type { Plain } from '../../engine/index.js';
import { REQUEST_PREFIX } from '../../engine/protocol/runtime.js';
import type { RunModel } from '../../analysis/report/model/run-model.js';
import { useRun } from '../view/view-context.js';
import type { DeclaredRequest } from '../live/run-setup.js';
import { useSetup } from './interactive-run.js';
import { intervene } from './manual-actions.js';
import { argumentsOf, choicesOf, fieldsOf, labelOf, type RequestField } from './request-fields.js';
import { useDraft, type DraftField } from '../widgets/use-kept.js';

/**
 * A form for sending a client request, with one input for each argument that the protocol declares.
 *
 * @param props.selected a node, which then receives the request, or a client, which then sends it
 */
export function RequestForm({ selected }: { readonly selected: string | null }): JSX.Element | null {
  const requests = useSetup(useRun().live)?.requests;
  if (requests === undefined) return null;
  if (requests.length === 0) return <p class="quiet">This protocol takes no requests.</p>;
  return <Form key={selected} requests={requests} selected={selected ?? ''} />;
}

function Form(props: { readonly requests: readonly DeclaredRequest[]; readonly selected: string }): JSX.Element {
  const view = useRun();
  const { model, live } = view;
  const { requests, selected } = props;
  const examples = useMemo(() => requestsIn(model), [model]);
  const draft = useDraft(`request ${selected}`);
  const usual = requests.find(({ name }) => name === examples.keys().next().value) ?? requests[0]!;
  const chosen = draft.field('request', usual.name);
  const request = requests.find(({ name }) => name === chosen.value) ?? usual;
  const fields = fieldsOf(request, examples.get(request.name));
  // A client can have only one outstanding request, so also offer a new client, which can send a concurrent request.
  const clients = [...model.clients, `c${model.clients.length + 1}`];
  const targets = [...model.parts.flatMap(({ copies }) => copies.map(({ name }) => name)), ...model.nodes];
  const submit = (event: TargetedSubmitEvent<HTMLFormElement>): void => {
    event.preventDefault();
    const data = new FormData(event.currentTarget);
    const [client, target] = [data.get('client') as string, data.get('target') as string];
    try {
      const args = argumentsOf(fields, data.getAll('argument') as string[]);
      intervene(view, { do: 'request', client, request: request.name, args, ...(target === '' ? {} : { target }) });
    } catch (error) {
      live!.problem.value = (error as Error).message;
    }
  };
  return (
    <form class="request-form" onSubmit={submit}>
      <label>
        request
        <select {...chosen}>
          <Options among={requests.map(({ name }) => name)} />
        </select>
      </label>
      {fields.map((field) => (
        <ArgumentInput
          key={`${request.name} ${field.name}`}
          field={field}
          entry={draft.field(`${request.name} ${field.name}`, initialOf(field))}
        />
      ))}
      <label>
        client
        <select name="client" {...draft.field('client', clients.includes(selected) ? selected : clients[0]!)}>
          <Options among={clients} />
        </select>
      </label>
      <label>
        sent to
        <select name="target" {...draft.field('target', targets.includes(selected) ? selected : '')}>
          <option value="">any node</option>
          <Options among={targets} />
        </select>
      </label>
      <button type="submit" class="primary">
        send
      </button>
    </form>
  );
}

function initialOf({ kind, initial, isOptional }: RequestField): string {
  const choices = choicesOf(kind);
  if (choices === undefined || choices.includes(initial)) return initial;
  return isOptional ? '' : choices[0]!;
}

function ArgumentInput({ field, entry }: { readonly field: RequestField; readonly entry: DraftField }): JSX.Element {
  const choices = choicesOf(field.kind);
  const isList = choices === undefined && (field.kind === 'array' || typeof field.kind !== 'string');
  const hint = field.automatic !== undefined ? 'automatic' : isList ? 'a, b, …' : field.isOptional ? 'optional' : '';
  return (
    <label>
      {labelOf(field)}
      {choices === undefined ? (
        <input name="argument" {...entry} placeholder={hint} autocomplete="off" spellcheck={false} />
      ) : (
        <select name="argument" {...entry}>
          {field.isOptional ? <option value="">default</option> : null}
          <Options among={choices} />
        </select>
      )}
    </label>
  );
}

export function Options(props: { readonly among: readonly string[] }): JSX.Element {
  return (
    <>
      {props.among.map((name) => (
        <option key={name}>{name}</option>
      ))}
    </>
  );
}

/** Returns the request types in the run, each with the arguments of its first occurrence. */
function requestsIn({ events }: RunModel): ReadonlyMap<string, Plain> {
  const requests = new Map<string, Plain>();
  for (const { kind, name, body } of events) {
    if (kind !== 'send' || name?.startsWith(REQUEST_PREFIX) !== true) continue;
    const request = name.slice(REQUEST_PREFIX.length);
    if (!requests.has(request)) requests.set(request, isRecord(body) ? body['args'] : undefined);
  }
  return requests;
}
