/** Reads `notify.smtpUrl`. */
import { isHost, plainHost } from '@muster/net';

export const IMPLICIT_TLS_PORT = 465;

export interface SmtpServer {
  readonly host: string;
  readonly port: number;
  /** `implicit`: from the first byte. The other values are about STARTTLS. */
  readonly tls: 'implicit' | 'required' | 'if-offered' | 'off';
  /** Empty without a log-in. */
  readonly user: string;
  readonly password: string;
}

/** Null if the text is no such address. A log-in requires TLS, unless the address turns it off. */
export function parseSmtpUrl(text: string): SmtpServer | null {
  const url = URL.parse(text);
  if (url === null || !/^smtps?:$/.test(url.protocol) || url.pathname.length > 1 || url.hash !== '') return null;
  const [host, isImplicit] = [plainHost(url.hostname), url.protocol === 'smtps:'];
  const chosen = (['required', 'off'] as const).find(
    (one) => !isImplicit && url.search.toLowerCase() === `?starttls=${one}`,
  );
  if (!isHost(host) || (url.search !== '' && chosen === undefined)) return null;
  try {
    const [user, password] = [decodeURIComponent(url.username), decodeURIComponent(url.password)];
    const tls = isImplicit ? 'implicit' : (chosen ?? (user === '' ? 'if-offered' : 'required'));
    return { host, port: Number(url.port || (isImplicit ? IMPLICIT_TLS_PORT : 587)), tls, user, password };
  } catch {
    return null;
  }
}
