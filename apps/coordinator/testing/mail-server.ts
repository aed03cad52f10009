/** A real SMTP server on loopback, which keeps what it gets. */
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import PostalMime, { type Email } from 'postal-mime';
import { SMTPServer } from 'smtp-server';

export type MailServerOptions = NonNullable<ConstructorParameters<typeof SMTPServer>[0]>;
export const PASSWORD = 'T0PSECRET/#%';
export const refusal = (responseCode: number): Error => Object.assign(new Error(`no, ${PASSWORD}`), { responseCode });

export async function mailServer(options: MailServerOptions) {
  const mails: (Email & { recipients: string[]; isSecure: boolean })[] = [];
  const logins: unknown[] = [];
  const server = new SMTPServer({
    disableReverseLookup: true,
    closeTimeout: 1,
    onAuth(login, _, done) {
      logins.push(login.username);
      if ('password' in login && login.password === PASSWORD) done(null, { user: login.username });
      else done(refusal(535));
    },
    onData(stream, { envelope, secure }, accept) {
      void buffer(stream).then(async (raw) => {
        const recipients = envelope.rcptTo.map(({ address }) => address);
        mails.push({ ...(await PostalMime.parse(raw.toString())), recipients, isSecure: secure });
        accept();
      });
    },
    ...options,
  });
  // Clients that reject the certificate hang up.
  server.on('error', () => undefined);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = `127.0.0.1:${(server.server.address() as AddressInfo).port}`;
  return { address, mails, logins, close: () => new Promise<void>((resolve) => server.close(() => resolve())) };
}
