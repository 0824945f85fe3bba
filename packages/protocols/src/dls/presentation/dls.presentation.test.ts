import { expect, test } from 'vitest'
import { CaptionedRun } from '../../testing/captioned-run.ts'

test('the captions describe each phase and its coordinator', () => {
  const run = new CaptionedRun({ protocol: 'dls', seed: 1, byzantine: ['0=silent'] })
  run.until(125)
  expect(run.summaries.get(1)).toMatchObject({
    status: 'leader',
    tally: { what: 'locks', needed: 3 },
    value: 'value 0',
  })
  run.until()
  expect(run.captions.map(({ title, reason }) => `${title} ${reason}`)).toMatchInlineSnapshot(`
    [
      "Nobody has a value yet. The processors wait for their clients.",
      "Processor 0 coordinates phase 1. It is Byzantine, so the phase may fail. The next phase has a different coordinator.",
      "Processor 1 coordinates phase 2. Each processor sends it a list of acceptable values.",
      "Processor 1 coordinates phase 2. No value is known to be acceptable to three of four, so it proposes nothing.",
      "Processor 1 coordinates phase 2. Since three of four can accept value 0, it asks everyone to lock that value, and decides once enough have done so.",
      "Decided: value 0. The others accept it once it has enough signatures that one must be from an honest processor.",
      "Decided: value 0. Every honest processor that is up knows it.",
    ]
  `)
})
