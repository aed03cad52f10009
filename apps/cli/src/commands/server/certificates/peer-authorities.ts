/** Finds out which authority the other servers of a cluster have. */
import { connect } from 'node:tls';
import { coordinatorAddresses, pinOfAuthority, plainHost, signedCertificateOf } from '@muster/net';
import { AUTHORITY_NAME } from './rules.js';

const ANSWER_MS_MAX = 2000;

/** The pins of those that answer with a certificate of their own making. Nothing is sent to them, so none has to be trusted. */
export async function pinsOfPeers(coordinators: readonly string[]): Promise<string[]> {
  const pins = await Promise.all((await coordinatorAddresses(coordinators)).map((url) => pinAt(new URL(url))));
  return pins.filter((pin) => pin !== null);
}

function pinAt({ hostname, port }: URL): Promise<string | null> {
  return new Promise((resolve) => {
    const socket = connect({ host: plainHost(hostname), port: Number(port || 443), rejectUnauthorized: false });
    const deadline = setTimeout(() => socket.destroy(), ANSWER_MS_MAX);
    socket.on('secureConnect', () => {
      const authority = signedCertificateOf(socket)?.authority;
      if (authority?.subject.startsWith(`CN=${AUTHORITY_NAME}`)) resolve(pinOfAuthority(authority));
      socket.destroy();
    });
    socket.on('error', () => undefined);
    socket.on('close', () => {
      clearTimeout(deadline);
      resolve(null);
    });
  });
}
