/**
 * Jest's environment for Node, with fast access to the built-in objects.
 *
 * Specs run in a `vm` context, where each use of a global such as `Math` calls into Node's C++ code. A `const` of the
 * same name at the top level of the context is found first and costs nothing. Globals that specs replace, such as `Date`
 * and the timers, must not be listed.
 */
import { runInContext } from 'node:vm';
import { TestEnvironment } from 'jest-environment-node';

const BUILT_INS = `Array, BigInt, Boolean, DataView, Float64Array, JSON, Map, Math, Number, Object, Promise, Reflect, Set,
  String, Symbol, Uint8Array, Uint32Array, WeakMap`;

export default class extends TestEnvironment {
  async setup() {
    await super.setup();
    runInContext(`const { ${BUILT_INS} } = globalThis;`, this.getVmContext());
  }
}
