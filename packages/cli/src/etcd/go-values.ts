/** The types of Go's flags that etcd uses. */
export type ValueType = 'text' | 'boolean' | 'natural' | 'integer' | 'duration'

/** How a value of each type is written, for messages. */
export const valueForms = {
  text: 'any text',
  boolean: 'true or false',
  natural: 'a whole number, 0 or more',
  integer: 'a whole number',
  duration: 'a duration such as 500ms, 5s or 1h30m',
} as const satisfies Record<ValueType, string>

/** The one spelling of a value, in which a duration is a number of milliseconds; undefined if it is invalid. */
export function normalised(type: ValueType, text: string): string | undefined {
  switch (type) {
    case 'text':
      return text
    case 'boolean':
      if (/^(1|t|T|true|TRUE|True)$/.test(text)) return 'true'
      return /^(0|f|F|false|FALSE|False)$/.test(text) ? 'false' : undefined
    // Go reads a leading zero as octal, which nobody means.
    case 'natural':
      return /^(0|[1-9]\d{0,19})$/.test(text) ? text : undefined
    case 'integer':
      return /^(0|-?[1-9]\d{0,18})$/.test(text) ? text : undefined
    case 'duration':
      return durationMs(text)?.toString()
  }
}

const unitsMs = { ns: 1e-6, us: 1e-3, µs: 1e-3, μs: 1e-3, ms: 1, s: 1e3, m: 60e3, h: 3_600e3 }
const durationPart = /(\d+(?:\.\d*)?|\.\d+)(ns|us|µs|μs|ms|s|m|h)/gy

/** Reads a duration as Go's `time.ParseDuration` does; undefined if it is invalid or negative. */
export function durationMs(text: string): number | undefined {
  const unsigned = text.replace(/^\+/, '')
  if (unsigned === '0') return 0
  const parts = [...unsigned.matchAll(durationPart)]
  if (parts.length === 0 || parts.map(([part]) => part).join('') !== unsigned) return undefined
  return parts.reduce(
    (sum, [, number, unit]) => sum + Number(number) * unitsMs[unit as keyof typeof unitsMs],
    0,
  )
}
