import type { NodeOptions } from '@quorate/cluster/config/node-options'
import { formatInteger, timeSpan } from '@quorate/primitives/quantity'
import { blockIntervalOf } from '@quorate/protocol-api/system-model/block-interval'

/** A user would take a chain with a longer interval for a stalled one. */
const longIntervalMicros = 60_000_000
/** About what one thread can do. */
const maxHashesPerSecond = 300_000

function hashesPerSecondOf({ protocol, parameters, addresses }: NodeOptions): number {
  return (protocol.initialHashesPerSecond?.(parameters) ?? 0) / addresses.length
}

/** Limits each miner to its share of the hash rate at which blocks come at the declared interval. */
export function hashRateFlags(options: NodeOptions): string[] {
  const rate = hashesPerSecondOf(options)
  return rate > 0 ? ['--hashes-per-second', String(rate)] : []
}

/** The lines that tell the user how often to expect a block. */
export function paceOf(options: NodeOptions): string[] {
  const intervalMicros = blockIntervalOf(options)
  if (intervalMicros === undefined) return []
  const rate = hashesPerSecondOf(options)
  const interval = timeSpan(intervalMicros)
  if (rate > maxHashesPerSecond) {
    return [
      `A block every ${interval} needs ${formatInteger(Math.round(rate))} hashes per second from each node, so expect fewer blocks.`,
    ]
  }
  const advice =
    intervalMicros < longIntervalMicros
      ? []
      : [
          'For a shorter interval, start a new chain with --param; quorate list names the parameters.',
        ]
  return [`Expect a block about every ${interval}.`, ...advice]
}
