/** Ordinary situations, in which nobody wants to be woken. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runnerIn } from '../corpus/deploy/install.js';
import { PRELOAD } from '../corpus/deploy/instance.js';
import { processTree } from '../processes.js';
import { hostAmong } from './internet.js';
import { chance, itemPath, program, type Scene, type Situation } from './scene.js';

/** After three minutes of trouble, its problem has time to close. */
const ROUND_SECONDS = 260;
const AS_PID_1 = ['unshare', '--map-root-user', '--pid', '--kill-child'];

const twice =
  (play: (scene: Scene, round: number) => Promise<unknown>) =>
  (scene: Scene): Promise<unknown> =>
    Promise.all([play(scene, 1), scene.wait(ROUND_SECONDS).then(() => play(scene, 2))]);

const onFor =
  (seconds: number) =>
  async (scene: Scene): Promise<void> => {
    scene.isOn = true;
    await scene.wait(seconds);
    scene.isOn = false;
  };

async function stopAnalytics(scene: Scene): Promise<void> {
  scene.stage.internet.isAnalyticsDown = true;
  await scene.wait(300);
  scene.stage.internet.isAnalyticsDown = false;
}

async function restartDatabase(scene: Scene): Promise<void> {
  await scene.announce(90);
  await scene.wait(20);
  const repair = await scene.database.halt();
  await scene.wait(10);
  await repair();
}

async function replacePid1(scene: Scene, round: number): Promise<void> {
  await scene.wait(40);
  const old = await scene.replace({ MUSTER_SERVICE_VERSION: `1.${round}.0` });
  for (const pid of processTree(old.pid)) if (pid !== old.pid) process.kill(pid, 'SIGTERM');
  await scene.wait(30);
  await old.stop('SIGKILL');
}

async function editOnLaptop(scene: Scene): Promise<void> {
  const draft = join(scene.stage.deployment.options.folder, 'draft.cjs');
  writeFileSync(draft, '');
  const laptop = await scene.start('laptop', { DRAFT: draft });
  for (const code of ['1;', 'const = ;', '2;', '3;', 'setTimeout(() => missing(), 5000);', '4;']) {
    await scene.wait(40);
    writeFileSync(draft, code);
  }
  await scene.wait(40);
  await laptop.stop();
}

async function runScripts(scene: Scene): Promise<void> {
  const { options, variables } = scene.stage.deployment;
  const env = { ...variables, NODE_OPTIONS: PRELOAD, DATABASE_URL: scene.database.url };
  for (const service of ['cron', 'billing']) {
    await scene.wait(50);
    await runnerIn(options.folder)(process.execPath, ['script.cjs'], { ...env, MUSTER_SERVICE: service });
  }
}

async function scale(scene: Scene, round: number): Promise<void> {
  await scene.wait(70);
  scene.serving.push(await scene.start('feed', { LINGER_MS: round === 1 ? '0' : '15000' }));
  await scene.wait(60);
  await scene.serving.pop()?.stop();
}

async function retire(scene: Scene): Promise<void> {
  await scene.wait(120);
  const last = scene.serving.pop();
  await scene.wait(90);
  await last?.stop();
}

export const SITUATIONS: readonly Situation[] = [
  {
    name: 'previews of 200 sites',
    programs: [program('previews')],
    keys: /site-/,
    perSecond: 3,
    path: () => `/preview?host=${hostAmong('site', 200)}`,
  },
  {
    name: 'webhooks to 40 customers',
    programs: [program('webhooks', { env: { QUEUE: 'webhooks' } })],
    keys: /customer-/,
    perSecond: 2,
    path: () => `/jobs?host=${hostAmong('customer', 40)}`,
  },
  {
    name: 'optional analytics is down',
    programs: [program('front'), program('account')],
    keys: /analytics/,
    perSecond: 2,
    path: () => '/tracked',
    play: stopAnalytics,
  },
  {
    name: 'announced restarts of a database',
    programs: [program('orders'), program('stock')],
    hasOwnDatabase: true,
    perSecond: 2,
    path: () => '/rows',
    play: twice(restartDatabase),
  },
  {
    name: 'announced backups',
    programs: [program('ledger')],
    hasOwnDatabase: true,
    perSecond: 2,
    path: (isOn) => (isOn ? '/rows?seconds=0.5' : '/rows'),
    play: twice((scene) => scene.announce(210).then(() => onFor(180)(scene))),
  },
  {
    name: 'the big customer searches',
    programs: [program('search')],
    hasOwnDatabase: true,
    perSecond: 3,
    path: (isOn) => (isOn && chance(0.4) ? '/rows?seconds=0.9' : '/rows'),
    play: twice(onFor(180)),
  },
  {
    name: 'rollouts of PID 1',
    programs: [program('images', { before: AS_PID_1 })],
    perSecond: 1,
    path: itemPath,
    play: twice(replacePid1),
  },
  {
    name: 'an old route throws for one client',
    programs: [program('shop')],
    perSecond: 4,
    path: (isOn) => (isOn && chance(0.07) ? '/profile' : chance(0.01) ? '/profile?name=ada' : itemPath()),
    play: twice(onFor(90)),
  },
  {
    name: 'a laptop in watch mode',
    programs: [program('catalog')],
    laterPrograms: [program('laptop', { service: 'catalog', args: ['--watch', 'service.cjs'] })],
    perSecond: 1,
    path: itemPath,
    play: editOnLaptop,
  },
  { name: 'a language model', programs: [program('assistant')], keys: /model/, perSecond: 0.5, path: () => '/chat' },
  {
    name: 'a steady 2 % of errors',
    programs: [program('reviews')],
    perSecond: 4,
    path: () => (chance(0.02) ? '/profile' : '/profile?name=ada'),
  },
  {
    name: 'jobs that succeed on retry',
    programs: [program('thumbnails', { env: { QUEUE: 'images' } })],
    perSecond: 1,
    path: () => (chance(0.15) ? '/jobs?isLocked=1' : '/jobs'),
  },
  {
    name: 'a crawler',
    programs: [program('blog')],
    perSecond: 10,
    path: (isOn) =>
      chance(0.2) ? '/documents/1' : !isOn ? null : chance(0.5) ? '/documents/2?status=404' : `/old${itemPath()}.php`,
    play: twice(onFor(90)),
  },
  {
    name: "absorbed 429s, a token's refresh, 409s",
    programs: [program('sync')],
    keys: /quota|token/,
    perSecond: 3,
    path: () =>
      chance(0.33) ? '/quota' : chance(0.5) ? '/contacts' : `/documents/1?status=${chance(0.3) ? 409 : 200}`,
  },
  {
    name: 'cron and migration processes',
    programs: [program('billing')],
    keys: /cron/,
    perSecond: 1,
    path: itemPath,
    play: twice(runScripts),
  },
  {
    name: 'an autoscaler, a pod that lingers',
    programs: [program('feed')],
    perSecond: 2,
    path: itemPath,
    play: twice(scale),
  },
  { name: 'a retired service', programs: [program('coupons')], perSecond: 2, path: itemPath, play: retire },
];
