/** What a running server tells `muster token` about its tokens, through a file. */
import { mkdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import { replaceFile, textOf } from '@muster/accounts';
import { jsonIn } from '@muster/base';
import { z } from 'zod';
import { ledgerFileOf } from './token-store.js';

const statusSchema = z.object({
  /** How the server admitted callers at its last start. */
  access: z.enum(['given', 'own', 'open', 'local']),
  /** All servers of a group, this one included; empty for a server that is alone. */
  servers: z.array(
    z.object({
      url: z.string(),
      /** Of its ledger; null if it did not tell. */
      fingerprint: z.string().nullable(),
      /** Why a command has no effect there. */
      fault: z.string().nullable(),
    }),
  ),
});

export type KeeperStatus = z.output<typeof statusSchema>;

/** Null if no server of this release has run on the folder. */
export const readKeeperStatus = async (home: string): Promise<KeeperStatus | null> =>
  statusSchema.safeParse(jsonIn(await textOf(ledgerFileOf(home, 'status.json')))).data ?? null;

export async function writeKeeperStatus(home: string, status: KeeperStatus): Promise<void> {
  const file = ledgerFileOf(home, 'status.json');
  const text = `${JSON.stringify(status, null, 2)}\n`;
  if ((await textOf(file)) === text) return;
  await mkdir(dirname(file), { recursive: true, mode: 0o700 });
  await replaceFile(file, text);
}
