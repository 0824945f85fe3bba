import type { Scenario } from '@quorate/simulator/experiments'
import { expect, test } from 'vitest'
import { CaptionedRun } from '../../testing/captioned-run.ts'

const cases: [string, Scenario][] = [
  ['A quorum of finalize messages then commits the block.', { protocol: 'simplex' }],
  [
    'View 2 may be nullified. Its leader, node 2, is down.',
    { protocol: 'simplex', faults: ['crash:2@0s'] },
  ],
  [
    'The views of node 2 time out and are nullified',
    { protocol: 'simplex', faults: ['crash:2@0s'] },
  ],
  ['No quorum is reachable.', { protocol: 'simplex', faults: ['partition:0,1|2,3@0s'] }],
  ['Leader 1 equivocates.', { protocol: 'minimmit', byzantine: ['1=splits-votes'] }],
  [
    'Views can end, but no block can become final. A commit needs five of six nodes',
    { protocol: 'minimmit', faults: ['partition:0,1,2|3,4,5@0s'] },
  ],
]

test.each(cases)('a caption says: %s', (expected, scenario) => {
  const { captions } = new CaptionedRun({ ...scenario, network: 'wan' }).until(3_000)
  expect(captions.map(({ title, reason }) => `${title} ${reason}`).join('\n')).toContain(expected)
})
