import { expect, test } from 'vitest'
import { CaptionedRun } from '../../testing/captioned-run.ts'
import type { BenOr } from '../ben-or.ts'
import { benOrPresentation } from './ben-or.presentation.ts'

const storyOf = (run: CaptionedRun) =>
  run.until().sentences.map((told) => `${told.title} ${told.reason}`)

test('a run tells how coins end a tie', () => {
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
  expect(storyOf(run)).toMatchInlineSnapshot(`
    [
      "The nodes begin. Each waits for a client that proposes 0 or 1 to it.",
      "The nodes are split. Some hold 0, some 1. Whoever sees no majority tosses a coin, until enough coins fall alike.",
      "A majority for 1 was seen. Whoever hears of it takes 1 over. Those who do not hear of it toss a coin.",
      "The nodes are split. Some hold 0, some 1. Whoever sees no majority tosses a coin, until enough coins fall alike.",
      "All hold 1. Whoever hears it from a majority proposes it, and with enough proposals it is decided.",
      "A majority for 1 was seen. Whoever hears of it takes 1 over. Those who do not hear of it toss a coin.",
      "Decided: 1. One node has seen enough proposals to be sure. All others must follow in the next round.",
      "Decided: 1. Every honest node that is up knows it.",
    ]
  `)
})

test('a run tells that too few nodes are left', () => {
  const faults = ['crash:0,1,2@1ms']
  const run = new CaptionedRun({ protocol: 'ben-or', nodes: 5, seed: 1, for: '1s', faults })
  expect(storyOf(run).at(-1)).toBe(
    'Too many nodes are down. Each waits for three of five in every step, and they do not come back.',
  )
})

test('the Byzantine protocol looks alike, and its byzantine do not count', () => {
  const run = new CaptionedRun({ protocol: 'ben-or-byzantine', seed: 1, byzantine: ['5=balances'] })
  expect(storyOf(run)).toMatchInlineSnapshot(`
    [
      "The nodes begin. Each waits for a client that proposes 0 or 1 to it.",
      "A majority for 0 was seen. Whoever hears of it takes 0 over. Those who do not hear of it toss a coin.",
      "Decided: 0. One node has seen enough proposals to be sure. All others must follow in the next round.",
      "Decided: 0. Every honest node that is up knows it.",
    ]
  `)
})
