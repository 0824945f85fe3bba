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

test.each(honest)('%s holds under chaos for every seed', (variant) => {
  for (let seed = 1; seed <= 20; seed++) {
    const { verdict, because, replay, metrics } = campaignRun(variant, seed)
    expect(verdict, `${because}: ${replay}`).toBe('held')
    expect(metrics.events).toBeGreaterThan(20)
  }
})

// One bug per protocol. `planted-bugs.long.test.ts` tests all of them.
test.each(firstOfEach(planted))(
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
