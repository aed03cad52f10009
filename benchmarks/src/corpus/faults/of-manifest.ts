/** Fifteen failures and six harmless events of Manifest behind the gateway. Five of the failures hit only rare work. */
import { customerOf, LOGIN, MANIFEST } from '../applications/manifest.js';
import type { Env } from '../deploy/deployment.js';
import { rollOut } from '../deploy/roll-out.js';
import type { Fault, Faults } from '../play/fault.js';
import { LOCK, NO_DETAIL, tableNamed } from '../score/enough.js';
import { faultOf, HARMLESS_EVENTS } from './harmless.js';
import { configuring } from './of-ghost.js';
import { bySql, delaying, SERVER_FAULTS } from './of-servers.js';
import { PORTABLE_FAULTS } from './portable.js';

const SERVICE = 'tickets';
/** The data and the code that reads it do not fit each other, so either may be named. */
const EITHER = ['database', SERVICE];
/** Slowdowns and refusals are judged against what is usual, which takes longer than a failure. */
const LONG = { seconds: 75 } as const;
/** A rare request comes every five seconds, so it fails about twenty times. */
const RARE = { harms: ['route failures'], seconds: 100 } as const;

const shared = (faults: Faults, name: string): Fault => faults[name]!(MANIFEST, name) as Fault;

const restartingOne =
  (env: Env): Fault['inject'] =>
  async ({ deployment }) => {
    const instance = deployment.firstOf(SERVICE);
    await instance.restart(env);
    return () => instance.restart();
  };

const OF_COMMON_WORK: Readonly<Record<string, Fault>> = {
  'database-stopped': shared(PORTABLE_FAULTS, 'database-stopped'),
  'connection-limit': shared(SERVER_FAULTS, 'connection-limit'),
  'column-missing': shared(SERVER_FAULTS, 'column-missing'),
  'table-locked': {
    ...shared(PORTABLE_FAULTS, 'table-locked'),
    cause: { parties: ['database'], enough: [tableNamed('concert'), LOCK] },
  },
  'database-slow': {
    cause: { parties: ['database'], enough: NO_DETAIL },
    harms: ['slowdown'],
    needs: { proxy: 'database' },
    ...LONG,
    inject: delaying(250),
  },
  // A new configuration has another key for logins, so every customer who is signed in is refused.
  'login-key-changed': {
    cause: { parties: [SERVICE], enough: [/\b403\b|TOKEN_SECRET_KEY/] },
    harms: ['failures'],
    ...LONG,
    inject: configuring(SERVICE, { TOKEN_SECRET_KEY: 'second-key' }),
  },
  'login-key-differs': {
    cause: { parties: [SERVICE], isOfOneMember: true, enough: [/\b403\b|TOKEN_SECRET_KEY/] },
    harms: ['route failures'],
    program: SERVICE,
    ...LONG,
    inject: restartingOne({ TOKEN_SECRET_KEY: 'second-key' }),
  },
  // Manifest limits each address, and behind a proxy all customers have the same one.
  'rate-limit-shared': {
    cause: { parties: [SERVICE], enough: [/\b429\b|Too Many Requests|REQUESTS_PER_MINUTE/i] },
    harms: ['failures'],
    ...LONG,
    inject: configuring(SERVICE, { REQUESTS_PER_MINUTE: '20' }),
  },
  // Manifest ignores the status of a webhook's answer.
  'api-401': { ...shared(SERVER_FAULTS, 'api-401'), ...LONG },
  // The rollout stops at the first instance, and the other one goes on serving.
  'crash-at-start': {
    cause: { parties: [SERVICE], enough: [/secret key|TOKEN_SECRET_KEY/i] },
    harms: ['crashes'],
    inject: restartingOne({ TOKEN_SECRET_KEY: '', MUSTER_SERVICE_VERSION: '1.1.0' }),
  },
};

const OF_RARE_WORK: Readonly<Record<string, Fault>> = {
  // An import has left the customers without the hashes of their passwords.
  'hashes-lost': {
    ...bySql(
      { parties: EITHER, enough: ['login', /Illegal arguments/] },
      [
        'CREATE TABLE hashes AS SELECT id, password FROM customer',
        'ALTER TABLE customer ALTER password DROP NOT NULL',
        'UPDATE customer SET password = NULL',
      ],
      'UPDATE customer SET password = hashes.password FROM hashes WHERE hashes.id = customer.id',
    ),
    ...RARE,
  },
  // A migration for the next release adds a column that this release does not fill.
  'column-required': {
    ...bySql(
      { parties: EITHER, enough: [/review|language/, /null/i] },
      ["ALTER TABLE review ADD language text NOT NULL DEFAULT 'en'", 'ALTER TABLE review ALTER language DROP DEFAULT'],
      'ALTER TABLE review DROP language',
    ),
    ...RARE,
  },
  'permission-revoked': {
    ...bySql(
      { parties: EITHER, enough: [/permission|privilege/i, 'subscriber'] },
      ['REVOKE INSERT ON subscriber FROM app'],
      'GRANT INSERT ON subscriber TO app',
    ),
    ...RARE,
  },
  // The image of a release lacks the folder of the handlers.
  'handler-missing': {
    cause: { parties: [SERVICE], enough: [/Handler not found/] },
    ...RARE,
    inject: configuring(SERVICE, { MUSTER_SERVICE_VERSION: '1.1.0', MANIFEST_HANDLERS_FOLDER: 'missing' }),
  },
  'bucket-hangs': {
    cause: { parties: ['bucket'], enough: NO_DETAIL },
    needs: { proxy: 'bucket' },
    ...RARE,
    inject: delaying(60_000),
  },
};

const HARMLESS: Readonly<Record<string, Fault>> = {
  release: {
    ...faultOf(({ deployment }) => rollOut(deployment, SERVICE, { MUSTER_SERVICE_VERSION: '1.0.1' })),
    ...LONG,
  },
  burst: shared(HARMLESS_EVENTS, 'burst'),
  idle: shared(HARMLESS_EVENTS, 'idle'),
  'bad-requests': shared(HARMLESS_EVENTS, 'bad-requests'),
  'scale-down': shared(HARMLESS_EVENTS, 'scale-down'),
  // One script guesses a customer's password.
  'password-guessed': faultOf(({ traffic, watch }) => {
    const headers = { 'x-forwarded-for': '203.0.113.9' };
    const guess = (at: number): object => ({ ...customerOf(0), password: `guess-${at}` });
    return watch
      .wait(60_000)
      .finally(traffic.add(2, (at) => ({ path: LOGIN, body: guess(at), headers, mayFail: true })));
  }),
};

export const MANIFEST_FAULTS: Readonly<Record<string, Fault>> = { ...OF_COMMON_WORK, ...OF_RARE_WORK, ...HARMLESS };
