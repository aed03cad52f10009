/**
 * No packet gets from member to member for a minute, and nobody is told: prints how long it takes until something is
 * committed again once packets flow.
 *
 * Needs Linux with `unshare`, `nsenter` and `iptables`, and the right to use them.
 */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import { launch, until } from '@muster/testing';
import { Processes } from '../testing/processes.js';

const NO_PACKETS_MS = 60_000;
const IDS = ['a', 'b', 'c'];

test('a group commits again after a minute without packets', async () => {
  // Holds the members' network namespace until its stdin closes.
  const keeper = launch('unshare', ['--net', 'sh', '-ec', 'ip link set lo up; echo up; cat'], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  await once(keeper.stdout, 'data');
  const inside = [`--net=/proc/${keeper.pid}/ns/net`];
  const packets = (what: '-A' | '-D'): void =>
    void execFileSync('nsenter', [...inside, 'iptables', what, 'INPUT', '-j', 'DROP']);
  const group = new Processes(IDS);
  for (const id of IDS) group.launches.set(id, { before: ['nsenter', ...inside], env: {} });
  try {
    await group.startAll();
    await group.commit('before');
    packets('-A');
    await pause(NO_PACKETS_MS);
    packets('-D');
    const flowingMs = performance.now();
    await until('somebody leads', () => group.leader());
    await group.commit('after');
    console.log(`packets flow until the next commit: ${((performance.now() - flowingMs) / 1000).toFixed(1)} s`);
    for (const id of IDS) expect((await group.call(id, 'read', 20_000)).texts).toEqual(['before', 'after']);
  } finally {
    await group.stopAll();
    keeper.stdin.end();
  }
}, 300_000);
