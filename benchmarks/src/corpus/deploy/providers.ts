/** The third party that an application calls: an HTTP API, a bucket or a mail server. */
import type { EventEmitter } from 'node:events';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { freePort, Inbox } from '@muster/testing';

export interface Provider {
  readonly url: string;
  acceptedCount: number;
  /** The status with which it refuses every call. */
  refusal: number | null;
  /** Of each answer of an API. */
  delayMs?: number;
}

interface SmtpServer extends EventEmitter {
  listen(port: number, host: string, done: () => void): void;
  close(done: () => void): void;
}

export async function startApi(cleanup: AsyncDisposableStack): Promise<Provider> {
  const inbox = cleanup.adopt(await Inbox.open(), (one) => one.close());
  const api: Provider = { url: inbox.url, acceptedCount: 0, refusal: null };
  inbox.answer = (response) => {
    if (api.refusal === null) api.acceptedCount += 1;
    response.writeHead(api.refusal ?? 200, { 'content-type': 'application/json' });
    setTimeout(() => response.end('{}'), api.delayMs);
  };
  return api;
}

/** A stand-in for S3 that accepts every object and keeps none. Its refusal is that of an unknown key. */
export async function startBucket(cleanup: AsyncDisposableStack): Promise<Provider> {
  const inbox = cleanup.adopt(await Inbox.open(), (opened) => opened.close());
  const bucket: Provider = { url: new URL(inbox.url).origin, acceptedCount: 0, refusal: null };
  inbox.answer = (response) => {
    const isStored = bucket.refusal === null && response.req.method === 'PUT';
    if (isStored) bucket.acceptedCount += 1;
    const code = bucket.refusal === null ? 'NoSuchKey' : 'InvalidAccessKeyId';
    response.writeHead(isStored ? 200 : (bucket.refusal ?? 404), { 'content-type': 'application/xml' });
    response.end(isStored ? '' : `<Error><Code>${code}</Code></Error>`);
  };
  return bucket;
}

/** The package `smtp-server` is installed with the application, in `folder`. */
export async function startMail(cleanup: AsyncDisposableStack, folder: string): Promise<Provider> {
  const library = createRequire(join(folder, 'package.json'))('smtp-server') as {
    SMTPServer: new (options: object) => SmtpServer;
  };
  const port = await freePort();
  const mail: Provider = { url: `smtp://127.0.0.1:${port}`, acceptedCount: 0, refusal: null };
  const server = new library.SMTPServer({
    disabledCommands: ['STARTTLS'],
    disableReverseLookup: true,
    onAuth(_login: unknown, _session: unknown, done: (error: Error | null, result?: object) => void) {
      if (mail.refusal === null) done(null, { user: 'store' });
      else done(Object.assign(new Error('Authentication failed'), { responseCode: mail.refusal }));
    },
    onData(stream: Readable, _session: unknown, done: () => void) {
      mail.acceptedCount += 1;
      stream.resume().once('end', done);
    },
  });
  // A client may be killed in the middle of a mail.
  server.on('error', () => undefined);
  await new Promise<void>((done) => server.listen(port, '127.0.0.1', done));
  cleanup.defer(() => new Promise<void>((done) => server.close(done)));
  return mail;
}
