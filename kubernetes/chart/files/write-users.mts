/**
 * Writes the users file of a gateway: `operator` with the password from the Secret, and the users from the values.
 *
 *   write-users.mts SECRETS_FOLDER OTHER_USERS_FILE TARGET
 *
 * Helm cannot compute Argon2id. The salt comes from the Secret, because a session is valid only at gateways that
 * have the same hash for its user.
 */
import { argon2Sync } from 'node:crypto';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** The cost that `muster user add` uses. */
const COST = { memory: 19_456, passes: 2, parallelism: 1 };
const [folder = '', othersFile = '', target = ''] = process.argv.slice(2);
const secret = (key: string): Buffer => Buffer.from(readFileSync(join(folder, key), 'utf8').trim().normalize('NFC'));
const unpadded = (bytes: Buffer): string => bytes.toString('base64').replace(/=+$/, '');

const salt = secret('operator-salt');
const hash = argon2Sync('argon2id', { message: secret('operator-password'), nonce: salt, tagLength: 32, ...COST });
const proof = `$argon2id$v=19$m=${COST.memory},t=${COST.passes},p=${COST.parallelism}$${unpadded(salt)}$${unpadded(hash)}`;
// Read-only, so that the page offers no change of password: it would reach one pod, and last until its restart.
rmSync(target, { force: true });
writeFileSync(target, `operator operator ${proof}\n${readFileSync(othersFile, 'utf8')}\n`, { mode: 0o400 });
