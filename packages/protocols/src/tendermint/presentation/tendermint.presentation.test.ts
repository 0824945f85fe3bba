import { expect, test } from 'vitest'
import { CaptionedRun } from '../../testing/captioned-run.ts'
import type { Tendermint } from '../tendermint.ts'
import { tendermintPresentation } from './tendermint.presentation.ts'

const scenario = { protocol: 'tendermint', network: 'wan', seed: 2, clients: 2, for: '4s' } as const

test('the captions report locks, and do not change with each block', () => {
  const run = new CaptionedRun({ ...scenario, byzantine: ['0=leaves-some-locked'] })
  run.until(500)
  expect([...run.summaries.values()].map(({ role }) => role)).toMatchInlineSnapshot(`
    [
      "prevotes",
      "proposes",
      "is locked",
      "awaits a block",
    ]
  `)
  run.until()
  expect(run.captions.map(({ title, reason }) => `${title} ${reason}`)).toMatchInlineSnapshot(`
    [
      "The validators decide block after block. Validator 0 is Byzantine, but cannot outvote the others: a block needs three of four.",
      "A block is locked. In an earlier round three of four voted for it, so it may have been decided. A validator that saw this votes for no other block, unless a later quorum does.",
      "The validators decide block after block. Validator 0 was caught equivocating, but cannot outvote the others: a block needs three of four.",
      "A block is locked. In an earlier round three of four voted for it, so it may have been decided. A validator that saw this votes for no other block, unless a later quorum does.",
      "The validators decide block after block. Validator 0 was caught equivocating, but cannot outvote the others: a block needs three of four.",
    ]
  `)
})

test('the captions name the proposer whose round failed', () => {
  const run = new CaptionedRun({ ...scenario, faults: ['crash:0@1s+2s'] }).until()
  expect(run.captions.map(({ title, reason }) => `${title} ${reason}`)).toMatchInlineSnapshot(`
    [
      "The validators decide block after block. They take turns proposing. A block is decided after two rounds of votes, each by three of four.",
      "The proposer is down. It is validator 0’s turn. After a timeout the others vote nil, and the next validator proposes.",
      "The validators decide block after block. They continue without validator 0: the votes of three of four are enough.",
      "The proposer is down. It is validator 0’s turn. After a timeout the others vote nil, and the next validator proposes.",
      "A new round starts, with a new proposer. Validator 0, whose turn it was, is down. Now validator 1 proposes.",
      "The validators decide block after block. They continue without validator 0: the votes of three of four are enough.",
      "The validators decide block after block. They take turns proposing. A block is decided after two rounds of votes, each by three of four.",
    ]
  `)
})

test('a validator shows the votes of its round, and keeps the certificate of the previous height', () => {
  const run = new CaptionedRun({ ...scenario, byzantine: ['0=equivocates'] }).until(240)
  const node = run.experiment.world.alive().get(1) as Tendermint
  const votes = tendermintPresentation
    .votes?.(node)
    .map(({ subject, phases, lock }) => [
      `${subject.name} ${subject.number}`,
      ...phases.map(({ name, said, outcome }) => [name, ...said, outcome ?? '…'].join(' ')),
      lock,
    ])
  expect(votes).toMatchInlineSnapshot(`
    [
      [
        "height 0",
        "precommit a964f3 a964f3  a964f3 precommit quorum",
        "decide a964f3 decided",
        undefined,
      ],
      [
        "height 1",
        "propose b833fe valid",
        "prevote  b833fe   …",
        "precommit     …",
        "decide  …",
        undefined,
      ],
    ]
  `)
})
