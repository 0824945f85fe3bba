import { formatInteger, pluralize, timeSpan } from '@quorate/primitives/quantity'
import type { Protocol, Role } from '@quorate/protocol-api'
import { channelFaultsOf } from '@quorate/protocol-api/contract/channels'
import { maxFaultyOf } from '@quorate/protocol-api/system-model/node-faults'
import { assignmentsOf, countsOf } from '@quorate/protocol-api/system-model/role-assignment'
import { listText } from '@quorate/protocol-api/text/caption-text'

type Row = readonly [label: string, text: string]

/** A protocol's roles, sizes, channels and clocks in words. Undefined if it declares no roles with counts. */
export function systemModelRows(protocol: Protocol): Row[] | undefined {
  const { nodeRoles, defaultNodes } = protocol
  if (!nodeRoles) return undefined
  const sizes = [...assignmentsOf(nodeRoles).keys()].sort((left, right) => left - right)
  return [
    ...Object.entries(nodeRoles).map(
      ([name, role], i): Row => [i === 0 ? 'roles' : '', `${name}: ${roleText(role, protocol)}`],
    ),
    ['nodes', sizes.join(' or ') + (sizes.length > 1 ? ` (default: ${defaultNodes})` : '')],
    ['channels', channelsText(protocol)],
    ['clocks', clocksText(protocol)],
  ]
}

const crashWords = {
  recover: 'may crash and restart',
  stop: 'may crash, and does not restart',
  never: 'never crashes',
} as const

function roleText(role: Role, { crashes, family }: Protocol): string {
  const counts = countsOf(role)
  const limits = counts.map((count) => maxFaultyOf(role, count))
  const faulty = family === 'byzantine' ? 'be Byzantine' : 'stay down'
  const parts = [
    counts.length === 1 ? pluralize(counts[0] as number, 'node') : `${counts.join(' or ')} nodes`,
    crashWords[role.crashes ?? crashes],
    limits.some((limit) => limit > 0) && `${[...new Set(limits)].join(' or ')} may ${faulty}`,
    role.commands?.length && `takes ${listText(role.commands)}`,
  ]
  return parts.filter(Boolean).join('; ')
}

function channelsText(protocol: Protocol): string {
  const { lose, duplicate, reorder } = channelFaultsOf(protocol)
  const once = lose ? 'at most once' : 'exactly once'
  const often = lose ? 'any number of times, or never' : 'at least once'
  return `deliver each message ${duplicate ? often : once}, ${reorder ? 'in any order' : 'in order'}`
}

function clocksText({ clocks: { largestDriftPpm, largestJumpMicros } }: Protocol): string {
  const drift =
    largestDriftPpm > 0 ? `drift by up to ${formatInteger(largestDriftPpm)} ppm` : 'do not drift'
  const jump =
    largestJumpMicros > 0 ? `jump by up to ${timeSpan(largestJumpMicros)}` : 'do not jump'
  return `${drift}, and ${jump}`
}
