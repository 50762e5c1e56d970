async function send(method, { host, client }) {
  const response = await fetch(`http://${host}:3000/on-call/${client}`, { method });
  if (!response.ok) throw Object.assign(new Error(`status ${response.status}`), { definite: response.status === 409 });
}

export const leave = (_, context) => send('DELETE', context);
export const join = (_, context) => send('PUT', context);
