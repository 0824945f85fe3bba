import { expect, test } from 'vitest'
import { lastErrorOf } from './last-error.ts'

const frames =
  '    at check (/app/node_modules/zod/index.js:1:1)\n    at file:///app/config.ts:2:9\n'

test.for<[string, string, string, string?]>([
  [
    'a message of several lines',
    `ZodError: [\n  {\n    "path": ["KV_URL"]\n  }\n]\n${frames}\nNode.js v24.0.0\n`,
    'ZodError: [ { "path": ["KV_URL"] } ]',
    'config.ts:2',
  ],
  [
    "NestJS's logger",
    `\u001b[31m[Nest] 1  - \u001b[39m ERROR [ExceptionHandler] UnknownException [Error]: No Storage.\n\nSee the docs.\n${frames}`,
    'UnknownException [Error]: No Storage. See the docs.',
    'config.ts:2',
  ],
  [
    'a warning that the program has survived',
    `Error: Cannot find module 'metrics'\nRequire stack:\n- /app/main.js\n${frames}the lock is held\n`,
    'the lock is held',
  ],
  [
    'Python',
    'Traceback (most recent call last):\n  File "/app/main.py", line 3, in <module>\n    f()\nKeyError: 1\n',
    'KeyError: 1',
    'main.py:3',
  ],
  [
    'the cause of a failed fetch',
    '[TypeError: fetch failed] {\n  [cause]: Error: connect ECONNREFUSED 127.0.0.1:9200\n}\n\nNode.js v24.0.0\n',
    'TypeError: fetch failed: connect ECONNREFUSED 127.0.0.1:9200',
  ],
  ['a table of settings', '=====\n Missing:\n    KV_URL: undefined\n=====\n', 'KV_URL: undefined'],
  [
    'an error event without a listener',
    `Error: connect ECONNREFUSED 127.0.0.1:5432\n${frames}Emitted 'error' event on Socket instance at:\n${frames}\nNode.js v24.0.0\n`,
    'Error: connect ECONNREFUSED 127.0.0.1:5432',
    'config.ts:2',
  ],
  ['an empty log', '', ''],
])('%s', ([, log, text, location]) => {
  expect(lastErrorOf(log)).toMatchObject({ text, location })
})
