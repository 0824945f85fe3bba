import { batch, computed, type Signal, signal } from '@preact/signals'
import {
  emptyRecording,
  type FaultInterval,
  type Outcome,
  type Outline,
  outlineOf,
  type RecordedMark,
  type RecordedVerdict,
  type Recording,
} from '@quorate/lab-recorder'
import { type Micros, maxOf, type NodeId } from '@quorate/protocol-api'
import { cutAt, hasMoment, hasTime, indexAt, inFlightAt } from '../ui/recording-at.ts'
import { timeScaleOf } from './time-scale.ts'

/** The selection: a node, or the index of a message. */
type Selection =
  | { readonly kind: 'node'; readonly node: NodeId }
  | { readonly kind: 'message'; readonly message: number }

/** The playback rate at speed 1, in typical message latencies per second. */
const flightsPerSecond = 0.75
const tickMs = 66

/** A recording and a cursor into it. All views read this one cursor, and moving it simulates nothing. */
export class Player {
  readonly recording = signal(emptyRecording)
  readonly cursorMicros = signal<Micros>(0)
  readonly isPlaying = signal(false)
  readonly speed = signal(1)
  readonly selection: Signal<Selection | undefined>
  /** In a comparison: the player whose cursor this one follows. */
  readonly leader: Player | undefined
  /** The results of the whole run. The recording may be only one of its windows. */
  readonly whole = signal<Outcome | undefined>(undefined)
  /** For a long run: the part that has been recorded so far. */
  readonly recordedPart = signal<
    { readonly outline: Outline; readonly toMicros: Micros } | undefined
  >(undefined)
  /** The event that the user has chosen. Its window may not have arrived yet. */
  private readonly chosenEvent = signal<number | undefined>(undefined)

  private lastShownMicros: Micros = 0
  /** The cursor, while it is inside the current window. The views freeze until the next window arrives. */
  readonly shownMicros = computed(() => {
    const now = this.cursorMicros.value
    if (hasMoment(this.recording.value, now)) this.lastShownMicros = now
    return this.lastShownMicros
  })
  /** During playback: the cursor, updated only every few frames. */
  private readonly tickMicros = signal<Micros>(0)
  /**
   * The time for clocks and timer arcs, which must agree with the views. Nobody can read them at the frame
   * rate, and each change costs a repaint.
   */
  readonly readMicros = computed(
    () => (this.isPlaying.value ? this.tickMicros : this.shownMicros).value,
  )
  readonly endMicros = computed(() => (this.whole.value ?? this.recording.value).endMicros)
  readonly verdicts = computed(() => (this.whole.value ?? this.recording.value).verdicts)
  readonly outline = computed(
    () => this.recordedPart.value?.outline ?? outlineOf(this.recording.value, this.endMicros.value),
  )
  /** A counterexample and a history have steps, but no time. */
  readonly isTimed = computed(() => hasTime(this.recording.value))
  private flightMicros: Micros = 0
  readonly timeScale = computed(() => {
    const timeScale = timeScaleOf(this.recording.value, this.flightMicros)
    this.flightMicros = timeScale.flightMicros
    return timeScale
  })
  readonly cut = computed(() => cutAt(this.recording.value, this.shownMicros.value))
  readonly order = computed(() => nodeOrder(this.recording.value.nodes, this.cut.value))
  /** The groups of nodes that can reach each other. There is one unless the network is partitioned. */
  readonly sides = computed(() => this.cut.value?.sides ?? [this.order.value])
  /** The state of each node at the cursor. Each has its own signal, so only nodes that change are redrawn. */
  readonly nodeStates = computed(() =>
    this.recording.value.nodeStates.map((list) =>
      computed(() => list[Math.max(0, indexAt(list, this.shownMicros.value))]),
    ),
  )
  readonly inFlight = computed(() => inFlightAt(this.recording.value, this.shownMicros.value))
  private readonly latestMark = computed(() => {
    const { marks } = this.recording.value
    return marks[indexAt(marks, this.shownMicros.value)]
  })
  /** The index of the chosen step, or -1. */
  private readonly chosenStep = computed(() => {
    const chosen = this.chosenEvent.value
    return this.recording.value.steps.findIndex(({ event }) => event === chosen)
  })
  /** The index of the chosen step or, if there is none, of the latest notable one. */
  readonly shownStep = computed(() => {
    if (this.chosenStep.value >= 0) return this.chosenStep.value
    // Without a presentation, the notable steps have no marks.
    const { fields, isOfProgram } = this.recording.value
    const followsMarks = this.isTimed.value && !fields && !isOfProgram
    const marked = followsMarks ? this.latestMark.value?.step : undefined
    return marked ?? Math.max(0, indexAt(this.recording.value.steps, this.shownMicros.value))
  })
  /** When the latest mark was, or the latest fault began or ended. */
  readonly latestMicros = computed(() => {
    const { faults, fromMicros } = this.recording.value
    const now = this.shownMicros.value
    const edges = faults.flatMap(({ atMicros, endMicros = atMicros }) => [atMicros, endMicros])
    return maxOf([
      this.latestMark.value?.atMicros ?? fromMicros,
      ...edges.filter((micros) => micros <= now),
    ])
  })
  /** All marks of this window, and those of the outline before and after it. */
  readonly marks = computed(() => {
    const { marks, fromMicros, toMicros } = this.recording.value
    const others = this.outline.value.marks.filter(
      ({ atMicros }) => atMicros < fromMicros || atMicros > toMicros,
    )
    return [...marks, ...others].sort((one, other) => one.atMicros - other.atMicros)
  })

  /** For views that change only at a step: this cursor does not move between steps. */
  readonly playback = {
    recording: this.recording,
    cursorMicros: computed(() => {
      const { steps, fromMicros } = this.recording.value
      return steps[indexAt(steps, this.shownMicros.value)]?.atMicros ?? fromMicros
    }),
  }

  /** Called when the cursor leaves the current window. */
  onOutside: () => void = () => {}
  /** The time at which playback stops; undefined means the end of the run. */
  private untilMicros: Micros | undefined
  /** Whether the user has asked for the end of the run. The cursor then follows the end as it becomes known. */
  private followsEnd = false
  private speedup = 1
  private frame = 0

  constructor(leader?: Player) {
    this.leader = leader
    this.selection = leader?.selection ?? signal(undefined)
  }

  /** Shows another window, or the recording of a changed scenario. */
  show(recording: Recording, cursorMicros = this.cursorMicros.peek()): void {
    const selection = this.selection.peek()
    const before = this.recording.peek()
    batch(() => {
      this.recording.value = recording
      const wantedMicros = this.followsEnd ? this.endMicros.peek() : cursorMicros
      this.cursorMicros.value = recording.isOver
        ? Math.min(recording.toMicros, wantedMicros)
        : wantedMicros
      // In another window or another run, the same index refers to a different message.
      const isGone =
        selection?.kind === 'message'
          ? recording.messages[selection.message]?.name !== before.messages[selection.message]?.name
          : recording.nodes !== before.nodes
      if (isGone) this.selection.value = undefined
    })
  }

  /** Takes the results of the whole run, which include its real end. */
  showOutcome(outcome: Outcome): void {
    this.whole.value = outcome
    if (this.followsEnd && this.cursorMicros.peek() !== outcome.endMicros) this.goToEnd()
  }

  /** Call this before showing a different run. */
  forgetRun(): void {
    this.flightMicros = 0
    this.whole.value = undefined
    this.recordedPart.value = undefined
    this.chosenEvent.value = undefined
  }

  /** @param event the step to choose there */
  goTo(micros: Micros, event?: number): void {
    this.pause()
    batch(() => {
      this.cursorMicros.value = Math.max(0, Math.min(this.endMicros.peek(), micros))
      this.chosenEvent.value = event
    })
    this.checkWindow()
  }

  goToEnd(): void {
    this.goTo(this.endMicros.peek())
    this.followsEnd = true
  }

  goToViolation({ atMicros, events }: RecordedVerdict): void {
    this.goTo(atMicros, maxOf(events, -1))
  }

  /** Moves to the step with this index, and keeps it chosen. */
  choose(index: number): void {
    const step = this.recording.peek().steps[index]
    if (step) this.goTo(step.atMicros, step.event)
  }

  /** Moves one step forward or back. */
  step(by: 1 | -1): void {
    const { steps, fromMicros, toMicros } = this.recording.peek()
    const now = this.cursorMicros.peek()
    const chosen = this.chosenStep.peek()
    const nearest = by > 0 ? indexAt(steps, now) + 1 : indexAt(steps, now - 1)
    const index = chosen < 0 ? nearest : chosen + by
    if (steps[index]) this.choose(index)
    else this.goTo(by > 0 ? toMicros : fromMicros - 1)
  }

  /** Moves to the next or the previous mark. */
  stepMark(by: 1 | -1): void {
    const marks = this.marks.peek()
    const now = this.cursorMicros.peek()
    const next = marks[by > 0 ? indexAt(marks, now) + 1 : indexAt(marks, now - 1)]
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
    this.followsEnd = false
    this.speedup = 1
    this.isPlaying.value = false
  }

  /** Plays up to the next mark of this kind, in two seconds at most. */
  playUntil(kind: RecordedMark['kind']): void {
    const now = this.cursorMicros.peek()
    const mark = this.marks.peek().find((one) => one.kind === kind && one.atMicros > now)
    if (mark) this.playTo(mark.atMicros, 2)
  }

  /**
   * Plays up to this time, taking at most `maxSeconds`. It jumps instead if the time is in another window,
   * or if the user prefers reduced motion.
   */
  playTo(micros: Micros, maxSeconds: number): void {
    this.pause()
    if (wantsNoMotion() || !hasMoment(this.recording.peek(), micros)) {
      this.goTo(micros)
      return
    }
    const { drawnAt } = this.timeScale.peek()
    const seconds = (drawnAt(micros) - drawnAt(this.cursorMicros.peek())) / flightsPerSecond
    this.speedup = Math.max(1, seconds / this.speed.peek() / maxSeconds)
    this.untilMicros = micros
    this.start()
  }

  private start(): void {
    this.chosenEvent.value = undefined
    this.tickMicros.value = this.cursorMicros.peek()
    this.isPlaying.value = true
    // With reduced motion, draw only one frame per second.
    const minMs = wantsNoMotion() ? 1_000 : 0
    let earlier = performance.now()
    const draw = (now: number) => {
      if (now - earlier > minMs) {
        // A hidden tab gets no frames, so limit the step to resume near where it stopped.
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
    // The next window has not arrived yet.
    if (!hasMoment(this.recording.peek(), this.cursorMicros.peek())) return
    const { drawnAt, microsAt } = this.timeScale.peek()
    const flights = seconds * flightsPerSecond * this.speed.peek() * this.speedup
    const { toMicros, isOver } = this.recording.peek()
    const end = this.untilMicros ?? toMicros
    const next = microsAt(drawnAt(this.cursorMicros.peek()) + flights)
    this.cursorMicros.value = Math.min(end, next)
    if (next < end) return
    if (end === this.untilMicros || isOver) this.pause()
    else this.checkWindow()
  }

  /** Requests another window if the cursor has left this one. */
  private checkWindow(): void {
    if (!hasMoment(this.recording.peek(), this.cursorMicros.peek())) this.onOutside()
  }
}

function wantsNoMotion(): boolean {
  return matchMedia('(prefers-reduced-motion: reduce)').matches
}

/**
 * The order of the nodes in the ring and in the lanes. Nodes on the same side of a partition are adjacent,
 * so that one line can separate the sides.
 */
function nodeOrder(nodes: number, cut: FaultInterval | undefined): readonly NodeId[] {
  const all = Array.from({ length: nodes }, (_, node) => node)
  const sides = cut?.sides ?? []
  const sideOf = (node: NodeId) => sides.findIndex((side) => side.includes(node))
  const borders = all.filter((node) => sideOf(node) !== sideOf((node + 1) % nodes))
  // Keep the natural order if the sides are already arcs of the ring.
  return borders.length <= sides.length ? all : [...new Set([...sides.flat(), ...all])]
}
