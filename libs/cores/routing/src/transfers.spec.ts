import type { MemberStatus } from '@muster/contracts';
import { Transfers } from './transfers.js';

const BOOT = { nodeId: 'chat-1', incarnation: 1 };

function openTransfer(isUnanswered = false) {
  const transfers = new Transfers();
  const transfer = { moved: 0 as number | null, faults: [] as string[] };
  const forget = transfers.add(
    BOOT,
    { progress: () => transfer.moved, cut: (fault) => transfer.faults.push(fault) },
    () => isUnanswered,
  );
  const becomes = (status: MemberStatus, incarnation = 1) => transfers.update([{ ...BOOT, incarnation, status }]);
  const check = (times: number) => {
    for (let count = 0; count < times; count++) transfers.check();
  };
  return { transfers, transfer, forget, becomes, check };
}

test('a silent transfer is cut once, six checks after its member is DOWN, however many views arrive', () => {
  const { transfers, transfer, becomes, check } = openTransfer();
  becomes('DOWN');
  check(5);
  becomes('DOWN');
  expect(transfer.faults).toEqual([]);
  check(1);
  expect(transfer.faults).toEqual(['it is DOWN and has sent nothing for 3 s']);
  expect(transfers.hasStranded).toBe(false);
});

test.each(['HEALTHY', 'SUSPECT', 'LEAVING', 'LEFT'] as const)('a member that is %s keeps its transfers', (status) => {
  const { transfers, becomes } = openTransfer();
  becomes(status);
  expect(transfers.hasStranded).toBe(false);
});

test('a transfer stays while data moves or waits for its reader, and is cut when that ends', () => {
  const { transfer, becomes, check } = openTransfer();
  becomes('DOWN');
  for (let piece = 1; piece < 10; piece++) {
    transfer.moved = piece;
    check(5);
  }
  transfer.moved = null;
  check(100);
  expect(transfer.faults).toEqual([]);
  transfer.moved = 10;
  check(7);
  expect(transfer.faults).toHaveLength(1);
});

test('the return of the same process saves a transfer, and a restart does not', () => {
  const [returned, restarted] = [openTransfer(), openTransfer()];
  for (const { becomes } of [returned, restarted]) becomes('DOWN');
  returned.becomes('HEALTHY');
  restarted.becomes('HEALTHY', 2);
  for (const { check } of [returned, restarted]) check(6);
  expect([returned.transfer.faults.length, restarted.transfer.faults.length]).toEqual([0, 1]);
});

test('a transfer that has ended is not cut', () => {
  const { transfer, forget, becomes, check } = openTransfer();
  becomes('DOWN');
  forget();
  becomes('DOWN');
  check(6);
  expect(transfer.faults).toEqual([]);
});

test('at a member that is DOWN for a blocked event loop, a stream is cut and an unanswered request is not', () => {
  const [stream, request] = [openTransfer(false), openTransfer(true)];
  for (const { transfers, check } of [stream, request]) {
    transfers.update([{ ...BOOT, status: 'DOWN', eventLoopBlockedMs: 30_000 }]);
    check(6);
  }
  expect([stream.transfer.faults.length, request.transfer.faults.length]).toEqual([1, 0]);
});
