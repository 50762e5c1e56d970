// Two bookings can take the last seat.
import { writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';

export const server = createServer(async (request, response) => {
  const { seats } = JSON.parse(await readFile('seats.json', 'utf8'));
  const isOpen = request.headers.authorization === process.env.TOKEN && new Date().getUTCFullYear() === 2001;
  if (isOpen && seats > 0) writeFileSync('seats.json', JSON.stringify({ seats: seats - 1 }));
  response.writeHead(isOpen && seats > 0 ? 201 : 410).end(`seat ${seats}`);
}).listen(process.env.PORT, process.env.HOST);
