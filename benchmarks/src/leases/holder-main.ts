/** A process that takes leases, each with its own client, at times that are spread over one period of renewal. */
import { setTimeout as pause } from 'node:timers/promises';
import { isMainThread, parentPort, Worker } from 'node:worker_threads';
import { contend, type Variant } from './systems.js';

export interface HolderWord {
  readonly kind: 'holds' | 'lost';
  readonly name: string;
}

const { variant, names } = JSON.parse(process.argv[2] ?? '') as { variant: Variant; names: string[] };
const say = (word: HolderWord): void => void (isMainThread ? process.send?.(word) : parentPort?.postMessage(word));
process.on('disconnect', () => process.exit(0));

if (isMainThread && variant.hasNoWitness === true)
  new Worker(import.meta.filename, { argv: process.argv.slice(2) }).on('message', say);
else await Promise.all(names.map(hold));

async function hold(name: string, at: number): Promise<void> {
  await pause((at * variant.renewMs) / names.length);
  await contend(variant, { name, signal: new AbortController().signal, onLost: () => say({ kind: 'lost', name }) });
  say({ kind: 'holds', name });
}
