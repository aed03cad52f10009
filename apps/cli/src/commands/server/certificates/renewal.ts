/** Gives a server its certificate, and renews that while the server runs. */
import { messageOf } from '@muster/base';
import type { CliContext } from '../../../context.js';
import { thisMachine } from '../machine.js';
import type { ServerSettings } from '../settings.js';
import { keepCertificate } from './keep-certificates.js';
import { namesOf } from './rules.js';

/** A renewal is due months ahead. Checks are this frequent for a clock that is set right after the start. */
const CHECK_EVERY_MS = 60_000;

/** Returns a function that ends the renewals. A server with a team's own certificate makes none. */
export async function startRenewals(
  { nowUnixMs, terminal }: Pick<CliContext, 'nowUnixMs' | 'terminal'>,
  settings: ServerSettings,
): Promise<() => void> {
  if (settings.config.tls.certFile !== undefined) return () => undefined;
  // Addresses that come later are left out, because each new certificate makes browsers ask again.
  const names = namesOf(settings, thisMachine());
  const renew = (): Promise<void> => keepCertificate(settings.home, names, nowUnixMs());
  await renew();
  let lastFault = '';
  const complain = (error: unknown): void => {
    if (messageOf(error) !== lastFault) terminal.complain(`muster: cannot renew the certificate: ${messageOf(error)}`);
    lastFault = messageOf(error);
  };
  const timer = setInterval(() => void renew().catch(complain), CHECK_EVERY_MS).unref();
  return () => clearInterval(timer);
}
