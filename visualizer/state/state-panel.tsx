import type { JSX } from 'preact';
import { formatPath, type Change, type Plain, type TraceEvent } from '../../engine/index.js';
import { valueAt } from '../../engine/trace/changes.js';
import { formatPlain } from '../../engine/content/format-plain.js';
import type { NodeImage } from '../../report/model/node-states.js';
import type { RunModel } from '../../report/model/run-model.js';
import { Segmented } from '../app/controls.js';
import { Figures } from './figures.js';
import { PlainTree, pathKey } from './plain-tree.js';
import { RoleGlyph } from '../cluster/shapes.js';
import { nodeGroups } from '../../report/model/protocol-views.js';
import { FIELDS, FIGURE, stateViews } from './state-views.js';
import { useRunComputed, useRun } from '../app/view-context.js';
import { lazy } from '../app/lazy.js';

const Overview = lazy(async () => (await import('./overview.js')).Overview);

const ALL = '*';
const CHANGES_MAX = 12;
/** The maximum number of events to search backwards when looking for an event that involves a node. */
const LOOK_BACK_MAX = 500;

/** The state panel: each node's state at the cursor, and the changes made by the last step. */
export function StatePanel(): JSX.Element {
  const { model, player, pinnedNode, stateView } = useRun();
  const followed = useRunComputed(() => nodeOfInterest(model, player.cursor.value));
  const shown = pinnedNode.value ?? followed.value;
  const views = stateViews(model);
  const choice = <Segmented label="State view" among={views} chosen={stateView} />;
  if (stateView.value !== FIELDS) {
    return (
      <section class="panel state" aria-labelledby="state-title">
        <header class="panel-head">
          <h2 id="state-title">State</h2>
          {choice}
        </header>
        <div class="scroll-y" tabIndex={0} role="group" aria-label="State of all nodes" id="state-panel">
          {stateView.value === FIGURE ? <Figures /> : <Overview name={stateView.value} />}
        </div>
      </section>
    );
  }
  return (
    <section class="panel state" aria-labelledby="state-title">
      <header class="panel-head">
        <h2 id="state-title">State</h2>
        {views.length > 1 ? choice : null}
        <label class="inline-label">
          <input
            type="checkbox"
            checked={pinnedNode.value === null}
            onChange={(event) => (pinnedNode.value = event.currentTarget.checked ? null : shown)}
          />{' '}
          follow event
        </label>
      </header>
      <div class="node-choice">
        <CopyChoice shown={shown} />
        <NodeTabs shown={shown} />
      </div>
      <div
        class="scroll-y"
        tabIndex={0}
        role="tabpanel"
        aria-label={shown === ALL ? 'State of all nodes' : `State of ${shown}`}
        id="state-panel"
      >
        {model.hasStates ? null : <NoStates />}
        {(shown === ALL ? model.nodes : [shown]).map((node) => (
          <NodeState key={node} node={node} named={shown === ALL} />
        ))}
      </div>
    </section>
  );
}

function CopyChoice({ shown }: { readonly shown: string }): JSX.Element | null {
  const { model, pinnedNode } = useRun();
  const copy = model.copies.get(shown);
  if (copy === undefined) return null;
  return (
    <select
      aria-label="Part"
      value={copy.nodes[0]}
      onChange={(event) => (pinnedNode.value = event.currentTarget.value)}
    >
      {nodeGroups(model).map(({ name, nodes }) => (
        <option key={name} value={nodes[0]}>
          {name}
        </option>
      ))}
    </select>
  );
}

function NodeTabs(props: { readonly shown: string }): JSX.Element {
  const { model, player, pinnedNode } = useRun();
  // A composed system has too many nodes for tabs, so only the copy of the shown node has them.
  const copy = model.copies.get(props.shown);
  const names = copy?.nodes ?? [...model.nodes, ...(model.nodes.length > 1 ? [ALL] : [])];
  const touched = model.events[player.cursor.value]?.node;
  return (
    <div
      class="tabs"
      role="tablist"
      aria-label="Node"
      onKeyDown={(event) => {
        const by = event.key === 'ArrowRight' ? 1 : event.key === 'ArrowLeft' ? -1 : 0;
        if (by === 0) return;
        event.preventDefault();
        event.stopPropagation();
        const next = names[(names.indexOf(props.shown) + by + names.length) % names.length];
        if (next === undefined) return;
        pinnedNode.value = next;
        event.currentTarget.querySelectorAll<HTMLElement>('[role=tab]')[names.indexOf(next)]?.focus();
      }}
    >
      {names.map((name) => (
        <button
          type="button"
          role="tab"
          key={name}
          aria-selected={props.shown === name}
          aria-controls="state-panel"
          tabIndex={props.shown === name ? 0 : -1}
          class={touched === name ? 'touched' : ''}
          onClick={() => (pinnedNode.value = name)}
        >
          {name === ALL ? null : <RoleGlyph node={name} />}
          {name === ALL ? 'all' : name}
        </button>
      ))}
    </div>
  );
}

/**
 * Returns the node at which the current event happened. Clients have no state, so for a client event it returns the
 * node that the client talked to.
 */
function nodeOfInterest(model: RunModel, cursor: number): string {
  for (let at = cursor; at >= Math.max(0, cursor - LOOK_BACK_MAX); at -= 1) {
    const event = model.events[at];
    for (const name of [event?.node, event?.peer]) {
      if (typeof name === 'string' && model.nodes.includes(name)) return name;
    }
  }
  return model.nodes[0] ?? '';
}

/** Explains that the run was recorded without states, and shows the command that records them. */
function NoStates(): JSX.Element {
  const { model } = useRun();
  const { header, reproduce } = model.record;
  return (
    <p class="quiet" data-testid="no-states">
      This run was recorded at trace level “{header.level}”, which omits node states and roles.
      {reproduce === undefined ? null : (
        <>
          {' '}
          To record them, run: <code>{reproduce} --html run.html</code>
        </>
      )}
    </p>
  );
}

function NodeState(props: { readonly node: string; readonly named: boolean }): JSX.Element {
  const { model, player } = useRun();
  const { node, named } = props;
  const image = player.image.value.get(node);
  const event = model.events[player.cursor.value];
  const changes = event?.node === node ? stepChanges(event) : [];
  const changed = useRunComputed(() => {
    const now = model.events[player.cursor.value];
    return changedPaths(now?.node === node ? stepChanges(now) : []);
  });
  return (
    <div class="node-state">
      <p class="node-line">
        {named ? <strong>{node}</strong> : null} <span>{describeStatus(image, model.termNameOf(node))}</span>
      </p>
      {changes.length > 0 ? <ChangeList changes={changes} before={player.before.value.get(node)?.state} /> : null}
      {image?.state === undefined || image.state === null
        ? null
        : Object.entries(image.state as { readonly [key: string]: Plain }).map(([name, value]) => (
            <PlainTree key={name} name={name} value={value} path={pathKey('', name)} changed={changed.value} open />
          ))}
    </div>
  );
}

function describeStatus(image: NodeImage | undefined, termName: string): string {
  const role = image?.role === null || image === undefined ? '' : image.role.name;
  const term = image?.role?.term === undefined ? '' : `, ${termName} ${image.role.term}`;
  switch (image?.status) {
    case 'down':
      return `down${role === '' ? '' : `; was ${role}${term}`}`;
    case 'paused':
      return `paused; ${role}${term}`;
    case 'up':
      return role === '' ? 'up' : `${role}${term}`;
    default:
      return 'not started yet';
  }
}

/** Returns the changes made by a step, excluding the initial state of a starting node. */
function stepChanges(event: TraceEvent): readonly Change[] {
  return (event.changes ?? []).filter(({ path }) => path.length > 1);
}

function changedPaths(changes: readonly Change[]): ReadonlySet<string> {
  const paths = new Set<string>();
  for (const change of changes) {
    let key = '';
    for (const part of change.path) {
      key = pathKey(key, part);
      paths.add(key);
    }
  }
  return paths;
}

function ChangeList(props: { readonly changes: readonly Change[]; readonly before: Plain }): JSX.Element {
  const { changes, before } = props;
  return (
    <div class="changes" data-testid="changes">
      <h3>Just changed</h3>
      <ul>
        {changes.slice(0, CHANGES_MAX).map((change) => {
          const old = valueAt(before, change.path);
          return (
            <li key={formatPath(change.path)}>
              <span class="key">{formatPath(change.path.slice(1))}</span>
              <span>
                {old === undefined ? null : <del>{formatPlain(old, 36)}</del>}
                {old === undefined ? null : ' → '}
                {change.to === undefined ? <em>removed</em> : <ins>{formatPlain(change.to, 48)}</ins>}
              </span>
            </li>
          );
        })}
      </ul>
      {changes.length > CHANGES_MAX ? <p class="quiet">and {changes.length - CHANGES_MAX} more</p> : null}
    </div>
  );
}
