/** What is restarted, in which order, and by which names that can be said. */
import { namesFor, planRollout, type Process } from './plan.js';

const processes = ['bus', 'coordinator-1', 'coordinator-2', 'producer-1', 'gateway-1', 'producer-2'].map(
  (name): Process => ({ name, service: name.replace(/-\d$/, ''), isRunning: true }),
);
const order = (names: readonly string[], leader: string | null = null): string[] =>
  planRollout({ processes, names, leader }).steps.map(({ process }) => process.name);

test('the bus is restarted only by its name, and then first', () => {
  expect(order([])).not.toContain('bus');
  expect(order(['gateway', 'bus'])).toEqual(['bus', 'gateway-1']);
});

test('the leader is the last coordinator, a service stays together, and gateways come at the end', () => {
  expect(order([], 'coordinator-1')).toEqual([
    'coordinator-2',
    'coordinator-1',
    'producer-1',
    'producer-2',
    'gateway-1',
  ]);
});

test('of two coordinators none can be missed, of two others one', () => {
  const alone = planRollout({ processes, names: [], leader: null }).steps.filter(({ isAlone }) => isAlone);
  expect(alone.map(({ process }) => process.name)).toEqual(['coordinator-1', 'coordinator-2', 'gateway-1']);
});

test('what is left is named by its service where all of it is left', () => {
  expect(
    namesFor(
      processes.filter(({ name }) => /coordinator-2|producer/.test(name)),
      processes,
    ),
  ).toEqual(['coordinator-2', 'producer']);
});
