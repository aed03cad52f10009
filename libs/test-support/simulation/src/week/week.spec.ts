import { type Beat, beatSchema } from '@muster/contracts';
import { BurnRate } from './burn-rate.js';
import { DAY, HOUR } from './calendar.js';
import { type Alert, type Incident, scoreOf } from './score.js';
import { simulateWeek } from './simulate-week.js';

function firstBeats(seed: number): Beat[] {
  const beats: Beat[] = [];
  simulateWeek({ seed, days: 120 / DAY, hasIncidents: true, stepSeconds: 30, onBeat: (beat) => beats.push(beat) });
  return beats;
}

describe('the simulated week', () => {
  it('has valid heartbeats of 24 services, the same for the same seed', () => {
    const beats = firstBeats(1);
    expect(new Set(beats.map((beat) => beatSchema.parse(beat).service)).size).toBe(24);
    expect(JSON.stringify(firstBeats(1))).toBe(JSON.stringify(beats));
  });

  it('reports error replies at the handler, and none at the gateway that answers them with 200', () => {
    const beats = firstBeats(1);
    const latest = (service: string) => beats.findLast((beat) => beat.service === service)?.results;
    expect(latest('tickets')?.refused).toBeGreaterThan(0);
    const gateway = latest('tickets-api')?.durations?.find(({ of }) => of === 'GET /events/:id');
    expect(gateway).toBeDefined();
    expect(gateway).not.toHaveProperty('refused');
  });

  it('gives a consumer the records that were sent to its topic', () => {
    const flows = firstBeats(1).flatMap(({ results }) => results?.flows ?? []);
    const sumOf = (counts: readonly { topic?: string | undefined; n: number }[]): number =>
      counts.reduce((sum, { topic, n }) => sum + (topic === 'bookings' ? n : 0), 0);
    const sent = sumOf(flows.flatMap(({ outputs }) => outputs));
    expect(sent).toBeGreaterThan(0);
    expect(sumOf(flows.flatMap(({ inputs }) => inputs))).toBe(sent);
  });

  it('pages by the burn rate after 52 s of a total outage, at 99.9 %', () => {
    const rule = new BurnRate(['web']);
    for (let second = 1; second < 3 * HOUR + 100; second++) {
      rule.add('web', 10, second > 3 * HOUR);
      rule.sample(second);
    }
    expect(rule.alerts(0.999).flatMap(({ isPage, at }) => (isPage ? at - 3 * HOUR : []))).toEqual([52]);
  });

  it('credits an incident only with alerts about what it has reached', () => {
    const incident: Incident = { name: 'bug', from: 0, until: 100, keys: new Set(['service/web']), harmedCount: 1 };
    const page = (at: number, id: string): Alert => ({ at, id, keys: [id], isPage: true, change: 'opened', title: '' });
    const { outcomes, noise } = scoreOf([incident], [page(5, 'service/blog'), page(9, 'service/web')]);
    expect(outcomes).toMatchObject([{ pagedAfter: 9, problemCount: 1 }]);
    expect(noise).toMatchObject([{ at: 5 }]);
  });
});
