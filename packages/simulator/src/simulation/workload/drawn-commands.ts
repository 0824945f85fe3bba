import type { Random } from '@quorate/primitives/random'
import { encodeCommand, type KeyValueCommand } from '@quorate/state-machines/key-value-command'
import { fieldSize, numberSize } from '@quorate/state-machines/key-value-encoding'
import type { KeyValueSettings } from './key-value-settings.ts'
import { Zipf } from './zipf.ts'

/** A command, and its bytes. */
export interface Encoded {
  readonly command: KeyValueCommand
  readonly body: Uint8Array
}

/** Like the command with which a real client confirms its session, it is short, goes through the log, and changes nothing. */
export const sessionConfirmation = encoded({ kind: 'delete', key: 'none' })

/** Generates the commands of key-value clients. */
export class DrawnCommands {
  private readonly readShare: number
  private readonly requestBytes: number | undefined
  private readonly zipf: Zipf
  /** The names of the keys, by number. */
  private readonly keys: readonly string[]
  /** By key. One command serves all reads of a key: a long run has millions. */
  private readonly reads: (Encoded | undefined)[] = []
  private values = 0

  constructor(settings: KeyValueSettings) {
    this.readShare = settings.readShare
    this.requestBytes = settings.requestBytes
    this.zipf = new Zipf(settings.keys, settings.zipf)
    this.keys = Array.from({ length: settings.keys }, (_, key) => `k${key}`)
  }

  draw(random: Random): Encoded {
    const number = this.zipf.draw(random)
    const key = this.keys[number] as string
    if (!random.bernoulli(this.readShare)) return encoded(this.drawWrite(key, random))
    this.reads[number] ??= encoded({ kind: 'get', key })
    return this.reads[number]
  }

  private drawWrite(key: string, random: Random): KeyValueCommand {
    // Every written value is unique, so that a read identifies the write that it saw.
    this.values++
    const value = `v${this.values}`
    if (this.requestBytes !== undefined) return paddedPut(key, value, this.requestBytes)
    const kind = random.next()
    if (kind < 0.7) return { kind: 'put', key, value }
    if (kind < 0.9) {
      const expected = random.bernoulli(0.2) ? undefined : `v${1 + random.below(this.values)}`
      return { kind: 'compareAndSwap', key, expected, value }
    }
    return { kind: 'delete', key }
  }
}

/** A put whose encoding has this size. The value keeps its unique part at the end. */
function paddedPut(key: string, value: string, bytes: number): KeyValueCommand {
  const fieldBytes = bytes - 1 - fieldSize(key.length)
  const length = fieldBytes - numberSize(fieldBytes)
  return { kind: 'put', key, value: value.padStart(length, '.') }
}

function encoded(command: KeyValueCommand): Encoded {
  return { command, body: encodeCommand(command) }
}
