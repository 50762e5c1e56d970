async function send(host, key, init) {
  const response = await fetch(`http://${host}/values/${key}`, { ...init, signal: AbortSignal.timeout(500) });
  if (!response.ok) throw new Error(`status ${response.status}`);
  return (await response.json()).value;
}

export const read = ({ key }, { host }) => send(host, key);

export async function write({ key, value }, { host }) {
  const headers = { 'content-type': 'application/json' };
  await send(host, key, { method: 'PUT', headers, body: JSON.stringify({ value }) });
}
