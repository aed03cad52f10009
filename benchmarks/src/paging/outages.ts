/** Outages in which no request gets a 5xx. Each harms five requests a second. */
import { releaseWith } from '../corpus/deploy/deployment.js';
import { chance, itemPath, program, type Situation } from './scene.js';

export const OUTAGES: readonly Situation[] = [
  {
    name: 'a handler answers 403',
    programs: [program('account')],
    perSecond: 5,
    path: (isOn) => `/documents/1?status=${chance(isOn ? 0.97 : 0.02) ? 403 : 200}`,
  },
  {
    name: 'a middleware redirects',
    programs: [program('front')],
    perSecond: 5,
    path: itemPath,
    play: async (scene) => (scene.headers = {}),
  },
  {
    name: 'every article is 400',
    programs: [program('blog')],
    perSecond: 8,
    path: (isOn) => (chance(5 / 8) ? `/documents/1?status=${isOn ? 400 : 200}` : itemPath()),
  },
  {
    name: 'a rollout removes a route',
    programs: [program('partners')],
    perSecond: 8,
    path: () => (chance(5 / 8) ? '/hooks/shipping' : itemPath()),
    play: async (scene) => (await scene.replace(releaseWith('route-removed'))).stop(),
  },
];

export const INGRESS: Situation = {
  name: 'only health probes arrive',
  programs: [program('front'), program('blog')],
  keys: /./,
  perSecond: 5,
  path: (isOn) => (isOn ? null : itemPath()),
};
