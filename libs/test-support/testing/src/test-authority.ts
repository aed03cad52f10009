/** Certificates for tests, made when they are needed, by the `openssl` of the PATH; valid for a day. */
import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';

const WITHIN_MS = 60_000;
const THIS_MACHINE = 'DNS:localhost,IP:127.0.0.1,IP:::1';
const EC = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes', '-days', '1'];

/** Names of PEM files. */
export interface Certificate {
  readonly certFile: string;
  readonly keyFile: string;
}

export class TestAuthority {
  private constructor(
    private readonly folder: string,
    private readonly own: Certificate,
  ) {}

  /** The certificate that others trust. */
  get caFile(): string {
    return this.own.certFile;
  }

  /** Rejects with what to install when there is no `openssl`. */
  static async create(folder: string, name = 'authority'): Promise<TestAuthority> {
    const own = filesOf(folder, name);
    await openssl(['req', '-x509', ...EC, '-subj', `/CN=${name}`, '-keyout', own.keyFile, '-out', own.certFile]);
    return new TestAuthority(folder, own);
  }

  /** A certificate for `commonName` on this machine, or under other names, in files of its own. */
  async issue(commonName: string, name = commonName, names = THIS_MACHINE): Promise<Certificate> {
    const files = filesOf(this.folder, name);
    const extensions = join(this.folder, `${name}.extensions`);
    await writeFile(extensions, `subjectAltName=${names}\n`);
    const request = join(this.folder, `${name}.request`);
    await openssl([
      'req',
      '-new',
      ...EC.slice(0, 5),
      '-subj',
      `/CN=${commonName}`,
      '-keyout',
      files.keyFile,
      '-out',
      request,
    ]);
    const by = ['-CA', this.own.certFile, '-CAkey', this.own.keyFile, '-CAcreateserial', '-days', '1'];
    await openssl(['x509', '-req', '-in', request, ...by, '-extfile', extensions, '-out', files.certFile]);
    return files;
  }
}

const filesOf = (folder: string, name: string): Certificate => ({
  certFile: join(folder, `${name}.cert.pem`),
  keyFile: join(folder, `${name}.key.pem`),
});

async function openssl(args: readonly string[]): Promise<void> {
  try {
    await promisify(execFile)('openssl', args, { timeout: WITHIN_MS });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT')
      throw new Error('no openssl on the PATH to make certificates (Debian: apt-get install openssl)', {
        cause: error,
      });
    throw error;
  }
}
