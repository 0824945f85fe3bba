import { expect, test } from 'vitest'
import { CaptionedRun } from '../../testing/captioned-run.ts'
import type { HotStuff } from '../hotstuff.ts'
import { hotStuffPresentation } from './hotstuff.presentation.ts'

const scenario = { protocol: 'hotstuff', network: 'wan', seed: 2, clients: 2, for: '3s' } as const

const captionsOf = (run: CaptionedRun) =>
  run.until().captions.map((caption) => `${caption.title} ${caption.reason}`)

test('the captions explain why a view timed out', () => {
  expect(
    captionsOf(new CaptionedRun({ ...scenario, byzantine: ['3=silent'] })),
  ).toMatchInlineSnapshot(`
    [
      "The nodes take turns leading, one view each. Node 3 is Byzantine and can waste its turn, but cannot commit a block without honest votes.",
      "View 2 timed out. The votes for its block went to node 3, which is Byzantine. Once three of four have timed out, view 3 begins.",
      "The nodes take turns leading, one view each. Node 3 is Byzantine and can waste its turn, but cannot commit a block without honest votes.",
      "View 3 timed out. Its leader, node 3, is Byzantine. Once three of four have timed out, view 4 begins.",
      "The nodes take turns leading, one view each. Node 3 is Byzantine and can waste its turn, but cannot commit a block without honest votes.",
    ]
  `)
})

test('the captions report an equivocating leader', () => {
  expect(
    captionsOf(new CaptionedRun({ ...scenario, byzantine: ['0=equivocates'] })),
  ).toMatchInlineSnapshot(`
    [
      "The nodes take turns leading, one view each. Node 0 is Byzantine and can waste its turn, but cannot commit a block without honest votes.",
      "Leader 0 equivocates. In one view it has proposed different blocks to different nodes. Only one of them can get three votes.",
      "The nodes take turns leading, one view each. Node 0 is Byzantine and can waste its turn, but cannot commit a block without honest votes.",
      "Leader 0 equivocates. In one view it has proposed different blocks to different nodes. Only one of them can get three votes.",
      "The nodes take turns leading, one view each. Node 0 is Byzantine and can waste its turn, but cannot commit a block without honest votes.",
      "Leader 0 equivocates. In one view it has proposed different blocks to different nodes. Only one of them can get three votes.",
      "The nodes take turns leading, one view each. Node 0 is Byzantine and can waste its turn, but cannot commit a block without honest votes.",
    ]
  `)
})

test('the votes for the next blocks are the later phases of a block', () => {
  const run = new CaptionedRun(scenario).until(600)
  const node = run.experiment.world.alive().get(2) as HotStuff
  const votes = hotStuffPresentation.votes?.(node).map(({ subject, phases, lock }) => [
    `${subject.name} ${subject.number}`,
    ...phases.map(({ name, said, outcome }) => {
      const count = said.filter((value) => value !== undefined).length
      return `${name} ${count}${outcome ? `: ${outcome}` : ''}`
    }),
    lock,
  ])
  expect(votes).toMatchInlineSnapshot(`
    [
      [
        "block of view 8",
        "propose 1: proposed",
        "prepare 3: certified",
        "pre-commit 3: locked",
        "commit 3: final",
        "execute 1: executed",
        undefined,
      ],
      [
        "block of view 9",
        "propose 1: proposed",
        "prepare 3: certified",
        "pre-commit 3: locked",
        "commit 1",
        "execute 0",
        "locked on it",
      ],
      [
        "block of view 10",
        "propose 1: proposed",
        "prepare 3: certified",
        "pre-commit 1",
        "commit 0",
        "execute 0",
        undefined,
      ],
      [
        "block of view 11",
        "propose 1: proposed",
        "prepare 1",
        "pre-commit 0",
        "commit 0",
        "execute 0",
        undefined,
      ],
    ]
  `)
})
