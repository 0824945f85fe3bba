import { longUnless } from '@quorate/primitives/testing/long-tier'
import { scaled } from '@quorate/primitives/testing/scaled'
import { expect, test } from 'vitest'
import { campaignRun, campaignScenario, campaignVariants } from './campaign.ts'
import { checkHunt } from './testing/check-hunt.ts'

const variants = campaignVariants()
const honest = variants.filter(({ planted }) => !planted).map(({ variant }) => variant)
const planted = variants.filter((known) => known.planted).map(({ variant }) => variant)

test('a seed always generates the same scenario, and different seeds generate different ones', () => {
  for (const variant of honest) {
    expect(campaignScenario(variant, 1)).toEqual(campaignScenario(variant, 1))
    expect(campaignScenario(variant, 2)).not.toEqual({ ...campaignScenario(variant, 1), seed: 2 })
  }
})

for (const [first, last] of [
  [1, 4],
  [5, scaled(10)],
] as const)
  test.each(honest)(
    `%s holds under chaos, which stays within its assumptions: seeds ${first} to ${last}`,
    longUnless(first === 1),
    (variant) => {
      for (let seed = first; seed <= last; seed++) {
        const { verdict, because, replay, metrics, outside } = campaignRun(variant, seed)
        expect(verdict, `${because}: ${replay}`).toBe('held')
        expect(outside, replay).toBeUndefined()
        expect(metrics.events).toBeGreaterThan(20)
      }
    },
  )

// One bug per protocol. `planted-bugs.long.test.ts` tests all of them.
// Mysticeti's first bug needs a very long run, so only the long tier searches for it.
test.each(firstOfEach(planted.filter((variant) => variant !== 'mysticeti+jumps-rounds')))(
  '%s is detected as a violation of an expected property',
  (variant) => {
    checkHunt(variant)
  },
)

function firstOfEach(variants: readonly string[]): string[] {
  const protocolOf = (variant: string) => variant.split('+')[0]
  return variants.filter(
    (variant, index) => protocolOf(variant) !== protocolOf(variants[index - 1] ?? ''),
  )
}
