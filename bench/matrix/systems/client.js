async function send(method, host, amount = '') {
  const response = await fetch(`http://${host}:3000/likes?amount=${amount}`, { method });
  const text = await response.text();
  if (response.ok) return JSON.parse(text);
  throw Object.assign(new Error(`status ${response.status}`), { definite: response.status < 500 });
}

export const add = (args, { host }) => send('POST', host, args?.value);
export const read = (_, { host }) => send('GET', host);
