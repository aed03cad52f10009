import { NO_PULSE } from '@muster/raft-group';
import { PulseBoard } from './pulse-board.js';

const pulseAt = (atMs: number, leaderId = 'zürich-1') => ({ ...NO_PULSE, atMs, leaderId });

let writer: PulseBoard;
let reader: PulseBoard;
beforeEach(() => {
  writer = new PulseBoard();
  reader = new PulseBoard(writer.memory);
});

it('gives the latest pulse, once', () => {
  expect(reader.take()).toBeNull();
  expect([writer.put(pulseAt(1000.5)), writer.put(pulseAt(2))]).toEqual([true, true]);
  expect([reader.take(), reader.take()]).toEqual([pulseAt(2), null]);
});

it('holds a pulse back until the posts before it have arrived', () => {
  writer.countPost();
  writer.put(pulseAt(1));
  expect(reader.take()).toBeNull();
  reader.countPost();
  expect(reader.take()).toEqual(pulseAt(1));
});

it('does not give a pulse after a later post, which may hold a newer one', () => {
  writer.put(pulseAt(1));
  writer.countPost();
  reader.countPost();
  expect(reader.take()).toBeNull();
});

it('refuses a pulse that does not fit, and keeps the one before', () => {
  writer.put(pulseAt(1));
  expect(writer.put(pulseAt(2, 'ü'.repeat(5000)))).toBe(false);
  expect(reader.take()).toEqual(pulseAt(1));
});
