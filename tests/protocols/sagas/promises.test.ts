import { describe, expect, it } from 'vitest';
import { type Node, type NodeId, seconds } from '../../../engine/index.js';
import { sagas, type Sagas } from '../../../protocols/sagas/protocol.js';
import { runScenario, type Scenario, withSettings } from '../../../harness/index.js';
import {
  assertFailsWithoutGuarantee,
  dropsMessages,
  overridesNode,
  replacesHandlers,
  type Sabotage,
  swallowsReplies,
} from '../../laws/index.js';
import { named } from '../../scenarios/catalogue-runs.js';

function withOptions(name: string, options: Partial<Sagas['options']>): Scenario {
  const scenario = named(name);
  return { ...scenario, options: { ...scenario.options, ...options } };
}

/**
 * The payment service acknowledges each refund request but pays no refund, because the request is routed to its
 * `Undone` handler, which only consumes the message.
 */
const neverRefunds = replacesHandlers({
  onMessage: {
    Undo: sagas.onMessage.Undone,
    Refused: (node: Node<Sagas>, letter: never, from: NodeId) =>
      (node.id === node.members[1] ? sagas.onMessage.Undone : sagas.onMessage.Refused)(node, letter, from),
  },
} as never);

/**
 * The orders service acknowledges each `Done` message but confirms no order, because the message is routed to its
 * `Close` handler, which only consumes it.
 */
const neverConfirms = replacesHandlers({
  onMessage: {
    Done: (node: Node<Sagas>, letter: object, from: NodeId) =>
      sagas.onMessage.Close(node, { ...letter, item: '', amount: 0, confirmed: false } as never, from),
  },
} as never);

const neverPublishes = overridesNode<Sagas>(() => ({ send: () => undefined }));

describe.each(['sagas/stormy', 'sagas/stormy-choreographed'])('%s', (storm) => {
  it.each<[string, Sabotage, string]>([
    ['refunds', neverRefunds, 'No Saga Is Stuck'],
    ['confirms', neverConfirms, 'No Saga Is Stuck'],
    ['publishes', neverPublishes, 'an order is confirmed'],
    ['answers an order', swallowsReplies('order'), 'an order is answered'],
    ['answers a read', swallowsReplies('read'), 'a read is answered'],
  ])('fails if the shop never %s', (_, sabotage, property) => {
    expect(assertFailsWithoutGuarantee(storm, sabotage)).toBe(property);
  });

  it('fails with dual writes', () => {
    const dualWrite = withOptions(storm, { publishing: 'dual-write' });
    expect(assertFailsWithoutGuarantee(dualWrite, (protocol) => protocol, ['4'])).toBe('No Saga Is Stuck');
  });

  it('exercises every invariant that its options enable', () => {
    expect(runScenario(named(storm), { seed: '1' }).result.invariantsNotChecked).toEqual([
      { check: 'No Saga Is Half Done', reason: 'options.settles is false' },
      { check: 'No Dirty Read', reason: 'options.isolated is false' },
    ]);
  });
});

it.each<[string, Sabotage]>([
  ['refunds', neverRefunds],
  ['confirms', neverConfirms],
  ['publishes', neverPublishes],
  ['feeds the view', dropsMessages('Feed')],
])('sagas/recovery fails if the shop never %s', (_, sabotage) => {
  expect(assertFailsWithoutGuarantee('sagas/recovery', sabotage)).toBe('No Saga Is Half Done');
});

describe('All Or Nothing', () => {
  it('checks an order that is confirmed and closed in one step', () => {
    const takesRefusalForDone = replacesHandlers({
      onMessage: {
        Refused: (node: Node<Sagas>, letter: object, from: NodeId) =>
          sagas.onMessage.Done(node, { ...letter, type: 'Done' } as never, from),
      },
    } as never);
    expect(assertFailsWithoutGuarantee('sagas/sold-out', takesRefusalForDone)).toBe('All Or Nothing');
  });

  it('detects a confirmed order that is compensated instead of settled, while other sagas are open', () => {
    const Close = (node: Node<Sagas>, letter: { saga: number }, from: NodeId): void => {
      const { parts, accounts } = node.durable.database;
      const part = parts.get(letter.saga);
      if (part?.state === 'done') accounts.get(part.account)!.taken -= part.amount;
      sagas.onMessage.Close(node, { ...letter, confirmed: false } as never, from);
    };
    const open = withOptions('sagas/happy-path', { settles: false });
    expect(assertFailsWithoutGuarantee(open, replacesHandlers({ onMessage: { Close } } as never))).toBe(
      'All Or Nothing',
    );
  });

  it('is not checked if every payment is refused', () => {
    const { result } = runScenario(withOptions('sagas/sold-out', { refusedPayments: 1 }), { seed: '1' });
    expect(result.invariantsNotChecked).toContainEqual({ check: 'All Or Nothing', reason: 'no order was confirmed' });
  });
});

it.each([
  [{ do: 'partition', shape: { isolate: 'view' }, at: 0 }, /^view has applied only 0 of \d+ events$/],
  [{ do: 'crash', target: 'view', at: seconds(1) }, /^view is down/],
] as const)('a view that does not catch up is a violation: %o', (fault, message) => {
  const { violations } = runScenario({ ...named('sagas/sold-out'), faults: [fault] }, { seed: '1' });
  expect(violations).toMatchObject([{ property: 'No Saga Is Half Done', message: expect.stringMatching(message) }]);
});

it('a refused payment for a free item does not wait for goods', () => {
  const free = withOptions('sagas/sold-out', { price: 0, reserved: 'wait', refusedPayments: 1 });
  expect(runScenario(free, { seed: '1' }).violations).toEqual([]);
});

it.each([
  ['style', 'choreography', 'orchestrated or choreographed'],
  ['price', '9.99', 'an integer of at least 0'],
])('%s: %s is rejected', (option, value, valid) => {
  expect(() => withSettings(named('sagas/happy-path'), { [`options.${option}`]: value })).toThrow(valid);
});
