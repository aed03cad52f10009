/** Tokens for Amazon MSK with IAM, made by Amazon's signer, which the operator installs beside Muster. */
import { createRequire } from 'node:module';
import { messageOf, withinMsOrThrow } from '@muster/base';

const PACKAGE = 'aws-msk-iam-sasl-signer-js';
const ANSWER_WITHIN_MS = 10_000;

export interface MskSigner {
  generateAuthToken(options: { readonly region: string }): Promise<{ readonly token: string }>;
}

/** Every log-in gets a new token, so that none outlives the credentials behind it. Throws without the signer. */
export function mskTokens(region: string, signer = installedSigner()): () => Promise<string> {
  // Otherwise the SDK names each session of a role anew, and brokers refuse a log-in that changes the principal.
  process.env['AWS_ROLE_SESSION_NAME'] ??= 'muster';
  return async () => {
    try {
      const { token } = await withinMsOrThrow(
        signer.generateAuthToken({ region }),
        ANSWER_WITHIN_MS,
        () => new Error(`no credentials within ${ANSWER_WITHIN_MS} ms`),
      );
      return token;
    } catch (error) {
      throw new Error(`no token for Amazon MSK in ${region}: ${messageOf(error)}`, { cause: error });
    }
  };
}

function installedSigner(): MskSigner {
  try {
    return createRequire(import.meta.url)(PACKAGE) as MskSigner;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'MODULE_NOT_FOUND') throw error;
    throw new Error(`kafka.awsRegion needs the package ${PACKAGE}: see docs/operating/kafka.md#amazon-msk`, {
      cause: error,
    });
  }
}
