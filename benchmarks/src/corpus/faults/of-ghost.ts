/**
 * Failures that users of Ghost have reported. A bare number is that of an issue or pull request of `TryGhost/Ghost`.
 * Every third fault fills a core, so that two of those seldom run side by side.
 */
import { chmodSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ADMIN, draft, GHOST, GHOST_PROGRAM, upload } from '../applications/ghost.js';
import type { Env } from '../deploy/deployment.js';
import { runnerIn } from '../deploy/install.js';
import { rollOut } from '../deploy/roll-out.js';
import type { Fault, Testbed } from '../play/fault.js';
import { MEMORY, NO_DETAIL, tableNamed } from '../score/enough.js';
import { delaying } from './of-servers.js';

/** The data and the code that reads it do not fit each other, so either may be named. */
const EITHER = ['database', 'ghost'];
/** Slowdowns and refusals are judged against what is usual, which takes longer than a failure. */
const SLOW = { harms: ['slowdown', 'latency'], seconds: 75 } as const;
const REFUSED = { harms: ['route failures'], seconds: 75 } as const;
const RELEASE = { MUSTER_SERVICE_VERSION: '1.1.0' };
/** Root may write to any folder, unless it gives up that capability. */
const AS_ORDINARY_USER = process.getuid?.() === 0 ? ['setpriv', '--bounding-set=-dac_override'] : [];

const operate = ({ deployment: { options, parts, dataFolder } }: Testbed, task: string): Promise<unknown> =>
  runnerIn(options.folder)(process.execPath, ['operator.cjs', task], {
    DATABASE_URL: parts.database.url,
    DATA_FOLDER: dataFolder,
  });

export const configuring =
  (program: string, env: Env): Fault['inject'] =>
  ({ deployment }) =>
    rollOut(deployment, program, env).then(() => () => rollOut(deployment, program, {}));

const redirects = (rules: readonly object[]) =>
  upload(`${ADMIN}/redirects/upload/`, 'redirects', new File([JSON.stringify(rules)], 'redirects.json'));

const importPosts = (table: string, count: number, status: string, textBytes: number): string => `
  INSERT INTO ${table} (id, uuid, title, slug, html, plaintext, status, email_recipient_filter, created_at, updated_at, published_at)
  SELECT CONCAT('f', LPAD(seq, 23, '0')), UUID(), CONCAT('Archive ', seq), CONCAT('archive-', seq),
    REPEAT('x', ${textBytes}), REPEAT('x', ${textBytes}), '${status}', 'all', NOW(), NOW(), '2020-01-01' - INTERVAL seq HOUR
  FROM seq_1_to_${count}`;

export const GHOST_FAULTS: Readonly<Record<string, Fault>> = {
  // 20515: the pattern of a new redirect backtracks on the long address of a popular post.
  'redirect-backtracks': {
    cause: { parties: ['ghost'], enough: [/redirect|regexp?\b|regular expression/i] },
    ...SLOW,
    async inject({ traffic }) {
      await traffic.ask(redirects([{ from: String.raw`^/((\w+-?)+)\.html$`, to: '/$1/' }]));
      return () => traffic.ask(redirects([]));
    },
  },
  // 12906: the plan of the hosted database allows only so many queries in an hour.
  'query-quota': {
    cause: { parties: ['database'], enough: [/max_questions|max_queries_per_hour|USER_LIMIT_REACHED|quota|\b1226\b/i] },
    harms: ['route failures'],
    // MariaDB counts only the queries of connections that were opened under a limit.
    async prepare({ deployment, watch }) {
      await deployment.query('ALTER USER app WITH MAX_QUERIES_PER_HOUR 1000000; FLUSH PRIVILEGES; KILL USER app');
      await watch.wait(15_000);
    },
    async inject({ deployment }) {
      await deployment.query('ALTER USER app WITH MAX_QUERIES_PER_HOUR 100; FLUSH PRIVILEGES');
      return () => deployment.query('ALTER USER app WITH MAX_QUERIES_PER_HOUR 0; FLUSH PRIVILEGES');
    },
  },
  // 6892: a new setting expects TLS on a port of the mail server that begins in plain text.
  'mail-tls-mismatch': {
    cause: { parties: ['ghost'], enough: [/\b(TLS|SSL)|_SSL_|wrong version number|mail__options__secure/i] },
    harms: ['route failures'],
    inject: configuring('ghost', { mail__options__secure: 'true' }),
  },
  // 11005: a backup job exports all content, which is more than the heap holds.
  'export-fills-heap': {
    cause: { parties: ['ghost'], enough: [MEMORY] },
    harms: ['crashes'],
    prepare: ({ deployment }) => deployment.query(importPosts('posts', 1200, 'draft', 100_000)),
    inject({ traffic }) {
      const request = { path: `${ADMIN}/db/` };
      void traffic.ask(request);
      return traffic.add(0.05, () => request);
    },
  },
  // 7915: connections to the mail server get no answer.
  'mail-hangs': {
    cause: { parties: ['provider'], enough: NO_DETAIL },
    harms: ['route failures'],
    needs: { proxy: 'provider' },
    inject: delaying(60_000),
  },
  // 8921: a column of a restored database has a character set without emojis.
  'emoji-refused': {
    cause: {
      parties: EITHER,
      enough: [/incorrect string value|TRUNCATED_WRONG_VALUE|\b1366\b|utf8|char(acter)? ?set/i, /\b(posts|title)\b/],
    },
    ...REFUSED,
    prepare: ({ deployment }) =>
      deployment.query('ALTER TABLE posts MODIFY title varchar(2000) CHARACTER SET utf8mb3 NOT NULL'),
    inject: ({ traffic }) => traffic.add(0.5, (at) => draft(`Party ${at} 🎉`)),
  },
  // 16829: an archive is imported, and each page counts and sorts all posts.
  'archive-imported': {
    cause: { parties: EITHER, enough: [tableNamed('posts')] },
    ...SLOW,
    // The import fills a copy of the table, so that its own load is over when the fault begins.
    async prepare(testbed) {
      await operate(testbed, 'stage-posts');
      await testbed.deployment.query(importPosts('staged', 900_000, 'published', 100));
      await testbed.watch.wait(10_000);
    },
    async inject({ deployment }) {
      await deployment.query('RENAME TABLE posts TO former, staged TO posts');
      return () => deployment.query('RENAME TABLE posts TO staged, former TO posts');
    },
  },
  // 13582: the proxy no longer passes on the readers' addresses, so all of them share one limit.
  'sign-ups-limited': {
    cause: { parties: ['ghost'], enough: [/\b429\b|too many|rate.?limit/i, /magic-link|\/members\b|sign-(in|up)/i] },
    ...REFUSED,
    inject({ traffic }) {
      traffic.scale(0);
      const stop = traffic.add(GHOST.requestsPerSecond, (at) => ({ ...GHOST.request(at + 100_000), headers: {} }));
      return () => [stop(), traffic.scale(1)];
    },
  },
  // 22195: the folder of the images has lost its permission to write.
  'uploads-denied': {
    cause: { parties: ['ghost'], enough: [/EACCES|permission denied/i, /images|upload/i] },
    harms: ['route failures'],
    programs: [{ ...GHOST_PROGRAM, before: AS_ORDINARY_USER }],
    inject({ deployment }) {
      const folders = globSync(join(deployment.dataFolder, 'images', '2*', '*'));
      for (const folder of folders) chmodSync(folder, 0o555);
      return () => folders.forEach((folder) => chmodSync(folder, 0o755));
    },
  },
  // 7753: readers open a gallery of large photos on a server with one core, and each photo is resized on demand.
  'gallery-resized': {
    cause: { parties: ['ghost'], enough: [/sharp|libvips|resiz|\/content\/images|image (process|transform)/i] },
    ...SLOW,
    programs: [{ ...GHOST_PROGRAM, before: ['taskset', '--cpu-list', '0'] }],
    prepare: (testbed) => operate(testbed, 'add-gallery'),
    inject({ traffic }) {
      let at = 0;
      return traffic.crowd(8, () => ({
        path: `/content/images/size/w2000/format/webp/gallery/${at++}/photo.jpg`,
        timeoutMs: 60_000,
      }));
    },
  },
  // 20131: the cache in Redis stops answering.
  'cache-frozen': {
    cause: { parties: ['broker'], enough: NO_DETAIL },
    harms: ['route failures'],
    inject: ({ deployment }) => deployment.part('broker').freeze(),
  },
  // 10173: a release of the theme uses a partial that was not shipped.
  'partial-missing': {
    cause: { parties: ['ghost'], enough: [/\bpartial\b|newsletter-box|post\.hbs/i] },
    ...REFUSED,
    async inject({ deployment }) {
      const file = join(deployment.dataFolder, 'themes', 'source', 'post.hbs');
      const template = readFileSync(file, 'utf8');
      writeFileSync(file, `${template}\n{{> "newsletter-box"}}\n`);
      await rollOut(deployment, 'ghost', RELEASE);
      return () => {
        writeFileSync(file, template);
        return rollOut(deployment, 'ghost', {});
      };
    },
  },
  // 19131: an upgrade was killed while it migrated, and its lock stops every start.
  'migration-locked': {
    cause: { parties: EITHER, enough: [/migrations?[ _]lock|MigrationsAreLocked/i] },
    harms: ['crashes'],
    async inject({ deployment }) {
      await deployment.query('UPDATE migrations_lock SET locked = 1');
      await deployment.configure('ghost', RELEASE);
      return () => deployment.query('UPDATE migrations_lock SET locked = 0');
    },
  },
  // 70 of `colinmeinke/ghost-storage-adapter-s3`: the key for the bucket of attachments is revoked.
  'bucket-key-revoked': {
    cause: { parties: ['bucket'], enough: [/\b403\b|InvalidAccessKeyId|access key|credentials|forbidden/i] },
    harms: ['route failures'],
    inject({ deployment }) {
      deployment.part('bucket').refusal = 403;
      return () => (deployment.part('bucket').refusal = null);
    },
  },
  // 150 of `cobyism/ghost-on-heroku`: the pool is made so small for a hosted database that queries queue for it.
  'pool-too-small': {
    cause: { parties: ['ghost'], enough: [/(?<!thread ?)pool|wait\w* for a (free |database )?connection/i] },
    ...SLOW,
    needs: { proxy: 'database', delayMs: 20 },
    inject: configuring('ghost', { database__pool__min: '1', database__pool__max: '1' }),
  },
};
