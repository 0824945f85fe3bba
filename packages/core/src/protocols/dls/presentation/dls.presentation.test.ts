import { expect, test } from 'vitest'
import { CaptionedRun } from '../../testing/captioned-run.ts'

test('the captions describe each phase and its coordinator', () => {
  const run = new CaptionedRun({ protocol: 'dls', seed: 1, byzantine: ['0=silent'] })
  run.until(125)
  expect(run.glances.get(1)).toMatchObject({
    standing: 'leads',
    tally: { what: 'locks', needed: 3 },
    value: 'value 0',
  })
  run.until()
  expect(run.sentences.map(({ title, reason }) => `${title} ${reason}`)).toMatchInlineSnapshot(`
    [
      "Nobody has a value yet. The processors wait for their clients.",
      "Phase 1 belongs to processor 0. It is a liar, so the phase may fail. The next phase has a different coordinator.",
      "Phase 2 belongs to processor 1. Each processor sends it a list of acceptable values.",
      "Phase 2 belongs to processor 1. It has not heard of a value that three of four could accept, so it proposes nothing.",
      "Phase 2 belongs to processor 1. As three of four could accept value 0, it asks all to lock that, and decides once enough have.",
      "Decided: value 0. The others accept it once it has enough signatures that one must be from an honest processor.",
      "Decided: value 0. Every honest processor that is up knows it.",
    ]
  `)
})
