/** Faults of an application's data, code and settings, where the name of the server is too little to act on. */
import type { Fault } from '../play/fault.js';
import { heldBy, LOCK, tableNamed } from '../score/enough.js';
import { bySql } from './of-servers.js';

/** A query involves both, so either may be named. */
const parties = ['database', 'strapi'];
const SLOW = { harms: ['slowdown'], seconds: 75 } as const;
const IMPORT = "INSERT INTO comments (text) SELECT repeat('Imported. ', 100) FROM generate_series(1, 40000)";
const DEEP = '/api/articles?populate[related][populate][related][populate]=related';

export const STRAPI_FAULTS: Readonly<Record<string, Fault>> = {
  'index-missing': {
    ...bySql({ parties, enough: [tableNamed('comments'), 'GET /api/comments'] }, [IMPORT], 'TRUNCATE comments'),
    ...SLOW,
  },
  'transaction-leak': {
    cause: { parties: ['strapi'], says: /pool/, enough: [heldBy('POST /api/comments')] },
    harms: ['failures'],
    inject({ deployment }) {
      const switchOff = deployment.switchBug('transaction-leak');
      return async () => {
        switchOff();
        // An orderly stop would wait for the leaked connections.
        (await deployment.kill('strapi'))();
      };
    },
  },
  'table-locked-by-route': {
    cause: { parties, enough: [tableNamed('articles'), LOCK, heldBy('POST /rebuild')] },
    harms: ['failures'],
    inject({ deployment, traffic }) {
      const switchOff = deployment.switchBug('table-locked-by-route');
      void traffic.ask({ path: '/rebuild', method: 'POST', timeoutMs: 120_000 });
      return switchOff;
    },
  },
  'sequence-behind': bySql(
    { parties, enough: ['POST /api/comments', /duplicate key/i] },
    // A restore brings rows with their ids, and leaves the sequence as it is.
    ['INSERT INTO comments (id) SELECT generate_series(last_value + 2, last_value + 1000) FROM comments_id_seq'],
    "SELECT setval('comments_id_seq', 100000)",
  ),
  'database-read-only': {
    cause: { parties: ['database'], says: /read.only/i, enough: [/failover|replica/i] },
    harms: ['failures'],
    async inject({ deployment }) {
      const set = async (value: string): Promise<void> => {
        await deployment.query(`ALTER SYSTEM SET default_transaction_read_only = ${value}`);
        await deployment.query('SELECT pg_reload_conf()');
      };
      await set('on');
      return () => set('off');
    },
  },
  'deep-query': {
    cause: { parties: ['strapi'], says: /its own code|CPU/, enough: ['GET /api/articles'] },
    ...SLOW,
    inject: ({ traffic }) => traffic.add(0.5, () => ({ path: DEEP })),
  },
};
