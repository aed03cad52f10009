/** One cluster of our members and real agents of serf: each sees the other as it is. */
import { Buffer } from 'node:buffer';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { until } from '@muster/testing';
import { Agent, KEY, NEXT_KEY, sees, startOurs, withSerf } from '../testing/serf-agents.js';

withSerf('with agents of serf', () => {
  test('either side joins the other, with tags', async () => {
    const first = await Agent.start('serf-1', '-tag', 'role=web');
    const ours = await startOurs('ours', first, { tags: { zone: 'b' } });
    const second = await Agent.start('serf-2', `-join=127.0.0.1:${ours.address.port}`);
    for (const agent of [first, second]) expect((await agent.sees('ours', 'alive')).tags).toEqual({ zone: 'b' });
    await sees(ours, 'serf-2', 'alive');
    expect(ours.member('serf-1')?.tags).toEqual({ role: 'web' });
    ours.setTags({ zone: 'c' });
    await until('the new tag', async () => (await second.members()).some(({ tags }) => tags['zone'] === 'c'));
  });

  test('each side reads the network coordinate of the other, and `serf rtt` uses ours', async () => {
    const agent = await Agent.start('serf-1');
    const ours = await startOurs('ours', agent);
    const printed = await until('an estimate of serf', () => agent.do('rtt', 'ours').catch(() => undefined));
    expect(printed).toMatch(/^Estimated ours <-> serf-1 rtt: \d+\.\d+ ms/);
    expect(await until('our estimate', () => ours.member('serf-1')?.rttMs ?? undefined)).toBeGreaterThan(0);
    expect(ours.errorCounts.broken).toBe(0);
  });

  test('events pass both ways', async () => {
    const heard: string[] = [];
    const agent = await Agent.start('serf-1');
    const ours = await startOurs('ours', agent, {
      onReport: (report) => {
        if (report.kind === 'event')
          heard.push(`${report.event.name}: ${Buffer.from(report.event.payload).toString()}`);
      },
    });
    await agent.sees('ours', 'alive');
    await sees(ours, 'serf-1', 'alive');
    await agent.do('event', 'deploy', 'v1.2.3');
    await until('the event', () => heard.includes('deploy: v1.2.3'));
    await startOurs('second', agent, {
      onReport: (report) => {
        if (report.kind === 'event') heard.push(`second heard ${report.event.name}`);
      },
    });
    await agent.sees('second', 'alive');
    ours.publish('restart', Buffer.alloc(0));
    await until('the answer', () => heard.includes('second heard restart'));
    // The clock of events starts at 1, and counts those that the agent has taken.
    await until('both events at the agent', async () => /event_time = 3\b/.test(await agent.do('info')));
  });

  test('who leaves is seen to leave', async () => {
    const [one, two] = [await Agent.start('serf-1'), await Agent.start('serf-2')];
    const ours = await startOurs('ours', one);
    await two.do('join', `127.0.0.1:${ours.address.port}`);
    await sees(ours, 'serf-2', 'alive');
    await one.sees('serf-2', 'alive');
    await two.do('leave');
    await sees(ours, 'serf-2', 'left');
    await one.sees('ours', 'alive');
    await ours.leave();
    await one.sees('ours', 'left');
  });

  test('who is killed is seen to fail, and a short pause is forgiven', async () => {
    const one = await Agent.start('serf-1');
    const reports: string[] = [];
    const ours = await startOurs('ours', one, {
      onReport: (report) => {
        if (report.kind === 'member') reports.push(`${report.name} ${report.is}`);
      },
    });
    const other = await startOurs('other', one);
    // Gossip of a join can miss a member, which would then ignore the failure of one that it never knew.
    await one.sees('other', 'alive');
    await one.do('join', `127.0.0.1:${ours.address.port}`);
    await sees(ours, 'other', 'alive');
    const two = await Agent.start('serf-2', `-join=127.0.0.1:${ours.address.port}`);
    for (const name of ['ours', 'other']) await two.sees(name, 'alive');
    await sees(ours, 'serf-2', 'alive');
    await two.do('join', `127.0.0.1:${one.port}`);
    await one.sees('serf-2', 'alive');
    two.signal('SIGSTOP');
    await until('a suspicion', () => reports.includes('serf-2 suspected'));
    two.signal('SIGCONT');
    await until('its end', () => reports.includes('serf-2 back'));
    expect(reports).not.toContain('serf-2 failed');
    two.signal('SIGKILL');
    await sees(ours, 'serf-2', 'dead');
    await one.sees('serf-2', 'failed');
    other.close();
    await one.sees('other', 'failed');
    await sees(ours, 'other', 'dead');
  });

  test('keys change while a cluster of both goes on', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'muster-serf-'));
    const keyring = join(folder, 'keyring.json');
    writeFileSync(keyring, JSON.stringify([KEY]));
    const agent = await Agent.start('serf-1', `-keyring-file=${keyring}`);
    const ours = await startOurs('ours', agent, { keys: [KEY] });
    await agent.sees('ours', 'alive');
    // The command fails, because our member does not answer serf's key queries. Ignore that.
    const change = (order: string): Promise<unknown> => agent.do('keys', order).catch(() => null);
    const keysOf = (): string => readFileSync(keyring, 'utf8');
    await change(`-install=${NEXT_KEY}`);
    ours.useKeys([KEY, NEXT_KEY]);
    await until('both keys', () => keysOf().includes(NEXT_KEY));
    await change(`-use=${NEXT_KEY}`);
    ours.useKeys([NEXT_KEY, KEY]);
    await change(`-remove=${KEY}`);
    ours.useKeys([NEXT_KEY]);
    await until('the new key alone', () => !keysOf().includes(KEY));
    const late = await startOurs('late', agent, { keys: [NEXT_KEY] });
    await sees(late, 'ours', 'alive');
    await agent.sees('late', 'alive');
    expect(ours.member('serf-1')?.condition).toBe('alive');
    expect(ours.errorCounts.foreign).toBe(0);
    rmSync(folder, { recursive: true });
  });
});
