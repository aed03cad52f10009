/** Lines as common loggers write them, and what a record has to hold of each. */
import type { LogLevel } from '@muster/contracts';
import { readLine } from './line.js';
import type { Reading } from './reading.js';

const iso = '2026-01-02T03:04:05.678Z';
const at = Date.parse(iso);
const context = { nowUnixMs: Date.UTC(2026, 4, 1), isLocal: true };
/** In the zone of this process, as times without one are. */
const local = (ms = 678): number => new Date(2026, 0, 2, 3, 4, 5, ms).getTime();

interface Sample {
  readonly name: string;
  readonly line: string;
  readonly is: Partial<Reading> & { readonly message: string };
}

/** Null stands for what the line does not say. */
const sample = (
  name: string,
  line: string,
  level: LogLevel | null,
  message: string,
  time: number | null = at,
  more: Partial<Reading> = {},
): Sample => ({ name, line, is: { level: level ?? undefined, message, timeUnixMs: time ?? undefined, ...more } });

const objects: readonly Sample[] = [
  sample('pino', `{"level":40,"time":${at},"pid":7,"hostname":"h","msg":"slow"}`, 'warn', 'slow', at, {
    attributes: { pid: 7, hostname: 'h' },
  }),
  sample(
    'Vector, around a line of pino',
    JSON.stringify({ message: `{"level":50,"time":${at},"msg":"no"}`, source_type: 'file', timestamp: at + 5000 }),
    'error',
    'no',
  ),
  sample('a logger whose message looks like a line', `{"level":"info","message":"ERROR x"}`, 'info', 'ERROR x', null),
  sample('bunyan', `{"name":"shop","level":50,"msg":"no","time":"${iso}","v":0}`, 'error', 'no'),
  sample('winston', `{"level":"warn","message":"full","service":"orders","timestamp":"${iso}"}`, 'warn', 'full', at, {
    service: 'orders',
  }),
  sample(
    'winston, coloured',
    `{"level":"\\u001b[31merror\\u001b[39m","message":"\\u001b[31mno\\u001b[39m"}`,
    'error',
    'no',
    null,
  ),
  sample('zap', `{"level":"error","ts":${at / 1000},"caller":"a.go:1","msg":"x"}`, 'error', 'x'),
  sample('zerolog with nanoseconds', `{"level":"debug","time":${at}000000,"message":"x"}`, 'debug', 'x'),
  sample('slog between two levels', `{"time":"${iso}","level":"INFO+2","msg":"x"}`, 'info', 'x'),
  sample('hclog', `{"@level":"warn","@message":"x","@timestamp":"${iso}"}`, 'warn', 'x'),
  sample('structlog', `{"event":"paid","level":"warning","timestamp":"${iso}","order":7}`, 'warn', 'paid', at, {
    attributes: { order: 7 },
  }),
  sample(
    'python-json-logger',
    `{"asctime":"2026-01-02 03:04:05,678","levelname":"CRITICAL","message":"x"}`,
    'fatal',
    'x',
    local(),
  ),
  sample(
    'loguru',
    `{"text":"t","record":{"level":{"name":"ERROR","no":40},"message":"x","time":{"timestamp":${at / 1000}}}}`,
    'error',
    'x',
  ),
  sample('monolog', `{"message":"x","level":400,"level_name":"ERROR","datetime":"${iso}"}`, 'error', 'x'),
  sample(
    'Serilog, compact',
    `{"@t":"${iso}","@mt":"Hello, {User}","@l":"Error","User":"ann"}`,
    'error',
    'Hello, ann',
    at,
    {
      attributes: { User: 'ann', '@mt': 'Hello, {User}' },
    },
  ),
  sample(
    'Serilog, formatted by the writer',
    `{"@t":"${iso}","@mt":"{What} cost {Amount:0.00}","@r":["3.20"],"What":"tea","Amount":3.2}`,
    null,
    'tea cost 3.20',
  ),
  sample('Serilog, rendered', `{"@t":"${iso}","@m":"Hello, ann","@i":"a1","@l":"Warning"}`, 'warn', 'Hello, ann'),
  sample(
    'Serilog, long',
    `{"Timestamp":"${iso}","Level":"Fatal","MessageTemplate":"no {Disk}","Properties":{"Disk":"sda"}}`,
    'fatal',
    'no sda',
  ),
  sample('.NET', `{"EventId":0,"LogLevel":"Critical","Category":"A","Message":"x","Timestamp":"${iso}"}`, 'fatal', 'x'),
  sample(
    'ECS with dots',
    `{"@timestamp":"${iso}","log.level":"WARNING","message":"m","service.name":"My App"}`,
    'warn',
    'm',
    at,
    {
      service: 'my-app',
      attributes: {},
    },
  ),
  sample(
    'ECS, nested',
    `{"@timestamp":"${iso}","log":{"level":"error","logger":"a.B"},"message":"m","service":{"name":"shop"}}`,
    'error',
    'm',
    at,
    { service: 'shop', attributes: { 'log.logger': 'a.B' } },
  ),
  sample(
    'logstash-logback-encoder',
    `{"@timestamp":"${iso}","message":"m","level":"ERROR","level_value":40000}`,
    'error',
    'm',
  ),
  sample(
    'logback',
    `{"timestamp":${at},"level":"WARN","message":"{} left","formattedMessage":"3 left"}`,
    'warn',
    '3 left',
  ),
  sample(
    'log4j2',
    `{"instant":{"epochSecond":${Math.floor(at / 1000)},"nanoOfSecond":678000000},"level":"FATAL","message":"m"}`,
    'fatal',
    'm',
  ),
  sample('log4js', `{"startTime":"${iso}","level":{"level":40000,"levelStr":"ERROR"},"message":"m"},`, 'error', 'm'),
  sample(
    'Rust tracing',
    `{"timestamp":"${iso}","level":"INFO","fields":{"message":"m","yaks":3},"target":"a"}`,
    'info',
    'm',
  ),
  sample('Google Cloud', `{"severity":"EMERGENCY","message":"m","time":"${iso}"}`, 'fatal', 'm'),
  sample(
    'Google Cloud, exported',
    `{"severity":"DEFAULT","textPayload":"ERROR no","timestamp":"${iso}"}`,
    'error',
    'ERROR no',
  ),
  sample('GELF', `{"version":"1.1","host":"h","short_message":"m","timestamp":${at / 1000},"level":4}`, 'warn', 'm'),
  sample('MongoDB', `{"t":{"$date":"${iso}"},"s":"E","c":"NETWORK","id":1,"msg":"m","attr":{"a":1}}`, 'error', 'm'),
  sample('OpenTelemetry', `{"Timestamp":"${at}000000","SeverityNumber":17,"Body":"m"}`, 'error', 'm'),
  sample(
    'journald',
    `{"PRIORITY":"3","MESSAGE":"m","SYSLOG_IDENTIFIER":"sshd","__REALTIME_TIMESTAMP":"${at}000"}`,
    'error',
    'm',
    at,
    { service: 'sshd' },
  ),
  sample('journald, text as bytes', '{"PRIORITY":"4","MESSAGE":[27,91,51,50,109,195,188]}', 'warn', 'ü', null),
  sample(
    'Docker around JSON',
    `{"log":"{\\"level\\":\\"error\\",\\"msg\\":\\"m\\",\\"a\\":1}\\n","stream":"stderr","time":"${iso}"}`,
    'error',
    'm',
    at,
    { attributes: { a: 1, stream: 'stderr' } },
  ),
  sample('Docker around text', `{"log":"WARN low\\r\\n","stream":"stdout","time":"${iso}"}`, 'warn', 'WARN low'),
  sample('Docker around a blank line', `{"log":"\\n","stream":"stdout","time":"${iso}"}`, null, ''),
  sample('a blank message', '{"msg":" ","a":1}', null, '{"msg":" ","a":1}', null),
  sample('a duration beside the time', `{"time":0.532,"@timestamp":"${iso}","msg":"m"}`, null, 'm', at, {
    attributes: { time: 0.532 },
  }),
  sample('a duration without a time', '{"time":0.532,"msg":"m"}', null, 'm', null, { attributes: { time: 0.532 } }),
  sample('an unknown level', '{"level":"loud","msg":"m"}', null, 'm', null, { attributes: { level: 'loud' } }),
  sample('a number that no scale explains', '{"level":3,"msg":"m"}', null, 'm', null, { attributes: { level: 3 } }),
  sample('long numbers', '{"msg":"m","id":1234567890123456789,"big":1e999}', null, 'm', null, {
    attributes: { id: '1234567890123456789', big: 'Infinity' },
  }),
  sample('nested fields', '{"msg":"m","http":{"status":200,"headers":{"a":{"b":1}}},"tags":["x"]}', null, 'm', null, {
    attributes: { 'http.status': 200, 'http.headers.a': '{"b":1}', tags: '["x"]' },
  }),
  sample(
    'the form of our own records',
    `{"time":"${iso}","level":"info","service":"a","message":"m","attributes":{"sku":"A-7","level":"gold"}}`,
    'info',
    'm',
    at,
    { attributes: { sku: 'A-7', level: 'gold' } },
  ),
  sample('no message', '{"a":1}', null, '{"a":1}', null, { attributes: { a: 1 } }),
  sample('no JSON after all', '{"a":', null, '{"a":', null),
];

const texts: readonly Sample[] = [
  sample('prose', 'hello world', null, 'hello world', null),
  sample('logfmt', `time="${iso}" level=error msg="it \\"broke\\"" port=80`, 'error', 'it "broke"', at, {
    attributes: { port: '80' },
  }),
  sample('prose with an equals sign', 'set level=3 for all', null, 'set level=3 for all', null),
  sample('klog', 'E0102 03:04:05.678901   12345 server.go:99] no route', 'error', 'no route', local(), {
    attributes: { thread: '12345', caller: 'server.go:99' },
  }),
  sample(
    'klog with pairs',
    'I0102 03:04:05.678901       1 a.go:9] "Pod is up" pod="a/b"',
    'info',
    'Pod is up',
    local(),
    {
      attributes: { thread: '1', caller: 'a.go:9', pod: 'a/b' },
    },
  ),
  sample('a priority alone', '<3>disk full', 'error', 'disk full', null),
  sample('RFC 5424', `<165>1 ${iso} web shop 8710 ID47 [a@1 b="c\\"]"] it is up`, 'info', 'it is up', at, {
    service: 'shop',
    attributes: { host: 'web', process: '8710', kind: 'ID47', data: '[a@1 b="c\\"]"]' },
  }),
  sample('RFC 3164', '<34>Jan  2 03:04:05 web su[12]: no', 'fatal', 'no', local(0), {
    service: 'su',
    attributes: { host: 'web', process: '12' },
  }),
  sample('containerd', '2026-01-02T03:04:05.678901234Z stderr F {"level":"warn","msg":"m"}', 'warn', 'm', at, {
    attributes: { stream: 'stderr' },
  }),
  sample('chalk', '\u001B[32mINFO\u001B[0m ERROR page registered', 'info', 'INFO ERROR page registered', null),
  sample(
    'Spring Boot, coloured',
    `${iso} \u001B[32m INFO\u001B[m \u001B[35m7\u001B[m --- [main] \u001B[36mc.e.App\u001B[m : ERROR page registered`,
    'info',
    `${iso}  INFO 7 --- [main] c.e.App : ERROR page registered`,
  ),
];

/** Texts for people stay as they are. */
const prose: ReadonlyArray<readonly [string, LogLevel | null, number | null]> = [
  [`${iso} ERROR disk full`, 'error', at],
  ['SEVERE: no', 'error', null],
  ['[ERR] no', 'error', null],
  ['[03:04:05 WRN] low', 'warn', null],
  ['3:04AM ERR no error=x', 'error', null],
  ['2026-01-02T03:04:05.678+00:00  INFO 7 --- [shop] [main] c.e.App : ERROR page registered', 'info', at],
  ['2026-01-02 03:04:05.678  WARN 7 --- [main] c.e.App : low', 'warn', local()],
  ['03:04:05.678 [main] ERROR c.e.App - no', 'error', null],
  ['2026-01-02 03:04:05,678 - shop - CRITICAL - no', 'fatal', local()],
  ['ERROR:root:no', 'error', null],
  ['[2026-01-02 03:04:05 +0100] [7] [INFO] Booting worker', 'info', at - 678 - 3_600_000],
  ['[2026-01-02 03:04:05,678: ERROR/MainProcess] no', 'error', local()],
  ['E, [2026-01-02T03:04:05.678901 #7] ERROR -- : no', 'error', local()],
  ['INFO  [2026-01-02 03:04:05,678] a.B: up', 'info', local()],
  ['2026-01-02T03:04:05.678Z\twarn\ta.go:1\tlow', 'warn', at],
  ['2026-01-02T03:04:05.678Z error: no', 'error', at],
  ['2026/01/02 03:04:05 [error] 7#0: *1 no', 'error', local(0)],
  ['[Fri Jan 02 03:04:05.678901 2026] [core:error] [pid 7] no', 'error', local()],
  ['10.0.0.1 - ann [02/Jan/2026:03:04:05 +0000] "GET /ERROR HTTP/1.1" 200 1', 'error', at - 678],
  ['2026-01-02 03:04:05.678 UTC [7] LOG:  no ERROR here', 'info', at],
  ['2026-01-02T03:04:05.678901Z 0 [Warning] [MY-010068] low', 'warn', at],
  ['Jan  2 03:04:05 web sshd[7]: no', null, local(0)],
  ['Jan 02, 2026 3:04:05 AM a.B run', null, local(0)],
  ['[Nest] 7  - 01/13/2026, 3:04:05 AM     LOG [App] up', 'info', new Date(2026, 0, 13, 3, 4, 5).getTime()],
  ['[02-Jan-2026 03:04:05 UTC] PHP Fatal error:  no', 'fatal', at - 678],
  ['fail: Shop.Orders[0]', 'error', null],
  ['warn: Shop.Orders[0]', 'warn', null],
  ['java.lang.IllegalStateException: no', 'error', null],
  ['TypeError: x is undefined', 'error', null],
  ['Traceback (most recent call last):', 'error', null],
  ['panic: no', 'fatal', null],
  ['Backup of 2020-01-01 10:00:00 is done', null, null],
  ['no ERROR_CODE and no terrors', null, null],
];

const all = [...objects, ...texts, ...prose.map(([line, level, time]) => sample(line, line, level, line, time))];
test.each(all)('$name', ({ line, is }) => {
  expect(readLine(line, context)).toMatchObject(is);
});
