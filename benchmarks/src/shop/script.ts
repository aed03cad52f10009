/** The program behind `integration-tests/incident.sh`, which finds the cluster and documents the exit codes. */
import { styleText } from 'node:util';
import { messageOf } from '@muster/base';
import { Inbox } from '@muster/testing';
import { FAILURES, failuresNamed } from './failures.js';
import { faultsOf, Player } from './player.js';
import { Shop } from './shop.js';
import { type Message, Watch } from './watch.js';

const [url = '', coordinators = '', probeHost = '', listenPort = '', ...ids] = process.argv.slice(2);
const stopping = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => stopping.abort());

const onMessage = ({ text, atUnixMs }: Message): void =>
  console.log(`${new Date(atUnixMs).toTimeString().slice(0, 8)} ${text}`.replaceAll(/^/gm, '    '), '\n');

/** Resolves with whether every promise was kept. */
async function playAll(player: Player): Promise<boolean> {
  const broken: string[] = [];
  for (const failure of ids.length === 0 ? FAILURES : failuresNamed(ids)) {
    console.log(styleText('bold', `\n${failure.id}: ${failure.name}`));
    const outcome = await player.play(failure);
    const faults = faultsOf(outcome);
    const seconds = ((outcome.firstAfterMs ?? 0) / 1000).toFixed(1);
    for (const title of outcome.unsent) console.log(`    Listed too briefly for a message: ${title}`);
    for (const fault of faults) console.log(styleText('red', `  ✗ ${fault}`));
    if (faults.length > 0) broken.push(failure.id);
    else console.log(`  ${styleText('green', '✓')} one problem; its first message names the cause after ${seconds} s`);
  }
  const summary = broken.length === 0 ? 'Every promise was kept.' : `A promise was broken in: ${broken.join(' ')}`;
  console.log(styleText('bold', `\n${summary}`));
  return broken.length === 0;
}

try {
  const { MUSTER_TOKEN: token, MUSTER_AGENT_TOKEN: agentToken } = process.env;
  const inbox = listenPort === '' ? null : await Inbox.open(Number(listenPort));
  const cluster = { group: { urls: coordinators.split(',') }, stop: async () => inbox?.close() };
  const isKept = await Shop.beside(
    async () => cluster,
    async (shop) => {
      const probe = { host: probeHost, advertiseHost: probeHost };
      shop.variables = { AGENT_OPTIONS: JSON.stringify({ probe, token: agentToken }) };
      return Player.run(shop, await Watch.start({ url, token, inbox, onMessage, signal: stopping.signal }), playAll);
    },
  );
  process.exit(isKept ? 0 : 1);
} catch (error) {
  if (stopping.signal.aborted) process.exit(130);
  console.error(messageOf(error));
  process.exit(3);
}
