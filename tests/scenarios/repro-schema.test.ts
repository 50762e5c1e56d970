import { expect, it } from 'vitest';
import { z } from 'zod';
import { reproSchema } from '../../scenarios/schema/repro-schema.js';

const schema = { title: 'A repro of splitbrain', ...z.toJSONSchema(reproSchema, { io: 'input' }) };

it('the JSON Schema of repros is the one in docs/schema (-u writes it)', async () => {
  await expect(`${JSON.stringify(schema, null, 2)}\n`).toMatchFileSnapshot('../../docs/schema/repro.schema.json');
});

interface Field {
  readonly description?: string;
  readonly $ref?: string;
  readonly const?: unknown;
}

it('says of each field what it is, wherever it stands', () => {
  const silent: string[] = [];
  const walk = (part: unknown, path: readonly string[]): void => {
    if (typeof part !== 'object' || part === null) return;
    const { properties = {} } = part as { readonly properties?: Readonly<Record<string, Field>> };
    for (const [name, field] of Object.entries(properties))
      if (field.description === undefined && field.$ref === undefined && field.const === undefined)
        silent.push([...path, name].join('.'));
    for (const [name, inner] of Object.entries(part)) walk(inner, [...path, name]);
  };
  walk(schema, []);
  expect(silent).toEqual([]);
});
