import { expect, test } from 'vitest'
import { endOfLog } from './end-of-log.ts'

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
  ['a table of settings', '=====\n Missing:\n    KV_URL: undefined\n=====\n', 'KV_URL: undefined'],
  [
    'a syntax error',
    'file:///app/main.mjs:4\nlet a = (;\n         ^\n\nSyntaxError: Unexpected token\n    at compile (node:internal/modules/esm/utils:1:1)\n\nNode.js v24.0.0\n',
    'SyntaxError: Unexpected token',
    'main.mjs:4',
  ],
  ['an empty log', '', ''],
])('%s', ([, log, text, location]) => {
  expect(endOfLog(log)).toMatchObject({ text, location })
})
