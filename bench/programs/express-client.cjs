const call = (host, key, init) => fetch(`http://${host}/values/${key}`, { ...init, signal: AbortSignal.timeout(500) });

exports.read = async ({ key }, { host }) => (await call(host, key)).json();

exports.write = async ({ key, value }, { host }) => {
  const headers = { 'content-type': 'application/json' };
  await call(host, key, { method: 'PUT', headers, body: JSON.stringify({ value }) });
};
