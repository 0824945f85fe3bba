import { expect, test } from 'vitest'
import { CaptionedRun } from '../../testing/captioned-run.ts'
import type { Nakamoto } from '../nakamoto.ts'
import { nakamotoPresentation } from './nakamoto.presentation.ts'

const captionsOf = (run: CaptionedRun) =>
  run.until().captions.map((caption) => `${caption.title} ${caption.reason}`)

test('each block gets two captions, and a partition is explained', () => {
  const run = new CaptionedRun({
    protocol: 'nakamoto',
    nodes: 10,
    seed: 2,
    faults: ['partition:0,1,2,3|4,5,6,7,8,9@1h+100min'],
    for: '3h',
  })
  expect(captionsOf(run).slice(14)).toMatchInlineSnapshot(`
    [
      "All nodes agree up to block 7. The miners are working on the next block.",
      "Block 8 is propagating. Each node validates it and relays it to its peers.",
      "All nodes agree up to block 8. The miners are working on the next block.",
      "The network is partitioned. Each side keeps mining with its share of the hash power, and will soon have its own chain.",
      "The partition has split the chain, from block 9 on. When the partition heals, the branch with less work is abandoned, along with its payments.",
    ]
  `)
})

test('the captions report a private chain, and the reorganisation that it causes', () => {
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
  expect([0, 1].map((node) => run.summaries.get(node)?.role)).toEqual([
    'mines on hidden block 19',
    'mines on block 13',
  ])
  expect(captionsOf(run).slice(-12)).toMatchInlineSnapshot(`
    [
      "All nodes agree up to block 12. Three blocks were replaced by a branch with more work. Payments that were only in those blocks must be mined again. Node 0 has a private chain, five ahead.",
      "All nodes agree up to block 12. Three blocks were replaced by a branch with more work. Payments that were only in those blocks must be mined again. Node 0 has a private chain, six ahead.",
      "Block 13 is propagating. Each node validates it and relays it to its peers. Node 0 has a private chain, five ahead.",
      "All nodes agree up to block 13. Three blocks were replaced by a branch with more work. Payments that were only in those blocks must be mined again. Node 0 has a private chain, five ahead.",
      "All nodes agree up to block 13. Three blocks were replaced by a branch with more work. Payments that were only in those blocks must be mined again. Node 0 has a private chain, six ahead.",
      "Block 14 is propagating. Each node validates it and relays it to its peers. Node 0 has a private chain, five ahead.",
      "Block 14 is propagating. Each node validates it and relays it to its peers.",
      "All nodes agree up to block 14. The miners are working on the next block.",
      "The fork after block 11 is ending. One branch has more work now. Each node switches to it on receiving it.",
      "Block 19 is propagating. Each node validates it and relays it to its peers.",
      "All nodes agree up to block 19. Three blocks were replaced by a branch with more work. Payments that were only in those blocks must be mined again.",
      "Block 20 is propagating. Each node validates it and relays it to its peers.",
    ]
  `)
})
