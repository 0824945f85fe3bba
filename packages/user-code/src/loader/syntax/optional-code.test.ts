import { expect, test } from 'vitest'
import { factsOf, functionsIn } from './cached-facts.ts'
import type { Purpose } from './optional-code.ts'
import { covers } from './syntax-tree.ts'

/** For each line of a function's body, the words of which one has to run. */
function requiredWords(purpose: Purpose, body: readonly string[]): string[] {
  const source = ['method(state) {', ...body, '}'].join('\n')
  const code = `({${source}})`
  const optional = functionsIn(code, source).flatMap((one) => one.optional[purpose])
  const lines = code.split('\n').map((): string[] => [])
  for (const word of factsOf(code).words.filter((one) => !covers(optional, one)))
    lines[code.slice(0, word).split('\n').length - 1]?.push(
      /^\w*/.exec(code.slice(word))?.[0] ?? '',
    )
  return lines.slice(1, -1).map((words) => words.join(' ').trim())
}

test.for<[string, string[], string[]]>([
  ['a branch on the line of its if', ['if (a) state.b = f(c)'], ['state b f c']],
  ['a guard', ['if (a) return', 'if (b) continue'], ['if a', 'if b']],
  ['a report on the line of its if', ["if (f(a)) return 'no'", 'b()'], ['if f a', 'b']],
  ['a report on its own line', ['b()', 'if (a)', '  return describe(a)'], ['b', 'if a', '']],
  [
    'a block that prepares a report',
    ['if (a) {', '  const b = f(a)', '  return {', '    message: b,', '  }', '}', 'c()'],
    ['if a', '', '', '', '', '', 'c'],
  ],
  [
    'a report after the last guard',
    ['if (a) return undefined', 'const b = f(a)', "return 'no ' +", '  b'],
    ['if a', '', '', ''],
  ],
  [
    'a return that tests',
    ['if (a) return', 'const b = f(a)', 'return b', "  ? 'no'", '  : undefined'],
    ['if a', 'const b f a', 'return', '', ''],
  ],
  ['a sentence in a variable', ["if (a) problem = 'it is wrong'"], ['if a']],
  ['a quote in a regular expression', ["a(/'/)", "if (b) return 'no'"], ['a', 'if b']],
  ['a keyword in a string or a comment', ["a('return') // return", 'b()'], ['a', 'b']],
])('the code of a monitor that has to run: %s', ([, body, words]) => {
  expect(requiredWords('reports', body)).toEqual(words)
})

test('each answer of a model has to run, but not an exception', () => {
  const body = ['if (a) return [state, b]', 'if (c) return undefined', 'if (d) throw new Error(e)']
  expect(requiredWords('answers', body)).toEqual(['return state b', 'return undefined', 'if d'])
})

test('the test of a goal has to run, but not its guard', () => {
  const body = ['if (!a) return false', 'return a.b']
  expect(requiredWords('tests', body)).toEqual(['if a', 'return a b'])
})
