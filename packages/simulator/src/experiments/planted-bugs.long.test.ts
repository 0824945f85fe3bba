import { test } from 'vitest'
import { campaignVariants } from './campaign.ts'
import { checkHunt } from './testing/check-hunt.ts'

const planted = campaignVariants().filter((known) => known.planted)

test.each(planted)('$variant is detected as a violation of an expected property', ({ variant }) => {
  checkHunt(variant)
})
