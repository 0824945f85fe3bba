import { test } from 'vitest'
import { campaignVariants } from '../../../experiments/campaign.ts'
import { checkHunt } from '../../../experiments/testing/check-hunt.ts'

const bugs = campaignVariants().filter(({ variant }) => /^snow(ball|man)\+/.test(variant))

test.each(bugs)('chaos finds $variant', ({ variant }) => {
  checkHunt(variant)
})
