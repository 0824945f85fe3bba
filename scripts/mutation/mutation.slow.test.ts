import { describe, expect, test } from 'vitest'
import { unreachedBranches } from './coverage.ts'
import { mutantsOf, sampleOf, withCounters } from './mutants.ts'
import { sourceFilesOf } from './source-files.ts'
import { measureBaseline, testMutant } from './workers.ts'

const text = 'export const f = (a: number, b: boolean) => {\n  return a > 1 && b && a < 9\n}\n'

describe('mutants', () => {
  test('replace the text that they name, and keep the precedence of operators', async () => {
    const mutants = await mutantsOf([{ path: 'f.ts', text }])
    const lines = mutants.map(
      ({ start, end, replacement }) =>
        (text.slice(0, start) + replacement + text.slice(end)).split('\n')[1],
    )
    expect(lines).toContain('  return a >= 1 && b && a < 9')
    expect(lines).toContain('  return (a > 1 || b) && a < 9')
  })

  test('are sampled by the seed, and an edit elsewhere keeps the sample', async () => {
    const idsOf = async (source: string, seed: number) =>
      sampleOf(await mutantsOf([{ path: 'f.ts', text: source }]), 4, seed).map(({ id }) => id)
    const ids = await idsOf(text, 1)
    expect(ids).toHaveLength(4)
    expect(await idsOf(`// A comment.\n${text}`, 1)).toEqual(ids)
    expect(await idsOf(text, 2)).not.toEqual(ids)
  })

  test('are generated in a protocol’s class and its parts, not in its checkers', () => {
    const names = sourceFilesOf('Raft').map(({ path }) => path.split('/').at(-1))
    expect(names).toEqual(expect.arrayContaining(['raft.ts', 'log.ts', 'reads.ts', 'quorum.ts']))
    expect(names.join()).not.toMatch(/invariants|mutants|worlds/)
  })
})

test('a branch that was never executed is listed with its line', () => {
  const source = 'a()\nif (b) {\n  c()\n}\n'
  const ranges = [
    { startOffset: 0, endOffset: source.length, count: 1 },
    { startOffset: source.indexOf('{'), endOffset: source.indexOf('}') + 1, count: 0 },
  ]
  const functions = [{ functionName: '', isBlockCoverage: true, ranges }]
  expect(unreachedBranches({ path: 'f.ts', text: source }, functions)).toEqual([
    { path: 'f.ts', line: 2, text: '{\n  c()\n}' },
  ])
})

test('the searches kill a mutant that breaks a protocol, and a change without effect survives', {
  tags: 'long',
}, async () => {
  const protocol = 'lamport-clocks'
  const files = sourceFilesOf('LamportClocks')
  const mutants = await mutantsOf(files)
  const wrong = mutants.find(({ replacement }) => replacement.startsWith('Math.min'))
  if (!wrong) throw new Error('the clock takes no maximum')
  const baseline = await measureBaseline({
    protocol,
    runs: 3,
    source: await withCounters(files, [wrong]),
  })
  const searches = baseline.filter(({ reaches }) => reaches.includes(wrong.id))
  // Every search delivers a message, also after V8 has optimised that code.
  expect(searches).toEqual(baseline)
  const resultOf = (replacement: string) =>
    testMutant({ protocol, mutant: { ...wrong, replacement }, searches, budgetSeconds: 60 })
  expect(await resultOf(wrong.replacement)).toMatchObject({ status: 'killed', by: 'check' })
  expect(await resultOf(wrong.original)).toEqual({ status: 'survived', differs: false })
})
