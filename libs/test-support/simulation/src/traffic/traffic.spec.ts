import { SeededRandom } from '../seeded-random.js';
import { type LoggedRequest, parseAccessLog, type Seconds } from './access-log.js';
import { Site } from './site.js';
import { buildTrials } from './trials.js';

const HEADER = 'seconds\tclient\tmethod\troute\tresource\tstatus';

test('a log is read by the names of its columns, with any line ending, and faster on request', () => {
  const text = `${HEADER}\r\n0\t1\tGET\t/a/*\t7\t200\r\n3\t2\tGET\t/a/*\t7\t499\r\n25\t2\tPOST\t-\t8\t404\r\n`;
  expect(parseAccessLog(text, 10)).toEqual([
    [{ client: 1, route: 'GET /a/*', resource: 7, status: 200 }],
    [],
    [{ client: 2, route: undefined, resource: 8, status: 404 }],
  ]);
});

test.each([
  ['127.0.0.1 - - [05/Jan/2027] "GET /" 200', 'lacks the column seconds'],
  [`${HEADER}\n0\t1\tGET\t/a\t7\t200\n1\t1\tGET\t/a\t7`, 'line 3'],
  [`${HEADER}\n1799156666\t1\tGET\t/a\t7\t200`, 'the seconds since the first request'],
])('%j is refused with the reason', (text, reason) => expect(() => parseAccessLog(text, 1)).toThrow(reason));

/** Each visitor reads a few pages of one section. The section `/news` is in demand only in every other five minutes. */
function drawVisits(length: number): Seconds {
  const random = new SeededRandom(1);
  const seconds = Array.from({ length }, (): LoggedRequest[] => []);
  for (let client = 0; client < length; client++) {
    const route = client % 600 < 300 && random.chance(0.5) ? 'GET /news/*' : 'GET /shop/*';
    for (let page = 0; page < 4; page++)
      seconds[client + random.nextInt(20)]?.push({ client, route, resource: random.nextInt(100), status: 200 });
    if (client % 600 >= 300) seconds[client]?.push({ client, route: undefined, resource: 100, status: 404 });
  }
  return seconds;
}

describe('on traffic that comes in visits', () => {
  const ONSET = 1900;
  const log = drawVisits(ONSET + 300);
  const site = new Site(2);
  const heard = log.slice(0, ONSET).flatMap((requests) => site.play(requests));
  const trials = [...buildTrials(log, ONSET, new SeededRandom(1))];
  const largest = (kind: string) => trials.findLast((trial) => trial.kind.startsWith(kind))!.seconds.slice(0, 120);

  test('an idle route beside unrelated 404s pages nobody', () =>
    expect(heard.filter(({ isCritical }) => isCritical)).toEqual([]));

  test('a copy of the site hears of a loss as the site itself does, after other copies have played', () => {
    const play = (played: Site, kind: string) => largest(kind).flatMap((requests) => played.play(requests));
    play(site.copy(), 'requests fail');
    const ofCopy = play(site.copy(), 'sessions are voided');
    expect(ofCopy).toContainEqual(expect.objectContaining({ title: expect.stringContaining('401') }));
    expect(play(site, 'sessions are voided')).toEqual(ofCopy);
  });
});
