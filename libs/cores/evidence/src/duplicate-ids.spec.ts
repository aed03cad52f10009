/** Two processes under one node id: when that is proven, who hears of it, and what is no proof. */
import type { Beat } from '@muster/contracts';
import { formatReason } from '@muster/explain';
import { beatOf } from '../testing/fixtures.js';
import { settled } from '../testing/settled.js';
import type { World } from '../testing/world.js';

const OLDER = { incarnation: 1, httpUrl: 'http://10.0.0.1:8082', probeUrl: 'tcp://10.0.0.1:9000' };
const NEWER = { incarnation: 2, httpUrl: 'http://10.0.0.2:8082', probeUrl: 'tcp://10.0.0.2:9000' };

/** Beats of a process of n1, one a second. */
function beating(world: World, process: Partial<Beat>, { seq = 100, forMs = 20_000, lane = 'bus' } = {}): void {
  const { partition } = world.node('n1');
  for (let atMs = 0; atMs < forMs; atMs += 1000)
    world.after(atMs, () => {
      const beat = beatOf({ nodeId: 'n1', seq: seq + atMs / 1000, sentMonoMs: world.nowMs, ...process });
      const way =
        lane === 'bus' ? ({ lane: 'bus', partition } as const) : ({ lane: 'direct', partition: null } as const);
      world.step({ kind: 'beats', beats: [{ beat, count: 1 }], ...way });
    });
}

function withBoth(newer: Partial<Beat>, older: Partial<Beat>): World {
  const world = settled({ nodes: 3 });
  world.set('n1', 'killed');
  beating(world, { ...OLDER, ...older });
  world.after(300, () => beating(world, { ...NEWER, ...newer }, { seq: 1 }));
  return world;
}

const notesOf = (world: World): string[] =>
  world.effects.flatMap((effect) =>
    effect.kind === 'report' && effect.note.kind === 'doubled' ? [effect.note.detail] : [],
  );

test('two processes that beat under one node id are told once, and agreed on as an update with both addresses', () => {
  const world = withBoth({}, {});
  world.runUntil(world.nowMs + 15_000);
  const [older, newer] = ['http://10.0.0.1:8082', 'http://10.0.0.2:8082'];
  const detail = formatReason({ kind: 'duplicate-id', older, newer });
  expect(notesOf(world)).toEqual([detail]);
  expect(world.commits.flat().filter((line) => line.includes('duplicate-id'))).toEqual([
    `n1 updated (duplicate-id older=${older} newer=${newer})`,
  ]);
  expect(world.observer.why('n1', world.now)?.doubled).toMatchObject({
    older: OLDER,
    newer: NEWER,
    isLive: true,
    detail,
  });
  world.runUntil(world.nowMs + 60_000);
  expect(world.observer.why('n1', world.now)?.doubled).toMatchObject({ isLive: false });
  world.runUntil(world.nowMs + 600_000);
  expect(world.observer.why('n1', world.now)?.doubled).toBeNull();
});

test('a follower tells it as well, and proposes nothing', () => {
  const world = withBoth({}, {});
  world.step({ kind: 'role', isLeader: false, term: 1 });
  world.runUntil(world.nowMs + 15_000);
  expect(notesOf(world)).toHaveLength(1);
  expect(world.commits.flat().join()).not.toContain('two processes');
});

test('workers that share a port are told apart by their probe ports', () => {
  const httpUrl = 'http://10.0.0.1:3000';
  const world = withBoth({ httpUrl }, { httpUrl });
  world.runUntil(world.nowMs + 15_000);
  expect(notesOf(world)[0]).toContain(`tcp://10.0.0.1:9000 and tcp://10.0.0.2:9000 (both ${httpUrl})`);
});

test('a newer process that shows up again and again, and never stays, is told as well', () => {
  const world = settled({ nodes: 3 });
  world.set('n1', 'killed');
  let own = 1;
  for (let turn = 0; turn < 4; turn++)
    world.after(turn * 20_000, () => {
      const newer = own + 1;
      beating(world, { ...NEWER, incarnation: newer }, { seq: 1, forMs: 1000 });
      const before = { ...OLDER, incarnation: own };
      world.after(500, () => beating(world, before, { seq: 100, forMs: 1000 }));
      own += 2;
      const after = { ...OLDER, incarnation: own };
      world.after(3000, () => beating(world, after, { seq: 1, forMs: 15_000 }));
    });
  world.runUntil(world.nowMs + 80_000);
  expect(notesOf(world)).toHaveLength(1);
});

test.each<{ name: string; run: (world: World) => void }>([
  {
    name: 'beats of the old process that lay on a slow bus, while the new one beats directly',
    run: (world) => {
      beating(world, NEWER, { seq: 1, lane: 'direct' });
      world.after(300, () => beating(world, OLDER));
    },
  },
  {
    name: 'an old process that finishes its work while the new one has begun',
    run: (world) => {
      beating(world, NEWER, { seq: 1 });
      world.after(300, () => beating(world, { ...OLDER, state: 'leaving' }));
    },
  },
  {
    name: 'beats of the old process that a connection held back, and that come at once',
    run: (world) => {
      beating(world, NEWER, { seq: 1, lane: 'direct' });
      world.after(1500, () => {
        for (let seq = 100; seq < 108; seq++)
          world.step({
            kind: 'beats',
            beats: [{ beat: beatOf({ nodeId: 'n1', seq, sentMonoMs: 0, ...OLDER }), count: 1 }],
            lane: 'direct',
            partition: null,
          });
      });
    },
  },
  {
    name: 'a process that goes on under a greater incarnation, whose last beats of before come late',
    run: (world) => {
      beating(world, { ...OLDER, incarnation: 2 }, { seq: 1 });
      world.after(300, () => beating(world, OLDER));
    },
  },
])('no second process: $name', ({ run }) => {
  const world = settled({ nodes: 3 });
  world.set('n1', 'killed');
  run(world);
  world.runUntil(world.nowMs + 15_000);
  expect(notesOf(world)).toEqual([]);
  expect(world.observer.why('n1', world.now)?.doubled).toBeNull();
});
