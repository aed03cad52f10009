/** HTTP addresses of members, for proxies without discovery. */
import { type TestCluster, until } from '@muster/test-cluster';

/** Host and port. */
export async function hostOf(cluster: TestCluster, nodeId: string): Promise<string> {
  return until(nodeId, 10_000, async () => {
    const member = (await (await fetch(`${cluster.gatewayUrl}/cluster/members/${nodeId}`)).json()) as {
      readonly httpUrl?: string;
    };
    return member.httpUrl === undefined ? undefined : new URL(member.httpUrl).host;
  });
}
