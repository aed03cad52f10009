import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { tokenClient } from './kafka/security/token-client.js';
import { kafkaOptions, type KafkaSettings } from './service-bus.js';

const plain: KafkaSettings = { prefix: '', compression: 'none' };
const folder = mkdtempSync(join(tmpdir(), 'muster-secrets-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const fileWith = (content: string | Uint8Array): string => {
  const file = join(folder, 'secret');
  writeFileSync(file, content);
  return file;
};

describe('the settings of a service', () => {
  it('without any mean a connection without TLS and log-in', () => {
    expect(kafkaOptions(plain)).toMatchObject({ tls: false, sasl: undefined });
  });

  it.each<[string, Partial<KafkaSettings>, boolean]>([
    ['asked for', { tls: true }, true],
    ['meant, since a file is named', { tlsCaFile: '/ca.pem' }, true],
    ['meant, since there is a password', { username: 'muster', password: 'secret' }, true],
    ['meant, since there is a token', { saslMechanism: 'oauthbearer', tokenUrl: 'https://id.example' }, true],
    ['declined in spite of a password', { username: 'muster', password: 'secret', tls: false }, false],
    ['not mentioned', {}, false],
  ])('encrypt when that is %s', (_, settings, isEncrypted) => {
    expect(kafkaOptions({ ...plain, ...settings }).tls !== false).toBe(isEncrypted);
  });

  it('log in by password where a name is given, and read it anew from its file each time', () => {
    const passwordFile = fileWith('monday\n');
    const { sasl } = kafkaOptions({ ...plain, username: 'muster', passwordFile });
    if (sasl?.mechanism !== 'plain' || typeof sasl.password !== 'function') throw new Error('no log-in by password');
    expect(sasl.password()).toBe('monday');
    for (const saved of ['\uFEFFmonday\r\n', 'monday\r', Buffer.from('\uFEFFmonday\r\n', 'utf16le')]) {
      fileWith(saved);
      expect(sasl.password()).toBe('monday');
    }
    fileWith('tuesday ');
    expect(sasl.password()).toBe('tuesday ');
  });

  it('name the setting whose file is missing', () => {
    expect(() => kafkaOptions({ ...plain, username: 'm', passwordFile: '/nonexistent' })).toThrow(
      'kafka.passwordFile cannot be read',
    );
  });
});

describe('tokens from an identity provider', () => {
  let server: Server;
  let url: string;
  let answer: (count: number) => { status: number; body: string };
  const asked: { authorization: string | undefined; body: string }[] = [];

  beforeAll(async () => {
    server = createServer((request, response) => {
      let body = '';
      request.on('data', (chunk: Buffer) => (body += chunk.toString()));
      request.on('end', () => {
        asked.push({ authorization: request.headers.authorization, body });
        const { status, body: text } = answer(asked.length);
        response.writeHead(status, { 'content-type': 'application/json' }).end(text);
      });
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/token`;
  });
  beforeEach(() => void asked.splice(0));
  afterAll(() => server.close());
  const client = (scope?: string) => tokenClient({ url, clientId: 'muster', clientSecret: () => 'a:b c', scope });

  it('are asked for as the standard says, and kept while they are good', async () => {
    answer = (count) => ({ status: 200, body: JSON.stringify({ access_token: `token ${count}`, expires_in: 3600 }) });
    const token = client('kafka');
    expect(await Promise.all([token(), token()])).toEqual(['token 1', 'token 1']);
    expect(await token()).toBe('token 1');
    expect(asked).toEqual([
      {
        authorization: `Basic ${Buffer.from('muster:a%3Ab%20c').toString('base64')}`,
        body: 'grant_type=client_credentials&scope=kafka',
      },
    ]);
  });

  it('are replaced before they end', async () => {
    answer = (count) => ({ status: 200, body: JSON.stringify({ access_token: `token ${count}`, expires_in: 1e-9 }) });
    const token = client();
    expect([await token(), await token()]).toEqual(['token 1', 'token 2']);
  });

  it.each([
    [401, '{"error":"invalid_client"}', 'invalid_client'],
    [200, '<html>', 'no access_token'],
    [200, '{}', 'no access_token'],
  ])('that are refused (%d %s) are told with the address, and asked for again', async (status, body, words) => {
    answer = () => ({ status, body });
    const token = client();
    await expect(token()).rejects.toThrow(`from ${url}: `);
    await expect(token()).rejects.toThrow(words);
    expect(asked).toHaveLength(2);
  });
});
