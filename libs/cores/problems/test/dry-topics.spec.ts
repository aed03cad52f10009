/** @slow */
import { PipelineWorld, type Step, TIMER } from '../testing/pipeline-world.js';

const PAY = 'handler Payments.pay';
const HOUR = 3600;
const titles = ({ open }: PipelineWorld) => open.map(({ severity, title }) => `${severity}: ${title}`);

describe.each([
  [true, 1, 1],
  [true, 3, 2],
  [false, 2, 3],
])('with context %s, %i members and the seed %i', (hasContext, memberCount, seed) => {
  function saga(more: Record<string, Step> = {}, seconds = 110): PipelineWorld {
    const world = new PipelineWorld(
      {
        orders: { 'POST /orders': { rate: 5, sends: { placed: 1 } } },
        payments: { [PAY]: { rate: 5, topic: 'placed', sends: { paid: 0.9 } }, ...more },
        shipping: { 'handler of topic paid': { rate: 4.5, topic: 'paid', sends: { shipped: 1 } } },
      },
      memberCount,
      seed,
    );
    world.hasContext = hasContext;
    world.run(seconds, seconds > 200 ? 5 : 1);
    return world;
  }

  function setPaid(world: PipelineWorld, share: number): void {
    world.change('payments', PAY, { sends: { paid: share } });
    world.change('shipping', 'handler of topic paid', { rate: 5 * share });
  }

  test('a step that skips every record is one warning for the whole chain, until it sends again', () => {
    const world = saga();
    setPaid(world, 0);
    world.run(75);
    expect(titles(world)).toEqual(['warning: payments has stopped sending to the topic paid']);
    expect(world.open[0]?.reason).toContain('shipping reads paid.');
    world.run(2 * HOUR, 5);
    setPaid(world, 0.9);
    world.run(70);
    expect(world.sent).toEqual(['opened service/payments', 'closed service/payments']);
    setPaid(world, 0);
    world.run(75);
    expect(world.open).toHaveLength(1);
  });

  test('a step that stops sending in a dip of its input is sent once the input is back', () => {
    const world = saga({}, 600);
    setPaid(world, 0);
    world.change('payments', PAY, { rate: 1.5 });
    world.run(300, 5);
    expect(world.sent).toEqual([]);
    world.change('payments', PAY, { rate: 5 });
    world.run(120, 5);
    expect(titles(world)).toEqual(['warning: payments has stopped sending to the topic paid']);
  });

  test('the release of the step is named', () => {
    const world = saga();
    world.deploy('payments', '1.1.0');
    setPaid(world, 0);
    world.run(75);
    expect(titles(world)).toEqual(['warning: payments has stopped sending to the topic paid on the new version 1.1.0']);
  });

  test('a dry topic is a part of the problem about the error that the step catches', () => {
    const world = saga();
    setPaid(world, 0);
    world.change('payments', PAY, { errors: [{ source: 'log', name: 'TypeError', share: 1 }] });
    world.run(180);
    expect(world.sent).toEqual(['opened service/payments']);
    expect(world.open[0]?.reason).toContain('payments no longer sends to paid.');
  });

  test('a filter that always drops most records is silent until it drops all', () => {
    const world = saga({ 'handler of topic clicks': { rate: 10, topic: 'clicks', sends: { leads: 0.03 } } }, HOUR);
    expect(world.sent).toEqual([]);
    world.change('payments', 'handler of topic clicks', { sends: {} });
    world.run(300);
    expect(titles(world)).toEqual(['warning: payments has stopped sending to the topic leads']);
  });

  if (hasContext)
    test('the release of the service that sends the input is named', () => {
      const world = saga();
      world.deploy('orders', '2.0.0');
      setPaid(world, 0);
      world.run(75);
      expect(world.open[0]?.reason).toContain('orders, which sends that input, began to roll out version 2.0.0');
    });

  test.each<[string, (world: PipelineWorld) => void]>([
    [
      'one input goes quiet while another flows',
      (world) => {
        world.change('payments', PAY, { rate: 0 });
        world.change('shipping', 'handler of topic paid', { rate: 0 });
      },
    ],
    [
      'a release moves the sends to another topic',
      (world) => {
        world.deploy('payments', '1.1.0');
        world.change('payments', PAY, { sends: { 'paid-v2': 0.9 } });
      },
    ],
    [
      'the sends move to another topic by degrees',
      (world) => {
        for (const moved of [0.25, 0.5, 0.75, 1]) {
          world.change('payments', PAY, { sends: { paid: 0.9 * (1 - moved), 'paid-v2': 0.9 * moved } });
          world.run(120);
        }
      },
    ],
    [
      'a job fills a topic for ten minutes on each of three nights',
      (world) => {
        for (const rate of [20, 0, 20, 0, 20, 0]) {
          world.change('payments', TIMER, { rate, sends: { export: 1 } });
          world.run(600, 5);
        }
      },
    ],
    [
      'a timer sends a batch each minute',
      (world) => {
        for (let minute = 0; minute < 40; minute++)
          for (const [rate, seconds] of [
            [40, 5],
            [0, 55],
          ] as const) {
            world.change('payments', TIMER, { rate, sends: { report: 1 } });
            world.run(seconds, 5);
          }
      },
    ],
    [
      'a topic for retries flows for five minutes',
      (world) => {
        world.change('payments', PAY, { sends: { paid: 0.9, retries: 0.5 } });
        world.run(300, 5);
        world.change('payments', PAY, { sends: { paid: 0.9 } });
      },
    ],
    [
      'the step skips old records in a replay of two minutes',
      (world) => {
        world.change('payments', PAY, { rate: 100, sends: {} });
        world.run(120);
        world.change('payments', PAY, { rate: 5, sends: { paid: 0.9 } });
      },
    ],
  ])('nothing is sent when %s', (_, happen) => {
    const world = saga({ 'GET /payments': { rate: 10 } }, 180);
    happen(world);
    world.run(900, 5);
    expect(world.sent).toEqual([]);
  });

  if (memberCount === 3)
    test('two days of traffic that nearly stops at night, with drifting ratios and errors, send nothing', () => {
      const world = saga({ 'GET /payments': { rate: 1 } });
      for (let minute = 0; minute < 2 * 24 * 60; minute += 5) {
        const daylight = Math.max(0.002, Math.cos((2 * Math.PI * minute) / (24 * 60)));
        const rate = 5 * daylight * (0.5 + world.random());
        const errors = [{ source: 'log', name: 'CardDeclined', share: 0.3 * world.random() }];
        world.change('orders', 'POST /orders', { rate });
        world.change('payments', PAY, { rate, errors, sends: { paid: 0.5 + 0.4 * world.random(), fraud: 0.01 } });
        world.change('shipping', 'handler of topic paid', { rate });
        if (minute % 480 === 60) world.deploy('payments', `1.${minute}.0`);
        world.run(300, 5);
        expect(world.messages.map(({ notifications }) => notifications[0]?.problem.reason)).toEqual([]);
      }
    }, 120_000);
});
