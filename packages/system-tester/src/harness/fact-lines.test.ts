import { expect, test } from 'vitest'
import { factIn, factMarker } from './fact-lines.ts'

test.each([
  ['12:00 [quorate] applied 1 aa', 'applied 1 aa'],
  ['{"level":"info","msg":"[quorate] applied 1 aa","node":"n1"}', 'applied 1 aa'],
  ['{"file":"a\\"b","msg":"raft: [quorate] leader 7\\n","node":"n1"}', 'leader 7'],
  ['level=INFO msg="[quorate] leader 7" node=n1', 'leader 7'],
  ["{ msg: '[quorate] applied 1 aa', node: 'n1' }", 'applied 1 aa'],
  ['\u001b[32m[quorate] leader 7\u001b[0m', 'leader 7'],
  ['INFO\t[quorate] leader 7\t{"node": "n1"}', 'leader 7'],
  ['[quorate] applied 1 {"a":1}', 'applied 1 {"a":1}'],
  ['"n1" [quorate] always true "x" is set', 'always true "x" is set'],
])('%j has the fact %j', (line, fact) => {
  const [before = '', after = ''] = line.split(factMarker)
  expect(factIn(before, after)).toBe(fact)
})
