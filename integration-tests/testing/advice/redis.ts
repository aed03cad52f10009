import { findDatabaseAdvice } from '@muster/report-texts';
import { OwnServer } from '@muster/test-servers';
import { freePort } from '@muster/testing';
import { adviseOnError, type CommandLine, paste, pasteIntoShell, stopAfterTest, type Suite } from './suite.js';

export const REDIS: Suite = {
  title: 'on Redis, an ACL user gets each answer with the permission that the advice names',
  commands: ['redis-slow-log', 'redis-big-keys', 'redis-memory', 'redis-persistence', 'redis-replication'],
  async run(copy) {
    const { url } = stopAfterTest(await OwnServer.start('redis', ['--slowlog-log-slower-than', '0']));
    const { host, port } = new URL(url);
    const administrator: CommandLine = ['redis-cli', '-p', port];
    const ada: CommandLine = [...administrator, '--user', 'ada', '--pass', 'secret'];
    const allow = async (rules: string): Promise<void> =>
      expect(await paste(administrator, `ACL SETUSER ada reset on >secret ~* ${rules}`)).toBe('OK\n');
    await paste(administrator, `SET small a\nSET large ${'a'.repeat(1000)}\nREPLICAOF 127.0.0.1 ${await freePort()}`);

    const { ifWaiting, ifSlow } = findDatabaseAdvice({ scheme: 'redis', place: host }) ?? {};
    for (const [advice, answer] of [
      [ifWaiting, /ACL\nSETUSER/],
      [ifSlow, /ACL\nSETUSER/],
      [adviseOnError('OOM', url), /used_memory_human:.*maxmemory_policy:noeviction/s],
      [adviseOnError('MISCONF', url), /rdb_last_bgsave_status:ok/],
      [adviseOnError('READONLY', url), /role:slave/],
    ] as const) {
      const [command] = copy(advice);
      await allow('+@all -@dangerous');
      expect(await paste(ada, command)).toContain('NOPERM');
      await allow(`+@all -@dangerous ${/ACL permission (\S+)\)/.exec(advice ?? '')?.[1]}`);
      expect(await paste(ada, command)).toMatch(answer);
    }

    await allow('+@read +@connection');
    for (const advice of [ifSlow, adviseOnError('OOM', url)]) {
      const [, findBigKeys] = copy(advice);
      const login = /add (--.*?)\)/.exec(advice ?? '')?.[1]?.replace('NAME', 'ada');
      expect(await pasteIntoShell(findBigKeys)).toMatch(/Biggest string found .*large/);
      const output = await pasteIntoShell(`${findBigKeys} ${login}`, process.env, 'secret');
      expect(output).toMatch(/Biggest string found .*large/);
      expect(output).not.toContain('AUTH failed');
    }
  },
};
