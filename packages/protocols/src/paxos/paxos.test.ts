import { among } from '@quorate/simulator/simulation/scripted/scripted-nodes'
import { describe, expect, test } from 'vitest'
import { paxos } from './paxos.declaration.ts'
import type { Paxos, PaxosMessage } from './paxos.ts'
import { Script, type ScriptOptions } from './testing/script.ts'

type PaxosScript = Script<Paxos, PaxosMessage>

function script(options: Partial<ScriptOptions<Paxos>> = {}): PaxosScript {
  return new Script({ node: paxos.node, nodes: 3, ...options })
}

function propose(world: PaxosScript, node: number, value: number): void {
  world.propose(node, { kind: 'propose', value: Uint8Array.of(value) }, node)
}

function decisions(world: PaxosScript): (number | undefined)[] {
  return [...world.living.values()].map(({ decision }) => decision?.[0])
}

const kinds = ({ inFlight }: PaxosScript): string[] => inFlight.map(({ message }) => message.kind)

describe('one proposer, no faults', () => {
  test('runs phases 1a, 1b, 2a and 2b, and every learner decides two delays after phase 2 begins', () => {
    const world = script()
    propose(world, 0, 7)
    expect(kinds(world)).toEqual(['prepare', 'prepare'])
    world.deliverAll(({ message }) => message.kind === 'prepare')
    expect(kinds(world)).toEqual(['promise', 'promise'])
    world.deliverAll(({ message }) => message.kind === 'promise')
    expect(kinds(world).filter((kind) => kind === 'accept')).toHaveLength(2)
    world.deliverAll(({ message }) => message.kind === 'accept')
    world.deliverAll(({ message }) => message.kind === 'accepted')
    expect(decisions(world)).toEqual([7, 7, 7])
    expect(world.inFlight).toEqual([])
  })

  test('returns the decision to its client, also on a retry', () => {
    const world = script()
    propose(world, 0, 7)
    world.deliverAll()
    expect(world.answer(0)).toEqual({ kind: 'done', result: Uint8Array.of(7) })
    world.crash(0)
    world.restart(0)
    world.replies.length = 0
    propose(world, 0, 7)
    expect(world.answer(0)).toEqual({ kind: 'done', result: Uint8Array.of(7) })
  })

  test('a single node decides by itself, once its acceptance is on disk', () => {
    const world = script({ nodes: 1, autoSync: false })
    propose(world, 0, 7)
    expect(decisions(world)).toEqual([undefined])
    world.sync(0)
    expect(decisions(world)).toEqual([7])
  })

  test('nodes beyond the given number of proposers reject proposals', () => {
    const world = script({ parameters: { proposers: 1 } })
    propose(world, 1, 7)
    expect(world.answer(1)).toMatchObject({ kind: 'refused', reason: 'takes no proposals' })
    expect(world.inFlight).toEqual([])
  })
})

describe('a competing ballot', () => {
  test('adopts the value that an acceptor of its majority has accepted (P2c)', () => {
    const world = script()
    propose(world, 0, 1)
    world.deliverAll(({ message }) => message.kind !== 'accept' && message.kind !== 'accepted')
    world.deliverAll(({ to, message }) => message.kind === 'accept' && to === 1)
    world.drop()
    world.crash(0)
    propose(world, 2, 2)
    world.deliverAll()
    expect(decisions(world)).toEqual([1, 1])
    expect(world.answer(2)).toEqual({ kind: 'done', result: Uint8Array.of(1) })
  })

  test('may propose any value if no acceptor of its majority has accepted one', () => {
    const world = script()
    propose(world, 0, 1)
    world.deliverAll(({ message }) => message.kind !== 'accept' && message.kind !== 'accepted')
    world.drop()
    world.crash(0)
    propose(world, 2, 2)
    world.deliverAll()
    expect(decisions(world)).toEqual([2, 2])
  })

  test('adopts the value of the highest-numbered proposal if there are several', () => {
    const world = script({ nodes: 5 })
    const promised = (proposer: number, acceptors: number[]): void => {
      world.deliverAll(
        ({ from, to, message }) =>
          (message.kind === 'prepare' || message.kind === 'promise') &&
          among([proposer, ...acceptors])({ from, to, message }),
      )
      world.drop(({ message }) => message.kind !== 'accept')
    }
    propose(world, 0, 1)
    promised(0, [1, 2])
    world.drop()
    propose(world, 4, 2)
    promised(4, [2, 3])
    world.drop()
    expect(world.node(0).accepted?.value[0]).toBe(1)
    expect(world.node(4).accepted?.value[0]).toBe(2)
    world.crash(1)
    world.crash(2)
    propose(world, 3, 3)
    world.deliverAll()
    expect(decisions(world)).toEqual([2, 2, 2])
  })

  test('is abandoned, and its proposer retries with a higher one', () => {
    const world = script()
    propose(world, 0, 1)
    world.deliverAll(({ message }) => message.kind === 'prepare')
    propose(world, 1, 2)
    world.deliverAll(({ message }) => message.kind === 'prepare')
    expect(world.node(0).phase).toBe('waiting')
    world.drop()
    world.timeout(0, 'ballot')
    expect(world.node(0).ballot).toBeGreaterThan(world.node(1).ballot)
    world.deliverAll()
    expect(decisions(world)).toEqual([1, 1, 1])
  })

  test('is rejected by acceptors that have promised a higher ballot', () => {
    const world = script()
    propose(world, 0, 1)
    const late = world.drop()
    propose(world, 1, 2)
    world.deliverAll(({ to }) => to === 2)
    for (const sent of late) if (sent.to === 2) world.hand(sent)
    world.deliverAll(({ message }) => message.kind === 'rejected')
    expect(world.node(0).phase).toBe('waiting')
    expect(world.node(0).highestSeen).toBe(world.node(1).ballot)
  })

  test('receives the decision from nodes that know it', () => {
    const world = script()
    propose(world, 0, 1)
    const late = world.drop()
    propose(world, 1, 2)
    world.deliverAll(among([1, 2]))
    world.drop()
    for (const sent of late) if (sent.to === 2) world.hand(sent)
    expect(kinds(world)).toEqual(['decided'])
    world.deliverAll()
    expect(decisions(world)).toEqual([2, 2, 2])
  })
})

describe('durability', () => {
  test('a promise is not sent before it is on disk, and survives a crash', () => {
    const world = script({ autoSync: false })
    propose(world, 0, 1)
    expect(kinds(world)).toEqual([])
    world.sync(0)
    world.deliverAll()
    expect(kinds(world)).toEqual([])
    world.sync(1)
    expect(kinds(world)).toEqual(['promise'])
    world.crash(1)
    world.restart(1)
    expect(world.node(1).promised).toBe(world.node(0).ballot)
  })

  test('a node does not count its own acceptance before it is written', () => {
    const world = script({ autoSync: false })
    propose(world, 0, 1)
    for (const id of [0, 1, 0]) {
      world.sync(id)
      world.deliverAll(among([0, 1]))
    }
    // Node 0 has accepted on disk and node 1 only in memory, so they are not yet a majority.
    expect(world.node(1).accepted?.value[0]).toBe(1)
    expect(decisions(world)).toEqual([undefined, undefined, undefined])
    world.sync(1)
    world.deliverAll(among([0, 1]))
    expect(decisions(world).slice(0, 2)).toEqual([1, 1])
  })

  test('a restarted proposer uses a new ballot', () => {
    const world = script()
    propose(world, 0, 1)
    const { ballot } = world.node(0)
    world.drop()
    world.crash(0)
    world.restart(0)
    propose(world, 0, 2)
    expect(world.node(0).ballot).toBeGreaterThan(ballot)
  })

  test('a restarted node reports its decision again', () => {
    const world = script()
    propose(world, 0, 1)
    world.deliverAll()
    world.crash(2)
    world.restart(2)
    const nodeOutputs = world.outputs.filter(({ node }) => node === 2).map(({ output }) => output)
    expect(nodeOutputs).toEqual([
      { kind: 'decided', value: Uint8Array.of(1) },
      { kind: 'decided', value: Uint8Array.of(1) },
    ])
  })
})

describe('lost messages', () => {
  test('a learner that received nothing asks for the decision, and gets it', () => {
    const world = script()
    propose(world, 0, 1)
    world.deliverAll(({ to }) => to !== 2)
    world.drop()
    expect(decisions(world)).toEqual([1, 1, undefined])
    world.timeout(2, 'enquiry')
    world.deliverAll()
    expect(decisions(world)).toEqual([1, 1, 1])
    expect(world.timers(2)).toEqual([])
  })

  test('learners recover the chosen value from the acceptors, even if all its messages were lost', () => {
    const world = script()
    propose(world, 0, 1)
    world.deliverAll(({ message }) => message.kind !== 'accepted')
    world.drop()
    world.crash(0)
    expect(decisions(world)).toEqual([undefined, undefined])
    world.timeout(1, 'enquiry')
    world.deliverAll()
    world.timeout(2, 'enquiry')
    world.deliverAll()
    expect(decisions(world)).toEqual([1, 1])
  })

  test('a proposer whose ballot times out begins another', () => {
    const world = script()
    propose(world, 0, 1)
    world.drop()
    world.timeout(0, 'ballot')
    world.deliverAll()
    expect(decisions(world)).toEqual([1, 1, 1])
  })
})
