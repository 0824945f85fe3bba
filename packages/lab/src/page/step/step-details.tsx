import type { RecordedMessage, Recording, RecordingStep } from '@quorate/lab-recorder'
import { nodeName } from '@quorate/protocol-api/contract/roles'
import { capitalize } from '@quorate/protocol-api/text/caption-text'
import { useState } from 'preact/hooks'
import type { Player } from '../../state/player.ts'
import { lazy } from '../../ui/lazy.tsx'
import { hasTime } from '../../ui/recording-at.ts'
import { seconds } from '../../ui/time-text.ts'
import { nodeFacts } from './node-facts.ts'

const RawState = lazy(() => import('./raw-state.tsx'))

const ProgramLog = lazy(() => import('./program-log.tsx'))

interface StepProps {
  readonly recording: Recording
  readonly step: RecordingStep
}

/** The chosen step's causes, its node's state, and the messages that it sent. */
export function StepDetails({ player }: { readonly player: Player }) {
  const recording = player.recording.value
  const index = player.shownStep.value
  const step = recording.steps[index]
  if (!step) return null
  const isPresented = !recording.isOfProgram && !recording.fields
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls, also by keyboard
    <section class="step" aria-labelledby="step-title" tabIndex={0}>
      <p class="where">
        <span>Step {step.event}</span>
        {hasTime(recording) && <span>{seconds(step.atMicros, 4)}</span>}
      </p>
      <h2 id="step-title">{step.title}</h2>
      {step.details?.map((detail, line) => (
        <p key={line} class="detail">
          {detail}
        </p>
      ))}
      {recording.fields && step.changes.length > 0 && (
        <>
          <h3>Changed</h3>
          <RawState changes={step.changes} />
        </>
      )}
      <Causes player={player} step={step} />
      {isPresented && <NodeFacts recording={recording} step={step} />}
      <Sent recording={recording} step={step} />
      {step.log ? <ProgramLog log={step.log} /> : isPresented && <Disclosure step={step} />}
    </section>
  )
}

function Causes({ player, step }: { readonly player: Player; readonly step: RecordingStep }) {
  const { steps } = player.recording.value
  const causes = step.causes.slice(0, 3).flatMap((index) => {
    const cause = steps[index]
    return cause ? [{ index, cause }] : []
  })
  if (causes.length === 0) return null
  return (
    <>
      <h3>Because</h3>
      <ul>
        {causes.map(({ index, cause }) => (
          <li key={index}>
            <button type="button" class="link" onClick={() => player.choose(index)}>
              {cause.title}
            </button>
          </li>
        ))}
      </ul>
    </>
  )
}

function NodeFacts({ recording, step: { node, atMicros } }: StepProps) {
  const facts = node === undefined ? [] : nodeFacts(recording, node, atMicros)
  if (node === undefined || facts.length === 0) return null
  return (
    <>
      <h3>{capitalize(nodeName(recording.protocol.roles, node))} at this moment</h3>
      <table class="changes">
        <tbody>
          {facts.map(({ name, text, before }) => (
            <tr key={name}>
              <th scope="row">{name}</th>
              <td>
                {before === undefined ? (
                  text
                ) : (
                  <>
                    <b>{text}</b> <small>was: {before}</small>
                  </>
                )}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </>
  )
}

/** It stays open from step to step. */
function Disclosure({ step }: { readonly step: RecordingStep }) {
  const [isOpen, setOpen] = useState(false)
  return (
    <details onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>Raw state changes</summary>
      {isOpen && <RawState changes={step.changes} />}
    </details>
  )
}

const lossWords = {
  cut: 'lost to the partition',
  loss: 'lost in transit',
  down: 'receiver down',
} as const

function receiversText(
  sent: readonly RecordedMessage[],
  { protocol: { roles } }: Recording,
): string {
  if (sent.length > 10) return `${sent.length} nodes`
  if (roles) return sent.map(({ to }) => nodeName(roles, to)).join(', ')
  return `node${sent.length > 1 ? 's' : ''} ${sent.map(({ to }) => to).join(', ')}`
}

function Sent({ recording, step }: StepProps) {
  if (step.sent.length === 0) return null
  const sent = step.sent.map((index) => recording.messages[index] as RecordedMessage)
  const groups = Map.groupBy(sent, ({ summary, lost }) => `${lost ?? ''} ${summary.text}`)
  return (
    <>
      <h3>Sent</h3>
      <ul>
        {[...groups].map(([key, [first, ...others]]) =>
          first ? (
            <li key={key}>
              <span>
                To {receiversText([first, ...others], recording)}: {first.summary.text}
              </span>
              {first.lost && <span class="fault">{lossWords[first.lost]}</span>}
            </li>
          ) : null,
        )}
      </ul>
    </>
  )
}
