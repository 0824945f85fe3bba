import { truncated } from '@quorate/reports/diagram/value-words'
import { isObject, jsonText, parseJson } from '../messages/json.ts'

const maxLength = 100
/** Loggers such as pino, bunyan and winston put these into every line. A diagram has the time and the host already. */
const routineFields = ['level', 'time', 'timestamp', 'pid', 'hostname', 'v']

/** The lines that one step logs, for a diagram. A line of Quorate's own says more than the program's. */
export function logWords(log: string): string {
  const lines = log.trim().split(/\s*\n\s*/)
  const own = lines.findLast((line) => line.includes('[quorate]'))
  const parts = (own === undefined ? lines : [own]).map(partsOf)
  const messages = parts.map(({ message }) => message).join(' | ')
  return truncated([messages, ...parts.flatMap(({ fields }) => fields)].join(', '), maxLength)
}

/** A line of JSON often ends with its message, which must not be cut off. */
function partsOf(line: string): { readonly message: string; readonly fields: readonly string[] } {
  const plain = { message: line, fields: [] }
  if (!line.startsWith('{')) return plain
  try {
    const json = parseJson(line)
    const key = isObject(json) && ['msg', 'message'].find((one) => typeof json[one] === 'string')
    if (!key) return plain
    const fields = Object.entries(json)
      .filter(([name]) => name !== key && !routineFields.includes(name))
      .map(([name, value = null]) => `${name} ${jsonText(value)}`)
    return { message: json[key] as string, fields }
  } catch {
    return plain
  }
}
