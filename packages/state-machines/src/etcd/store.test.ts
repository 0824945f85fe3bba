import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { type Answer, decodeAnswer } from './answer.ts'
import { calls } from './calls.ts'
import {
  type Compare,
  compactionRequest,
  comparisons,
  comparisonTargets,
  deleteRequest,
  deleteResponse,
  leaseGrantRequest,
  leaseRevokeRequest,
  type Operation,
  type PutRequest,
  putRequest,
  putResponse,
  type RangeRequest,
  rangeRequest,
  rangeResponse,
  transaction,
  transactionResponse,
} from './messages.ts'
import { EtcdStore } from './store.ts'

function ask(
  store: EtcdStore,
  call: keyof typeof calls,
  request: Uint8Array,
  query = false,
): Answer {
  const command = Uint8Array.of(calls[call], ...request)
  return decodeAnswer(query ? store.query(command) : store.apply(command))
}

const reason = ({ code, body }: Answer) => `${code} ${new TextDecoder().decode(body)}`
const put = (store: EtcdStore, key: string, value: string, more: Partial<PutRequest> = {}) =>
  ask(store, 'put', putRequest.encode({ key, value, ...more }))
const remove = (store: EtcdStore, key: string, rangeEnd = '') =>
  ask(store, 'delete', deleteRequest.encode({ key, rangeEnd, prevKv: true }))
const read = (store: EtcdStore, request: Partial<RangeRequest>) => {
  const answer = ask(store, 'range', rangeRequest.encode(request), true)
  if (answer.code !== 0) throw new Error(reason(answer))
  return rangeResponse.decode(answer.body)
}
const values = (store: EtcdStore, request: Partial<RangeRequest>) =>
  read(store, request).kvs.map(({ key, value }) => `${key}=${value}`)

const everything = { key: '\0', rangeEnd: '\0' }
const no = {
  requestRange: undefined,
  requestPut: undefined,
  requestDeleteRange: undefined,
  requestTxn: undefined,
}
const putting = (key: string, value: string): Operation => ({
  ...no,
  requestPut: putRequest.decode(putRequest.encode({ key, value })),
})
const deleting = (key: string): Operation => ({
  ...no,
  requestDeleteRange: { key, rangeEnd: '', prevKv: false },
})
const is = (key: string, value: string): Compare => ({
  result: comparisons.equal,
  target: comparisonTargets.value,
  key,
  value,
  version: 0,
  createRevision: 0,
  modRevision: 0,
  lease: 0n,
  rangeEnd: '',
})

describe('revisions', () => {
  test('each change creates a revision, and an empty delete does not', () => {
    const store = new EtcdStore()
    expect(store.revision).toBe(1)
    expect(put(store, 'a', '1').revision).toBe(2)
    expect(put(store, 'a', '1').revision).toBe(3)
    expect(remove(store, 'b').revision).toBe(3)
    expect(read(store, { key: 'a' }).kvs[0]).toMatchObject({
      createRevision: 2,
      modRevision: 3,
      version: 2,
    })
    expect(deleteResponse.decode(remove(store, 'a').body).deleted).toBe(1)
    put(store, 'a', '2')
    expect(read(store, { key: 'a' }).kvs[0]).toMatchObject({ createRevision: 5, version: 1 })
  })

  test('past revisions are readable until they are compacted', () => {
    const store = new EtcdStore()
    put(store, 'a', '1')
    put(store, 'b', '2')
    remove(store, 'a')
    put(store, 'b', '3')
    expect(values(store, { ...everything, revision: 3 })).toEqual(['a=1', 'b=2'])
    expect(values(store, { ...everything, revision: 4 })).toEqual(['b=2'])
    expect(values(store, everything)).toEqual(['b=3'])
    expect(() => read(store, { key: 'a', revision: 9 })).toThrow(
      '11 etcdserver: mvcc: required revision is a future',
    )
    expect(ask(store, 'compact', compactionRequest.encode({ revision: 4 })).code).toBe(0)
    expect(values(store, { ...everything, revision: 4 })).toEqual(['b=2'])
    expect(() => read(store, { key: 'a', revision: 3 })).toThrow('has been compacted')
    expect(reason(ask(store, 'compact', compactionRequest.encode({ revision: 4 })))).toContain(
      'compacted',
    )
  })

  test('a range counts all keys, and returns up to the limit, in any sort order', () => {
    const store = new EtcdStore()
    for (const [index, key] of ['d', 'b', 'c', 'a'].entries()) put(store, `k${key}`, `${index}`)
    const prefix = { key: 'k', rangeEnd: 'l' }
    expect(read(store, { ...prefix, limit: 2 })).toMatchObject({ count: 4, more: true })
    expect(values(store, { ...prefix, limit: 2 })).toEqual(['ka=3', 'kb=1'])
    expect(values(store, { ...prefix, sortTarget: 3, sortOrder: 2 })).toEqual([
      'ka=3',
      'kc=2',
      'kb=1',
      'kd=0',
    ])
    expect(values(store, { ...prefix, minModRevision: 4 })).toEqual(['ka=3', 'kc=2'])
    expect(read(store, { ...prefix, countOnly: true })).toMatchObject({ count: 4, kvs: [] })
  })
})

describe('a transaction', () => {
  const run = (
    store: EtcdStore,
    compare: Compare[],
    success: Operation[],
    failure: Operation[] = [],
  ) => ask(store, 'transaction', transaction.encode({ compare, success, failure }))

  test('executes one of its two branches, as one revision', () => {
    const store = new EtcdStore()
    put(store, 'a', '1')
    const answer = run(
      store,
      [is('a', '1')],
      [putting('b', '2'), putting('c', '3')],
      [deleting('a')],
    )
    expect(answer.revision).toBe(3)
    expect(transactionResponse.decode(answer.body).succeeded).toBe(true)
    expect(
      read(store, { key: 'b', rangeEnd: 'd' }).kvs.map(({ modRevision }) => modRevision),
    ).toEqual([3, 3])
    expect(
      transactionResponse.decode(run(store, [is('z', '1')], [], [deleting('a')]).body).succeeded,
    ).toBe(false)
    expect(values(store, everything)).toEqual(['b=2', 'c=3'])
  })

  test('changes nothing if it is rejected', () => {
    const store = new EtcdStore()
    const withoutLease = {
      ...no,
      requestPut: { ...(putting('b', '1').requestPut as PutRequest), lease: 7n },
    }
    expect(reason(run(store, [], [putting('a', '1'), withoutLease]))).toBe(
      '5 etcdserver: requested lease not found',
    )
    expect(reason(run(store, [], [putting('a', '1'), putting('a', '2')]))).toContain(
      'duplicate key',
    )
    expect(reason(run(store, [], [deleting('a'), putting('a', '2')]))).toContain('duplicate key')
    expect([store.revision, values(store, everything)]).toEqual([1, []])
  })
})

test('the keys of a lease are deleted with it, in one revision', () => {
  const store = new EtcdStore()
  const id = 2n ** 62n + 1n
  ask(store, 'leaseGrant', leaseGrantRequest.encode({ ID: id, TTL: 10 }))
  for (const key of ['b', 'a', 'c']) put(store, key, '', { lease: id })
  put(store, 'c', 'stays')
  const { revision } = ask(store, 'leaseRevoke', leaseRevokeRequest.encode({ ID: id }))
  expect([...store.history.from(revision)].map(({ key, version }) => [key, version])).toEqual([
    ['a', 0],
    ['b', 0],
  ])
  expect(values(store, everything)).toEqual(['c=stays'])
  expect(reason(put(store, 'a', '', { lease: id }))).toContain('requested lease not found')
})

test('arbitrary bytes get a response, and change nothing unless they are a request', () => {
  fc.assert(
    fc.property(fc.uint8Array({ maxLength: 60 }), (command) => {
      const store = new EtcdStore()
      const [code] = store.apply(command)
      if (code !== 0) expect(store.revision).toBe(1)
    }),
  )
})

const key = fc.constantFrom('a', 'b', 'c', 'd')
const step = fc.oneof(
  fc.record({ kind: fc.constant('put' as const), key }),
  fc.record({ kind: fc.constant('delete' as const), key }),
  fc.record({ kind: fc.constant('compact' as const), back: fc.nat(5) }),
)

test('reads match the history, and a store restored from a snapshot is identical', () => {
  fc.assert(
    fc.property(fc.array(step, { maxLength: 60 }), fc.nat(60), (steps, early) => {
      const store = new EtcdStore()
      const past = new Map([[1, new Map<string, string>()]])
      let compacted = 0
      let taken: { readonly full: Uint8Array; readonly pieces: Iterable<Uint8Array> } | undefined
      for (const [index, { kind, ...rest }] of steps.entries()) {
        // Chunks that are read later still hold the state from the time of the snapshot.
        if (index === early) taken = { full: store.snapshot(), pieces: store.pieces() }
        const content = new Map(past.get(store.revision))
        if (kind === 'compact') {
          const revision = Math.max(1, store.revision - (rest as { back: number }).back)
          if (ask(store, 'compact', compactionRequest.encode({ revision })).code === 0)
            compacted = revision
          continue
        }
        const { key } = rest as { key: string }
        if (kind === 'put') put(store, key, `${index}`)
        else remove(store, key)
        if (kind === 'put') content.set(key, `${index}`)
        else content.delete(key)
        past.set(store.revision, content)
      }
      const copy = new EtcdStore()
      copy.restore(store.snapshot())
      expect(copy.snapshot()).toEqual(store.snapshot())
      for (let revision = Math.max(1, compacted); revision <= store.revision; revision += 1) {
        const expected = [...(past.get(revision) ?? [])]
          .map(([key, value]) => `${key}=${value}`)
          .sort()
        expect(values(store, { ...everything, revision })).toEqual(expected)
        expect(values(copy, { ...everything, revision })).toEqual(expected)
      }
      if (taken)
        expect(Uint8Array.from([...taken.pieces].flatMap((piece) => [...piece]))).toEqual(
          taken.full,
        )
    }),
  )
})

test('compacted versions are removed during later changes', () => {
  const store = new EtcdStore()
  for (let round = 0; round < 5_000; round += 1) put(store, `${round % 10}`, `${round}`)
  ask(store, 'compact', compactionRequest.encode({ revision: store.revision }))
  for (let round = 0; round < 20; round += 1) put(store, 'later', `${round}`)
  expect([...store.history.from(0)].length).toBeLessThan(600)
  expect(putResponse.decode(put(store, '7', 'x', { prevKv: true }).body).prevKv?.value).toBe('4997')
})
