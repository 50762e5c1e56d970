import { expect, test } from 'vitest';
import { printed, runPrograms } from '../programs.js';
test('smoke', async () => {
  const run = await runPrograms(
    `const net = require('net'), http = require('http');
  net.createServer(s => s.pipe(s)).listen(7); http.createServer((q, r) => r.end('hi')).listen(80, '0.0.0.0');
  if (process.env.HOSTNAME === 'n1') setTimeout(() => { for (const h of ['n2', 'localhost']) { let n = 0; const s = net.connect(7, h); s.end(Buffer.alloc(2e6, 200)); s.on('data', d => n += d.length).on('close', () => console.log(h, n)); }
  net.connect(9, 'n2').on('error', e => console.log(e.message));
  http.get({host:'n2', agent: new http.Agent()}, r => r.on('data', d => console.log(''+d))); }, 100)`,
    { nodes: 2 },
  );
  expect(run.result.violations).toEqual([]);
  expect(printed(run).sort()).toEqual(['connect ECONNREFUSED 198.18.0.2:9', 'hi', 'localhost 2000000', 'n2 2000000']);
});
