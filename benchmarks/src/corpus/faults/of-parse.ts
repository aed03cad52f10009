/** Failures that users of Parse Server have reported. Each number is that of an issue of `parse-community/parse-server`. */
import { once } from 'node:events';
import { readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:https';
import { scratchFolder } from '@muster/test-cluster';
import { TestAuthority } from '@muster/testing';
import { FEED, installation, nearShops, post } from '../applications/parse.js';
import type { Request } from '../deploy/application.js';
import { runnerIn } from '../deploy/install.js';
import { rollOut } from '../deploy/roll-out.js';
import type { Fault, Testbed } from '../play/fault.js';
import { MEMORY, NO_DETAIL, tableNamed } from '../score/enough.js';
import { delaying } from './of-servers.js';

/** A query involves both, so either may be named. */
const EITHER = ['database', 'parse'];
/** Slowdowns and refusals are judged against what is usual, which takes longer than a failure. */
const SLOW = { harms: ['slowdown'], seconds: 75 } as const;
const FAILS = { harms: ['failures'], seconds: 75 } as const;

const operate = ({ deployment: { options, parts } }: Testbed, change: string): Promise<unknown> =>
  runnerIn(options.folder)(process.execPath, ['operator.cjs', change], { DATABASE_URL: parts.database.url });

const changing =
  (change: string, repair: string): Fault['inject'] =>
  (testbed) =>
    operate(testbed, change).then(() => () => operate(testbed, repair));

/** A new version of the mobile app sends these too. */
const asking =
  (perSecond: number, request: (at: number) => Request): Fault['inject'] =>
  ({ traffic }) =>
    traffic.add(perSecond, request);

/** The load balancer takes the port of the `proxy`, so that its address is that of a party. */
const untrustedBalancer: Fault['inject'] = async ({ deployment }) => {
  const folder = scratchFolder('certificate');
  const { certFile, keyFile } = await (await TestAuthority.create(folder)).issue('balancer');
  const balancer = createServer({ cert: readFileSync(certFile), key: readFileSync(keyFile) });
  rmSync(folder, { recursive: true });
  const { port } = deployment.part('proxy');
  deployment.part('proxy').cut();
  await once(balancer.listen(port, '127.0.0.1'), 'listening');
  await rollOut(deployment, 'parse', { SERVER_URL: `https://127.0.0.1:${port}/parse` });
  return () => rollOut(deployment, 'parse', {}).finally(() => balancer.close());
};

export const PARSE_FAULTS: Readonly<Record<string, Fault>> = {
  // 2537: each new installation is looked up among all others, without an index.
  'installations-scanned': {
    cause: { parties: EITHER, enough: [tableNamed('_Installation')] },
    ...SLOW,
    prepare: (testbed) => operate(testbed, 'stage-installations'),
    inject: changing('import-installations', 'drop-installations'),
  },
  // 2270: apps send an empty id, for which there is a unique index.
  'duplicate-key': {
    cause: { parties: EITHER, says: /duplicate|\b400\b/i, enough: [/duplicate (key|value)|E11000/i, /installation/i] },
    ...FAILS,
    prepare: (testbed) => operate(testbed, 'add-unique-index'),
    inject: asking(1.5, (at) => installation(-1 - at, '')),
  },
  // 6513: each level of a user's roles takes two queries.
  'roles-nested': {
    cause: { parties: EITHER, enough: ['_Role'] },
    ...SLOW,
    needs: { proxy: 'database', delayMs: 5 },
    inject: changing('nest-roles', 'drop-roles'),
  },
  // 8193: Cloud Code does not await a function that throws.
  'trigger-rejects': {
    cause: { parties: ['parse'], enough: ['toLowerCase'] },
    harms: ['crashes'],
    inject: asking(0.1, () => post({ author: undefined })),
  },
  // 9359: MongoDB refuses this combination of conditions.
  'geo-query-refused': {
    cause: { parties: EITHER, enough: [/geo ?near|\$near/i, /\/classes\/|Shop/] },
    ...FAILS,
    inject: asking(1.5, () => nearShops({ $exists: true })),
  },
  // 1990: apps send a field with another type.
  'schema-mismatch': {
    cause: { parties: ['parse'], enough: [/schema mismatch/i] },
    ...FAILS,
    inject: asking(1.5, () => post({ stars: 'five' })),
  },
  // 411: Cloud Code calls its own server by HTTPS, and Node does not trust the certificate.
  'certificate-untrusted': {
    cause: { parties: ['parse', 'provider'], enough: [/certificate|SERVER_URL/i] },
    ...FAILS,
    needs: { proxy: 'provider' },
    inject: untrustedBalancer,
  },
  // 1583: the database has moved far away.
  'database-far': {
    cause: { parties: ['database'], says: /slow/, enough: NO_DETAIL },
    ...SLOW,
    needs: { proxy: 'database' },
    inject: delaying(400),
  },
  // 1642: one query reads more than the heap holds.
  'query-fills-heap': {
    cause: { parties: ['parse'], enough: [MEMORY] },
    harms: ['crashes'],
    prepare: (testbed) => operate(testbed, 'import-books'),
    inject: asking(0.1, () => ({ path: '/parse/classes/Book?limit=30000' })),
  },
  // 304: the address of the database is malformed.
  'database-uri-invalid': {
    cause: { parties: ['parse'], enough: [/DATABASE_URL|connection string|Invalid (scheme|UR[IL])/i] },
    harms: ['failures'],
    async inject({ deployment }) {
      await deployment.configure('parse', {
        DATABASE_URL: deployment.parts.database.url.replace('mongodb:', 'mongo:'),
      });
      return () => deployment.configure('parse', {});
    },
  },
  // 2943: an update of the app makes many more requests.
  'app-floods': {
    cause: { parties: ['parse'], enough: [/more (traffic|requests)/i, '/functions/'] },
    ...SLOW,
    inject: ({ traffic }) => traffic.crowd(300, () => FEED),
  },
};
