/** Makes a record with a new id from what OTLP or syslog delivered. */
import type { LogRecord } from '@muster/contracts';
import { type Defaults, fitted } from '../reader/fitted.js';
import type { Attributes, Reading } from '../reader/reading.js';
import { timeOrderedId } from './record-id.js';

export interface Arrival extends Defaults {
  readonly producerId: string;
  /** Default: the service. */
  readonly source: Attributes[string] | undefined;
}

const SOURCE_CHARS_MAX = 256;
/** Allowance per attribute for JSON punctuation. */
const ATTRIBUTE_CHARS = 6;

export function newRecord(reading: Reading, arrival: Arrival): LogRecord {
  const line = fitted(reading, arrival);
  const source = String(arrival.source || line.service).slice(0, SOURCE_CHARS_MAX);
  return { v: 1, id: timeOrderedId(), source, producerId: arrival.producerId, ...line };
}

/** The approximate size, for limits on memory. */
export function charsOf({ message = '', attributes }: Reading): number {
  let chars = message.length;
  for (const name in attributes) chars += name.length + String(attributes[name]).length + ATTRIBUTE_CHARS;
  return chars;
}
