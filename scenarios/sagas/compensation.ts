import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import type { ScenarioInput } from '../../harness/schema/schema.js';
import { allAreAnswered, baseScenario, customers, shopIsOpen } from './workload.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

/*
 * An order takes money from the payment service and goods from the stock service. If either service refuses, the other
 * service's step is compensated.
 */

/** Stock is scarce, and many payments are refused after a delay. */
const crowded = {
  ...baseScenario,
  clients: { ...customers, count: 8, stop: '3s' },
  options: { style: 'choreographed', stock: 3, deliveryMs: 200, refusedPayments: 0.4, isolated: true },
  network: { links: [{ from: 'payment', latency: '40ms' }] } as ScenarioInput['network'],
};

export const scenarios: readonly ScenarioDefinition[] = [
  {
    ...baseScenario,
    name: 'sagas/happy-path',
    summary:
      'The orders service calls the payment service and then the stock service, and confirms each order when both ' +
      'steps have succeeded.',
    teaches:
      'No lock is held between the steps: each service commits its own step immediately. If the payment is refused, ' +
      'there is nothing to compensate yet.',
    options: { stock: 1_000 },
    properties: [
      ...shopIsOpen('2s'),
      ...allAreAnswered,
      { property: 'always', name: 'the view needs no snapshot', holds: { not: { mark: 'snapshot' } } },
    ],
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...baseScenario,
    name: 'sagas/choreographed',
    summary:
      'With no orchestrator, the payment and stock services receive each order concurrently and notify each other of ' +
      'refusals.',
    teaches:
      'Orders are confirmed sooner, because the steps run in parallel. In return, both services must know when to ' +
      'compensate.',
    options: { style: 'choreographed', stock: 1_000 },
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...baseScenario,
    name: 'sagas/sold-out',
    summary: 'The stock runs out after customers have paid, so they are refunded.',
    teaches:
      'A saga does not roll back. It runs a compensating action, such as a refund for a charge. With ' +
      '--bug confirms-early, an order is confirmed before its stock is reserved.',
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...baseScenario,
    name: 'sagas/repeated-refund',
    summary: 'The acknowledgement of a refund is lost, so the refund is requested again. It is paid only once.',
    teaches:
      'A sender that gets no reply must retry, so a compensation may arrive twice. The receiver records it in the ' +
      'same write as its effect. With --bug compensates-again, the customer is refunded twice.',
    options: { stock: 5 },
    faults: [1, 4, 8].map((nth) => ({
      do: 'partition',
      shape: { isolate: 'payment' },
      when: { mark: 'refunded', nth },
      for: '100ms',
    })),
  },
  {
    ...baseScenario,
    name: 'sagas/early-compensation',
    summary: 'The payment service learns that an order is out of stock before it receives the order itself.',
    teaches:
      'The payment service records that the order is cancelled, and refuses the order when it arrives. With ' +
      '--bug forgets-early-undo, the early cancellation is ignored, and the customer is charged for a failed order.',
    options: { style: 'choreographed', stock: 5 },
    network: { links: [{ from: 'orders', to: 'payment', latency: '60ms' }] },
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...baseScenario,
    name: 'sagas/repeated-order',
    summary: 'Replies to customers are lost, so they retry their orders. Each retry is recognised as the same order.',
    teaches:
      'Each request carries its customer’s sequence number, and the orders service remembers the last number per ' +
      'customer. With --bug orders-again, the customer pays twice.',
    clients: { ...customers, stop: '3s', retry: true },
    faults: [{ do: 'link', from: 'orders', to: 'clients', rule: { loss: 0.3 }, at: '500ms', for: '2s' }],
  },
  {
    ...baseScenario,
    name: 'sagas/lost-answer',
    summary: 'One customer retries an order that is still open, and another retries an order whose reply was lost.',
    teaches:
      'The first retry waits for the running saga, and the second gets the stored outcome. Each customer buys the ' +
      'last unit of an item, and neither order runs twice.',
    options: { stock: 1, refusedPayments: 0 },
    clients: { count: 0, operations: [], retry: true, attemptTimeout: '200ms', target: { nodes: ['orders'] } },
    script: [
      { at: '100ms', client: 'c1', request: 'order', args: { item: 'x' }, target: 'orders' },
      { at: '1500ms', client: 'c2', request: 'order', args: { item: 'y' }, target: 'orders' },
    ],
    faults: [
      { do: 'pause', target: 'payment', at: '50ms', for: '350ms' },
      { do: 'link', from: 'orders', to: 'clients', rule: { loss: 1 }, at: '1500ms', for: '150ms' },
    ],
    properties: [
      ...allAreAnswered,
      { property: 'always', name: 'no order is refused', holds: { not: { mark: 'refused' } } },
    ],
  },
  {
    ...baseScenario,
    name: 'sagas/reserved-goods',
    summary: 'The last item is reserved for an order whose payment is delayed. A second order is refused immediately.',
    teaches:
      'When the `reserved` option is `refuse`, no customer waits for another customer’s saga. With ' +
      '--set options.reserved=wait, the second order waits until the first order’s payment has been decided.',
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
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...crowded,
    name: 'sagas/no-isolation',
    summary:
      'An order is refused because another order has reserved the last item. The other order’s payment then fails, ' +
      'and the item goes unsold.',
    teaches:
      'Other sagas can see a step that may later be compensated. A saga is eventually atomic, but never isolated. ' +
      'sagas/semantic-lock shows a countermeasure.',
    expects: { violation: 'No Dirty Read' },
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...crowded,
    name: 'sagas/semantic-lock',
    summary:
      'An order for reserved stock waits until that stock is sold or released, which prevents the dirty read of ' +
      'sagas/no-isolation.',
    teaches:
      'The reservation acts as an application-level lock. Customers wait longer, but none is refused unnecessarily.',
    options: { ...crowded.options, reserved: 'wait' },
    swarm: NO_ADDED_FAULTS,
  },
];
