import type { RecordedMark } from '@quorate/lab-recorder'
import type { Player } from '../state/player.ts'
import { seconds } from '../ui/time-text.ts'
import { isNarrow } from '../ui/viewport.ts'
import { ChoiceWord } from './scenario/word.tsx'

/** The clock and the playback buttons. */
export function Transport({ player }: { readonly player: Player }) {
  const isPlaying = player.isPlaying.value
  return (
    <div class="transport">
      <Clock player={player} />
      <div class="keys">
        <button type="button" aria-label="Step back" onClick={() => player.step(-1)}>
          <svg aria-hidden="true" viewBox="0 0 16 16">
            <path d="M4 3v10M13 3v10L6 8z" />
          </svg>
        </button>
        <button
          type="button"
          class="play"
          aria-label={isPlaying ? 'Pause' : 'Play'}
          onClick={() => player.toggle()}
        >
          <svg aria-hidden="true" viewBox="0 0 16 16">
            <path d={isPlaying ? 'M4 3h3v10H4zM9 3h3v10H9z' : 'M4 2.5v11L13 8z'} />
          </svg>
        </button>
        <button type="button" aria-label="Step forward" onClick={() => player.step(1)}>
          <svg aria-hidden="true" viewBox="0 0 16 16">
            <path d="M12 3v10M3 3v10l7-5z" />
          </svg>
        </button>
        {player.isTimed.value && <Speed player={player} />}
      </div>
      <Until player={player} />
    </div>
  )
}

function Clock({ player }: { readonly player: Player }) {
  const now = player.readMicros.value
  const [number, unit] = player.isTimed.value
    ? seconds(now, 4).split(' ')
    : [`Step ${Math.floor(now / 1e6)}`]
  return (
    <p class="clock">
      {number} <small>{unit}</small>
    </p>
  )
}

const speeds = [0.25, 0.5, 1, 2, 5, 10, 50, 200]

function Speed({ player }: { readonly player: Player }) {
  const { flightMicros } = player.timeScale.value
  return (
    <div class="speed">
      <ChoiceWord
        name="Speed"
        text={speedText(flightMicros, player.speed.value)}
        value={String(player.speed.value)}
        onChoose={(speed) => {
          player.speed.value = Number(speed)
        }}
      >
        {speeds.map((speed) => (
          <option key={speed} value={speed}>
            {speedText(flightMicros, speed)}
          </option>
        ))}
      </ChoiceWord>
    </div>
  )
}

/** The playback speed outside idle periods: `1/20 of real time`. */
function speedText(flightMicros: number, speed: number): string {
  const real = (flightMicros * 0.75 * speed) / 1_000_000
  const factor = real >= 0.95 ? rounded(real) : `1/${rounded(1 / real)}`
  if (isNarrow.value) return `${factor} ×`
  return real >= 0.95 ? `${factor} × real time` : `${factor} of real time`
}

function rounded(number: number): string {
  return String(Number(number.toPrecision(number < 10 ? 1 : 2)))
}

const goals: readonly { readonly kind: RecordedMark['kind']; readonly text: string }[] = [
  { kind: 'committed', text: 'a commit' },
  { kind: 'decided', text: 'a decision' },
  { kind: 'block', text: 'a block' },
  { kind: 'elected', text: 'a new leader' },
]

/** Buttons that play until an event of some kind. Kinds that never occur in this run are not offered. */
function Until({ player }: { readonly player: Player }) {
  const offered = goals.filter(({ kind }) => player.marks.value.some((mark) => mark.kind === kind))
  if (offered.length === 0) return null
  // Depend only on the marks passed, so that this is not re-rendered whenever the cursor moves.
  const latest = player.latestMicros.value
  const marks = player.marks.value
  return (
    <p class="until">
      play until{' '}
      {offered.map(({ kind, text }, index) => (
        <span key={kind}>
          {index > 0 && ', '}
          <button
            type="button"
            class="link"
            disabled={!marks.some((mark) => mark.kind === kind && mark.atMicros > latest)}
            onClick={() => player.playUntil(kind)}
          >
            {text}
          </button>
        </span>
      ))}
    </p>
  )
}
