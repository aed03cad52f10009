/** One instance of a service, as the cluster knows it. */
import type { Failing, MemberMark, MemberStatus } from '@muster/contracts';

export interface Instance {
  readonly nodeId: string;
  /** Which boot of the node this is: grows with each start. */
  readonly incarnation: number;
  readonly service: string;
  /** Where it answers: `http://10.0.0.7:9000`. */
  readonly url: string;
  /** The path of its `httpUrl`, such as `/api`, which calls put in front of theirs. Absent if there is none. */
  readonly basePath?: string;
  readonly zone: string;
  readonly tags: Readonly<Record<string, string>>;
  readonly status: MemberStatus;
  /** Why it has this status, for people. */
  readonly reason: string;
  /** 0..100, higher is better. */
  readonly healthScore: number;
  readonly marks: readonly MemberMark[];
  /** Present while it is alive and does not do its job. `isOut`: this client calls it only if no other is left. */
  readonly failing?: Pick<Failing, 'cause' | 'detail' | 'isOut'>;
  /** The member of another service that has its address now. While this is set, the instance is not called. */
  readonly addressTakenBy?: string;
}

/** The address that a member announced with the tag `rpc-url`; null if it has none with a port. */
export function rpcUrlOf({ tags }: Pick<Instance, 'tags'>): string | null {
  const url = tags['rpc-url'];
  return url !== undefined && URL.canParse(url) && new URL(url).port !== '' ? url : null;
}
