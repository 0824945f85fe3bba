import type { ClientMessage, FieldRecording } from '@quorate/lab-recorder/field-recording'
import { nodeName } from '@quorate/protocol-api/contract/roles'
import type { Player } from '../../state/player.ts'
import { FieldList } from './field-list.tsx'
import { clientsAt } from './fields-at.ts'
import './fields.css'

/** Each client's latest request with its reply, and each monitor's state, after the shown step. */
export default function ClientsAndMonitors({
  player,
  fields,
}: {
  readonly player: Player
  readonly fields: FieldRecording
}) {
  const step = player.shownStep.value
  const { roles } = player.recording.value.protocol
  const clients = clientsAt(fields, step)
  if (fields.clientMessages.length === 0 && fields.monitors.length === 0) return null
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls, also by keyboard
    <section class="clients-and-monitors" aria-label="Clients and monitors" tabIndex={0}>
      {fields.monitors.map(({ property, fields: state }) => (
        <div key={property} class="monitor">
          <h2>Monitor “{property}”</h2>
          <FieldList fields={state} step={step} />
        </div>
      ))}
      {fields.clientMessages.length > 0 && <h2>Clients: the latest request, and its reply</h2>}
      {fields.clientMessages.length > 0 && clients.length === 0 && <p class="key">None yet.</p>}
      <dl class="clients">
        {clients.map(({ request, reply }) => (
          <div key={request.client}>
            <dt>client {request.client}</dt>
            <dd>
              <ul class="field-list">
                <li class={request.step === step ? 'named-value changed' : 'named-value'}>
                  <span class="name">to {nodeName(roles, request.node)}</span> <b>{request.text}</b>
                </li>
                <Reply reply={reply} step={step} />
              </ul>
            </dd>
          </div>
        ))}
      </dl>
    </section>
  )
}

function Reply({
  reply,
  step,
}: {
  readonly reply: ClientMessage | undefined
  readonly step: number
}) {
  if (!reply) return <li class="key">no reply yet</li>
  const { kind, text, arrival } = reply
  const hasArrived = arrival !== undefined && arrival.step <= step
  return (
    <li
      class={reply.step === step || arrival?.step === step ? 'named-value changed' : 'named-value'}
    >
      <span class="name">
        {kind}
        {!hasArrived && ' sent'}
      </span>{' '}
      <b>{text}</b>
    </li>
  )
}
