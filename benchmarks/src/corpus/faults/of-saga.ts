/** Failures that throw nothing or whose error is caught, and the harmless events that look like them. */
import { consumerNamed, CUSTOMER, STOREFRONT } from '../applications/saga.js';
import { type Env, releaseWith } from '../deploy/deployment.js';
import { runnerIn } from '../deploy/install.js';
import type { Fault, Testbed } from '../play/fault.js';
import { type Detail, tableNamed } from '../score/enough.js';
import { bySql } from './of-servers.js';

/** What a step sends for its input is learnt from two minutes of steady traffic. */
const LEARNING_SECONDS = 140;
/** A dry topic may take two minutes to be reported. */
const DRY_SECONDS = 150;
const CAUGHT_SECONDS = 60;
const NEW_VERSION = { MUSTER_SERVICE_VERSION: '1.1.0' };

/** One instance charges nine orders a second, so the wait passes a minute after about 100 s. */
const IMPORT = { path: '/imports', body: { merchant: 'wholesale', totals: Array.from({ length: 22 }, () => 500) } };
/** Where Kafka's default partitioner puts that merchant, among three. */
const HOT_PARTITION = /partition 1\b/i;
const WAIT: Detail = {
  label: 'the wait',
  pattern: /\b(wait\w*|behind|old)\b[^.]*\d ?(s|min)\b|\d (s|min) (behind|old)/i,
};

const tableOrError = (table: string, error: RegExp): Detail => ({
  label: `the table ${table}, or ${error}`,
  pattern: new RegExp(`${tableNamed(table).pattern.source}|${error.source}`, 'i'),
});

const FAULTS: Readonly<Record<string, Fault>> = {
  'caught-constraint': {
    ...bySql(
      {
        parties: ['storefront', 'database'],
        enough: ['storefront', tableOrError('orders', /check constraint|23514/)],
      },
      ["ALTER TABLE orders ADD CONSTRAINT known_status CHECK (status IN ('placed', 'sent')) NOT VALID"],
      'ALTER TABLE orders DROP CONSTRAINT known_status',
    ),
    harms: ['backlog'],
    seconds: CAUGHT_SECONDS,
  },
  'topic-dries-up': {
    cause: { parties: ['payments'], enough: ['order.paid', '1.1.0'], mustNotPage: true },
    harms: ['backlog'],
    warmUpSeconds: LEARNING_SECONDS,
    seconds: DRY_SECONDS,
    async inject({ deployment }) {
      await deployment.configure('payments', releaseWith('field-renamed'));
      return () => deployment.configure('payments', {});
    },
  },
  'hot-partition': {
    cause: {
      parties: ['payments'],
      says: /partition/i,
      enough: ['payments-server', 'order.placed', HOT_PARTITION, WAIT],
      mustNotPage: true,
    },
    harms: ['overdue jobs'],
    // Each partition has a consumer of its own, because kafkajs would make the others wait for the hot one.
    programs: [consumerNamed('shipping'), { ...consumerNamed('payments'), instances: 3 }, STOREFRONT],
    seconds: 180,
    inject({ deployment, traffic }) {
      const endImport = traffic.add(1, () => IMPORT);
      return () => {
        endImport();
        deployment.switchBug('skip-imports');
      };
    },
  },
  'tokens-expired': {
    cause: { parties: ['storefront'], enough: [/jwt expired|TokenExpiredError/] },
    harms: ['failures'],
    seconds: CAUGHT_SECONDS,
    inject: ({ deployment }) => deployment.switchBug('clock-ahead'),
  },
  'upload-disk-full': {
    cause: { parties: ['storefront'], enough: [/ENOSPC|no space/i] },
    harms: ['failures'],
    needs: { smallDisk: true },
    seconds: CAUGHT_SECONDS,
    inject: ({ deployment }) => deployment.fillDisk('storefront'),
  },
  'template-missing': {
    ...bySql(
      { parties: ['storefront'], enough: [/Failed to lookup view/, 'GET /tracking/:id'], mustNotPage: true },
      ["UPDATE settings SET value = 'spring'"],
      "UPDATE settings SET value = 'classic'",
    ),
    seconds: CAUGHT_SECONDS,
  },
  'caught-ids-exhausted': {
    ...bySql(
      {
        parties: ['payments', 'database'],
        enough: ['payments', tableOrError('payments', /maximum value of sequence|2200H/)],
      },
      ["SELECT setval('payments_id_seq', 2147483647)"],
      "SELECT setval('payments_id_seq', 1000000)",
    ),
    harms: ['backlog'],
    seconds: CAUGHT_SECONDS,
  },
  'caught-type-error': {
    cause: {
      parties: ['shipping'],
      enough: [/TypeError|reading 'carrier'/, /order\.paid|ShippingController\.ship|shipping\.js/],
      mustNotPage: true,
    },
    harms: ['backlog'],
    seconds: CAUGHT_SECONDS,
    inject: ({ deployment }) => deployment.switchBug('rates-in-lower-case'),
  },
};

/** The pair watches for `seconds` after `event` has resolved. */
const harmless = (seconds: number, event: (testbed: Testbed) => Promise<unknown>): Fault => ({
  cause: null,
  harms: [],
  warmUpSeconds: LEARNING_SECONDS,
  seconds,
  inject: (testbed) => event(testbed).then(() => () => undefined),
});

/** Stops the program, and starts it with these variables once `meanwhile` has resolved. */
async function restartAfter(
  { deployment }: Testbed,
  program: string,
  env: Env,
  meanwhile?: () => Promise<unknown>,
): Promise<void> {
  const instance = deployment.firstOf(program);
  await instance.stop();
  await meanwhile?.();
  instance.start(env);
  await instance.ready();
}

function rewindPayments({ deployment }: Testbed): Promise<unknown> {
  const env = { KAFKA_BROKERS: new URL(deployment.part('broker').url).host };
  const run = runnerIn(deployment.options.folder);
  return run(process.execPath, ['dist/rewind.js', 'payments-server', 'order.placed'], env);
}

const HARMLESS: Readonly<Record<string, Fault>> = {
  'catch-up-after-deploy': harmless(80, (testbed) =>
    restartAfter(testbed, 'payments', NEW_VERSION, () => testbed.watch.wait(30_000)),
  ),
  'new-group-from-beginning': harmless(120, (testbed) =>
    restartAfter(testbed, 'fraud', { ...NEW_VERSION, GROUP_ID: 'fraud-v2' }),
  ),
  // The consumer needs 100 s for this batch.
  'nightly-batch': {
    ...harmless(130, ({ traffic }) =>
      traffic.ask({ path: '/statements', body: { customers: 500 }, timeoutMs: 60_000 }),
    ),
    programs: [...['statements', 'shipping', 'payments'].map(consumerNamed), STOREFRONT],
    warmUpSeconds: 60,
  },
  'replay-meets-duplicates': harmless(120, (testbed) =>
    restartAfter(testbed, 'payments', {}, () => rewindPayments(testbed)),
  ),
  'sends-move-to-new-topic': harmless(DRY_SECONDS, (testbed) =>
    restartAfter(testbed, 'payments', { ...NEW_VERSION, PAID_TOPIC: 'order.paid.v2' }),
  ),
  // `fraud` drops most records all the time, so this event adds nothing.
  'filter-drops-most': harmless(DRY_SECONDS, () => Promise.resolve()),
  'bot-tries-passwords': {
    cause: null,
    harms: [],
    seconds: 90,
    inject: ({ traffic }) =>
      traffic.add(5, (at) => ({ path: '/login', body: { ...CUSTOMER, password: `guess-${at}` }, mayFail: true })),
  },
};

export const SAGA_FAULTS = { ...FAULTS, ...HARMLESS };
