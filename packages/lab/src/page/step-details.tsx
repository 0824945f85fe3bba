import type { RecordedMessage, Recording, RecordingStep } from '@quorate/core/recording'
import type { Player } from './player.ts'
import { seconds } from './time-text.ts'

/** The chosen step's causes, its changes, and the messages that it sent. */
export function StepDetails({ player }: { readonly player: Player }) {
  const film = player.film.value
  const place = player.shownStep.value
  const step = film.steps[place]
  if (!step) return null
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls, also by keyboard
    <section class="step" aria-labelledby="step-title" tabIndex={0}>
      <p class="where">
        <span>Step {step.event}</span>
        {film.scenario && <span>{seconds(step.atMicros, 4)}</span>}
      </p>
      <h2 id="step-title">{step.title}</h2>
      <Because player={player} step={step} />
      <Changes step={step} />
      <Sent film={film} step={step} />
    </section>
  )
}

function Because({ player, step }: { readonly player: Player; readonly step: RecordingStep }) {
  const { steps } = player.film.value
  const causes = step.because.slice(0, 3).flatMap((place) => {
    const cause = steps[place]
    return cause ? [{ place, cause }] : []
  })
  if (causes.length === 0) return null
  return (
    <>
      <h3>Because</h3>
      <ul>
        {causes.map(({ place, cause }) => (
          <li key={place}>
            <button type="button" class="link" onClick={() => player.choose(place)}>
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

const lossWords = { cut: 'lost to the partition', loss: 'lost in transit', down: 'receiver down' } as const

function Sent({ film, step }: { readonly film: Recording; readonly step: RecordingStep }) {
  if (step.sent.length === 0) return null
  const sent = step.sent.map((place) => film.messages[place] as RecordedMessage)
  const groups = Map.groupBy(sent, ({ glance, lost }) => `${lost ?? ''} ${glance.text}`)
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
                : {first.glance.text}
              </span>
              {first.lost && <span class="fault">{lossWords[first.lost]}</span>}
            </li>
          ) : null,
        )}
      </ul>
    </>
  )
}
