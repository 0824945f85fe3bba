import { formatDuration, formatShare } from '@quorate/protocol-api/text/units'
import type { ByzantineStrategy } from '../../simulation/adversary.ts'

/** Formats a strategy as it is written after `NODE=`. */
export function formatStrategy(strategy: ByzantineStrategy): string {
  const { sinceMicros } = strategy
  const since = sinceMicros === undefined ? '' : `@${formatDuration(sinceMicros)}`
  return `${formatBehaviour(strategy)}${since}`
}

function formatBehaviour(strategy: ByzantineStrategy): string {
  switch (strategy.kind) {
    case 'silent':
      return 'silent'
    case 'delayed':
      return `delayed:${formatDuration(strategy.delayMicros)}`
    case 'twins':
      return `twins:${formatDuration(strategy.periodMicros)}`
    case 'corrupting':
    case 'lying':
      return `${strategy.kind}:${formatShare(strategy.probability)}`
    case 'attack':
      return strategy.name
  }
}
