/** Extra requests that are refused, less traffic, another mix and a move page nobody, and open no problem about lost work. */
import { createSuccessor, drawTrafficChange } from '../harmless.js';
import { type Heard, Play } from '../play.js';
import { generateSystem } from '../system.js';
import { formatTime, type Property } from './property.js';

/** The end of a change may look like a loss, so the play goes on for longer than absent work may take to be sent. */
const AFTER_SECONDS = 200;

export const checkQuiet: Property = (seed, random) => {
  const usual = generateSystem(seed, random);
  const system = { ...usual, operations: [...usual.operations, createSuccessor(usual.operations[0]!)] };
  const change = drawTrafficChange(random, system);
  // A gateway that turns error replies into 200 does catch errors, and a warning about those claims no lost work.
  // Refusals of many clients cannot be told from a small real loss whose clients retry, so they may be a warning.
  const mayBeLoss = change.extras !== undefined && (change.clientCount ?? Infinity) > 1 && change.factor === undefined;
  const isAlarm = ({ problem: { severity, fault } }: Heard): boolean =>
    severity === 'critical' ||
    !((system.isWrapping && fault === 'caught-errors') || (mayBeLoss && fault === 'rejected'));
  const play = new Play(system).changeTraffic(change);
  const alarm = play.runUntil(change.seconds + AFTER_SECONDS, ({ heard }) => heard.some(isAlarm)).heard.find(isAlarm);
  return {
    plays: [play],
    isApplied: true,
    violation:
      alarm && `${change.text}: ${alarm.problem.severity} ${formatTime(alarm.second)}, "${alarm.problem.title}"`,
  };
};
