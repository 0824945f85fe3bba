// What a chain declares about faults, and so what a run may inject and may demand.
import { microsPerMillisecond, type ParameterValues, type Protocol } from '@quorate/protocol-api'
import { isFinalByChance, mines } from '@quorate/protocols/define-protocol/chain-assumptions'

/** The longest outage that a run may inject. A mined chain must converge after any outage. */
export function maxOutageMs(protocol: Protocol, parameters: ParameterValues): number {
  if (mines(protocol) && isFinalByChance(protocol)) return Number.POSITIVE_INFINITY
  return (
    (protocol.longestOutageMicros?.(parameters) ?? Number.POSITIVE_INFINITY) / microsPerMillisecond
  )
}

/** Why the faults of a run may undo final blocks of this chain; undefined if they must not. */
export function whyFinalityMayFail(
  protocol: Protocol,
  parameters: ParameterValues,
): string | undefined {
  const outageMicros = protocol.longestOutageMicros?.(parameters)
  if (!isFinalByChance(protocol)) {
    const isSynchronous = protocol.synchrony === 'synchronous' && outageMicros === undefined
    return isSynchronous ? 'the chain assumes that messages arrive in time' : undefined
  }
  const assumption = outageMicros === undefined ? '' : ', and assumes that partitions are short'
  return `the chain's finality is probabilistic${assumption}`
}
