// A key-value store that spends most of its time computing: each request compares two documents.
const { createServer } = require('node:http');
const { json } = require('node:stream/consumers');

const DOCUMENT_CHARS = 700;
const values = new Map();

function documentOf(value) {
  return Array.from({ length: DOCUMENT_CHARS }, (_, i) => (i * (value + 7)) % 9).join('');
}

/** The Levenshtein distance. */
function distance(a, b) {
  let above = Array.from({ length: b.length + 1 }, (_, j) => j);
  for (let i = 1; i <= a.length; i++) {
    const row = [i];
    for (let j = 1; j <= b.length; j++) {
      const substitution = above[j - 1] + (a[i - 1] === b[j - 1] ? 0 : 1);
      row.push(Math.min(substitution, above[j] + 1, row[j - 1] + 1));
    }
    above = row;
  }
  return above[b.length];
}

async function serve(request, response) {
  const before = values.get(request.url) ?? null;
  const { value } = request.method === 'PUT' ? await json(request) : { value: before };
  values.set(request.url, value);
  response.end(JSON.stringify({ value, distance: distance(documentOf(before), documentOf(value)) }));
}

createServer((request, response) => serve(request, response).catch(() => response.destroy())).listen(80);
