let leader;

async function send(method, anyNode, command) {
  const host = leader ?? anyNode;
  leader = undefined;
  const reply = await fetch(`http://${host}:3000/?${command}`, { method });
  if (reply.ok) {
    leader = new URL(reply.url).hostname;
    return reply.json();
  }
  // Without a leader, the command was not proposed. After any other error, it may still be committed.
  throw Object.assign(new Error((await reply.text()).trim()), { definite: reply.status === 503 });
}

export const read = ({ key }, { host }) => send('GET', host, key);
export const write = async ({ key, value }, { host }) => void (await send('POST', host, `${key}=${value}`));
