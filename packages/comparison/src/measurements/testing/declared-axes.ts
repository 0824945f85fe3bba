import { catalogue } from '@quorate/protocols/catalogue'
import { describe, expect, test } from 'vitest'
import { compared } from '../comparison.ts'
import { defaultComparison } from '../comparison-settings.ts'

const comparable = catalogue.filter(({ shape }) => shape === 'log' || shape === 'chain')

/** One of each shape: a log and a chain. */
export const sampleProtocols = comparable.filter(({ name }) => ['hotstuff', 'praos'].includes(name))

export const otherProtocols = comparable.filter((protocol) => !sampleProtocols.includes(protocol))

/** Tests that each protocol behaves in a comparison as its design axes say. */
export function testDeclaredAxes(protocols: typeof comparable): void {
  describe('what is measured agrees with the declared axes', () => {
    test.each(protocols)('$name', ({ name, axes, shape }) => {
      const column = compared(name, { ...defaultComparison, clients: [16] })
      const { evenSplit, offline, inclusionMs, latencyMs } = column
      expect(column.because).toBeUndefined()
      const forks = evenSplit.sidesIncluding === 2 && evenSplit.undoneBlocks > 0
      expect([forks, evenSplit.sidesFinalising]).toEqual(
        { halts: [false, 0], forks: [true, 2], 'forks, finality halts': [true, 0] }[
          axes?.evenSplit ?? 'halts'
        ],
      )
      expect(offline.finalises).toBe(
        axes?.agreement === 'majority quorum' || axes?.agreement === 'heaviest chain',
      )
      expect(inclusionMs.p50 < latencyMs.p50).toBe(shape === 'chain')
      expect(column.busiestNodeBytes).toBeGreaterThan(0)
    })
  })
}
