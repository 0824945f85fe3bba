import { expect, test } from 'vitest'
import { CaptionedRun } from '../../testing/captioned-run.ts'
import type { MultiPaxos } from '../multi-paxos.ts'
import { multiPaxosPresentation } from './multi-paxos.presentation.ts'

test('a caption is shown for as long as it is true', () => {
  const run = new CaptionedRun({
    protocol: 'multi-paxos',
    nodes: 5,
    network: 'wan',
    clients: 2,
    seed: 1,
    for: '8s',
    faults: ['partition:1,2|0,3,4@3s+3s', 'crash:0,3,4@7s'],
  })

  run.until(4_200)
  expect(run.now).toBe(
    'Two leaders, one majority. Node 0 leads ballot 10. Node 2 still leads ballot 7, but can reach only two of five: nothing it proposes can be chosen.',
  )
  const [first, second, third] = run.summaries.values()
  expect(first).toMatchObject({ status: 'leader', period: { name: 'ballot', number: 10 } })
  expect(second).toMatchObject({ status: 'follower', follows: 2, period: { number: 7 } })
  expect(third?.tally).toEqual({ what: 'acknowledgements', from: [1, 2], needed: 3 })

  const log = multiPaxosPresentation.log?.(run.experiment.world.alive().get(0) as MultiPaxos)
  expect(log?.committedIndex).toBeGreaterThan(3)
  expect(log?.cell(1)).toEqual({ period: 7, text: expect.stringMatching(/^\S{2,8}$/) })

  run.until()
  expect(run.captions.map(({ title }) => title)).toMatchInlineSnapshot(`
    [
      "Nobody leads.",
      "Node 2 asks for promises in ballot 7.",
      "Node 2 leads ballot 7.",
      "The leader has lost its majority.",
      "Node 0 asks for promises in ballot 10.",
      "Two leaders, one majority.",
      "Node 0 leads ballot 10.",
      "Node 0 leads ballot 10.",
      "Nodes 0 and 2 both want to lead.",
      "Node 0 asks for promises in ballot 15.",
      "Node 0 leads ballot 15.",
      "Too many nodes are down.",
    ]
  `)
})
