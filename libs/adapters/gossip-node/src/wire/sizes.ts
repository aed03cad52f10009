/** Encoded sizes in bytes, without encryption. */
import type { Knowledge, Message, News } from '@muster/gossip';
import { bytesOf, encodePacket } from './envelope.js';
import { encodeExchange } from './stream.js';

const PLAIN = { keys: null, label: '' };

export const newsBytes = (news: News): number => bytesOf(news).length;
export const packetBytes = (messages: readonly Message[], isChecked: boolean): number =>
  encodePacket(messages, isChecked, PLAIN).length;
export const exchangeBytes = (knowledge: Knowledge): number => encodeExchange(knowledge, PLAIN).length;
