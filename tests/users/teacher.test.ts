import { on } from 'node:events';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { capShape } from '../../analysis/report/json/cap-report.js';
import { Workplace } from '../host/cli/workplace.js';

const place = new Workplace();
afterAll(() => place.remove());

/** Serves a lesson until the test ends, and returns the address that the command prints. */
async function open(lesson: string): Promise<string> {
  const server = place.start(['open', lesson, '--port', '0']);
  onTestFinished(() => void server.kill());
  let printed = '';
  for await (const [chunk] of on(server.stdout!, 'data', { close: ['end'] })) {
    printed += String(chunk);
    const address = /http:\/\/127\.0\.0\.1:\S+(?=\s)/.exec(printed);
    if (address !== null) return address[0];
  }
  throw new Error(`the command printed no address: ${printed}`);
}

it('a teacher opens the lesson on CAP, and measures a consistent and an available store', async () => {
  const page = await fetch(await open('cap'));
  expect(page.status).toBe(200);
  expect(await page.text()).toContain('<script');

  const { status, stdout, stderr } = await place.run(['cap', 'abd', 'control', '--seeds', '1', '--json']);
  expect(status, stderr).toBe(0);
  expect(capShape.parse(JSON.parse(stdout)).rows).toEqual(
    expect.arrayContaining([
      expect.objectContaining({ store: 'abd', pacelc: 'PC/EC' }),
      expect.objectContaining({ store: 'control', pacelc: 'PA/EL' }),
    ]),
  );
});
