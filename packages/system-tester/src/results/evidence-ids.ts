import { textOf } from '../harness/connections/segment-words.ts'
import type { Operation } from '../history/operations.ts'
import type { Json } from '../messages/json.ts'

/** A value that more operations have is a key, an amount or a status, and not an id. */
const maxOperationsPerId = 4
const maxIds = 4
/** A short number occurs in any traffic. */
const distinctive = /^(?=.*[a-z])..|^.../i

/**
 * The values of a violation's operations that tell them from all other operations, as a diagram spells them.
 * @param message the property's own, which may quote one value of a long list
 */
export function idsOf(
  evidence: readonly Operation[],
  all: readonly Operation[],
  message: string,
): string[] {
  const requested = evidence.flatMap(({ invocation }) => valuesIn(invocation.value, true))
  const replied = evidence.flatMap((one) => valuesIn(replyOf(one), true))
  const counts = countsOf(replied)
  // A list has the ids of many operations, so it does not count against any of them.
  const users = countsOf(
    all.flatMap((one) => [
      ...new Set(valuesIn({ request: one.invocation.value, reply: replyOf(one) }, false)),
    ]),
  )
  const usable = (values: readonly string[]) =>
    [...new Set(values)].filter(
      (value) => distinctive.test(value) && (users.get(value) ?? 0) <= maxOperationsPerId,
    )
  const [ofRequests, ofReplies] = [usable(requested), usable(replied)]
  const candidates = [
    [...ofRequests, ...ofReplies].filter((value) => mentions(message, value)),
    ofRequests,
    ofReplies.filter((value) => (counts.get(value) ?? 0) > 1),
    ofReplies.length <= maxIds ? ofReplies : [],
  ]
  const ids = candidates.find(({ length }) => length > 0) ?? []
  return [...new Set(ids)].slice(0, maxIds).flatMap((id) => textOf(id) ?? [])
}

/** Whether a text has an id as a whole word. A word before an ellipsis may have been cut short. */
export function mentions(text: string, id: string): boolean {
  for (let at = text.indexOf(id); at >= 0; at = text.indexOf(id, at + 1))
    if (!/[a-z\d]/i.test(text[at - 1] ?? '') && !/[a-z\d…]/i.test(text[at + id.length] ?? ''))
      return true
  return false
}

function replyOf({ completion }: Operation): Json {
  return completion.type === 'ok' ? completion.value : null
}

function valuesIn(json: Json | undefined, entersLists: boolean): string[] {
  if (json === null || json === undefined || typeof json === 'boolean') return []
  if (typeof json !== 'object') return [String(json)]
  if (Array.isArray(json) && !entersLists) return []
  return Object.values(json).flatMap((part) => valuesIn(part, entersLists))
}

function countsOf(values: readonly string[]): Map<string, number> {
  const counts = new Map<string, number>()
  for (const value of values) counts.set(value, (counts.get(value) ?? 0) + 1)
  return counts
}
