import { expect, test } from 'vitest'
import { MultiPaxosScript } from '../testing/multi-paxos-script.ts'
import { narrateMultiPaxos } from './multi-paxos.narration.ts'

test('what is happening is told in one sentence', () => {
  const world = new MultiPaxosScript()
  const told: string[] = []
  const caption = () => told.push(narrateMultiPaxos(world.living))
  caption()
  world.timeout(0, 'leader')
  caption()
  world.deliver()
  caption()
  world.write(0, 'a', 1, 1)
  caption()
  world.deliver()
  world.read(0, 9, 1)
  caption()
  world.deliver(({ message }) => message.kind === 'accept')
  world.drop()
  world.write(0, 'b', 1, 2)
  world.deliver(({ to, message }) => to === 1 && message.kind === 'accept')
  world.drop()
  world.crash(0)
  world.timeout(1, 'leader')
  world.timeout(1, 'leader')
  world.timeout(2, 'leader')
  world.deliver(({ message }) => message.kind === 'prepare' || message.kind === 'promise')
  caption()
  world.deliver()
  caption()
  for (const id of [1, 2]) world.crash(id)
  caption()
  expect(told).toMatchInlineSnapshot(`
    [
      "Nobody leads: the nodes wait for a leader timeout.",
      "Node 0 asks for promises of ballot 3 and has 1 of 2.",
      "Node 0 leads in ballot 3: 0 slots chosen, and nothing is waiting.",
      "Node 0 leads in ballot 3: 0 slots chosen, 1 more on the way to a majority.",
      "Node 0 leads in ballot 3 and makes sure of it, by a round of heartbeats, before it answers reads.",
      "Node 1 leads in ballot 7 and proposes 1 slot again that earlier ballots may have chosen.",
      "Node 1 leads in ballot 7: 2 slots chosen, and nothing is waiting.",
      "Every node is down.",
    ]
  `)
})
