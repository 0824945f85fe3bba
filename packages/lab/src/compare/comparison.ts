import { batch, computed, effect, signal, untracked } from '@preact/signals'
import { emptyRecording, type Recording } from '@quorate/lab-recorder'
import { maxOf, minOf } from '@quorate/protocol-api'
import type { SettingText } from '../setting-texts.ts'
import { listedProtocol } from '../state/catalogue.ts'
import { Edits } from '../state/edits.ts'
import { FaultInjector } from '../state/fault-injector.ts'
import { type PageAddress, rememberAddress } from '../state/page-address.ts'
import { Player } from '../state/player.ts'
import { Run } from '../state/run.ts'
import { comparedIn, maxCompared, settingsFor, withDefaultWorld } from './compared-settings.ts'

export interface Column {
  readonly protocol: string
  readonly settings: readonly SettingText[]
  readonly run: Run
}

/** Shortly after the preset faults are injected. */
const startMicros = 4_500_000

/** Several runs under the same conditions, with a shared cursor and shared fault injection. */
export class Comparison {
  /** Holds the cursor and the steps of all runs. Each run's own player follows it. */
  readonly player = new Player()
  readonly columns = signal<readonly Column[]>([])
  readonly edits: Edits
  readonly injector: FaultInjector
  private readonly stops: readonly (() => void)[]

  constructor(address: PageAddress) {
    const { player, columns } = this
    const settings = withDefaultWorld(address.settings)
    this.edits = new Edits(settings, player, (changed) => {
      rememberAddress(changed)
      batch(() => this.start(changed))
    })
    const isBusy = computed(() => columns.value.some(({ run }) => run.isBusy.value))
    this.injector = new FaultInjector(this.edits, isBusy)
    this.start({ ...address, settings })
    this.stops = [
      effect(() => {
        const runs = columns.value.map(({ run }) => run).filter((run) => !run.refusal.value)
        if (runs.length > 0 && runs.every((run) => !run.isBusy.value))
          player.show(merged(runs.map((run) => run.player)))
      }),
      effect(() => {
        const now = player.cursorMicros.value
        for (const { run } of columns.value)
          if (!run.isBusy.value && !run.refusal.value) untracked(() => run.player.goTo(now))
      }),
    ]
  }

  close(): void {
    for (const stop of this.stops) stop()
    for (const { run } of this.columns.peek()) run.close()
    this.player.pause()
  }

  private start({ settings: common, atMicros = startMicros }: PageAddress): void {
    const protocols = comparedIn(common)
    const before = this.columns.peek()
    for (const { run } of before.slice(protocols.length)) run.close()
    this.player.pause()
    this.player.cursorMicros.value = atMicros
    this.columns.value = protocols.map((protocol, index) => {
      const run = before[index]?.run ?? new Run(new Player(this.player), maxCompared)
      const settings = settingsFor(
        protocol,
        listedProtocol(protocol)?.shape ?? 'none',
        withDefaultWorld(common),
      )
      run.start(settings, atMicros)
      return { protocol, settings, run }
    })
  }
}

/** The interval that all current windows cover, with the steps of all runs. */
function merged(players: readonly Player[]): Recording {
  const recordings = players.map(({ recording }) => recording.value)
  const open = recordings.filter(({ isOver }) => !isOver)
  const longest = recordings.reduce((one, other) => (other.endMicros > one.endMicros ? other : one))
  const endMicros = maxOf(players.map((player) => player.endMicros.value))
  const fromMicros = maxOf(recordings.map((recording) => recording.fromMicros))
  const toMicros = minOf([endMicros, ...open.map((recording) => recording.toMicros)])
  const steps = recordings
    .flatMap((recording) => recording.steps)
    .filter(({ atMicros }) => fromMicros <= atMicros && atMicros <= toMicros)
    .sort((one, other) => one.atMicros - other.atMicros)
    .map((step, event) => ({ ...step, event }))
  return {
    ...longest,
    protocol: emptyRecording.protocol,
    marks: [],
    steps,
    fromMicros,
    toMicros,
    endMicros,
    isOver: open.length === 0,
  }
}
