import { expect, test } from 'vitest'
import { CaptionedRun } from '../../testing/captioned-run.ts'

test('the captions distinguish correct from wrong suspicions', () => {
  const run = new CaptionedRun({
    protocol: 'failure-detector',
    seed: 1,
    faults: ['crash:2@1s', 'partition:0,1|3,4@3s+1s', 'delay:300ms@6s+1s'],
    for: '9s',
  }).until()
  expect(run.summaries.get(0)?.role).toBe('suspects 2')
  expect(run.captions.map(({ title, reason }) => `${title} ${reason}`)).toMatchInlineSnapshot(`
    [
      "Nobody is suspected. Every process sends heartbeats to all the others.",
      "Process 2 crashed, and not everyone has noticed yet. The others suspect it once it has been silent for longer than their timeout.",
      "Process 2 crashed, and everyone has noticed. Every live process suspects it, and nobody else is suspected.",
      "Each side suspects the other. The network is partitioned, and a timeout cannot distinguish a crashed process from an unreachable one.",
      "Some processes are wrongly suspected. A timeout cannot distinguish a slow process from a crashed one. A process that sends another heartbeat is trusted again, with a longer timeout.",
      "Process 2 crashed, and everyone has noticed. Every live process suspects it, and nobody else is suspected.",
      "Some processes are wrongly suspected. A timeout cannot distinguish a slow process from a crashed one. A process that sends another heartbeat is trusted again, with a longer timeout.",
      "Process 2 crashed, and everyone has noticed. Every live process suspects it, and nobody else is suspected.",
    ]
  `)
})
