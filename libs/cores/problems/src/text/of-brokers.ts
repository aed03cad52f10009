/** Words the failures of a Kafka cluster. */
import { wordServer } from './of-targets.js';
import { joinSentences } from './phrases.js';
import type { Wording } from './words.js';

export const wordBrokers: Wording<'brokers'> = ({ servers: [first, ...others], isBus }, context) => {
  const words = wordServer(first, context);
  const ofOthers = others
    .map((broker) => wordServer(broker, context))
    .map(({ title, reason }) => `${title}: ${reason}`);
  const ofBus = isBus && 'The leading coordinator cannot reach Kafka either.';
  return { ...words, reason: joinSentences(words.reason, ofBus, ...ofOthers) };
};
