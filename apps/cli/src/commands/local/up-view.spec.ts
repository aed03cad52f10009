import type { ProcessSpec } from '../../local-cluster/process-spec.js';
import type { ProcessRow } from '../../local-cluster/state-file.js';
import { createTerminal } from '../../terminal/terminal.js';
import { UpView } from './up-view.js';

const row: ProcessRow = {
  name: 'producer-1',
  role: 'producer',
  nodeId: null,
  pid: 7,
  httpUrl: null,
  state: 'running',
  startToken: null,
};
const spec: ProcessSpec = {
  name: row.name,
  role: 'producer',
  nodeId: null,
  httpUrl: null,
  ports: [],
  args: [],
  env: {},
  readiness: { kind: 'socket', path: '' },
  startsAfter: [],
  stopStage: 0,
};

/** All that is printed of a cluster in `home` that forms, loses its producer and stops. */
function shown(home: string): string {
  const lines: string[] = [];
  const stream = { write: (text: string) => lines.push(text) > 0 };
  const never = new AbortController().signal;
  const context = {
    env: {},
    cwd: '/work',
    terminal: createTerminal({ NO_COLOR: '1' }, stream, stream),
    ask: null,
    nowUnixMs: () => 0,
    stopRequested: never,
    stopAtOnce: never,
  };
  const view = new UpView(context, { home, specs: [spec], gatewayUrl: 'http://127.0.0.1:8080' });
  view.allStarted([row]);
  view.ended(row, { code: null, signal: 'SIGKILL', isStopRequested: false }, []);
  view.bye();
  return lines.join('');
}

test.each([
  ['/work/.muster', '', 'muster up', 'muster up --fresh'],
  ['/work/second', ' --data second', 'muster up --data second', 'muster up --data second --fresh'],
  ['/work/my data', " --data 'my data'", "muster up --data 'my data'", "muster up --data 'my data' --fresh"],
])('commands shown for a cluster in %s mean that one', (home, where, again, anew) => {
  const text = shown(home);
  expect(text.match(/muster start producer-1.*?(?=  |\n|$)/gm)).toEqual(
    Array(2).fill(`muster start producer-1${where}`),
  );
  expect(text).toContain(`\`${again}\` resumes with this data, and \`${anew}\` starts with none.`);
  expect(text).toContain(where === '' ? 'why NODE | ps\n' : `why NODE | ps, each with${where}\n`);
});

test('once all members are well, it sends people to the page of the gateway', () => {
  expect(shown('/work/.muster')).toContain('  Open    http://127.0.0.1:8080\n');
});
