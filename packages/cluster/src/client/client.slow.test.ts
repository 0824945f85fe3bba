import { once } from 'node:events'
import { freePorts } from '@quorate/operating-system/free-ports'
import { describe, expect, test } from 'vitest'
import { post } from '../etcd/testing/http-client.ts'
import { startService } from '../etcd/testing/service-cluster.ts'
import { clientOf, pollOptions, startRelay, take } from '../testing/library-clients.ts'
import { startSingleNode } from '../testing/single-node.ts'
import {
  BadRequestError,
  CompactedError,
  RefusedError,
  UnknownOutcomeError,
} from './client-errors.ts'
import { connect } from './connect.ts'

async function start(parameters = {}) {
  const quick = { electionTimeoutMs: 20, electionSpreadMs: 10, heartbeatMs: 5 }
  const { node, options } = await startSingleNode(1, {}, { ...quick, ...parameters })
  const port = options.clientPort
  return { node, port, client: clientOf([port]) }
}

/** `relayedClient` reaches the node through a relay. */
async function startWithRelay(parameters = {}) {
  const { port, client } = await start(parameters)
  const relay = await startRelay(port)
  const relayedClient = clientOf([relay.port])
  await relayedClient.put('ready', '')
  return { port, client, relay, relayedClient }
}

describe('keys and values', () => {
  test('text and bytes round-trip, at the current and earlier revisions', async () => {
    const { client } = await start()
    expect(await client.put('grüße 😀', '\ufeffsüß\0')).toEqual({ revision: 2 })
    await client.put('grüße 😀', Uint8Array.of(0xff, 0))
    expect(await client.get('grüße 😀', { revision: 2 })).toBe('\ufeffsüß\0')
    expect(await client.entry('grüße 😀', { stale: true })).toMatchObject({
      key: 'grüße 😀',
      bytes: Buffer.of(0xff, 0),
      createRevision: 2,
      modRevision: 3,
      version: 2,
    })
    expect([await client.delete('grüße 😀'), await client.delete('grüße 😀')]).toEqual([
      true,
      false,
    ])
    expect(await client.get('grüße 😀')).toBeUndefined()
  })

  test('a prefix is listed page by page, and deleted', async () => {
    const { client } = await start()
    await Promise.all(['a', 'a/1', 'a/2', 'a/é', 'a0'].map((key) => client.put(key, '')))
    expect(await client.list('a/', { limit: 2 })).toMatchObject({
      entries: [{ key: 'a/1' }, { key: 'a/2' }],
      more: true,
      count: 3,
      revision: 6,
    })
    expect(await client.list('a/', { after: 'a/2' })).toMatchObject({
      entries: [{ key: 'a/é' }],
      more: false,
    })
    expect(await client.deletePrefix('a/')).toBe(3)
    expect((await client.list('')).entries).toMatchObject([{ key: 'a' }, { key: 'a0' }])
  })

  test('keys that are not UTF-8 can be paged, read, watched and deleted', async () => {
    const { client, port } = await start()
    const changes = await client.watch('a/', { prefix: true })
    const keys = [[0x80], [0x81], [0xef, 0xbf, 0xbd], [0xfe], [0xff]].map((end) =>
      Buffer.of(97, 47, ...end),
    )
    for (const key of keys)
      await post(`http://127.0.0.1:${port}`, 'kv/put', { key: key.toString('base64') })
    let after: string | undefined
    for (const change of await take(changes, keys.length)) {
      after = (await client.list('a/', { limit: 1, after })).entries[0]?.key
      expect(after).toBe(change.key)
      expect((await client.entry(change.key))?.modRevision).toBe(change.revision)
      expect(await client.compareAndSet(change.key, '', 'seen')).toBe(true)
    }
    expect((await client.list('a/', { after })).entries).toEqual([])
    expect(await client.delete(after as string)).toBe(true)
    expect((await client.list('a/')).count).toBe(keys.length - 1)
  })

  test('conditions decide which steps run', async () => {
    const { client } = await start()
    expect(await client.compareAndSet('k', '', 'no')).toBe(false)
    expect(await client.compareAndSet('k', undefined, '')).toBe(true)
    expect(await client.compareAndSet('k', undefined, 'no')).toBe(false)
    expect(await client.compareAndSet('k', '', 'one')).toBe(true)
    const move = {
      when: [{ key: 'k', is: '>', version: 1 }],
      do: [{ delete: 'k' }, { put: 'l', value: 'two' }],
      otherwise: [{ get: 'k' }, { get: 'l' }],
    } as const
    expect(await client.transaction(move)).toEqual({ succeeded: true, revision: 4, entries: [] })
    expect(await client.transaction(move)).toMatchObject({
      succeeded: false,
      entries: [undefined, { value: 'two' }],
    })
  })

  test('a burst of writes uses few sessions, and each write gets its own response', async () => {
    const { client, node } = await start()
    const puts = await Promise.all(Array.from({ length: 3_000 }, (_, i) => client.put(`k${i}`, '')))
    expect(new Set(puts.map(({ revision }) => revision)).size).toBe(3_000)
    expect((await client.list('k', { limit: 1 })).revision).toBe(3_001)
    expect((Reflect.get(node.host.node, 'sessions') as Map<number, unknown>).size).toBeLessThan(520)
  })

  test('invalid requests fail with a reason, and change nothing', async () => {
    const { client } = await start()
    const wrong: [() => Promise<unknown>, string][] = [
      [() => client.put('', 'v'), 'key is not provided'],
      [() => client.put('k', 5 as never), 'strings or bytes, not number'],
      [() => client.put('k', '\ud800'), 'surrogate'],
      [() => client.put('k', new Uint8Array(3 << 20)), 'too large'],
      [() => client.put('k', '', { lease: { id: 'abc' } }), 'lease not found'],
      [() => client.get('k', { revision: 9 }), 'future revision'],
      [() => client.transaction({ if: [], do: [{ put: 'k', value: '' }] } as never), "not 'if'"],
      [() => client.transaction({ when: [{ key: 'k' } as never] }), 'one of value'],
      [() => client.lock('l', { ttlSeconds: 0.5 }), 'ttlSeconds is 0.5'],
    ]
    for (const [request, reason] of wrong) {
      await expect(request()).rejects.toMatchObject({
        name: 'BadRequestError',
        message: expect.stringContaining(reason),
      })
    }
    expect((await client.list('')).revision).toBe(1)
    expect(() => connect({ endpoints: [] })).toThrow(BadRequestError)
    expect(() => connect({ endpoints: ['nowhere'] })).toThrow('write HOST:PORT')
    expect(() => clientOf([], { ssl: {} } as never)).toThrow("'ssl' is not an option")
  })
})

describe('a write', () => {
  test('that reached no node is reported as definitely not applied', async () => {
    const client = clientOf(await freePorts(1), { timeoutMs: 100 })
    await expect(client.put('k', 'v')).rejects.toThrow(RefusedError)
  })

  test('to a node without a leader is refused, while stale reads still work', async () => {
    const { port, stop } = await startService({ nodes: 2 })
    const client = clientOf([port])
    await client.put('k', 'old')
    await stop(1)
    const hasty = clientOf([port], { timeoutMs: 200 })
    // The node takes a moment to notice that it is alone.
    await expect
      .poll(() => hasty.put('k', 'v').catch(String), pollOptions)
      .toBe("RefusedError: 'put k' was not done: no leader")
    expect(await client.get('k', { stale: true })).toBe('old')
  })

  test('whose response is lost is retried, and applied once', async () => {
    const { client, relay, relayedClient } = await startWithRelay()
    relay.losesAnswers = true
    const swap = relayedClient.compareAndSet('k', undefined, 'v')
    await expect.poll(() => client.get('k'), pollOptions).toBe('v')
    relay.reset()
    expect(await swap).toBe(true)
  })

  test('without a response has an unknown outcome, unlike a read', async () => {
    const { client, relay, relayedClient } = await startWithRelay()
    relay.losesAnswers = true
    const results = Promise.allSettled([relayedClient.put('k', 'v'), relayedClient.get('k')])
    await expect.poll(() => client.get('k'), pollOptions).toBe('v')
    await relayedClient.close()
    expect(await results).toMatchObject([
      { reason: expect.any(UnknownOutcomeError) },
      { reason: expect.any(RefusedError) },
    ])
  })

  test('that is the first of its client is applied once, even if sessions expire before its retry', async () => {
    const { node, port, client } = await start({ maxSessions: 1 })
    const relay = await startRelay(port)
    const newClient = clientOf([relay.port], { attemptTimeoutMs: pollOptions.timeout })
    await newClient.get('k')
    // The entry that sets the cluster's version must not be taken for the put.
    await expect.poll(() => node.clientSide.etcd?.store.isUpgraded, pollOptions).toBe(true)
    const before = node.host.status.appliedIndex
    relay.losesAnswers = true
    const put = newClient.put('k', '')
    await expect.poll(() => node.host.status.appliedIndex, pollOptions).toBeGreaterThan(before)
    await client.put('other', '')
    relay.reset()
    await put
    expect((await client.entry('k'))?.version).toBe(1)
  })

  test('succeeds among more writers than the cluster has sessions', async () => {
    const { client } = await start({ maxSessions: 1 })
    const puts = await Promise.all(Array.from({ length: 50 }, () => client.put('k', '')))
    expect((await client.entry('k'))?.version).toBe(puts.length)
  })

  test('opens a new session after expiry, unless it may have been applied in the old one', async () => {
    const { client, relay, relayedClient } = await startWithRelay({ maxSessions: 1 })
    await client.put('other', '')
    expect(await relayedClient.put('k', 'first')).toEqual({ revision: 4 })
    relay.losesAnswers = true
    const put = relayedClient.put('k', 'second')
    await expect.poll(() => client.get('k'), pollOptions).toBe('second')
    await client.put('k', 'third')
    relay.reset()
    await expect(put).rejects.toThrow(UnknownOutcomeError)
    expect(await client.get('k')).toBe('third')
  })
})

describe('close', () => {
  test('revokes leases for as long as the cluster makes progress', async () => {
    const { port } = await start()
    const client = clientOf([port])
    await Promise.all(Array.from({ length: 1_500 }, () => client.lease(3_600)))
    await client.close()
    expect((await post(`http://127.0.0.1:${port}`, 'lease/leases', {})).leases).toBeUndefined()
  })

  test('warns of leases that it could not revoke', async () => {
    const { relay, relayedClient } = await startWithRelay()
    await relayedClient.lease(3_600)
    relay.losesAnswers = true
    const warned = once(process, 'warning')
    await relayedClient.close()
    expect(String(await warned)).toContain('could not revoke 1 of its leases')
  })
})

describe('a watch', () => {
  test('resumes after a lost connection, without gaps or duplicates', async () => {
    const { client, relay, relayedClient } = await startWithRelay()
    const changes = await relayedClient.watch('a/', { prefix: true })
    await client.put('a/1', 'one')
    expect(await take(changes, 1)).toMatchObject([{ kind: 'put', value: 'one', revision: 3 }])
    relay.losesAnswers = true
    await client.put('b', '')
    await client.transaction({ do: [{ put: 'a/2', value: '' }, { delete: 'a/1' }] })
    relay.reset()
    expect(await take(changes, 2)).toMatchObject([
      { kind: 'put', key: 'a/2', revision: 5 },
      { kind: 'delete', key: 'a/1', revision: 5 },
    ])
    const end = changes.next()
    await relayedClient.close()
    expect((await end).done).toBe(true)
  })

  test('that is read slowly misses nothing', async () => {
    const { client } = await start()
    const changes = await client.watch('k')
    await client.put('k', '')
    await changes.next()
    for (let i = 0; i < 7; i += 1) await client.put('k', 'x'.repeat(1 << 20))
    expect((await take(changes, 7)).map(({ version }) => version)).toEqual([2, 3, 4, 5, 6, 7, 8])
  })

  test('fails if its revisions were compacted', async () => {
    const { client } = await start()
    for (const value of 'abc') await client.put('k', value)
    await client.compact(4)
    await expect((await client.watch('k', { fromRevision: 2 })).next()).rejects.toThrow(
      CompactedError,
    )
    await expect(client.get('k', { revision: 2 })).rejects.toThrow(CompactedError)
  })
})

describe('a lock', () => {
  const long = { ttlSeconds: 300 }

  test('has one holder at a time, with increasing tokens', async () => {
    const { client } = await start()
    const tokens: number[] = []
    const count = async () => {
      const lock = await client.lock('counter', long)
      tokens.push(lock.token)
      await client.put('count', String(Number((await client.get('count')) ?? 0) + 1))
      await lock.release()
    }
    await client.lock('counter/another', long)
    await Promise.all(Array.from({ length: 12 }, count))
    expect(await client.get('count')).toBe('12')
    expect(tokens).toEqual([...new Set(tokens)].sort((left, right) => left - right))
  })

  test('is given up by a partitioned holder before the next one acquires it', async () => {
    const { client, relay, relayedClient } = await startWithRelay()
    const old = await relayedClient.elect('job', 'old', { ttlSeconds: 2 })
    relay.losesAnswers = true
    const { token, guard } = await client.elect('job', 'new', long)
    expect(old.signal.aborted).toBe(true)
    expect(await client.leader('job')).toEqual({ value: 'new', token })
    expect((await client.transaction({ when: [old.guard] })).succeeded).toBe(false)
    expect((await client.transaction({ when: [guard] })).succeeded).toBe(true)
  })

  test('can be cancelled while waiting, is lost with its key, and is released by close', async () => {
    const { client, port } = await start()
    const contenders = async () => (await client.list('l/')).count
    const held = await client.lock('l', long)
    const stop = new AbortController()
    const waiting = client.lock('l', { ...long, signal: stop.signal })
    await expect.poll(contenders, pollOptions).toBe(2)
    stop.abort(new Error('enough'))
    await expect(waiting).rejects.toThrow('enough')
    await expect.poll(contenders, pollOptions).toBe(1)
    await Promise.all([once(held.signal, 'abort'), client.deletePrefix('l/')])
    const other = clientOf([port])
    await other.lock('l', long)
    await other.close()
    await expect.poll(contenders, pollOptions).toBe(0)
  })
})
