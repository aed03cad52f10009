/** What every kind of receiver implements. */
import { createHash, randomUUID } from 'node:crypto';
import { identityOf, type ProblemNotification, type Reply, type Routed, type Sender } from '@muster/problems';

export interface Message {
  readonly notifications: readonly ProblemNotification[];
  /** Open problems that were sent before. */
  readonly active: readonly ProblemNotification[];
  /** `omittedCount` of the last message. */
  readonly omittedBefore: number;
  readonly isTest: boolean;
  /** Default: all of the receiver. */
  readonly recipients?: readonly string[];
}

export interface Receiver extends Pick<Routed, 'name' | 'route'> {
  /** Ids of those who can be reached or refused one by one. They are stored, so they are no addresses. */
  readonly recipients?: readonly string[];
  /** The receiver expires open problems unless they are resent. */
  readonly needsResend?: boolean;
  readonly hasOwnReminders?: boolean;
  /** A message holds exactly one notification. */
  readonly isUnbatched?: boolean;
  /** Replaces the usual time limit of a message. */
  readonly answerMsMax?: number;
  /** Never rejects. */
  send(message: Message, sender: Sender, timeoutMs: number): Promise<Reply>;
}

export const digestOf = (...parts: readonly (string | number)[]): string =>
  createHash('sha256').update(parts.join(' ')).digest('hex').slice(0, 32);

/** The same for each attempt. A test, or a message with only a count, has no changes from which to derive it. */
export const messageIdOf = (notifications: readonly ProblemNotification[], { cluster }: Sender): string =>
  notifications.length === 0 ? digestOf(randomUUID()) : digestOf(cluster, identityOf(notifications));
