/** Remembers under which owner a process has used the topics, so that it can restart without its coordinators. */
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { messageOf } from '@muster/base';
import type { Logger } from '@muster/contracts';

export class OwnerMemory {
  readonly #file: string;
  #owner: string | undefined;

  /** What was remembered for another `scope` is not found, because the folder may have served another cluster. */
  constructor(
    dataDir: string,
    scope: readonly string[],
    private readonly logger: Logger,
  ) {
    this.#file = join(dataDir, `kafka-owner-${createHash('sha256').update(scope.join(' ')).digest('hex').slice(0, 8)}`);
    try {
      this.#owner = readFileSync(this.#file, 'utf8') || undefined;
    } catch {
      // Without the file, the coordinators are asked.
    }
  }

  get owner(): string | undefined {
    return this.#owner;
  }

  /** Never throws, because a service may run on a read-only file system. */
  remember(owner: string): void {
    if (owner === this.#owner) return;
    this.#owner = owner;
    try {
      mkdirSync(dirname(this.#file), { recursive: true, mode: 0o700 });
      writeFileSync(`${this.#file}.part`, owner);
      renameSync(`${this.#file}.part`, this.#file);
    } catch (error) {
      this.logger.debug({ error: messageOf(error) }, 'the owner of the Kafka topics cannot be saved');
    }
  }
}
