/** Replays what real instrumentations have exported. `npm run bench -- record-exports` records it again. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { resultsSchema } from '@muster/contracts';
import { decodeSpans } from '@muster/otlp';
import { SpanSource } from './span-source.js';

const FOLDER = join(import.meta.dirname, '..', '..', '..', '..', 'testdata', 'exports');
const RECORDINGS = readdirSync(FOLDER).map((file) => file.replace('.pb.gz', ''));
/** Some facts leave only in every tenth heartbeat. */
const BEATS = 11;

const HTTP_SERVER = expect.stringMatching(/^http:\/\/127\.0\.0\.1:\d+$/);
const POSTGRES = expect.stringMatching(/^postgres:\/\/127\.0\.0\.1:\d+$/);
const placeIn = (name: string, file: string) => expect.stringMatching(new RegExp(`^${name} \\(${file}:\\d+\\)$`));

const read = (recording: string): Buffer => gunzipSync(readFileSync(join(FOLDER, `${recording}.pb.gz`)));

/** Returns the facts of the first heartbeat, and each kind of result as it is first reported. */
function replay(recording: string) {
  const spans = decodeSpans('protobuf', read(recording));
  const endUnixMs = Math.max(...spans.map((span) => span.endUnixMs));
  const [clock, lines] = [{ ms: 0 }, [] as string[]];
  const now = () => ({ ms: clock.ms, unixMs: endUnixMs + clock.ms });
  const source = new SpanSource({ program: null, agent: {}, say: (line) => lines.push(line), now });
  source.take(spans);
  const beats = Array.from({ length: BEATS }, () => {
    clock.ms += 1000;
    return source.takeFacts();
  });
  const results = resultsSchema.parse(Object.assign({}, ...beats.map((beat) => beat.results).toReversed()));
  const timed = (name: string) => results.durations?.find(({ of }) => of === name);
  const operations = results.operations?.targets.flatMap(({ top }) => top);
  return { beats, results, timed, operations, lines };
}

describe.each(RECORDINGS)('the recording %s', (recording) => {
  it("names its language and release, and warns of nothing but its callers' sampling", () => {
    const { beats, lines } = replay(recording);
    expect(beats[0]).toMatchObject({ runtime: { name: recording.split('-')[0] }, release: '1.0.0' });
    expect(lines.filter((line) => !line.includes('by its callers'))).toEqual([]);
  });

  it('loses its paths, values and addresses of mail', () => {
    expect(JSON.stringify(replay(recording).beats)).not.toMatch(
      /rosalind|north|\/rooms\/\d|\/invoices\/|id = |T\d\d:\d\d/,
    );
  });

  it('has no path of the machine that recorded it', () => {
    expect(read(recording).toString()).not.toMatch(/\/(?:root|home|Users|tmp)\//);
  });
});

it.each(['python-handler-throws', 'java-listener-throws'])(
  'the recording %s shows that one client is hurt',
  (recording) => {
    const { hurt, routes } = replay(recording).results;
    const [{ route, failures } = {}] = routes ?? [];
    // A register takes two digits.
    expect(hurt).toEqual([
      { of: route, outcome: 'failed', n: failures?.failed, sketch: expect.stringMatching(/^..$/) },
    ]);
  },
);

describe('FastAPI with psycopg2', () => {
  it('shows its route with the queries that it makes, and a 404 as a refusal', () => {
    const { results, timed, operations } = replay('python-good');
    expect(results).toMatchObject({ count: 2, failed: 0, refused: 1, calls: [{ to: POSTGRES, n: 2 }] });
    expect(timed('GET /rooms/{number}')?.uses).toMatchObject([{ to: POSTGRES, n: 2 }]);
    expect(operations).toMatchObject([{ of: 'SELECT rooms', n: 2, route: 'GET /rooms/{number}' }]);
  });

  it('shows a bug with its place, and blames no call', () => {
    const { routes } = replay('python-handler-throws').results;
    const failures = { class: 'bug', error: expect.stringMatching(/^KeyError/), at: placeIn('book', 'app.py') };
    expect(routes).toMatchObject([{ route: 'POST /bookings', failures }]);
    expect(routes?.[0]?.failures).not.toHaveProperty('via');
  });

  it('shows a missing column on the route, and not as a failure of the server', () => {
    const { routes, calls } = replay('python-column-dropped').results;
    const error = 'UndefinedColumn: column "beds" does not exist';
    const failures = { class: 'schema', error, at: placeIn('first_row', 'app.py'), via: POSTGRES };
    expect(routes).toMatchObject([{ route: 'GET /rooms/{number}', failures }]);
    expect(calls?.map((call) => call.failures)).toEqual([undefined]);
  });
});

describe('Django', () => {
  it('shows a route that is a regular expression like a path', () => {
    expect(replay('python-django-good').timed('GET /<branch>/books/<number>/')?.uses).toMatchObject([{ to: POSTGRES }]);
  });

  it.each([
    ['redis-full', /^redis:\/\/127\.0\.0\.1:\d+$/, { class: 'remote', code: 'OOM' }],
    ['no-connection', /^postgres:\/\/127\.0\.0\.1:\d+$/, { class: 'overload', code: '53300' }],
    ['callee-dead', /^grpc:\/\/127\.0\.0\.1:1$/, { class: 'connect', code: 'ECONNREFUSED' }],
  ])('names the server and the kind of error in the scene %s, without an earlier call', (scene, to, failures) => {
    const { routes, calls } = replay(`python-django-${scene}`).results;
    expect(calls).toMatchObject([{ to: expect.stringMatching(to), failures }]);
    expect(routes).toMatchObject([{ failures: { class: failures.class, via: calls?.[0]?.to } }]);
  });
});

describe.each([
  ['celery', 'handler of queue celery (tasks.remind)'],
  ['rq', 'handler of queue reminders (tasks.remind)'],
  ['pika', 'handler of queue reminders'],
])('a consumer of %s', (library, route) => {
  it('shows its handler with the calls that it makes', () => {
    const { results, timed, beats } = replay(`python-${library}-good`);
    expect(results.routes).toBeUndefined();
    expect(timed(route)).toMatchObject({ n: '1', uses: [{ to: expect.stringMatching(/^redis:/) }] });
    expect(beats[0]?.observes).toContain('handler-failures');
  });

  it('shows a bug with its place', () => {
    const failures = { failed: 1, class: 'bug', error: 'KeyError', at: placeIn('remind', 'tasks.py') };
    expect(replay(`python-${library}-throws`).results.routes).toMatchObject([{ route, failures }]);
  });
});

describe('a task of Celery', () => {
  it("that raises the application's own class is a refusal", () => {
    const { results, timed } = replay('python-celery-refuses');
    expect([results.routes, timed('handler of queue celery (tasks.remind)')?.refused]).toEqual([undefined, 1]);
  });

  it('that is retried for an error has failed', () => {
    const failures = { failed: 1, error: expect.stringMatching(/^KeyError/) };
    expect(replay('python-celery-retries').results.routes).toMatchObject([{ failures }]);
  });
});

describe("Spring's Kafka listener", () => {
  const HANDLER = 'handler of topic booking.made';

  it('shows its handler with the calls and statements that it makes', () => {
    const { results, timed, operations } = replay('java-good');
    expect(results.routes).toBeUndefined();
    expect(timed(HANDLER)?.uses).toMatchObject([{ to: HTTP_SERVER, n: 1 }, { to: POSTGRES }]);
    expect(operations).toContainEqual(expect.objectContaining({ of: 'INSERT invoices', n: 1, route: HANDLER }));
  });

  it("shows its exception at the application's frame, and blames no call", () => {
    const { routes } = replay('java-listener-throws').results;
    const error = expect.stringMatching(/^DateTimeParseException/);
    const failures = { failed: 10, error, at: placeIn('Billing.invoice', 'Billing.java') };
    expect(routes).toMatchObject([{ route: HANDLER, failures }]);
    expect(routes?.[0]?.failures).not.toHaveProperty('via');
  });

  it('shows the call on which it fails', () => {
    const { routes, calls } = replay('java-bucket-refuses').results;
    expect(calls).toMatchObject([{ to: HTTP_SERVER, failures: { failed: 10, code: '503' } }]);
    const failures = { class: 'remote', at: placeIn('Billing.store', 'Billing.java'), via: calls?.[0]?.to };
    expect(routes).toMatchObject([{ route: HANDLER, failures }]);
  });
});

describe('Go with otelgrpc and otelhttp', () => {
  const HANDLER = 'handler hotel.Rates/Quote';

  it('shows its method with the call that it makes, and an invalid argument as a refusal', () => {
    const { results, timed } = replay('go-good');
    expect(results).toMatchObject({ count: 2, failed: 0, refused: 1 });
    expect(timed(HANDLER)?.uses).toMatchObject([{ to: HTTP_SERVER, n: 1 }]);
  });

  it('shows the call on which it fails', () => {
    const { routes, calls } = replay('go-callee-refuses').results;
    expect(calls).toMatchObject([{ to: HTTP_SERVER, failures: { code: '503' } }]);
    expect(routes).toMatchObject([{ route: HANDLER, failures: { code: 'INTERNAL', via: calls?.[0]?.to } }]);
  });
});
