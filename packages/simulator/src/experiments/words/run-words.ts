import { fromHex } from '@quorate/primitives/hex'
import { resultText } from '@quorate/properties/operation-text'
import { hexText } from '@quorate/properties/value-text'
import type { Micros } from '@quorate/protocol-api/contract/identity'
import type { Outcome } from '@quorate/protocol-api/contract/output'
import type { NodeRoles } from '@quorate/protocol-api/contract/roles'
import { faultEndWords } from '@quorate/reports/words/fault-words'
import { outcomeText, type ResultType } from '@quorate/reports/words/output-words'
import type { ViewWords } from '@quorate/reports/words/view-words'
import { decodeResult } from '@quorate/state-machines/key-value-command'
import type { InjectedFault } from '../../simulation/faults/fault-driver.ts'
import { formatFault } from '../../simulation/faults/fault-spec.ts'
import { injectedFaultText } from '../../simulation/faults/missed-fault.ts'

/** Formats hex-encoded bytes as a result of the key-value store, if they are one. */
export function storeResultWords(hex: string): string {
  try {
    return resultText(decodeResult(fromHex(hex)))
  } catch {
    return hexText(hex)
  }
}

/** Describes a reply to a client. */
export function answerWords(
  outcome: Outcome,
  protocol: ResultType,
  roles?: NodeRoles,
  read = storeResultWords,
): ViewWords {
  const text = outcomeText(outcome, protocol, read, roles)
  if (outcome.kind === 'refused') return { label: 'refused', detail: text }
  if (!protocol.result) return { label: text, detail: '' }
  // An arrow has room only for the kind of a result.
  const [, label = '', detail = ''] = /^([^(]*)\(?(.*?)\)?$/s.exec(text) ?? []
  return { label, detail }
}

/** An event in which a fault begins or ends. */
export interface FaultEvent {
  /** `isolate node 2`, `end of: isolate node 2`. */
  readonly text: string
  /** Undefined for the end of all faults of a chaos run. */
  readonly fault: InjectedFault | undefined
}

/**
 * Finds the fault that an event begins or ends.
 * @param content the text that the simulator records: the fault, followed by the nodes that it hit
 */
export function faultEventOf(
  content: string,
  timeMicros: Micros,
  injected: readonly InjectedFault[],
  roles: NodeRoles,
): FaultEvent {
  const [, end, action, nodes] = /^(end of )?([^@]+)@\S+ ?([\d,]*)$/.exec(content) ?? []
  const fault = injected.find(
    (one) =>
      one.atMicros + (end ? (one.forMicros ?? 0) : 0) === timeMicros &&
      formatFault(one).startsWith(`${action}@`) &&
      (end !== undefined || one.nodes.join() === nodes),
  )
  if (!fault) return { text: action === undefined ? 'all faults end' : content.trim(), fault }
  return { text: `${end ? `${faultEndWords}: ` : ''}${injectedFaultText(fault, roles)}`, fault }
}
