import type {
  ClientMessage,
  FieldRecording,
  RecordedField,
} from '@quorate/lab-recorder/field-recording'
import { lastIndexWhere } from '../../ui/recording-at.ts'

/** The value of a field after a step, and its value before if that step changed it. */
export function valueAt({ values }: RecordedField, step: number) {
  const index = lastIndexWhere(values.length, (at) => (values[at]?.step ?? 0) <= step)
  const value = values[index]
  return {
    text: value?.text ?? '',
    before: value?.step === step ? values[index - 1]?.text : undefined,
  }
}

/**
 * The fields that a node's role uses in this window. All roles share one class, so a node also has the fields of the
 * other roles, which keep their initial values.
 */
export function usedFields(
  { nodes }: FieldRecording,
  roles: readonly string[] | undefined,
  node: number,
): RecordedField[] {
  const peers = nodes.filter((_, other) => roles?.[other] === roles?.[node])
  const isUsed = (field: RecordedField | undefined) =>
    field?.values.some(({ text }) => text !== field.initial)
  return (nodes[node] ?? []).filter((_, index) => peers.some((fields) => isUsed(fields[index])))
}

/** A client's latest request, and the latest reply to that request. */
export interface ClientAt {
  readonly request: ClientMessage
  readonly reply: ClientMessage | undefined
}

/** The clients that have sent a request up to a step, in ascending order. */
export function clientsAt({ clientMessages }: FieldRecording, step: number): ClientAt[] {
  const clients = new Map<number, ClientAt>()
  for (const message of clientMessages) {
    if (message.step > step) break
    const request = clients.get(message.client)?.request
    if (message.kind === 'request')
      clients.set(message.client, { request: message, reply: undefined })
    else if (request?.request === message.request)
      clients.set(message.client, { request, reply: message })
  }
  return [...clients.values()].sort((one, other) => one.request.client - other.request.client)
}
