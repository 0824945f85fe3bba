import { describe, expect, test } from 'vitest'
import { Checkpoint } from '../bft-log/checkpoints.ts'
import { referenceTo } from './dag.ts'
import type { Block, Message } from './mysticeti.messages.ts'
import { ScriptedValidators } from './testing/scripted-validators.ts'

const authorsIn = (cluster: ScriptedValidators, round: number) =>
  (cluster.node(0).dag.get(round) ?? []).map(({ author }) => author)

const fetchesTo = (cluster: ScriptedValidators, peer: number) =>
  cluster.sentTo(peer).filter(({ kind }) => kind === 'fetch')

describe('a block whose history is missing', () => {
  test('waits, while its sender is asked once for what is missing', () => {
    const cluster = new ScriptedValidators()
    const first = cluster.round()
    const second = cluster.round(first)
    cluster.push(first[0], first[1], second[0], cluster.block(1, second))
    expect(authorsIn(cluster, 2)).toEqual([])
    expect(fetchesTo(cluster, 1)).toEqual([
      { kind: 'fetch', wanted: [referenceTo(first[2])], held: [1, 1, 1, 0] },
    ])
    cluster.push(first[2])
    expect(authorsIn(cluster, 2)).toContain(1)
  })

  test('is asked about again after a timeout, or after a reply that helped', () => {
    const cluster = new ScriptedValidators()
    const first = cluster.round()
    cluster.push(cluster.block(2, first))
    cluster.drop()
    cluster.timeout(0, 'fetch')
    expect(cluster.drop().map(({ to, message }) => `${message.kind} ${to}`)).toEqual(['fetch 2'])
    const reply = { kind: 'blocks', blocks: [first[0]], hasMore: false } as const
    cluster.receive(2, reply)
    expect(fetchesTo(cluster, 2)).toHaveLength(1)
    cluster.receive(2, reply)
    expect(fetchesTo(cluster, 2)).toEqual([])
  })

  test('cannot fill the memory, or hold up another peer’s blocks', () => {
    const cluster = new ScriptedValidators({ maxRoundsPerReply: 4 })
    let unsent = cluster.round()
    for (let round = 2; round < 50; round += 1) {
      unsent = cluster.round(unsent)
      cluster.push(unsent[2])
    }
    const queue = cluster.node(0).suspended.get(3)
    expect([queue?.length, queue?.[0]?.round]).toEqual([32, 2])
    cluster.push(cluster.block(1, [], { requests: [cluster.request('a')] }))
    expect(authorsIn(cluster, 1)).toEqual([0, 1])
  })
})

test('an equivocator’s second block is kept only as the history of another block', () => {
  const cluster = new ScriptedValidators()
  const first = cluster.round()
  const second = cluster.block(3, [], { requests: [cluster.request('a')] })
  cluster.push(...first, second)
  expect(authorsIn(cluster, 1)).toEqual([0, 1, 2, 3])
  cluster.push(cluster.block(2, [first[0], first[1], second]))
  cluster.receive(2, { kind: 'blocks', blocks: [second], hasMore: false })
  expect(authorsIn(cluster, 1)).toEqual([0, 1, 2, 3, 3])
  expect(authorsIn(cluster, 2)).toContain(2)
})

describe('the reply to a fetch', () => {
  function replyTo(fetch: Omit<Message<'fetch'>, 'kind'>, cluster: ScriptedValidators) {
    cluster.receive(3, { kind: 'fetch', ...fetch })
    const [reply] = cluster.sentTo(3) as (Message<'blocks'> | undefined)[]
    return (
      reply && [
        reply.blocks.map(({ author, round }) => `${author}@${round}`).join(' '),
        reply.hasMore,
      ]
    )
  }

  const cluster = new ScriptedValidators({ maxRoundsPerReply: 4 })
  for (const line of 'ab') cluster.write(0, line)
  const top = cluster.node(0).highestRound

  test('has the lowest rounds that the peer lacks, up to the limit', () => {
    expect(replyTo({ wanted: [], held: [top, 1, top, top] }, cluster)).toEqual([
      '1@2 1@3 1@4 1@5',
      true,
    ])
    expect(replyTo({ wanted: [], held: [top, top, top - 1, top] }, cluster)).toEqual([
      `2@${top}`,
      false,
    ])
  })

  test('has the wanted blocks, and nothing later', () => {
    const wanted = [referenceTo(cluster.node(0).dag.get(2)?.[1] as Block)]
    expect(replyTo({ wanted, held: [0, 2, 2, 2] }, cluster)).toEqual(['0@1 0@2 1@2', false])
  })

  test('is not sent if the peer lacks nothing, or if the fetch is malformed', () => {
    expect(replyTo({ wanted: [], held: [top, top, top, top] }, cluster)).toBeUndefined()
    expect(replyTo({ wanted: [], held: [0] }, cluster)).toBeUndefined()
    const wanted = Array.from({ length: 5 }, () => referenceTo(cluster.block(1, [])))
    expect(replyTo({ wanted, held: [0, 0, 0, 0] }, cluster)).toBeUndefined()
  })

  test('ends after a few megabytes', () => {
    const large = new ScriptedValidators()
    const requests = [large.request('x'.repeat(2 << 20))]
    large.push(...[1, 2, 3].map((author) => large.block(author, [], { requests })))
    large.drop()
    expect(replyTo({ wanted: [], held: [9, 0, 0, 0] }, large)).toEqual(['1@1 2@1', true])
  })
})

test('a node whose block was lost sends it again, and fetches the blocks that it has missed', () => {
  const cluster = new ScriptedValidators()
  cluster.submit(0, cluster.request('a'))
  cluster.drop()
  cluster.timeout(0, 'fetch')
  cluster.deliverAll(({ to }) => to !== 0)
  cluster.drop()
  expect([cluster.journal(0), cluster.node(1).ownRound > 1]).toEqual(['', true])
  cluster.timeout(0, 'fetch')
  cluster.run()
  expect(cluster.journal(0)).toBe('a')
})

describe('a node that was down', () => {
  function afterOutage(parameters: { readonly [name: string]: number }) {
    const cluster = new ScriptedValidators(parameters)
    cluster.write(0, 'a')
    cluster.crash(0)
    for (const line of 'bcdefg') cluster.write(1, line)
    cluster.start(0)
    expect(cluster.journal(0)).toBe('a')
    return cluster
  }
  const restores = ({ outputs }: ScriptedValidators) =>
    outputs.filter(({ output }) => output.kind === 'restored').length

  test('catches up with an idle cluster, in several replies', () => {
    const cluster = afterOutage({ maxRoundsPerReply: 4 })
    cluster.run()
    expect([cluster.journal(0), restores(cluster)]).toEqual(['a b c d e f g', 0])
  })

  test('gets a checkpoint if its blocks are pruned, recovers from it, and takes part again', () => {
    const cluster = afterOutage({ gcDepth: 3, checkpointRounds: 8 })
    cluster.run()
    expect([cluster.journal(0), restores(cluster)]).toEqual(['a b c d e f g', 1])
    cluster.crash(0)
    cluster.crash(1)
    cluster.start(0)
    cluster.write(0, 'h')
    expect([0, 2].map((id) => cluster.journal(id))).toEqual(['a b c d e f g h', 'a b c d e f g h'])
  })

  test('rejects a checkpoint that f + 1 nodes have not signed', () => {
    const cluster = afterOutage({ gcDepth: 3, checkpointRounds: 8 })
    const stable = cluster.node(1).checkpoint as Checkpoint
    for (const forgery of [{ votes: stable.votes.slice(1) }, { data: Uint8Array.of(0) }]) {
      cluster.receive(1, { kind: 'snapshot', checkpoint: Checkpoint({ ...stable, ...forgery }) })
    }
    expect(cluster.node(0).checkpoint).toBeUndefined()
  })
})
