/** The sources of the programs that handle customers' data. The data itself reaches them only in requests. */

/** It stands in the source of errors and logged lines, so it may leave unless messages are turned off. */
export const SOURCE_WORD = 'unshippable';

export const FRAMEWORKS = ['express', 'fastify', 'koa', 'plain'] as const;
export type Framework = (typeof FRAMEWORKS)[number];

/** Takes the fields of a customer, and the stack that her browser has sent, from the body of a request. */
export const FIELDS = '{ name, street, food, illness, town, pin, browserStack }';

/** The handlers behind the carriers of operations. The gateway gets the metadata that NestJS's decorators would give it. */
const OPERATION_SERVERS = `
const complain = (${FIELDS}) => '${SOURCE_WORD} ' + [name, street, food, illness, town, pin].join(' ');
const { buildSchema, graphql, GraphQLError } = require('graphql');
const schema = buildSchema('type Query { me: Int cart: Query order(id: Int): Int } type Mutation { pay(note: String): Int }');
const rootValue = {
  pay(_, customer) { throw new RangeError(complain(customer)); },
  me(_, customer) { throw new GraphQLError(complain(customer), { extensions: { code: customer.food } }); },
};

const grpc = require('@grpc/grpc-js');
const [same, tillServer] = [(bytes) => bytes, new grpc.Server()];
tillServer.register('/shop.Till/Pay', ({ request }, answer) => answer(new Error(complain(request))), same, JSON.parse, 'unary');
tillServer.register('/shop.Till/Find', ({ request }, answer) => answer({ code: 5, details: complain(request) }), same, JSON.parse, 'unary');
let till;
starting.push(new Promise((resolve) => tillServer.bindAsync('127.0.0.1:0', grpc.ServerCredentials.createInsecure(), (_, port) =>
  resolve((till = new grpc.Client('127.0.0.1:' + port, grpc.credentials.createInsecure()))))));

class Chat { say(_, customer) { throw new Error(complain(customer)); } }
Reflect.defineMetadata('websockets:message_mapping', true, Chat.prototype.say);
Reflect.defineMetadata('websockets:is_gateway', true, Chat);`;

/** A service with a server for each framework, on the ports in `PORTS`. `parts` add routes and consumers to it. */
export const serviceProgram = (parts: readonly string[]): string => `
const fs = require('node:fs');
const http = require('node:http');
const { json } = require('node:stream/consumers');
const express = require('express');
const { Logger } = require('@nestjs/common');
const { DATABASE_URL, KAFKA_BROKERS, TOPIC_PREFIX, VENDOR_URL, PORTS } = process.env;
const pino = require('pino')({ customLevels: { audit: 70 } });
const db = new (require('pg').Pool)({ connectionString: DATABASE_URL, max: 4 });
const kafka = new (require('kafkajs').Kafka)({ brokers: String(KAFKA_BROKERS).split(','), logLevel: 0, connectionTimeout: 20000 });
const producer = kafka.producer();
const app = express().use(express.json());
const fastify = require('fastify')();
const koa = new (require('koa'))();
let answerPlainly;
const starting = [KAFKA_BROKERS && producer.connect()];

async function consume(topic, eachMessage) {
  const consumer = kafka.consumer({ groupId: TOPIC_PREFIX + topic, retry: { retries: 1000, maxRetryTime: 300 } });
  await consumer.subscribe({ topic: TOPIC_PREFIX + topic, fromBeginning: true });
  await consumer.run({ eachMessage });
}

${OPERATION_SERVERS}

${parts.join('\n\n')}

Promise.all(starting).then(async () => {
  const ports = JSON.parse(PORTS);
  app.listen(ports.express, '127.0.0.1');
  koa.listen(ports.koa, '127.0.0.1');
  http.createServer(answerPlainly).listen(ports.plain, '127.0.0.1');
  await fastify.listen({ port: ports.fastify, host: '127.0.0.1' });
  console.log('all servers listen');
});
`;

/** A program that answers its first POST, and then runs `ending` outside of that request's handler. */
export const endingProgram = (ending: string): string => `
const { json } = require('node:stream/consumers');

function end(${FIELDS}) {
  ${ending}
}

require('node:http').createServer(async (request, response) => {
  const body = await json(request);
  response.end(() => setImmediate(end, body));
}).listen(process.env.PORT, '127.0.0.1', () => console.log('all servers listen'));
`;
