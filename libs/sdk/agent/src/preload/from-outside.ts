/** What other processes need to know of the preload. */
import type { Environment } from '../identity/variables.js';
import { type Invocation, readProgram } from './read-program.js';
import { PARENT_VARIABLE, parentMark, serviceOf } from './settings.js';
import { askPreload, CAN_ASK_PRELOADS } from './status.js';

/** Made for `muster run` and `muster doctor`. A member does not need it. */
export const preloads = {
  canAsk: CAN_ASK_PRELOADS,
  ask: askPreload,
  /** The service that such a process would join; undefined for a tool. */
  serviceOf(invocation: Invocation): string | undefined {
    const program = readProgram(invocation);
    return program.kind === 'tool' ? undefined : serviceOf(invocation.env, program);
  },
  /** The environment for a program whose parent is the member. */
  passiveIn: (env: Environment): Environment => ({ ...env, [PARENT_VARIABLE]: parentMark(env) }),
};
