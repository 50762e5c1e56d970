import { createSocket } from 'node:dgram';
import Raft from '@markwylde/liferaft';

const PORT = 7000;
const socket = createSocket('udp4').bind(PORT);

// The package leaves the transport to its user. This one sends JSON over UDP, which may duplicate a datagram.
let sent = 0;
function send(packet, host) {
  if (packet?.type) socket.send(JSON.stringify({ ...packet, serial: ++sent }), PORT, host);
}

class Peer extends Raft {
  write(packet) {
    send(packet, this.address);
  }
}

const raft = new Peer(process.env.HOSTNAME);
for (const host of process.env.NODES.split(',')) raft.join(host);

const seen = new Set();
socket.on('message', (text, { address }) => {
  const packet = JSON.parse(text);
  // The control: drops duplicates before the package sees them.
  const id = `${address} ${packet.serial}`;
  if (process.env.DROP_DUPLICATES === 'true' && seen.has(id)) return;
  seen.add(id);
  raft.emit('data', packet, (reply) => send(reply, address));
});

raft.on('leader', () => globalThis.splitbrain?.mark('became-leader', { term: raft.term }));
globalThis.splitbrain?.expose(() => ({
  role: Raft.states[raft.state].toLowerCase(),
  term: raft.term,
  votes: raft.votes.granted,
}));
