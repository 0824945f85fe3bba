import { rosenfeldProbability } from '@quorate/protocols/nakamoto/presentation/reversal-risk'
import { expect, test } from 'vitest'
import { doubleSpend } from './double-spend.ts'
import { nakamotoProbability } from './double-spend-formulas.ts'
import { measureDoubleSpend } from './double-spend-measurement.ts'

test('the simulation agrees with Rosenfeld, and not with Nakamoto, if attacks rarely succeed', () => {
  const exact = rosenfeldProbability(0.1, 6)
  const measured = measureDoubleSpend(0.1, 6, exact, 400)
  expect(measured.simulatedShare).toBe(0.55)
  expect(Math.abs(measured.probability - exact)).toBeLessThan(4 * measured.standardError)
  const short = measured.probability - nakamotoProbability(0.1, 6)
  expect(short).toBeGreaterThan(4 * measured.standardError)
})

test('every published value has a row, and a curve beside the measurements', () => {
  const names = new Set<string>()
  const rows = doubleSpend.run('quick', () => {})
  for (const { name, agrees, runs, tolerance, how } of rows) {
    expect(names.has(name), name).toBe(false)
    names.add(name)
    expect(agrees, name).toBe(true)
    expect(runs).toBeGreaterThan(0)
    expect(tolerance.length * how.length).toBeGreaterThan(0)
  }
  expect(rows.filter(({ name }) => name.startsWith('Nakamoto'))).toHaveLength(29)
  expect(rows.filter(({ name }) => name.startsWith('Rosenfeld'))).toHaveLength(16)
  const series = doubleSpend.plot?.series(rows) ?? []
  expect(series.map(({ name }) => name)).toContain('simulated, q = 0.3')
  expect(series.every(({ points }) => points.length >= 2)).toBe(true)
})
