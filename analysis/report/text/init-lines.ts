import type { InitReport } from '../json/init-report.js';
import { shellWord } from '../shell-words.js';
import { label, many, prose, wrapped } from './layout.js';
import { legibleReport } from './legible-report.js';
import type { Terminal } from './terminal.js';

const LOST_SESSIONS =
  "The likely cause is sessions in the server's memory, which a recording cannot restore. Store them in the database, in " +
  'Redis or in files, for example with the option store of express-session, and record again.';

export function initLines(report: InitReport, terminal: Terminal): string[] {
  const {
    scenario,
    tests,
    read,
    written,
    kept,
    listening,
    served,
    failed,
    obstacles,
    notes,
    recording,
    cluster,
    toDo,
  } = legibleReport(report);
  const { paint } = terminal;
  const lists = {
    read,
    wrote: written,
    kept,
    runs: tests === undefined ? [] : [tests],
    listens: listening.map(({ node, port }) => `${node}:${port}`),
    served,
  };
  const isReady = obstacles.length === 0;
  return [
    headline(report, terminal),
    ...Object.entries(lists).flatMap(([name, items]) => (items.length > 0 ? wrapped(name, items, terminal) : [])),
    ...failed.map(({ request, error }, i) => label(i === 0 ? 'failed' : '', `${request}: ${error}`, terminal)),
    ...(recording === undefined ? [] : recordingLines(recording, isReady, terminal)),
    ...(cluster?.roles ?? []).flatMap((match, i) => prose(i === 0 ? 'roles' : '', match, terminal)),
    ...(cluster?.toDo ?? toDo ?? []).flatMap((task) => prose('to do', task, terminal)),
    ...notes.flatMap((note) => prose('note', note, terminal)),
    ...obstacles.flatMap(({ message, remedy, output = [] }, i) => [
      '',
      `${i + 1}. ${paint('bold', message)}`,
      ...output.map((line) => paint('dim', `   | ${line}`)),
      `   remedy: ${remedy}`,
    ]),
    '',
    ...(isReady
      ? nextSteps(report, shellWord(scenario!))
      : [
          recording === undefined
            ? 'Apply the remedies, and run this command again. It keeps your edits.'
            : 'Apply the remedies, and run splitbrain init without --record. It keeps your edits and the recording.',
        ]),
  ];
}

function nextSteps({ tests, served, cluster }: InitReport, scenario: string): string[] {
  if (cluster !== undefined)
    return [
      cluster.toDo.length > 0
        ? 'Delete each "to do" from the scenario once it is done. You can already look for bugs:'
        : 'Next, look for bugs:',
      `  npx splitbrain fuzz ${scenario} --time 2m`,
    ];
  if (tests !== undefined)
    return [
      'Next, run them once, and then under other schedules:',
      `  npx splitbrain run ${scenario}`,
      `  npx splitbrain fuzz ${scenario} --time 5m`,
    ];
  return [
    served.some((name) => name !== 'home')
      ? 'Next, look for bugs:'
      : 'Next, derive the requests with --record "npm test", --openapi or --har, or write them yourself. Then:',
    `  npx splitbrain fuzz ${scenario} --coverage`,
  ];
}

function headline({ obstacles, recording, tests, cluster, toDo }: InitReport, { paint }: Terminal): string {
  if (obstacles.length > 0) return `${paint('red', '✗')} ${many(obstacles.length, 'obstacle')}`;
  if (tests !== undefined) return `${paint('green', '✓')} the tests start in the simulator`;
  if (cluster !== undefined) {
    const nodes = `all ${cluster.nodes.length} nodes start in the simulator`;
    return cluster.toDo.length === 0
      ? `${paint('green', '✓')} ${nodes}`
      : `${paint('green', '✓')} ${nodes}, but the scenario is not complete`;
  }
  const started = 'the application starts in the simulator';
  if (toDo !== undefined) return `${paint('green', '✓')} ${started}, but the scenario is not complete`;
  if (recording?.lostSessions === undefined) return `${paint('green', '✓')} ${started}`;
  return `${started}, but refuses the login of ${many(recording.lostSessions.length, 'request')}`;
}

function recordingLines(
  recording: NonNullable<InitReport['recording']>,
  isReady: boolean,
  terminal: Terminal,
): string[] {
  const { folder, writingRoutes, drivenRoutes, lostSessions } = recording;
  const routes = many(writingRoutes, 'writing route');
  const result =
    drivenRoutes === undefined
      ? `${routes}. The server seems to keep state in memory, so the client logs in and creates its objects again.`
      : `${routes}; the simulator gives the recorded status for ${drivenRoutes}`;
  const privacy = `${folder} has the credentials and data of your tests. Only you can read it, and git ignores it.`;
  return [
    ...prose('recorded', isReady || drivenRoutes ? result : routes, terminal),
    ...(lostSessions === undefined ? [] : prose('refused', `${lostSessions.join(', ')}. ${LOST_SESSIONS}`, terminal)),
    ...prose('private', privacy, terminal),
  ];
}
