// Each node keeps one small JSON request in flight to the next node, over the transport that TRANSPORT names.
const { HOSTNAME, NODES, TRANSPORT } = process.env;
const nodes = NODES.split(',');
const next = nodes[(nodes.indexOf(HOSTNAME) + 1) % nodes.length];
const message = (type, count) => JSON.stringify({ type, count });
const answer = (text) => {
  const { type, count } = JSON.parse(text);
  return message(type === 'ping' ? 'pong' : 'ping', count + 1);
};

function readAll(stream, onEnd) {
  let text = '';
  stream.on('data', (chunk) => (text += chunk)).on('end', () => onEnd(text));
}

function serveHttp() {
  const server = require('node:http').createServer();
  server.on('request', (request, response) => readAll(request, (text) => response.end(answer(text)))).listen(80);
}

/** Each transport starts a server, and returns the function that sends the first request. */
const TRANSPORTS = {
  udp() {
    const socket = require('node:dgram').createSocket('udp4').bind(80);
    socket.on('message', (data, { port, address }) => socket.send(answer(data), port, address));
    return (text) => socket.send(text, 80, next);
  },
  tcp() {
    const net = require('node:net');
    const answerLines = (socket) => {
      let partial = '';
      return socket.on('data', (chunk) => {
        const lines = (partial + chunk).split('\n');
        partial = lines.pop();
        for (const line of lines) socket.write(`${answer(line)}\n`);
      });
    };
    net.createServer(answerLines).listen(80);
    return (text) => answerLines(net.connect(80, next)).write(`${text}\n`);
  },
  http() {
    serveHttp();
    const { request } = require('node:http');
    return function post(body) {
      request({ host: next, method: 'POST' }, (response) => readAll(response, (text) => post(answer(text)))).end(body);
    };
  },
  fetch() {
    serveHttp();
    return async (body) => {
      for (;;) body = answer(await (await fetch(`http://${next}`, { method: 'POST', body })).text());
    };
  },
};

setTimeout(TRANSPORTS[TRANSPORT](), 10, message('ping', 0));
