/** Keeps the authority of a server and its certificate in its data folder. The server's parts reload a changed file. */
import { createPrivateKey, generateKeyPairSync, type KeyObject, X509Certificate } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { messageOf } from '@muster/base';
import { pinOfAuthority } from '@muster/net';
import { CliError, EXIT } from '../../../exit-codes.js';
import { tlsFileOf } from '../../../local-cluster/server-authority.js';
import type { ServerSettings } from '../settings.js';
import { authorityKeyOf } from './authority-key.js';
import { pinsOfPeers } from './peer-authorities.js';
import { isDue } from './rules.js';

/** Makes the authority unless the folder has one, and returns its pin. */
export async function keepAuthority({ home, config, isAlone }: ServerSettings, secret: string): Promise<string> {
  const [keyFile, certFile] = [tlsFileOf(home, 'ca.key'), tlsFileOf(home, 'ca.crt')];
  const isNew = !existsSync(keyFile);
  const key = isNew ? authorityKeyOf(secret) : keyIn(keyFile);
  const stored = certificateIn(certFile);
  if (!isNew && stored?.checkPrivateKey(key)) return pinOfAuthority(stored);
  const { issueAuthority } = await import('./issue.js');
  const pem = await issueAuthority(key);
  const pin = pinOfAuthority(new X509Certificate(pem));
  if (isNew && stored !== null && pinOfAuthority(stored) !== pin)
    refuse(`${keyFile} is missing. Restore it, or delete ${dirname(keyFile)} and give all services new tokens.`);
  const others = isNew && !isAlone ? await pinsOfPeers(config.cluster.coordinators) : [];
  if (others.length > 0 && !others.includes(pin))
    refuse(
      `the other servers have made their certificate authority from another secret. Check MUSTER_CLUSTER_SECRET. If the secret has been replaced, copy tls/ca.key from the data folder of one of them to ${keyFile}.`,
    );
  if (isNew) writeKey(keyFile, key);
  write(certFile, pem);
  return pin;
}

/** Makes the server's certificate unless a good one is there. Its key stays, so that a renewal replaces only one file. */
export async function keepCertificate(home: string, names: readonly string[], nowUnixMs: number): Promise<void> {
  const [keyFile, certFile] = [tlsFileOf(home, 'server.key'), tlsFileOf(home, 'server.crt')];
  if (!existsSync(keyFile)) writeKey(keyFile, generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey);
  const key = keyIn(keyFile);
  const authority = { pem: readFileSync(tlsFileOf(home, 'ca.crt'), 'utf8'), key: keyIn(tlsFileOf(home, 'ca.key')) };
  const stored = certificateIn(certFile);
  const isOurs = stored?.checkPrivateKey(key) && stored.verify(new X509Certificate(authority.pem).publicKey);
  if (stored !== null && isOurs && !isDue(stored, names, nowUnixMs)) return;
  const { issueCertificate } = await import('./issue.js');
  write(certFile, await issueCertificate({ authority, key, names, nowUnixMs }));
}

/** The SHA-256 of the server's certificate, as browsers show it. */
export const fingerprintIn = (home: string): string | null =>
  certificateIn(tlsFileOf(home, 'server.crt'))?.fingerprint256 ?? null;

/** Null for a file that is missing or damaged, because a certificate can be made again from the keys. */
function certificateIn(file: string): X509Certificate | null {
  try {
    return new X509Certificate(readFileSync(file));
  } catch {
    return null;
  }
}

function keyIn(file: string): KeyObject {
  try {
    return createPrivateKey(readFileSync(file));
  } catch (error) {
    return refuse(`${file} holds no key that can be read (${messageOf(error)}). Restore it, or delete it.`);
  }
}

const writeKey = (file: string, key: KeyObject): void =>
  write(file, key.export({ type: 'pkcs8', format: 'pem' }).toString(), 0o600);

/** The file is replaced in one step, so that neither a reader nor a power cut meets half of it. */
function write(file: string, text: string, mode = 0o644): void {
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  writeFileSync(`${file}.new`, text, { mode, flush: true });
  renameSync(`${file}.new`, file);
}

function refuse(message: string): never {
  throw new CliError(EXIT.usage, message);
}
