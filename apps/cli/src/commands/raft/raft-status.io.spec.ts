/** `muster raft status` as it is typed, against coordinators that answer over HTTP. */
import type { RaftPeer } from '@muster/contracts';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { FakeRaft } from '../../../testing/fake-raft.js';
import { runMuster } from '../../../testing/run-muster.js';
import { EXIT } from '../../exit-codes.js';

let cwd = '';
let raft: FakeRaft;
beforeEach(async () => {
  cwd = mkdtempSync(join(tmpdir(), 'muster-raft-'));
  raft = await FakeRaft.start();
});
afterEach(async () => {
  await raft.stop();
  rmSync(cwd, { recursive: true, force: true });
});

const SECRET = 'the secret of it';
const muster = (...args: string[]) =>
  runMuster({ cwd, env: { MUSTER_CLUSTER_SECRET: SECRET } }, 'raft', ...args, '--url', raft.urls[1] ?? '');

describe('status', () => {
  test('asks everybody, whoever was named, and shows who leads, who is behind and who may fail', async () => {
    const { code, out } = await muster('status');
    expect(code).toBe(EXIT.ok);
    expect(out.split('\n').map((line) => line.trim().split(/\s{2,}/))).toEqual([
      ['Raft group of muster', 'healthy'],
      ['leader', 'c1, term 7'],
      ['log', 'committed up to 100, last entry 100, snapshot at 60'],
      ['voters', '3: 2 have to agree, 1 may fail'],
      ['id', 'f0000000-0000-4000-8000-000000000000'],
      ['state', 'version 1'],
      [''],
      ['COORDINATOR', 'STATE', 'VOTE', 'TERM', 'APPLIED', 'BEHIND', 'SILENT', 'RTT', 'ADDRESS'],
      ['c1', 'leader', 'yes', '7', '100', '–', '–', '–', raft.urls[0]],
      ['c2', 'follower', 'yes', '7', '100', '0', '0.0 s', '0.4 ms', raft.urls[1]],
      ['c3', 'follower', 'yes', '7', '100', '0', '0.0 s', '0.4 ms', raft.urls[2]],
      [''],
    ]);
  });

  test('of a group with one coordinator away says so, and that no other may fail', async () => {
    await raft.end('c3');
    const { code, out } = await muster('status');
    expect([code, out]).toEqual([
      EXIT.unhealthy,
      expect.stringMatching(/needs attention[^]*!\s+c3 does not answer: the quorum is at risk[^]*c3\s+no answer/),
    ]);
  });

  test('of a group that has not taken a member back in says why, and that no other may fail', async () => {
    raft.says.set('c3', { state: 'joining', detail: 'the group refuses that', clusterId: null, peers: [] });
    const { code, out } = await muster('status');
    expect([code, out]).toEqual([
      EXIT.unhealthy,
      expect.stringMatching(/!\s+c3 is not participating \(the group refuses that\): the quorum is at risk/),
    ]);
  });

  test.each<[string, Partial<RaftPeer>, string]>([
    [
      'the leader does not count',
      { hindrance: { kind: 'cut-off', from: 'c2' } },
      'has no working Raft connection with c2',
    ],
    ['an older leader has not heard', { silentMs: 77_000 }, 'does not answer the leader'],
  ])('of a group with a coordinator that answers HTTP, but which %s, says that none may fail', async (_, seen, why) => {
    const peers = raft.status('c1').peers.map((peer) => (peer.nodeId === 'c3' ? { ...peer, ...seen } : peer));
    raft.says.set('c1', { peers });
    const { code, out } = await muster('status');
    expect(code).toBe(EXIT.unhealthy);
    expect(out).toContain('3: 2 have to agree, none may fail');
    expect(out).toContain(`c3 ${why}: the quorum is at risk`);
  });

  test('of a group without a leader says how many voters are missing', async () => {
    raft.says.set('c1', { state: 'candidate', leaderId: null, hasQuorum: false });
    await raft.end('c3');
    const { code, out } = await muster('status');
    expect([code, out]).toEqual([
      EXIT.unhealthy,
      expect.stringMatching(/has no quorum\n\s+leader\s+none[^]*nobody leads: 2 of 3 voters answer, 2 are needed/),
    ]);
  });

  test('believes the leader of the latest term where two claim to lead', async () => {
    raft.says.set('c2', { state: 'leader', term: 8, leaderId: 'c2' });
    expect(JSON.parse((await muster('status', '--json')).out)).toMatchObject({ leaderId: 'c2', term: 8 });
  });

  test('tells of groups that know nothing of each other, though only one of them was named', async () => {
    const [alone] = raft.status('c2').peers.filter(({ nodeId }) => nodeId === 'c2');
    raft.says.set('c2', {
      clusterId: 'e0000000-0000-4000-8000-000000000000',
      state: 'leader',
      term: 2,
      leaderId: 'c2',
      peers: alone === undefined ? [] : [alone],
    });
    const { code, out } = await muster('status', '--json');
    expect(code).toBe(EXIT.unhealthy);
    expect((JSON.parse(out) as { problems: string[] }).problems[0]).toMatch(
      /^there are 2 groups: c1, c3 in f0000000-\S+, and c2 in e0000000-\S+: .*cluster\.coordinators and raft\.expect/,
    );
  });

  test.each<[string, Parameters<FakeRaft['says']['set']>, RegExp]>([
    [
      'that waits to be formed says for whom',
      [
        'c2',
        { state: 'forming', detail: 'sees 1 of 3 coordinators', peers: [], clusterId: null, leaderId: null, term: 99 },
      ],
      /no group yet: c2 is forming \(sees 1 of 3 coordinators\)/,
    ],
    [
      'whose leader is cut off says so',
      ['c1', { hasQuorum: false }],
      /'c1' claims to lead but cannot reach a majority/,
    ],
  ])('of a group %s', async (_, [nodeId, says], expected) => {
    raft.says.set(nodeId, says);
    if (says.state === 'forming') await Promise.all([raft.end('c1'), raft.end('c3')]);
    expect(await muster('status')).toMatchObject({ code: EXIT.unhealthy, out: expect.stringMatching(expected) });
  });

  test('tells members without a vote and members that lag', async () => {
    const { peers } = raft.status('c1');
    raft.says.set('c1', {
      peers: peers.map((peer) => ({
        ...peer,
        voter: peer.nodeId !== 'c3',
        matchIndex: peer.nodeId === 'c2' ? 0 : 100,
      })),
      lastIndex: 5000,
    });
    expect(JSON.parse((await muster('status', '--json')).out)).toMatchObject({
      problems: [
        'c2 is 5000 entries behind: the quorum is at risk',
        'c3 is 4900 entries behind',
        'c3 has no vote yet: it is catching up',
      ],
    });
  });

  test('coordinators that demand a token are not called absent', async () => {
    raft.isClosed = true;
    expect(await muster('status')).toMatchObject({
      code: EXIT.noCluster,
      err: expect.stringMatching(/the cluster refuses the request\.\n.*answered 401\nGive a token/),
    });
  });

  test('that nobody answers ends with 3 and all addresses', async () => {
    await raft.stop();
    expect(await muster('status')).toMatchObject({
      code: EXIT.noCluster,
      err: expect.stringMatching(/no coordinator answers\.\n {2}http:\/\/127\.0\.0\.1:\d+: connect ECONNREFUSED/),
    });
  });
});
