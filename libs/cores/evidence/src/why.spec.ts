import { settled } from '../testing/settled.js';

/** What is reported and agreed while three nodes fail in different ways and two of them recover. */
function episode(askedAbout: readonly string[]): { lines: readonly string[]; commits: string[] } {
  const world = settled({ nodes: 12 });
  world.set('n1', 'stopped');
  world.set('n2', 'gone');
  world.set('n3', 'killed');
  for (let step = 0; step < 200; step += 1) {
    if (step === 80) for (const nodeId of ['n1', 'n2']) world.set(nodeId, 'well');
    world.runUntil(world.nowMs + 100);
    for (const nodeId of askedAbout) world.observer.why(nodeId, world.now);
  }
  return { lines: world.lines, commits: world.commits.flat() };
}

test('asking why changes no verdict', () => {
  const unasked = episode([]);
  expect(unasked.commits).toContainEqual(expect.stringMatching(/^n3.*DOWN/));
  expect(episode(['n1', 'n2', 'n3', 'n4'])).toEqual(unasked);
});
