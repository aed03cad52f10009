/** Third-party programs, run with the configuration that `docs/guides/discovery.md` gives for them. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TestProcess } from '@muster/testing';

/** Where Debian keeps servers, which is not on the path of everybody. */
const env = { ...process.env, PATH: `${process.env['PATH']}:/usr/sbin:/sbin` };
const PAGE = readFileSync(new URL('../../../docs/guides/discovery.md', import.meta.url), 'utf8');

export const isInstalled = (program: string): boolean => spawnSync(program, ['-v'], { env }).error === undefined;

/** The first example below a heading, with other addresses in place of those in it. */
export function example(heading: string, addresses: Readonly<Record<string, string>>): string {
  const section = PAGE.split(/^## /m).find((one) => one.startsWith(`${heading}\n`));
  let text = /```\w*\n(.*?)```/s.exec(section ?? '')?.[1];
  if (text === undefined) throw new Error(`docs/guides/discovery.md has no example for ${heading}`);
  for (const [written, real] of Object.entries(addresses)) {
    if (!text.includes(written)) throw new Error(`the example for ${heading} does not name ${written}`);
    text = text.replaceAll(written, real);
  }
  return text;
}

export interface Tool {
  /** Its output so far. */
  log(): string;
  stop(): Promise<void>;
}

/** `args` get the folder that has the configuration in it. */
export function startTool(program: string, config: string, args: (folder: string) => readonly string[]): Tool {
  const folder = mkdtempSync(join(tmpdir(), 'muster-tool-'));
  writeFileSync(join(folder, 'config'), config);
  const tool = new TestProcess(program, args(folder), { env, cwd: folder });
  return {
    log: () => tool.output,
    stop: async () => {
      await tool.kill();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}
