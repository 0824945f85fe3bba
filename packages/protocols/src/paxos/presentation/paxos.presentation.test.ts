import { expect, test } from 'vitest'
import { CaptionedRun } from '../../testing/captioned-run.ts'

test('the captions show how a value survives the crash of its proposer', () => {
  const run = new CaptionedRun({
    protocol: 'paxos',
    network: 'wan',
    seed: 5,
    clients: 2,
    parameters: { backoffMs: 300 },
    faults: ['crash:0@130ms+2s'],
  })

  run.until(110)
  expect(run.summaries.get(1)).toMatchObject({
    status: 'candidate',
    period: { name: 'ballot', number: 11 },
    tally: { what: 'promises', needed: 3 },
  })
  run.until(250)
  expect(run.summaries.get(1)).toMatchObject({ status: 'decided', value: 'value 0' })
  expect(run.messages.get('rejected')).toEqual({
    kind: 'response',
    period: 11,
    text: 'rejects ballot 5: it has promised ballot 11',
  })

  run.until()
  expect(run.captions.map(({ title, reason }) => `${title} ${reason}`)).toMatchInlineSnapshot(`
    [
      "No node is proposing. The nodes wait for a client with a value.",
      "Node 0 asks for promises in ballot 5. Once a majority has promised ballot 5, no older ballot can win any more.",
      "Nodes 0 and 1 compete as proposers. An acceptor that promises a higher ballot rejects lower ones, so the proposers preempt each other. Random backoff lets one finish.",
      "Node 1 proposes value 0 in ballot 11. This is not its own value. An earlier ballot may have chosen it, so it must propose it again.",
      "Chosen, but no node knows it yet: value 0. A majority has accepted it in ballot 11: whatever happens now, no other value can win.",
      "Decided: value 0. A majority has accepted it. The others are about to learn of it.",
      "Decided: value 0. Every node that is up knows it, and it never changes again.",
      "Decided: value 0. A majority has accepted it. The others are about to learn of it.",
      "Decided: value 0. Every node knows it, and it never changes again.",
    ]
  `)
})
