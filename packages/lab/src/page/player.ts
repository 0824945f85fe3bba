import { batch, computed, type Signal, signal } from '@preact/signals'
import { greatestOf, type Micros, type NodeId } from '@quorate/core/model'
import {
  emptyRecording,
  type Outcome,
  type Outline,
  outlineOf,
  type RecordedMark,
  type RecordedVerdict,
  type Recording,
} from '@quorate/core/recording'
import { cutAt, hasMoment, inFlightAt, placeAt } from './film-at.ts'
import { nodeOrder } from './node-order.ts'
import { paceOf } from './pace.ts'

/** What the hand is on: a node, or the place of a message. */
type Held =
  | { readonly kind: 'node'; readonly node: NodeId }
  | { readonly kind: 'message'; readonly message: number }

/** How far the cursor moves in a second, in the lengths of a usual message, at the speed 1. */
const flightsPerSecond = 0.75
const tickMs = 66

/**
 * A film and the moment of it that is being looked at. Every view of a film reads this one cursor. To move
 * it simulates nothing.
 */
export class Player {
  readonly film = signal(emptyRecording)
  readonly cursorMicros = signal<Micros>(0)
  readonly isPlaying = signal(false)
  readonly speed = signal(1)
  readonly held: Signal<Held | undefined>
  /** In a comparison: the player whose cursor this one follows. */
  readonly leader: Player | undefined
  /** What is known of the whole run, of which the film may be one window. */
  readonly whole = signal<Outcome | undefined>(undefined)
  /** Of a long run: the part that is filmed so far. */
  readonly packed = signal<{ readonly outline: Outline; readonly toMicros: Micros } | undefined>(
    undefined,
  )
  /** The event that somebody has chosen. It may be in a window that has not come yet. */
  private readonly chosenEvent = signal<number | undefined>(undefined)

  private lastShownMicros: Micros = 0
  /** The cursor, as long as this film has it. While another window is on its way, the views stand still. */
  readonly shownMicros = computed(() => {
    const now = this.cursorMicros.value
    if (hasMoment(this.film.value, now)) this.lastShownMicros = now
    return this.lastShownMicros
  })
  /** While it plays: the cursor as it was a few frames ago. */
  private readonly tickMicros = signal<Micros>(0)
  /** The cursor for digits and dials. Nobody can read them in every frame, and each change costs a repaint. */
  readonly readMicros = computed(
    () => (this.isPlaying.value ? this.tickMicros : this.cursorMicros).value,
  )
  readonly endMicros = computed(() => (this.whole.value ?? this.film.value).endMicros)
  readonly verdicts = computed(() => (this.whole.value ?? this.film.value).verdicts)
  readonly outline = computed(
    () => this.packed.value?.outline ?? outlineOf(this.film.value, this.endMicros.value),
  )
  /** A counterexample and a history have steps, but no time. */
  readonly isTimed = computed(() => this.film.value.scenario !== undefined)
  private flightMicros: Micros = 0
  readonly pace = computed(() => {
    const pace = paceOf(this.film.value, this.flightMicros)
    this.flightMicros = pace.flightMicros
    return pace
  })
  readonly cut = computed(() => cutAt(this.film.value, this.shownMicros.value))
  readonly order = computed(() => nodeOrder(this.film.value.nodes, this.cut.value))
  /** The groups of nodes that reach each other: one, if the network is whole. */
  readonly sides = computed(() => this.cut.value?.sides ?? [this.order.value])
  /** By node. Each has its own signal, so that only a node that changes is drawn anew. */
  readonly glances = computed(() =>
    this.film.value.glances.map((list) =>
      computed(() => list[Math.max(0, placeAt(list, this.shownMicros.value))]),
    ),
  )
  readonly inFlight = computed(() => inFlightAt(this.film.value, this.shownMicros.value))
  private readonly latestMark = computed(() => {
    const { marks } = this.film.value
    return marks[placeAt(marks, this.shownMicros.value)]
  })
  /** The place of the chosen step; -1 if there is none. */
  private readonly chosenStep = computed(() => {
    const chosen = this.chosenEvent.value
    return this.film.value.steps.findIndex(({ event }) => event === chosen)
  })
  /** The place of the chosen step, or else of the latest that matters. */
  readonly shownStep = computed(() => {
    if (this.chosenStep.value >= 0) return this.chosenStep.value
    const marked = this.isTimed.value ? this.latestMark.value?.step : undefined
    return marked ?? Math.max(0, placeAt(this.film.value.steps, this.shownMicros.value))
  })
  /** When the latest mark was, or the latest fault began or ended. */
  readonly latestMicros = computed(() => {
    const { faults, fromMicros } = this.film.value
    const now = this.shownMicros.value
    const edges = faults.flatMap(({ atMicros, endMicros = atMicros }) => [atMicros, endMicros])
    return greatestOf([
      this.latestMark.value?.atMicros ?? fromMicros,
      ...edges.filter((micros) => micros <= now),
    ])
  })
  /** All marks of this window, and those of the outline before and after it. */
  readonly marks = computed(() => {
    const { marks, fromMicros, toMicros } = this.film.value
    const others = this.outline.value.marks.filter(
      ({ atMicros }) => atMicros < fromMicros || atMicros > toMicros,
    )
    return [...marks, ...others].sort((one, other) => one.atMicros - other.atMicros)
  })

  /** For views that change only with a step: this cursor stands still between steps. */
  readonly reel = {
    film: this.film,
    cursorMicros: computed(() => {
      const { steps, fromMicros } = this.film.value
      return steps[placeAt(steps, this.shownMicros.value)]?.atMicros ?? fromMicros
    }),
  }

  /** Called when the cursor has left this film: another window of the run has it. */
  onOutside: () => void = () => {}
  /** Where playing ends; undefined: at the end of the run. */
  private untilMicros: Micros | undefined
  private haste = 1
  private frame = 0

  constructor(leader?: Player) {
    this.leader = leader
    this.held = leader?.held ?? signal(undefined)
  }

  /** Shows another film: another window, or that of a changed scenario. */
  show(film: Recording, cursorMicros = this.cursorMicros.peek()): void {
    const held = this.held.peek()
    const before = this.film.peek()
    batch(() => {
      this.film.value = film
      this.cursorMicros.value = film.isOver ? Math.min(film.toMicros, cursorMicros) : cursorMicros
      // In another window, or in another past, the same place has another message.
      const isGone =
        held?.kind === 'message'
          ? film.messages[held.message]?.name !== before.messages[held.message]?.name
          : film.nodes !== before.nodes
      if (isGone) this.held.value = undefined
    })
  }

  /** The next film will be of another run. */
  forgetRun(): void {
    this.flightMicros = 0
    this.whole.value = undefined
    this.packed.value = undefined
    this.chosenEvent.value = undefined
  }

  /** @param event the step to choose there */
  goTo(micros: Micros, event?: number): void {
    this.pause()
    batch(() => {
      this.cursorMicros.value = Math.max(0, Math.min(this.endMicros.peek(), micros))
      this.chosenEvent.value = event
    })
    this.look()
  }

  goToViolation({ atMicros, events }: RecordedVerdict): void {
    this.goTo(atMicros, greatestOf(events, -1))
  }

  /** Goes to the step at this place, and keeps it chosen. */
  choose(place: number): void {
    const step = this.film.peek().steps[place]
    if (step) this.goTo(step.atMicros, step.event)
  }

  /** Goes one step on, or back. */
  step(by: 1 | -1): void {
    const { steps, fromMicros, toMicros } = this.film.peek()
    const now = this.cursorMicros.peek()
    const chosen = this.chosenStep.peek()
    const nearest = by > 0 ? placeAt(steps, now) + 1 : placeAt(steps, now - 1)
    const place = chosen < 0 ? nearest : chosen + by
    if (steps[place]) this.choose(place)
    else this.goTo(by > 0 ? toMicros : fromMicros - 1)
  }

  /** Goes to the next thing that matters, or the one before. */
  stepMark(by: 1 | -1): void {
    const marks = this.marks.peek()
    const now = this.cursorMicros.peek()
    const next = marks[by > 0 ? placeAt(marks, now) + 1 : placeAt(marks, now - 1)]
    if (next) this.goTo(next.atMicros)
  }

  toggle(): void {
    if (this.isPlaying.peek()) this.pause()
    else this.play()
  }

  play(): void {
    if (this.cursorMicros.peek() >= this.endMicros.peek()) this.goTo(0)
    this.start()
  }

  pause(): void {
    cancelAnimationFrame(this.frame)
    this.untilMicros = undefined
    this.haste = 1
    this.isPlaying.value = false
  }

  /** Plays up to the next mark of this kind, in two seconds at most. */
  playUntil(kind: RecordedMark['kind']): void {
    const now = this.cursorMicros.peek()
    const mark = this.marks.peek().find((one) => one.kind === kind && one.atMicros > now)
    if (mark) this.playTo(mark.atMicros, 2)
  }

  /** Plays up to this moment, in so many seconds at most. It jumps if the way is far or motion is not wanted. */
  playTo(micros: Micros, maxSeconds: number): void {
    this.pause()
    if (wantsNoMotion() || !hasMoment(this.film.peek(), micros)) {
      this.goTo(micros)
      return
    }
    const { drawnAt } = this.pace.peek()
    const seconds = (drawnAt(micros) - drawnAt(this.cursorMicros.peek())) / flightsPerSecond
    this.haste = Math.max(1, seconds / this.speed.peek() / maxSeconds)
    this.untilMicros = micros
    this.start()
  }

  private start(): void {
    this.chosenEvent.value = undefined
    this.tickMicros.value = this.cursorMicros.peek()
    this.isPlaying.value = true
    // Where motion is not wanted, the run is shown as one still picture a second.
    const minMs = wantsNoMotion() ? 1_000 : 0
    let earlier = performance.now()
    const draw = (now: number) => {
      if (now - earlier > minMs) {
        // A hidden tab gets no frames. It goes on where it was.
        this.move(Math.min(1, (now - earlier) / 1000))
        if (Math.floor(now / tickMs) !== Math.floor(earlier / tickMs))
          this.tickMicros.value = this.cursorMicros.peek()
        earlier = now
      }
      if (this.isPlaying.peek()) this.frame = requestAnimationFrame(draw)
    }
    this.frame = requestAnimationFrame(draw)
  }

  private move(seconds: number): void {
    // The next window is on its way.
    if (!hasMoment(this.film.peek(), this.cursorMicros.peek())) return
    const { drawnAt, microsAt } = this.pace.peek()
    const flights = seconds * flightsPerSecond * this.speed.peek() * this.haste
    const { toMicros, isOver } = this.film.peek()
    const end = this.untilMicros ?? toMicros
    const next = microsAt(drawnAt(this.cursorMicros.peek()) + flights)
    this.cursorMicros.value = Math.min(end, next)
    if (next < end) return
    if (end === this.untilMicros || isOver) this.pause()
    else this.look()
  }

  /** Asks for another window of the run, if the cursor has left this one. */
  private look(): void {
    if (!hasMoment(this.film.peek(), this.cursorMicros.peek())) this.onOutside()
  }
}

function wantsNoMotion(): boolean {
  return matchMedia('(prefers-reduced-motion: reduce)').matches
}
