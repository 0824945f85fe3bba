import { useState } from 'preact/hooks'
import type { Session } from '../../state/session.ts'
import { Logs } from '../logs.tsx'
import { Moment } from '../moment.tsx'
import { Ring } from '../network/ring.tsx'
import { Simulating } from '../simulating.tsx'
import { BareTop } from '../top.tsx'
import { type Stop, type Suggestion, stops } from './stops.ts'
import './tour.css'

interface Props {
  readonly session: Session
  readonly onLeave: () => void
}

/** What a first visit shows in place of the full lab: the nodes, their logs, and one suggestion at a time. */
export function Tour({ session, onLeave }: Props) {
  const { run } = session
  const refusal = run.refusal.value
  return (
    <>
      <BareTop action="Show all controls" onPress={onLeave} />
      <main class="tour" aria-busy={!run.isReady.value && !refusal}>
        {refusal ? (
          <p class="note-row refused" role="alert">
            Cannot run: {refusal}
          </p>
        ) : run.isReady.value ? (
          <>
            <Ring player={run.player} injector={undefined} isDisabled />
            <Logs player={run.player} />
            <Guide session={session} onLeave={onLeave} />
          </>
        ) : (
          <Simulating run={run} />
        )}
      </main>
    </>
  )
}

/** The text of the current stop, and its button. While the run plays to the next stop, the caption replaces the text. */
function Guide({ session: { run, injector }, onLeave }: Props) {
  const { player } = run
  const [index, setIndex] = useState(0)
  const [isWaiting, setWaiting] = useState(false)
  const { title, text, suggestion } = stops[index] as Stop
  const isUnderWay = isWaiting || player.isPlaying.value
  const follow = async ({ inject, untilMicros, playSeconds }: Suggestion) => {
    setWaiting(true)
    inject?.(injector)
    await run.windowReady()
    player.playTo(untilMicros, playSeconds)
    setIndex(index + 1)
    setWaiting(false)
  }
  return (
    <section class="guide" aria-label="Tour" aria-busy={isWaiting}>
      <div aria-live="polite">
        {player.isPlaying.value ? (
          <Moment player={player} />
        ) : (
          <p class="moment">
            <b>{title}</b> {text}
          </p>
        )}
      </div>
      <div class="heading">
        {/* `disabled` would take the keyboard focus away from the button. */}
        <button
          type="button"
          class="primary"
          aria-disabled={isUnderWay}
          onClick={() => {
            if (isUnderWay) return
            if (suggestion) void follow(suggestion)
            else onLeave()
          }}
        >
          {isUnderWay ? 'Playing…' : (suggestion?.label ?? 'Explore the full lab')}
        </button>
        <small>
          {index + 1} of {stops.length}
        </small>
      </div>
      {isWaiting && <Simulating run={run} />}
    </section>
  )
}
