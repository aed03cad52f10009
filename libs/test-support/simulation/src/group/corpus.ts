/**
 * Seeds that once broke an invariant. A seed fixes settings and fault rates; the exact run changes with the simulated
 * code.
 */
import { ONE_BUILD } from './group-settings.js';
import type { GroupRun } from './simulate-group.js';

/** Found before there were several builds. */
const FOUND_WITH_ONE_BUILD: readonly (GroupRun & { readonly why: string })[] = [
  {
    seed: 13,
    minutes: 2,
    why: 'a member that had applied its own removal kept its old leader, and never reported that it was removed',
  },
  { seed: 35, minutes: 2, why: 'a new member answered its leader at an outdated address' },
  {
    seed: 202,
    minutes: 2,
    why: 'a lagging member refused a leader whose disk had been replaced, and could not catch up',
  },
  {
    seed: 145,
    minutes: 2,
    why: 'a newcomer that nobody had ever heard got a vote, and the group of two could not go on without it',
  },
  { seed: 166, minutes: 2, why: 'the same, of a machine that lost its disk before it had the first entry' },
  {
    seed: 111,
    minutes: 2,
    why: 'a removed learner kept its last leader for ever',
  },
  {
    seed: 156,
    minutes: 2,
    why: 'a removed member asked other removed members, which named an old leader',
  },
  {
    seed: 2679,
    minutes: 2,
    why: 'a paused member founded a group from outdated answers, including a disk that was lost meanwhile',
  },
  {
    seed: 11141,
    minutes: 2,
    why: 'of two leaving members one crashed and the other was removed, which cost the majority',
  },
  {
    seed: 12401,
    minutes: 2,
    why: 'a late replacement removed a newer member of the same name',
  },
];

export const GROUP_CORPUS: readonly (GroupRun & { readonly why: string })[] = [
  ...FOUND_WITH_ONE_BUILD.map((run) => ({ ...run, settings: ONE_BUILD })),
  { seed: 134, minutes: 2, why: 'a planted fault: a removed member ignored that the leader refused its announcement' },
];
