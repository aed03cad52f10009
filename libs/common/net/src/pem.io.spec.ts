import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TestAuthority } from '@muster/testing';
import { readPem } from './pem.js';

const folder = mkdtempSync(join(tmpdir(), 'muster-pem-'));
afterAll(() => rmSync(folder, { recursive: true }));

test('a certificate is the same with a byte order mark, in UTF-16, or with CR alone', async () => {
  const clean = readFileSync((await TestAuthority.create(folder)).caFile, 'utf8').replaceAll('\r\n', '\n');
  const path = join(folder, 'saved.pem');
  for (const saved of [`\uFEFF${clean}`, Buffer.from(`\uFEFF${clean}`, 'utf16le'), clean.replaceAll('\n', '\r')]) {
    writeFileSync(path, saved);
    expect(readPem(path, 'tls.caFile')).toBe(clean);
  }
});
