import { Network } from './network.js';

const NODES = [0, 1, 2];

/** Starts three nodes that send each other a numbered heartbeat every second. */
export function startQuiet(seed: number): Network<{ number: number }> {
  const network = new Network<{ number: number }>(seed);
  for (const self of NODES) {
    let beats = 0;
    network.receivers.set(self, () => {});
    setInterval(() => {
      const beat = { number: ++beats };
      for (const peer of NODES) if (peer !== self) network.send(self, peer, beat);
    }, 1_000);
  }
  return network;
}
