/** Reads who has asked for the work of a span. */
import type { Span } from '@muster/contracts';
import { identifyClient, readClientAddress } from '@muster/counting';
import { readText } from '../attributes.js';

/** The peer of a consumer is its broker, so only the key of its record tells a client. */
export function readClient({ kind, attributes }: Span): number | undefined {
  if (kind === 'consumer') return identifyClient({ user: readText(attributes, 'recordKey') });
  const address = readClientAddress(readText(attributes, 'clientAddress') ?? '');
  return identifyClient({ user: readText(attributes, 'user'), address });
}
