/**
 * The current cluster secrets: the first is sent, and all are accepted. Two secrets allow rotation without downtime.
 */
import { ConfigError } from './config-error.js';
import { listedLines } from './listed-lines.js';
import { WatchedText } from './watched-text.js';

const CHARACTERS_MIN = 16;
const CHARACTERS_MAX = 256;
/** Limited, because each secret is tried in turn. */
const SECRETS_MAX = 8;

export interface ClusterSecretsOptions {
  readonly onChange?: (secrets: readonly string[]) => void;
  /** Called for an invalid change; the previous secrets stay in use. */
  readonly onFault?: (reason: string) => void;
}

/** Returns a getter for the secrets, which may be none. Throws a `ConfigError` if the file is unusable. */
export function clusterSecrets(
  { secret, secretFile }: { readonly secret?: string | undefined; readonly secretFile?: string | undefined },
  options: ClusterSecretsOptions = {},
): () => readonly string[] {
  if (secretFile === undefined) {
    const only = secret === undefined ? [] : [secret];
    return () => only;
  }
  try {
    const file = new WatchedText({ path: secretFile, read: secretsIn, ...options });
    return () => file.value;
  } catch (error) {
    throw new ConfigError([
      `cluster.secretFile (MUSTER_CLUSTER_SECRET_FILE) cannot be used: ${(error as Error).message}`,
    ]);
  }
}

/** Errors give line numbers and never quote a secret. */
function secretsIn(text: string): readonly string[] {
  const secrets: string[] = [];
  for (const { number, text: secret } of listedLines(text)) {
    if (secret.length < CHARACTERS_MIN || secret.length > CHARACTERS_MAX)
      throw new Error(`line ${number} must have ${CHARACTERS_MIN} to ${CHARACTERS_MAX} characters`);
    if (!secrets.includes(secret)) secrets.push(secret);
  }
  if (secrets.length === 0) throw new Error('there is no secret in it');
  if (secrets.length > SECRETS_MAX)
    throw new Error(`there are ${secrets.length} secrets in it, and at most ${SECRETS_MAX} are taken`);
  return secrets;
}
