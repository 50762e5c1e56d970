import {
  defineProtocol,
  invariant,
  ms,
  type Backend,
  type Invariant,
  type Micros,
  type Node,
  type Plain,
  type Request,
} from '../../engine/index.js';
import { POSITIVE } from '../parts/option-rules.js';

type Instance = { service: string; address: string };

/** The latest change or answer of a registry, with the reading of its monotonic clock. */
type Action = { at: Micros; service: string } & (
  | { kind: 'renewed' | 'removed'; address: string }
  | { kind: 'answered'; addresses: string[] }
);

/** The shape of a service registry. An address is the name of a node. */
export interface ServiceRegistry {
  options: {
    /** The duration of a lease, in milliseconds. Default 600. */
    leaseMs: number;
    /** The time between probes, in milliseconds. Default 200. */
    probeMs: number;
    /** The timeout of a probe, in milliseconds. Default 200. */
    probeTimeoutMs: number;
    /**
     * The request that is sent as a probe. With null, it is `health` if the part handles that request, or else a
     * `read`. Default null.
     */
    probe: string | null;
    /** The arguments of `probe`, unless that option is null. Default `{}`. */
    probeArgs: Plain;
  };
  volatile: {
    /** The time at which each lease expires, by service and address. */
    leases: Map<string, Map<string, Micros>>;
    startedAt: Micros;
    /** The number of times that `latest` has been set. The invariant reads `latest` whenever this number has grown. */
    actions: number;
    latest: Action | null;
  };
  timers: { probe: void; expire: Instance };
  requests: {
    /** Creates or renews a lease, and returns its duration. */
    register: { args: Instance; result: { leaseMs: number } };
    deregister: { args: Instance; result: null };
    lookup: { args: { service: string }; result: string[] };
  };
  ports: { instances: string };
  bugs: 'lease-counts-twice';
}

type Registry = Node<ServiceRegistry>;
type Options = Pick<ServiceRegistry['options'], 'probe' | 'probeArgs'>;

const leasesExpire: Invariant<ServiceRegistry> = invariant({
  name: 'Leases Expire',
  says: 'A lookup returns exactly the instances that renewed in the last leaseMs and have not deregistered.',
  source: 'Gray and Cheriton, Leases, SOSP 1989',
  memory: () => ({
    nodes: new Map<string, { actions: number; renewals: Map<string, Map<string, Micros>> }>(),
    listed: 0,
  }),
  afterStep(memory, { id, options, volatile: { actions, latest } }) {
    if (latest === null) return void memory.nodes.set(id, { actions, renewals: new Map() });
    const seen = memory.nodes.get(id)!;
    if (seen.actions === actions) return null;
    seen.actions = actions;
    const renewals = seen.renewals.get(latest.service) ?? new Map<string, Micros>();
    if (latest.kind === 'renewed') seen.renewals.set(latest.service, renewals.set(latest.address, latest.at));
    if (latest.kind === 'removed') renewals.delete(latest.address);
    if (latest.kind !== 'answered') return null;
    memory.listed += latest.addresses.length;
    for (const address of new Set([...renewals.keys(), ...latest.addresses])) {
      const age = latest.at - (renewals.get(address) ?? -Infinity);
      const isListed = latest.addresses.includes(address);
      if (isListed === age < ms(options.leaseMs)) continue;
      const lease =
        age === Infinity ? 'has no lease' : `renewed its lease of ${options.leaseMs} ms ${age / ms(1)} ms ago`;
      return `${id} ${isListed ? 'listed' : 'omitted'} ${address}, which ${lease}`;
    }
    return null;
  },
  vacuous: ({ listed }) => (listed === 0 ? 'no lookup returned an instance' : null),
});

/** A registry of service instances. An instance renews its lease by calling `register`, or by answering a probe. */
export const serviceRegistry = defineProtocol<ServiceRegistry>({
  name: 'service-registry',
  source: 'Gray and Cheriton, Leases, SOSP 1989; the leases of Netflix Eureka',
  summary: 'A registry that lists the instances of a service for as long as they renew their leases.',
  faultModel: { disk: true },
  options: { leaseMs: 600, probeMs: 200, probeTimeoutMs: 200, probe: null, probeArgs: {} },
  validOptions: {
    leaseMs: POSITIVE,
    probeMs: { min: 1 },
    probeTimeoutMs: POSITIVE,
    probe: { expected: 'a request name, or null', accepts: (name) => name === null || typeof name === 'string' },
    probeArgs: { expected: 'the arguments of the request', accepts: (args) => args !== undefined },
  },
  wiringConflict(options, backends) {
    const unfit = backends('instances').find((one) => !one.requests.includes(probeOf(options, one).name));
    if (unfit === undefined) return null;
    const probe = options.probe ?? 'health or read';
    const handled = unfit.requests.join(', ');
    return `${unfit.part} does not handle the probe ${probe}; set the option probe to one of ${handled}`;
  },
  ports: { instances: { summary: 'the parts whose nodes the registry probes', optional: true, many: true } },
  volatile: () => ({ leases: new Map(), startedAt: 0, actions: 0, latest: null }),
  onStart(node) {
    node.volatile.startedAt = node.monotonic();
    if (node.backends('instances').length > 0) probeAll(node);
  },
  requests: {
    register: { service: 'string', address: 'string' },
    deregister: { service: 'string', address: 'string' },
    lookup: { service: 'string' },
  },
  onRequest: {
    register(node, { ref, args }) {
      renew(node, args);
      node.reply(ref, { leaseMs: node.options.leaseMs });
    },
    deregister(node, { ref, args }) {
      remove(node, args);
      record(node, { kind: 'removed', service: args.service, address: args.address, at: node.monotonic() });
      node.reply(ref, null);
    },
    lookup: onLookup,
  },
  onTimer: {
    probe: probeAll,
    expire(node, instance) {
      node.mark('instance-expired', instance);
      remove(node, instance);
    },
  },
  onResult: {
    // A probe follows redirects, so the node that answered may be the leader of the node that was asked.
    instances(node, result, service) {
      if (result.outcome === 'ok') renew(node, { service, address: result.node });
    },
  },
  marks: ['instance-registered', 'instance-expired'],
  invariants: [leasesExpire],
  bugs: {
    'lease-counts-twice': {
      summary: 'A renewal adds the duration of the lease twice, so a dead instance is listed for twice as long.',
      property: 'Leases Expire',
      source: 'Netflix/eureka issue 531, 2015: Lease.renew and Lease.isExpired both add the duration',
      scenario: 'service-registry/instance-crash',
    },
  },
});

function probeAll(node: Registry): void {
  const timeout = ms(node.options.probeTimeoutMs);
  for (const backend of node.backends('instances')) {
    const { name, args } = probeOf(node.options, backend);
    for (const to of backend.nodes)
      node.call('instances', name, args, backend.part, { to, timeout, isHealthCheck: true });
  }
  node.setTimer('probe', ms(node.options.probeMs));
}

function probeOf({ probe, probeArgs }: Options, { requests }: Backend): { name: string; args: Plain } {
  if (probe !== null) return { name: probe, args: probeArgs };
  return requests.includes('health') ? { name: 'health', args: {} } : { name: 'read', args: { key: 'health' } };
}

function renew(node: Registry, { service, address }: Instance): void {
  const { leases } = node.volatile;
  const at = node.monotonic();
  const duration = ms(node.options.leaseMs) * (node.bug('lease-counts-twice') ? 2 : 1);
  if (!leases.has(service)) leases.set(service, new Map());
  if (!leases.get(service)!.has(address)) node.mark('instance-registered', { service, address });
  leases.get(service)!.set(address, at + duration);
  // The timer only frees the entry, because lookups check the time themselves. It is late so that rounding cannot make
  // it early.
  node.setTimer('expire', duration + ms(1), { service, address }, `${service} ${address}`);
  record(node, { kind: 'renewed', service, address, at });
}

function remove(node: Registry, { service, address }: Instance): void {
  const { leases } = node.volatile;
  leases.get(service)?.delete(address);
  if (leases.get(service)?.size === 0) leases.delete(service);
  node.cancelTimer('expire', `${service} ${address}`);
}

/** Leases are lost in a crash. Until every live instance has had time to renew, an empty list would be misleading. */
function onLookup(node: Registry, { ref, args: { service } }: Request<ServiceRegistry, 'lookup'>): void {
  const at = node.monotonic();
  const { leases, startedAt } = node.volatile;
  const addresses = [...(leases.get(service) ?? [])]
    .flatMap(([address, until]) => (at < until ? [address] : []))
    .sort((a, b) => (a < b ? -1 : 1));
  if (addresses.length === 0 && at - startedAt < ms(node.options.leaseMs))
    return node.fail(ref, 'the registry has just started');
  record(node, { kind: 'answered', service, addresses, at });
  node.reply(ref, addresses);
}

function record({ volatile }: Registry, action: Action): void {
  volatile.actions += 1;
  volatile.latest = action;
}
