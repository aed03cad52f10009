/** A private Redis that a test can kill and restart with its persisted data. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openStore } from '@muster/shared-store';
import { eventually, freePort, TestProcess } from '@muster/testing';

export const hasRedis = spawnSync('redis-server', ['--version']).status === 0;

export class OwnRedis {
  private server: TestProcess | null = null;
  private readonly folder = mkdtempSync(join(tmpdir(), 'muster-redis-'));

  private constructor(private readonly port: number) {}

  static async start(): Promise<OwnRedis> {
    const redis = new OwnRedis(await freePort());
    await redis.start();
    return redis;
  }

  get url(): string {
    return `redis://127.0.0.1:${this.port}`;
  }

  async start(...more: readonly string[]): Promise<void> {
    const settings = ['--bind', '127.0.0.1', '--dir', this.folder, '--save', '', '--appendonly', 'yes'];
    // By default Redis puts writes off while the disk is busy, and a kill would lose them.
    settings.push('--appendfsync', 'always');
    this.server = new TestProcess('redis-server', ['--port', String(this.port), ...settings, ...more]);
    const store = await openStore({ url: this.url, namespace: 'up' });
    const answers = (): Promise<boolean> =>
      store.ping().then(
        () => true,
        () => false,
      );
    await eventually('Redis answers', answers, Boolean, 30_000);
    await store.close();
  }

  async kill(): Promise<void> {
    await this.server?.kill();
  }

  async remove(): Promise<void> {
    await this.kill();
    rmSync(this.folder, { recursive: true, force: true });
  }
}
