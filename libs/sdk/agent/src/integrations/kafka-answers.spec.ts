/** Plays every error code of Kafka's protocol, and some that it does not have yet, through the hooks of each client. */
import { channel } from 'node:diagnostics_channel';
import { createRequire } from 'node:module';
import { callReportSchema, type Failures } from '@muster/contracts';
import { protocolErrors, ResponseError } from '@platformatic/kafka';
import type { Outcome } from '../hooks/guards.js';
import { CallTable } from '../observe/call-table.js';
import { failureOf } from '../observe/failure.js';
import { identifyRefusal } from '../observe/kafka-refusals.js';
import { failureOfConfluent, findRefusalOfConfluent } from './confluent-sends.js';
import { followKafkaJsAnswers, followPlatformaticAnswers } from './kafka-answers.js';
import { beginSend } from './kafka-sends.js';

const { createErrorFromCode } = createRequire(import.meta.url)('kafkajs/src/protocol/error.js') as {
  createErrorFromCode: (code: number) => Error;
};

const [PRODUCE, FETCH] = [0, 1];
const KNOWN = Object.values(protocolErrors).flatMap(({ code, id }) => (code === 0 ? [] : [[code, id] as const]));
const ALL = [...KNOWN, ...[300, 32_767].map((code) => [code, `KAFKA_ERROR_${code}`] as const)];
/** Brokers give these error codes in normal operation, while a leader or a coordinator moves. */
const ORDINARY = [6, 9, 14, 15, 16, 41, 51, 74, 75, 78];

class Connection {
  readonly host = 'kafka';
  readonly port = 9092;

  send({ response }: { request: object; response: { parse(decoded: unknown): Promise<unknown> } }, decoded: unknown) {
    return response.parse(decoded);
  }
}
followKafkaJsAnswers(Connection);
afterAll(followPlatformaticAnswers());
afterEach(() => void (CallTable.current = null));

function answerKafkaJs(errorCode: number, apiKey = PRODUCE): Promise<unknown> {
  const topics = [{ topicName: 'paid', partitions: [{ errorCode: 0 }, { errorCode }] }];
  const response = { parse: () => Promise.reject(createErrorFromCode(errorCode)) };
  const decoded = apiKey === FETCH ? { responses: topics } : { topics };
  return new Connection().send({ request: { apiKey }, response }, decoded).catch((error: unknown) => error);
}

function answerPlatformatic(errorCode: number): Promise<unknown> {
  const response = { responses: [{ name: 'paid', partitionResponses: [{ errorCode }] }] };
  const error = new ResponseError(PRODUCE, 11, { '/responses/0': [errorCode, null] }, response);
  const event = { connection: new Connection(), apiKey: PRODUCE, error };
  channel('tracing:plt:kafka:connections:api:asyncStart').publish(event);
  return Promise.resolve(new AggregateError([new Error('an earlier attempt'), error]));
}

const RECORD = { topic: 'paid', messages: [{}] };
const send = (): Outcome => beginSend('kafka:9092', RECORD, failureOf) as Outcome;

/** Calls `eachSecond` five times, and returns what the next heartbeat says. */
async function play(eachSecond: () => unknown): Promise<Failures | undefined> {
  let nowMs = 0;
  const table = (CallTable.current = new CallTable({ nowMs: () => nowMs, hasMessages: true, isWanted: () => true }));
  for (; nowMs < 5000; nowMs += 1000) await eachSecond();
  return callReportSchema.parse(table.report()[0]).failures;
}

const refusal = (code: string) => ({ class: 'remote', code, topic: 'paid', isRefusal: true, streak: 5 });

// `@platformatic/kafka` gets only known codes, because it throws a TypeError for a code that it does not know.
describe.each([
  ['kafkajs', answerKafkaJs, ALL],
  ['@platformatic/kafka', answerPlatformatic, KNOWN],
])('with %s', (_, answer, codes) => {
  test('every Kafka error code with which a send fails is reported with its topic', async () => {
    for (const [number, name] of codes) {
      const failures = await play(async () => {
        const outcome = send();
        outcome.failed(await answer(number));
      });
      expect(failures).toMatchObject(refusal(name));
    }
  });

  test('every Kafka error code except the ordinary ones is reported while the client still retries', async () => {
    for (const [number, name] of codes) {
      const failures = await play(() => (send(), answer(number)));
      expect({ failures }).toMatchObject({ failures: ORDINARY.includes(number) ? undefined : refusal(name) });
    }
  });

  test('no code is reported if each retry succeeds', async () => {
    for (const [number] of codes) {
      const failures = await play(async () => {
        const outcome = send();
        await answer(number);
        outcome.succeeded();
      });
      expect(failures).toBeUndefined();
    }
  });
});

test("with Confluent's client, every Kafka error code with which a send fails is reported with its topic", async () => {
  const fail = (code: number) => () =>
    beginSend('kafka:9092', RECORD, failureOfConfluent, findRefusalOfConfluent)?.failed({ code });
  for (const [number, name] of ALL.filter(([code]) => code > 0))
    expect(await play(fail(number))).toMatchObject(refusal(name));
  for (const own of [-1, -192]) expect(await play(fail(own))).not.toHaveProperty('isRefusal');
});

test('a numeric code in the error of another library is not mistaken for a refusal by Kafka', async () => {
  const failures = await play(() => send().failed(Object.assign(new Error('no token'), { code: 14 })));
  expect(failures).not.toHaveProperty('isRefusal');
});

test('a refused fetch is described with its topic, and does not count against the sends to that topic', async () => {
  let error: unknown;
  const failures = await play(async () => {
    send();
    error = await answerKafkaJs(29, FETCH);
  });
  expect(failures).toBeUndefined();
  expect(identifyRefusal(new Error('crashed', { cause: error }))).toEqual({
    code: 'TOPIC_AUTHORIZATION_FAILED',
    topic: 'paid',
  });
});
