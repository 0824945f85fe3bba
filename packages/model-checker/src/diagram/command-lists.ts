import { fromHex, toHex } from '@quorate/primitives/hex'
import { hexText } from '@quorate/properties/value-text'
import { decode } from '@quorate/protocol-api'
import type { View } from '@quorate/protocol-api/contract/schema/type'
import { isFields } from '@quorate/reports/diagram/value-words'
import { Commands } from '../world/command-list.ts'

/**
 * Spells out the snapshots of the model checker's state machine, which are lists of writes. Their bytes could
 * otherwise be mistaken for a command of the key-value store.
 */
export function withCommandLists(view: View): View {
  if (Array.isArray(view)) return view.map(withCommandLists)
  if (isFields(view))
    return Object.fromEntries(
      Object.entries(view).map(([name, one]) => [name, withCommandLists(one)]),
    )
  return typeof view === 'string' && /^0[1-9](?:[0-9a-f]{2})+$/.test(view) ? listText(view) : view
}

function listText(hex: string): string {
  try {
    const texts = decode(Commands, fromHex(hex)).map((command) => hexText(toHex(command)))
    return texts.every((text) => text.startsWith("'")) ? `[${texts.join(', ')}]` : hex
  } catch {
    return hex
  }
}
