import { Random } from '@quorate/primitives/random'
import { expect, test } from 'vitest'
import { parseTestFault } from '../test-fault.ts'
import { TestTrace } from '../test-trace.ts'
import { Timeline } from '../timeline.ts'
import { Holders } from './holders.ts'
import { type Grant, type History, naiveViolations } from './testing/naive-checker.ts'

/** No overlap of two leaders is then so close to a second that the checker's polling matters. */
const tickMs = 400
const leaseMicros = 3_600_000_000

/** Grants come in turn, but any report, request or reply may be late. The tokens rise, are in any order, or are missing. */
function drawHistory(random: Random): History {
  const isElection = random.bernoulli(1 / 3)
  const tokens = random.pick(['none', 'rising', 'any', 'some'])
  let count = 0
  const later = (ms: number) =>
    tickMs * (Math.floor(ms / tickMs) + random.below(random.bernoulli(0.2) ? 30 : 2)) + ++count
  const grants = Array.from({ length: 2 + random.below(3) }, (_, turn): Grant => {
    const reported = later(6 * tickMs * turn)
    let now = reported
    const actions = Array.from({ length: random.below(3) }, () => {
      const begun = later(now)
      const arrived = later(begun)
      now = later(arrived)
      return { begun, arrived, ended: now, isAccepted: random.bernoulli(0.8) }
    })
    const hasToken = tokens !== 'none' && (tokens !== 'some' || random.bernoulli(0.5))
    return {
      host: `n${isElection ? turn : random.below(3)}`,
      name: random.bernoulli(0.85) ? 'job' : 'other',
      token: hasToken ? (tokens === 'rising' ? turn : random.below(6)) : undefined,
      reported,
      steppedDown: later(now),
      actions,
    }
  })
  return { isElection, hasFaults: random.bernoulli(0.5), grants }
}

/** The test cannot tell which request belongs to which of two concurrent actions of one host. */
function hasConcurrentActions({ grants }: History): boolean {
  const all = grants.flatMap(({ host, actions }) => actions.map((one) => ({ host, ...one })))
  return all.some((one) =>
    all.some(({ host, begun }) => host === one.host && one.begun < begun && begun < one.ended),
  )
}

function checked({ isElection, hasFaults, grants }: History): Holders {
  const timeline = new Timeline()
  timeline.beginTest()
  const trace = new TestTrace(timeline)
  if (hasFaults) trace.add({ kind: 'fault', who: '', fault: parseTestFault('loss:50%@0s', []) })
  const holders = new Holders({
    leases: isElection
      ? { election: { leaseMicros } }
      : { lock: { leaseMicros, isEventuallyAcquired: false } },
    hasNoFaults: !hasFaults,
    timeline,
    trace,
    nodes: new Map(grants.map(({ host }) => [host, { runningSinceMicros: 0 }])),
    fire() {},
    violated() {},
  })
  const at = (ms: number, step: () => void) => timeline.at(1_000 * ms, step)
  for (const [holder, { host, name, token, reported, steppedDown, actions }] of grants.entries()) {
    const type = isElection ? 'elected' : 'acquired'
    at(reported, () => holders.note(host, { holder, type, name, token: token?.toString() }))
    if (isElection) at(steppedDown, () => holders.note(host, { holder, type: 'stepped-down' }))
    for (const { begun: action, arrived, ended, isAccepted } of actions) {
      for (const type of ['acting', 'begun'] as const)
        at(action, () => holders.note(host, { holder, type, action }))
      const sentMicros = 1_000 * (hasFaults ? action : arrived)
      at(arrived, () => holders.dataArrived({ from: host, dest: 'resource', sentMicros }))
      const type = isAccepted ? 'accepted' : 'refused'
      at(ended, () => holders.note(host, { holder, type, action }))
    }
  }
  while (Number.isFinite(timeline.nextMicros)) timeline.runNext()
  return holders
}

test('the checker agrees with a naive one on random histories', () => {
  const seen = new Set<string>()
  const disagreements: string[] = []
  for (let seed = 1; seed <= 5_000; seed += 1) {
    const history = drawHistory(new Random(seed))
    if (hasConcurrentActions(history)) continue
    const expected = naiveViolations(history)
    const { violation, deferred } = checked(history)
    const found = deferred.concat(violation ?? []).map(({ property }) => property)
    // A violation that ends the run hides the later ones.
    const missed = violation ? [] : expected.filter((name) => !found.includes(name))
    const invented = found.filter((name) => !expected.includes(name))
    if (missed.length + invented.length > 0)
      disagreements.push(`seed ${seed}: missed [${missed}], invented [${invented}]`)
    seen.add(expected[0] ?? 'held')
  }
  expect(disagreements).toEqual([])
  expect(seen.size).toBe(5)
})
