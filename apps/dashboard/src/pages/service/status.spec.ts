import type { Problem } from '@muster/contracts';
import type { ShownService } from '@muster/explain';
import type { Member } from '../../live/brief-message.js';
import { leadOf } from './status.js';

const detail = 'it answered 89% of 9 requests with 500 in the last 2 s';
const service = { reason: `reports-1: ${detail}` } as ShownService;
const members = [{ failing: { cause: 'errors', detail } }] as Member[];

test('the old figures of a mark give way to the open problem', () =>
  expect(leadOf(service, members, [{ title: 'reports is down' } as Problem])).toBe('reports is down.'));

test('without a problem, old figures say from when they are', () =>
  expect(leadOf(service, members, [])).toBe(
    'When it began to fail: reports-1: it returned 500 for 89% of 9 requests within 2 s.',
  ));
