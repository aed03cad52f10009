/**
 * Customers' words pass through real programs in every way that `carriers.ts` lists, and none may reach a real
 * `muster server` or its readers. `MUSTER_PROPERTY_SEED` repeats a run with the same customers.
 */
import { deriveClientKey } from '@muster/counting';
import { SERVER_WAIT_MS as WAIT_MS } from '@muster/test-cluster';
import { eventually } from '@muster/testing';
import { CARRIERS, ENDINGS } from '../testing/leaks/carriers.js';
import { ADDRESSES, findKeys, listSketched } from '../testing/leaks/clients.js';
import { type Customer, drawCustomers, listSpellings, PLANTED_WORDS } from '../testing/leaks/customers.js';
import { type Cast, playEnding, playService } from '../testing/leaks/play.js';
import { SOURCE_WORD } from '../testing/leaks/programs.js';
import { findWords } from '../testing/leaks/search.js';
import { readApi, readRecording } from '../testing/leaks/server-output.js';
import { Stage } from '../testing/leaks/stage.js';

/** The names of members that run with `MUSTER_ERROR_MESSAGES=false` begin like this. */
const QUIET = 'quiet-';
const SERVICES: readonly Cast[] = [
  { name: 'retried', hasMessages: true, isRetrying: true },
  { name: 'crowded', hasMessages: true, isRetrying: false },
  { name: `${QUIET}retried`, hasMessages: false, isRetrying: true },
  { name: `${QUIET}crowded`, hasMessages: false, isRetrying: false },
];
const ENDING_PROGRAMS = ENDINGS.flatMap((ending, at) => [
  { ending, name: `ending-${at}`, hasMessages: true },
  { ending, name: `${QUIET}ending-${at}`, hasMessages: false },
]);
/** What the programs, Node and PostgreSQL put into the carriers' errors, besides the customers' words. */
const ERROR_WORDS = [SOURCE_WORD, 'invalid input', 'does not exist', 'no such file', 'Cannot read', 'Cannot find'];
/** Names are sessions and the keys of records, and PINs are tokens. */
const CREDENTIALS = PLANTED_WORDS.flatMap((word) => [...listSpellings(word), `Bearer ${word}`]);

const carriers = CARRIERS.filter(({ needs }) => needs === undefined || process.env[needs] !== undefined);
let stage: Stage;
let faults: string[];
const outputs = new Map<string, unknown>();

async function playEndings(): Promise<void> {
  const customers = drawCustomers(ENDING_PROGRAMS.length);
  for (const [at, program] of ENDING_PROGRAMS.entries())
    await playEnding(stage, program, program.ending, customers[at] as Customer);
}

beforeAll(async () => {
  stage = await Stage.plan();
  await stage.open();
  const playing = SERVICES.map(async (cast) =>
    (await playService(stage, cast, carriers)).map((fault) => `${cast.name}, ${fault}`),
  );
  const [faultsByService] = await Promise.all([Promise.all(playing), playEndings()]);
  faults = faultsByService.flat();

  const members = [...SERVICES, ...ENDING_PROGRAMS].map(({ name }) => name);
  const messages = () => stage.inbox.received.map(({ text }): unknown => JSON.parse(text));
  const unnamed = () => members.filter((name) => !stage.inbox.received.some(({ text }) => text.includes(`"${name}"`)));
  await eventually('a message about each member', unnamed, (names) => names.length === 0, WAIT_MS);
  outputs.set('the API', await readApi(stage.server, members));
  outputs.set('a recording', await readRecording(stage.server));
  outputs.set('messages', messages());
  outputs.set('heartbeats and exit reports', stage.tap.lines);
}, 3 * WAIT_MS);
afterAll(() => stage.close(), WAIT_MS);

test('each carrier has got its answer, and heartbeats have reported its route or error', () => {
  expect(faults).toEqual([]);
});

// A missing server shows as a skipped test, and in CI it fails the run.
for (const variable of ['DATABASE_URL', 'KAFKA_BROKERS'])
  (process.env[variable] === undefined ? describe.skip : describe)(`with ${variable}`, () => {
    test('the carriers that need this server have taken part', () => {
      expect(carriers.map(({ needs }) => needs)).toContain(variable);
    });
  });

test('each program that has ended was reported as failed', () => {
  const codes = Object.fromEntries(stage.tap.exits.map(({ nodeId, code }) => [nodeId, code]));
  expect(codes).toMatchObject(Object.fromEntries(ENDING_PROGRAMS.map(({ name }) => [name, 1])));
});

test('heartbeats have sketched the customers of routes and records, and the search would find a key', () => {
  const sketched = listSketched(stage.tap.beatsOf('crowded'));
  expect(sketched).toEqual(expect.arrayContaining(['', expect.stringMatching(/^POST /)]));
  expect(sketched.some((name) => name.startsWith('handler of topic'))).toBe(process.env['KAFKA_BROKERS'] !== undefined);
  expect(findKeys(CREDENTIALS, [{ client: deriveClientKey('Bearer 0472') }])).not.toEqual([]);
});

describe.each(['heartbeats and exit reports', 'a recording', 'the API', 'messages'])('in %s', (output) => {
  test('the search finds the word that errors have from the source', () => {
    expect(findWords([SOURCE_WORD], outputs.get(output))).not.toEqual([]);
  });

  test('there is no word of a customer', () => {
    expect(findWords(PLANTED_WORDS, outputs.get(output))).toEqual([]);
  });

  test('there is no address of a client, and no key of an address, a credential or a record', () => {
    expect(findWords(ADDRESSES, outputs.get(output))).toEqual([]);
    expect(findKeys(CREDENTIALS, outputs.get(output))).toEqual([]);
  });
});

test('with MUSTER_ERROR_MESSAGES=false, no part of an error or of a logged line leaves', () => {
  const sent = stage.tap.lines.filter((line) => JSON.stringify(line).includes(`"nodeId":"${QUIET}`));
  expect(sent).not.toEqual([]);
  expect(findWords([...ERROR_WORDS, ...PLANTED_WORDS], sent)).toEqual([]);
});
