import { Experiment, planOf } from '@quorate/simulator/experiments'
import { Request } from '@quorate/state-machines/signed-request'
import { describe, expect, test } from 'vitest'
import { referenceTo } from './dag.ts'
import { Block } from './mysticeti.messages.ts'
import { defaultMysticetiParameters } from './mysticeti.parameters.ts'
import type { Mysticeti } from './mysticeti.ts'
import { ScriptedValidators } from './testing/scripted-validators.ts'

const roundsOf = (blocks: readonly Block[]) => blocks.map(({ round }) => round)
const namesOf = ({ references }: Block) =>
  references.map(({ author, round }) => `${author}@${round}`)

describe('a request', () => {
  test.each([
    ['at the leader', 1, 3],
    ['at another node', 0, 4],
  ])('%s is in one block, runs everywhere, and then the cluster is silent', (_, id, rounds) => {
    const cluster = new ScriptedValidators()
    cluster.submit(id, cluster.request('a'))
    expect(cluster.deliverAll()).toBe(rounds * 4 * 3)
    expect(cluster.nodes.map((node) => cluster.journal(node))).toEqual(['a', 'a', 'a', 'a'])
    expect(cluster.replies).toHaveLength(4)
    const blocks = [...cluster.node(0).dag.values()].flat()
    expect(blocks.flatMap(({ requests }) => requests)).toHaveLength(1)
    for (const node of cluster.nodes) cluster.timeout(node, 'fetch')
    expect(cluster.inFlight).toEqual([])
    expect(cluster.hosts.flatMap(({ timers }) => [...timers])).toEqual([])
  })

  test('that two nodes propose runs once', () => {
    const cluster = new ScriptedValidators()
    const request = cluster.request('a')
    for (const id of [0, 2]) cluster.submit(id, request)
    cluster.run()
    expect([cluster.journal(3), cluster.node(3).lastIndex]).toEqual(['a', 2])
  })

  test.each([
    ['is still output if it is late', 50, 1],
    ['is proposed again if it is garbage-collected', 2, 2],
  ])('in a delayed block %s', (_, gcDepth, copies) => {
    const cluster = new ScriptedValidators({ gcDepth })
    cluster.submit(0, cluster.request('late'))
    cluster.drop()
    cluster.crash(0)
    for (const line of 'abc') cluster.write(1, line)
    cluster.start(0)
    // The crash lost the pending request, so its client retries.
    const [request] = cluster.node(0).dag.get(1)?.[0]?.requests ?? []
    cluster.submit(0, request as Request)
    cluster.run()
    expect(cluster.journal(2)).toBe('a b c late')
    const own = [...cluster.node(0).dag.values()].flat().filter(({ author }) => author === 0)
    expect(own.flatMap(({ requests }) => requests)).toHaveLength(copies)
  })
})

describe('the pacemaker', () => {
  /** Node 0 has made its block of round 1, whose leader is node 1. */
  function inRoundOne() {
    const cluster = new ScriptedValidators({ leaderTimeoutMs: 100 })
    cluster.submit(0, cluster.request('a'))
    return { cluster, own: cluster.proposed()[0] as Block, first: cluster.round() }
  }

  test('A1 and C1: a node waits for a quorum, and then for the leader', () => {
    const { cluster, first } = inRoundOne()
    cluster.push(first[1])
    expect(cluster.host(0).timers.has('leader')).toBe(false)
    cluster.push(first[2])
    expect(cluster.proposed()).toEqual([])
    cluster.push(first[0])
    expect(cluster.proposed().map(namesOf)).toEqual([['0@1', '1@1', '2@1', '3@1']])
  })

  test('C2: it gives up on the leader when its timer fires', () => {
    const { cluster, first } = inRoundOne()
    cluster.push(first[1], first[2])
    expect(cluster.host(0).timers.get('leader')).toBe(100_000)
    cluster.timeout(0, 'leader')
    expect(cluster.proposed().map(namesOf)).toEqual([['0@1', '2@1', '3@1']])
  })

  test('C1: it waits for a quorum of votes for the leader before last', () => {
    const { cluster, own, first } = inRoundOne()
    cluster.push(...first, cluster.block(2, first), cluster.block(3, [own, first[1], first[2]]))
    expect(roundsOf(cluster.proposed())).toEqual([2])
    cluster.push(cluster.block(1, first))
    expect(roundsOf(cluster.proposed())).toEqual([3])
  })

  test('C1 and C3: a quorum of blocks that do not vote ends both waits', () => {
    const { cluster, own, first } = inRoundOne()
    const parents = [own, first[1], first[2]]
    cluster.push(first[1], first[2], cluster.block(2, parents), cluster.block(3, parents))
    expect(cluster.proposed()).toEqual([])
    cluster.push(cluster.block(1, parents))
    expect(roundsOf(cluster.proposed())).toEqual([2, 3])
  })

  test('a late node passes over the rounds that it has decided', () => {
    const cluster = new ScriptedValidators()
    const blocks = [...cluster.round()]
    for (let round = 2; round <= 5; round += 1) blocks.push(...cluster.round(blocks.slice(-3)))
    cluster.receive(1, { kind: 'blocks', blocks, hasMore: false })
    expect(cluster.node(0).decidedRound).toBe(4)
    expect(roundsOf(cluster.proposed())).toEqual([5])
  })

  test('the timeout grows with every n + 3 rounds since the last committed leader', () => {
    const cluster = new ScriptedValidators({ leaderTimeoutMs: 100 })
    const node = cluster.node(0)
    const timeoutIn = (round: number) => {
      node.ownRound = round - 1
      return node.leaderTimeout
    }
    expect([6, 7, 14].map(timeoutIn)).toEqual([100_000, 200_000, 300_000])
    node.outputRounds[1] = 12
    expect(timeoutIn(14)).toBe(100_000)
  })

  test('the default timeouts follow Δ', () => {
    expect(defaultMysticetiParameters(4, 50_000)).toEqual({
      leaderTimeoutMs: 121,
      fetchTimeoutMs: 121,
    })
  })
})

test('a node’s own block is neither sent nor counted before it is on disk', () => {
  const cluster = new ScriptedValidators()
  const first = [
    cluster.block(1, [], { requests: [cluster.request('a')] }),
    ...cluster.round().slice(1),
  ]
  const second = cluster.round(first)
  cluster.push(...first, second[0])
  cluster.drop()
  cluster.autoSync = false
  // Node 0 makes its certificate, and gets two more.
  cluster.push(second[1], second[2], ...cluster.round(second).slice(1))
  expect([cluster.journal(0), cluster.proposed()]).toEqual(['', []])
  cluster.sync(0)
  expect([cluster.journal(0), roundsOf(cluster.proposed())]).toEqual(['a', [3]])
})

describe('a block is invalid', () => {
  const cluster = new ScriptedValidators({ maxRequestsPerBlock: 1 })
  const first = cluster.round()
  const [a, b, c] = first
  const valid = cluster.block(1, first, { requests: [cluster.request('a')] })
  const citing = (changes: object) =>
    cluster.block(1, first, {
      references: [{ ...referenceTo(a), author: 0, ...changes }, ...first.map(referenceTo)],
    })

  test.each([
    ['with too few parents', cluster.block(1, [a, b])],
    ['with parents only of older rounds', cluster.block(1, first, { round: 3 })],
    ['with one author twice', cluster.block(1, [a, b, b])],
    ['with unsorted references', cluster.block(1, [a, c, b])],
    ['with a parent that is no node', cluster.block(1, [a, b, Block({ ...c, author: 4 })])],
    ['with a reference to its own round', citing({ round: 2 })],
    ['with a reference to round 0', citing({ round: 0 })],
    ['with an oversized reference', citing({ id: new Uint8Array(33) })],
    ['of round 0', cluster.block(1, [], { round: 0 })],
    ['by an author that is no node', cluster.block(1, first, { author: 4 })],
    ['in another node’s name', cluster.block(1, first, { author: 2 })],
    ['with altered contents', Block({ ...valid, requests: [] })],
    [
      'with too many requests',
      cluster.block(1, first, { requests: [cluster.request('b'), cluster.request('c')] }),
    ],
    [
      'with a forged request',
      cluster.block(1, first, { requests: [Request({ ...cluster.request('d'), sequence: 2 })] }),
    ],
  ])('%s', (_, block) => {
    expect([valid, citing({}), block].map((one) => cluster.node(0).isValid(one))).toEqual([
      true,
      true,
      false,
    ])
  })
})

describe('simulated runs', () => {
  test.each([1, 2, 3, 5, 6, 10])('%i nodes commit requests', (nodes) => {
    const experiment = new Experiment(
      planOf({ protocol: 'mysticeti', nodes, until: 30 }),
    ).complete()
    expect(experiment.report(0).verdict).toBe('held')
  })

  test('clients submit each request to one node, and leave a node that is silent', () => {
    const scenario = { protocol: 'mysticeti', byzantine: ['2=silent'], clients: 12, for: '5s' }
    const experiment = new Experiment(planOf({ ...scenario, thinkTime: '500ms' })).complete()
    const { history, givenUp } = experiment.clients.keyValue ?? {}
    const { lastIndex } = experiment.world.alive().get(0) as Mysticeti
    expect([experiment.report(0).verdict, givenUp]).toEqual(['held', 0])
    expect(lastIndex).toBeGreaterThan(60)
    expect(lastIndex).toBeLessThanOrEqual(history?.length ?? 0)
  })

  test('a node’s state stays bounded', () => {
    const parameters = { gcDepth: 5, checkpointRounds: 10 }
    const plan = planOf({ protocol: 'mysticeti', parameters, for: '200ms' })
    const node = new Experiment(plan).complete().world.alive().get(0) as Mysticeti
    expect(node.decidedRound).toBeGreaterThan(200)
    expect(node.dag.size).toBeLessThan(5 + 10 + 5)
    expect(node.decisions.size).toBe(5)
  })
})
