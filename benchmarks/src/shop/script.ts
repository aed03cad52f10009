/** The program behind `integration-tests/incident.sh`, which finds the cluster and documents the exit codes. */
import { parseArgs, styleText } from 'node:util';
import { messageOf } from '@muster/base';
import { Inbox } from '@muster/testing';
import type { Deployment } from '../corpus/deploy/deployment.js';
import type { Testbed } from '../corpus/play/fault.js';
import { Watch } from '../corpus/play/watch.js';
import type { Message } from '../corpus/score/messages.js';
import { FAILURES, failuresNamed } from './failures.js';
import { KubernetesShop } from './kubernetes-shop.js';
import { withShop } from './local-shop.js';
import { faultsOf, outcomeOf, withCalmShop } from './promises.js';

const TEXT = { type: 'string', default: '' } as const;
const { values: flags, positionals: ids } = parseArgs({
  options: { url: TEXT, coordinators: TEXT, host: TEXT, listen: TEXT, image: TEXT, 'shop-image': TEXT },
  allowPositionals: true,
});
const stopping = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => stopping.abort());

const onMessage = ({ text, atUnixMs }: Message): void =>
  console.log(`${new Date(atUnixMs).toTimeString().slice(0, 8)} ${text}`.replaceAll(/^/gm, '    '), '\n');

/** Resolves with whether all checks passed. */
async function playAll(testbed: Testbed<Deployment>): Promise<boolean> {
  const broken: string[] = [];
  for (const failure of ids.length === 0 ? FAILURES : failuresNamed(ids)) {
    console.log(styleText('bold', `\n${failure.id}: ${failure.name}`));
    const outcome = await outcomeOf(testbed, failure);
    const faults = faultsOf(outcome);
    const seconds = ((outcome.firstAfterMs ?? 0) / 1000).toFixed(1);
    for (const title of outcome.unsent) console.log(`    Listed too briefly for a message: ${title}`);
    for (const fault of faults) console.log(styleText('red', `  ✗ ${fault}`));
    if (faults.length > 0) broken.push(failure.id);
    else console.log(`  ${styleText('green', '✓')} one problem; its first message names the cause after ${seconds} s`);
  }
  const summary = broken.length === 0 ? 'All checks passed.' : `A check failed in: ${broken.join(' ')}`;
  console.log(styleText('bold', `\n${summary}`));
  return broken.length === 0;
}

async function onThisMachine(signal: AbortSignal): Promise<boolean> {
  const { MUSTER_TOKEN: token, MUSTER_AGENT_TOKEN: agentToken = '' } = process.env;
  const inbox = flags.listen === '' ? null : await Inbox.open(Number(flags.listen));
  const variables = { MUSTER_CLUSTER_COORDINATORS: flags.coordinators, MUSTER_TOKEN: agentToken };
  return withShop(flags.host, variables, async (shop) =>
    withCalmShop(shop, await Watch.start({ url: flags.url, token, inbox, onMessage, signal }), playAll),
  ).finally(() => void inbox?.close());
}

const onKubernetes = (signal: AbortSignal): Promise<boolean> =>
  KubernetesShop.run({ muster: flags.image, shop: flags['shop-image'] }, signal, async (shop) =>
    withCalmShop(shop, await Watch.start({ url: shop.gatewayUrl, inbox: null, onMessage, signal }), playAll),
  );

try {
  const isKept = await (flags.image === '' ? onThisMachine : onKubernetes)(stopping.signal);
  process.exit(isKept ? 0 : 1);
} catch (error) {
  if (stopping.signal.aborted) process.exit(130);
  console.error(messageOf(error));
  process.exit(3);
}
