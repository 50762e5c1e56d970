import { sagas } from '../../../protocols/sagas/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import type { ScenarioInput } from '../../schema/schema.js';
import { allAreAnswered, course, customers, shopIsOpen } from './workload.js';

/*
 * An order takes money and goods from two services. When one of them refuses, what the other one did is undone.
 */

export const happyPath: ScenarioDefinition = {
  ...course,
  protocol: sagas,
  name: 'sagas/happy-path',
  summary: 'The orders service asks payment, then stock, and confirms each order when both have done their part.',
  teaches:
    'No lock is held between the steps: each service commits its own part at once. Where a payment is refused, there is nothing to undo yet.',
  options: { stock: 1_000 },
  properties: [
    ...shopIsOpen('2s'),
    ...allAreAnswered,
    { property: 'always', name: 'the view needs no snapshot', holds: { not: { mark: 'snapshot' } } },
  ],
};

export const choreographed: ScenarioDefinition = {
  ...course,
  protocol: sagas,
  name: 'sagas/choreographed',
  summary:
    'The same without a leader: payment and stock hear of an order at the same time, and of what the other refuses.',
  teaches:
    'Orders are confirmed sooner, as nothing waits for its turn. In return, both services must know when to undo their part.',
  options: { style: 'choreographed', stock: 1_000 },
};

export const soldOut: ScenarioDefinition = {
  ...course,
  protocol: sagas,
  name: 'sagas/sold-out',
  summary: 'The goods run out after the customers have paid: they get their money back.',
  teaches:
    'A saga does not roll back. It does something that makes up for what it did: a refund for a charge. With --bug confirms-early a customer is ' +
    'told that all is well before the goods are reserved.',
};

export const repeatedRefund: ScenarioDefinition = {
  ...course,
  protocol: sagas,
  name: 'sagas/repeated-refund',
  summary: 'A refund is done, and its acknowledgement is lost: it is asked for again, and is not done twice.',
  teaches:
    'Whoever gets no answer must ask again, so a compensation may come twice. Its note that it was done is in the same write as its effect. ' +
    'With --bug compensates-again the customer is refunded twice.',
  options: { stock: 5 },
  faults: [1, 4, 8].map((nth) => ({
    ...{ do: 'partition', shape: { isolate: 'payment' }, when: { mark: 'refunded', nth }, for: '100ms' },
  })),
};

export const earlyCompensation: ScenarioDefinition = {
  ...course,
  protocol: sagas,
  name: 'sagas/early-compensation',
  summary: 'Payment hears that the goods are sold out before it hears of the order itself.',
  teaches:
    'Payment notes that the order is called off, and refuses it when it comes. With --bug forgets-early-undo there is nothing to undo yet, and ' +
    'the customer pays for nothing afterwards.',
  options: { style: 'choreographed', stock: 5 },
  network: { links: [{ from: 'orders', to: 'payment', latency: '60ms' }] },
};

export const repeatedOrder: ScenarioDefinition = {
  ...course,
  protocol: sagas,
  name: 'sagas/repeated-order',
  summary: 'Answers to customers get lost, and they order again: it is the same order.',
  teaches:
    'The request has a number of its customer, and the orders service remembers the last one of each. With --bug orders-again the customer pays ' +
    'twice.',
  clients: { ...customers, stop: '3s', retry: true },
  faults: [{ do: 'link', from: 'orders', to: 'clients', rule: { loss: 0.3 }, at: '500ms', for: '2s' }],
};

export const lostAnswer: ScenarioDefinition = {
  ...course,
  protocol: sagas,
  name: 'sagas/lost-answer',
  summary: 'One customer repeats an order that is still open, and another one repeats an order whose answer was lost.',
  teaches:
    'The first repeat waits for the running saga. The second one gets the stored outcome. Each customer gets the last item, once.',
  options: { stock: 1, refusedPayments: 0 },
  clients: { count: 0, operations: [], retry: true, attemptTimeout: '200ms', target: { nodes: ['orders'] } },
  script: [
    { at: '100ms', client: 'c1', request: 'order', args: { item: 'x' }, target: 'orders' },
    { at: '1500ms', client: 'c2', request: 'order', args: { item: 'y' }, target: 'orders' },
  ],
  faults: [
    { do: 'pause', whom: 'payment', at: '50ms', for: '350ms' },
    { do: 'link', from: 'orders', to: 'clients', rule: { loss: 1 }, at: '1500ms', for: '150ms' },
  ],
  properties: [
    ...allAreAnswered,
    { property: 'always', name: 'no order is refused', holds: { not: { mark: 'refused' } } },
  ],
};

export const reservedGoods: ScenarioDefinition = {
  ...course,
  protocol: sagas,
  name: 'sagas/reserved-goods',
  summary: 'The last item is reserved for an order whose payment is delayed. A second order is refused at once.',
  teaches:
    'With reserved: refuse, no customer waits for the saga of another one. With --set options.reserved=wait, the second order waits for the payment too.',
  until: '2s',
  options: { style: 'choreographed', stock: 1, refusedPayments: 0 },
  clients: { count: 0, operations: [], timeout: '1s', target: { nodes: ['orders'] } },
  script: [
    { at: '100ms', client: 'c1', request: 'order', args: { item: 'x' }, target: 'orders' },
    { at: '200ms', client: 'c2', request: 'order', args: { item: 'x' }, target: 'orders' },
  ],
  network: { links: [{ from: 'payment', to: 'orders', latency: '600ms' }] },
  properties: [
    ...allAreAnswered,
    {
      property: 'leadsTo',
      name: 'the second order is refused without waiting',
      when: { event: 'invoke', node: 'c2' },
      then: { mark: 'refused' },
      within: '200ms',
    },
  ],
};

/** Few goods, and many payments that are refused after a while. */
const crowded = {
  ...course,
  protocol: sagas,
  clients: { ...customers, count: 8, stop: '3s' },
  options: { style: 'choreographed', stock: 3, deliveryMs: 200, refusedPayments: 0.4, isolated: true },
  network: { links: [{ from: 'payment', latency: '40ms' }] } as ScenarioInput['network'],
};

export const noIsolation: ScenarioDefinition = {
  ...crowded,
  name: 'sagas/no-isolation',
  summary:
    'An order is refused, as another one has reserved the last item; that one is not paid, and the item is left.',
  teaches:
    'Between its steps, others see what a saga may take back. It is atomic in the end, and never isolated. sagas/semantic-lock has a cure.',
  expects: { violation: 'No Dirty Read' },
};

export const semanticLock: ScenarioDefinition = {
  ...crowded,
  name: 'sagas/semantic-lock',
  summary: 'The same, and an order for goods that are reserved waits until they are sold or given back.',
  teaches:
    'The reservation works like a lock that the application knows of. Customers wait longer, and none is sent away without need.',
  options: { ...crowded.options, reserved: 'wait' },
};
