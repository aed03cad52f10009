/** Which names a server's certificate bears, and when it is renewed. Pure. */
import type { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import type { Validity } from '@muster/config';
import { plainHost } from '@muster/net';
import type { Machine } from '../machine.js';
import type { ServerSettings } from '../settings.js';

/** The name of each authority that a server makes begins so. */
export const AUTHORITY_NAME = 'Muster authority';

const DAY_MS = 86_400_000;
/** Browsers accept up to 398 days, which include the day before. */
const VALID_DAYS = 396;
/** A third of the period, so that the warning of `watchCertificates` means that renewals fail. */
const RENEW_DAYS_LEFT = 132;
const HOST_NAME = /^[a-z\d]([a-z\d.-]*[a-z\d])?$/;

/** A certificate is valid from the day before, for clients whose clocks are behind. */
export const validityAt = (nowUnixMs: number): Pick<Validity, 'fromUnixMs' | 'toUnixMs'> => ({
  fromUnixMs: nowUnixMs - DAY_MS,
  toUnixMs: nowUnixMs + VALID_DAYS * DAY_MS,
});

/** The names matter to browsers, to programs that are given the authority's file, and to the Raft port. A pin needs none. */
export function namesOf({ config, host, number }: ServerSettings, machine: Machine): string[] {
  const names = [
    `coordinator-${number}`,
    'localhost',
    '127.0.0.1',
    '::1',
    machine.hostname,
    ...machine.addresses,
    config.node.advertiseHost ?? host,
    ...(config.http.names ?? []),
    ...config.cluster.coordinators.map((url) => URL.parse(url.replace(/^dns\+/, ''))?.hostname ?? ''),
  ].map((name) => plainHost(name).toLowerCase());
  const isName = (name: string): boolean => (isIP(name) ? !['::', '0.0.0.0'].includes(name) : HOST_NAME.test(name));
  return [...new Set(names.filter(isName))];
}

export function isDue(certificate: X509Certificate, names: readonly string[], nowUnixMs: number): boolean {
  const bears = (name: string): boolean =>
    (isIP(name) ? certificate.checkIP(name) : certificate.checkHost(name)) !== undefined;
  return (
    nowUnixMs < certificate.validFromDate.getTime() ||
    certificate.validToDate.getTime() - nowUnixMs < RENEW_DAYS_LEFT * DAY_MS ||
    !names.every(bears)
  );
}
