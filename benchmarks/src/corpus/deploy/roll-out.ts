import type { Env } from './deployment.js';
import type { LocalDeployment } from './local-deployment.js';

/** Replaces the instances of a program by one with these variables. The new one serves before the old ones stop. */
export async function rollOut(deployment: LocalDeployment, program: string, env: Env): Promise<void> {
  const old = deployment.of(program);
  const next = await deployment.add(program);
  next.start(env);
  await next.ready();
  await Promise.all(old.map((instance) => instance.stop()));
}
