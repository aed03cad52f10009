/** Opens the connections to brokers, encrypted where that is wanted. */
import { connect as connectTcp, isIP, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import type { Logger } from '@muster/contracts';
import type { KafkaOptions } from '../../shared/kafka-options.js';
import { TlsFiles } from './tls-files.js';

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
  const files = new TlsFiles(tls === true ? {} : tls, logger);
  return ({ host: name, port, onConnect }) => {
    const host = addressOf(name);
    const secureContext = files.current();
    return connectTls({ host, port, secureContext, ...(isIP(host) === 0 ? { servername: host } : {}) }, onConnect);
  };
}
