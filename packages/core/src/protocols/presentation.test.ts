import { expect, test } from 'vitest'
import { campaignScenario } from '../experiments/index.ts'
import { catalogue } from './catalogue.ts'
import { CaptionedRun } from './testing/captioned-run.ts'

/** So much fits beside a node, on a cell, in a line and in the sentence above the picture. */
const most = { role: 24, message: 100, title: 70, reason: 260 }

test.each(catalogue.filter(({ presentation }) => presentation !== undefined))(
  '$name says what fits the page, in whole sentences, whatever happens',
  ({ name }) => {
    const run = new CaptionedRun(campaignScenario(name, 1)).until(5_000)
    for (const { title, reason } of run.sentences) {
      expect(title).toMatch(/^[A-Z].*\.$/)
      expect(reason).toMatch(/^[A-Z].*\.$/)
      expect(`${title} ${reason}`).not.toMatch(/undefined|NaN|\bnull\b| {2}|\.\./)
      expect(title.length).toBeLessThanOrEqual(most.title)
      expect(reason.length).toBeLessThanOrEqual(most.reason)
    }
    for (const { text } of run.messages.values()) {
      expect(text).toMatch(/^[a-z]/)
      expect(text).not.toMatch(/undefined|NaN|\.$/)
      expect(text.length).toBeLessThanOrEqual(most.message)
    }
    for (const { role } of run.glances.values()) {
      expect(role.length).toBeLessThanOrEqual(most.role)
    }
  },
)
