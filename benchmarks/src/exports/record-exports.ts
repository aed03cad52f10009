/**
 * Records what real instrumentations export for the programs of the application `mixed`, without Muster in between.
 * The command line's quick tests replay the files.
 */
import { TestProcess, until } from '@muster/testing';
import { MIXED } from '../corpus/applications/mixed.js';
import type { Program } from '../corpus/deploy/application.js';
import { withInstalled } from '../corpus/deploy/install.js';
import { LocalDeployment } from '../corpus/deploy/local-deployment.js';
import { ask, exportingTo, listen, record, type Recorded, WAIT_MS } from './recorder.js';

const BOOKING = { room: 7, guest: 'rosalind@example.com', nights: 2 };

interface Scene extends Recorded {
  readonly program: string;
  readonly harm?: (deployment: LocalDeployment) => unknown;
  /** A path of `web`, with a body for a POST. */
  readonly requests: readonly (readonly [path: string, body?: object])[];
}

/** Each harm stays, and no scene makes spans in the program of a later scene. */
const SCENES: readonly Scene[] = [
  { name: 'java-good', program: 'billing', requests: [['/bookings', BOOKING]], until: ['booking.made process', 1] },
  {
    name: 'java-bucket-refuses',
    program: 'billing',
    harm: (deployment) => (deployment.part('bucket').refusal = 503),
    requests: [['/bookings', BOOKING]],
    until: ['booking.made process', 10],
  },
  {
    name: 'java-listener-throws',
    program: 'billing',
    harm: (deployment) => deployment.switchBug('date-format-changed'),
    requests: [['/bookings', BOOKING]],
    until: ['booking.made process', 10],
  },
  { name: 'go-good', program: 'rates', requests: [['/quotes/EUR'], ['/quotes/euros']], until: ['INVALID_ARGUMENT', 1] },
  {
    name: 'go-callee-refuses',
    program: 'rates',
    harm: (deployment) => (deployment.part('provider').refusal = 503),
    requests: [['/quotes/EUR']],
    until: ['no exchange rate', 1],
  },
  { name: 'python-good', program: 'bookings', requests: [['/rooms/7'], ['/rooms/900']], until: ['/rooms/900', 2] },
  {
    name: 'python-handler-throws',
    program: 'bookings',
    harm: (deployment) => deployment.switchBug('plan-unknown'),
    requests: [['/bookings', BOOKING]],
    until: ['http.route', 1],
  },
  {
    name: 'python-column-dropped',
    program: 'bookings',
    harm: (deployment) => deployment.query('ALTER TABLE rooms DROP COLUMN beds'),
    requests: [['/rooms/7']],
    until: ['http.route', 1],
  },
];

/** `installed` names a folder in which the corpus has installed the application already. */
export const recordExports = (installed: string | undefined): Promise<void> =>
  installed === undefined ? withInstalled(MIXED, recordIn) : recordIn(installed);

async function recordIn(folder: string): Promise<void> {
  await using cleanup = new AsyncDisposableStack();
  const deployment = await LocalDeployment.prepare(MIXED, { folder }, cleanup);
  for (const { name } of MIXED.programs) await deployment.add(name);
  const exportsOf = new Map<string, Buffer[]>();
  for (const program of MIXED.programs) {
    const received: Buffer[] = [];
    exportsOf.set(program.name, received);
    await start(deployment, program, await listen(program.name === 'rates', received, cleanup), cleanup);
  }
  for (const scene of SCENES) {
    await record(scene, folder, exportsOf.get(scene.program) ?? [], async () => {
      await scene.harm?.(deployment);
      for (const [path, body] of scene.requests) await ask(deployment.firstOf('web').url + path, body);
    });
  }
}

async function start(deployment: LocalDeployment, program: Program, endpoint: string, cleanup: AsyncDisposableStack) {
  const { port, url } = deployment.firstOf(program.name);
  const isWrapped = program.args.includes('--');
  const own = isWrapped ? program.args.slice(program.args.indexOf('--') + 1) : [process.execPath, ...program.args];
  const [command = '', ...args] = own.map((arg) => arg.replace('$(PORT)', String(port)));
  const env = {
    ...deployment.env(),
    ...program.env,
    PORT: String(port),
    ...exportingTo(endpoint, program.name),
    // The first record may be sent before the listener has joined its group.
    SPRING_KAFKA_CONSUMER_AUTOOFFSETRESET: 'earliest',
    // Only Java's agent describes its machine.
    OTEL_RESOURCE_DISABLED_KEYS: 'container.id,host.id,host.name,os.description,os.version',
  };
  const running = new TestProcess(command, args, { cwd: deployment.options.folder, env });
  cleanup.defer(() => running.stop());
  const isReady = async (): Promise<unknown> => {
    if (running.hasEnded) throw new Error(`${program.name} has ended: ${running.report()}`);
    return program.ready === undefined ? ask(url).catch(() => false) : running.output.includes(program.ready);
  };
  await until(`${program.name} has started`, isReady, WAIT_MS);
}
