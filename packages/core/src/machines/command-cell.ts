import { decodeCommand } from './key-value-command.ts'

/** As many characters as a cell of a drawn log has room for. */
const maxCell = 8

/**
 * A command of the key-value store as a cell of a drawn log: `k2=5`. Other commands are shown by their
 * size. The values of simulated clients, such as `v5`, are numbered through: their number is enough.
 */
export function commandCell(body: Uint8Array): string {
  const text = cellText(body)
  return text.length <= maxCell ? text : `${text.slice(0, maxCell - 1)}…`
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

/** Commands that were put into a log together: of several, the first and an ellipsis. */
export function batchCell(requests: readonly { readonly body: Uint8Array }[]): string {
  const [first, second] = requests
  if (first === undefined) return 'nothing'
  const text = commandCell(first.body)
  return second === undefined ? text : `${text.slice(0, maxCell - 1)}…`
}
