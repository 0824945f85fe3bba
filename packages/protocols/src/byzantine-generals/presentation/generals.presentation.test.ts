import { expect, test } from 'vitest'
import { CaptionedRun } from '../../testing/captioned-run.ts'
import type { OralGenerals } from '../byzantine-generals.ts'
import { oralPresentation } from './generals.presentation.ts'

const captionsOf = (run: CaptionedRun) =>
  run.until().captions.map((caption) => `${caption.title} ${caption.reason}`)

test('the captions name the traitors', () => {
  const byzantine = ['0=equivocates', '3=relays-opposite']
  expect(
    captionsOf(new CaptionedRun({ protocol: 'byzantine-generals', seed: 1, byzantine })),
  ).toMatchInlineSnapshot(`
    [
      "The commander has not chosen an order yet. But the commander is a traitor, and may tell each lieutenant something else.",
      "The commander is about to order: retreat. But the commander is a traitor, and may tell each lieutenant something else.",
      "The commander is a traitor. Each lieutenant receives an order, but the orders may differ.",
      "The lieutenants compare the orders they received. In round 2 of 3, each relays what it received in the previous round. Traitor 3 may relay anything.",
      "The lieutenants compare the orders they received. In round 3 of 3, each relays what it received in the previous round. Traitor 3 may relay anything.",
      "All loyal lieutenants attack. The commander was a traitor, so either order is correct as long as they all obey the same one.",
    ]
  `)
})

test('a lieutenant shows the orders that it received, and its conclusions', () => {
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

test('the caption reports when there are too many traitors', () => {
  const run = new CaptionedRun({
    protocol: 'byzantine-generals',
    nodes: 3,
    seed: 3,
    byzantine: ['2=relays-opposite'],
    allowExcessFaults: true,
    parameters: { traitors: 1 },
  })
  expect(captionsOf(run).at(-1)).toMatchInlineSnapshot(
    `"All loyal lieutenants retreat. But the commander is loyal, and ordered them to attack: they were misled."`,
  )
})

test('signed orders have the same captions', () => {
  const run = new CaptionedRun({
    protocol: 'signed-generals',
    seed: 1,
    byzantine: ['0=equivocates'],
  })
  expect(captionsOf(run).at(-1)).toMatchInlineSnapshot(
    `"All loyal lieutenants retreat. The commander was a traitor, so either order is correct as long as they all obey the same one."`,
  )
})
