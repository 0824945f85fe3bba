import { expect, test } from 'vitest'
import { CaptionedRun } from '../../testing/captioned-run.ts'
import type { Pbft } from '../pbft.ts'
import { pbftPresentation } from './pbft.presentation.ts'

const scenario = { protocol: 'pbft', network: 'wan', seed: 2, clients: 2, for: '5s' } as const

const captionsOf = (run: CaptionedRun) =>
  run.until().captions.map((caption) => `${caption.title} ${caption.reason}`)

test('the captions report an equivocating primary, and the view change that replaces it', () => {
  const run = new CaptionedRun({ ...scenario, byzantine: ['0=twins'] })
  run.until(3_680)
  expect(run.summaries.get(2)).toMatchObject({
    status: 'candidate',
    role: 'wants view 1',
    tally: { from: [2], needed: 3 },
  })
  expect(captionsOf(run)).toMatchInlineSnapshot(`
    [
      "The primary, replica 0, is Byzantine. It can delay requests, but nothing is executed unless three of four replicas vote for it.",
      "Primary 0 equivocates. For one sequence number, it sent one batch to replicas 1 and 3 and another to replica 2. Only the first can get three votes.",
      "Replica 2 requests a view change. Replica 0 took too long. View 1 begins once three of four request it, because a few could be mistaken or Byzantine.",
      "Replica 1 will be the next primary. It collects what three of four replicas have prepared, and proposes that again, so that nothing executed is lost.",
      "Replica 1 is the primary of view 1. Replica 0 is Byzantine, but cannot outvote the others: a quorum is three of four.",
    ]
  `)
})

test('with too many Byzantine replicas, the caption says that both proposals can win', () => {
  const byzantine = ['0=equivocates', '1=equivocates']
  const run = new CaptionedRun({ ...scenario, for: '1s', byzantine, allowExcessFaults: true })
  expect(captionsOf(run).at(-1)).toMatch(
    /With this many Byzantine nodes, both can get three votes\.$/,
  )
})

test('each replica shows the votes that it has received, phase by phase', () => {
  const run = new CaptionedRun({ ...scenario, byzantine: ['0=equivocates'] }).until(150)
  const votesOf = (id: number) => {
    const node = run.experiment.world.alive().get(id) as Pbft
    const first = pbftPresentation.votes?.(node).find(({ subject }) => subject.number === 1)
    return {
      phases: first?.phases.map(({ name, said, outcome }) =>
        [name, ...said, outcome ?? '…'].join(' '),
      ),
      meanings: first?.meanings,
    }
  }
  expect([votesOf(1), votesOf(2)]).toMatchInlineSnapshot(`
    [
      {
        "meanings": [
          {
            "text": "k4=1",
            "value": "b8d728",
          },
        ],
        "phases": [
          "pre-prepare b8d728 accepted",
          "prepare b8d728 b8d728 6e340b  …",
          "commit b8d728    …",
          "execute  …",
        ],
      },
      {
        "meanings": [
          {
            "text": "nothing",
            "value": "6e340b",
          },
        ],
        "phases": [
          "pre-prepare 6e340b accepted",
          "prepare 6e340b b8d728 6e340b  …",
          "commit 6e340b    …",
          "execute  …",
        ],
      },
    ]
  `)
})
