import type { Env } from './deployment.js';
import type { LocalDeployment } from './local-deployment.js';

/** Replaces each instance of a program by one with these variables. The new one serves before the old one stops. */
export async function rollOut(deployment: LocalDeployment, program: string, env: Env): Promise<void> {
  for (const old of deployment.of(program).filter(({ isStopped }) => !isStopped)) {
    const next = await deployment.add(program);
    next.start(env);
    await next.ready();
    await old.stop();
  }
}
