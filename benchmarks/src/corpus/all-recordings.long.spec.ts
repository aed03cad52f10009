/**
 * Replays every recording of today's agent. Where the agent has classified the failures, no cause may depend on the
 * wording of an error.
 */
import { join } from 'node:path';
import { withoutTexts } from '@muster/problems';
import { expectKnownScore } from '../../testing/known-scores.js';
import { RECORDINGS, Runs } from './runs.js';
import type { Message } from './score/messages.js';

const runs = new Runs(join(RECORDINGS, 'current'));
const causesOf = (messages: Message[]) =>
  new Set(messages.flatMap(({ problems }) => problems.map(({ cause }) => `${cause?.kind} ${cause?.name}`)));

test.each([...runs.read().keys()])(
  '%s has its known score, and the same causes without the texts of errors',
  (name) => {
    const messages = expectKnownScore('current', name);
    if (!runs.recordingOf(name).includes('"class":')) return;
    expect(causesOf(runs.replay(name, withoutTexts))).toEqual(causesOf(messages));
  },
);
