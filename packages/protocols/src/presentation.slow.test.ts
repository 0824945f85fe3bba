import { campaignScenario, Experiment, planOf } from '@quorate/simulator/experiments'
import { expect, test } from 'vitest'
import { catalogue } from './catalogue.ts'
import { CaptionedRun } from './testing/captioned-run.ts'

/** The longest texts that fit in the lab's layout. */
const maxLength = { role: 24, message: 100, title: 70, reason: 260 }

test.each(catalogue.filter(({ presentation }) => presentation !== undefined))(
  '$name has captions that are whole sentences and fit the page',
  ({ name }) => {
    const run = new CaptionedRun(campaignScenario(name, 1)).until(5_000)
    for (const { title, reason } of run.captions) {
      expect(title).toMatch(/^[A-Z].*\.$/)
      expect(reason).toMatch(/^[A-Z].*\.$/)
      expect(`${title} ${reason}`).not.toMatch(/undefined|NaN|\bnull\b| {2}|\.\./)
      expect(title.length).toBeLessThanOrEqual(maxLength.title)
      expect(reason.length).toBeLessThanOrEqual(maxLength.reason)
    }
    for (const { text } of run.messages.values()) {
      expect(text).toMatch(/^[a-z]/)
      expect(text).not.toMatch(/undefined|NaN|\.$/)
      expect(text.length).toBeLessThanOrEqual(maxLength.message)
    }
    for (const { role } of run.summaries.values()) {
      expect(role.length).toBeLessThanOrEqual(maxLength.role)
    }
  },
)

test('the narration is the title of the caption, for the faults that are known', () => {
  const { world: simulator, plan } = new Experiment(planOf({ protocol: 'raft', nodes: 3, seed: 1 }))
  simulator.advance(2_000_000)
  const { protocol } = plan
  const live = simulator.alive()
  const leader = [...live].filter(([, node]) => protocol.roleOf(node) === 'leader')
  const lost = 'The leader has lost its majority.'
  expect(protocol.narrate(live)).toMatch(/^Server \d leads term \d+\.$/)
  expect(protocol.narrate(live, { sides: [[0], [1], [2]] })).toBe(lost)
  expect(protocol.narrate(new Map(leader))).toBe(lost)
  expect(protocol.narrate(new Map())).toBe('Every server is down.')
})
