/** The order in which a whole coordinator starts and stops its parts. */
import { Agent } from '@muster/agent';
import { Lanes } from '@muster/lane-server';
import { Cluster } from '../src/agreement/cluster.js';
import { BeatRelay } from '../src/beats/beat-relay.js';
import { Checker } from '../src/checked/checker.js';
import { GroupWatch } from '../src/consumer-groups/group-watch.js';
import { HandOver } from '../src/consumer-groups/hand-over.js';
import { Detection } from '../src/detection/detection.js';
import { ProblemWatch } from '../src/problems/problem-watch.js';
import { RestartWatch } from '../src/problems/restart-watch.js';
import { Publisher } from '../src/publishing/publisher.js';
import { Streams } from '../src/status/streams.js';
import { endAll, start } from '../testing/coordinator-app.js';
import { MemoryBus } from '../testing/memory-bus.js';

const steps: string[] = [];

/** Notes each call of these methods, and the end of those that return a promise. Jest isolates the classes by file. */
function trace<T extends object>(
  type: { readonly name: string; readonly prototype: T },
  ...methods: (keyof T & string)[]
): void {
  for (const method of methods) {
    const original = type.prototype[method] as (...given: unknown[]) => unknown;
    Reflect.set(type.prototype, method, function (this: T, ...given: unknown[]): unknown {
      steps.push(`${type.name}.${method}`);
      const result = original.apply(this, given);
      return result instanceof Promise ? result.finally(() => steps.push(`${type.name}.${method} ended`)) : result;
    });
  }
}

trace(Agent, 'start', 'leave');
trace(BeatRelay, 'close');
trace(Checker, 'start', 'close');
trace(Cluster, 'handOver', 'close');
trace(Detection, 'start', 'stop');
trace(GroupWatch, 'close');
trace(HandOver, 'close');
trace(Lanes, 'open', 'close');
trace(MemoryBus, 'close');
trace(ProblemWatch, 'start', 'close');
trace(Publisher, 'start', 'stop');
trace(RestartWatch, 'start', 'close');
trace(Streams, 'close');

afterEach(endAll);

test('a coordinator judges before members reach it, and leaves while it can still judge, agree and publish', async () => {
  const coordinator = await start();
  expect(steps.splice(0)).toEqual([
    'ProblemWatch.start',
    'ProblemWatch.start ended',
    'RestartWatch.start',
    'RestartWatch.start ended',
    'Detection.start',
    'Checker.start',
    'Lanes.open',
    'Publisher.start',
    'Agent.start',
    'Agent.start ended',
  ]);

  await coordinator.until('c1', 'HEALTHY');
  await coordinator.close();
  expect(steps).toEqual([
    'ProblemWatch.close',
    'ProblemWatch.close ended',
    'Streams.close',
    'HandOver.close',
    'Checker.close',
    'GroupWatch.close',
    'Cluster.handOver',
    'Cluster.handOver ended',
    'Agent.leave',
    'Agent.leave ended',
    'Lanes.close',
    'BeatRelay.close',
    'Detection.stop',
    'Publisher.stop',
    'RestartWatch.close',
    // These two run side by side.
    expect.stringMatching(/^(Publisher.stop|RestartWatch.close) ended$/),
    expect.stringMatching(/^(Publisher.stop|RestartWatch.close) ended$/),
    'Cluster.close',
    'Cluster.close ended',
    'MemoryBus.close',
    'MemoryBus.close ended',
  ]);
});
