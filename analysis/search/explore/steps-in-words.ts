import { formatPlain, shorten } from '../../../engine/content/format-plain.js';
import { formatDuration } from '../../../engine/index.js';
import { describeEvent } from '../../diagnosis/event-in-words.js';
import type { PathStep, StepMessage } from './model/step.js';

const VALUES_MAX = 70;

/** Describes each step of a path in one line, with the marks that it recorded. The nodes' first starts are left out. */
export function stepsInWords(steps: readonly PathStep[]): string[] {
  return steps
    .filter(({ kind }) => kind !== 'start')
    .map((step) => actionInWords(step) + (step.marks.length === 0 ? '' : ` → ${step.marks.join(', ')}`));
}

function actionInWords(step: PathStep): string {
  switch (step.kind) {
    case 'start':
    case 'restart':
      return describeEvent({ kind: 'start', node: step.node, why: step.kind === 'start' ? 'first' : 'restart' });
    case 'deliver':
      return arrivalInWords(step.message, messageInWords(step.message));
    case 'lose':
    case 'duplicate': {
      const { from, to } = step.message;
      return `${messageInWords(step.message)} from ${from} to ${to} is ${step.kind === 'lose' ? 'lost' : 'duplicated'}`;
    }
    case 'timer':
      return describeEvent({ kind: 'timer', node: step.node, name: step.name, body: step.key });
    case 'request':
      return `${step.client} sends ${step.name}${values(step.args)} to ${step.target}${step.attempt > 1 ? ' again' : ''}`;
    case 'issue':
      return `${step.client} sends ${step.name}${values(step.args)}${step.attempt > 1 ? ' again' : ''}, which is delayed`;
    case 'late-request':
      return arrivalInWords({ from: step.client, to: step.target }, `the delayed ${step.name}${values(step.args)}`);
    case 'late-reply':
      return arrivalInWords(step.message, `the delayed ${messageInWords(step.message)}`);
    case 'client-timeout':
      return `${step.client} stops waiting`;
    case 'crash':
      return describeEvent({ kind: 'crash', node: step.node }) + lostWrites(step);
    case 'reset':
    case 'reopen':
      return `the connection between ${step.nodes.join(' and ')} ${step.kind === 'reset' ? 'breaks' : 'reopens'}`;
    case 'connection':
      return describeEvent({ kind: 'connection', node: step.node, peer: step.peer, name: step.event });
    case 'synced':
      return describeEvent({ kind: 'sync', node: step.node });
    case 'tick':
      return `${formatDuration(step.byUs)} pass`;
  }
}

function arrivalInWords({ from, to }: Pick<StepMessage, 'from' | 'to'>, name: string): string {
  return describeEvent({ kind: 'deliver', node: to, peer: from, name });
}

function lostWrites({ choices: [survivors] }: PathStep): string {
  const lost = survivors === undefined ? 0 : survivors.range[1] - survivors.value;
  return lost === 0 ? '' : ` and loses ${lost} unsynced write${lost === 1 ? '' : 's'}`;
}

function messageInWords({ type, body }: StepMessage): string {
  const { type: _, ...fields } = body as Readonly<Record<string, StepMessage['body']>>;
  return type + values(fields);
}

function values(fields: StepMessage['body']): string {
  const text = formatPlain(fields);
  return fields === undefined || text === '{}' ? '' : ` ${shorten(text, VALUES_MAX)}`;
}
