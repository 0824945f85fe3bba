import { expect, test } from 'vitest'
import { CaptionedRun } from '../../testing/captioned-run.ts'
import type { OralGenerals } from '../byzantine-generals.ts'
import { oralPresentation } from './generals.presentation.ts'

const storyOf = (run: CaptionedRun) =>
  run.until().sentences.map((told) => `${told.title} ${told.reason}`)

test('a run tells of traitors, and of what they cannot do', () => {
  const byzantine = ['0=two-orders', '3=relays-opposite']
  expect(
    storyOf(new CaptionedRun({ protocol: 'byzantine-generals', seed: 1, byzantine })),
  ).toMatchInlineSnapshot(`
    [
      "The commander awaits an order. But the commander is a traitor, and may tell each lieutenant something else.",
      "The commander is to order: retreat. But the commander is a traitor, and may tell each lieutenant something else.",
      "The commander is a traitor. Each lieutenant hears an order, but not all need to hear the same.",
      "The lieutenants compare what they heard. In round 2 of 3 each passes on what came in the round before. Traitor 3 says what it likes.",
      "The lieutenants compare what they heard. In round 3 of 3 each passes on what came in the round before. Traitor 3 says what it likes.",
      "All loyal lieutenants attack. The commander was a traitor, so any order is right, as long as all obey the same.",
    ]
  `)
})

test('a lieutenant shows who told it what, and what it makes of that', () => {
  const run = new CaptionedRun({
    protocol: 'byzantine-generals',
    nodes: 4,
    seed: 2,
    byzantine: ['3=relays-opposite'],
  }).until()
  const node = run.experiment.world.alive().get(1) as OralGenerals
  expect(oralPresentation.relayedOrders?.(node)).toMatchInlineSnapshot(`
    [
      {
        "path": [
          0,
        ],
        "said": "attack",
        "taken": "attack",
      },
      {
        "path": [
          0,
          2,
        ],
        "said": "attack",
        "taken": "attack",
      },
      {
        "path": [
          0,
          3,
        ],
        "said": "retreat",
        "taken": "retreat",
      },
    ]
  `)
})

test('a run tells when the traitors are too many', () => {
  const run = new CaptionedRun({
    protocol: 'byzantine-generals',
    nodes: 3,
    seed: 3,
    byzantine: ['2=relays-opposite'],
    allowExcessFaults: true,
    parameters: { traitors: 1 },
  })
  expect(storyOf(run).at(-1)).toMatchInlineSnapshot(
    `"All loyal lieutenants retreat. But the commander is loyal, and ordered to attack: they were misled."`,
  )
})

test('signed orders look the same', () => {
  const run = new CaptionedRun({
    protocol: 'signed-generals',
    seed: 1,
    byzantine: ['0=two-orders'],
  })
  expect(storyOf(run).at(-1)).toMatchInlineSnapshot(
    `"All loyal lieutenants retreat. The commander was a traitor, so any order is right, as long as all obey the same."`,
  )
})
