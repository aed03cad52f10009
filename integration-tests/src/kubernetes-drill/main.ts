/** `npm run drill:kubernetes`: harms an installation of the chart under load, in the cluster that kubectl is set to. */
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { DRILLS, installExample, OLD_RELEASE } from './drills.js';
import { Installation } from './installation.js';
import { faultsOf, textOf } from './judge.js';
import { installShop, SHOP_DRILLS } from './shop.js';
import { Namespace, output } from '@muster/test-cluster';
import type { Seen } from './witness.js';

const HELP = `npm run drill:kubernetes -- --image NAME:TAG [--old-image NAME:TAG] [DRILL…]

Installs the chart in new namespaces (muster-drill-…), harms it under load, and deletes them again. Needs kubectl and helm.

  DRILL        ${Object.keys(DRILLS).join(', ')}; default: all
               with --shop-image also ${Object.keys(SHOP_DRILLS).join(', ')}; shop names these four
  --image      Muster's image, where the cluster can pull it
  --old-image  the image of commit ${OLD_RELEASE}, for the upgrade:
               git archive ${OLD_RELEASE} | docker build -f docker/Dockerfile -t NAME:TAG -
  --shop-image the image of examples/shop
  --stop-dns, --start-dns
               shell commands for shop-dns, which stops the DNS of the WHOLE cluster. For example:
               'kubectl -n kube-system scale deployment/coredns --replicas=0'
  --values     a file with further values for the chart; may be repeated
  --context    a context of your kubeconfig; default: the current one
  --keep       leave the namespace of a failed drill

Exit code 0: all passed. 1: one failed, or could not be run. 2: wrong usage.`;

const OPTIONS = {
  image: { type: 'string', default: '' },
  'old-image': { type: 'string', default: '' },
  'shop-image': { type: 'string', default: '' },
  'stop-dns': { type: 'string', default: '' },
  'start-dns': { type: 'string', default: '' },
  values: { type: 'string', multiple: true },
  context: { type: 'string' },
  keep: { type: 'boolean', default: false },
  help: { type: 'boolean', default: false },
} as const;
const TAGGED = /^[^@\s]+:[\w.-]+$/;

function refuse(reason: string): never {
  console.error(`${reason}\n\n${HELP}`);
  process.exit(2);
}

function parsed(): ReturnType<typeof parseArgs<{ options: typeof OPTIONS; allowPositionals: true }>> {
  try {
    return parseArgs({ options: OPTIONS, allowPositionals: true });
  } catch (error) {
    return refuse((error as Error).message);
  }
}

const { values: flags, positionals } = parsed();
if (flags.help) {
  console.log(HELP);
  process.exit(0);
}
const isOfShop = (name: string): boolean => name in SHOP_DRILLS;
const named = positionals.flatMap((name) => (name === 'shop' ? Object.keys(SHOP_DRILLS) : name));
const chosen = Object.keys({ ...DRILLS, ...SHOP_DRILLS }).filter((name) =>
  named.length === 0 ? !isOfShop(name) || flags['shop-image'] !== '' : named.includes(name),
);
const dns = { stop: flags['stop-dns'], start: flags['start-dns'] };
for (const name of named) if (!chosen.includes(name)) refuse(`there is no drill ${name}`);
if (!TAGGED.test(flags.image)) refuse('give --image NAME:TAG');
if (chosen.includes('upgrade') && !TAGGED.test(flags['old-image'])) refuse('the upgrade needs --old-image NAME:TAG');
if (chosen.some(isOfShop) && !TAGGED.test(flags['shop-image'])) refuse('the shop needs --shop-image NAME:TAG');
if (chosen.includes('shop-dns') && !(dns.stop && dns.start)) refuse('shop-dns needs --stop-dns and --start-dns');

const interrupt = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => interrupt.abort());
const secondsSince = (startMs: number): string => `${Math.round((performance.now() - startMs) / 1000)} s`;

/** How far requests, messages and the log are judged. Each drill goes on from there, so that nothing falls between two. */
interface Judged {
  seen: Seen;
  index: number;
}

/** Runs one drill, prints its line, and returns whether it passed. */
async function passes(name: string, installation: Installation, judged: Judged): Promise<boolean> {
  const startMs = performance.now();
  const before = judged.seen;
  const harm = (await (SHOP_DRILLS[name]?.(installation, dns) ?? DRILLS[name]?.(installation, flags.image))) ?? {};
  await installation.settled();
  await installation.calm();
  const { changes, index } = await installation.changesSince(judged.index);
  const after = await installation.seen();
  const faults = faultsOf({ before, after, changes }, harm);
  Object.assign(judged, { seen: after, index });
  const count = (state: string): string => `${changes.filter(({ to }) => to === state).length} ${state}`;
  const requests = `${after.requests - before.requests} requests, ${after.failed - before.failed} failed`;
  const states = ['DEGRADED', 'SUSPECT', 'DOWN'].map(count).join(', ');
  const figures = `${secondsSince(startMs)}; ${requests}; ${states}; ${after.notifications.length - before.notifications.length} told`;
  console.log(`${faults.length === 0 ? 'passed' : 'FAILED'}  ${name.padEnd(17)} ${figures}`);
  for (const one of isOfShop(name) ? after.notifications.slice(before.notifications.length) : [])
    if (one.change !== 'closed') console.log(`        ${one.change} ${one.key}: ${textOf(one)}`);
  for (const fault of faults) console.log(`        ${fault}`);
  return faults.length === 0;
}

/** Runs drills on one installation. One that cannot be completed ends the run on it, whose state is then unknown. */
async function allPass(context: string, names: readonly string[]): Promise<boolean> {
  const startMs = performance.now();
  const namespace = new Namespace(context, interrupt.signal);
  const files = (flags.values ?? []).map((file) => resolve(process.env['INIT_CWD'] ?? '.', file));
  const installation = new Installation(namespace, files);
  const image = names.includes('upgrade') ? flags['old-image'] : flags.image;
  console.log(`installing ${image} in the namespace ${namespace.name} of ${context}`);
  await namespace.create();
  let isPassed = true;
  try {
    if (names.some(isOfShop)) await installShop(installation, image, flags['shop-image']);
    else {
      await installExample(installation, image);
      await installation.settled();
      await installation.startWitness(flags.image);
    }
    console.log(`installed in ${secondsSince(startMs)}`);
    const judged: Judged = { seen: { requests: 0, failed: 0, failures: [], notifications: [], answers: {} }, index: 0 };
    // Two brokers and twenty pods that start at once can overload a node, which Muster rightly reports.
    if (names.some(isOfShop)) judged.seen = await installation.seen();
    for (const { change, title } of judged.seen.notifications) console.log(`        meanwhile ${change}: ${title}`);
    for (const name of names) isPassed = (await passes(name, installation, judged)) && isPassed;
  } catch (error) {
    isPassed = false;
    console.log(`FAILED  ${interrupt.signal.aborted ? 'interrupted' : (error as Error).message}`);
    console.log(await namespace.kubectl(['get', 'pods']).catch(() => ''));
  }
  if (flags.keep && !isPassed) console.log(`kept: kubectl delete namespace ${namespace.name}`);
  else await namespace.remove();
  return isPassed;
}

try {
  const context = flags.context ?? (await output('kubectl', ['config', 'current-context'])).trim();
  const groups = [
    chosen.filter((name) => name !== 'upgrade' && !isOfShop(name)),
    chosen.filter(isOfShop),
    chosen.filter((name) => name === 'upgrade'),
  ];
  for (const names of groups.filter((group) => group.length > 0))
    if (interrupt.signal.aborted || !(await allPass(context, names))) process.exitCode = 1;
} catch (error) {
  console.error(`the drills could not be run: ${(error as Error).message}`);
  process.exitCode = 1;
}
