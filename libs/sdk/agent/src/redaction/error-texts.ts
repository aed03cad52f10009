/**
 * Redacts the text of an application's error before it leaves the process. The program's source shows which words are
 * safe.
 */
import { redact, redactedError, redactedMessage } from '@muster/base';
import { gatherCheckEvidence, gatherEvidence } from './gather-evidence.js';

/** Returns the error's class and redacted message, such as `TypeError: total is not a function`. Never throws. */
export const quoteError = (error: unknown): string => redactedError(error, gatherEvidence(error));

/** Returns the error's redacted message without its class. Never throws. */
export const quoteMessage = (error: unknown): string => redactedMessage(error, gatherEvidence(error));

/** Returns the redacted detail of a health check. */
export const quoteDetail = (detail: string, check: () => unknown, ok: boolean): string =>
  redact(detail, gatherCheckEvidence(check, ok));
