/** Sends notifications by SMTP. A server's replies may quote the log-in, so only their codes are kept. */
import { once } from 'node:events';
import { Socket } from 'node:net';
import { withinMs } from '@muster/base';
import { emailOf, type Reply } from '@muster/problems';
import { whyFailed } from './http.js';
import { digestOf, messageIdOf, type Receiver } from './receiver.js';
import type { SmtpServer } from './smtp-url.js';

/** Mail servers delay their greeting and scan what they get. Giving up early would send a mail twice. */
const ANSWER_MS_MAX = 60_000;

interface Envelope {
  readonly from: string;
  readonly to: readonly string[];
}

export const email = (server: SmtpServer, { from, to }: Envelope): Receiver => ({
  name: 'email',
  answerMsMax: ANSWER_MS_MAX,
  async send({ notifications }, sender, timeoutMs) {
    const domain = from.replace(/^.*@|>$/g, '');
    const mail = {
      ...emailOf(notifications, sender),
      from,
      to: [...to],
      messageId: `<${digestOf(messageIdOf(notifications, sender), ...to)}@${domain}>`,
      // Mail programs show the messages that share a reference as one thread.
      references: notifications
        .slice(0, 1)
        .map(({ problem }) => `<${digestOf(sender.cluster, problem.key, problem.openedAtUnixMs)}@${domain}>`),
      headers: { 'Auto-Submitted': 'auto-generated' },
    };
    // nodemailer limits each step, but not their sum. With a socket of our own, the deadline ends the connection.
    const socket = new Socket().on('error', () => undefined);
    const reply = await withinMs(submit(server, socket, mail).catch(replyTo), timeoutMs);
    const hint =
      socket.bytesRead === 0 && !socket.pending && server.tls !== 'implicit'
        ? ': if it expects TLS at once, write smtps://'
        : '';
    socket.destroy();
    return reply ?? { status: null, why: `no answer within ${timeoutMs / 1000} s${hint}` };
  },
});

async function submit({ host, port, tls, user, password }: SmtpServer, socket: Socket, mail: object): Promise<Reply> {
  const [{ createTransport }] = await Promise.all([import('nodemailer'), once(socket.connect(port, host), 'connect')]);
  if (socket.destroyed) return { status: null, why: CLOSED };
  const { rejected, accepted } = await createTransport({
    host,
    port,
    connection: socket,
    secure: tls === 'implicit',
    requireTLS: tls === 'required',
    ignoreTLS: tls === 'off',
    greetingTimeout: 2 * ANSWER_MS_MAX,
    ...(user !== '' && { auth: { user, pass: password } }),
  }).sendMail(mail);
  const fault = `it refused ${rejected.length} of ${rejected.length + accepted.length} recipients, and took the mail for the others`;
  return { status: 250, retryAfterMs: null, word: '', ...(rejected.length > 0 && { partialFault: fault }) };
}

interface SmtpError extends Error {
  readonly code?: string;
  /** The system's code, where nodemailer has replaced it. */
  readonly originalCode?: string;
  readonly command?: string;
  readonly response?: string;
}

const CLOSED = 'it closed the connection without an answer';
const REFUSED: Readonly<Record<string, string>> = {
  STARTTLS: 'STARTTLS, without which nothing is sent',
  AUTH: 'the log-in',
  MAIL: 'the sender',
  RCPT: 'the recipients',
  DATA: 'the message',
};

function replyTo(error: unknown): Reply {
  const { code, originalCode = code, command = '', response = '' } = error as SmtpError;
  const [status] = /^[45]\d\d(?:[ -][45]\.\d{1,3}\.\d{1,3})?/.exec(response) ?? [];
  if (status !== undefined) {
    const what = status.startsWith('530') ? 'mail without a log-in or TLS' : REFUSED[command.replace(/ .*/, '')];
    return {
      status: null,
      why: `it refused ${what ?? 'the connection'} (${status})`,
      isRefusal: status.startsWith('5'),
    };
  }
  if (originalCode === 'ECONNECTION') return { status: null, why: CLOSED };
  if (originalCode === 'EPROTOCOL') return { status: null, why: 'its answer is not SMTP: check the port' };
  if (originalCode === 'ERR_SSL_WRONG_VERSION_NUMBER' || originalCode === 'EPROTO')
    return { status: null, why: 'TLS failed: if it expects STARTTLS, write smtp://' };
  return { status: null, why: whyFailed({ message: '', cause: { code: originalCode } }) };
}
