/** Sends notifications by SMTP. A server's replies may quote the log-in, so only their codes are kept. */
import { once } from 'node:events';
import { isIP, Socket } from 'node:net';
import { hostname } from 'node:os';
import { domainToASCII } from 'node:url';
import { withinMs } from '@muster/base';
import { emailOf, type Reply } from '@muster/problems';
import { whyFailed } from './http.js';
import { mailboxesIn } from './mailboxes.js';
import { digestOf, messageIdOf, type Receiver } from './receiver.js';
import { IMPLICIT_TLS_PORT, type SmtpServer } from './smtp-url.js';

/** Mail servers delay their greeting and scan what they get. Giving up early would send a mail twice. */
const ANSWER_MS_MAX = 60_000;

/** As `mailboxesIn` reads them. */
interface Envelope {
  readonly from: string;
  readonly to: readonly string[];
}

/** One attempt. nodemailer limits each step, but not their sum. With a socket of our own, the deadline ends it. */
interface Session {
  readonly socket: Socket;
  readonly domain: string;
  /** The server has got the whole text, so it may deliver it even if its answer is lost. */
  isHandedOver: boolean;
}

export function email(server: SmtpServer, envelope: Envelope): Receiver {
  const [from] = mailboxesIn(envelope.from) ?? [];
  const domain = from?.address.replace(/^.*@/, '') ?? '';
  const byId = new Map(envelope.to.flatMap((one) => mailboxesIn(one) ?? []).map((one) => [idOf(one.address), one]));
  // A server that waits for TLS never greets, so the advice need not wait for long.
  const isTlsMissing = server.port === IMPLICIT_TLS_PORT && server.tls !== 'implicit';
  return {
    name: 'email',
    recipients: [...byId.keys()],
    ...(!isTlsMissing && { answerMsMax: ANSWER_MS_MAX }),
    async send({ notifications, recipients = [...byId.keys()] }, sender, timeoutMs) {
      const mail = {
        ...emailOf(notifications, sender),
        from,
        to: [...byId.values()],
        envelope: { from: from?.address, to: recipients.map((id) => byId.get(id)?.address) },
        messageId: `<${digestOf(messageIdOf(notifications, sender), ...envelope.to)}@${domain}>`,
        // Mail programs show the messages that share a reference as one thread.
        references: notifications
          .slice(0, 1)
          .map(({ problem }) => `<${digestOf(sender.cluster, problem.key, problem.openedAtUnixMs)}@${domain}>`),
        headers: { 'Auto-Submitted': 'auto-generated' },
      };
      const socket = new Socket().on('error', () => undefined);
      const session: Session = { socket, domain, isHandedOver: false };
      const reply = await withinMs(submit(server, session, mail).catch(replyTo), timeoutMs);
      const isSilent = socket.bytesRead === 0 && !socket.pending && server.tls !== 'implicit';
      socket.destroy();
      const why = `no answer within ${timeoutMs / 1000} s${isSilent ? ': if it expects TLS at once, write smtps://' : ''}`;
      return { mayHaveArrived: session.isHandedOver, ...(reply ?? { status: null, why }) };
    },
  };
}

/** nodemailer reports an address with its domain in ASCII or in Unicode. */
const idOf = (address: string): string => digestOf(address.toLowerCase().replace(/[^@]+$/, domainToASCII)).slice(0, 12);

/**
 * The name for EHLO (RFC 5321, 4.1.4). A container's host name has no domain, and relays refuse clients that call
 * themselves loopback. Without a usable name, it is the address of this end of the connection.
 */
export function greetingOf(names: readonly string[], localAddress: string): string {
  const isQualified = (name: string): boolean =>
    /^[a-z\d-]+(\.[a-z\d-]+)+$/.test(name) && isIP(name) === 0 && !/^localhost\.|\.local(host|domain)?$/.test(name);
  const literal = `[${isIP(localAddress) === 6 ? 'IPv6:' : ''}${localAddress}]`;
  return names.map((name) => domainToASCII(name)).find(isQualified) ?? literal;
}

async function submit({ host, port, tls, user, password }: SmtpServer, session: Session, mail: object): Promise<Reply> {
  const { socket, domain } = session;
  const [{ createTransport }] = await Promise.all([import('nodemailer'), once(socket.connect(port, host), 'connect')]);
  if (socket.destroyed) return { status: null, why: CLOSED };
  const transport = createTransport({
    host,
    port,
    name: greetingOf([hostname(), domain], socket.localAddress ?? ''),
    connection: socket,
    secure: tls === 'implicit',
    requireTLS: tls === 'required',
    ignoreTLS: tls === 'off',
    greetingTimeout: 2 * ANSWER_MS_MAX,
    ...(user !== '' && { auth: { user, pass: password } }),
  });
  transport.use('stream', ({ message }, done) => {
    message.processFunc((text) => text.once('end', () => (session.isHandedOver = true)));
    done();
  });
  const { rejected, accepted, rejectedErrors = [] } = await transport.sendMail(mail);
  const answer = { status: 250, retryAfterMs: null, word: '', mayHaveArrived: false };
  if (rejected.length === 0) return answer;
  const deferred = rejectedErrors.filter(({ responseCode = 0 }) => responseCode < 500);
  const forNow = deferred.length === 0 ? '' : ` (${deferred.length} only for the moment)`;
  return {
    ...answer,
    partialFault: `it refused ${rejected.length} of ${rejected.length + accepted.length} recipients${forNow}, and took the mail for the others`,
    deferred: deferred.map(({ recipient = '' }) => idOf(recipient)),
  };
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
      mayHaveArrived: false,
    };
  }
  if (originalCode === 'ECONNECTION') return { status: null, why: CLOSED };
  if (originalCode === 'EPROTOCOL') return { status: null, why: 'its answer is not SMTP: check the port' };
  if (originalCode === 'ERR_SSL_WRONG_VERSION_NUMBER' || originalCode === 'EPROTO')
    return { status: null, why: 'TLS failed: if it expects STARTTLS, write smtp://' };
  return { status: null, why: whyFailed({ message: '', cause: { code: originalCode } }) };
}
