import { expect, test } from 'vitest'
import { CaptionedRun } from '../../testing/captioned-run.ts'

test('a run tells knowledge from mistakes', () => {
  const run = new CaptionedRun({
    protocol: 'failure-detector',
    seed: 1,
    faults: ['crash:2@1s', 'partition:0,1|3,4@3s+1s', 'delay:300ms@6s+1s'],
    for: '9s',
  }).until()
  expect(run.glances.get(0)?.role).toBe('suspects 2')
  expect(run.sentences.map(({ title, reason }) => `${title} ${reason}`)).toMatchInlineSnapshot(`
    [
      "Nobody is suspected. Every process says again and again that it is alive, and the others listen.",
      "Process 2 crashed, and not all know it yet. The others suspect it once it has been silent for longer than their time-out.",
      "Process 2 crashed, and all know it. Whoever is up suspects it, and nobody else is suspected.",
      "Each side takes the other for dead. The network is cut, and silence does not tell a crashed process from one that cannot be heard.",
      "Some are suspected wrongly. Silence does not tell a slow process from a crashed one. Whoever is heard again is trusted again, and given more time.",
      "Process 2 crashed, and all know it. Whoever is up suspects it, and nobody else is suspected.",
      "Some are suspected wrongly. Silence does not tell a slow process from a crashed one. Whoever is heard again is trusted again, and given more time.",
      "Process 2 crashed, and all know it. Whoever is up suspects it, and nobody else is suspected.",
    ]
  `)
})
