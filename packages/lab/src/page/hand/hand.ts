import type { Micros, NodeId } from '@quorate/core/model'
import type { RecordedMessage } from '@quorate/core/recording'
import type { Setting } from '../../setting-texts.ts'
import type { Edits } from '../edits.ts'
import { exactText } from '../time-text.ts'

/** The name of the setting for what somebody does by hand. */
const byHand = 'intervene'

/** What a hand can do to a run at the cursor. Each is one more text in the scenario. */
export class Hand {
  readonly edits: Edits

  constructor(edits: Edits) {
    this.edits = edits
  }

  crash(node: NodeId): void {
    this.strike(`crash:${node}`)
  }

  restart(node: NodeId): void {
    this.strike(`restart:${node}`)
  }

  pause(node: NodeId): void {
    this.strike(`pause:${node}`, '1s')
  }

  isolate(node: NodeId): void {
    this.strike(`isolate:${node}`)
  }

  cut(sides: readonly (readonly NodeId[])[]): void {
    const texts = sides.map((side) => [...side].sort((one, other) => one - other).join())
    this.strike(`partition:${texts.sort().join('|')}`)
  }

  heal(): void {
    this.strike('heal')
  }

  /** From now on the node follows this strategy. More may lie than the protocol tolerates: then it shows. */
  lie(node: NodeId, strategy: string): void {
    const atMicros = this.nextMicros
    const lies: Setting = ['byzantine', `${node}=${strategy}@${exactText(atMicros)}`]
    const given = this.edits.settings.peek()
    const { glances } = this.edits.player.film.peek()
    // Chaos draws liars only if none is named. Those that it drew must stay, or the past would change.
    const drawn = given.some(([name]) => name === 'byzantine')
      ? []
      : glances.flatMap(([first], byzantineNode): Setting[] =>
          first?.lies ? [['byzantine', `${byzantineNode}=${first.lies}`]] : [],
        )
    const settings = [...given, ...drawn].filter(
      ([name, text]) => name !== 'byzantine' || !text.startsWith(`${node}=`),
    )
    const isAllowed = settings.some(([name]) => name === 'allow-excess-faults')
    const allowed: readonly Setting[] = isAllowed ? [] : [['allow-excess-faults', '']]
    this.edits.change([...settings, lies, ...allowed], atMicros)
  }

  /** All is drawn anew from now on. */
  otherLuck(): void {
    const earlier = this.edits.settings.peek().filter(([, text]) => text.startsWith('reseed:'))
    this.strike(`reseed:${earlier.length + 1}`)
  }

  drop({ name }: RecordedMessage): void {
    this.strike(`drop:${name}`)
  }

  deliver({ name }: RecordedMessage): void {
    this.strike(`deliver:${name}`)
  }

  /** Lets a message take twice as long. */
  delay({ name, sentMicros, arrivesMicros }: RecordedMessage): void {
    this.strike(`hold:${name}`, exactText(arrivesMicros - sentMicros))
  }

  double({ name }: RecordedMessage): void {
    this.strike(`repeat:${name}`)
  }

  /** The setting that gives a fault or a lie; undefined if chaos drew it. */
  settingOf(spec: string): Setting | undefined {
    return this.edits.settings.value.findLast(([, text]) => inMicros(text) === inMicros(spec))
  }

  /** Takes back one thing that was done, wherever it stands. */
  takeBack(spec: string): void {
    const { settings, atMicros } = this.edits.address
    const given = this.settingOf(spec)
    this.edits.change(
      settings.filter((setting) => setting !== given),
      atMicros,
    )
  }

  private get nextMicros(): Micros {
    return Math.floor(this.edits.player.cursorMicros.peek()) + 1
  }

  /**
   * Something strikes right after the cursor, so that all that is past stays as it was.
   * @param lasts how long; for good, if it is left out
   */
  private strike(what: string, lasts?: string): void {
    const { settings } = this.edits
    const atMicros = this.nextMicros
    const spec = `${what}@${exactText(atMicros)}${lasts === undefined ? '' : `+${lasts}`}`
    const given: Setting = [byHand, spec]
    this.edits.change([...settings.peek(), given], atMicros)
  }
}

const unitMicros: { readonly [unit: string]: number } = { us: 1, ms: 1e3, s: 1e6, m: 6e7, h: 36e8 }

/** A fault with its times in one unit: `2.2s` and `2200ms` are the same. */
function inMicros(spec: string): string {
  return spec.replace(/([\d.]+)(us|ms|s|m|h)\b/g, (_, number: string, unit: string) =>
    String(Math.round(Number(number) * (unitMicros[unit] ?? 1))),
  )
}
