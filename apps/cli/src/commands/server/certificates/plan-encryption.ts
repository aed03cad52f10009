/** Plans how the two processes of a server use its own certificate. Pure. */
import type { ProcessSpec } from '../../../local-cluster/process-spec.js';
import { tlsFileOf } from '../../../local-cluster/server-authority.js';
import type { ServerSettings } from '../settings.js';

export interface EncryptionPlace {
  /** The pin of the server's authority. */
  readonly pin: string;
  readonly isNewFolder: boolean;
}

/** The variables for each process; none if the team has a certificate of its own. */
export function planEncryption(
  { config: { access, tls, raft, cluster }, home, isAlone }: ServerSettings,
  { pin, isNewFolder }: EncryptionPlace,
): Record<'gateway' | 'coordinator', ProcessSpec['env']> {
  if (tls.certFile !== undefined) return { gateway: {}, coordinator: {} };
  const [certFile, keyFile] = [tlsFileOf(home, 'server.crt'), tlsFileOf(home, 'server.key')];
  // The peers of an older folder may still run a release without TLS, until their addresses say otherwise.
  const requiresTls = isNewFolder || cluster.coordinators.every((url) => /^(dns\+)?https:/.test(url));
  const both = {
    MUSTER_TLS_CERT_FILE: certFile,
    MUSTER_TLS_KEY_FILE: keyFile,
    MUSTER_TLS_ALLOW_PLAIN: 'true',
    MUSTER_NODE_ADVERTISE_SCHEME: 'http',
    ...(!isAlone && requiresTls && { MUSTER_CLUSTER_PIN: pin }),
  };
  const ofRaft = !isAlone &&
    raft.tlsCertFile === undefined && {
      MUSTER_RAFT_TLS_CA_FILE: tlsFileOf(home, 'ca.crt'),
      MUSTER_RAFT_TLS_CERT_FILE: certFile,
      MUSTER_RAFT_TLS_KEY_FILE: keyFile,
    };
  // A Raft port with a certificate of the team's keeps its own rule, which `tls.allowPlain` above would loosen.
  const allowsPlainRaft = raft.tlsAllowPlain ?? (ofRaft ? !requiresTls : tls.allowPlain);
  // An open server asks for no password.
  const redirectsBrowsers = tls.redirectBrowsers ?? (isNewFolder && access.open !== true);
  return {
    gateway: { ...both, MUSTER_TLS_REDIRECT_BROWSERS: String(redirectsBrowsers) },
    coordinator: { ...both, ...ofRaft, MUSTER_RAFT_TLS_ALLOW_PLAIN: String(allowsPlainRaft) },
  };
}
