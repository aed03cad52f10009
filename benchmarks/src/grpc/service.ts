/** The gRPC service of the benchmark. Its messages are plain text. */
import type { MethodDefinition } from '@grpc/grpc-js';

export const FAULTS = ['UNAVAILABLE', 'INTERNAL', 'hangs', 'killed'] as const;
export type Fault = (typeof FAULTS)[number];

const toBytes = (text: string): Buffer => Buffer.from(text);

/** `Get` answers once, `Watch` sends one message and stays open, and `Break` gives the member the fault that it names. */
export const methodOf = (service: string, name: 'Get' | 'Watch' | 'Break'): MethodDefinition<string, string> => ({
  path: `/bench.${service}/${name}`,
  requestStream: false,
  responseStream: name === 'Watch',
  requestSerialize: toBytes,
  requestDeserialize: String,
  responseSerialize: toBytes,
  responseDeserialize: String,
});
