// @ts-nocheck experimental
import { familyOf } from '../../engine/faults/fault.js';
import { DEFAULT_LATENCY } from '../../engine/network/links.js';
import { compileDistribution } from '../../engine/random/distribution.js';
import { nodeNames } from '../../engine/nodes/node-names.js';
import { addedBy } from '../run/added.js';
import { allowedFaults } from './allowed-faults.js';
import { PlanRandom } from './plan-random.js';
import { Dice } from './seeded-draws.js';
import { drawEnvironment } from './swarm-environment.js';
import type { Swarm } from './swarm.js';

const x = (name, usual) => globalThis.X?.[name] ?? usual;

export function densePlan(scenario, seed): Swarm {
  const r = new PlanRandom(seed);
  const dice = new Dice(seed);
  const allowed = allowedFaults(scenario);
  const has = (f) => allowed.families.includes(f);
  const { until, protocol, clients } = scenario;
  const latency = scenario.network?.latency ?? DEFAULT_LATENCY;
  const rtt = Math.max(100, 2 * compileDistribution(latency).sample(0.5));
  const L = Math.min(scenario.progress ?? until / 5, until / 3);
  const end = Math.floor(Math.max(0.3 * until, Math.min(0.8 * until, (clients?.stop ?? until) - L)));
  const tags = (globalThis.TAGS = new Set());
  const on = (name, p) => {
    const v = r.chance(x(name, p));
    if (v) tags.add(name);
    return v;
  };
  const w = (prefix, items) => {
    const k = r.weighted(Object.entries(items).map(([k, v]) => [v ? x(prefix + k, v) : 0, k]));
    tags.add(prefix + k);
    return k;
  };
  const small = typeof scenario.nodes === 'number' && scenario.nodes > 3 && on('few', 0.6);
  const env = small ? { nodes: 3 } : {};
  const names = nodeNames(env.nodes ?? scenario.nodes);
  const length = w('len.', { micro: 2.5, short: 3, medium: 4, long: 0.7 });
  const W = Math.min(
    end,
    length === 'long'
      ? end
      : length === 'micro'
        ? r.logUniform(4 * rtt, L / 5)
        : length === 'short'
          ? r.logUniform(L / 5, L * 0.7)
          : r.logUniform(L * 0.7, L * 2),
  );
  const S = Math.min(L, 2 * W);
  const faults = [];
  const types = Object.keys(protocol.onMessage);
  const requests = Object.keys(protocol.onRequest).filter((q) => clients?.operations.some((o) => o.request === q));
  const isDatagram = (scenario.network?.transport ?? protocol.transport) !== 'connection';
  const trigger = () => {
    const kind = w('on.', {
      timed: 2.5,
      sent: types.length && 2.5,
      delivered: types.length && 2.5,
      mark: 1.5,
      client: requests.length && 1,
      edge: 0,
    });
    if (kind === 'timed') return null;
    if (kind === 'edge') return { [r.pick(['sent', 'delivered', 'mark'])]: '*', firstIn: r.logUniform(S / 20, S / 4) };
    if (kind === 'mark') return { mark: protocol.marks?.length && !x('nomarks', 0) ? r.pick(protocol.marks) : '*' };
    if (kind === 'client') return r.chance(0.5) ? { sent: 'reply:ok' } : { delivered: 'request:' + r.pick(requests) };
    return { [kind]: r.pick(types) };
  };
  const victim = r.pick(names);
  const target = (when) => {
    const peer = when && (when.sent ?? when.delivered ?? ':').indexOf(':') < 0;
    const k = w('whom.', {
      subject: when && 8,
      peer: peer && 2,
      one: when ? 1 : 4,
      victim: when ? 0.7 : 2,
      two: when ? 0.7 : 1.5,
      plus: when && 1.5,
      others: when && 0.7,
    });
    return {
      subject: 'subject',
      peer: 'peer',
      one: { random: 1 },
      victim,
      two: { random: 2 },
      plus: ['subject', { random: 1, of: { not: 'subject' } }],
      others: { not: 'subject' },
    }[k];
  };
  const action = (when) => {
    const whom = target(when);
    const family = w('do.', {
      restart: has('crash') && 3,
      crash: has('crash') && 1.5,
      partition: has('partition') && 3,
      link: has('link') && 2,
      pause: has('pause') && 1,
      clock: has('clock') && 0.3,
    });
    const long = () => (r.chance(0.85) ? r.logUniform(S / 16, S * x('dmax', 0.5)) : r.logUniform(rtt, S));
    switch (family) {
      case 'restart':
        return [{ do: 'crash', whom: on('restartAll', 0.12) ? 'all' : whom }, r.logUniform(rtt / 20, rtt)];
      case 'crash':
        return [{ do: 'crash', whom: on('crashAll', 0.1) ? 'all' : whom }, long()];
      case 'pause':
        return [
          on('slow', 0.12)
            ? { do: 'slow', whom, processing: { exponential: { mean: r.logUniform(rtt / 10, 2 * rtt) } } }
            : { do: 'pause', whom: on('pauseAll', 0.3) ? 'all' : whom },
          long(),
        ];
      case 'partition':
        return [
          {
            do: 'partition',
            shape: {
              isolate: { isolate: whom },
              out: { from: whom, to: 'all' },
              in: { from: 'all', to: whom },
              halves: { halves: true },
              bridge: { bridge: { random: 1 } },
              other: r.pick([{ hub: whom }, { ring: 'majorities' }, { chain: true }]),
            }[w('cut.', { isolate: 6, out: 1.5, in: 1, halves: 1, bridge: 1, other: 0.7 })],
          },
          long(),
        ];
      case 'link': {
        const scope = {
          from: { from: whom, to: 'all' },
          to: { to: whom, from: 'all' },
          from1: { from: whom, to: { random: 1 } },
          to1: { to: whom, from: { random: 1 } },
          both: { from: whom, to: { random: 1 }, bothWays: true },
        }[w('link.', { from: 2, to: 2, from1: 2, to1: 2, both: 1 })];
        return [
          {
            do: 'link',
            ...scope,
            ...(types.length && on('linkTyped', 0.2) ? { types: [r.pick(types)] } : {}),
            rule: on('hold', 0.7) ? { hold: true } : { loss: 1 },
          },
          long(),
        ];
      }
      default:
        return [
          r.chance(0.4)
            ? { do: 'clock', whom, jump: r.integer(-5000, 5000) * 1000 }
            : { do: 'clock', whom, driftPpm: r.integer(-200000, 200000) },
          long(),
        ];
    }
  };
  if (allowed.families.length > 0) {
    const rules = +w('rules.', { 1: 0.7, 2: 1.3, 4: 3, 7: 3, 12: 1.5 });
    for (let i = 0; i < rules; i++) {
      const when = trigger();
      const acts = [action(when)];
      if (on('pair', 0.2)) acts.push(action(when));
      const d = Math.max(...acts.map((a) => a[1]));
      const gap = Math.max(
        d * (x('gmin', 0.7) + 2 * r.unit()),
        r.logUniform(S / x('gapmin', 50), S / x('gapmax', 4)),
        W / 40,
      );
      const delay = when ? { 0: 0, rtt, far: S / 10 }[w('after.', { 0: 3, rtt: 2, far: 0.6 })] : 0;
      const times = !when ? 1 : when.firstIn ? (on('edgeTwice', 0.2) ? 2 : 1) : +w('times.', { 1: 3, 3: 1, 8: 1 });
      for (let t = when && r.chance(0.5) ? 0 : Math.floor(Math.min(gap, W / 2) * r.unit()); t < W;) {
        const next = t + 1 + Math.floor(gap * (0.3 + 1.4 * r.unit()));
        const after = Math.floor(delay * r.unit());
        const nth = r.chance(0.5) ? 1 : r.integer(2, when?.firstIn ? 6 : 4);
        for (const [act, scale] of acts) {
          const lasts = Math.floor(Math.min(scale * (0.5 + r.unit()), when ? (W - t) / 2 : W - t));
          if (lasts < 1) continue;
          if (!when) faults.push({ ...act, at: t, for: lasts });
          else if (W - lasts - after > t)
            faults.push({
              ...act,
              when: {
                ...when,
                ...(nth > 1 && { nth }),
                from: t,
                until: Math.min(W - lasts - after, next + Math.floor(gap * x('wait', 0.5))),
              },
              ...(after && { after }),
              for: lasts,
              ...(times > 1 && { times }),
            });
        }
        t = next;
      }
    }
    if (has('partition') && names.length > 2 && on('churn', 0.3)) {
      const step = r.logUniform(S / 10, S / 3);
      for (let t = Math.floor(step * r.unit()); t < W;) {
        const lasts = Math.min(W - t, 1 + Math.floor(step * (0.3 + 1.4 * r.unit())));
        const order = names
          .map((n) => [r.unit(), n])
          .sort((a, b) => a[0] - b[0])
          .map((e) => e[1]);
        const k = r.chance(0.7) ? Math.floor(names.length / 2) : r.integer(1, Math.floor(names.length / 2));
        const groups = [order.slice(0, k), order.slice(k)];
        if (r.chance(0.3)) groups[0].push(order[k]);
        if (r.chance(0.9)) faults.push({ do: 'partition', shape: { groups }, at: t, for: lasts });
        t += lasts;
      }
    }
    if (has('link') && types.length && on('selective', 0.35)) {
      const n = r.logUniform(types.length / 3, 3 * types.length);
      for (let i = 0; i < n; i++) {
        const lasts = Math.floor(Math.min(W, S) * (0.1 + 0.5 * r.unit()));
        const from = r.chance(0.7) ? r.pick(names) : 'all',
          to = r.chance(0.6) ? (r.pick(names.filter((o) => o !== from)) ?? 'all') : 'all';
        faults.push({
          do: 'link',
          from,
          to,
          types: [r.pick(types)],
          rule: isDatagram && r.chance(0.4) ? { loss: 1 } : { hold: true },
          at: Math.max(0, Math.floor((W - lasts) * (1.2 * r.unit() - 0.2))),
          for: lasts,
        });
      }
    }
    if (has('link')) {
      const rule = {};
      if (on('loss', 0.1)) rule.loss = r.logUniform(3, isDatagram ? 40 : 10) / 100;
      if (allowed.duplicates && isDatagram && on('dup', 0.4)) rule.duplicate = r.logUniform(10, 80) / 100;
      const tail = (p) => ({
        mixture: [
          { weight: 100 - p, of: latency },
          { weight: p, of: { uniform: [0, r.logUniform(Math.max(3 * rtt, S / 20), S / 2)] } },
        ],
      });
      const lat = w('lat.', { none: 4, tail: 4, slow: 2 });
      if (lat === 'tail') rule.latency = tail(r.logUniform(3, isDatagram ? 50 : 15));
      if (lat === 'slow') rule.latency = { uniform: [0, r.logUniform(2 * rtt, Math.max(3 * rtt, S / 12))] };
      if (Object.keys(rule).length) faults.push({ do: 'link', rule, at: 0, for: W });
      if (types.length && on('typed', 0.4))
        faults.push({
          do: 'link',
          types: [...new Set([r.pick(types), ...types.filter(() => r.chance(0.15))])],
          rule: on('typedLate', 0.7) ? { latency: tail(r.integer(20, 80)) } : { loss: r.integer(20, 80) / 100 },
          at: 0,
          for: W,
        });
    }
  }
  const disk =
    allowed.disk && has('crash') && on('disk', 0.35)
      ? { syncLatency: { uniform: [0, r.logUniform(rtt / 5, 2 * rtt)] }, torn: r.pick([0, 0.5, 1]) }
      : {};
  const clocks = has('clock') && has('crash') && on('reset', 0.3) ? { resetOnRestart: true } : {};
  const added = { ...env, faults, disk, clocks };
  let early = clients && length !== 'long';
  if (clients) {
    const opening = { until: W };
    if (on('oneKey', 0.6)) opening.keys = 1;
    if (on('extra', 0.25)) opening.extraClients = r.integer(1, 5);
    const think = w('think.', {
      own: 2,
      fast: length === 'micro' ? 8 : length === 'long' ? 0.5 : 1.5,
      slow: length === 'micro' ? 0 : 3,
    });
    if (think !== 'own')
      opening.think = {
        exponential: { mean: think === 'fast' ? r.logUniform(rtt / 5, 2 * rtt) : r.logUniform(S / 25, S / 5) },
      };
    if (on('timeout', 0.7)) opening.timeout = r.logUniform(4 * rtt, Math.min(S / 2, (clients.timeout ?? 1e6) / 2));
    if (length === 'medium' && on('flood', 0.1)) {
      opening.extraClients = r.integer(10, 30);
      opening.think = { exponential: { mean: rtt / 4 } };
      delete opening.keys;
      opening.timeout = r.logUniform(4 * rtt, 15 * rtt);
    }
    const policy = clients.target ?? 'leader';
    if (policy === 'leader' && on('random', 0.3)) opening.target = 'random';
    added.clients = { opening };
    if (
      allowed.permanent &&
      has('crash') &&
      scenario.progress &&
      names.length > 2 &&
      (policy === 'leader' || policy === 'random') &&
      on('permanent', 0.12)
    ) {
      faults.push({ do: 'crash', whom: { random: r.integer(1, Math.floor((names.length - 1) / 2)) }, at: W + 1 });
      opening.target ??= policy;
      added.clients.target = { nodes: { random: names.length } };
      early = true;
    }
  }
  const drawn = faults.map(familyOf);
  return {
    allowed: allowed.families,
    families: [...new Set(drawn)],
    drawn,
    added: addedBy(added),
    ...(early && { endOnRecoveryFrom: W + 1 }),
  };
}
