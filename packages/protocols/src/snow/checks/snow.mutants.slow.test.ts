import { campaignVariants } from '@quorate/simulator/experiments/campaign'
import { checkHunt } from '@quorate/simulator/experiments/testing/check-hunt'
import { test } from 'vitest'

const bugs = campaignVariants().filter(({ variant }) => /^snow(ball|man)\+/.test(variant))

test.each(bugs)('chaos finds $variant', ({ variant }) => {
  checkHunt(variant)
})
