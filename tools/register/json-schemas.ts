import { z } from 'zod';
import type { AnyProtocol, OptionRule } from '../../engine/index.js';
import { isValueList, optionRuleOf } from '../../engine/protocol/valid-options.js';
import { protocols } from '../../harness/index.js';
import { reproSchema } from '../../harness/schema/repro-schema.js';
import { scenarioSchema } from '../../harness/schema/schema.js';
import { programsSchema } from '../../host/programs/programs-schema.js';
import type { Files } from './checkout.js';
import { writtenDuration } from '../../harness/fields/schema-parts.js';

/** Returns the JSON Schemas with which editors complete and validate scenario and repro files. */
export function jsonSchemas(): Files {
  const repro = {
    title: 'A splitbrain repro',
    ...z.toJSONSchema(reproSchema, { io: 'input' }),
  };
  return {
    'docs/schema/scenario.schema.json': `${JSON.stringify(scenarioFileSchema(), null, 2)}\n`,
    'docs/schema/repro.schema.json': `${JSON.stringify(repro, null, 2)}\n`,
  };
}

/** In a scenario file, the only duration without a unit is 0. */
function withUnit({
  zodSchema,
  jsonSchema,
}: {
  readonly zodSchema: unknown;
  readonly jsonSchema: z.core.JSONSchema.BaseSchema;
}): void {
  if (zodSchema === writtenDuration) jsonSchema.anyOf = [{ type: 'string' }, { const: 0 }];
}

/** A YAML file cannot hold a model or a function, so a field that accepts one keeps only its other form. */
function withoutCode({ jsonSchema }: { readonly jsonSchema: z.core.JSONSchema.BaseSchema }): void {
  const [written, code] = jsonSchema.anyOf ?? [];
  if (code === undefined || Object.keys(code).length > 0) return;
  delete jsonSchema.anyOf;
  Object.assign(jsonSchema, { ...written, ...jsonSchema });
}

/** Builds the JSON Schema of scenario files: the fields of `defineScenario`, with `protocol` as a name or a file, or programs. */
function scenarioFileSchema(): object {
  const {
    properties = {},
    required = [],
    ...rest
  } = z.toJSONSchema(scenarioSchema, {
    io: 'input',
    unrepresentable: 'any',
    override(context) {
      withoutCode(context);
      withUnit(context);
    },
  });
  const protocol = {
    type: 'string',
    anyOf: [{ enum: protocols.map(({ name }) => name) }, { pattern: '\\.m?[jt]s$' }],
    description: 'The name of the protocol (see `splitbrain list`), or the path of a file that exports one',
  };
  const programs = z.toJSONSchema(programsSchema, { io: 'input' }).properties;
  const parts = properties['parts'] as z.core.JSONSchema.ObjectSchema;
  const { required: _, ...part } = parts.additionalProperties as z.core.JSONSchema.ObjectSchema;
  const partSchema = {
    ...part,
    properties: { ...programs, ...part.properties, protocol },
    oneOf: [{ required: ['protocol'] }, { required: ['programs'] }],
    allOf: protocols.map(optionsCondition),
  };
  return {
    ...rest,
    title: 'A splitbrain scenario',
    properties: { protocol, ...programs, ...properties, parts: { ...parts, additionalProperties: partSchema } },
    required: required.filter((field) => field !== 'nodes'),
    oneOf: [{ required: ['protocol', 'nodes'] }, { required: ['programs', 'nodes'] }, { required: ['parts'] }],
    allOf: protocols.map(optionsCondition),
    $defs: {
      ...rest.$defs,
      ...Object.fromEntries(protocols.map((one) => [`${one.name}-options`, optionsSchema(one)])),
    },
  };
}

/** Lets editors complete and validate the options of the protocol that the file names. */
function optionsCondition({ name }: AnyProtocol): object {
  const options = { $ref: `#/$defs/${name}-options` };
  return {
    if: { properties: { protocol: { const: name } }, required: ['protocol'] },
    then: { properties: { options, nodeOptions: { additionalProperties: options } } },
  };
}

function optionsSchema(protocol: AnyProtocol): object {
  const properties = Object.entries(protocol.options as object).map(
    ([name, value]: [string, unknown]) =>
      [name, { ...ruleSchema(optionRuleOf(protocol, name)), default: value }] as const,
  );
  return { type: 'object', properties: Object.fromEntries(properties), additionalProperties: false };
}

function ruleSchema(rule: OptionRule | undefined): object {
  if (rule === undefined) return {};
  if (isValueList(rule)) return { enum: rule };
  if ('accepts' in rule) return { description: rule.expected };
  const { min: minimum, above: exclusiveMinimum, max: maximum, below: exclusiveMaximum, integer } = rule;
  return { type: integer === true ? 'integer' : 'number', minimum, exclusiveMinimum, maximum, exclusiveMaximum };
}
