/**
 * The credentials with which a coordinator authenticates to its peers: the cluster secrets and its certificate.
 * Notifies the group when their files change.
 */
import { randomBytes, X509Certificate } from 'node:crypto';
import { clusterSecrets, ConfigError, type TlsFiles, tlsFilesOf, type TlsTexts } from '@muster/config';
import type { Logger } from '@muster/contracts';
import type { Credentials, RaftGroup } from '@muster/raft-node';
import { coordinatorToken } from '@muster/service-host';
import type { CoordinatorConfig } from '../config.js';

/** Size of the random secret used when none is configured. Nobody can join such a coordinator's group. */
const SECRET_BYTES = 32;

export class GroupCredentials {
  private readonly known: () => readonly string[];
  private readonly own = [randomBytes(SECRET_BYTES).toString('hex')];
  private readonly files: TlsFiles | null;
  private readonly allowPlain: boolean;
  private group: Pick<RaftGroup, 'renew'> | null = null;

  /** Throws a `ConfigError` if a file is unusable. */
  constructor({ cluster, raft, tls }: Pick<CoordinatorConfig, 'cluster' | 'raft' | 'tls'>, logger: Logger) {
    this.allowPlain = raft.tlsAllowPlain ?? tls.allowPlain;
    this.known = clusterSecrets(cluster, {
      onChange: (secrets) => {
        logger.info({ secrets: secrets.length }, 'the secrets of the cluster were reloaded');
        this.group?.renew({ secrets });
      },
      onFault: (reason) =>
        logger.error(
          { file: cluster.secretFile, reason },
          `the secrets of the cluster cannot be reloaded: the previous ones stay in use (${reason})`,
        ),
    });
    const ofRaft = { caFile: raft.tlsCaFile, certFile: raft.tlsCertFile, keyFile: raft.tlsKeyFile };
    const hasOwn = ofRaft.certFile !== undefined;
    const given = hasOwn ? ofRaft : tls;
    const isWhole = (given.caFile && given.certFile && given.keyFile) !== undefined;
    this.files = isWhole
      ? tlsFilesOf({ caFile: given.caFile, certFile: given.certFile, keyFile: given.keyFile })
      : null;
    this.files?.listen({
      onChange: () => this.group?.renew({ tls: this.tls }),
      // The service itself reports faults in the `tls` files.
      onFault: (reason) => {
        if (hasOwn)
          logger.error(
            { reason },
            `the certificates of the Raft port cannot be reloaded: the previous ones stay in use (${reason})`,
          );
      },
    });
  }

  /** The configured secrets, which operators present; empty if there are none. */
  get secrets(): readonly string[] {
    return this.known();
  }

  /** The token with which this coordinator calls the others; undefined without a secret. */
  get token(): string | undefined {
    const [secret] = this.secrets;
    return secret === undefined ? undefined : coordinatorToken(secret);
  }

  /** The credentials used with Raft peers. */
  get current(): Credentials {
    const { secrets, tls } = this;
    return { secrets: secrets.length === 0 ? this.own : secrets, tls };
  }

  follow(group: Pick<RaftGroup, 'renew'>): void {
    this.group = group;
  }

  private get tls(): Credentials['tls'] {
    const texts = this.files?.current.texts;
    return texts === undefined ? null : { ...(texts as Required<TlsTexts>), allowPlain: this.allowPlain };
  }
}

/**
 * The Raft port knows its members by the names in their certificates. One that was issued for the HTTP port alone would
 * cut this coordinator off from the others.
 */
export function requireNamed({ raft, tls, cluster }: CoordinatorConfig, nodeId: string, texts: TlsTexts | null): void {
  const isAlone = (raft.expect ?? cluster.coordinators.length) === 1;
  if (texts?.cert === undefined || raft.tlsCertFile !== undefined || isAlone) return;
  const names = new X509Certificate(texts.cert).subjectAltName ?? 'no name';
  if (names.split(', ').includes(`DNS:${nodeId}`)) return;
  throw new ConfigError([
    `tls.certFile (MUSTER_TLS_CERT_FILE) is ${JSON.stringify(tls.certFile)}: it is for ${names}, and the Raft port needs one for DNS:${nodeId} as well, the node.id of this coordinator. Have it issued for that name too, or give the Raft port its own in raft.tlsCertFile, raft.tlsKeyFile and raft.tlsCaFile`,
  ]);
}
