import { expect, test } from 'vitest'
import { CaptionedRun } from '../../testing/captioned-run.ts'

function captionWith(protocol: string, fault: string): string {
  return new CaptionedRun({ protocol, nodes: 10, faults: [fault] }).until(4_500).now
}

test.for(['snowball', 'snowman'])('the caption of %s explains a stall', (protocol) => {
  // docs/reference/built-in-protocols.md gives 394 polls for this case.
  expect(captionWith(protocol, 'crash:8,9@0s')).toMatch(
    /^Polls keep failing: 20% of the stake does not answer\. At most 81% .* about 390 polls/,
  )
  expect(captionWith(protocol, 'crash:7,8,9@0s')).toMatch(/30% .* over a million polls/)
  expect(captionWith(protocol, 'isolate:3@0s')).toMatch(
    /^Node 3’s polls keep failing: it cannot reach 90% of the stake\. Less than 1%/,
  )
})

test('a tenth of the stake offline is no stall', () => {
  const run = new CaptionedRun({ protocol: 'snowball', nodes: 10, faults: ['crash:9@0s'] })
  expect(run.until().captions.filter(({ title }) => title.includes('failing'))).toEqual([])
})
