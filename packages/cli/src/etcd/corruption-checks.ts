import type { CorruptionChecks } from '@quorate/cluster/config/client-flags'
import type { HonouredFlag } from './flag-table.ts'
import { normalised } from './go-values.ts'
import type { Settings } from './settings.ts'

/** The feature gates that are honoured, each with the flag that it replaces in etcd 3.6. */
const flagsOfGates = {
  InitialCorruptCheck: 'initial-corrupt-check',
  CompactHashCheck: 'compact-hash-check-enabled',
} as const satisfies Record<string, HonouredFlag>
type Gate = keyof typeof flagsOfGates

const defaultCompactHashCheckMs = 60_000

/**
 * Translates etcd's flags and feature gates for corruption checks. Unlike in etcd, the initial and the periodic check
 * are on unless they are turned off.
 * @throws UsageError
 */
export function corruptionChecksOf(settings: Settings): CorruptionChecks {
  const gates = featureGatesOf(settings)
  const isEnabled = (gate: Gate): boolean | undefined => {
    const flag = flagsOfGates[gate]
    const given = settings.text(flag)
    if (given !== undefined && gates.has(gate))
      throw settings.error(flag, `and the feature gate ${gate} are both set: remove one of them`)
    return given === undefined ? gates.get(gate) : given === 'true'
  }
  const atStart = isEnabled('InitialCorruptCheck')
  const intervalMs = settings.number('corrupt-check-time')
  const compactionMs = settings.number('compact-hash-check-time') ?? defaultCompactHashCheckMs
  if (compactionMs === 0)
    throw settings.error('compact-hash-check-time', 'is 0: it must be above 0')
  if (atStart === false) {
    settings.warn(
      'the initial corruption check is turned off, so this member serves before it has compared its store with its peers',
    )
  }
  if (intervalMs === 0) {
    settings.warn(
      `${settings.sourceOf('corrupt-check-time')} is 0, so this member begins no periodic comparison of the stores`,
    )
  }
  const afterCompactionMs = isEnabled('CompactHashCheck') ? compactionMs : undefined
  return { atStart, intervalMs, afterCompactionMs }
}

function featureGatesOf(settings: Settings): Map<string, boolean> {
  const gates = new Map<string, boolean>()
  for (const item of settings.list('feature-gates')?.filter(Boolean) ?? []) {
    const [name = '', text = ''] = item.split('=').map((part) => part.trim())
    const value = normalised('boolean', text)
    if (!Object.hasOwn(flagsOfGates, name)) {
      const message = `the feature gate ${name} has no effect: leases are always checkpointed, and the other gates tune etcd itself`
      settings.remarks.push({ level: 'info', message })
    } else if (value === undefined)
      throw settings.error('feature-gates', `has '${item}': write ${name}=true or ${name}=false`)
    else gates.set(name, value === 'true')
  }
  return gates
}
