import type { Micros } from '@quorate/protocol-api'
import { formatDuration, parseDuration } from '@quorate/protocol-api/text/units'
import { formatChain, parseChain, type TriggerChain } from './chain-spec.ts'

/** When a fault is injected or a request is sent: at a fixed time, or at the end of a chain. */
export interface Timing {
  /** 0 if there is a chain: it starts with the run. */
  readonly atMicros: Micros
  readonly chain?: TriggerChain
}

/**
 * Parses what follows `@`: `5s`, `elected`, `2s,restarted,5ms` or `every:elected`.
 * @param triggers the names of the run's triggers
 * @throws RangeError with a one-line message that says how to fix the input
 */
export function parseTiming(text: string, triggers: readonly string[]): Timing {
  if (triggers.length > 0 && isChain(text))
    return { atMicros: 0, chain: parseChain(text, triggers) }
  return { atMicros: parseDuration(text) }
}

/** Whether the text of a fault or a request has a chain after its last `@`, and not a single time. */
export function hasChain(spec: string): boolean {
  return isChain(spec.slice(spec.lastIndexOf('@') + 1))
}

function isChain(text: string): boolean {
  return /^[a-z]|,/i.test(text)
}

/** The inverse of `parseTiming`. */
export function formatTiming({ atMicros, chain }: Timing): string {
  return chain ? formatChain(chain) : formatDuration(atMicros)
}

/** The triggers that a timing waits for. */
export function triggersIn({ chain }: Timing): string[] {
  return chain?.waits.flatMap((wait) => (typeof wait === 'number' ? [] : wait.trigger)) ?? []
}
