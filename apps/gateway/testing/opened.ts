/** Opens resources for proxy specs, and closes them after each test. */
import type { MemberStatusView } from '@muster/contracts';
import { type Behind, ProxyUnderTest } from './proxy-under-test.js';
import { type Handle, Upstream } from './upstream.js';

export type ProxyLimits = Parameters<typeof ProxyUnderTest.start>[1];

/** Ended after the test, in this order. */
export const opened: { close?(): Promise<void>; kill?(): Promise<void> }[] = [];
afterEach(async () => {
  for (const one of opened.splice(0)) await (one.close?.() ?? one.kill?.());
});

export async function upstream(handle: Handle): Promise<Upstream> {
  const one = await Upstream.start(handle);
  opened.push(one);
  return one;
}

export async function proxyTo(
  members: readonly MemberStatusView[],
  limits: ProxyLimits = {},
  behind: Behind = {},
): Promise<ProxyUnderTest> {
  const one = await ProxyUnderTest.start(members, limits, behind);
  opened.unshift(one);
  return one;
}
