/** Node poses as another runtime here. The long spec of this name has the real ones. */
import { NODE, packedPreload, preloadFixture } from '../testing/preloaded.js';

const start = preloadFixture();
const preload = packedPreload();

async function crashOn(runtime: string, env: NodeJS.ProcessEnv) {
  const program = await start(
    { 'main.cjs': 'process.exitCode = 3;', 'pose.cjs': `process.versions.${runtime} = '1.2.3';` },
    { command: [NODE, '-r', './pose.cjs', '-r', preload(), 'main.cjs'], env: { NODE_OPTIONS: '', ...env } },
  );
  expect(await program.ended()).toBe(3);
  return { output: program.process.output, exits: program.coordinator.exits };
}

test.each(['Bun', 'Deno'])('on %s one line says that nothing is observed, and no crash is reported', async (name) => {
  const { output, exits } = await crashOn(name.toLowerCase(), { MUSTER_JOIN: 'start' });
  expect(output).toMatch(new RegExp(`^muster: not joining: ${name} 1.2.3 is not observed.*\n$`));
  expect(exits).toEqual([]);
});

test('a program that is not meant to join, or that its parent stands for, prints no line', async () => {
  expect((await crashOn('bun', { MUSTER_JOIN: 'never' })).output).toBe('');
  expect((await crashOn('bun', { _MUSTER_PARENT: 'service=' })).output).toBe('');
});
