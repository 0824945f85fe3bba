import { pluralize } from '@quorate/primitives/quantity'
import { type Micros, microsPerSecond, type NodeId } from '@quorate/protocol-api'
import type { Value } from '../kit/values.ts'
import { payees } from '../landing/payees.ts'
import { samsNode, stranger } from './network/actions.ts'

/** The payee's name in its colour, as markup for `RichText`. */
export const payeeName = (payee: Value) => `{${payee}:${payees[payee]}}`

export const possessiveName = (payee: Value) => `{${payee}:${payees[payee]}’s}`

export const paymentName = (payee: Value) => `${possessiveName(payee)} payment`

export function nodeName(id: NodeId): string {
  if (id === samsNode) return 'Sam’s node'
  return id === stranger ? 'the stranger' : `node ${id}`
}

export function durationInWords(micros: Micros): string {
  const seconds = micros / microsPerSecond
  if (seconds < 10) return pluralize(Math.round(10 * seconds) / 10, 'second')
  if (seconds < 120) return pluralize(Math.round(seconds), 'second')
  const minutes = Math.round(seconds / 60)
  if (minutes < 120) return pluralize(minutes, 'minute')
  const hours = pluralize(Math.floor(minutes / 60), 'hour')
  return minutes % 60 === 0 ? hours : `${hours} ${pluralize(minutes % 60, 'minute')}`
}
