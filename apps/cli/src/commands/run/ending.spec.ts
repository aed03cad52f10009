import { endingOf } from './ending.js';

const NODE =
  '/app/main.js:1\nthrow new Error(hunter2)\n^\n\nError: no URL\n    at main.js:1:7 {\n  code: 1\n}\n\nNode.js v24.1.0\nnpm error code 1\n';
const PYTHON =
  'started\r\nTraceback (most recent call last):\r\n  File "a.py", line 1\r\n\u001B[31mValueError: password=hunter2\u001B[0m\r\n';

test.each([
  [1, NODE, false, { cause: 'exit', code: 1, stderr: 'Error: no URL' }],
  [1, PYTHON, false, { stderr: 'ValueError: password=…' }],
  [
    1,
    'Error: Failed query: call a($1)\nparams: Ada\nLondon\n    at a.js:1:1',
    false,
    { stderr: 'Error: Failed query: [SQL]' },
  ],
  [2, 'a\nb\nc\nd', true, { cause: 'exit', stderr: 'b | c | d' }],
  [
    134,
    'FATAL ERROR: Reached heap limit Allocation failed - JavaScript heap out of memory\n 1: 0x1',
    false,
    { cause: 'heap' },
  ],
  [137, '', true, { cause: 'oom' }],
  [137, '', false, { cause: 'exit', signal: 'SIGKILL', stderr: '' }],
])('exit code %d after %j, OOM kill %s', (code, stderr, wasOomKill, ending) => {
  expect(endingOf({ code, stderr, wasOomKill })).toMatchObject(ending);
});
