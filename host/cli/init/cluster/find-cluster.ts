import { UsageError } from '../../../../base/errors.js';
import { isFolder, namesIn } from '../../../input/files/files.js';
import { findCompose } from '../compose/find-compose.js';
import type { Compose } from '../compose/read-compose.js';
import { splitWords } from '../compose/split-words.js';
import type { Project } from '../project.js';
import { readComposeEnv } from '../compose/env-file.js';
import { findSample } from '../sample-env.js';
import { findStart, runScript } from '../start-command.js';
import { composeMembers, hasPeers } from './compose-members.js';
import { isGoCommand } from './go-launch.js';
import { defaultLaunch, launchOf, memberOf, packageIn, stemOf, type Member } from './member.js';

/** The stem of a script, a folder or a file for one of several peers, as in `start:node1` or `replica-2`. */
const PEER_STEM =
  /(node|replica|peer|server|raft|participant|follower|acceptor|instance|process|member|^[np]|^start|^dev)$/i;
const SINGLE_ROLE = /^(coordinator|leader|master|primary|gateway|proposer|learner)$/i;
/** The `start:` of `start:node1`. */
const SCRIPT_PREFIX = /^(start|dev|run|serve)[:_-](?=[a-z]{2}|[a-z]\d)/i;
const CHORE = /test|build|lint|migrat|seed|stop|kill/;
/** A line of a Procfile, such as `raft1: ./raft --id 1`. */
const PROCESS = /^([\w-]+): *(.*)/gm;
/** A value of `--node`, such as `a: cd server && npm start`. */
const NODE_FLAG = /^(?:(?<name>[a-z][\w-]*): +)?(?<line>(?:cd +(?<folder>[\w./-]+) *&& *)?(?<command>.*))$/is;

export interface Cluster {
  readonly members: readonly Member[];
  readonly compose?: Compose | undefined;
  /** The values of `--node`, if the members come from there. */
  readonly commands?: readonly string[];
}

/**
 * Finds the processes of a cluster. Returns undefined for a single application.
 * @param isApplication true if the folder also has one server that `init` could start alone
 * @throws UsageError if the compose file is invalid, and the folder has nothing else to go by, or if it names a missing stage
 */
export function findCluster(root: Project, isApplication: boolean): Cluster | undefined {
  let compose: Compose | undefined;
  try {
    const sample = findSample(root);
    compose = findCompose(root, sample === undefined ? new Map() : readComposeEnv(sample));
  } catch (error) {
    // The scenario of an application lists an invalid file among its obstacles.
    if (error instanceof UsageError && (isApplication || root.has('package.json') || root.goMod !== ''))
      return undefined;
    throw error;
  }
  const members = composeMembers(root, compose?.services ?? []);
  if (compose !== undefined && members.length > 1 && (!isApplication || hasPeers(members, compose.services)))
    return { members, compose };
  // Beside a start script, `server1.js` and `server2.js` are more likely two drafts.
  const peersMin = findStart(root)?.command.startsWith('npm') === true ? 3 : 2;
  const siblings = siblingScripts(root, peersMin) ?? siblingProcesses(root, peersMin) ?? siblingFiles(root, peersMin);
  return siblings && { members: siblings };
}

/** The examples of etcd and many others list their nodes in a Procfile. */
function siblingProcesses(root: Project, peersMin: number): Member[] | undefined {
  const lines = new Map(Array.from(root.text('Procfile').matchAll(PROCESS), ([, name, line]) => [name!, line!]));
  const members = [...lines].flatMap(([name, line]) => {
    const launch = launchOf(root, splitWords(line) ?? []);
    return launch === undefined ? [] : memberOf(root, name, root, launch);
  });
  const numbered = members.filter(({ name }) => stemOf(name) !== name && !/web|worker/.test(name));
  const hasPeerFamily = [...Map.groupBy(numbered, ({ name }) => stemOf(name)).values()].some(
    ({ length }) => length >= peersMin,
  );
  return hasPeerFamily && members.length === lines.size ? members : undefined;
}

function siblingScripts(root: Project, peersMin: number): Member[] | undefined {
  const scripts = Object.keys(root.manifest.scripts).filter((name) => !CHORE.test(name));
  return siblings(scripts, peersMin, (script) => {
    const name = script.replace(SCRIPT_PREFIX, '').replace(/^(start|dev)[:_-]?/, 'node');
    const launch = launchOf(root, ['npm', 'run', script]);
    const isForWindows = /^set /i.test(root.manifest.scripts[script]!);
    if (launch !== undefined && (isForWindows || launch.goTargets)) return memberOf(root, name, root, launch);
    return { name, command: runScript(script), env: new Map(), home: root, launch };
  });
}

function siblingFiles(root: Project, peersMin: number): Member[] | undefined {
  const names = new Set(namesIn(root.folder).map((name) => name.replace(/\.([jt]s|go)$/, '')));
  return siblings([...names], peersMin, (name) => {
    const home = isFolder(root.path(name)) ? packageIn(root.path(name)) : root;
    const words = isGoCommand(root, `${name}.go`) ? ['go', 'run', `${name}.go`] : ['node', name];
    const launch = home === root ? launchOf(root, words) : defaultLaunch(home);
    return launch && memberOf(root, name, home, launch);
  });
}

/** Returns the largest family of numbered names, and those such as `coordinator` that belong with it. */
function siblings(
  names: readonly string[],
  peersMin: number,
  memberNamed: (name: string) => Member | undefined,
): Member[] | undefined {
  const membersOf = (family: readonly string[]): Member[] => family.flatMap((name) => memberNamed(name) ?? []);
  const numbered = names.filter((name) => stemOf(name) !== name && PEER_STEM.test(stemOf(name)));
  const [peers = []] = Array.from(Map.groupBy(numbered, stemOf).values(), membersOf).sort(
    (a, b) => b.length - a.length,
  );
  if (peers.length < peersMin) return undefined;
  const singles = membersOf(names.filter((name) => SINGLE_ROLE.test(name.replace(SCRIPT_PREFIX, ''))));
  return [...peers, ...Array.from(Map.groupBy(singles, ({ name }) => name).values(), ([first]) => first!)];
}

/**
 * Returns the cluster that the values of `--node` describe.
 * @throws UsageError if there is only one, or if one cannot run
 */
export function clusterOfCommands(root: Project, values: readonly string[]): Cluster {
  if (values.length < 2)
    throw new UsageError(
      'option',
      `--node: expected at least two nodes, got only ${JSON.stringify(values[0])}`,
      'repeat the flag for each node',
    );
  const members = values.map((value, index): Member => {
    const { name = `n${index + 1}`, line = '', folder = '.', command = '' } = NODE_FLAG.exec(value.trim())!.groups!;
    const home = packageIn(root.path(folder));
    const launch = launchOf(home, splitWords(command) ?? []);
    const isForGo = launch?.goTargets !== undefined || /\bgo +run\b/.test(command);
    const canCopyLine = root.has('package.json') && command !== '' && !isForGo;
    if (launch !== undefined && (launch.flags.length === 0 || !canCopyLine)) return memberOf(root, name, home, launch);
    if (canCopyLine) return { name, command: line, env: new Map(), home, launch };
    throw new UsageError(
      'option',
      `--node: expected a command that runs an existing file with Node, or a Go package, got ${JSON.stringify(value)}`,
      'write it as you would in that folder, such as "PORT=3001 node server.js" or "go run ./cmd/node -id 1"',
    );
  });
  return { members };
}
