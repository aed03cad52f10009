/** Plays scripts on a queue. Its jobs are lost while its workers are gone, or are replaced by some that take none. */
import { DESTINATION } from '@muster/contracts';
import { computeDigest, handlerOfQueue } from '@muster/counting';
import type { Work } from '../../member/work.js';
import { pick } from '../system.js';
import { type Deployment, SHOP, Site } from './site.js';
import type { DrawSetting } from './stage.js';

const DIGEST = computeDigest('bullmq orders');

export const WORKER = 'worker';
export const WORKERS: Deployment = { memberCount: 1, subscriptions: DIGEST };
export const NO_WORKERS: Deployment = { memberCount: 0 };
export const ORDER: Work = {
  name: 'POST /orders',
  answer: 200,
  ms: 5,
  calls: [{ to: `${DESTINATION}://${DIGEST}`, ms: 0 }],
};
export const JOB: Work = { name: handlerOfQueue('orders'), answer: 200, ms: 30 };

const FAULTS: readonly (readonly [text: string, deployment: Deployment])[] = [
  ['its worker leaves', NO_WORKERS],
  ['a release of its worker does not subscribe', { memberCount: 1, version: '1.1' }],
  ['a release of its worker subscribes, and takes no job', { ...WORKERS, version: '1.1' }],
];

export const drawQueue: DrawSetting = (seed, random) => {
  const [text, faulty] = pick(random, FAULTS);
  const memberCount = pick(random, [1, 1, 2, 3]);
  return {
    lines: [`${SHOP} (${memberCount}) sends jobs to a queue`, text],
    shares: [1],
    start(second) {
      const site = new Site(seed, second);
      site.deploy(SHOP, { memberCount }, second);
      site.deploy(WORKER, WORKERS, second);
      let isBroken = false;
      return site.toStage(({ client, isLost }, step) => {
        if (isLost !== isBroken) site.deploy(WORKER, isLost ? faulty : WORKERS, step.from);
        isBroken = isLost;
        site.give(SHOP, ORDER, step, client);
        if (!isLost) site.give(WORKER, JOB, step);
      });
    },
  };
};
