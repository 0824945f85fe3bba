import type { PropertyReport, Verdict } from './report.ts'
import type { Scenario } from './scenario.ts'

/**
 * Whether a run showed what its scenario expects: the verdict, and if a property is named, the
 * verdict on that property.
 */
export function isAsExpected(
  expect: NonNullable<Scenario['expect']>,
  verdict: Verdict,
  properties: readonly PropertyReport[],
): boolean {
  if (expect.verdict === 'violated') {
    const broken = properties.filter(({ witness }) => witness)
    return broken.some(({ name }) => name === (expect.property ?? name))
  }
  if (verdict !== expect.verdict) return false
  if (expect.property === undefined) return true
  const property = properties.find(({ name }) => name === expect.property)
  // Some properties, such as assertions, are reported only if they are broken. Without a report
  // they hold.
  return verdict === 'held' ? (property?.held ?? true) : property?.undecided !== undefined
}
