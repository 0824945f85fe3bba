import { Request } from '@quorate/state-machines/signed-request'
import { describe, expect, test } from 'vitest'
import { Simplex } from '../simplex.ts'
import { ScriptedReplicas, skip } from '../testing/scripted-replicas.ts'
import { Block, Certificate, genesis } from './messages.ts'

const four = (parameters = {}) => new ScriptedReplicas(Simplex, 4, parameters)

describe('the rule for parents', () => {
  test('a proposal waits for the nullification of each view that it skips, which is fetched', () => {
    const cluster = four()
    cluster.certify('nullification', skip(2))
    cluster.drop()
    cluster.propose(cluster.block(3, 'a'))
    cluster.say([1], 'nullify', skip(1))
    expect(cluster.sentTo(3)).toEqual(['fetchCertificates 1'])
    cluster.certify('nullification', skip(1))
    expect(cluster.sentTo()).toEqual(['nullification 1', 'vote 3'])
  })

  test.each(['notarisation', 'finalisation'] as const)(
    'a child of another block than that of the %s gets no vote',
    (kind) => {
      const cluster = four()
      cluster.certify(kind, cluster.block(1, 'a'))
      cluster.propose(cluster.block(2, 'c', cluster.block(1, 'b')))
      expect(cluster.sentTo()).not.toContain('vote 2')
    },
  )

  test('a block that skips a final view gets no vote', () => {
    const cluster = four()
    cluster.certify('finalisation', cluster.block(1, 'a'))
    cluster.propose(cluster.block(2, 'b'))
    expect(cluster.sentTo()).not.toContain('vote 2')
  })

  test.each([true, false])('a view that is notarised and nullified may be skipped: %s', (skips) => {
    const cluster = four()
    const first = cluster.block(1, 'a')
    cluster.certify('notarisation', first)
    cluster.certify('nullification', skip(1))
    cluster.propose(cluster.block(2, 'b', skips ? genesis : first))
    expect(cluster.sentTo()).toContain('vote 2')
  })

  test('a leader extends the latest notarised block, once it has the nullifications since', () => {
    const cluster = four()
    cluster.write('a', 9, [0])
    cluster.certify('notarisation', cluster.block(1, 'b'))
    cluster.certify('nullification', skip(3))
    expect(cluster.sentTo().at(-1)).toBe('fetchCertificates 2')
    cluster.certify('nullification', skip(2))
    expect(cluster.sentTo()).toEqual(['nullification 2', 'propose 4 on 1', 'vote 4'])
  })
})

describe('a node ignores', () => {
  const malformed: [string, (cluster: ScriptedReplicas) => Block][] = [
    ['a wrong id', (cluster) => Block({ ...cluster.block(1, 'a'), requests: [] })],
    ['a parent of its own view', (cluster) => cluster.block(1, 'a', { ...genesis, view: 1 })],
    ['a parent id of the wrong length', (cluster) => cluster.block(1, 'a', skip(0))],
    ['a view far ahead', (cluster) => cluster.block(21, 'a')],
    [
      'too many requests',
      (cluster) =>
        cluster.node(0).createBlock(1, genesis, [cluster.request('a', 1), cluster.request('b', 2)]),
    ],
    [
      'a forged request',
      (cluster) =>
        cluster
          .node(0)
          .createBlock(1, genesis, [Request({ ...cluster.request('a', 1), client: 2 })]),
    ],
  ]
  test.each(malformed)('a proposal with %s', (_, blockOf) => {
    const cluster = four({ maxRequestsPerBlock: 1 })
    cluster.propose(blockOf(cluster))
    expect(cluster.node(0).blocks.size).toBe(0)
  })

  test('a proposal that is not from the leader', () => {
    const cluster = four()
    cluster.receive(2, { kind: 'propose', block: cluster.block(1, 'a') })
    expect(cluster.node(0).blocks.size).toBe(0)
  })

  test('votes with a wrong signature, without a block id, or for views far ahead or final', () => {
    const cluster = four()
    cluster.certify('finalisation', cluster.block(1, 'a'))
    const { view, block } = cluster.block(2, 'b')
    const signature = cluster.node(2).signatureOf({ kind: 'vote', view, block })
    cluster.receive(1, { kind: 'vote', view, block, signature })
    cluster.receive(2, { kind: 'finalize', view, block, signature })
    cluster.say([1], 'vote', skip(2))
    cluster.say([1], 'nullify', skip(100))
    cluster.say([1], 'finalize', cluster.block(1, 'a'))
    expect(cluster.node(0).tallies.size).toBe(0)
  })

  test('certificates with too few, repeated, unknown or wrong signers', () => {
    const cluster = four()
    const block = cluster.block(1, 'a')
    const valid = cluster.certificate('notarisation', block)
    const shifted = valid.signatures.map((signed) => ({ ...signed, node: signed.node + 1 }))
    for (const certificate of [
      cluster.certificate('notarisation', block, [1, 2]),
      cluster.certificate('notarisation', block, [1, 2, 2]),
      Certificate({ ...valid, signatures: shifted }),
      Certificate({ ...valid, kind: 'finalisation' }),
    ]) {
      cluster.receive(1, { kind: 'certificate', certificate })
    }
    expect(cluster.node(0).view).toBe(1)
  })

  test('a status with forged requests, or too many', () => {
    const cluster = four({ maxRequestsPerBlock: 1 })
    const [a, b] = [cluster.request('a', 1), cluster.request('b', 2)]
    for (const requests of [[a, b], [Request({ ...a, client: 3 })]]) {
      cluster.receive(1, { kind: 'status', view: 1, finalised: 0, requests })
    }
    expect(cluster.node(0).pending.size).toBe(0)
  })
})

test('a request that reached one node is committed after its timeout', () => {
  const cluster = four()
  cluster.write('a', 1, [0])
  cluster.timeout(0, 'view')
  cluster.deliverAll()
  expect(cluster.nodes.map((id) => cluster.journal(id))).toEqual(['a', 'a', 'a', 'a'])
})

test('a node forwards a finalisation only if it lacks its own signature', () => {
  const cluster = four()
  const first = cluster.block(1, 'a')
  const second = cluster.block(2, 'b', first)
  cluster.propose(first)
  cluster.propose(second)
  cluster.certify('notarisation', first)
  cluster.drop()
  cluster.certify('finalisation', first)
  cluster.certify('finalisation', second)
  expect(cluster.sentTo()).toEqual(['finalisation 2'])
})

test('Δ grows with every f + 1 timeouts, until a block is finalised', () => {
  const cluster = four({ deltaMs: 10 })
  cluster.write('a', 9, [0])
  const timeoutsMs = [1, 2, 3, 4].map((view) => {
    cluster.timeout(0, 'view')
    cluster.certify('nullification', skip(view))
    return (cluster.host(0).timers.get('view') ?? 0) / 1_000
  })
  expect(timeoutsMs).toEqual([30, 60, 60, 90])
  cluster.certify('finalisation', cluster.block(5, 'b'))
  expect(cluster.host(0).timers.get('view')).toBe(30_000)
})

test('after a crash a node is in the same view, with the same state, and repeats its vote', () => {
  const cluster = four()
  const first = cluster.block(1, 'a')
  cluster.propose(first)
  cluster.certify('finalisation', first)
  cluster.certify('nullification', skip(2))
  cluster.propose(cluster.block(3, 'b', first))
  cluster.drop()
  cluster.restart(0)
  expect(cluster.sentTo()).toEqual(['nullification 2', 'status 3', 'vote 3'])
  expect(cluster.journal(0)).toBe('a')
  expect([...cluster.node(0).pending.keys()]).toEqual([3])
  expect(cluster.replies).toHaveLength(1)
})
