/** Makes the AsyncAPI document of the topics from the contracts' schemas, and has AsyncAPI's own parser check it. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { DiagnosticSeverity, Parser } from '@asyncapi/parser';
import * as contracts from '@muster/contracts';
import { readFieldComments } from './field-comments.mjs';
import { INTRODUCTION, TOPICS } from './topics.mjs';

const folder = resolve(import.meta.dirname, '..', '..', 'libs', 'common', 'contracts');
const { z } = createRequire(join(folder, 'package.json'))('zod');

const [memberEventSchema, brakeEventSchema] = contracts.clusterEventSchema.options;
const SCHEMAS = {
  MemberRecord: contracts.memberRecordSchema,
  MemberEvent: memberEventSchema,
  BrakeEvent: brakeEventSchema,
  Beat: contracts.beatSchema,
  LogRecord: contracts.logRecordSchema,
  Reason: contracts.reasonSchema,
  Exit: contracts.exitSchema,
  FaultDetail: contracts.faultDetailSchema,
  ConsumerVerdict: contracts.consumerVerdictSchema,
};

const referenceTo = (...path) => ({ $ref: `#/${path.join('/')}` });
const mapValues = (object, change) =>
  Object.fromEntries(Object.entries(object).map(([name, value]) => [name, change(value, name)]));

/** The schemas describe what readers accept, because a topic also holds the records of earlier releases. */
async function describeSchemas() {
  const comments = await readFieldComments(folder);
  const registry = z.registry();
  for (const [id, schema] of Object.entries(SCHEMAS)) registry.add(schema, { id });
  const { schemas } = z.toJSONSchema(registry, {
    target: 'draft-7',
    io: 'input',
    uri: (id) => referenceTo('components', 'schemas', id).$ref,
    override: ({ zodSchema, jsonSchema }) => {
      for (const [field, description] of Object.entries(comments.get(zodSchema) ?? {}))
        if (description !== undefined)
          jsonSchema.properties[field] = { description, allOf: [jsonSchema.properties[field]] };
    },
  });
  return mapValues(schemas, ({ $id: _id, $schema: _dialect, ...schema }) => flattened(schema));
}

/** Draft 7 ignores what stands beside a reference, so only a reference needs the `allOf` around it. */
const flattened = (schema) =>
  JSON.parse(JSON.stringify(schema), (_, value) => {
    if (value?.allOf?.length !== 1 || '$ref' in value.allOf[0]) return value;
    const { allOf, ...rest } = value;
    return { ...allOf[0], ...rest };
  });

function describeMessage({ summary, payload, example, contentType }, name, topic) {
  return {
    name,
    summary,
    contentType: contentType ?? topic.contentType,
    headers: topic.headers && { type: 'object', properties: topic.headers },
    payload: typeof payload === 'string' ? referenceTo('components', 'schemas', payload) : payload,
    bindings: { kafka: { key: { type: 'string', description: topic.key }, bindingVersion: '0.5.0' } },
    examples: example && [{ payload: JSON.parse(readFileSync(join(folder, 'testdata', example), 'utf8')) }],
  };
}

function describeChannel(topic) {
  const { name, partitionCount, cleanup, retentionMs } = topic.spec;
  const rules = Object.entries({ Key: topic.key, ...topic.rules }).map(([rule, text]) => `**${rule}.** ${text}`);
  return {
    address: `{prefix}${name}`,
    title: name,
    description: rules.join('\n\n'),
    parameters: { prefix: referenceTo('components', 'parameters', 'prefix') },
    messages: mapValues(topic.messages, (message, id) => describeMessage(message, id, topic)),
    bindings: {
      kafka: {
        partitions: partitionCount,
        topicConfiguration: { 'cleanup.policy': [cleanup], ...(retentionMs && { 'retention.ms': retentionMs }) },
        bindingVersion: '0.5.0',
      },
    },
  };
}

export async function topicsDocument() {
  const operations = Object.entries(TOPICS).map(([id, { summary }]) => [
    `publish${id[0].toUpperCase()}${id.slice(1)}`,
    { action: 'send', summary, channel: referenceTo('channels', id) },
  ]);
  return {
    asyncapi: '3.1.0',
    // The version is that of the formats, which does not change with each release.
    info: { title: "Muster's topics", version: '1', description: INTRODUCTION, license: { name: 'Apache-2.0' } },
    defaultContentType: 'application/json',
    servers: {
      kafka: {
        host: '{broker}',
        protocol: 'kafka',
        variables: { broker: { description: 'One of `KAFKA_BROKERS`.', default: '127.0.0.1:9092' } },
      },
    },
    channels: mapValues(TOPICS, describeChannel),
    operations: Object.fromEntries(operations),
    components: {
      parameters: { prefix: { description: 'The setting `kafka.prefix`, which is empty by default.', default: '' } },
      schemas: await describeSchemas(),
    },
  };
}

/** The errors and warnings of the parser, one line each. */
export async function faultsOfDocument(text) {
  const { diagnostics } = await new Parser().parse(text);
  return diagnostics
    .filter(({ severity }) => severity <= DiagnosticSeverity.Warning)
    .map(({ path, message }) => `topics: ${path.join('.')}: ${message}`);
}
