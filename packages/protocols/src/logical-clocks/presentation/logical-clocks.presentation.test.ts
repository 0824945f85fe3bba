import { expect, test } from 'vitest'
import { CaptionedRun } from '../../testing/captioned-run.ts'

test.each(['lamport-clocks', 'vector-clocks'])(
  '%s keep one caption while there is no fault',
  (protocol) => {
    const run = new CaptionedRun({
      protocol,
      seed: 1,
      faults: ['partition:0,1|2,3@1s+1s'],
      for: '3s',
    })
    run.until()
    expect(run.captions.map(({ atMicros, title }) => [atMicros / 1000, title])).toEqual([
      [0, expect.stringMatching(/^Each process counts/)],
      [1_000, 'The network is partitioned.'],
      [2_000, expect.stringMatching(/^Each process counts/)],
    ])
  },
)
