import fc from 'fast-check'
import ts from 'typescript'
import { expect, test } from 'vitest'
import { retainLines } from './retain-lines.ts'

/** Each `~` becomes a space or line breaks. Each `at()` is a call whose line is checked. */
const statements = [
  'const~a:~number~=~at()',
  'if~(at())~at()~;~else~at()',
  'at()~.b~.c(at(),~{~d:~at()~},~[at()~])',
  'function f<T>(~a: T,~b = at()~):~void~{~return (~<T>~at()~)~}',
  'function g()~{~return <any>~at()~}',
  'function* h()~{~yield <any>~at()~;~throw <any>~at()~}',
  'const i = async (~a: number~): Promise<~void~> =>~at()',
  `const j = \`a\n  b\${~at()~}\r\n\u2028\`~+~at()~+ "c\\\n d"`,
  '(~a as~number~)++',
  'interface K~{~a:~1~}',
  'enum L~{~A = at(),~B~}',
  'namespace M~{~export const a =~at()~}',
  'class N~{~a =~at()~;~constructor(private b:~number)~{~at()~}~async c()~{~await~at()~}~}',
  'try~{~at()~}~catch~{~at()~}~finally~{~at()~}',
  'switch (at())~{~case 1:~at()~;~default:~at()~}',
  'const o =~at()~?~/[/`]/.test(at())~:~at() /* a\n comment */~?.p',
]

const gap = fc.constantFrom(' ', ' ', '\n', '\r\n  ', '\n\n\n', ' // a comment\n')
const programs = fc
  .tuple(fc.shuffledSubarray(statements, { minLength: 1 }), fc.infiniteStream(gap))
  .map(([chosen, gaps]) => {
    let calls = 0
    const text = chosen.join(';~').replaceAll('~', () => gaps.next().value)
    return text.replaceAll('at()', () => `at(${calls++})`)
  })

function compiled(source: string, options: ts.CompilerOptions = {}) {
  const compilerOptions = {
    target: ts.ScriptTarget.ES2022,
    sourceMap: true,
    removeComments: true,
    ...options,
  }
  const { outputText, sourceMapText = '' } = ts.transpileModule(source, { compilerOptions })
  const output = outputText.replace(/\/\/# sourceMappingURL.*/, '')
  return { output, ...retainLines(ts, output, JSON.parse(sourceMapText).mappings) }
}

function syntaxTreeOf(code: string): unknown {
  const treeOf = (node: ts.Node): unknown => {
    const children: unknown[] = []
    node.forEachChild((child) => void children.push(treeOf(child)))
    return [node.kind, children.length > 0 ? children : Reflect.get(node, 'text')]
  }
  return ts.createSourceFile('a.js', code, ts.ScriptTarget.Latest).statements.map(treeOf)
}

function linesOfCalls(code: string): string[] {
  const lines = code.split(/\n|\u2028/)
  return lines.flatMap((line, index) =>
    (line.match(/\bat\(\s*\d*/g) ?? []).map((call) => `${call} ${index}`),
  )
}

test('the code means what it did, and each call is on the line of its source', () => {
  const property = fc.property(programs, (source) => {
    const { output, code, mappings } = compiled(source)
    expect(syntaxTreeOf(code)).toEqual(syntaxTreeOf(output))
    // Without its cast, an operand has to move up to its `return`, `yield` or `throw`.
    const mustMove = /<any>(?! at)|return \((?! <T> at)/.test(source)
    if (mustMove) expect(mappings).toBeDefined()
    else expect(linesOfCalls(code)).toEqual(linesOfCalls(source))
  })
  fc.assert(property, { seed: 1, numRuns: 200 })
})

test('a field that moves into the constructor gets a source map, and the code after it keeps its lines', () => {
  const source = 'class A {\n  constructor() {}\n  b() {\n    at(0)\n  }\n  c = moved()\n}\nat(1)'
  const { code, mappings } = compiled(source, { useDefineForClassFields: false })
  expect(linesOfCalls(code)).toEqual(linesOfCalls(source))
  expect(mappings).toBeDefined()
  expect(compiled(source).mappings).toBeUndefined()
})
