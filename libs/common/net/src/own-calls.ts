/** How Muster's own traffic appears to an agent that counts the calls of its process. */
import { channel } from 'node:diagnostics_channel';

/** A global symbol, because agent and client may come from different copies of the package. */
const OWN = Symbol.for('muster.own');

/** Keeps a request, socket or client from being counted as a call of the application. */
export const markOwn = <T extends object>(own: T): T => Object.assign(own, { [OWN]: true });
export const isOwn = (value: object): boolean => OWN in value;

/** A call to a service by its name, with all its attempts. It is published when it begins, and again with its end. */
export interface ServiceCall {
  readonly service: string;
  status?: number | undefined;
  error?: unknown;
}

export const SERVICE_CALLS = 'muster:service:call';
const serviceCalls = channel(SERVICE_CALLS);

/** `run` may set the status. */
export async function publishedCall<T>(service: string, run: (call: ServiceCall) => Promise<T>): Promise<T> {
  const call: ServiceCall = { service };
  serviceCalls.publish(call);
  try {
    return await run(call);
  } catch (error) {
    call.error = error;
    throw error;
  } finally {
    serviceCalls.publish(call);
  }
}
