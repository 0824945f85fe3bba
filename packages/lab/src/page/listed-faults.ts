import type { FaultInterval, Outcome } from '@quorate/lab-recorder'
import type { Micros } from '@quorate/protocol-api'
import { type NodeRoles, nodeName } from '@quorate/protocol-api/contract/roles'
import { nonceLabel } from '@quorate/protocol-api/contract/transaction-nonce'
import { capitalize } from '@quorate/protocol-api/text/caption-text'
import { submitCommandParts } from '@quorate/simulator/experiments/scenario/submit-command'
import type { SettingText } from '../setting-texts.ts'

/** A line in the list of faults: a fault, a Byzantine node or a request. */
export interface ListedFault {
  readonly spec: string
  readonly text: string
  readonly atMicros?: Micros | undefined
  /** Why it had no effect. */
  readonly reason?: string | undefined
}

/**
 * The lines without a time come first, and then the others in chronological order.
 * @param outcome undefined until the run is over
 */
export function listedFaults(
  settings: readonly SettingText[],
  struck: readonly FaultInterval[],
  outcome: Pick<Outcome, 'endMicros' | 'missedFaults'> | undefined,
  roles: NodeRoles,
): ListedFault[] {
  const { endMicros = Number.POSITIVE_INFINITY, missedFaults = [] } = outcome ?? {}
  // These come from the settings, so that the user can remove one that keeps the scenario from running.
  const given = settings.flatMap(([name, spec]): ListedFault | [] => {
    if (name !== 'byzantine' && name !== 'request') return []
    const [, what = spec, seconds] = /^(.*)@([\d.]+)s$/s.exec(spec) ?? []
    const atMicros = seconds === undefined ? undefined : Math.round(Number(seconds) * 1e6)
    const text = name === 'request' ? requestText(what, roles) : byzantineText(what, roles)
    const reason = (atMicros ?? 0) > endMicros ? 'the run ended before it' : undefined
    return { spec, text, atMicros, reason }
  })
  return [...given, ...struck, ...missedFaults].sort(
    (one, other) => (one.atMicros ?? -1) - (other.atMicros ?? -1),
  )
}

function byzantineText(spec: string, roles: NodeRoles): string {
  const named = spec.replace(/^\d+/, (node) => nodeName(roles, Number(node)))
  return capitalize(named.replace('=', ' is Byzantine: ').replace('@', ', from '))
}

function requestText(request: string, roles: NodeRoles): string {
  const [, command = '', node] = /^(.*) at (\d+)$/s.exec(request) ?? []
  const { text, nonce } = submitCommandParts(command) ?? {}
  if (text === undefined) return request
  const label = nonceLabel(nonce === undefined ? undefined : Number(nonce))
  return `submit “${text}”${label} to ${nodeName(roles, Number(node))}`
}
