import { expect, test } from 'vitest'
import { CaptionedRun } from '../../testing/captioned-run.ts'
import type { BenOr } from '../ben-or.ts'
import { benOrPresentation } from './ben-or.presentation.ts'

const captionsOf = (run: CaptionedRun) =>
  run.until().captions.map((caption) => `${caption.title} ${caption.reason}`)

test('the captions show how coin tosses break a tie', () => {
  const run = new CaptionedRun({ protocol: 'ben-or', nodes: 7, seed: 1 })
  run.until(4)
  const node = run.experiment.world.alive().get(0) as BenOr
  expect(benOrPresentation.votes?.(node)[0]?.phases.map(({ said }) => said)).toMatchInlineSnapshot(`
    [
      [
        "0",
        "0",
        "1",
      ],
      [],
      [
        undefined,
      ],
    ]
  `)
  expect(captionsOf(run)).toMatchInlineSnapshot(`
    [
      "The nodes are starting. Each waits for a client to propose 0 or 1.",
      "The nodes are split. Some hold 0 and some hold 1. A node that sees no majority tosses a coin, until enough coins match.",
      "A node saw a majority for 1. Nodes that receive its proposal adopt 1. The others toss a coin.",
      "The nodes are split. Some hold 0 and some hold 1. A node that sees no majority tosses a coin, until enough coins match.",
      "All nodes hold 1. A node proposes it once a majority reports it, and enough proposals decide it.",
      "A node saw a majority for 1. Nodes that receive its proposal adopt 1. The others toss a coin.",
      "Decided: 1. One node has received enough proposals to decide. All the others will decide by the next round.",
      "Decided: 1. Every honest node that is up knows it.",
    ]
  `)
})

test('the caption reports that too few nodes are up', () => {
  const faults = ['crash:0,1,2@1ms']
  const run = new CaptionedRun({ protocol: 'ben-or', nodes: 5, seed: 1, for: '1s', faults })
  expect(captionsOf(run).at(-1)).toBe(
    'Too many nodes are down. Each waits for three of five in every step, and crashed nodes do not recover.',
  )
})

test('the Byzantine variant has the same captions, and ignores Byzantine nodes', () => {
  const run = new CaptionedRun({ protocol: 'ben-or-byzantine', seed: 1, byzantine: ['5=balances'] })
  expect(captionsOf(run)).toMatchInlineSnapshot(`
    [
      "The nodes are starting. Each waits for a client to propose 0 or 1.",
      "A node saw a majority for 0. Nodes that receive its proposal adopt 0. The others toss a coin.",
      "Decided: 0. One node has received enough proposals to decide. All the others will decide by the next round.",
      "Decided: 0. Every honest node that is up knows it.",
    ]
  `)
})
