import { once } from 'node:events';
import { chmodSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo, Server } from 'node:net';
import { createSecureContext } from 'node:tls';
import { scratchFolder } from '@muster/test-cluster';
import { OwnPostgres } from '@muster/test-servers';
import { type Certificate, TestAuthority } from '@muster/testing';
import { SMTPServer } from 'smtp-server';
import { adviseOnError, afterTest, type Copy, pasteIntoShell, stopAfterTest, type Suite } from './suite.js';

export async function issueCertificate(): Promise<Certificate> {
  const folder = scratchFolder('certificates');
  afterTest(() => rmSync(folder, { recursive: true }));
  return (await TestAuthority.create(folder)).issue('shop', 'shop', 'DNS:shop.example');
}

/** Checks the advice on each fault of a certificate, for a server that has the one of `issueCertificate`. */
export async function expectCertificateShown(url: string, copy: Copy): Promise<void> {
  for (const code of ['CERT_HAS_EXPIRED', 'ERR_TLS_CERT_ALTNAME_INVALID', 'SELF_SIGNED_CERT_IN_CHAIN']) {
    const [command] = copy(adviseOnError(code, url));
    expect(await pasteIntoShell(command)).toMatch(/notAfter=.*\nissuer=CN ?= ?authority\n.*\n *DNS:shop\.example/);
  }
}

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  afterTest(() => server.close());
  return (server.address() as AddressInfo).port;
}

export const CERTIFICATES: Suite = {
  title: 'openssl shows the certificate of HTTPS, SMTP and PostgreSQL',
  commands: ['certificate', 'certificate-starttls'],
  async run(copy) {
    const { certFile, keyFile } = await issueCertificate();
    const pair = { cert: readFileSync(certFile, 'utf8'), key: readFileSync(keyFile, 'utf8') };

    // Like a load balancer, this server has a certificate only for clients that send its name.
    const https = createServer({ SNICallback: (_, done) => done(null, createSecureContext(pair)) });
    await expectCertificateShown(`https://localhost:${await listen(https)}`, copy);

    const smtp = new SMTPServer({ ...pair, disableReverseLookup: true }).on('error', () => undefined);
    await expectCertificateShown(`smtp://127.0.0.1:${await listen(smtp.server)}`, copy);

    const postgres = stopAfterTest(await OwnPostgres.start());
    // The server writes the files itself, because it accepts only a key that its own user owns.
    const [{ folder = '' } = {}] = await postgres.ask<{ folder?: string }>(
      "SELECT current_setting('data_directory') AS folder",
    );
    for (const [name, text] of Object.entries({ 'server.crt': pair.cert, 'server.key': pair.key }))
      await postgres.ask(`COPY (SELECT string_to_table('${text}', E'\\n')) TO '${folder}/${name}'`);
    chmodSync(`${folder}/server.key`, 0o600);
    await postgres.ask('ALTER SYSTEM SET ssl = on');
    await postgres.restart();
    await expectCertificateShown(postgres.url, copy);
  },
};
