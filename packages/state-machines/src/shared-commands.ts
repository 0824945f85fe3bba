import type { KeyValueCommand } from './key-value-command.ts'
import { decodeCommandAs } from './key-value-command.ts'
import { byteValues } from './key-value-encoding.ts'

/** How many commands are remembered; a power of two. */
const slots = 256

/**
 * A cache of decoded commands for replicas in one process. A command that all of them apply, as the same
 * array, is decoded only once. Neither its bytes nor the decoded value may be modified.
 */
export class SharedCommands {
  private readonly bytes = new Array<Uint8Array | undefined>(slots).fill(undefined)
  private readonly commands = new Array<KeyValueCommand<Uint8Array> | undefined>(slots).fill(
    undefined,
  )

  /** @throws KeyValueFormatError if `bytes` are not the encoding of a command */
  decode(bytes: Uint8Array): KeyValueCommand<Uint8Array> {
    const slot = slotOf(bytes)
    const known = this.commands[slot]
    if (known !== undefined && this.bytes[slot] === bytes) return known
    const command = decodeCommandAs(bytes, byteValues)
    this.bytes[slot] = bytes
    this.commands[slot] = command
    return command
  }
}

/** Hashes the last bytes, in which keys and values differ most. On a collision, the later command wins. */
function slotOf(bytes: Uint8Array): number {
  const { length } = bytes
  if (length < 3) return 0
  const last = bytes[length - 1] as number
  const before = bytes[length - 2] as number
  const third = bytes[length - 3] as number
  return (last + 10 * before + 100 * third) & (slots - 1)
}
