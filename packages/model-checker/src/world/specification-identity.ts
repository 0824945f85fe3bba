import type { NodeId } from '@quorate/protocol-api'
import { mix, mixText } from '@quorate/protocol-api/contract/schema'
import { exactKey } from '@quorate/protocol-api/plain-data/exact-key'
import { plainKey } from '@quorate/protocol-api/plain-data/plain-content'
import type { Identity } from '../node/value-table.ts'
import type { MonitorStates } from './monitor-history.ts'

interface History extends MonitorStates {
  readonly requests: readonly object[]
  readonly down: readonly NodeId[]
}

interface Part {
  readonly key: string
  readonly hash: number
}

function memoized<T extends object>(keyOf: (value: T) => string): (value: T) => Part {
  const parts = new WeakMap<T, Part>()
  return (value) => {
    let part = parts.get(value)
    if (!part) {
      const key = keyOf(value)
      part = { key, hash: mixText(0, key) }
      parts.set(value, part)
    }
    return part
  }
}

/**
 * Compares the histories of a specification by their contents. A step changes at most a few requests and shares the
 * others, so each request is encoded only once. A user's monitor may depend on the order of a set or a map, so that
 * order counts. A conflict counts only by its presence, so that fewer states differ.
 */
export function specificationIdentity<H extends History>(): Identity<H> {
  const ofRequest = memoized<object>(plainKey)
  const ofRest = memoized<H>(
    ({ down, conflicts, states }) =>
      `${down.join()} ${conflicts.map(Boolean).join()} ${exactKey(states)}`,
  )
  return {
    hash: (history) =>
      history.requests.reduce((hash, one) => mix(hash, ofRequest(one).hash), ofRest(history).hash),
    equal: (left, right) =>
      left.requests.length === right.requests.length &&
      ofRest(left).key === ofRest(right).key &&
      left.requests.every(
        (one, i) => ofRequest(one).key === ofRequest(right.requests[i] as object).key,
      ),
  }
}
