/** Retries, usual failures, delayed jobs, batches and restarts send nothing, and reads that work can spare never page. */
import { deriveClientKey } from '@muster/counting';
import { Receiver } from '../receiver.js';
import { SHOP, Site } from '../scripted/site.js';
import { TWINS } from '../scripted/twins.js';
import { drawMagnitude, pick } from '../system.js';
import { formatTime, type Property } from './property.js';

const SECONDS = { before: 900, after: 900, step: 5 };

export const checkPatience: Property = (seed, random) => {
  const site = new Site(seed, -SECONDS.before);
  const perSecond = drawMagnitude(random, 0.03, 2);
  site.deploy(SHOP, { memberCount: pick(random, [1, 2]) }, -SECONDS.before);
  const twin = TWINS[seed % TWINS.length]!(site, -SECONDS.before, perSecond);
  const receiver = new Receiver();
  for (let from = -SECONDS.before; from < SECONDS.after; from += SECONDS.step) {
    const step = { from, until: from + SECONDS.step };
    const length = random.poisson(perSecond * SECONDS.step);
    twin.play(
      Array.from({ length }, () => deriveClientKey(String(random.next()))),
      step,
    );
    site.beat(step);
    site.evaluate(step.until);
  }
  receiver.listen(site.leader);
  const { heard } = receiver;
  const text = `${twin.text}, at ${perSecond} a second`;
  const alarm = heard.find(({ level }) => level === 'page') ?? (twin.mayWarn ? undefined : heard[0]);
  return {
    plays: [{ now: SECONDS.after, heard, format: () => [text, ...receiver.format([])] }],
    isApplied: true,
    violation: alarm && `${text}: ${alarm.problem.severity} ${formatTime(alarm.second)}, "${alarm.problem.title}"`,
  };
};
