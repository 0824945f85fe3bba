import { didYouMean } from '@quorate/primitives/nearest-name'
import type { Micros } from '@quorate/protocol-api'
import { formatDuration, parseDuration } from '@quorate/protocol-api/text/units'

const repeatPrefix = 'every:'
const sameNodePrefix = 'it:'

/**
 * Parses a chain of triggers and delays: `elected`, `2s,restarted,5ms` or `every:elected`.
 * @param triggers the names of the run's triggers
 * @throws RangeError with a one-line message that says how to fix the input
 */
export function parseChain(text: string, triggers: readonly string[]): TriggerChain {
  const repeats = text.startsWith(repeatPrefix)
  const links = text.slice(repeats ? repeatPrefix.length : 0).split(',')
  const waits = links.map((link) =>
    /^[a-z]/i.test(link) ? parseWait(link, triggers) : parseDuration(link),
  )
  // Two times in a row are more likely a decimal comma than a sum.
  if (waits.some((wait, i) => typeof wait === 'number' && typeof waits[i + 1] === 'number'))
    throw new RangeError(`'${text}' has two times in a row: write one, such as 1.5s`)
  if (waits.find((wait) => typeof wait !== 'number')?.isSameNode)
    throw new RangeError(
      `'it:' needs an earlier trigger: expected a value like restarted,it:committed`,
    )
  if (waits.every((wait) => wait === 0))
    throw new RangeError(`'${text}' would repeat without a pause: expected a value like every:1s`)
  return { waits, repeats }
}

function parseWait(text: string, triggers: readonly string[]): TriggerWait {
  const isSameNode = text.startsWith(sameNodePrefix)
  const name = text.slice(isSameNode ? sameNodePrefix.length : 0)
  return { trigger: triggerNamed(name, triggers), isSameNode }
}

/** Settings arrive in lower case, but the kinds of messages and records may have capitals. */
function triggerNamed(text: string, triggers: readonly string[]): string {
  const found =
    triggers.find((name) => name === text) ??
    triggers.find((name) => name.toLowerCase() === text.toLowerCase())
  if (found !== undefined) return found
  const listed = triggers.map((name) => name.replace(/^(received|wrote)-.*/, '$1-KIND'))
  const [family] = /^(received|wrote)-/.exec(text) ?? []
  const known = family ? triggers.filter((name) => name.startsWith(family)) : [...new Set(listed)]
  throw new RangeError(
    `'${text}' is neither a time nor a trigger: this run has ${known.join(', ') || 'none of that form'}${didYouMean(text, triggers)}`,
  )
}

/** The inverse of `parseChain`. */
export function formatChain(chain: TriggerChain): string {
  const links = chain.waits.map((wait) =>
    typeof wait === 'number'
      ? formatDuration(wait)
      : `${wait.isSameNode ? sameNodePrefix : ''}${wait.trigger}`,
  )
  return `${chain.repeats ? repeatPrefix : ''}${links.join(',')}`
}

/** One element of a chain: a trigger to wait for, or a delay. */
type Wait = TriggerWait | Micros

interface TriggerWait {
  readonly trigger: string
  /** Only the node that fired the previous trigger counts: `restarted,it:elected`. */
  readonly isSameNode: boolean
}

/** The triggers and delays that a fault or a request waits for, in order: `2s,elected,5ms`. */
export interface TriggerChain {
  readonly waits: readonly Wait[]
  /** The chain starts again each time it has ended: `every:elected`. */
  readonly repeats: boolean
}
