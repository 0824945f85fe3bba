import { describe, expect, test } from 'vitest'
import type { TendermintMessage } from './tendermint.messages.ts'
import { type InFlight, ScriptedValidators } from './testing/scripted-validators.ts'

const ofKind =
  (...kinds: TendermintMessage['kind'][]) =>
  ({ message }: InFlight): boolean =>
    kinds.includes(message.kind)

/** Makes a stalled validator send its status. */
function sendStatus(world: ScriptedValidators, id: number): void {
  world.timeout(id, 'status')
  world.timeout(id, 'status')
}

describe('missing messages are retransmitted when a validator sends its status', () => {
  test.each(['proposal', 'vote'] as const)('a lost %s', (kind) => {
    const world = new ScriptedValidators()
    world.write('a', { client: 1, sequence: 1 })
    while (world.inFlight.length > 0) {
      world.drop((sent) => sent.to === 3 && ofKind(kind)(sent))
      world.deliver()
    }
    expect(world.journal(3)).toBe('')
    sendStatus(world, 3)
    world.deliverAll()
    expect(world.journal(3)).toBe('a')
  })

  test('all messages, if the network lost everything at every step', () => {
    const world = new ScriptedValidators()
    world.write('a', { client: 1, sequence: 1 })
    for (let step = 0; step < 20 && world.node(0).height === 0; step += 1) {
      world.drop(ofKind('proposal', 'vote'))
      for (const id of world.nodes) sendStatus(world, id)
      world.deliverAll(ofKind('status', 'votes', 'proposal', 'certificate', 'commits'))
    }
    expect(world.nodes.map((id) => world.journal(id))).toEqual(['a', 'a', 'a', 'a'])
  })

  test('an idle validator is only notified that it is behind, and requests the rest', () => {
    const world = new ScriptedValidators()
    world.write('a', { client: 1, sequence: 1 }, [0, 1, 2])
    world.drop(({ to }) => to === 3)
    sendStatus(world, 1)
    world.deliver(({ to, message }) => to === 3 && message.kind === 'status')
    const answers = world.inFlight.filter(({ from }) => from === 3)
    expect(answers.map(({ to, message }) => [to, message.kind])).toEqual([[1, 'status']])
    world.deliverAll()
    expect(world.journal(3)).toBe('a')
  })
})

test('no status is sent while a validator makes progress', () => {
  const world = new ScriptedValidators()
  world.write('a', { client: 1, sequence: 1 }, [1])
  world.drop()
  world.timeout(1, 'status')
  world.startRound(1, 1)
  world.drop()
  world.timeout(1, 'status')
  expect(world.inFlight).toEqual([])
  world.timeout(1, 'status')
  expect(world.inFlight.map(({ message }) => message.kind)).toEqual(Array(3).fill('status'))
})

test('a reply is not replied to, and a validator that lacks nothing does not reply', () => {
  const world = new ScriptedValidators()
  world.write('a', { client: 1, sequence: 1 })
  world.drop()
  for (const id of world.nodes) sendStatus(world, id)
  world.deliverAll(ofKind('status'))
  expect(world.inFlight.filter(ofKind('status'))).toEqual([])
})

test('equivocating voters cannot hide a polka from validators that saw their other votes first', () => {
  const world = new ScriptedValidators({ nodes: 4 })
  const [v, w] = [world.block('v', 2), world.block('w', 2, 2)]
  world.crash(0)
  world.crash(1)
  // Validators 0 and 1 (more than f, to keep the test short) send validator 2 a prevote for v, and 3 one for w.
  for (const id of [2, 3]) world.receive(id, 0, world.proposal(v, 0))
  world.votes(2, 'prevote', [0, 1], 0, v)
  world.votes(3, 'prevote', [0, 1], 0, w)
  world.drop()
  expect([2, 3].map((id) => world.node(id).validRound)).toEqual([0, -1])
  sendStatus(world, 3)
  world.deliverAll()
  expect([2, 3].map((id) => world.node(id).validRound)).toEqual([0, 0])
  expect([...world.node(3).evidence.keys()].sort((left, right) => left - right)).toEqual([0, 1])
})
