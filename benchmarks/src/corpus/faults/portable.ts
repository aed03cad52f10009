/** The faults that need no more than a `Deployment`, so that `incident.sh` can also play them on Kubernetes. */
import type { Application } from '../deploy/application.js';
import type { Deployment } from '../deploy/deployment.js';
import type { Fault, Faults } from '../play/fault.js';
import { type Detail, LOCK, MEMORY, NO_DETAIL, tableNamed } from '../score/enough.js';
import type { Harm } from '../score/harm.js';
import { dialectOf } from './sql.js';

/** For the applications that declare a bug of the fault's name. The program that has it is the cause. */
export const ofBug =
  <On extends Deployment>(
    says: RegExp,
    enough: readonly Detail[],
    rest: (program: string, bug: string) => Omit<Fault<On>, 'cause'>,
  ) =>
  ({ bugs }: Application, name: string): Fault<On> | undefined =>
    bugs?.[name] === undefined
      ? undefined
      : { cause: { parties: [bugs[name]], says, enough }, ...rest(bugs[name], name) };

export const released = (program: string, bug: string, harm: Harm): Omit<Fault<Deployment>, 'cause'> => ({
  harms: [harm],
  inject: ({ deployment }) => deployment.release(program, bug),
});

export const PORTABLE_FAULTS: Faults<Deployment> = {
  'database-stopped': () => ({
    cause: { parties: ['database'], enough: NO_DETAIL },
    harms: ['failures'],
    inject: ({ deployment }) => deployment.stopDatabase(),
  }),
  'database-frozen': () => ({
    cause: { parties: ['database'], enough: NO_DETAIL },
    harms: ['failures'],
    inject: ({ deployment }) => deployment.freezeDatabase(),
  }),
  'table-locked'(application) {
    const [{ table }, sql] = [application, dialectOf(application)];
    if (!table || !sql) return undefined;
    return {
      cause: { parties: ['database'], enough: [tableNamed(table.name), LOCK] },
      harms: ['failures'],
      inject({ deployment }) {
        void deployment.query(sql.lock(table.name)).catch(() => undefined);
        return () => deployment.query(sql.unlock);
      },
    };
  },
  'broker-stopped': ({ broker }) =>
    broker && {
      cause: { parties: ['broker'], enough: NO_DETAIL },
      harms: ['failures', 'backlog'],
      inject: ({ deployment }) => deployment.stopBroker(),
    },
  'service-killed': ({ web, backend = web }) => ({
    cause: { parties: [backend], enough: NO_DETAIL },
    harms: ['failures'],
    inject: ({ deployment }) => deployment.kill(backend),
  }),
  'crash-at-start': ofBug(/PAYMENT_URL/, ['PAYMENT_URL is not set'], (program) =>
    released(program, 'start', 'crashes'),
  ),
  'route-fails': ofBug(/TypeError/, ['POST /orders', 'TypeError'], (program) => released(program, 'route', 'failures')),
  'heap-leak': ofBug(/heap/, [MEMORY], (program) => ({ ...released(program, 'leak', 'crashes'), seconds: 100 })),
  'poison-record': ofBug(/toLowerCase/, ['purchases', 'toLowerCase'], (program) => ({
    harms: ['backlog'],
    async inject({ deployment, traffic }) {
      await traffic.ask({ path: '/orders', body: { productId: 1 } });
      return () => deployment.configure(program, { DEFAULT_EMAIL: 'shop@example.com' });
    },
  })),
};
