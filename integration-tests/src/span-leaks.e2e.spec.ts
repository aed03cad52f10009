/**
 * Spans full of customers' words reach `muster run --spans`, and no word may reach a real `muster server` or its
 * readers. `MUSTER_PROPERTY_SEED` repeats a run with the same customers.
 */
import { SERVER_WAIT_MS as WAIT_MS } from '@muster/test-cluster';
import { until } from '@muster/testing';
import { ADDRESSES, findKeys, listSketched } from '../testing/leaks/clients.js';
import { type Customer, drawCustomers, PLANTED_WORDS } from '../testing/leaks/customers.js';
import { SOURCE_WORD } from '../testing/leaks/programs.js';
import { findWords } from '../testing/leaks/search.js';
import { readApi } from '../testing/leaks/server-output.js';
import { sentence, SPAN_CARRIERS, type SpanCarrier } from '../testing/leaks/span-carriers.js';
import { exportOf } from '../testing/leaks/span-exports.js';
import { Stage } from '../testing/leaks/stage.js';

/** A heartbeat names only so many routes and errors, so the carriers are spread over several members. */
const CARRIERS_PER_MEMBER = 5;
/** One customer retries, because repetition must not count as evidence that a word is no data. */
const RETRIES = 25;

/** The test sends the spans in place of this program, which only tells where to. */
const PROGRAM = `
  console.log('all servers listen, with spans to ' + process.env.OTEL_EXPORTER_OTLP_ENDPOINT + '/');
  setInterval(() => undefined, 1000);`;

let stage: Stage;
const members: string[] = [];
/** Spans have a customer's sentence as the id of their user, and as the key of their record. */
const userIds: string[] = [];

const sentBy = (name: string): unknown[] =>
  stage.tap.lines.filter((line) => JSON.stringify(line).includes(`"nodeId":"${name}"`));

async function play(name: string, carriers: readonly SpanCarrier[], hasMessages: boolean): Promise<void> {
  members.push(name);
  const customers = drawCustomers(carriers.length);
  userIds.push(...customers.map(sentence));
  const programArgs = sentence(customers[0] as Customer).split(' ');
  const launch = { name, source: PROGRAM, env: {}, hasMessages, isWrapped: true, flags: ['--spans'], programArgs };
  const endpoint = /spans to (\S+)/.exec((await stage.launch(launch)).output)?.[1];
  for (const [at, carrier] of carriers.entries())
    for (let retry = 0; retry < RETRIES; retry++) {
      const body = exportOf(carrier, customers[at] as Customer, `/carriers/${'abcde'[at]}`);
      const headers = { 'content-type': 'application/json' };
      const answer = await fetch(`${endpoint}v1/traces`, { method: 'POST', headers, body });
      if (!answer.ok) throw new Error(`${carrier.title}: ${await answer.text()}`);
    }
}

/** Some facts leave only in every tenth heartbeat. */
async function awaitAllFacts(): Promise<void> {
  const before = members.map((name) => stage.tap.beatsOf(name).length);
  const hasSentAll = (name: string, at: number): boolean => stage.tap.beatsOf(name).length > (before[at] ?? 0) + 11;
  await until('each member has sent twelve more heartbeats', () => members.every(hasSentAll), WAIT_MS);
}

beforeAll(async () => {
  stage = await Stage.plan();
  await stage.open();
  for (let first = 0; first < SPAN_CARRIERS.length; first += CARRIERS_PER_MEMBER)
    await play(`spans-${first}`, SPAN_CARRIERS.slice(first, first + CARRIERS_PER_MEMBER), true);
  await play('quiet', SPAN_CARRIERS.slice(0, CARRIERS_PER_MEMBER), false);
  await awaitAllFacts();
}, 3 * WAIT_MS);
afterAll(() => stage.close(), WAIT_MS);

test('each member has reported the routes of its carriers, and errors keep the word from their source', () => {
  expect(members.filter((name) => findWords(['/carriers/'], sentBy(name)).length === 0)).toEqual([]);
  expect(findWords([SOURCE_WORD], stage.tap.lines)).not.toEqual([]);
});

test('no heartbeat has a word of a customer', () => {
  expect(findWords(PLANTED_WORDS, stage.tap.lines)).toEqual([]);
});

test('heartbeats sketch the clients, and have neither their addresses nor their keys', () => {
  expect(members.filter((name) => listSketched(stage.tap.beatsOf(name)).length === 0)).toEqual([]);
  expect(findWords(ADDRESSES, stage.tap.lines)).toEqual([]);
  expect(findKeys(userIds, stage.tap.lines)).toEqual([]);
});

test('neither the API nor a message has a word of a customer', async () => {
  const messages = stage.inbox.received.map(({ text }): unknown => JSON.parse(text));
  expect(findWords(PLANTED_WORDS, [await readApi(stage.server, members), messages])).toEqual([]);
});

test('with MUSTER_ERROR_MESSAGES=false, no part of a message leaves', () => {
  expect(findWords([SOURCE_WORD, 'invalid input', 'violates'], sentBy('quiet'))).toEqual([]);
});
