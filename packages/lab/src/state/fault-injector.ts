import { computed, type ReadonlySignal } from '@preact/signals'
import type { RecordedMessage } from '@quorate/lab-recorder'
import { maxOf } from '@quorate/primitives/long-lists'
import type { Micros, NodeId } from '@quorate/protocol-api'
import { endsLikeNonce } from '@quorate/protocol-api/contract/transaction-nonce'
import { submitCommand } from '@quorate/simulator/experiments/scenario/submit-command'
import { type SettingText, textOf } from '../setting-texts.ts'
import { endsBy, hasMoment } from '../ui/recording-at.ts'
import { exactText } from '../ui/time-text.ts'
import type { Edits } from './edits.ts'

/** The setting that holds the faults that the user injects. */
const interventionSetting = 'intervene'

/**
 * Simulated clients count their nonces from 1, and do not reach this number in a run that the lab can show. If the reader
 * took one of their nonces, a client would choose another, and the run would change before the cursor.
 */
const lastNonceOfClients = 1_000_000

/** Manual fault injection at the cursor. Each action adds a setting to the scenario. */
export class FaultInjector {
  readonly edits: Edits
  /** Restricts the action bar to the buttons with these labels, as the rules of a challenge do. */
  offer: { readonly prompt: string; readonly actions: readonly string[] } | undefined
  /** Whether the run is over at the cursor. An action takes effect after the cursor, so it would never happen. */
  readonly isTooLate = computed(() => {
    const { recording, cursorMicros } = this.edits.player
    return endsBy(recording.value, cursorMicros.value)
  })
  /** Whether the views still show an earlier position of the cursor, because the simulator has not reached the new one. */
  readonly isWaiting: ReadonlySignal<boolean>

  /** @param isBusy whether the page is waiting for a worker to record a window */
  constructor(edits: Edits, isBusy: ReadonlySignal<boolean>) {
    const { recording, cursorMicros } = edits.player
    this.edits = edits
    this.isWaiting = computed(() => isBusy.value && !hasMoment(recording.value, cursorMicros.value))
  }

  offers(action: string): boolean {
    if (this.isTooLate.value || this.isWaiting.value) return false
    return this.offer?.actions.includes(action) ?? true
  }

  crash(node: NodeId): void {
    this.inject(`crash:${node}`)
  }

  restart(node: NodeId): void {
    this.inject(`restart:${node}`)
  }

  pause(node: NodeId): void {
    this.inject(`pause:${node}`, '1s')
  }

  isolate(node: NodeId): void {
    this.inject(`isolate:${node}`)
  }

  cut(sides: readonly (readonly NodeId[])[]): void {
    const texts = sides.map((side) => [...side].sort((one, other) => one - other).join())
    this.inject(`partition:${texts.sort().join('|')}`)
  }

  heal(): void {
    this.inject('heal')
  }

  /** Makes a node Byzantine from now on. The user may exceed the protocol's fault tolerance, to see what breaks. */
  makeByzantine(node: NodeId, strategy: string): void {
    const atMicros = this.nextMicros
    const strategySetting: SettingText = ['byzantine', `${node}=${strategy}@${exactText(atMicros)}`]
    const given = this.edits.settings.peek()
    const { byzantine = [] } = this.edits.player.recording.peek().scenario ?? {}
    // Chaos draws Byzantine nodes only if none is specified. Keep those that it drew, or the past would change.
    const isGiven = textOf(given, 'byzantine') !== undefined
    const drawn = isGiven ? [] : byzantine.map((spec): SettingText => ['byzantine', spec])
    const settings = [...given, ...drawn].filter(
      ([name, text]) => name !== 'byzantine' || !text.startsWith(`${node}=`),
    )
    const isAllowed = settings.some(([name]) => name === 'allow-excess-faults')
    const allowed: readonly SettingText[] = isAllowed ? [] : [['allow-excess-faults', '']]
    this.edits.change([...settings, strategySetting, ...allowed], atMicros)
  }

  /** Gives a transaction to a chain's node, just after the cursor. */
  submit(node: NodeId, text: string): void {
    // In a run of version 0.8, only a nonce keeps such a text whole.
    const nonceInText = textOf(this.edits.settings.peek(), 'nonce-in-text') ?? 'false'
    const needsNonce = nonceInText !== 'false' && endsLikeNonce(text)
    this.request(node, submitCommand({ text, nonce: needsNonce ? 1 : undefined }))
  }

  /** Like `submit`, but with a new nonce, so that the text counts again. */
  sendAgain(node: NodeId, text: string): void {
    const { submissions = [], protocol } = this.edits.player.recording.peek()
    const hasClients =
      !!protocol.transactions?.length && textOf(this.edits.settings.peek(), 'workload') !== 'none'
    const used = submissions.flatMap((one) => (one.text === text && one.nonce) || [])
    const nonce = maxOf(used, hasClients ? lastNonceOfClients : 1) + 1
    this.request(node, submitCommand({ text, nonce }))
  }

  /** Changes all random choices from now on. */
  reseed(): void {
    const earlier = this.edits.settings.peek().filter(([, text]) => text.startsWith('reseed:'))
    this.inject(`reseed:${earlier.length + 1}`)
  }

  drop({ name }: RecordedMessage): void {
    this.inject(`drop:${name}`)
  }

  deliver({ name }: RecordedMessage): void {
    this.inject(`deliver:${name}`)
  }

  /** Doubles a message's latency. */
  delay({ name, sentMicros, arrivesMicros }: RecordedMessage): void {
    this.inject(`hold:${name}`, exactText(arrivesMicros - sentMicros))
  }

  duplicate({ name }: RecordedMessage): void {
    this.inject(`repeat:${name}`)
  }

  /** The setting that specifies a fault, a Byzantine strategy or a request; undefined if chaos drew it. */
  settingOf(spec: string): SettingText | undefined {
    const settings = this.edits.settings.value
    // The text of a transaction may look like a time, so an exact match comes first.
    return (
      settings.findLast(([, text]) => text === spec) ??
      settings.findLast(([, text]) => inMicros(text) === inMicros(spec))
    )
  }

  /** Removes one fault or request, wherever it is in the run. */
  remove(spec: string): void {
    const { settings, atMicros } = this.edits.address
    const given = this.settingOf(spec)
    this.edits.change(
      settings.filter((setting) => setting !== given),
      atMicros,
    )
  }

  private request(node: NodeId, command: string): void {
    const atMicros = this.nextMicros
    const request: SettingText = ['request', `${command} at ${node}@${exactText(atMicros)}`]
    this.edits.change([...this.edits.settings.peek(), request], atMicros)
  }

  /** The user acts on what the views show, and they lag behind the cursor until its window has arrived. */
  private get nextMicros(): Micros {
    return Math.floor(this.edits.player.shownMicros.peek()) + 1
  }

  /**
   * Injects a fault just after the cursor, so that the past is unchanged.
   * @param lasts its duration (default: permanent)
   */
  private inject(what: string, lasts?: string): void {
    const { settings } = this.edits
    const atMicros = this.nextMicros
    const spec = `${what}@${exactText(atMicros)}${lasts === undefined ? '' : `+${lasts}`}`
    const given: SettingText = [interventionSetting, spec]
    this.edits.change([...settings.peek(), given], atMicros)
  }
}

const unitMicros: { readonly [unit: string]: number } = {
  us: 1,
  ms: 1e3,
  s: 1e6,
  min: 6e7,
  h: 36e8,
}

/** Normalises the times in a fault to microseconds, so that `2.2s` equals `2200ms`. */
function inMicros(spec: string): string {
  return spec.replace(/([\d.]+)(us|ms|s|min|h)\b/g, (_, number: string, unit: string) =>
    String(Math.round(Number(number) * (unitMicros[unit] ?? 1))),
  )
}
