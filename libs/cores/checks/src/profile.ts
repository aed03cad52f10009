/** The profile of a member that has no agent to describe it. */
import type { Profile } from '@muster/membership';

export interface Described extends Pick<Profile, 'service' | 'zone' | 'tags'> {
  readonly address?: string | undefined;
}

/** The record format requires numbers. One byte stands for "not known". */
const UNKNOWN_RESOURCES = { cores: 1, memoryBytes: 1 };

/** An address that is not HTTP travels as the tag `rpc-url`, as that of an agent does. */
export function profileOf({ service, zone, tags, address }: Described): Profile {
  const isRpc = address?.startsWith('tcp:') === true;
  return {
    service,
    zone,
    tags: isRpc ? { ...tags, 'rpc-url': address } : tags,
    resources: UNKNOWN_RESOURCES,
    httpUrl: isRpc ? null : (address ?? null),
    probeUrl: null,
  };
}
