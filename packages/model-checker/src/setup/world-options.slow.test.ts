import { variantNamed } from '@quorate/protocols/catalogue'
import { paxos } from '@quorate/protocols/paxos/paxos.declaration'
import { pbft } from '@quorate/protocols/pbft/pbft.declaration'
import { raft } from '@quorate/protocols/raft/raft.declaration'
import { describe, expect, test } from 'vitest'
import { explore } from '../index.ts'
import { worldOptions } from './world-options.ts'

const two = { name: 'two proposers', nodes: 2, commands: [{ propose: 'a' }, { propose: 'b' }] }

describe('a small world as data', () => {
  test('defines an exploration: proposals, bounds and state constraints', () => {
    const election = {
      name: 'elections',
      nodes: 3,
      bounds: { timeouts: { election: 1 }, losses: 'any' },
      atMost: { currentTerm: 0 },
    } as const
    const { verdict, complete } = explore(worldOptions(raft, election))
    expect({ verdict, complete }).toEqual({ verdict: 'held', complete: true })
    const within = explore(worldOptions(paxos, two))
    expect(within).toMatchObject({ verdict: 'held', complete: true })
    expect(within.uniqueStates).toBeGreaterThan(100)
  })

  test('has clients that sign if the protocol requires it, and submit to all nodes on request', () => {
    const world = { name: 'a request', nodes: 2, commands: [{ write: 'x', node: 'all' }] } as const
    const { commands } = worldOptions(pbft, world)
    expect(commands?.map(({ node }) => node)).toEqual([0, 1])
    expect(explore(worldOptions(pbft, world)).verdict).toBe('held')
  })

  test('checks only the properties that it names', () => {
    const { node } = variantNamed('raft+two-votes-in-a-term')
    const world = { name: 'two elections', nodes: 3, bounds: { timeouts: { election: 2 } } }
    const demanded = (...properties: string[]) =>
      explore(worldOptions(raft, { ...world, properties }, node as typeof raft.node)).violation
    expect(explore(worldOptions(raft, world, node as typeof raft.node)).violation?.property).toBe(
      'election safety',
    )
    expect(demanded('election safety', 'validity')?.property).toBe('election safety')
    // A node's own assertions are always checked.
    expect(demanded('quorum on disk', 'validity')?.property).toBe('assertion')
    expect(() => demanded('election safty')).toThrow("no property 'election safty'")
  })

  test('is rejected if it names something that the protocol lacks', () => {
    expect(() => worldOptions(raft, two)).toThrow('Raft does not decide on proposals')
    const nothing = { ...two, commands: [{}] }
    expect(() => worldOptions(paxos, nothing)).toThrow(
      'commands[0] must have exactly one of write, propose, read, submit and command',
    )
    const unknownName = { ...two, atMost: { 'nothing.such': 1 } }
    expect(() => explore(worldOptions(paxos, unknownName))).toThrow("no field 'nothing.such'")
  })
})

describe('twins', () => {
  test('a twin equivocates', () => {
    // Paxos assumes no Byzantine nodes. With three nodes, one that equivocates creates two majorities.
    const world = {
      name: 'a twin',
      nodes: 3,
      commands: [
        { propose: 'a', node: 0 },
        { propose: 'b', node: 1 },
      ],
      twins: [{ node: 2, second: [1] }],
    }
    const { violation } = explore(worldOptions(paxos, world))
    expect(violation?.nodes).not.toContain(2)
    expect(violation?.property).toBe('agreement')
    const { twins: _, ...honest } = world
    expect(explore(worldOptions(paxos, { ...honest, bounds: { depth: 12 } })).violation).toBe(
      undefined,
    )
  })

  test('must exist, be listed once, and not list itself', () => {
    const of = (...twins: { node: number; second: number[] }[]) =>
      explore(worldOptions(paxos, { ...two, twins }))
    expect(() => of({ node: 2, second: [] })).toThrow('its nodes are 0 to 1')
    expect(() => of({ node: 1, second: [1] })).toThrow('cannot see itself')
    expect(() => of({ node: 1, second: [] }, { node: 1, second: [0] })).toThrow('once')
  })
})
