// Failures of etcd3's election on a real etcd. They are the reference for what the simulator reports, so they do not
// use it. The issue numbers are those of github.com/microsoft/etcd3.
import { setTimeout as sleep } from 'node:timers/promises'
import { describe, expect, test, vi } from 'vitest'
import { type Candidate, Election, keyPrefix, stallHint } from './testing/election.ts'
import { lacksEtcd } from './testing/etcd-server.ts'
import { TcpProxy } from './testing/tcp-proxy.ts'

const shortTtlSeconds = 3
/** Longer than the timeout of a test. */
const longTtlSeconds = 600

// The tests mostly wait for leases to expire.
vi.setConfig({ maxConcurrency: 12 })

const working = (...events: string[]) => ({ isWorking: true, events })
const idle = (...events: string[]) => ({ isWorking: false, events })
const statesOf = (...candidates: Candidate[]) =>
  Promise.all(candidates.map((candidate) => candidate.call('state')))

/** No event shows that a candidate will not be elected, so give it time. A slow machine cannot fail a test here. */
const allowTimeForElection = () => sleep(1_000)

/** etcd expires a short lease in real time, however slow the machine is. Such a run is void, so it is repeated. */
const retry = { count: 3, condition: new RegExp(stallHint) }

describe.skipIf(lacksEtcd).concurrent("etcd3's election (needs etcd 3.6)", { retry }, () => {
  test('two candidates lead for good after etcd was down for two TTLs (issue 158)', async (context) => {
    const election = await Election.start(context)
    const [a, b] = await Promise.all([election.candidate('A'), election.candidate('B')])
    await election.lead(a, shortTtlSeconds)
    await election.enqueue(b, shortTtlSeconds)
    await election.etcd.kill()
    await election.untilEvent(a, 'A1 error')
    await election.untilEvent(b, 'B1 error')
    await election.etcd.start()
    await election.untilReachesEtcd(a)
    await a.call('campaign', longTtlSeconds)
    await election.untilEvent(a, 'A2 elected')
    await election.untilEvent(b, 'B1 elected')
    await election.untilReachesEtcd(b)
    await b.call('campaign', longTtlSeconds)
    await election.untilQueueIs('A2', 'B2')
    expect(await statesOf(a, b)).toEqual([
      working('A1 elected', 'A1 error', 'A2 elected'),
      working('B1 error', 'B1 elected'),
    ])
  })

  test('a leader that is cut off still works when its successor is elected', async (context) => {
    const election = await Election.start(context)
    const proxy = await TcpProxy.start(context, election.etcd.port)
    const [a, b] = await Promise.all([
      election.candidate('A', { port: proxy.port }),
      election.candidate('B'),
    ])
    // etcd expires the lease after one TTL, but the client gives it up only after two.
    await election.lead(a, 5)
    await election.enqueue(b, longTtlSeconds)
    proxy.hold('requests')
    proxy.hold('responses')
    await election.untilEvent(b, 'B1 elected')
    expect(await a.call('state'), stallHint).toEqual(working('A1 elected'))
    await election.untilEvent(a, 'A1 error')
  })

  test('a leader stops working for good when a duplicate of its campaign fails', async (context) => {
    const election = await Election.start(context)
    const a = await election.candidate('A')
    await election.etcd.kill()
    await a.call('campaign', longTtlSeconds)
    await election.untilEvent(a, 'A1 error')
    // The example retries once for each error, so it now starts two campaigns.
    expect(await a.call('state')).toEqual(idle('A1 error', 'A1 error'))
    await election.etcd.start()
    await election.untilReachesEtcd(a)
    await election.lead(a, longTtlSeconds)
    await election.etcd.kill()
    await a.call('campaign', longTtlSeconds)
    await election.untilEvent(a, 'A3 error')
    await election.etcd.start()
    expect(await election.queue()).toEqual(['A2'])
    expect(await a.call('state')).toEqual(
      idle('A1 error', 'A1 error', 'A2 elected', 'A3 error', 'A3 error'),
    )
  })

  test.for(['paused', 'cut off'])(
    'two candidates lead for good after a waiting one was %s past its lease',
    async (fault, context) => {
      const election = await Election.start(context)
      const proxy = await TcpProxy.start(context, election.etcd.port)
      const [a, b] = await Promise.all([
        election.candidate('A'),
        election.candidate('B', { port: proxy.port }),
      ])
      await election.lead(a, longTtlSeconds)
      await election.enqueue(b, shortTtlSeconds)
      if (fault === 'paused') b.pause()
      else proxy.hold('requests')
      await election.untilQueueIs('A1')
      if (fault === 'paused') b.resume()
      else proxy.release('requests')
      await election.untilEvent(b, 'B1 error')
      await a.call('resign')
      await a.call('campaign', longTtlSeconds)
      await election.untilEvent(a, 'A2 elected')
      await election.untilEvent(b, 'B1 elected')
      await b.call('campaign', longTtlSeconds)
      await election.untilQueueIs('A2', 'B2')
      expect(await statesOf(a, b)).toEqual([
        working('A1 elected', 'A2 elected'),
        working('B1 error', 'B1 elected'),
      ])
    },
  )

  test.for([
    ['1.1.0', 'is elected beside the leader (issue 176)', working('C1 elected')],
    ['1.1.2', 'keeps waiting', idle()],
  ] as const)(
    'in %s, the successor of a killed candidate %s',
    async ([version, , state], context) => {
      const election = await Election.start(context)
      const start = (name: string) => election.candidate(name, { version })
      const [a, b, c] = await Promise.all([start('A'), start('B'), start('C')])
      await election.lead(a, longTtlSeconds)
      await election.enqueue(b, shortTtlSeconds)
      await election.enqueue(c, longTtlSeconds)
      await b.kill()
      await election.untilQueueIs('A1', 'C1')
      await (state.isWorking ? election.untilEvent(c, 'C1 elected') : allowTimeForElection())
      expect(await statesOf(a, c)).toEqual([working('A1 elected'), state])
      await a.call('resign')
      await election.untilEvent(c, 'C1 elected')
    },
  )

  test('a restart of etcd within the TTL changes nothing', async (context) => {
    const election = await Election.start(context)
    const [a, b] = await Promise.all([election.candidate('A'), election.candidate('B')])
    await election.lead(a, longTtlSeconds)
    await election.enqueue(b, longTtlSeconds)
    await election.etcd.kill()
    await election.etcd.start()
    await election.untilWatcherCountIs(1)
    expect(await election.queue()).toEqual(['A1', 'B1'])
    expect(await statesOf(a, b)).toEqual([working('A1 elected'), idle()])
  })

  test('a campaign that resigned while it waited is elected beside the leader', async (context) => {
    const election = await Election.start(context)
    const start = (name: string) => election.candidate(name)
    const [a, b, c] = await Promise.all([start('A'), start('B'), start('C')])
    await election.lead(a, longTtlSeconds)
    await election.enqueue(b, longTtlSeconds)
    await election.enqueue(c, longTtlSeconds)
    await c.call('resign')
    await b.call('resign')
    await election.untilEvent(c, 'C1 elected')
    expect(await election.queue()).toEqual(['A1'])
    expect(await statesOf(a, c)).toEqual([working('A1 elected'), working('C1 elected')])
  })

  test('no candidate leads after a resumed watch is disconnected before it has caught up', async (context) => {
    const election = await Election.start(context)
    const proxy = await TcpProxy.start(context, election.etcd.port)
    const [a, b] = await Promise.all([
      election.candidate('A'),
      election.candidate('B', { port: proxy.port }),
    ])
    await election.lead(a, longTtlSeconds)
    await election.enqueue(b, longTtlSeconds)
    proxy.hold('requests')
    proxy.disconnect()
    await election.untilWatcherCountIs(0)
    await a.call('resign')
    // etcd confirms the resumed watch, and then replays the deletion of A's key. Only the confirmation reaches B.
    const isHeld = proxy.holdFrom('responses', keyPrefix)
    proxy.release('requests')
    await isHeld
    // B has read the confirmation by the time that it has answered twice.
    await b.call('state')
    await b.call('state')
    proxy.disconnect()
    proxy.release('responses')
    await a.call('campaign', longTtlSeconds)
    await election.untilWatcherCountIs(2)
    await allowTimeForElection()
    expect(await election.queue()).toEqual(['B1', 'A2'])
    expect(await b.call('state')).toEqual(idle())
  })
})
