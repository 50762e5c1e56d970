import { Document, isCollection, isMap } from 'yaml';
import { scenarioName, serverPrograms, STYLE } from '../templates.js';
import type { ClusterDraft } from './cluster-draft.js';
import type { Route } from './routes.js';

/** The first line of a scenario, by which a later `init` knows it. */
export const CLUSTER_HEADING = '# A cluster, written by splitbrain init.';
const ROUTES_MAX = 10;
const INLINE_FIELDS = ['nodes', 'consensus', 'agreedLeader', 'nodeIds', 'swarm'];

/** @param isTrial true for a trial, which runs before the stubs are written */
export function clusterText(draft: ClusterDraft, fields: Readonly<Record<string, unknown>>, isTrial = false): string {
  const base = draft.edits ? withAddresses(draft.edits.fields, draft) : draftFields(draft, isTrial);
  const document = new Document({ ...base, ...fields }, { aliasDuplicateObjects: false });
  const ofNodes = draft.nodes.flatMap((node) => [
    ['programs', node],
    ['nodeOptions', node],
  ]);
  for (const path of [...INLINE_FIELDS.map((field) => [field]), ['status', 'port'], ...ofNodes]) {
    const value = document.getIn(path);
    if (isCollection(value)) value.flow = true;
  }
  const swarm = document.get('swarm');
  if (isMap(swarm)) swarm.comment = ' the nodes of which a minority may stay down, or false';
  return `${CLUSTER_HEADING}\n${document.toString(STYLE)}`;
}

function draftFields(draft: ClusterDraft, isTrial: boolean): object {
  const { members } = draft;
  const isShared = ([name, value]: [string, string]): boolean => members.every(({ env }) => env.get(name) === value);
  const ownVariables = members
    .map(({ name, env }) => [name, new Map([...env].filter((variable) => !isShared(variable)))] as const)
    .filter(([, env]) => env.size > 0);
  const variables = new Map<string, unknown>([...draft.env, ...[...members[0]!.env].filter(isShared)]);
  return {
    name: scenarioName(draft.project.name),
    summary: 'The cluster tolerates crashes, pauses and network faults.',
    nodes: draft.nodes,
    programs: new Map([
      ...members.map(({ name, command }) => [name, command] as const),
      ...serverPrograms(draft, isTrial),
    ]),
    addresses: draft.addresses.size > 0 ? draft.addresses : undefined,
    envFile: draft.envFile,
    env: variables.size > 0 ? variables : undefined,
    nodeOptions: ownVariables.length > 0 ? new Map(ownVariables) : undefined,
  };
}

function withAddresses(edited: { readonly addresses?: object }, { addresses }: ClusterDraft): object {
  if (addresses.size === 0) return edited;
  return { ...edited, addresses: { ...Object.fromEntries(addresses), ...edited.addresses } };
}

/** With braces, the field stays valid when its last line is deleted. */
export function notCheckedText(entries: ReadonlyMap<string, string>): string {
  const lines = Array.from(
    entries,
    ([subject, reason]) => `  ${JSON.stringify(subject)}: ${JSON.stringify(reason)},\n`,
  );
  return `notChecked: {\n${lines.join('')}}\n`;
}

/** Returns the lines that switch the client on, as comments. */
export function workloadComment(client: string, nodes: readonly string[], startSeconds: number): string {
  return `# client: ${client.startsWith('.') ? client : `./${client}`}
# clients:
#   count: 2
#   start: ${startSeconds}s
#   think: 200ms
#   target: { nodes: [${nodes.join(', ')}] }
#   operations: [{ request: write }, { request: read }]
# check: { model: register, consistency: linearizable }
`;
}

/** @param ports the port of each node that serves clients */
export function clusterClientText(routes: readonly Route[], ports: ReadonlyMap<string, number>): string {
  const calls = routes.slice(0, ROUTES_MAX).map(({ method, path, fields }) => {
    const target = path.includes('/:') ? `\`${path.replaceAll(/\/:(\w+)/g, '/${$1}')}\`` : `'${path}'`;
    return `//   await call(host, '${method}', ${target}${fields.length > 0 ? `, { ${fields.join(', ')} }` : ''});\n`;
  });
  const heading =
    calls.length > 0 ? 'The source seems to have these routes:' : 'No HTTP route for clients was found in the source.';
  return `// ${heading}
${calls.join('')}
export async function write({ key, value }, { host }) {
  throw new Error('to do: store the value');
}

export async function read({ key }, { host }) {
  throw new Error('to do: return the stored value, or null');
}

const PORTS = { ${Array.from(ports, ([node, port]) => `'${node}': ${port}`).join(', ')} };

// An error means that the outcome is unknown. If a node has refused the request, as a follower may, give the error
// \`definite: true\`, so that the check knows that it had no effect.
async function call(host, method, path, body) {
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(\`http://\${host}:\${PORTS[host]}\${path}\`, { method, headers, body: JSON.stringify(body) });
  const text = await response.text();
  if (!response.ok) throw Object.assign(new Error(\`status \${response.status}: \${text}\`), { status: response.status });
  return /^[[{]/.test(text) ? JSON.parse(text) : text;
}
`;
}
