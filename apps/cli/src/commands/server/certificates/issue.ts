/** Makes certificates. Load it on demand: its library is large, and most starts need no new certificate. */
import 'reflect-metadata';
import { createPublicKey, type KeyObject, type webcrypto } from 'node:crypto';
import { isIP } from 'node:net';
import * as x509 from '@peculiar/x509';
import { AUTHORITY_NAME, validityAt } from './rules.js';

const CURVE = { name: 'ECDSA', namedCurve: 'P-256' };
const signingAlgorithm = { name: 'ECDSA', hash: 'SHA-256' };
/** An authority never expires (RFC 5280, section 4.1.2.5), and does not depend on the clock of the machine that made it. */
const LASTING = { notBefore: new Date('2020-01-01T00:00:00Z'), notAfter: new Date('9999-12-31T23:59:59Z') };

const signingKeyOf = (key: KeyObject): webcrypto.CryptoKey => key.toCryptoKey(CURVE, false, ['sign']);
const publicKeyOf = (key: KeyObject): webcrypto.CryptoKey => createPublicKey(key).toCryptoKey(CURVE, true, ['verify']);

/** Returns PEM. */
export async function issueAuthority(key: KeyObject): Promise<string> {
  const publicKey = publicKeyOf(key);
  const identifier = await x509.SubjectKeyIdentifierExtension.create(publicKey);
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    // The name differs between clusters, because a browser finds a trusted authority by its name.
    name: `CN=${AUTHORITY_NAME} ${identifier.keyId.slice(0, 8)}`,
    ...LASTING,
    signingAlgorithm,
    keys: { publicKey, privateKey: signingKeyOf(key) },
    extensions: [
      new x509.BasicConstraintsExtension(true, 0, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign, true),
      identifier,
    ],
  });
  return `${certificate.toString('pem')}\n`;
}

export interface CertificateOrder {
  readonly authority: { readonly pem: string; readonly key: KeyObject };
  readonly key: KeyObject;
  /** Host names and IP addresses. */
  readonly names: readonly string[];
  readonly nowUnixMs: number;
}

/** Returns the certificate and then its authority's, in PEM. A client checks the second against its pin. */
export async function issueCertificate({ authority, key, names, nowUnixMs }: CertificateOrder): Promise<string> {
  const issuer = new x509.X509Certificate(authority.pem);
  const { fromUnixMs, toUnixMs } = validityAt(nowUnixMs);
  const certificate = await x509.X509CertificateGenerator.create({
    subject: 'CN=Muster server',
    issuer: issuer.subjectName,
    notBefore: new Date(fromUnixMs),
    notAfter: new Date(toUnixMs),
    signingAlgorithm,
    publicKey: publicKeyOf(key),
    signingKey: signingKeyOf(authority.key),
    extensions: [
      new x509.BasicConstraintsExtension(false, undefined, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
      // Coordinators also show it as clients, at each other's Raft port.
      new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth, x509.ExtendedKeyUsage.clientAuth]),
      new x509.SubjectAlternativeNameExtension(names.map((value) => ({ type: isIP(value) ? 'ip' : 'dns', value }))),
      await x509.AuthorityKeyIdentifierExtension.create(issuer.publicKey),
    ],
  });
  return `${certificate.toString('pem')}\n${authority.pem}`;
}
