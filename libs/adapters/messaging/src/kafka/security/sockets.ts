/** Opens the connections to brokers, encrypted where that is wanted. */
import { connect as connectTcp, isIP, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import type { Logger } from '@muster/contracts';
import { ClientTls, type TlsConnectOptions } from '@muster/net';
import type { KafkaOptions } from '../../shared/kafka-options.js';

export type OpenSocket = (to: {
  readonly host: string;
  readonly port: number;
  readonly onConnect: () => void;
}) => Socket;

const LITERAL = '.ipv6-literal.net';

/** kafkajs splits an address at its first colon, so IPv6 addresses are passed as Windows-style literal names. */
export const seedOf = (broker: string): string =>
  broker.replace(/^\[?(.*:.*?)\]?(?=:\d+$)/, (_, address: string) => `${address.replaceAll(':', '-')}${LITERAL}`);
const addressOf = (host: string): string =>
  host.endsWith(LITERAL) ? host.slice(0, -LITERAL.length).replaceAll('-', ':') : host;

/** Throws when files that are named cannot be used. */
export function socketOpener(tls: KafkaOptions['tls'], logger: Logger): OpenSocket {
  if (tls === undefined || tls === false)
    return ({ host, port, onConnect }) => connectTcp({ host: addressOf(host), port }, onConnect);
  const files = tls === true ? {} : tls;
  const certificates = new ClientTls(files, (error) =>
    logger.warn({ error }, 'the last certificates for Kafka are kept'),
  );
  let latest = firstOf(certificates);
  return ({ host: name, port, onConnect }) => {
    const host = addressOf(name);
    const current = certificates.connect();
    if (current !== latest) logger.info({ ...files }, 'the certificates for Kafka changed, new connections use them');
    latest = current;
    return connectTls({ host, port, ...current, ...(isIP(host) === 0 ? { servername: host } : {}) }, onConnect);
  };
}

function firstOf(certificates: ClientTls): TlsConnectOptions {
  try {
    certificates.check();
    return certificates.connect();
  } catch (error) {
    throw new Error(`the certificates for Kafka cannot be used: ${(error as Error).message}`, { cause: error });
  }
}
