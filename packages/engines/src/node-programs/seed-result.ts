import { firstViolation, type TestReport } from '@quorate/core/maelstrom'

/** What is kept of each seed. A search has too many for their whole reports. */
export interface SeedResult extends Pick<TestReport, 'seed' | 'verdict' | 'sometimes'> {
  /** The first property that did not hold, and why. */
  readonly property: string | undefined
  readonly detail: string | undefined
  readonly traceHash: string
  readonly wallSeconds: number
}

export function seedResultOf(report: TestReport, traceHash: string, startMs: number): SeedResult {
  const { seed, verdict, sometimes, properties } = report
  const { name: property, detail } =
    firstViolation(report) ?? properties.find((one) => one.verdict !== 'held' && one.detail) ?? {}
  const wallSeconds = (performance.now() - startMs) / 1000
  return { seed, verdict, sometimes, property, detail, traceHash, wallSeconds }
}
