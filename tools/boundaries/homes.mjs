/** Subjects that are implemented in one place, their home. Product code elsewhere must not match their pattern. */

const NET = 'libs/common/net/';
/** The web page, which runs in a browser. */
const PAGE = 'apps/dashboard/';

const HOMES = [
  { subject: 'a TLS context', pattern: /\bcreateSecureContext\b/, homes: [NET] },
  {
    subject: 'an HTTP request by node:http',
    pattern: /import \{[^}]*\b(request|get)\b[^}]*\} from 'node:https?'|\('node:https?'\)/,
    // The relay passes requests between threads of one process.
    homes: [NET, 'libs/platform/service-host/src/threads/relay.ts'],
  },
  {
    subject: 'an HTTP request by fetch',
    pattern: /await fetch\(/,
    homes: [NET, PAGE],
  },
  {
    subject: 'a follower of /cluster/watch',
    pattern: /(URL|exchange|fetch)\([^)]*cluster\/watch/,
    homes: ['libs/adapters/cluster-watch/', PAGE],
  },
  {
    subject: 'the inside of kafkajs',
    pattern: /'kafkajs\/src\//,
    homes: ['libs/adapters/messaging/src/kafka/internals/'],
  },
  {
    subject: 'a read route below /cluster',
    pattern: /@Controller\('cluster'\)[^]*@(Get\('(status|members|watch|events)|Post\('beats)/,
    homes: ['libs/features/cluster-api/'],
  },
  { subject: "a loop over an observer's effects", pattern: /\bobserver\.step\(/, homes: ['libs/cores/evidence/'] },
  {
    subject: 'a lock through SQLite',
    pattern: /DatabaseSync\([^)]*lock/,
    homes: ['libs/common/sqlite-files/'],
  },
  {
    subject: 'the message of a thrown value',
    pattern: /(\w+) instanceof Error \? \1\.message : String\(/,
    // These cannot import the rest of the common layer.
    homes: ['libs/common/base/', 'libs/common/', 'libs/cores/', PAGE],
  },
  {
    subject: 'the rule on who takes requests (`takersOf`)',
    // A function of such a name, or a test of a member for having neither marks nor an exclusion.
    pattern:
      /(?:const|function) (?:isServing|takesRequests|tierOf|takersOf|servingOf|isInRotation)(?: = \(|\(|<)|marks\.length === 0 &&\s+(?:!\w*\.?excluded|\w*\.?excluded === undefined)/,
    homes: ['libs/cores/membership/src/service-takers.ts'],
  },
  { subject: 'a private path of a library', pattern: /from '(undici|fastify|prom-client)\/lib\//, homes: [] },
];

/** What the file at `where` has that belongs elsewhere, as messages. */
export const straysIn = (where, text) =>
  HOMES.filter(({ pattern, homes }) => pattern.test(text) && !homes.some((home) => where.startsWith(home))).map(
    ({ subject, homes: [home] }) => (home === undefined ? `must not use ${subject}` : `${subject} belongs in ${home}`),
  );

/** Test code that may call `spawn`: the launcher, and what is about processes that outlive their parent. */
const SPAWNERS = /(test-process|own-network|launchers\.io\.spec|local-cluster\.io\.spec)\.ts$/;

/** Like `straysIn`, for test code. */
export const straysInTest = (where, text) =>
  /import \{[^}]*\bspawn\b[^}]*\} from 'node:child_process'/.test(text) && !SPAWNERS.test(where)
    ? ['start a process with TestProcess or launch of @muster/testing']
    : [];
