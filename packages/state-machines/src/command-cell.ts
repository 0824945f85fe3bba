import { fitted } from '@quorate/primitives/shortened-text'
import { decodeCommand } from './key-value-command.ts'

/** The number of characters that fit in a cell of a log diagram. */
const maxCellLength = 8

/**
 * Formats a key-value command for a cell of a log diagram: `k2=5`. Other commands are shown by their size.
 * Simulated clients write numbered values such as `v5`, so the number is enough.
 */
export function commandCell(body: Uint8Array): string {
  return fitted(cellText(body), maxCellLength)
}

function cellText(body: Uint8Array): string {
  let command: ReturnType<typeof decodeCommand>
  try {
    command = decodeCommand(body)
  } catch {
    return `${body.length} B`
  }
  const numbered = (value: string) => value.replace(/^v(?=\d+$)/, '')
  switch (command.kind) {
    case 'get':
      return `${command.key}?`
    case 'put':
      return `${command.key}=${numbered(command.value)}`
    case 'delete':
      return `−${command.key}`
    case 'compareAndSwap':
      return `${command.key}→${numbered(command.value)}`
    case 'range':
      return `${command.prefix}*?`
  }
}

/** Formats a batch: its first command, followed by an ellipsis if there are more. */
export function batchCell(requests: readonly { readonly body: Uint8Array }[]): string {
  const [first, second] = requests
  if (first === undefined) return 'nothing'
  const text = commandCell(first.body)
  return second === undefined ? text : `${text.slice(0, maxCellLength - 1)}…`
}
