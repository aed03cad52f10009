/** Reads the address of a Kafka, for the check of the setting and for the client alike. */

const SCHEME = 'kafka://';
const BROKER = /^(?:\[[\da-f:]+\]|[\w.-]+):(\d{1,5})$/i;

/** The brokers in `kafka://host:port,host:port`; null for any other text. */
export function brokersIn(url: string): string[] | null {
  if (!url.startsWith(SCHEME)) return null;
  const brokers = url
    .slice(SCHEME.length)
    .split(',')
    .map((broker) => broker.trim());
  return brokers.every((broker) => Number(BROKER.exec(broker)?.[1]) <= 65_535) ? brokers : null;
}
