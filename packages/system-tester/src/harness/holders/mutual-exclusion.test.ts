import { Random } from '@quorate/primitives/random'
import { expect, test } from 'vitest'
import type { Action, Moment, ReportedHolder } from './holder-records.ts'
import { MutualExclusion, oneHolder } from './mutual-exclusion.ts'

const at = (position: number): Moment => ({ position, micros: 1_000 * position, event: 0 })

function holderOf(host: string, position: number, token?: number): ReportedHolder {
  const acquired = at(position)
  return {
    host,
    isLeader: false,
    name: 'job',
    acquired,
    token: token === undefined ? undefined : BigInt(token),
  }
}

function actionOf(holder: ReportedHolder, from: number, to: number): Action {
  return { holder, begun: at(from), from: at(from), to: at(to) }
}

function violationIn(actions: readonly Action[]) {
  const exclusion = new MutualExclusion()
  const inOrder = actions.toSorted((one, other) => one.to.position - other.to.position)
  return inOrder.map((action) => exclusion.accepted(action)).find(Boolean)
}

test('a holder that acts after its successor is named, also if the successor acts only later', () => {
  const [stale, current] = [holderOf('n1', 1), holderOf('n2', 5)]
  for (const from of [6, 20]) {
    expect(violationIn([actionOf(stale, 10, 11), actionOf(current, from, from + 1)])).toMatchObject(
      {
        property: oneHolder,
        host: 'n1',
        why: "acquired 'job' at 0.001 s, and still acted after n2 had acquired 'job' at 0.005 s. The actions of both were accepted",
      },
    )
  }
})

test('a reply that comes after the next holder has acted is no violation', () => {
  const actions = [actionOf(holderOf('n1', 1), 2, 30), actionOf(holderOf('n2', 5), 6, 7)]
  expect(violationIn(actions)).toBeUndefined()
})

test('with tokens, only an action after that of a higher token is a violation', () => {
  const [stale, current] = [holderOf('n1', 1, 33), holderOf('n2', 5, 34)]
  expect(violationIn([actionOf(stale, 10, 11), actionOf(current, 20, 21)])).toBeUndefined()
  expect(violationIn([actionOf(stale, 10, 11), actionOf(current, 6, 7)])?.host).toBe('n1')
})

test('that also holds if the grant of the lower token is reported after that action', () => {
  const [stale, current] = [holderOf('n1', 8, 1), holderOf('n2', 5, 2)]
  expect(violationIn([actionOf(current, 6, 7), actionOf(stale, 10, 11)])?.host).toBe('n1')
})

type Fence = 'none' | 'checks the lock' | 'checks the token'

/**
 * A model in which the true time of each effect is known. The lock passes on every 10 time units. Each grant, write and
 * reply may be delayed for longer than that.
 */
function acceptedActions(fence: Fence, random: Random): Action[] {
  const delay = () => random.uniform(0, random.bernoulli(0.15) ? 25 : 1)
  const writes = [0, 1, 2, 3].flatMap((token) => {
    let now = 10 * token + delay()
    const holder = holderOf(`n${token}`, now, fence === 'checks the token' ? token : undefined)
    return [0, 1].map(() => {
      const from = now + delay()
      const effect = from + delay()
      now = effect + delay()
      return { token, effect, action: actionOf(holder, from, now) }
    })
  })
  let highest = 0
  return writes
    .sort((one, other) => one.effect - other.effect)
    .filter(({ token, effect }) => {
      highest = Math.max(highest, token)
      if (fence === 'checks the lock') return Math.floor(effect / 10) === token
      return fence === 'none' || token === highest
    })
    .map(({ action }) => action)
}

test('no delay gets a fenced resource blamed, and an unfenced one is caught often', () => {
  const violations = (fence: Fence) =>
    Array.from({ length: 2_000 }, (_, seed) => acceptedActions(fence, new Random(seed))).filter(
      violationIn,
    ).length
  expect(violations('checks the lock')).toBe(0)
  expect(violations('checks the token')).toBe(0)
  expect(violations('none')).toBeGreaterThan(1_000)
})
