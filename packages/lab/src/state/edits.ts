import { type Signal, signal } from '@preact/signals'
import type { Micros } from '@quorate/protocol-api'
import { fragmentOf, type SettingText, withSetting, withVersion } from '../setting-texts.ts'
import type { PageAddress } from './page-address.ts'
import type { Player } from './player.ts'

type Settings = readonly SettingText[]

/** What the user adds at the cursor must not change the past, so chaos keeps what it has drawn. */
const addedAtCursor = ['intervene', 'request', 'byzantine', 'allow-excess-faults']

/** The settings on which the draws of chaos depend, as text. */
function decisiveText(settings: Settings): string {
  return fragmentOf(settings.filter(([name]) => !addedAtCursor.includes(name)))
}

/** A scenario's settings, with undo and redo. */
export class Edits {
  readonly player: Player
  readonly settings: Signal<Settings>
  /** The undo stack and the redo stack. */
  readonly earlier: Signal<readonly Settings[]> = signal([])
  readonly later: Signal<readonly Settings[]> = signal([])
  private readonly onChange: (address: PageAddress) => void

  constructor(settings: Settings, player: Player, onChange: (address: PageAddress) => void) {
    this.settings = signal(settings)
    this.player = player
    this.onChange = onChange
  }

  /** This scenario at the cursor. */
  get address(): PageAddress {
    return { settings: this.settings.peek(), atMicros: Math.floor(this.player.cursorMicros.peek()) }
  }

  /** Changes the scenario, and shows the given time or else the first interesting event. */
  change(changed: Settings, atMicros?: Micros): void {
    const settings =
      decisiveText(changed) === decisiveText(this.settings.peek())
        ? changed
        : withVersion(withSetting(changed, 'drawn', ''))
    this.earlier.value = [...this.earlier.peek(), this.settings.peek()]
    this.later.value = []
    this.settings.value = settings
    this.onChange({ settings, atMicros })
  }

  undo(): void {
    this.takeFrom(this.earlier, this.later)
  }

  redo(): void {
    this.takeFrom(this.later, this.earlier)
  }

  private takeFrom(from: Signal<readonly Settings[]>, to: Signal<readonly Settings[]>): void {
    const settings = from.peek().at(-1)
    if (!settings) return
    from.value = from.peek().slice(0, -1)
    to.value = [...to.peek(), this.settings.peek()]
    this.settings.value = settings
    this.onChange(this.address)
  }
}
