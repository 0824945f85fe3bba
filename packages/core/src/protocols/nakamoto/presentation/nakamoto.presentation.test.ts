import { expect, test } from 'vitest'
import { CaptionedRun } from '../../testing/captioned-run.ts'
import type { Nakamoto } from '../nakamoto.ts'
import { nakamotoPresentation } from './nakamoto.presentation.ts'

const storyOf = (run: CaptionedRun) =>
  run.until().sentences.map((told) => `${told.title} ${told.reason}`)

test('a run tells of each block twice, and of what a cut does', () => {
  const run = new CaptionedRun({
    protocol: 'nakamoto',
    nodes: 10,
    seed: 2,
    faults: ['partition:0,1,2,3|4,5,6,7,8,9@1h+100min'],
    for: '3h',
  })
  expect(storyOf(run).slice(14)).toMatchInlineSnapshot(`
    [
      "All agree up to block 7. The miners search for the next.",
      "Block 8 is on its way. Each node checks it, and passes it on to its peers.",
      "All agree up to block 8. The miners search for the next.",
      "The network is cut. Each side goes on with its own part of the hash power, and soon with a chain of its own.",
      "The cut has made two chains, from block 9 on. When the network is whole again, the one with less work is given up, and its payments with it.",
    ]
  `)
})

test('a run tells of a secret chain, and of the blocks that it undoes', () => {
  const run = new CaptionedRun({
    protocol: 'nakamoto',
    nodes: 4,
    network: 'lan',
    seed: 2,
    byzantine: ['0=double-spend'],
    hashPower: [60, 20, 20, 0],
    parameters: { attackConfirmations: 3 },
    until: 20,
  })
  run.until(260_000)
  const attacker = run.experiment.world.alive().get(0) as Nakamoto
  const chain = nakamotoPresentation.chain?.(attacker)
  expect([chain?.tip.height, chain?.minesOn?.height]).toEqual([13, 19])
  expect(storyOf(run).slice(-12)).toMatchInlineSnapshot(`
    [
      "All agree up to block 12. Three blocks were undone, for a branch with more work. Payments that are only in them must be mined again. Node 0 has a secret chain, five ahead.",
      "All agree up to block 12. Three blocks were undone, for a branch with more work. Payments that are only in them must be mined again. Node 0 has a secret chain, six ahead.",
      "Block 13 is on its way. Each node checks it, and passes it on to its peers. Node 0 has a secret chain, five ahead.",
      "All agree up to block 13. Three blocks were undone, for a branch with more work. Payments that are only in them must be mined again. Node 0 has a secret chain, five ahead.",
      "All agree up to block 13. Three blocks were undone, for a branch with more work. Payments that are only in them must be mined again. Node 0 has a secret chain, six ahead.",
      "Block 14 is on its way. Each node checks it, and passes it on to its peers. Node 0 has a secret chain, five ahead.",
      "Block 14 is on its way. Each node checks it, and passes it on to its peers.",
      "All agree up to block 14. The miners search for the next.",
      "The fork after block 11 is ending. One branch has more work now. Whoever hears of it leaves the other.",
      "Block 19 is on its way. Each node checks it, and passes it on to its peers.",
      "All agree up to block 19. Three blocks were undone, for a branch with more work. Payments that are only in them must be mined again.",
      "Block 20 is on its way. Each node checks it, and passes it on to its peers.",
    ]
  `)
})
