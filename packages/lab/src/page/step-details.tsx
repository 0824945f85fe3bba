import type { RecordedMessage, Recording, RecordingStep } from '@quorate/core/recording'
import type { Player } from '../state/player.ts'
import { seconds } from '../ui/time-text.ts'

/** The chosen step's causes, its changes, and the messages that it sent. */
export function StepDetails({ player }: { readonly player: Player }) {
  const recording = player.recording.value
  const index = player.shownStep.value
  const step = recording.steps[index]
  if (!step) return null
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls, also by keyboard
    <section class="step" aria-labelledby="step-title" tabIndex={0}>
      <p class="where">
        <span>Step {step.event}</span>
        {recording.scenario && <span>{seconds(step.atMicros, 4)}</span>}
      </p>
      <h2 id="step-title">{step.title}</h2>
      <Causes player={player} step={step} />
      <Changes step={step} />
      <Sent recording={recording} step={step} />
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

function Changes({ step }: { readonly step: RecordingStep }) {
  if (step.changes.length === 0) return null
  return (
    <>
      <h3>{step.node === undefined ? 'Changed' : `Changed in ${step.node}`}</h3>
      <table class="changes">
        <tbody>
          {step.changes.map(({ field, before, after }) => (
            <tr key={field}>
              <th scope="row">{field}</th>
              <td>
                {before} <span aria-hidden="true">→</span>
                <span class="unseen">to</span> <b>{after}</b>
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </>
  )
}

const lossWords = {
  cut: 'lost to the partition',
  loss: 'lost in transit',
  down: 'receiver down',
} as const

function Sent({
  recording,
  step,
}: {
  readonly recording: Recording
  readonly step: RecordingStep
}) {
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
                To{' '}
                {others.length > 9
                  ? `${others.length + 1} nodes`
                  : [first, ...others].map(({ to }) => to).join(', ')}
                : {first.summary.text}
              </span>
              {first.lost && <span class="fault">{lossWords[first.lost]}</span>}
            </li>
          ) : null,
        )}
      </ul>
    </>
  )
}
