import { instanceOf } from '../testing/members.js';
import { agentCheckReply } from './agent-check.js';

test.each([
  ['passing', { healthScore: 63 }, 'up 63%'],
  ['critical', { marks: ['draining'] }, 'up 0% #HEALTHY draining'],
  ['critical', { status: 'JOINING' }, 'up 0% #JOINING'],
  ['warning', { status: 'SUSPECT' }, 'up 0% #SUSPECT'],
  ['critical', { status: 'SUSPECT' }, 'down #SUSPECT'],
  ['critical', { status: 'DOWN' }, 'down #DOWN'],
] satisfies [Parameters<typeof instanceOf>[1], Parameters<typeof instanceOf>[2], string][])(
  'a %s member with %j is "%s"',
  (health, facts, reply) => {
    expect(agentCheckReply('billing-1', [instanceOf('billing-1', health, facts)])).toBe(reply);
  },
);

test('an address means the member that has it now, not its dead predecessor', () => {
  const instances = [instanceOf('a', 'critical', { status: 'DOWN' }), instanceOf('b', 'passing')];
  expect(agentCheckReply('10.0.0.1:8082', instances)).toBe('up 100%');
});

test('a question that names no member says so', () => {
  expect(agentCheckReply('nobody', [])).toMatch(/^down #.*no such member/);
  expect(agentCheckReply('', [])).toMatch(/^down #agent-send must name/);
});
