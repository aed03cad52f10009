/** The text of an application's error as it may leave this process, with the process's own source as the evidence. */
import { redactedError, redactedMessage } from '@muster/base';
import { gatherEvidence } from './gather-evidence.js';

/** `TypeError: total is not a function`. Never throws. */
export const quoteError = (error: unknown): string => redactedError(error, gatherEvidence(error));

/** The same without the class. Never throws. */
export const quoteMessage = (error: unknown): string => redactedMessage(error, gatherEvidence(error));
