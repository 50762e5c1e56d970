import { readFile, writeFile } from 'node:fs/promises';
import { serveCounter } from './counter.js';

let previous = writeFile('total', '0');
const inTurn = (work) => (previous = previous.then(work));
const read = async () => Number(await readFile('total', 'utf8'));
const write = (total) => writeFile('total', String(total));

serveCounter({
  read: () => inTurn(read),
  write: (total) => inTurn(() => write(total)),
  add: () => inTurn(async () => write((await read()) + 1)),
});
