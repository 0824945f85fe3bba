import type { Scenario } from '@quorate/simulator/experiments'
import { expect, test } from 'vitest'
import { CaptionedRun } from '../../testing/captioned-run.ts'
import { roundJumpingAttack } from '../checks/mysticeti.mutants.ts'

test.each<[string, Partial<Scenario>]>([
  ['Every node proposes a block in every round.', {}],
  ['The DAG can grow without node 3.', { faults: ['crash:3@0.1s+5s'] }],
  ['No quorum is reachable.', { faults: ['partition:0,1|2,3@0.1s+5s'] }],
  ['No honest node is up.', { faults: ['crash:all@0.1s+5s'] }],
  ['Node 0 equivocates.', { byzantine: ['0=equivocates'] }],
  [
    'The slot of round 1 is still undecided.',
    { protocol: 'mysticeti+jumps-rounds', ...roundJumpingAttack },
  ],
])('%s', (title, scenario) => {
  const run = new CaptionedRun({ protocol: 'mysticeti', network: 'wan', seed: 1, ...scenario })
  expect(run.until(3_000).captions.map((caption) => caption.title)).toContain(title)
})
