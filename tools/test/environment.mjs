/**
 * Jest's environment for Node. It keeps unit tests free of sockets and processes, and speeds up the built-in objects.
 *
 * Specs run in a `vm` context, where each use of a global such as `Math` calls into Node's C++ code. A `const` of the
 * same name at the top level of the context is found first and costs nothing. Globals that specs replace, such as `Date`
 * and the timers, must not be listed.
 */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { basename } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { runInContext } from 'node:vm';
import { TestEnvironment } from 'jest-environment-node';
import { tierOf } from './tiers.mjs';

const BUILT_INS = `Array, BigInt, Boolean, DataView, Float64Array, JSON, Map, Math, Number, Object, Promise, Reflect, Set,
  String, Symbol, Uint8Array, Uint32Array, WeakMap`;

/** Node's diagnostics channels for what a unit test must not do. */
const IO_CHANNELS = {
  'net.client.socket': 'opens a connection',
  'tracing:net.server.listen:asyncStart': 'listens on a socket',
  'udp.socket': 'opens a UDP socket',
  child_process: 'starts a process',
};

const LOOKUP_MS_MAX = 30_000;

export default class extends TestEnvironment {
  #file;
  #io = new Set();
  #onIo = (_message, channel) => this.#io.add(IO_CHANNELS[channel]);

  constructor(config, context) {
    super(config, context);
    this.#file = basename(context.testPath);
  }

  async setup() {
    await super.setup();
    runInContext(`const { ${BUILT_INS} } = globalThis;`, this.getVmContext());
    if (tierOf(this.#file) === 'unit') for (const channel of Object.keys(IO_CHANNELS)) subscribe(channel, this.#onIo);
  }

  handleTestEvent({ name }, state) {
    if (name !== 'run_finish' || this.#io.size === 0) return;
    const right = this.#file.replace(/\.spec\.ts$/, '.io.spec.ts');
    state.unhandledErrors.push(new Error(`${this.#file} ${[...this.#io].join(' and ')}, so name it ${right}`));
  }

  async teardown() {
    for (const channel of Object.keys(IO_CHANNELS)) unsubscribe(channel, this.#onIo);
    await super.teardown();
    await lookupsEnded();
  }
}

/** A lookup cannot be cancelled, and two that hang would delay those of the worker's next file. */
async function lookupsEnded() {
  const endMs = performance.now() + LOOKUP_MS_MAX;
  while (process.getActiveResourcesInfo().includes('GetAddrInfoReqWrap') && performance.now() < endMs) await sleep(50);
}
