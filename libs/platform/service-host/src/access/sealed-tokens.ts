/**
 * How several `muster server`s learn each other's tokens. Each writes its own to a file, encrypted with the cluster's
 * secret, and its coordinator hands that file to the others.
 */
import { createHmac } from 'node:crypto';

export const SEALED_TOKENS = { route: '/cluster/sealed-tokens', file: 'token-ledger/sealed' } as const;

/** It grants nothing but the encrypted file, so it may cross any network. */
export const signatureForTokens = (secret: string): string =>
  createHmac('sha256', secret).update('muster: request for sealed tokens').digest('base64url');
